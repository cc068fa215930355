package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.testkit.SluiceExtension;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Netty tracks every pooled buffer of this node, and logs one that was collected without a release. */
@Tag("long")
@Timeout(180)
class BufferLeaksIT {
    private static final String QUEUE = "orders/created";
    private static final int COUNT = 21;

    @RegisterExtension
    final SluiceExtension sluice = SluiceExtension.nodes(
            1,
            spec -> spec.withJvmFlags(List.of("-Dio.netty.leakDetection.level=paranoid"))
                    .withFlags(List.of("--gateway-resume-grace-ms=200ms")));

    private final TestNode node = new TestNode(sluice);

    @Test
    void clientsThatVanishInTheMiddleOfBodiesLeaveNoBuffer() throws Exception {
        traffic("before");
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process collecting =
                new ProcessBuilder(jcmd, String.valueOf(node.local().pid()), "GC.run").start();
        assertThat(collecting.waitFor()).isZero();
        // Netty looks for leaks when it allocates.
        traffic("after");

        assertThat(node.local().logFile()).content().doesNotContain("LEAK:");
    }

    private void traffic(String tenant) throws Exception {
        String key = node.onboard(tenant, new JsonObject(), QUEUE);
        try (SluiceClient client = node.connect(tenant, key);
                Publisher publisher = client.publisher("orders")) {
            for (int i = 0; i < COUNT; i++) {
                publisher.publish("created", Message.of("x".repeat(1 << i))).join();
            }
            try (RawClient vanishing = new RawClient(node.local().tcp()).send(RawClient.connect(tenant, key))) {
                vanishing.read();
                vanishing.send(new Subscribe(1, COUNT, 0, QUEUE));
                Eventually.holds(() -> node.queue(tenant, QUEUE).getLong("unacked") == COUNT, () -> "nothing is sent");
                byte[] halfAFrame = ByteBuffer.allocate(1 << 19).putInt(1 << 20).array();
                vanishing.send(halfAFrame);
            }
            try (Inbox inbox = Inbox.of(client, QUEUE)) {
                assertThat(inbox.take(COUNT)).doesNotHaveDuplicates();
            }
        }
    }
}
