package io.sluice.benchmark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.local.JvmOptions;
import io.sluice.local.LocalCluster;
import io.sluice.protocol.Message;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(300)
class PipelineTrafficIT {
    private static final long PATIENCE_MS = 90_000;

    @Test
    void passesAKillAndFindsAResultThatIsStoredTwice(@TempDir Path folder) throws Exception {
        LocalCluster.Spec spec =
                LocalCluster.Spec.of(folder.resolve("node"), "256m", 1).withJvmFlags(JvmOptions.forNodes(1));
        Vertx vertx = Stage.vertx();
        try (LocalCluster node = LocalCluster.start(spec, Duration.ofMillis(PATIENCE_MS));
                Journal journal = new Journal(folder.resolve("journal"))) {
            Patience patience = new Patience(() -> 0, ChaosFault.UNBOUNDED_US);
            Judge judge = new Judge(journal, () -> 0, patience);
            Stage stage = new Stage(node, Observations.of(judge, patience, () -> 0), new TrafficPace(1));
            Admin admin = new Admin(node);
            String key = admin.onboard("red");
            try (PipelineTraffic traffic = new PipelineTraffic(stage, admin, vertx, "red", key)) {
                await(() -> traffic.doneCount() >= 3);
                node.kill(0);
                node.start(0);
                traffic.drain(PATIENCE_MS);
                assertThat(judge.violations()).isEmpty();
                assertThat(traffic.doneCount()).isGreaterThanOrEqualTo(9);

                try (SluiceClient client = stage.connect(vertx, "red", key, 0)) {
                    Message twice = PipelineTraffic.job(1_000_000);
                    client.transaction()
                            .publish(PipelineTraffic.STREAM, twice)
                            .publish(PipelineTraffic.STREAM, twice)
                            .commit()
                            .get();
                }
                await(() -> !judge.isClean());
                assertThat(judge.violations()).extracting(Violation::kind).containsOnly(Violation.Kind.DOUBLED);
            }
        } finally {
            vertx.close();
        }
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(50);
        }
    }
}
