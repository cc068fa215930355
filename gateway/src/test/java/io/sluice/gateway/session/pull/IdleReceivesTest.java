package io.sluice.gateway.session.pull;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.queuegroups.api.CommandType;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What long polls of an empty queue write to the log. */
class IdleReceivesTest {
    private static final int COUNT = 200;
    private static final int WAIT_MS = 3_000;

    private final AdapterRig rig = new AdapterRig();
    private final PartitionClient client = new PartitionClient(rig, new byte[0]);
    private int lastId;

    private void beginPolls() {
        for (int i = 0; i < COUNT; i++) {
            client.send(new Receive(++lastId, 1, 0, WAIT_MS, 0, PartitionClient.QUEUE));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void onlyAFewAreLoggedWhenAllClientsAskAgainTogether(long partitions) {
        rig.admin.makeQueue(PartitionClient.QUEUE, partitions == 1 ? Map.of() : Map.of("partitions", partitions));
        beginPolls();
        rig.passEverywhere(WAIT_MS + 200);
        assertThat(client.link.all(Received.class)).hasSize(COUNT);

        int logged = rig.shards.count(CommandType.RECEIVE);
        beginPolls();
        assertThat(rig.shards.count(CommandType.RECEIVE)).isLessThanOrEqualTo(logged + 4 * (int) partitions);
        client.publish((int) partitions - 1, "k:1");
        assertThat(client.link.all(Received.class)).flatMap(Received::items).hasSize(1);
    }
}
