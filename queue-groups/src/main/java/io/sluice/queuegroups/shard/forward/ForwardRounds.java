package io.sluice.queuegroups.shard.forward;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.log.api.DamagedLogException;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ForwardProspect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.MarkCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.machine.queue.OutboxHead;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.dispatch.OutboxReader;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs rounds of forwarding. A round reads the head of an outbox, sends FORWARD to the target's shard, and logs
 * FORWARDED. The markers of transactions are forwarded in the same way, with MARK and MARKED.
 *
 * <p>Each step may fail or be repeated. <em>Confined to:</em> the shard's context.
 */
public final class ForwardRounds {

    /** The outcome of a round that found nothing to forward. */
    static final long EMPTY = Long.MIN_VALUE;

    private final Context context;
    private final ShardLeader leader;
    private final OutboxReader reader;
    private final ShardRouter router;
    private final QueueGroupsEnvironment env;
    private final OutboxStats stats;
    private final HeapAccount heap;

    public ForwardRounds(
            Context context,
            ShardLeader leader,
            OutboxReader reader,
            ShardRouter router,
            QueueGroupsEnvironment env,
            OutboxStats stats) {
        this.context = context;
        this.leader = leader;
        this.reader = reader;
        this.router = router;
        this.env = env;
        this.stats = stats;
        this.heap = env.tenants().heap();
    }

    /**
     * Completes with the number of messages that left the outbox, or {@link #EMPTY}.
     *
     * @param refusals what the outbox's earlier rounds have learned
     */
    Future<Long> run(OutboxId id, int maxCount, Refusals refusals) {
        if (id.toQueueId() == OutboxId.MARKERS) {
            return leader.ask(machine -> Optional.ofNullable(machine.outboxes().markers(id)))
                    .compose(head -> head.map(found -> mark(id, found, refusals))
                            .orElseGet(() -> Future.succeededFuture(EMPTY)));
        }
        return leader.ask(machine -> Optional.ofNullable(machine.outboxes().head(id, maxCount)))
                .compose(head -> head.map(found -> forward(found, maxCount, refusals))
                        .orElseGet(() -> Future.succeededFuture(EMPTY)));
    }

    private Future<Long> mark(OutboxId id, MarkCommand markers, Refusals refusals) {
        int shard = shardOf(id);
        if (leader.pausesOutboxes(id.tenantId())
                || shard < 0 && !env.tenants().wasDeleted(id.tenantId(), id.toGroupId())) {
            return Future.succeededFuture(0L);
        }
        Future<Long> sent = shard < 0
                ? Future.succeededFuture(1L)
                : attempt(
                        shard,
                        id,
                        new QueueId(id.toGroupId(), 0),
                        /* position= */ 0,
                        refusals,
                        asked -> router.sendOnce(shard, markers.forGroup(id.tenantId(), id.toGroupId()))
                                .map(1L));
        return sent.compose(logged -> logged == 0 || leader.pausesOutboxes(id.tenantId())
                ? Future.succeededFuture(0L)
                : release(id, markers.arrivedAt(id.toGroupId()))
                        .map((long) markers.markers().size()));
    }

    private Future<Long> forward(OutboxHead head, int maxCount, Refusals refusals) {
        OutboxId id = head.id();
        if (leader.pausesOutboxes(id.tenantId())) {
            return Future.succeededFuture(0L);
        }
        if (env.tenants().isSoftDeleted(id.toGroupId(), id.toQueueId())) {
            stats.note(head, false);
            return Future.succeededFuture(0L);
        }
        QueueId target = target(id);
        int shard = shardOf(id, target);
        Future<Long> response = target == null || shard < 0
                ? Future.succeededFuture(
                        env.tenants().wasDeleted(id.tenantId(), id.toGroupId()) ? ForwardedCommand.TARGET_DELETED : 0L)
                : attempt(
                        shard,
                        id,
                        target,
                        head.firstPosition(),
                        refusals,
                        asked -> send(shard, head, target, refusals, asked));
        return response.otherwise(0L).compose(told -> {
            // A deleted partition may return. Its outbox ends with the queue of its own group.
            long count = OutboxId.isForPartition(id.toQueueId()) ? Math.max(0, told) : told;
            // After a refused batch, a single message is tried. Only its refusal is a stall.
            stats.note(head, count != 0 || maxCount > 1);
            ForwardedCommand forwarded = ForwardedCommand.of(id.toQueueId(), head.firstPosition(), count);
            if (count == ForwardedCommand.TARGET_DELETED) {
                return release(id, forwarded).map(head.waitingCount());
            }
            return count == 0 || leader.pausesOutboxes(id.tenantId())
                    ? Future.succeededFuture(0L)
                    : release(id, forwarded).map(forwarded.endPosition() - head.firstPosition());
        });
    }

