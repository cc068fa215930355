package io.sluice.gateway.session.merged;

import static io.sluice.gateway.session.PartitionClient.QUEUE;
import static io.sluice.protocol.SubscriptionSpec.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient;
import io.sluice.gateway.session.PartitionClient.Got;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.frame.Settled;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.command.SettleCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The partitions of a queue learn that their consumer works on the messages of other partitions. */
final class MergedProgressTest {
    private final AdapterRig rig = new AdapterRig();

    @Test
    void theAckOfTheOldestMessageIsReportedToEachPartitionWithUnackedMessages() {
        rig.admin.makeQueue(QUEUE, Map.of("partitions", 16L, "orderByKey", true));
        rig.time.run();
        PartitionClient producer = new PartitionClient(rig, new byte[0]);
        IntStream.range(0, 10).forEach(partition -> producer.publish(partition, "k" + partition + ":0"));
        PartitionClient client = new PartitionClient(rig, new byte[0]).subscribe(100, NONE);
        List<Got> unacked = client.read();
        assertThat(unacked).hasSize(10);
        for (int second = 0; second <= SettleCommand.PROGRESS_INTERVAL_MS / 1_000; second++) {
            client.connection.received(1);
            rig.passEverywhere(1_000);
        }

        assertThat(settleCount(client, unacked.get(9)))
                .as("the oldest message stays")
                .isEqualTo(1);
        assertThat(settleCount(client, unacked.get(0)))
                .as("eight other partitions")
                .isEqualTo(9);
        assertThat(settleCount(client, unacked.get(1)))
                .as("within the interval")
                .isEqualTo(1);
        assertThat(client.link.last(Settled.class).frames()).isEqualTo(3);
    }

    /** Acks the message, and returns the number of commands that the shards got for that. */
    private int settleCount(PartitionClient client, Got message) {
        int before = rig.shards.count(CommandType.SETTLE);
        client.ack(message);
        rig.passEverywhere(20);
        return rig.shards.count(CommandType.SETTLE) - before;
    }
}
