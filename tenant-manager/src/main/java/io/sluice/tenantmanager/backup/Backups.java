package io.sluice.tenantmanager.backup;

import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.backup.BackupAgent.Step;
import io.sluice.tenantmanager.control.command.RecordBackup;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Coordinates an online backup of all shards, by sending steps to the {@link BackupAgent} of each shard's leader. A
 * caller invokes {@link #begin}, downloads the files with {@link #read} and {@link #checksum}, and ends with
 * {@link #release}. This class stores no state, so each request of a backup may go to another node. Safe for any
 * thread.
 */
public final class Backups implements AutoCloseable {
    private static final long STEP_TIMEOUT_MS = 20_000;
    private static final long SHORT_TIMEOUT_MS = 2_000;
    private static final long EXTEND_EVERY_BYTES = 16 << 20;

    private final Vertx vertx;
    private final ClusterView cluster;
    private final BackupAgent agent;

    /** Identifies one log's part of a backup, and the node that has it. */
    public record Source(String id, String node, String log) {}

    /** A step failed; the message names the log and its node. */
    public static final class StepFailed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StepFailed(Source source, Throwable cause) {
            super(source.log() + " on node " + source.node() + ": " + cause.getMessage(), cause);
        }

        public boolean isNotFound() {
            return getCause() instanceof ReplyException reply && reply.failureCode() == BackupAgent.NOT_FOUND;
        }
    }

    public Backups(TenantManagerEnvironment parts, ControlState state) {
        this.vertx = parts.vertx();
        this.cluster = parts.cluster();
        this.agent = new BackupAgent(vertx, parts.logs(), cluster.self());
        parts.meters()
                .gauge("sluice_backup_age_seconds", "Age of the last complete backup; -1 if there is none", () -> {
                    RecordBackup last = state.lastBackup();
                    return last == null ? -1 : Math.max(0, nowMs() - last.takenMs()) / 1_000.0;
                });
    }

    public long nowMs() {
        return cluster.nowMs();
    }

    /**
     * Briefly pauses all Raft logs at the same time, so that their backups are consistent with each other. Each leader
     * then hard-links its log's <em>image</em>: the snapshot and the segments up to the pause. Completes with a
     * description of each image and its files. Do not call it on an event loop.
     */
    public Future<List<JsonObject>> begin(String id) {
        List<Source> all = cluster.shards().stream()
                .map(shard -> new Source(id, shard.leader(), shard.name()))
                .toList();
        for (Source source : all) {
            if (source.node().isEmpty()) {
                return Future.failedFuture(source.log() + " has no leader");
            }
        }
        Map<Boolean, List<Source>> byControl = all.stream()
                .collect(Collectors.partitioningBy(source -> source.log().equals(ClusterMap.CONTROL)));
        // The control shard pauses last, because its followers also act on entries, and they do not pause.
        return askAll(all, Step.PREPARE)
                .compose(prepared -> askAll(byControl.getOrDefault(false, List.of()), Step.PAUSE))
                .compose(shards -> askAll(byControl.getOrDefault(true, List.of()), Step.PAUSE))
                .transform(paused -> askAll(all, Step.RESUME)
                        .transform(resumed -> paused.failed() || resumed.failed()
                                ? Future.failedFuture(paused.failed() ? paused.cause() : resumed.cause())
                                : linkFiles(all)));
    }

    private Future<List<JsonObject>> linkFiles(List<Source> all) {
        return Future.join(all.stream()
                        .map(source -> this.<JsonObject>ask(source, Step.KEEP, new JsonObject())
                                .map(image -> image.put("name", source.log()).put("node", source.node())))
                        .toList())
                .map(images -> images.<JsonObject>list());
    }

    /** Returns the SHA-256 of a file of an image, in hexadecimal. */
    public Future<String> checksum(Source source, String file) {
        tellNodes(source.id(), Step.EXTEND);
        return ask(source, Step.CHECKSUM, JsonObject.of("file", file));
    }

    /** Returns up to 256 KiB of a file of an image from this offset, or an empty buffer at its end. */
    public Future<Buffer> read(Source source, String file, long offsetBytes) {
        if (offsetBytes % EXTEND_EVERY_BYTES < BackupAgent.PIECE_BYTES) {
            tellNodes(source.id(), Step.EXTEND);
        }
        return ask(source, Step.READ, JsonObject.of("file", file, "offset", offsetBytes));
    }

    /**
     * Releases the backup's files on all nodes. It never fails, because a node that does not respond releases them when
     * they expire.
     */
    public Future<Void> release(String id) {
        return tellNodes(id, Step.RELEASE);
    }

    private Future<Void> tellNodes(String id, Step step) {
        return vertx.executeBlocking(cluster::nodes, false)
                .compose(nodes -> askAll(
                        nodes.stream()
                                .filter(ClusterView.Node::alive)
                                .map(node -> new Source(id, node.id(), ""))
                                .toList(),
                        step))
                .otherwiseEmpty();
    }

    private Future<Void> askAll(List<Source> sources, Step step) {
        return Future.all(sources.stream()
                        .map(source -> ask(source, step, new JsonObject()))
                        .toList())
                .mapEmpty();
    }

    private <T> Future<T> ask(Source source, Step step, JsonObject order) {
        order.put("id", source.id()).put("log", source.log()).put("step", step.name());
        boolean quick = step == Step.PAUSE || step == Step.RESUME || step == Step.RELEASE;
        DeliveryOptions options = new DeliveryOptions().setSendTimeout(quick ? SHORT_TIMEOUT_MS : STEP_TIMEOUT_MS);
        return vertx.eventBus()
                .<T>request(BackupAgent.address(cluster.self().isEmpty() ? "" : source.node()), order, options)
                .map(Message::body)
                .recover(failure -> Future.failedFuture(new StepFailed(source, failure)));
    }

    @Override
    public void close() {
        agent.close();
    }
}