    /** Sends a command to the target of an outbox, and completes with the response. */
    private interface Attempt {
        /** @param asked the circumstances that the target has just described; null if it was not asked */
        Future<Long> send(Refusals.@Nullable Circumstances asked);
    }

    /** Makes the attempt, unless the target would refuse it as it refused the last one. It then completes with 0. */
    private Future<Long> attempt(
            int shard, OutboxId id, QueueId target, long position, Refusals refusals, Attempt attempt) {
        if (!refusals.any() || !FormatFeature.OUTBOX_TURNS.isIn(env.tenants().clusterVersion())) {
            return attempt.send(null).onFailure(failure -> refusals.failed());
        }
        int tenantLimits = exceededLimits(id);
        ForwardProspect.Query query =
                new ForwardProspect.Query(target.groupId(), target.queueId(), id.groupId(), position);
        return router.ask(shard, ShardQuestion.FORWARD_PROSPECT, query).compose(prospect -> {
            Refusals.Circumstances now = new Refusals.Circumstances(shard, prospect, position, tenantLimits);
            return refusals.allowsAttempt(now, steadyMs()) ? attempt.send(now) : Future.succeededFuture(0L);
        });
    }

    /** Returns one bit for each limit of the tenant that makes dead letters wait for their exchange. */
    private int exceededLimits(OutboxId id) {
        long tenantId = id.tenantId();
        return !OutboxId.isForExchange(id.toQueueId())
                ? 0
                : (env.tenants().isOverStorage(tenantId) ? 1 : 0)
                        | (env.tenants().isFarOverStorage(tenantId) ? 2 : 0)
                        | (heap.refusal(tenantId, HeapUse.BACKLOG, 0) != null ? 4 : 0);
    }

    private Future<Long> send(
            int shard, OutboxHead head, QueueId target, Refusals refusals, Refusals.@Nullable Circumstances asked) {
        OutboxId id = head.id();
        boolean claims = asked != null && asked.prospect().isClaimed();
        return Future.fromCompletionStage(reader.read(head).toCompletionStage(), context)
                .onFailure(this::unreadable)
                .compose(read -> {
                    ForwardCommand forward = claims ? read.outOf(head.waitingCount()) : read;
                    ShardCommand command = forward.to(target.queueId()).forGroup(id.tenantId(), target.groupId());
                    return router.redrive(shard, command).andThen(response -> {
                        if (response.succeeded()) {
                            long takenCount = Math.max(0, response.result());
                            // A limit that was crossed meanwhile may have caused the refusal.
                            boolean same = asked != null && asked.tenantLimits() == exceededLimits(id);
                            refusals.attempted(
                                    same ? asked : null, read.count(), command.sizeBytes(), takenCount, steadyMs());
                        }
                    });
                });
    }

    private long steadyMs() {
        return env.clocks().steadyMs().getAsLong();
    }

    /** As a FORWARD names it; null for a partition that is not ready. */
    private @Nullable QueueId target(OutboxId id) {
        if (!OutboxId.isForPartition(id.toQueueId())) {
            return new QueueId(id.toGroupId(), id.toQueueId());
        }
        QueueId own = new QueueId(id.groupId(), OutboxId.queueIdOf(id.toQueueId()));
        QueueId found = env.tenants().partition(id.tenantId(), own, OutboxId.partitionOf(id.toQueueId()));
        return found == null
                ? null
                : new QueueId(found.groupId(), OutboxId.inPartition(id.toQueueId(), found.queueId()));
    }

    /** Where an outbox is sent now, or -1. */
    int shardOf(OutboxId id) {
        return shardOf(id, target(id));
    }

    private int shardOf(OutboxId id, @Nullable QueueId target) {
        return target == null ? -1 : env.tenants().shardOf(id.tenantId(), target.groupId());
    }

    private Future<Void> release(OutboxId id, Payload command) {
        Promise<Void> applied = Promise.promise();
        ShardCommand forwarded = command.forGroup(id.tenantId(), id.groupId());
        leader.propose(new Pending(forwarded, failure -> applied.complete(null, failure)));
        return applied.future();
    }

    private void unreadable(Throwable failure) {
        if (failure instanceof DamagedLogException) {
            env.fatal().onFatal("an outbox", failure);
        }
    }
}
