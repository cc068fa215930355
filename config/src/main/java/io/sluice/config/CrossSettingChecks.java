package io.sluice.config;

import io.sluice.config.SluiceConfig.ClusterTlsSettings;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.sluice.config.SluiceConfig.Member;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the rules that involve more than one value: settings must fit each other, the files that they name, and the
 * heap.
 */
final class CrossSettingChecks {
    private static final int ENTRY_OVERHEAD_BYTES = 64 << 10;
    private static final int BOUNDED_SHARE_PERCENT = 70;
    /** The share of the direct memory for unsent output. The rest is for the log, the event bus and the allocator. */
    private static final int UNSENT_SHARE_PERCENT = 50;

    private static final int IDLE_NODE_BYTES = 40 << 20;
    private static final int LARGE_FRAMES = 4;
    private static final int MAX_PORT = 65_535;
    private static final Pattern ADDRESS =
            Pattern.compile("([\\w.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}])(?::([1-9]\\d{0,4}))?");

    private final SluiceConfig config;
    private final Map<String, RawValue> raws;
    private final ProcessResources resources;
    private final List<ConfigProblem> problems = new ArrayList<>();

    CrossSettingChecks(SluiceConfig config, Map<String, RawValue> raws, ProcessResources resources) {
        this.config = config;
        this.raws = raws;
        this.resources = resources;
    }

    List<ConfigProblem> check() {
        checkLog();
        checkGateway();
        checkTls();
        checkClusterTls();
        checkPorts();
        checkAdvertised("kafka.advertisedAddress", config.kafka().advertisedAddress());
        checkAdvertised("kafka.tlsAdvertisedAddress", config.kafka().tlsAdvertisedAddress());
        checkAdvertised("rocketmq.advertisedAddress", config.rocketmq().advertisedAddress());
        checkAdvertised("rocketmq.tlsAdvertisedAddress", config.rocketmq().tlsAdvertisedAddress());
        checkNodes();
        checkHeap();
        checkClientMemory();
        return problems;
    }

    private void checkLog() {
        LogSettings log = config.log();
        atLeast(
                "log.maxEntryBytes",
                log.maxEntryBytes(),
                (long) config.gateway().maxFrameBytes() + ENTRY_OVERHEAD_BYTES,
                "gateway.maxFrameBytes + 64KB, so that the largest frame fits into one entry");
        atLeast("log.segmentBytes", log.segmentBytes(), 2L * log.maxEntryBytes(), "2 × log.maxEntryBytes");
        atLeast("log.maxEntryBytes", log.maxEntryBytes(), log.batchBytes(), "log.batchBytes");
        atLeast("log.snapshotLogBytes", log.snapshotLogBytes(), log.segmentBytes(), "log.segmentBytes");
        atLeast("log.catchUpLogBytes", log.catchUpLogBytes(), log.snapshotLogBytes(), "log.snapshotLogBytes");
    }

    private void checkGateway() {
        GatewaySettings gateway = config.gateway();
        String largestFrame = "gateway.maxFrameBytes, or the largest message could never be sent";
        atLeast("gateway.maxPrefetchBytes", gateway.maxPrefetchBytes(), gateway.maxFrameBytes(), largestFrame);
        atLeast(
                "groups.maxPendingBytesPerTenant",
                config.groups().maxPendingBytesPerTenant(),
                gateway.maxFrameBytes(),
                largestFrame);
        atLeast(
                "groups.gatewayLostMs",
                config.groups().gatewayLostMs(),
                gateway.resumeGraceMs(),
                "gateway.resumeGraceMs, or a consumer could be closed before its grace period is over");
        gateway.proxies().forEach(this::checkProxy);
        WebOrigins.problems(gateway.allowedOrigins()).forEach(mistake -> problem("gateway.allowedOrigins", mistake));
    }

