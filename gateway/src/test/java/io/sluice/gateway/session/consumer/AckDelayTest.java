package io.sluice.gateway.session.consumer;

import static io.sluice.gateway.session.PartitionClient.QUEUE;
import static io.sluice.protocol.SubscriptionSpec.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient;
import io.sluice.gateway.session.PartitionClient.Got;
import io.sluice.gateway.shards.DelayedAcks;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.FlushAcks;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Unsubscribe;
import io.sluice.queuegroups.api.CommandType;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When acks wait in the gateway, with the real machine. */
final class AckDelayTest {
    private static final long DELAYING = Features.SETTLED | Features.DELAYED_ACKS;

    private final AdapterRig rig = new AdapterRig();

    private PartitionClient consumer(Map<String, Object> options, long features, int prefetch, String... bodies) {
        rig.admin.makeQueue(QUEUE, options);
        rig.time.run();
        new PartitionClient(rig, new byte[0]).publish(0, bodies);
        return new PartitionClient(rig, new byte[0], features).subscribe(prefetch, NONE);
    }

    /** Returns a consumer that has acked all of its five messages, one by one. */
    private PartitionClient afterFiveAcks(Map<String, Object> options, long features) {
        PartitionClient consumer = consumer(options, features, 100, bodies(5, 1));
        assertThat(consumer.drain()).hasSize(5);
        return consumer;
    }

    private static String[] bodies(int count, int bytes) {
        return IntStream.range(0, count)
                .mapToObj(n -> "k" + n + ":" + "x".repeat(bytes))
                .toArray(String[]::new);
    }

    private static List<Long> settled(PartitionClient consumer) {
        return consumer.link.all(Settled.class).stream().map(Settled::frames).toList();
    }

    @Test
    void acksThatFollowEachOtherShareOneCommandWithinTheDelay() {
        PartitionClient consumer = afterFiveAcks(Map.of(), DELAYING);
        rig.passEverywhere(DelayedAcks.MAX_DELAY_MS / 2);
        assertThat(settled(consumer)).containsExactly(1L);

        rig.passEverywhere(DelayedAcks.MAX_DELAY_MS / 2);
        assertThat(settled(consumer)).containsExactly(1L, 5L);
        assertThat(rig.stats(QUEUE).unacked()).isZero();
    }

    @Test
    void anAckAfterAPauseDoesNotWait() {
        PartitionClient consumer = consumer(Map.of(), DELAYING, 100, bodies(3, 1));
        for (Got got : consumer.read()) {
            consumer.ack(got);
            assertThat(settled(consumer)).endsWith(got.tag());
            rig.passEverywhere(DelayedAcks.MAX_DELAY_MS);
        }
    }

    @Test
    void aClientWithoutTheFeatureHasEachAckAppliedAtOnce() {
        assertThat(settled(afterFiveAcks(Map.of(), Features.SETTLED))).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void aClientThatWaitsEndsTheDelay() {
        PartitionClient consumer = afterFiveAcks(Map.of(), DELAYING);
        consumer.send(new FlushAcks(consumer.handle));
        assertThat(settled(consumer)).containsExactly(1L, 5L);
    }

    @Test
    void aRequeueTakesTheDelayedAcksAlong() {
        PartitionClient consumer = consumer(Map.of(), DELAYING, 100, bodies(4, 1));
        consumer.read().subList(0, 3).forEach(consumer::ack);
        consumer.send(new Nack(consumer.handle, Nack.Outcome.RELEASE, 0, Ranges.of(4, 4)));

        assertThat(settled(consumer)).containsExactly(1L, 4L);
        assertThat(consumer.read()).extracting(Got::key).containsExactly("k3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delayedAcksCountWhenTheConsumerLeavesOrCrashes(boolean crashes) {
        PartitionClient consumer = afterFiveAcks(Map.of(), DELAYING);
        if (crashes) {
            consumer.connection.closed();
        } else {
            consumer.send(new Unsubscribe(consumer.handle));
        }
        rig.time.run();
        assertThat(rig.stats(QUEUE).unacked()).isZero();

        rig.passEverywhere(60_000);
        assertThat(new PartitionClient(rig, new byte[0]).subscribe(10, NONE).read())
                .isEmpty();
    }

    @Test
    void delayedAcksThatAreLostOnTheBusAreRetransmitted() {
        PartitionClient consumer = afterFiveAcks(Map.of(), DELAYING);
        rig.shards.drop(CommandType.SETTLE, 1);
        rig.passEverywhere(5_000);
        assertThat(settled(consumer)).endsWith(5L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 20, 100, 1_000})
    void aBacklogDrainsWithoutWaitingForTheDelay(int prefetch) {
        PartitionClient consumer = consumer(Map.of(), DELAYING, prefetch, bodies(300, 1));
        assertThat(consumer.drain()).containsExactly(bodies(300, 1));
        assertThat(rig.stats(QUEUE).unacked()).isLessThanOrEqualTo(AckDelay.MAX_DELAYED_COUNT);
    }

    @Test
    void acksOfLargeMessagesDoNotWait() {
        PartitionClient consumer = consumer(Map.of(), DELAYING, 100, bodies(3, AckDelay.MAX_MESSAGE_BYTES));
        consumer.drain();
        assertThat(settled(consumer)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void acksOfRedeliveredMessagesDoNotWait() {
        PartitionClient consumer = consumer(Map.of("redeliveryDelayMs", 0L), DELAYING, 100, bodies(3, 1));
        consumer.read();
        consumer.send(new Nack(consumer.handle, Nack.Outcome.REQUEUE, 0, Ranges.of(1, 3)));
        assertThat(consumer.drain()).hasSize(3);
        assertThat(settled(consumer)).containsExactly(1L, 2L, 3L, 4L);
    }

    static Stream<Map<String, Object>> queuesThatWaitForAcks() {
        return Stream.of(
                Map.of("orderByKey", true),
                Map.of("maxMessages", AckDelay.MIN_LENGTH_LIMIT_COUNT - 1),
                Map.of("maxBytes", AckDelay.MIN_LENGTH_LIMIT_BYTES - 1),
                Map.of("partitions", 2L));
    }

    @ParameterizedTest
    @MethodSource("queuesThatWaitForAcks")
    void acksDoNotWaitInAQueueThatNeedsThem(Map<String, Object> options) {
        assertThat(settled(afterFiveAcks(options, DELAYING))).endsWith(5L);
    }
}
