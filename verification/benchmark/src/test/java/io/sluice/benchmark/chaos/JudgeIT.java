package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.local.JvmOptions;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The judge beside a real node. */
@Timeout(300)
class JudgeIT extends PlantedHistory {
    private static final long PATIENCE_MS = 90_000;

    private static LocalCluster node;
    private static Vertx vertx;
    private static Admin admin;
    private static String key;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        LocalCluster.Spec spec = LocalCluster.Spec.of(data.resolve("node"), "256m", 1)
                .withJvmFlags(JvmOptions.forNodes(1))
                .withFlags(List.of("--log-segment-bytes", "16MB"));
        vertx = Stage.vertx();
        node = LocalCluster.start(spec, Duration.ofMillis(PATIENCE_MS));
        admin = new Admin(node);
        key = admin.onboard("red");
    }

    @AfterAll
    static void stop() {
        vertx.close();
        node.kill(0);
    }

    private Stage stage() {
        Patience patience = new Patience(() -> 0, ChaosFault.UNBOUNDED_US);
        return new Stage(node, Observations.of(judge, patience, () -> 0), new TrafficPace(1));
    }

    /** The test holds the ack back, as does a node that reaches no leader: see {@code PullSessionTest}. */
    @Test
    void aReturnedMessageIsNotGoneIfTheLateAckOfADeadConsumerRemovedIt() throws Exception {
        try (SluiceClient client = Insistence.on(() -> stage().connect(vertx, "red", key, 0))) {
            client.transaction()
                    .publish("plain/q", ChaosBody.message(plain.id(), 0, BODY_BYTES))
                    .commit()
                    .get();
            publish(plain, 1);
            Receiver receiver = client.receiver("plain/q");

            ReceivedMessage first = receiver.withLeaseMs(100).receive(1, 20_000).get(0);
            Custody.Hand dying = hand("dying", "red", "plain/q");
            Custody.Held held = take(dying, plain, 0, first.deliveryCount());
            judge.leased(held, 100);
            judge.acked(held);
            judge.gone(dying, PullLife.GRACE);

            ReceivedMessage second = receiver.receive(1, 20_000).get(0);
            judge.returned(take(plainHand, plain, 0, second.deliveryCount()), 0);
            second.receipt().nack().get();
            assertThat(admin.held("red")).isEqualTo(1);

            first.receipt().ack().get();
            assertThat(admin.held("red")).isZero();
            hasOnly(Violation.Kind.GONE, 0);
        }
    }

    @Test
    void aPipelinePassesAKillAndAResultThatIsStoredTwiceIsFound() throws Exception {
        Stage stage = stage();
        try (PipelineTraffic traffic = new PipelineTraffic(stage, admin, vertx, "red", key)) {
            Eventually.holds(() -> traffic.doneCount() >= 3);
            node.kill(0);
            node.start(0);
            traffic.drain(PATIENCE_MS);
            assertThat(judge.violations()).isEmpty();
            assertThat(traffic.doneCount()).isGreaterThanOrEqualTo(9);
            assertThat(ReadableBodies.filesIn(node.node(0).data()))
                    .as("files with bodies, as encryption is off")
                    .isNotEmpty();

            try (SluiceClient client = stage.connect(vertx, "red", key, 0)) {
                Message twice = PipelineTraffic.job(1_000_000);
                client.transaction()
                        .publish(PipelineTraffic.STREAM, twice)
                        .publish(PipelineTraffic.STREAM, twice)
                        .commit()
                        .get();
            }
            Eventually.holds(() -> !judge.isClean());
            assertThat(judge.violations()).extracting(Violation::kind).containsOnly(Violation.Kind.DOUBLED);
        }
    }
}
