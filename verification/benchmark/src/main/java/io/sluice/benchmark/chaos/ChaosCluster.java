package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Custody.Grace;
import io.sluice.benchmark.chaos.disk.DiskOrder;
import io.sluice.benchmark.chaos.disk.FaultyDisks;
import io.sluice.local.LocalCluster;
import io.sluice.local.LocalCluster.Place;
import io.sluice.local.LocalNodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Where the nodes live: as much of networks and disks of their own as can be made here. */
final class ChaosCluster implements AutoCloseable {
    private static final Duration READY = Duration.ofSeconds(150);
    private static final int DISK_MEGABYTES = 768;
    static final long DISK_RESERVE_BYTES = 64 << 20;
    static final int TAIL_CACHE_BYTES = 8 << 20;
    /** {@code gateway.resumeGraceMs} and {@code groups.gatewayLostMs} of the nodes. */
    static final Grace GRACE = new Grace(5_000, 10_000);

    /** The node with the small disk: the last one. */
    private final int diskNode;

    private final Means means;
    /** Gives back what the machine lent, also after Ctrl-C. */
    private final Thread cleaner;

    private final LocalCluster cluster;
    private final Path folder;
    private final NodeNames names;
    /** For a node that is added. */
    private final Place spare;

    private final List<ChaosFault> possible = new ArrayList<>();

    private ChaosCluster(ChaosOptions options, Means means, Thread cleaner) throws IOException {
        this.means = means;
        this.cleaner = cleaner;
        this.diskNode = options.nodes() - 1;
        this.folder = data(options);
        options.faults().stream().filter(means::allow).forEach(possible::add);
        this.names = new NodeNames(folder);
        if (possible.contains(ChaosFault.SWAP_ADDRESSES)) {
            names.publish(network().places().stream().map(Place::host).toList());
        }
        String classPath = System.getProperty("sluice.node.classpath", System.getProperty("java.class.path"));
        LocalNodeSpec node =
                FaultyDisks.under(new LocalNodeSpec(classPath, options.heap(), folder, List.of(), List.of()));
        LocalCluster.Spec spec = new LocalCluster.Spec(node, options.nodes(), 0)
                .withJvmFlags(options.jvmFlags())
                .withFlags(List.of("--amqp-port", "0", "--mqtt-port", "0", "--kafka-port", "0"))
                .withFlags(List.of("--log-segment-bytes", "16MB", "--log-tail-cache-bytes", TAIL_CACHE_BYTES + "B"))
                .withFlags(List.of("--log-snapshot-log-bytes", "48MB", "--log-reserve-bytes", DISK_RESERVE_BYTES + "B"))
                .withFlags(List.of("--gateway-resume-grace-ms", GRACE.ms() + "ms"))
                .withFlags(List.of("--groups-gateway-lost-ms", GRACE.nodeLostMs() + "ms"));
        List<Place> places = new ArrayList<>();
        for (int each = 0; each <= options.nodes(); each++) {
            places.add(place(each, each));
        }
        this.spare = places.remove(options.nodes());
        this.cluster = LocalCluster.start(spec.withPlaces(places), READY);
    }

    /** @param home the node whose network it has */
    Place place(int node, int home) throws IOException {
        Place place =
                means.network == null ? Place.LOOPBACK : means.network.places().get(home);
        List<String> words = new ArrayList<>(place.prefix());
        boolean isNamed = possible.contains(ChaosFault.SWAP_ADDRESSES);
        if (isNamed) {
            words.addAll(names.prefix());
        }
        words.add("env");
        words.add(DiskOrder.VARIABLE + "=" + orderFile(node));
        if (means.clocks != null) {
            words.addAll(means.clocks.variables(node));
        }
        return new Place(place.host(), words, isNamed ? NodeNames.of(node) : place.host());
    }

    private Path orderFile(int node) {
        return folder.resolve("n" + (node + 1) + ".disk");
    }

