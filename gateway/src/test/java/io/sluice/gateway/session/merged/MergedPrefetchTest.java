package io.sluice.gateway.session.merged;

import static io.sluice.gateway.session.PartitionClient.QUEUE;
import static io.sluice.protocol.SubscriptionSpec.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient;
import io.sluice.gateway.session.PartitionClient.Got;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Subscribe;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** As without partitions, a consumer gets a further message while it has less than its prefetch. */
final class MergedPrefetchTest {
    private final AdapterRig rig = new AdapterRig();
    private final PartitionClient producer;

    MergedPrefetchTest() {
        rig.admin.makeQueue(QUEUE, Map.of("partitions", 16L));
        rig.time.run();
        producer = new PartitionClient(rig, new byte[0]);
    }

    private void publish(int bytes) {
        producer.publish(3, "k:" + "x".repeat(bytes));
    }

    private int countWithoutAcks(int prefetchBytes) {
        PartitionClient client = new PartitionClient(rig, new byte[0]);
        client.send(new Subscribe(1, 100, prefetchBytes, QUEUE, NONE)).subscribed();
        rig.passEverywhere(1_000);
        return client.read().size();
    }

    @Test
    void onePartitionFillsThePrefetchWithMessagesThatExceedItsShare() {
        for (int i = 0; i < 8; i++) {
            publish(200_000);
        }

        assertThat(countWithoutAcks(1 << 20)).isEqualTo(6);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 16})
    void aShortQueueDropsNothingOfABurstThatFitsThePrefetch(long partitions) {
        AdapterRig own = new AdapterRig();
        own.admin.makeQueue(
                QUEUE,
                Map.of("partitions", partitions, "maxMessages", 10L, "bounds", "ready", "overflow", "drop-oldest"));
        own.time.run();
        PartitionClient client = new PartitionClient(own, new byte[0]).subscribe(1, NONE);
        client.send(SetPrefetch.growing(client.handle, 250));

        new PartitionClient(own, new byte[0])
                .publish(0, Collections.nCopies(150, "k:m").toArray(String[]::new));
        own.passEverywhere(1_000);

        assertThat(client.read()).hasSize(150);
    }

    @Test
    void aBackupGetsNothingOfABurstIntoOnePartitionThatFitsTheMainConsumer() {
        PartitionClient main = new PartitionClient(rig, new byte[0]).subscribe(50, NONE.withPriority(1));
        PartitionClient backup = new PartitionClient(rig, new byte[0]).subscribe(50, NONE);

        producer.publish(3, IntStream.range(0, 40).mapToObj(key -> key + ":m").toArray(String[]::new));
        rig.passEverywhere(1_000);

        assertThat(main.read()).hasSize(40);
        assertThat(backup.read()).isEmpty();
    }

    @Test
    void aConsumerWithoutALimitLeavesTheBacklogBeyondTheQuotaToNewWorkers() {
        rig.tenants.gate(AdapterRig.ACME).maxUnacked = 160;
        String[] bodies = Collections.nCopies(100, "k:m").toArray(String[]::new);
        IntStream.range(0, 16).forEach(partition -> producer.publish(partition, bodies));
        PartitionClient hung = new PartitionClient(rig, new byte[0]).subscribe(1, NONE);
        hung.send(SetPrefetch.growing(hung.handle, Integer.MAX_VALUE));
        rig.passEverywhere(1_000);

        assertThat(hung.read()).hasSize(120);
        assertThat(heldByThePartitions()).isLessThanOrEqualTo(2 * 160);
    }

    @Test
    void onePartitionFillsAPrefetchAfterTheQuotaWasRaised() {
        rig.tenants.gate(AdapterRig.ACME).maxUnacked = 32;
        PartitionClient client = new PartitionClient(rig, new byte[0]).subscribe(1, NONE);
        client.send(SetPrefetch.growing(client.handle, 200));
        rig.tenants.gate(AdapterRig.ACME).maxUnacked = 1_000;

        producer.publish(3, Collections.nCopies(300, "k:m").toArray(String[]::new));
        rig.passEverywhere(1_000);

        assertThat(client.read()).hasSize(200);
    }

    @Test
    void onePartitionFillsAPrefetchThatRisesStepByStep() {
        for (int i = 0; i < 8; i++) {
            publish(10);
        }
        PartitionClient client = new PartitionClient(rig, new byte[0]).subscribe(1, NONE);

        for (int count = 2; count <= 6; count++) {
            assertThat(client.read()).as("before the prefetch %d", count).hasSize(1);
            client.send(new SetPrefetch(client.handle, count, 0));
            rig.passEverywhere(500);
        }
    }

    @Test
    void onePartitionFillsAPrefetchThatWasLoweredBelowItsUnackedMessages() {
        IntStream.range(0, 9).forEach(number -> publish(10));
        PartitionClient client = new PartitionClient(rig, new byte[0]).subscribe(160, NONE);
        List<Got> unacked = client.read();
        client.send(new SetPrefetch(client.handle, 8, 0));
        unacked.subList(0, 5).forEach(client::ack);

        IntStream.range(0, 9).forEach(number -> publish(10));
        rig.passEverywhere(1_000);

        assertThat(client.read()).hasSize(4);
    }

    @Test
    void thePartitionsHoldFewMessagesBackAfterAFullPrefetchWasLowered() {
        String[] bodies =
                IntStream.range(0, 10).mapToObj(number -> "k:" + number).toArray(String[]::new);
        IntStream.range(0, 16).forEach(partition -> producer.publish(partition, bodies));
        PartitionClient client = new PartitionClient(rig, new byte[0]).subscribe(160, NONE);
        List<Got> unacked = client.read();
        client.send(new SetPrefetch(client.handle, 8, 0));
        IntStream.range(0, 16).forEach(partition -> producer.publish(partition, bodies));
        unacked.forEach(client::ack);
        rig.passEverywhere(1_000);

        long mostHeld = 0;
        int received = 0;
        for (List<Got> got = client.read(); !got.isEmpty(); got = client.read()) {
            received += got.size();
            got.forEach(client::ack);
            mostHeld = Math.max(mostHeld, heldByThePartitions());
            rig.passEverywhere(500);
        }

        assertThat(received).isEqualTo(160);
        assertThat(mostHeld).isLessThanOrEqualTo(3 * 16);
    }

    private long heldByThePartitions() {
        return IntStream.range(0, 16)
                .mapToLong(partition ->
                        rig.stats(Partitions.queue(QUEUE, partition)).unacked())
                .sum();
    }

    @Test
    void aMessageAboveThePrefetchFollowsASmallOne() {
        publish(1_000);
        publish(300_000);
        publish(1_000);

        assertThat(countWithoutAcks(256 << 10)).isEqualTo(2);
    }
}
