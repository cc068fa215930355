package io.sluice.tenantmanager.service.reconcile;

import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.spi.DataShards;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends committed changes from the control shard to the data shards. Each change, such as a new queue, creates a
 * {@link ShardTask} in the control state. While this node leads the control shard, the reconciler retries each pending
 * task until its data shard confirms it. It then appends the confirmation to the control log, which removes the task.
 *
 * <p>The tasks of one queue group are sent in order, but up to 256 tasks for queues at a time. Different groups are
 * handled in parallel. The move of a group to another shard also runs in parallel to the group's other tasks, since the
 * group stays in use while it is copied.
 *
 * <p>Sending a task twice is harmless: it carries the index of its command in the control log, by which a shard
 * recognizes an outdated task. Confirmations that arrive while others are being appended form the next batch.
 *
 * <p><i>Confined to:</i> its Vert.x context, except for {@link #wake}, {@link #lead} and {@link #close}.
 */
public final class Reconciler implements AutoCloseable {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.tenantmanager.service.Reconciler");
    private static final int MAX_GROUPS_AT_ONCE = 64;
    private static final int MAX_QUEUES_AT_ONCE = 256;
    private static final int MAX_TASKS_PER_CONFIRMATION = 4_096;
    private static final long CALL_TIMEOUT_MS = 10_000;
    private static final long FIRST_RETRY_MS = 100;
    private static final long MAX_RETRY_MS = 5_000;

    private final Vertx vertx;
    private final Context context;
    private final ControlState state;
    private final DataShards shards;
    private final SiblingDefinitions definitions;
    private final Function<List<Long>, Future<Void>> confirm;
    private final BiFunction<ShardTask, String, Future<Void>> callOff;
    /** The groups whose tasks are being sent. Like all sets of groups here, it contains {@link #orderKey}s. */
    private final Set<Long> busyGroups = new HashSet<>();
    /**
     * The groups whose last attempt failed or did not finish, least recently tried first. They come after all others,
     * so that the groups of a shard without a leader cannot occupy every slot.
     */
    private final Set<Long> failedGroups = new LinkedHashSet<>();

    private final Set<Long> done = new HashSet<>();
    private final Set<Long> confirming = new HashSet<>();
    private boolean leading;
    private boolean retryPlanned;
    private long retryMs = FIRST_RETRY_MS;
    private volatile boolean closed;

    /**
     * @param confirm appends to the control log that these tasks are done
     * @param callOff appends to the control log that a move is cancelled, with the reason
     */
    public Reconciler(
            Vertx vertx,
            SiblingDefinitions definitions,
            Function<List<Long>, Future<Void>> confirm,
            BiFunction<ShardTask, String, Future<Void>> callOff) {
        this.callOff = callOff;
        this.vertx = vertx;
        // A worker context: iterating over thousands of tasks on an event loop would delay clients.
        this.context = VertxRuntime.newWorkerContext(vertx);
        this.state = definitions.state();
        this.shards = definitions.shards();
        this.definitions = definitions;
        this.confirm = confirm;
    }

    /** Looks for pending tasks, and sends them. */
    public void wake() {
        context.runOnContext(any -> run());
    }

    public void lead(boolean leads) {
        context.runOnContext(any -> {
            leading = leads;
            failedGroups.clear();
            run();
        });
    }

    @Override
    public void close() {
        closed = true;
    }

    private void run() {
        if (!leading || closed) {
            return;
        }
        Map<Long, List<ShardTask>> byGroup = new LinkedHashMap<>();
        Set<Long> moved = new HashSet<>();
        for (ShardTask task : state.tasks().values()) {
            boolean handled = done.contains(task.id()) || confirming.contains(task.id());
            if (handled && task.kind() == ShardTask.Kind.MOVE_GROUP) {
                moved.add(task.groupId());
            }
            // Tasks after a finished move go to another shard, so they wait until the move's end is committed.
            if (!handled && !moved.contains(task.groupId()) && !busyGroups.contains(orderKey(task))) {
                byGroup.computeIfAbsent(orderKey(task), any -> new ArrayList<>())
                        .add(task);
            }
        }
        failedLast(byGroup.keySet()).forEach(group -> {
            if (busyGroups.size() < MAX_GROUPS_AT_ONCE) {
                busyGroups.add(group);
                next(group, byGroup.getOrDefault(group, List.of()), 0);
            }
        });
    }

    /** Returns the key under which tasks are sent in order: the group's id, negated for a move. */
    private static long orderKey(ShardTask task) {
        return task.kind() == ShardTask.Kind.MOVE_GROUP ? -task.groupId() : task.groupId();
    }

    private List<Long> failedLast(Set<Long> groups) {
        List<Long> ordered = new ArrayList<>(groups);
        ordered.removeAll(failedGroups);
        failedGroups.stream().filter(groups::contains).forEach(ordered::add);
        return ordered;
    }

    private void next(long group, List<ShardTask> tasks, int position) {
        if (position == tasks.size()) {
            busyGroups.remove(group);
            run();
            return;
        }
        if (closed || !leading) {
            next(group, List.of(), 0);
            return;
        }
        int end = batchEnd(tasks, position);
        // Read the tasks again, since their group may have moved to another shard.
        List<ShardTask> batch = tasks.subList(position, end).stream()
                .map(task -> state.task(task.id()))
                .filter(Objects::nonNull)
                .toList();
        SiblingDefinitions.Batch shared = new SiblingDefinitions.Batch();
        List<Future<Boolean>> results = batch.stream()
                .map(task -> send(task, shared).timeout(CALL_TIMEOUT_MS, TimeUnit.MILLISECONDS))
                .toList();
        Future.join(results)
                .onComplete(all -> context.runOnContext(any -> {
                    ShardTask failed = null;
                    failedGroups.remove(group);
                    for (int i = 0; i < batch.size(); i++) {
                        if (results.get(i).failed()) {
                            failed = failed == null ? batch.get(i) : failed;
                        } else if (results.get(i).result()) {
                            done.add(batch.get(i).id());
                        } else {
                            failedGroups.add(group);
                        }
                    }
                    flush();
                    if (failed == null) {
                        next(group, tasks, end);
                    } else {
                        retryLater(failed, all.cause());
                    }
                }));
    }

    /**
     * Returns the end of the batch of tasks that begins at this position. Tasks for queues are sent together, because a
     * tenant may have thousands, and a shard ignores a definition that is older than its own.
     */
    private static int batchEnd(List<ShardTask> tasks, int position) {
        int end = position;
        while (end < tasks.size() && end - position < MAX_QUEUES_AT_ONCE && isQueue(tasks.get(end))) {
            end++;
        }
        return Math.max(end, position + 1);
    }

    private static boolean isQueue(ShardTask task) {
        return task.kind() == ShardTask.Kind.DEFINE_QUEUE || task.kind() == ShardTask.Kind.DELETE_QUEUE;
    }

    private void retryLater(ShardTask failed, Throwable cause) {
        LOG.warn(
                "{} of tenant {} on shard {} failed and will be retried: {}",
                failed.describe(),
                failed.tenant(),
                failed.shard(),
                message(cause));
        failedGroups.add(orderKey(failed));
        busyGroups.remove(orderKey(failed));
        retryLater();
    }

    /**
     * Sends the task to its shard. Completes with true if the task is done, and with false if it must be sent again.
     */
    private Future<Boolean> send(ShardTask task, SiblingDefinitions.Batch shared) {
        try {
            return task.kind() == ShardTask.Kind.MOVE_GROUP
                    ? move(task)
                    : tell(task, shared).map(true);
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    private Future<Void> tell(ShardTask task, SiblingDefinitions.Batch shared) {
        return switch (task.kind()) {
            case DEFINE_GROUP ->
                shards.defineGroup(
                        task.shard(),
                        task.tenantId(),
                        task.groupId(),
                        new DefineGroupCommand(task.controlIndex(), task.form(), task.tenant(), task.group()));
            case DEFINE_QUEUE -> definitions.define(task, shared);
            case DELETE_QUEUE ->
                shards.deleteQueue(task.shard(), task.tenantId(), task.groupId(), task.controlIndex(), task.queueId());
            case DELETE_GROUP -> shards.deleteGroup(task.shard(), task.tenantId(), task.groupId(), task.controlIndex());
            // A refusal means that the shard has no such group any more.
            case KEEP_DELETED ->
                shards.tell(
                                task.shard(),
                                new SoftDeleteCommand(task.controlIndex(), task.queueId())
                                        .forGroup(task.tenantId(), task.groupId()))
                        .mapEmpty();
            case KEEP_SUBSCRIPTION ->
                shards.tell(
                                task.shard(),
                                Objects.requireNonNull(task.subscription()).forGroup(task.tenantId(), task.groupId()))
                        .mapEmpty();
            case DROP_IMPORT -> dropImport(task);
            case MOVE_GROUP ->
                throw new IllegalArgumentException("a move needs a response, so it must be sent by move()");
            case LEAVE_GROUP -> shards.leaveGroup(task.shard(), task.tenantId(), task.groupId(), task.controlIndex());
            case FORGET_IMPORT ->
                shards.forgetImport(task.shard(), task.tenantId(), task.groupId(), task.controlIndex());
        };
    }

    /**
     * Removes a partly imported group. The task's index is above that of the import, so the shard refuses parts that
     * arrive later.
     */
    private Future<Void> dropImport(ShardTask task) {
        return shards.forgetImport(task.shard(), task.tenantId(), task.groupId(), task.controlIndex())
                .compose(forgotten ->
                        shards.deleteGroup(task.shard(), task.tenantId(), task.groupId(), task.controlIndex()));
    }

    /** Advances a move. Completes with true once the move has ended, which includes being cancelled. */
    private Future<Boolean> move(ShardTask task) {
        MoveOrder order = new MoveOrder(task.tenantId(), task.groupId(), task.controlIndex(), task.toShard());
        return shards.moveGroup(task.shard(), order).compose(progress -> switch (progress.state()) {
            case WORKING -> Future.succeededFuture(false);
            case ADOPTED -> Future.succeededFuture(true);
            case CALLED_OFF ->
                callOff.apply(task, progress.message().isEmpty() ? "called off" : progress.message())
                        .map(true);
        });
    }

    private void flush() {
        done.removeIf(id -> state.task(id) == null);
        if (!confirming.isEmpty() || done.isEmpty() || closed) {
            return;
        }
        done.stream().sorted().limit(MAX_TASKS_PER_CONFIRMATION).forEach(confirming::add);
        done.removeAll(confirming);
        List<Long> ids = confirming.stream().sorted().toList();
        // The call is composed, so that an exception counts as a failed confirmation. It can throw if this node becomes
        // the leader before the log is open.
        Future.succeededFuture()
                .compose(any -> confirm.apply(ids))
                .onComplete(result -> context.runOnContext(any -> confirmed(result.cause())));
    }

    private void confirmed(@Nullable Throwable failure) {
        if (failure == null) {
            retryMs = FIRST_RETRY_MS;
            confirming.clear();
            flush();
            return;
        }
        // The confirmation may or may not have been appended. Tasks that stay pending are confirmed again, without
        // being sent to the shards again.
        LOG.warn(
                "recording in the control log that definitions have reached their shards failed and will be"
                        + " retried: {}. If this continues, check that a majority of the nodes runs",
                message(failure));
        done.addAll(confirming);
        confirming.clear();
        retryLater();
    }

    private void retryLater() {
        if (!retryPlanned && !closed) {
            retryPlanned = true;
            vertx.setTimer(
                    retryMs,
                    any -> context.runOnContext(none -> {
                        retryPlanned = false;
                        flush();
                        run();
                    }));
            retryMs = Math.min(MAX_RETRY_MS, retryMs * 2);
        }
    }

    private static String message(Throwable cause) {
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
