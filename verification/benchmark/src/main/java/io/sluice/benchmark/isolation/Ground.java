package io.sluice.benchmark.isolation;

import io.sluice.benchmark.isolation.attack.Order;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The nodes under attack, as {@code ./sluice up} runs them, and their operator. */
final class Ground implements AutoCloseable {
    private static final Duration READY = Duration.ofSeconds(120);
    private static final long ADMIN_PATIENCE_NS = TimeUnit.SECONDS.toNanos(90);
    private static final int LOG_TAIL_BYTES = 64 << 10;
    private static final Pattern CAUSE = Pattern.compile("OutOfMemoryError|Terminating due to| ERROR ");

    private final LocalCluster cluster;
    private final Path folder;
    private final Thread cleaner = new Thread(this::cleanUp, "isolation-clean-up");
    private boolean logsTell;

    private Ground(LocalCluster cluster, Path folder) {
        this.cluster = cluster;
        this.folder = folder;
        Runtime.getRuntime().addShutdownHook(cleaner);
    }

    /** @param prefix words before the command of each node */
    static Ground start(IsolationOptions options, List<String> prefix) throws IOException {
        IsolationOptions.Server server = options.server();
        Path folder = server.folder()
                .toAbsolutePath()
                .resolve("isolation-" + ProcessHandle.current().pid());
        LocalCluster.Spec spec = LocalCluster.Spec.of(folder, server.heap(), options.nodes())
                .withJvmFlags(List.of("-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr"))
                .withJvmFlags(server.jvmFlags())
                .withFlags(Order.SCHEMES.stream()
                        .map(scheme -> "--" + scheme + "-port=0")
                        .toList())
                .withFlags(server.nodeFlags())
                .withPlaces(Collections.nCopies(
                        options.nodes(), new LocalCluster.Place(LocalCluster.Place.LOOPBACK.host(), prefix)));
        return new Ground(LocalCluster.start(spec, READY), folder);
    }

    List<String> tcp() {
        return cluster.tcp();
    }

    List<String> http() {
        return cluster.nodes().stream().map(LocalNode::http).toList();
    }

    Map<String, List<String>> adapters() {
        Map<String, List<String>> all = new HashMap<>();
        for (String scheme : Order.SCHEMES) {
            all.put(
                    scheme,
                    cluster.nodes().stream().map(node -> node.address(scheme)).toList());
        }
        return all;
    }

    String adminToken() throws IOException {
        return cluster.node(0).adminToken();
    }

    /** Where the attackers' JVM complains. */
    Path attackerLog() {
        return folder.resolve("attackers.log");
    }

    /** Whether any node serves the victim. */
    boolean serves() {
        return cluster.nodes().stream().anyMatch(LocalNode::alive);
    }

    /** Deletes all tenants but one, and answers why nodes have ended: one may end only after its attack. */
    List<String> clear(String tenant) throws IOException {
        List<String> ended = revive();
        try {
            deleteOthers(tenant);
        } catch (IOException e) {
            if (!ended.addAll(revive())) {
                throw e;
            }
            deleteOthers(tenant);
        }
        return ended;
    }

