package io.sluice.gatewayeventbus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.QueueOption;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message to which its handler never replies. */
final class PoisonMessageTest {
    private static final String DEAD = "amqp/" + QueueOption.DEFAULT_DEAD_LETTER_QUEUE;

    private final AdapterRig rig = new AdapterRig();

    @ParameterizedTest
    @ValueSource(longs = {0, 500, 5_000})
    void itBecomesADeadLetterAndTheQueueGoesOn(long ackTimeoutMs) {
        rig.admin.makeQueue(DEAD, Map.of());
        rig.admin.makeQueue(
                AdapterRig.JOBS, Map.of("ackTimeoutMs", ackTimeoutMs, "maxDeliveries", 3L, "poison", "dead-letter"));
        RigBridgeClient handler = RigBridgeClient.of(rig)
                .register(AdapterRig.JOBS, "'headers':{'ack':'reply','timeout':1000,'prefetch':1}");
        RigBridgeClient.of(rig).send(AdapterRig.JOBS, "'body':'poison'").send(AdapterRig.JOBS, "'body':'good'");

        List<String> bodies = new ArrayList<>();
        for (int second = 0; second < 120 && !bodies.contains("good"); second++) {
            rig.passEverywhere(1_000);
            for (JsonObject frame : handler.all()) {
                bodies.add(frame.getString("body"));
            }
        }
        assertThat(bodies).containsExactly("poison", "poison", "poison", "good");
        assertThat(rig.stats(DEAD).ready()).isOne();
    }
}
