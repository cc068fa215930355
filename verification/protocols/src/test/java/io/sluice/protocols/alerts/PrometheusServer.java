package io.sluice.protocols.alerts;

import io.sluice.local.LocalNode;
import io.sluice.protocols.Account;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A Prometheus with the rules of {@code docs/alarms.yml}. Each cluster has its own label {@code cluster}. */
final class PrometheusServer implements AutoCloseable {
    private final Path dir;
    private final HttpClient http = HttpClient.newHttpClient();
    private final String address;
    private final Process process;

    /** @param tokens the token for the scrapes of each cluster */
    PrometheusServer(Path dir, Map<String, String> tokens) throws IOException {
        this.dir = Files.createDirectories(dir);
        JsonArray jobs = new JsonArray();
        for (Map.Entry<String, String> each : tokens.entrySet()) {
            discover(each.getKey(), List.of());
            jobs.add(JsonObject.of(
                    "job_name", each.getKey(),
                    "authorization", Map.of("credentials", each.getValue()),
                    "file_sd_configs", List.of(Map.of("files", List.of(each.getKey() + ".json")))));
        }
        JsonObject config = JsonObject.of(
                "global", Map.of("scrape_interval", "10s", "evaluation_interval", "10s"),
                "rule_files",
                        List.of(Path.of("../../docs/alarms.yml").toRealPath().toString()),
                "scrape_configs", jobs);
        Path file = Files.writeString(dir.resolve("prometheus.yml"), config.encode());
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = Account.HOST + ":" + free.getLocalPort();
        }
        process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + file,
                        "--storage.tsdb.path=" + dir.resolve("series"),
                        "--web.listen-address=" + address)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("prometheus.log").toFile())
                .start();
    }

    /** Makes service discovery list exactly these nodes of the cluster. */
    void discover(String cluster, List<LocalNode> nodes) throws IOException {
        List<String> targets = nodes.stream()
                .map(node -> URI.create(node.http()).getAuthority())
                .toList();
        JsonObject group = JsonObject.of("targets", targets, "labels", Map.of("job", "sluice", "cluster", cluster));
        Path next = Files.writeString(
                dir.resolve(cluster + ".next"), JsonArray.of(group).encode());
        Files.move(next, dir.resolve(cluster + ".json"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the labels of each series of the result. */
    List<JsonObject> query(String promQl) throws Exception {
        return get("query?query=" + URLEncoder.encode(promQl, StandardCharsets.UTF_8)).getJsonArray("result").stream()
                .map(series -> ((JsonObject) series).getJsonObject("metric"))
                .toList();
    }

    /** Returns the labels of the matching alerts that have been pending or firing at any time. */
    List<JsonObject> alerts(String matchers) throws Exception {
        return query("max_over_time(ALERTS{" + matchers + "}[2h])");
    }

    boolean hasFired(FlowFault fault) throws Exception {
        return !alerts(fault.matchers() + ",alertstate='firing'").isEmpty();
    }

    /** Waits until the query has a result. */
    void await(String promQl) {
        Eventually.gets(Duration.ofMinutes(5), () -> {
            Sleep.ms(2_000, "Prometheus has nothing new before its next evaluation");
            return !query(promQl).isEmpty();
        });
    }

    private JsonObject get(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path))
                .build();
        return new JsonObject(
                        http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .getJsonObject("data");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