    /** Starts the nodes again that ended; answers for each why it did, as far as its log tells. */
    private List<String> revive() throws IOException {
        List<String> reasons = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            if (!cluster.node(i).alive()) {
                logsTell = true;
                reasons.add("n" + (i + 1) + " ended: " + cause(cluster.node(i).logFile()));
                cluster.start(i);
            }
        }
        return reasons;
    }

    private static String cause(Path log) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            file.seek(Math.max(0, file.length() - LOG_TAIL_BYTES));
            byte[] tail = new byte[(int) (file.length() - file.getFilePointer())];
            file.readFully(tail);
            return new String(tail, StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> CAUSE.matcher(line).find())
                            .reduce((first, second) -> second)
                            .orElse("its log has no reason")
                    + " (" + log + ")";
        }
    }

    /** Makes a tenant with these queues in one group; answers its key. */
    String onboard(String tenant, String plan, String group, List<String> queues) throws IOException {
        JsonArray definitions = new JsonArray();
        queues.forEach(queue -> definitions.add(new JsonObject()
                .put("name", queue)
                .put("maxDeliveries", 1_000_000)
                .put("orderByKey", true)));
        JsonObject key = new JsonObject()
                .put("name", "bench")
                .put(
                        "permissions",
                        new JsonArray().add("publish:*/*").add("consume:*/*").add("manage:mqtt/*"));
        JsonObject body = new JsonObject()
                .put("plan", plan)
                .put(
                        "groups",
                        new JsonArray()
                                .add(new JsonObject()
                                        .put("name", group)
                                        .put("form", "work")
                                        .put("queues", definitions)))
                .put("keys", new JsonArray().add(key));
        String secret = admin("PUT", "/v1/tenants/" + tenant, body.encode())
                .getJsonArray("keys")
                .getJsonObject(0)
                .getString("key");
        awaitEverywhere("/v1/tenants/" + tenant + "/groups/" + group);
        return secret;
    }

    /** A node that is short of time learns of a definition later than the others, and clients use all nodes. */
    private void awaitEverywhere(String path) throws IOException {
        long deadlineNs = System.nanoTime() + ADMIN_PATIENCE_NS;
        for (LocalNode node : cluster.nodes()) {
            while (node.alive() && !knows(node, path)) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw new IOException(node.http() + " does not know " + path);
                }
            }
        }
    }

    private static boolean knows(LocalNode node, String path) {
        try {
            return !node.admin("GET", path, "").isEmpty();
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Tenants of the attackers: nothing holds them back but the number of their connections. */
    List<Order.Hostile> hostile(int count, List<String> queues) throws IOException {
        List<Order.Hostile> tenants = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String name = "hostile" + i;
            String key = onboard(name, "unlimited", Order.GROUP, queues);
            JsonObject limits = new JsonObject().put("connections", 1_000);
            JsonObject unused = admin(
                    "PATCH",
                    "/v1/tenants/" + name,
                    new JsonObject().put("limits", limits).encode());
            tenants.add(new Order.Hostile(name, key));
        }
        return tenants;
    }

    /** Deletes all tenants but one, with what they have. */
    private void deleteOthers(String tenant) throws IOException {
        for (Object each : admin("GET", "/v1/tenants", "").getJsonArray("tenants")) {
            String name = ((JsonObject) each).getString("tenant");
            if (!name.equals(tenant)) {
                JsonObject unused = admin("DELETE", "/v1/tenants/" + name + "?purge=true", "");
            }
        }
    }

    /** Through any node that answers, again while none does. */
    private JsonObject admin(String method, String path, String body) throws IOException {
        long deadlineNs = System.nanoTime() + ADMIN_PATIENCE_NS;
        while (true) {
            IOException last = new IOException("no node is running");
            for (LocalNode node : cluster.nodes()) {
                try {
                    String answer = node.admin(method, path, body);
                    return answer.isEmpty() ? new JsonObject() : new JsonObject(answer);
                } catch (IOException e) {
                    if (method.equals("DELETE") && e instanceof FileNotFoundException) {
                        // An attacker's last request had deleted it.
                        return new JsonObject();
                    }
                    last = e;
                }
            }
            if (System.nanoTime() > deadlineNs || !serves()) {
                throw last;
            }
        }
    }

    /** Ends the nodes and deletes what they left; logs stay where they tell why a node ended. */
    @Override
    public void close() throws IOException {
        Runtime.getRuntime().removeShutdownHook(cleaner);
        end();
    }

    private void end() throws IOException {
        cluster.close();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                boolean kept = Files.isDirectory(file) ? !isEmpty(file) : logsTell && isLog(file);
                if (!kept) {
                    Files.delete(file);
                }
            }
        }
    }

    private static boolean isLog(Path file) {
        return file.toString().endsWith(".log");
    }

    private static boolean isEmpty(Path folder) throws IOException {
        try (Stream<Path> inside = Files.list(folder)) {
            return inside.findAny().isEmpty();
        }
    }

    /** The same when this JVM is told to end. */
    private void cleanUp() {
        try {
            end();
        } catch (IOException e) {
            System.err.println("not everything in " + folder + " is deleted: " + e);
        }
    }
}
