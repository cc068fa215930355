package io.sluice.app.grid;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.app.tls.ClusterTls;
import io.sluice.config.SluiceConfig;
import io.sluice.log.api.PeerGreeting;
import io.sluice.metrics.Meters;
import io.sluice.metrics.MicrometerMeters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.management.ManagementFactory;
import java.util.List;

/** Starts the event bus and the grid of one node. The futures complete when it is a member of a grid. */
final class Grids {
    private Grids() {}

    static Future<Vertx> join(SluiceConfig config) {
        MicrometerMeters meters = new MicrometerMeters(0, 0);
        return join(config, null, "secret", meters).onComplete(joined -> meters.close());
    }

    /** @param tls null for none */
    static Future<Vertx> join(SluiceConfig config, ClusterTls tls, String secretId, Meters meters) {
        PeerGreeting self =
                new PeerGreeting(config.cluster().name(), config.node().id(), List.of(secretId));
        return Grid.start(config, tls, self, meters)
                .compose(vertx -> Grid.directory(vertx).joined().map(vertx));
    }

    /** Returns the CPU time of the threads that write to the sockets of the members in this JVM. */
    static long outputCpuNs() {
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains("IO.thread-out"))
                .toList();
        assertThat(threads).isNotEmpty();
        return threads.stream()
                .mapToLong(thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()))
                .sum();
    }
}
