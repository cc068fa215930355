package io.sluice.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sluice.config.ConfigLoader;
import io.sluice.config.LoadedConfig;
import io.sluice.config.ProcessResources;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node without others. */
class LoneNodeIT {
    private static final List<String> FREE_PORTS =
            List.of("--tcp-port", "0", "--http-port", "0", "--raft-port", "0", "--bus-port", "0", "--grid-port", "0");

    @Test
    void listensForClientsAndReplicationButHasNoEventBusOrGridForOthers(@TempDir Path dir) throws Exception {
        assumeTrue(OwnSockets.areKnown(), "skipped: no /proc/self/net on this system");
        LoadedConfig config = new ConfigLoader()
                .load(
                        null,
                        Map.of("SLUICE_NODE_DATA", dir.toString()),
                        FREE_PORTS,
                        ProcessResources.ofHeap(512L << 20));
        Set<String> before = OwnSockets.listening();
        Node node = Node.start(config);
        try {
            Set<String> opened = OwnSockets.listening();
            opened.removeAll(before);
            assertThat(opened).as("client port, HTTP port, Raft port").hasSize(3);
        } finally {
            assertThat(node.close()).isTrue();
        }
    }

    @Test
    void leavesASnapshotOfTheControlLogWhenItStops(@TempDir Path dir) throws Exception {
        LoadedConfig config = new ConfigLoader()
                .load(
                        null,
                        Map.of("SLUICE_NODE_DATA", dir.toString()),
                        FREE_PORTS,
                        ProcessResources.ofHeap(512L << 20));
        Node node = Node.start(config);
        try {
            String url = new JsonObject(node.readyLine().substring("ready ".length())).getString("http");
            String token = Files.readString(dir.resolve("admin.token")).strip();
            HttpClient http = HttpClient.newHttpClient();
            for (int i = 0; i < 100; i++) {
                HttpRequest onboard = HttpRequest.newBuilder(URI.create(url + "/v1/tenants/t" + i))
                        .header("Authorization", "Bearer " + token)
                        .header("Content-Type", "application/json")
                        .PUT(BodyPublishers.ofString("{\"plan\": \"standard\"}"))
                        .build();
                assertThat(http.send(onboard, BodyHandlers.discarding()).statusCode())
                        .isEqualTo(201);
            }
        } finally {
            assertThat(node.close()).isTrue();
        }

        assertThat(dir.resolve("control/snapshots")).isDirectoryContaining("glob:**/snapshot_*");
    }
}