    private void checkProxy(String network) {
        String[] parts = network.split("/", 2);
        try {
            // Only digits, dots and colons get here: nothing is looked up.
            int bits = 8 * InetAddress.getByName(parts[0]).getAddress().length;
            if (parts.length > 1 && Integer.parseInt(parts[1]) > bits) {
                problem("gateway.proxies", network + " has more than " + bits + " bits");
            }
        } catch (UnknownHostException notAnAddress) {
            problem("gateway.proxies", network + " is neither an address nor a network such as 10.0.0.0/8");
        }
    }

    private void atLeast(String path, long value, long least, String what) {
        if (value < least) {
            Unit unit = Unit.ofName(path);
            problem(path, "must be at least " + unit.format(least) + " (" + what + ")");
        }
    }

    private void checkTls() {
        String cert = config.gateway().tls().cert();
        String key = config.gateway().tls().key();
        if (cert.isEmpty() != key.isEmpty()) {
            String missing = cert.isEmpty() ? "gateway.tls.cert" : "gateway.tls.key";
            problem(missing, "is missing: TLS needs both gateway.tls.cert and gateway.tls.key, or neither");
        }
        checkReadable("gateway.tls.cert", cert);
        checkReadable("gateway.tls.key", key);
        checkReadable("admin.providerCa", config.admin().providerCa());
        if (!GeneratedToken.isNamedBy(config.admin(), config.node().data())) {
            checkReadable("admin.tokenFile", config.admin().tokenFile());
        }
    }

    private void checkClusterTls() {
        ClusterTlsSettings tls = config.cluster().tls();
        Map<String, String> files = new LinkedHashMap<>();
        files.put("cluster.tls.cert", tls.cert());
        files.put("cluster.tls.key", tls.key());
        files.put("cluster.tls.ca", tls.ca());
        boolean wanted = files.values().stream().anyMatch(file -> !file.isEmpty());
        files.forEach((path, file) -> {
            if (wanted && file.isEmpty()) {
                problem(
                        path,
                        "is missing: TLS between nodes needs cluster.tls.cert, cluster.tls.key and cluster.tls.ca");
            }
            checkReadable(path, file);
        });
        checkReadable("cluster.secretKey", config.cluster().secretKey());
        String host = config.cluster().host();
        if (!wanted && !isLoopback(host) && !config.cluster().allowsInsecure()) {
            problem(
                    "cluster.host",
                    "is reached by other machines, and without TLS whoever reaches it can change and read"
                            + " everything: set cluster.tls.cert, cluster.tls.key and cluster.tls.ca (`./sluice ca`"
                            + " creates them), or cluster.insecure: true if the network is closed to all but the"
                            + " nodes");
        }
    }

