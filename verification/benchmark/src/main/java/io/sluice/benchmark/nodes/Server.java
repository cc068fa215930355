package io.sluice.benchmark.nodes;

import io.sluice.benchmark.measure.Options;
import io.sluice.client.ClientOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxSluice;
import io.sluice.local.FreePorts;
import io.sluice.local.LocalNode;
import io.sluice.local.LocalNodeSpec;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node in a JVM of its own, on a fresh data folder, with the tenants that a benchmark needs. */
public final class Server implements Bed {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(120);
    private static final Pattern LIVE_BYTES = Pattern.compile("Total\\s+\\d+\\s+(\\d+)");

    private final LocalNodeSpec spec;
    private LocalNode node;
    private @Nullable Vertx shared;

    private Server(LocalNodeSpec spec, LocalNode node) {
        this.spec = spec;
        this.node = node;
    }

    public static Server start(Options options) throws IOException {
        return start(options, List.of());
    }

    /** On ports that stay the same over restarts, so that clients find the node again by themselves. */
    public static Server startOnFixedPorts(Options options) throws IOException {
        List<Integer> ports = FreePorts.choose(2);
        return start(options, List.of("--tcp-port", "" + ports.get(0), "--http-port", "" + ports.get(1)));
    }

    public static Server start(Options options, List<String> flags) throws IOException {
        return start(options, flags, List.of());
    }

    /** @param prefix see {@link LocalNodeSpec} */
    public static Server start(Options options, List<String> flags, List<String> prefix) throws IOException {
        Path data = options.folder()
                .toAbsolutePath()
                .resolve("data-" + ProcessHandle.current().pid());
        LocalNodeSpec spec = LocalNodeSpec.of(data, options.heap())
                .withJvmFlags(options.jvmFlags())
                .withFlags(flags)
                .withFlags(options.nodeFlags());
        return start(new LocalNodeSpec(spec.classPath(), spec.heap(), data, spec.jvmFlags(), spec.flags(), prefix));
    }

    public static Server start(LocalNodeSpec spec) throws IOException {
        delete(spec.data());
        Files.createDirectories(spec.data().getParent());
        return new Server(spec, LocalNode.start(spec, READY_TIMEOUT));
    }

    /** Starts again on the same data folder; answers the time until it was ready, in ns. */
    public long restart() throws IOException {
        long startNs = System.nanoTime();
        node = LocalNode.start(spec, READY_TIMEOUT);
        return System.nanoTime() - startNs;
    }

    public LocalNode node() {
        return node;
    }

    @Override
    public String onboard(String tenant, List<String> queues, JsonObject limits) throws IOException {
        return onboard(node, tenant, queues, limits);
    }

    /** The same through this node. */
    public static String onboard(LocalNode node, String tenant, List<String> queues, JsonObject limits)
            throws IOException {
        JsonArray definitions = new JsonArray();
        queues.forEach(queue -> definitions.add(new JsonObject().put("name", queue)));
        JsonObject body = new JsonObject()
                .put("plan", "unlimited")
                .put("limits", limits)
                .put(
                        "groups",
                        new JsonArray()
                                .add(new JsonObject()
                                        .put("name", "bench")
                                        .put("form", "work")
                                        .put("queues", definitions)))
                .put(
                        "keys",
                        new JsonArray()
                                .add(new JsonObject()
                                        .put("name", "bench")
                                        .put(
                                                "permissions",
                                                new JsonArray()
                                                        .add("publish:*/*")
                                                        .add("consume:*/*"))));
        JsonObject answer = new JsonObject(node.admin("PUT", "/v1/tenants/" + tenant, body.encode()));
        return answer.getJsonArray("keys").getJsonObject(0).getString("key");
    }

    @Override
    public SluiceClient producing(String tenant, String key) {
        return client(tenant, key);
    }

    @Override
    public SluiceClient consuming(String tenant, String key) {
        return client(tenant, key);
    }

    @Override
    public LocalNode node(int number) {
        return node;
    }

    @Override
    public long cpuNs() {
        return node.cpuNs();
    }

    public SluiceClient client(String tenant, String key) {
        return SluiceClient.connect(clientOptions(tenant, key));
    }

    /** A client on event loops that it shares with the others. */
    public SluiceClient sharedClient(String tenant, String key) {
        return VertxSluice.connect(sharedVertx(), clientOptions(tenant, key));
    }

    /** Closed with this server. */
    public synchronized Vertx sharedVertx() {
        if (shared == null) {
            shared = ClientLoop.start();
        }
        return shared;
    }

    private ClientOptions clientOptions(String tenant, String key) {
        return ClientOptions.builder()
                .seeds(node.tcp())
                .tenant(tenant)
                .key(key)
                .name("bench")
                .build();
    }

    /** Live objects after a collection, whichever collector runs, in kB. */
    public long liveKb() throws IOException, InterruptedException {
        return liveKb(node);
    }

    static long liveKb(LocalNode node) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        String.valueOf(node.pid()),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        Matcher used = LIVE_BYTES.matcher(output);
        if (!used.find()) {
            throw new IOException("jcmd GC.class_histogram did not report the live heap: " + output);
        }
        return Long.parseLong(used.group(1)) / 1024;
    }

    /** The sum of all series of a metric; 0 if the node has none. */
    public double metric(String name) throws IOException {
        return metric(node, name, "");
    }

    /** How many segment files of all logs were {@code made}, {@code recycled} or {@code deleted}. */
    long segmentFiles(String event) throws IOException {
        return (long) metric(node, "sluice_log_segment_files_total", "event=\"" + event + "\"");
    }

    /** The sum of the series that contain the label. */
    public static double metric(LocalNode node, String name, String label) throws IOException {
        return sum(node.admin("GET", "/metrics", ""), name, label);
    }

    /** The same in a response of {@code /metrics}. */
    public static double sum(String metrics, String name, String label) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .filter(line -> line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    /** All that the node has written to the logs of its shards. */
    public long loggedBytes() throws IOException {
        return (long) metric("sluice_shard_entry_bytes_total");
    }

    /** Makes or changes a queue of the group {@code bench}. */
    public void define(String tenant, String queue, JsonObject options) throws IOException {
        node.admin("PUT", "/v1/tenants/" + tenant + "/groups/bench/queues/" + queue, options.encode());
    }

    /** Depth, unacked and bytes of a queue, as the admin interface shows them. */
    public JsonObject queue(String tenant, String queue) throws IOException {
        return new JsonObject(node.admin("GET", "/v1/tenants/" + tenant + "/groups/bench/queues/" + queue, ""));
    }

    /** Bytes of every file in the data folder; a file that a snapshot links too is counted once. */
    public long diskBytes() throws IOException {
        return diskBytes(node.data());
    }

    /** Files may come and go meanwhile. */
    public static long diskBytes(Path folder) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException gone) {
                return FileVisitResult.CONTINUE;
            }
        });
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    public static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (shared != null) {
            shared.close();
        }
        node.close();
        delete(node.data());
    }

    /** Creates a tenant on a plan, and returns an API key that may publish, consume and manage in all its groups. */
    public String onboardOnPlan(String tenant, String plan) throws IOException {
        JsonObject key =
                JsonObject.of("name", "bench", "permissions", JsonArray.of("publish:*/*", "consume:*/*", "manage:*/*"));
        String body = JsonObject.of("plan", plan, "keys", JsonArray.of(key)).encode();
        String response = node().admin("PUT", "/v1/tenants/" + tenant, body);
        return new JsonObject(response).getJsonArray("keys").getJsonObject(0).getString("key");
    }
}
