package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.SluiceClient;
import io.sluice.testsupport.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A lowered plan is compared with the use of each of its tenants, on all nodes. */
@Timeout(180)
class SafePlanIT {
    @TempDir
    Path dir;

    private static void createTenants(TestCluster cluster) {
        ExecutorService threads = Executors.newFixedThreadPool(20);
        try {
            IntStream.range(0, 200)
                    .mapToObj(i -> CompletableFuture.runAsync(
                            () -> cluster.admin(0, "PUT", "/v1/tenants/t" + i, "{\"plan\":\"gold\"}"), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void oneOf200TenantsStopsTheRunByItsConnectionsToOtherNodes() throws Exception {
        String tenants = IntStream.range(0, 200)
                .mapToObj(i -> "---\ntenant: t" + i + "\nplan: gold\n")
                .collect(Collectors.joining());
        try (TestCluster cluster = TestCluster.start(dir.resolve("data"))) {
            Cli cli = new Cli(dir, cluster.node(0), "t7", "");
            Path file = dir.resolve("all.yaml");
            cluster.admin(0, "PUT", "/v1/plans/gold", "{\"limits\":{\"connections\":10}}");
            createTenants(cluster);
            String key = cluster.admin(
                            0, "POST", "/v1/tenants/t7/keys", "{\"name\":\"a\",\"permissions\":[\"publish:*/*\"]}")
                    .getString("key");
            try (SluiceClient one = cluster.connect(1, "t7", key);
                    SluiceClient other = cluster.connect(2, "t7", key)) {
                Files.writeString(file, "plan: gold\nlimits: {connections: 1}\n" + tenants);
                Eventually.holds(
                        () -> cluster.admin(
                                        0,
                                        "PUT",
                                        "/v1/plans/gold?dryRun=true&safeSettings=true",
                                        "{\"limits\":{\"connections\":1}}")
                                .containsKey("inUse"),
                        () -> "the connections to other nodes do not count");
                assertThat(cli.call("apply --safe -f " + file).err())
                        .containsOnlyOnce("can reject clients")
                        .contains("tenant t7: limit connections", "use reached 2", "--allow plan:gold/connections");
                assertThat(cli.call("apply --safe --allow plan:gold/connections -f " + file)
                                .out())
                        .contains("10 -> 1");
            }
        }
    }
}
