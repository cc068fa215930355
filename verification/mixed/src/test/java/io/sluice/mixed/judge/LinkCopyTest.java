package io.sluice.mixed.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Plants each fault of a link in its target. */
final class LinkCopyTest {
    private static final Target SOURCE = new Target("kafka", "a");

    private final Ledger ledger = new Ledger("owner");
    private final List<QueueState.Stored> stream = new ArrayList<>();
    private final LinkCopy link = new LinkCopy(SOURCE, ledger, List.of());

    private QueueState.Stored publish(String key, int partition) {
        String id = Ledger.idOf(ledger.write(SOURCE, 0));
        stream.add(new QueueState.Stored(id, key, partition, false, false));
        return stream.get(stream.size() - 1);
    }

    /** Returns the messages that this target lacks. */
    private List<String> judge(QueueState.Stored... target) {
        QueueState source = new QueueState(JsonObject.of("form", "stream"), false, Set.of(), stream, 0);
        link.see(List.of(target));
        link.compare(source);
        return link.lacking(source);
    }

    @Test
    void findsAMissingALostAndARepeatedMessage() {
        QueueState.Stored first = publish("k", 0);
        QueueState.Stored second = publish("k", 0);
        link.start(LinkCopy.ALL_KEYS, true, stream);

        assertThat(judge(first)).containsExactly(second.id());
        assertThat(judge(first, second)).isEmpty();
        assertThatThrownBy(() -> judge(first)).hasMessageContaining("had");
        assertThatThrownBy(() -> judge(first, second, second)).hasMessageContaining("surplus");
    }

    @Test
    void findsAWrongOrderOnlyWithinAPartition() {
        link.start(LinkCopy.ALL_KEYS, false, stream);
        QueueState.Stored first = publish("k", 0);
        QueueState.Stored second = publish("k", 0);
        QueueState.Stored other = publish("l", 1);

        assertThat(judge(other, second)).containsExactly(first.id());
        assertThatThrownBy(() -> judge(other, second, first)).hasMessageContaining("out of order");
    }

    @Test
    void findsAMessageFromBeforeTheAcceptance() {
        QueueState.Stored early = publish("k", 0);
        link.start(LinkCopy.ALL_KEYS, false, stream);

        assertThat(judge()).isEmpty();
        assertThatThrownBy(() -> judge(early)).hasMessageContaining("not covered");
    }

    @Test
    void findsAMessageThatANarrowedFilterExcludes() {
        link.start(LinkCopy.ALL_KEYS, false, stream);
        QueueState.Stored before = publish("secret", 0);
        link.changeFilter("k");
        QueueState.Stored after = publish("secret", 0);

        assertThat(judge(before)).isEmpty();
        assertThatThrownBy(() -> judge(before, after)).hasMessageContaining("not covered");
    }

    @Test
    void findsAMessageFromAfterTheRevocation() {
        link.start(LinkCopy.ALL_KEYS, true, stream);
        link.changeFilter(null);
        QueueState.Stored late = publish("k", 0);

        assertThatThrownBy(() -> judge(late)).hasMessageContaining("not covered");
    }
}
