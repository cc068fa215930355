package io.sluice.mixed.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plants faults in the censuses of a stream with one transaction. */
final class TransactionRuleTest {
    private static final Target STREAM = new Target("kafka", "a");

    private final Ledger ledger = new Ledger("acme");
    private final TransactionRule rule = new TransactionRule(ledger);
    /** It asks nodes only about outboxes and groups in memory. */
    private final MessageRule messages = new MessageRule(null, ledger);

    private final KafkaTransaction transaction = rule.begin(7, 900_000);
    private final String one = write();
    private final String two = write();
    private final Census open = census(true, one, two);

    @Test
    void acceptsAnOpenTransactionItsAbortAndItsCommit() {
        rule.check(open);
        assertThat(rule.stalled(open)).isEmpty();
        assertThat(messages.deficit(open, census(false))).isEmpty();

        commit();

        rule.check(census(false, one, two));
        assertThat(messages.deficit(open, census(false, one, two))).isEmpty();
    }

    @Test
    void findsAnAbortedRead() {
        assertThatThrownBy(() -> rule.check(census(false, one))).hasMessageContaining("aborted read: a peek");
        transaction.ended();
        assertThatThrownBy(() -> rule.shown(one, "a consumer")).hasMessageContaining("aborted read: a consumer");
    }

    @Test
    void findsALostCommit() {
        commit();

        assertThat(messages.deficit(open, census(false))).contains("lost commit");
    }

    @Test
    void findsATornCommitWhoseRecordVanishedWhileItWasOpen() {
        messages.settle(open, census(true, one));
        commit();

        assertThat(messages.deficit(census(true, one), census(false, one))).contains("torn commit");
    }

    @Test
    void findsATornCommitThatHadNoAnswer() {
        transaction.committing();
        rule.check(census(false, one));

        assertThat(messages.deficit(open, census(false, one))).contains("torn commit");
    }

    @Test
    void findsADuplicate() {
        commit();

        assertThatThrownBy(() -> rule.check(census(false, one, two, two))).hasMessageContaining("duplicate");
    }

    @Test
    void findsStalledReaders() {
        commit();

        assertThat(rule.stalled(open)).containsExactly(STREAM);
    }

    @Test
    void findsTheCommitOfAZombie() {
        rule.fenced(7);

        assertThatThrownBy(this::commit).hasMessageContaining("a fenced producer");
    }

    private String write() {
        String id = Ledger.idOf(rule.write(transaction, STREAM));
        messages.confirmed(ledger.entry(id), false);
        return id;
    }

    private void commit() {
        transaction.committing();
        transaction.committed();
    }

    private static Census census(boolean heldBack, String... ids) {
        List<QueueState.Stored> stored = Stream.of(ids)
                .map(id -> new QueueState.Stored(id, "", 0, false, heldBack))
                .toList();
        return new Census(
                new JsonObject(),
                Map.of(STREAM, new QueueState(JsonObject.of("form", "stream"), false, Set.of(), stored, 0)));
    }
}
