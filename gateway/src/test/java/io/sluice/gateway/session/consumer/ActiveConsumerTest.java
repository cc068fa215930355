package io.sluice.gateway.session.consumer;

import static io.sluice.gateway.session.PartitionClient.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.ActiveChanged;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Unsubscribe;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients learn about subscriptions in the mode {@code single}, with the real machine. */
final class ActiveConsumerTest {
    private static final long PLAIN = Features.SETTLED | Features.SUBSCRIPTION_OPTIONS;
    private static final SubscriptionSpec SINGLE =
            new SubscriptionSpec("s", "", true).withMode(SubscriptionMode.SINGLE);

    private AdapterRig rig = new AdapterRig();

    private void define(long partitions) {
        rig.admin.makeQueue(QUEUE, Map.of("form", "stream", "maxMessages", 1_000L, "partitions", partitions));
        rig.time.run();
    }

    private PartitionClient client() {
        return new PartitionClient(rig, new byte[0], PLAIN | Features.ACTIVE_CONSUMER | Features.CONSUMER_PRIORITIES);
    }

    private static List<Boolean> notices(PartitionClient client) {
        return client.link.all(ActiveChanged.class).stream()
                .map(ActiveChanged::active)
                .toList();
    }

    private void pass(int seconds, PartitionClient... clients) {
        for (int i = 0; i < seconds; i++) {
            List.of(clients).forEach(client -> client.connection.received(1));
            rig.passEverywhere(1_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aConsumerWithoutPrefetchStaysActiveUntilItLeaves(int partitions) {
        define(partitions);
        // With equal priorities, they would divide the partitions.
        int step = partitions == 1 ? 0 : 1;
        PartitionClient first = client().subscribe(0, SINGLE.withPriority(2 * step));
        PartitionClient second = client().subscribe(10, SINGLE.withPriority(step));
        PartitionClient unaware = new PartitionClient(rig, new byte[0], PLAIN).subscribe(10, SINGLE);
        client().publish(partitions - 1, "k:1", "k:2", "k:3");
        pass(25, first, second, unaware);
        assertThat(notices(first)).containsExactly(true);
        assertThat(notices(second)).containsExactly(false);
        assertThat(second.read()).isEmpty();

        first.send(new SetPrefetch(first.handle, 1, 0));
        pass(1, first, second);
        assertThat(first.read()).extracting(PartitionClient.Got::body).containsExactly("k:1");
        first.send(new Unsubscribe(first.handle));
        assertThat(notices(second)).containsExactly(false, true);
        assertThat(second.drain()).containsExactly("k:1", "k:2", "k:3");
        assertThat(notices(unaware)).isEmpty();
    }

    /** Publishes one message to each of six partitions, and returns how many of them each client gets. */
    private List<Integer> shares(PartitionClient... clients) {
        for (int partition = 0; partition < 6; partition++) {
            client().publish(partition, "k:" + partition);
        }
        return Stream.of(clients).map(client -> client.drain().size()).toList();
    }

    @Test
    void consumersDivideThePartitionsAgainWhenOneJoinsOrLeaves() {
        define(6);
        PartitionClient first = client().subscribe(60, SINGLE);
        PartitionClient backup = client().subscribe(60, SINGLE.withPriority(-1));
        PartitionClient second = client().subscribe(60, SINGLE);
        assertThat(shares(first, second, backup)).containsExactly(3, 3, 0);
        PartitionClient third = client().subscribe(60, SINGLE);
        assertThat(shares(first, second, third)).containsExactly(2, 2, 2);
        first.send(new Unsubscribe(first.handle));
        assertThat(shares(second, third, backup)).containsExactly(3, 3, 0);
    }

    @Test
    void consumersDivideAddedPartitions() {
        define(1);
        PartitionClient first = client().subscribe(60, SINGLE);
        PartitionClient second = client().subscribe(60, SINGLE);
        define(6);
        pass(2, first, second);
        assertThat(shares(first, second)).containsExactly(3, 3);
    }

    @Test
    void aPartitionMovesOnlyWhenItsMessagesAreSettled() {
        define(6);
        PartitionClient first = client().subscribe(60, SINGLE);
        for (int partition = 0; partition < 6; partition++) {
            client().publish(partition, "k:old");
        }
        List<PartitionClient.Got> unacked = first.read();
        PartitionClient second = client().subscribe(60, SINGLE);
        assertThat(shares(second)).containsExactly(0);
        unacked.forEach(first::ack);
        assertThat(second.drain()).hasSize(3).doesNotContain("k:old");
    }

    @Test
    void aConsumerIsToldEachTimeThatItLosesOrRegainsTheRole() {
        define(1);
        PartitionClient backup = client().subscribe(1, SINGLE);
        PartitionClient primary = client().subscribe(1, SINGLE.withPriority(1));
        rig.shards.drop(ShardEvent.RoleChanged.class, 1);
        primary.send(new Unsubscribe(primary.handle));
        pass(11, backup);
        assertThat(notices(primary)).containsExactly(true);
        assertThat(notices(backup)).containsExactly(true, false, true);
    }

    @Test
    void formatSixRefusesAPriorityAndDividesNoPartitions() {
        rig = new AdapterRig(false, 6);
        define(6);
        Subscribe ranked = new Subscribe(1, 1, 0, QUEUE, SINGLE.withPriority(1));
        assertThat(client().send(ranked).link.last(Failure.class).message()).contains("consumer priorities");
        assertThat(shares(client().subscribe(60, SINGLE), client().subscribe(60, SINGLE)))
                .containsExactly(6, 0);
    }

    @Test
    void aLostNoticeIsRepeated() {
        define(1);
        PartitionClient first = client().subscribe(1, SINGLE);
        PartitionClient second = client().subscribe(0, SINGLE);
        rig.shards.drop(ShardEvent.RoleChanged.class, 1);
        first.send(new Unsubscribe(first.handle));
        assertThat(notices(second)).containsExactly(false);
        pass(11, second);
        assertThat(notices(second)).containsExactly(false, true);
    }

    @Test
    void eachPartitionHasItsOwnActiveConsumer() {
        define(2);
        String second = Partitions.queue(QUEUE, 1);
        PartitionClient ofOne =
                client().send(new Subscribe(1, 10, 0, second, SINGLE)).subscribed();
        PartitionClient ofAll = client().subscribe(10, SINGLE);
        client().publish(0, "a:1");
        client().publish(1, "b:1");
        assertThat(ofAll.drain()).containsExactly("a:1");
        assertThat(ofOne.drain()).containsExactly("b:1");
        assertThat(notices(ofAll)).containsExactly(true);
        assertThat(notices(ofOne)).containsExactly(true);
    }

    @Test
    void anAddedPartitionGetsTheModeThroughAConsumerThatNamesNone() {
        define(1);
        PartitionClient first = client().subscribe(1, SINGLE);
        first.send(new Unsubscribe(first.handle));
        PartitionClient plain = client().subscribe(1, SINGLE.withMode(SubscriptionMode.DEFAULT));
        define(2);
        pass(2, plain);
        assertThat(rig.subscriptions(Partitions.group("g", 1) + "/q"))
                .extracting(SubscriptionStats::mode)
                .containsExactly(SubscriptionMode.SINGLE);
        assertThat(notices(plain)).containsExactly(true);
    }

    @Test
    void aConsumerOfOnePartitionLearnsItsOffset() {
        define(2);
        client().publish(1, "k:1", "k:2", "k:3");
        SubscriptionSpec spec = SINGLE.withStart(StartPosition.offset(2));
        var granted = client().connection.ask(core -> core.subscribe(Partitions.queue(QUEUE, 1), spec, 0, 0));
        rig.time.run();
        assertThat(granted.result().offset()).isEqualTo(2);
    }

    @Test
    void aModeNeedsFormatSix() {
        rig = new AdapterRig(false, 5);
        define(1);
        Failure failure =
                client().send(new Subscribe(1, 1, 0, QUEUE, SINGLE)).link.last(Failure.class);
        assertThat(failure.code()).isEqualTo(ErrorCode.FORBIDDEN);
        assertThat(failure.message()).contains("not all nodes allow a subscription's mode");
    }
}
