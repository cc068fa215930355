package io.sluice.tenantmanager.backup;

import io.sluice.log.api.LogBackup;
import io.sluice.log.api.LogNode;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the steps of an online backup on this node's Raft logs, by calling their {@link LogBackup}s. {@link Backups}
 * sends the steps over the event bus, from any node. A backup that has not been extended for ten minutes is released,
 * so that an abandoned one does not occupy the disk.
 *
 * <p><em>Invariants:</em> a log serves one backup at a time, and its steps run in order. <em>Confined to:</em> the
 * event bus, and one worker for each log.
 */
final class BackupAgent implements AutoCloseable {
    static final int PIECE_BYTES = 256 << 10;
    static final int NOT_FOUND = 404;
    private static final Logger LOG = LoggerFactory.getLogger(BackupAgent.class);
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long EXPIRY_EVERY_MS = 30_000;

    private final Vertx vertx;
    private final LogNode logs;
    private final MessageConsumer<JsonObject> consumer;
    private final long timer;
    private final Map<String, Context> workers = new ConcurrentHashMap<>();
    private final Map<String, OpenBackup> uses = new ConcurrentHashMap<>();

    /** The steps of a backup. Their names are sent between nodes, so never rename one. */
    enum Step {
        /** Starts a backup of one log, replacing an earlier one, and tries to take a snapshot. */
        PREPARE,
        /** Pauses the applying of entries, and fixes the last entry of the backup. */
        PAUSE,
        RESUME,
        /** Hard-links the snapshot and segments, so that they outlive their deletion by the log. */
        KEEP,
        CHECKSUM,
        READ,
        /** Restarts the idle timeout of the backup on all logs of this node. */
        EXTEND,
        /** Deletes the backup's hard links on all logs of this node. */
        RELEASE
    }

    private record OpenBackup(String id, LogBackup backup, AtomicLong lastNs) {}

    BackupAgent(Vertx vertx, LogNode logs, String node) {
        this.vertx = vertx;
        this.logs = logs;
        this.consumer = vertx.eventBus().consumer(address(node), this::received);
        this.timer = vertx.setPeriodic(
                EXPIRY_EVERY_MS,
                tick -> release(use -> System.nanoTime() - use.lastNs().get() > IDLE_NS));
    }

    static String address(String node) {
        return "backup@" + node;
    }

    private void received(Message<JsonObject> message) {
        Future.succeededFuture(message.body())
                .compose(this::perform)
                .onSuccess(message::reply)
                .onFailure(failure ->
                        message.fail(failure instanceof FileNotFoundException ? NOT_FOUND : 0, failure.getMessage()));
    }

    private Future<Object> perform(JsonObject order) {
        Step step = Step.valueOf(order.getString("step"));
        String id = order.getString("id");
        if (step == Step.RELEASE) {
            return release(use -> use.id().equals(id));
        }
        if (step == Step.EXTEND) {
            uses.values().stream()
                    .filter(use -> use.id().equals(id))
                    .forEach(use -> use.lastNs().set(System.nanoTime()));
            return Future.succeededFuture();
        }
        String log = order.getString("log");
        LogBackup backup = logs.backup(log);
        if (backup == null) {
            return Future.failedFuture(new FileNotFoundException("the node has no such log"));
        }
        if (step != Step.PREPARE) {
            return inOrder(log, () -> perform(step, current(log, id), order));
        }
        return inOrder(log, () -> {
                    uses.put(log, new OpenBackup(id, backup, new AtomicLong(System.nanoTime())));
                    return backup.prepare();
                })
                .compose(Future::fromCompletionStage)
                .mapEmpty();
    }

    private LogBackup current(String log, String id) throws FileNotFoundException {
        OpenBackup use = uses.get(log);
        if (use == null || !use.id().equals(id)) {
            throw new FileNotFoundException(
                    "backup " + id + " is not open: it expired, another one began, or the node restarted");
        }
        return use.backup();
    }

    private static Object perform(Step step, LogBackup backup, JsonObject order) throws IOException {
        return switch (step) {
            case PAUSE -> {
                backup.pause();
                yield true;
            }
            case RESUME -> {
                backup.resume();
                yield true;
            }
            case KEEP -> view(backup.linkFiles());
            case CHECKSUM -> backup.checksum(order.getString("file"));
            case READ -> Buffer.buffer(backup.read(order.getString("file"), order.getLong("offset"), PIECE_BYTES));
            default -> throw new IllegalArgumentException(step + " is not for an open backup of one log");
        };
    }

    private static JsonObject view(LogBackup.Image image) {
        JsonArray files = new JsonArray();
        image.fileBytes().forEach((name, bytes) -> files.add(JsonObject.of("name", name, "bytes", bytes)));
        return new JsonObject()
                .put("cluster", image.cluster())
                .put("term", image.term())
                .put("snapshotIndex", image.snapshotIndex())
                .put("lastIndex", image.lastIndex())
                .put("files", files);
    }

    private Future<Object> release(Predicate<OpenBackup> ended) {
        List<Future<?>> all = new ArrayList<>();
        uses.forEach((log, use) -> all.add(inOrder(log, () -> {
            if (ended.test(use) && uses.remove(log, use)) {
                use.backup().release();
            }
            return true;
        })));
        return Future.join(all)
                .onFailure(failure -> LOG.warn(
                        "the links of a backup were not deleted. These hard links in the data directory may"
                                + " use disk space, in snapshots/backup, until the next backup or restart deletes them."
                                + " If this recurs, check the disk",
                        failure))
                .mapEmpty();
    }

    private <T> Future<T> inOrder(String log, Callable<T> task) {
        return workers.computeIfAbsent(log, any -> VertxRuntime.newEventLoopContext(vertx))
                .executeBlocking(task, true);
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
        consumer.unregister();
    }
}