    /** What this machine lets a run use; null for what it does not. */
    private record Means(
            @Nullable Namespaces network,
            @Nullable SmallDisk disk,
            @Nullable Clocks clocks,
            boolean delays) {
        boolean allow(ChaosFault fault) {
            return (!fault.needsNetwork() || network != null)
                    && (fault != ChaosFault.DELAY || delays)
                    && (!fault.needsSmallDisk() || disk != null)
                    && (!fault.needsClock() || clocks != null);
        }

        void close() {
            if (network != null) {
                try {
                    var unused = network.closeAfterExit();
                } catch (IOException noShell) {
                    network.close();
                }
            }
            if (disk != null) {
                disk.close();
            }
        }
    }

    /** Starts the nodes; tells what has to be left out, and why. */
    static ChaosCluster prepare(ChaosOptions options, Consumer<String> progress) throws IOException {
        Files.createDirectories(data(options));
        Namespaces network = options.loopback() || options.faults().stream().noneMatch(ChaosFault::needsNetwork)
                ? null
                : namespaces(options, progress);
        Means means = new Means(
                network,
                options.faults().stream().noneMatch(ChaosFault::needsSmallDisk) ? null : disk(options, progress),
                options.faults().stream().noneMatch(ChaosFault::needsClock) ? null : clocks(options, progress),
                network != null && options.faults().contains(ChaosFault.DELAY) && canDelay(network, progress));
        Thread cleaner = new Thread(means::close, "chaos-clean-up");
        Runtime.getRuntime().addShutdownHook(cleaner);
        try {
            return new ChaosCluster(options, means, cleaner);
        } catch (IOException | RuntimeException e) {
            Runtime.getRuntime().removeShutdownHook(cleaner);
            means.close();
            throw e;
        }
    }

    private static @Nullable Clocks clocks(ChaosOptions options, Consumer<String> progress) {
        try {
            return Clocks.make(data(options));
        } catch (IOException e) {
            progress.accept("no clock jumps: " + e.getMessage());
            return null;
        }
    }

    private static @Nullable Namespaces namespaces(ChaosOptions options, Consumer<String> progress) {
        try {
            return Namespaces.make(options.nodes() + 1);
        } catch (IOException e) {
            progress.accept("no network cuts: namespaces cannot be created here (" + e.getMessage() + ")");
            return null;
        }
    }

    private static boolean canDelay(Namespaces network, Consumer<String> progress) {
        try {
            network.tryDelay();
            return true;
        } catch (IOException e) {
            progress.accept("no delays: " + e.getMessage());
            return false;
        }
    }

    private static @Nullable SmallDisk disk(ChaosOptions options, Consumer<String> progress) {
        try {
            return SmallDisk.mount(data(options).resolve("n" + options.nodes()), DISK_MEGABYTES);
        } catch (IOException e) {
            progress.accept("no full disk: a small one can't be mounted here (" + e.getMessage() + ")");
            return null;
        }
    }

    private static Path data(ChaosOptions options) {
        return options.folder().toAbsolutePath().resolve("data");
    }

    LocalCluster cluster() {
        return cluster;
    }

    /** Faults asked for that can be made here. */
    List<ChaosFault> possible() {
        return List.copyOf(possible);
    }

    Namespaces network() {
        Namespaces network = means.network;
        if (network == null) {
            throw new IllegalStateException("no network of its own");
        }
        return network;
    }

    NodeNames names() {
        return names;
    }

    SmallDisk disk() {
        SmallDisk disk = means.disk;
        if (disk == null) {
            throw new IllegalStateException("no disk of its own");
        }
        return disk;
    }

    Clocks clocks() {
        if (means.clocks == null) {
            throw new IllegalStateException("no clocks of its own");
        }
        return means.clocks;
    }

    /** What a node's disk is to do. */
    DiskOrder order(int node) {
        return new DiskOrder(orderFile(node));
    }

    Place spare() {
        return spare;
    }

    int diskNode() {
        return diskNode;
    }

    /** Stops the nodes. */
    void stop() {
        cluster.close();
    }

    /** The folder that has the nodes' logs. */
    Path logs() {
        return folder;
    }

    /** Copies what would go with the small disk, for those who look into a failed run. */
    void keep() throws IOException {
        SmallDisk disk = means.disk;
        if (disk != null) {
            disk.copyTo(disk.folder().resolveSibling(disk.folder().getFileName() + "-kept"));
        }
    }

    @Override
    public void close() {
        cluster.close();
        Runtime.getRuntime().removeShutdownHook(cleaner);
        means.close();
    }
}