    /** Returns whether the host is a loopback address on every machine. Names are not resolved. */
    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.matches("127(\\.\\d{1,3}){3}") || host.equals("::1");
    }

    private void checkReadable(String path, String file) {
        if (!file.isEmpty() && !isReadableFile(file)) {
            problem(path, "is not a file that this process can read");
        }
    }

    private static boolean isReadableFile(String file) {
        try {
            return Files.isRegularFile(Path.of(file)) && Files.isReadable(Path.of(file));
        } catch (InvalidPathException invalid) {
            return false;
        }
    }

    private void checkPorts() {
        Map<String, String> listeners = new LinkedHashMap<>();
        claim(
                listeners,
                "gateway.tcpPort",
                config.gateway().host(),
                config.gateway().tcpPort());
        claim(
                listeners,
                "gateway.httpPort",
                config.gateway().host(),
                config.gateway().httpPort());
        claim(
                listeners,
                "cluster.raftPort",
                config.cluster().host(),
                config.cluster().raftPort());
        claim(
                listeners,
                "cluster.busPort",
                config.cluster().host(),
                config.cluster().busPort());
        claim(
                listeners,
                "cluster.gridPort",
                config.cluster().host(),
                config.cluster().gridPort());
        config.optionalClientPorts().forEach((path, setting) -> claimOptional(listeners, path, setting));
        if (!config.admin().host().isEmpty()) {
            claim(listeners, "admin.port", config.admin().host(), config.admin().port());
            claimOptional(
                    listeners,
                    "admin.tlsPort",
                    config.admin().host(),
                    config.admin().tlsPort());
        } else if (SluiceConfig.portNumber(config.admin().tlsPort()).isPresent()) {
            problem("admin.tlsPort", "needs an address: set admin.host");
        }
    }

    private void claimOptional(Map<String, String> listeners, String path, String setting) {
        claimOptional(listeners, path, config.gateway().host(), setting);
    }

    private void claimOptional(Map<String, String> listeners, String path, String host, String setting) {
        SluiceConfig.portNumber(setting).ifPresent(port -> {
            if (port > MAX_PORT) {
                problem(path, "must be 0 to " + MAX_PORT + ", or off");
            }
            if (path.endsWith(".tlsPort") && !config.gateway().tls().enabled()) {
                problem(path, "needs a certificate: set gateway.tls.cert and gateway.tls.key");
            }
            claim(listeners, path, host, port);
        });
    }

    private void claim(Map<String, String> listeners, String path, String host, int port) {
        if (port == 0) {
            return;
        }
        listeners.forEach((other, address) -> {
            if (address.equals(host + ":" + port) || (address.endsWith(":" + port) && isAnyAddress(host, address))) {
                problem(path, "is taken by " + other + "; ports must differ (0 takes any free port)");
            }
        });
        listeners.put(path, host + ":" + port);
    }

    private static boolean isAnyAddress(String host, String address) {
        return host.equals("0.0.0.0")
                || host.equals("::")
                || address.startsWith("0.0.0.0:")
                || address.startsWith(":::");
    }

    private void checkAdvertised(String path, String address) {
        if (address.isEmpty()) {
            return;
        }
        Matcher parts = ADDRESS.matcher(address);
        if (!parts.matches() || (parts.group(2) != null && Integer.parseInt(parts.group(2)) > MAX_PORT)) {
            problem(path, "must be one HOST or HOST:PORT without a scheme, such as n1.example.org:9092 or [::1]:9092");
        } else if (parts.group(1).equals("0.0.0.0") || parts.group(1).equals("[::]")) {
            problem(path, "is not an address that clients can connect to: give this node's name or IP address");
        }
    }

    private void checkNodes() {
        List<Member> members = config.cluster().members();
        if (members.isEmpty()) {
            return;
        }
        List<Member> self = members.stream()
                .filter(member -> member.id().equals(config.node().id()))
                .toList();
        int raftPort = config.cluster().raftPort();
        if (self.isEmpty()) {
            problem(
                    "cluster.nodes",
                    "must name this node too (node.id is " + config.node().id() + ")");
        } else if (self.get(0).raftPort() != raftPort) {
            problem(
                    "cluster.nodes",
                    "says port " + self.get(0).raftPort() + " for this node, but cluster.raftPort is " + raftPort);
        } else if (self.get(0).busPort() != config.cluster().busPort()) {
            problem(
                    "cluster.nodes",
                    "says bus port " + self.get(0).busPort() + " for this node, but cluster.busPort is "
                            + config.cluster().busPort());
        }
        if (members.stream().map(Member::id).distinct().count() < members.size()) {
            problem("cluster.nodes", "must name each node once");
        }
        if (members.size() == 2) {
            problem(
                    "cluster.nodes",
                    "names two nodes: neither could continue without the other, so two are less available"
                            + " than one; give one node, or three or more");
        }
    }

    /** Returns the greatest {@code log.shards} that {@link #checkHeap} accepts. */
    static int mostShards(SluiceConfig config, long heapBytes) {
        LogSettings log = config.log();
        long logBytes = log.tailCacheBytes() + (long) log.inFlightEntries() * log.maxEntryBytes();
        long freeBytes =
                heapBytes / 100 * BOUNDED_SHARE_PERCENT - config.gateway().clientMemoryBytes(heapBytes) - logBytes;
        return (int) Math.min(
                LogSettings.MAX_SHARDS, freeBytes / (logBytes + config.groups().maxPendingBytesPerTenant()));
    }

    /**
     * Returns the heap for tenants: what remains after the garbage collector's reserve, the logs and the idle node, but
     * at least a quarter of the heap.
     */
    static long tenantHeapBytes(SluiceConfig config, long heapBytes) {
        LogSettings log = config.log();
        long logBytes = log.tailCacheBytes() + (long) log.inFlightEntries() * log.maxEntryBytes();
        long ownBytes = IDLE_NODE_BYTES + (log.shards() + 1) * logBytes;
        return Math.max(heapBytes / 4, heapBytes / 100 * BOUNDED_SHARE_PERCENT - ownBytes);
    }

    /** Checks that the sum of all caches and buffers with a size limit fits into the heap. */
    private void checkHeap() {
        LogSettings log = config.log();
        long tailBytes = (log.shards() + 1) * log.tailCacheBytes();
        long batchBytes = (log.shards() + 1L) * log.inFlightEntries() * log.maxEntryBytes();
        // Twice as much may be pending, but the part from this node's clients is counted in clientBytes.
        long pendingBytes = (long) log.shards() * config.groups().maxPendingBytesPerTenant();
        long clientBytes = config.gateway().clientMemoryBytes(resources.heapBytes());
        long sumBytes = tailBytes + batchBytes + pendingBytes + clientBytes;
        long allowedBytes = resources.heapBytes() / 100 * BOUNDED_SHARE_PERCENT;
        if (sumBytes > allowedBytes) {
            problem(
                    "log.tailCacheBytes",
                    ("the heap of %s is too small: (log.shards + 1) × log.tailCacheBytes = %s, ×"
                                    + " log.inFlightEntries × log.maxEntryBytes = %s, log.shards ×"
                                    + " groups.maxPendingBytesPerTenant = %s and gateway.clientMemoryPercent = %s"
                                    + " add up to %s, more than %d %% of it; lower them or raise SLUICE_HEAP")
                            .formatted(
                                    mb(resources.heapBytes()),
                                    mb(tailBytes),
                                    mb(batchBytes),
                                    mb(pendingBytes),
                                    mb(clientBytes),
                                    mb(sumBytes),
                                    BOUNDED_SHARE_PERCENT));
        }
    }

    private void checkClientMemory() {
        String path = "gateway.clientMemoryPercent";
        long halfBytes = config.gateway().clientMemoryBytes(resources.heapBytes()) / 2;
        long leastBytes = (long) LARGE_FRAMES * config.gateway().maxFrameBytes();
        if (halfBytes < leastBytes) {
            problem(
                    path,
                    ("half of it is %s, but must fit %d × gateway.maxFrameBytes = %s; raise it or"
                                    + " SLUICE_HEAP, or lower gateway.maxFrameBytes")
                            .formatted(mb(halfBytes), LARGE_FRAMES, mb(leastBytes)));
        }
        long allowedBytes = resources.directBytes() / 100 * UNSENT_SHARE_PERCENT;
        if (halfBytes > allowedBytes) {
            problem(
                    path,
                    ("half of it is %s, more than %d %% of the direct memory of %s; lower it or raise"
                                    + " -XX:MaxDirectMemorySize")
                            .formatted(mb(halfBytes), UNSENT_SHARE_PERCENT, mb(resources.directBytes())));
        }
    }

    private static String mb(long bytes) {
        return (bytes >> 20) + "MB";
    }

    private void problem(String path, String message) {
        RawValue raw = raws.getOrDefault(path, RawValue.of("", "default"));
        problems.add(new ConfigProblem(path, "\"" + raw.text() + "\"", raw.source(), message));
    }
}
