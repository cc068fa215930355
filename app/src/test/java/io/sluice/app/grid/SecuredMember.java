package io.sluice.app.grid;

import com.hazelcast.core.HazelcastInstance;
import io.sluice.app.folder.DataFolder;
import io.sluice.app.process.LogOutput;
import io.sluice.app.tls.ClusterTlsWatch;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import io.sluice.config.SluiceConfig;
import io.sluice.config.SluiceConfig.ClusterTlsSettings;
import io.sluice.metrics.MicrometerMeters;
import io.sluice.tenantmanager.api.ClusterMap;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The event bus and the grid of one node on loopback, with TLS. The test stands in for the control shard. */
final class SecuredMember implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    final MicrometerMeters meters = new MicrometerMeters(0, 0);
    final List<String> revoked = new CopyOnWriteArrayList<>();
    final ClusterTlsWatch watch;
    volatile ClusterMap map = ClusterMap.EMPTY;

    private final DataFolder data;
    private final Future<Vertx> joined;

    /**
     * Begins to join.
     *
     * @param ports of the bus and of the grid, for each node in turn
     * @param heldVersion 0 for none
     */
    SecuredMember(int index, List<Integer> ports, ClusterTlsSettings tls, Path folder, int heldVersion)
            throws Exception {
        SluiceConfig config = config(
                index,
                ports,
                "--cluster-tls-cert=" + tls.cert(),
                "--cluster-tls-key=" + tls.key(),
                "--cluster-tls-ca=" + tls.ca());
        data = DataFolder.open(folder.resolve(config.node().id()), config.node().id(), "sluice", heldVersion);
        watch = ClusterTlsWatch.start(config, data, meters);
        watch.follow(() -> map, () -> revoked);
        joined = Grids.join(config, watch.tls(), "secret", meters);
    }

    static SluiceConfig config(int index, List<Integer> ports, String... more) throws Exception {
        String nodes = IntStream.range(0, ports.size() / 2)
                .mapToObj(
                        i -> "n%d=%s:%d:%d:%d".formatted(i + 1, HOST, 7_612 + i, gridPort(ports, i), busPort(ports, i)))
                .collect(Collectors.joining(","));
        List<String> flags = new ArrayList<>(List.of("--node-id", "n" + (index + 1), "--cluster-nodes", nodes));
        flags.addAll(List.of("--cluster-host", HOST, "--raft-port", "" + (7_612 + index)));
        flags.addAll(List.of("--bus-port", "" + busPort(ports, index), "--grid-port", "" + gridPort(ports, index)));
        flags.addAll(List.of(more));
        SluiceConfig config = new ConfigLoader()
                .load(null, Map.of(), flags, ProcessResources.ofHeap(512L << 20))
                .config();
        LogOutput.apply(config.logging());
        return config;
    }

    static int busPort(List<Integer> ports, int index) {
        return ports.get(2 * index);
    }

    static int gridPort(List<Integer> ports, int index) {
        return ports.get(2 * index + 1);
    }

    /** Waits until it has joined. */
    Vertx vertx() throws Exception {
        return joined.await(60, TimeUnit.SECONDS);
    }

    HazelcastInstance grid() throws Exception {
        return Grid.of(vertx());
    }

    int gridSize() throws Exception {
        return grid().getCluster().getMembers().size();
    }

    @Override
    public void close() throws Exception {
        try {
            grid().getLifecycleService().terminate();
            vertx().close().otherwiseEmpty().await(60, TimeUnit.SECONDS);
        } finally {
            watch.close();
            data.close();
            meters.close();
        }
    }
}
