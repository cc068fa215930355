package io.sluice.log.raft;

import com.google.protobuf.ByteString;
import io.sluice.log.api.LogHealth;
import io.sluice.log.api.health.Vitals;
import io.sluice.log.rpc.PeerCalls;
import io.sluice.log.spi.FileLayer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a node's health check to its Raft logs, as {@link LogHealth} describes. It reports how long the oldest disk
 * operation and the oldest call of a state machine have been running, and mutes replicas. It also exchanges health
 * reports ({@link Vitals}) with other nodes over the Raft port.
 */
final class RaftHealth implements LogHealth {
    private static final Logger LOG = LoggerFactory.getLogger(RaftHealth.class);

    private final WatchedFiles files;
    private final Path probe;
    private final List<RaftLog> logs;
    private final PeerCalls peers;
    private final RunningCalls applying = new RunningCalls();

    /** @param logs a live list of the open logs */
    RaftHealth(WatchedFiles files, Path directory, List<RaftLog> logs, PeerCalls peers) {
        this.files = files;
        this.probe = directory.resolve("probe.tmp");
        this.logs = logs;
        this.peers = peers;
    }

    /** Returns the tracker in which all logs record their running calls of a state machine. */
    RunningCalls applying() {
        return applying;
    }

    @Override
    public long diskWaitMs() {
        return files.calls().oldestMs();
    }

    @Override
    public long applyWaitMs() {
        return applying.oldestMs();
    }

    @Override
    public void probeDisk() {
        try {
            try (FileLayer.LogFile file = files.create(probe)) {
                file.write(ByteBuffer.allocate(1), 0);
                file.force();
                file.read(ByteBuffer.allocate(1), 0);
            } finally {
                files.delete(probe);
            }
        } catch (IOException e) {
            // Only the probe's duration matters. The logs detect a full or broken disk themselves.
            LOG.debug("the probe of the disk failed: {}", e.toString());
        }
    }

    @Override
    public String leader(String log) {
        return logs.stream()
                .filter(open -> open.name().equals(log))
                .map(RaftLog::leader)
                .findFirst()
                .orElse("");
    }

    @Override
    public void mute(Set<String> names) {
        logs.forEach(log -> log.mute(names.contains(log.name())));
    }

    @Override
    public void tell(String node, Vitals vitals) {
        peers.tell(node, ByteString.copyFromUtf8(vitals.toJson().encode()));
    }

    @Override
    public void onDisconnect(Consumer<String> listener) {
        peers.onDisconnect(listener);
    }

    @Override
    public void onVitals(Consumer<Vitals> listener) {
        peers.onNotice((sender, notice) -> {
            Vitals vitals = Vitals.of(new JsonObject(notice.toStringUtf8()));
            if (vitals.node().equals(sender)) {
                listener.accept(vitals);
            }
        });
    }
}
