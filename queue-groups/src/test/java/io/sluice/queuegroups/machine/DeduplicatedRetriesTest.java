package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueOption;
import io.sluice.protocol.RabbitArguments;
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
