package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Deduplication in queues that dead-letter exchanges route to. */
final class DeduplicatedRetriesTest {
    private static final long WORK = 10;
    private static final long WAIT = 11;

    private final RoutedGroup group = new RoutedGroup();

    @Test
    void eachRetryReturnsThroughAQueueThatDeduplicatesToo() {
        group.raised();
        define(true);
        publishTwice(WORK);

        for (int round = 0; round < 3; round++) {
            assertThat(group.drain(WORK, Outcome.DISCARD)).containsExactly(1L);
            endTheDelay();
        }
        publishTwice(WORK);

        assertThat(group.drain(WORK, Outcome.ACK)).containsExactly(1L);
    }

    @Test
    void formatFiveDropsTheRetryAsItsOtherReplicasDo() {
        group.shards.shards.forEach(shard -> shard.apply(new RaiseVersionCommand(5).forShard()));
        define(false);
        publishTwice(WORK);
        assertThat(group.drain(WORK, Outcome.DISCARD)).containsExactly(1L);

        endTheDelay();

        assertThat(group.drain(WORK, Outcome.ACK)).isEmpty();
    }

    @Test
    void theFailuresOfOneMessageInTwoQueuesAreBothStored() {
        group.raised();
        queue(12, true, Map.of());
        for (long id : List.of(WORK, WAIT)) {
            queue(id, false, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q12"));
            group.bind("amq.fanout", id, "");
        }
        group.publish("amq.fanout", List.of(new Messages.Spec(1).withHeader("order-1")));

        group.drain(WORK, Outcome.DISCARD);
        group.drain(WAIT, Outcome.DISCARD);
        group.forward();

        assertThat(group.drain(12, Outcome.ACK)).containsExactly(1L, 1L);
    }

    @Test
    void theRetriesOfTwoKeysStayApartUnderOneDeadLetterKey() {
        group.raised();
        define(false);
        QueueOptions options = RabbitArguments.of(
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q11"))
                .options();
        group.shards.queue(
                Harness.GROUP, WORK, options.with(Map.of("dedupeHeader", Messages.HEADER, "dedupeScope", "key")));
        group.bind("amq.fanout", WORK, "");
        group.publish("amq.fanout", List.of(message(1, "a"), message(2, "b")));
        assertThat(group.drain(WORK, Outcome.DISCARD)).containsExactly(1L, 2L);

        endTheDelay();

        assertThat(group.drain(WORK, Outcome.ACK)).containsExactly(1L, 2L);
    }

    @Test
    void aStateQueueKeepsAllValuesWhenItBecomesAQueueThatDeduplicates() {
        group.raised();
        group.shards.queue(Harness.GROUP, WORK, QueueOptions.DEFAULT.with(Map.of("form", "state")));
        group.bind("amq.fanout", WORK, "");
        assertThat(group.publish("amq.fanout", List.of(message(1, "a"), message(2, "b"))))
                .containsExactly("OK", "OK");

        queue(WORK, true, Map.of());
        endTheDelay();

        assertThat(group.drain(WORK, Outcome.ACK)).containsExactlyInAnyOrder(1L, 2L);
    }

    private static Messages.Spec message(long id, String key) {
        return new Messages.Spec(id).withKey(key).withHeader("order-1");
    }

    @Test
    void aPublishersDuplicateIsDroppedBehindADelayQueue() {
        group.raised();
        define(false);
        publishTwice(WAIT);

        endTheDelay();

        assertThat(group.drain(WORK, Outcome.ACK)).containsExactly(1L);
    }

    private void define(boolean bothDeduplicate) {
        queue(WORK, true, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q11"));
        queue(
                WAIT,
                bothDeduplicate,
                Map.of("x-message-ttl", 1_000, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q10"));
    }

    private void queue(long id, boolean deduplicates, Map<String, ?> arguments) {
        group.shards.queue(
                Harness.GROUP,
                id,
                RabbitArguments.of(arguments)
                        .options()
                        .with(QueueOption.DEDUPE_HEADER, deduplicates ? Messages.HEADER : ""));
    }

    private void publishTwice(long queueId) {
        group.bind("amq.fanout", queueId, "");
        Messages.Spec message = new Messages.Spec(1).withHeader("order-1");
        assertThat(group.publish("amq.fanout", List.of(message, message))).containsExactly("OK", "OK");
    }

    private void endTheDelay() {
        group.forward();
        group.pass(1_100);
        group.forward();
    }
}
