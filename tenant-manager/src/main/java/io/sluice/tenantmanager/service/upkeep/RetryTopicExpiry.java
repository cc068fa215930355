package io.sluice.tenantmanager.service.upkeep;

import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.IdleQueues;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.KeptContents;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the retry and dead-letter topics of RocketMQ and Pulsar clients once they are idle (ADR 0288). It runs
 * periodically while this node leads the control shard, and takes three steps:
 *
 * <ol>
 *   <li>A read-only query to the topics' data shard finds the idle ones, so nothing is appended to a Raft log while
 *       none is idle.
 *   <li>A command makes that data shard check a topic again, and block publishes to it for a minute.
 *   <li>A command to the control shard soft-deletes the topic. If it is delayed beyond that minute, a new message can
 *       be confirmed before the deletion. The topic can then be undeleted for a day.
 * </ol>
 *
 * <p>Safe for any thread.
 */
public final class RetryTopicExpiry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RetryTopicExpiry.class);
    private static final long MIN_PERIOD_MS = 500;
    private static final long MAX_PERIOD_MS = 60_000;
    private static final int MAX_QUERY_QUEUES = 200;

    /**
     * If blocking the publishes takes longer, the topic is left for the next round, since the block might end before
     * the deletion.
     */
    private static final long BLOCK_TIMEOUT_MS = 5_000;

    /** The time for which a deleted topic can be undeleted, in case it got a message after the block had ended. */
    private static final long GRACE_MS = TimeUnit.DAYS.toMillis(1);

    private final Vertx vertx;
    private final DataShards shards;
    private final LongSupplier clock;
    private final ControlState state;
    private final BooleanSupplier leads;
    private final Predicate<ControlCommand> isValid;
    private final Function<ControlCommand, Future<?>> propose;
    private final long idleMs;
    private final long timer;
    private final AtomicBoolean busy = new AtomicBoolean();

    /**
     * When this leader first saw each topic, by queue id. A new topic has never been used, and so would look idle at
     * once. It is therefore queried only after {@code idleMs} or an hour, whichever is shorter.
     */
    private volatile Map<Long, Long> firstSeenMs = Map.of();

    private record Batch(TenantRecord tenant, GroupRecord group, Map<Long, QueueRecord> topics) {}

    /**
     * @param isValid whether the control shard would accept a command now
     * @param propose appends a command to the control log
     * @param idleMs the time without use after which a topic expires; positive
     */
    public RetryTopicExpiry(
            TenantManagerEnvironment parts,
            ControlState state,
            BooleanSupplier leads,
            Predicate<ControlCommand> isValid,
            Function<ControlCommand, Future<?>> propose,
            long idleMs) {
        this.vertx = parts.vertx();
        this.shards = parts.shards();
        this.clock = parts.cluster()::nowMs;
        this.state = state;
        this.leads = leads;
        this.isValid = isValid;
        this.propose = propose;
        this.idleMs = idleMs;
        this.timer = vertx.setPeriodic(Math.max(MIN_PERIOD_MS, Math.min(idleMs / 4, MAX_PERIOD_MS)), id -> round());
    }

    private void round() {
        if (leads.getAsBoolean() && state.has(FormatFeature.CLIENT_EXPIRY) && busy.compareAndSet(false, true)) {
            vertx.executeBlocking(this::candidates, false)
                    .compose(batches -> sequentially(batches, this::expireIdle))
                    .onComplete(ended -> busy.set(false));
        }
    }

    private List<Batch> candidates() {
        long nowMs = clock.getAsLong();
        Map<Long, Long> seenMs = new HashMap<>();
        List<Batch> batches = new ArrayList<>();
        for (TenantRecord tenant : state.tenants().values()) {
            for (GroupRecord group : tenant.groups().values()) {
                Map<Long, QueueRecord> topics = null;
                for (QueueRecord queue : group.queues().values()) {
                    if (!mayExpire(queue)) {
                        continue;
                    }
                    long sinceMs = firstSeenMs.getOrDefault(queue.id(), nowMs);
                    seenMs.put(queue.id(), sinceMs);
                    if (nowMs - sinceMs >= Math.min(idleMs, UsePage.WINDOW_MS)) {
                        if (topics == null || topics.size() == MAX_QUERY_QUEUES) {
                            topics = new HashMap<>();
                            batches.add(new Batch(tenant, group, topics));
                        }
                        topics.put(queue.id(), queue);
                    }
                }
            }
        }
        firstSeenMs = seenMs;
        return batches;
    }

    private static boolean mayExpire(QueueRecord queue) {
        Map<String, String> labels = queue.labels();
        return labels.containsKey(ClientDeclaration.RETRY_TOPIC)
                && (labels.containsKey(ClientDeclaration.ROCKETMQ_MARK)
                        || labels.containsKey(ClientDeclaration.PULSAR_MARK));
    }

    private Future<?> expireIdle(Batch batch) {
        var query = new IdleQueues.Query(batch.group.id(), List.copyOf(batch.topics.keySet()), idleMs);
        return shards.ask(batch.group.shard(), ShardQuestion.IDLE_QUEUES, query)
                .compose(idle -> sequentially(
                        idle.queueIds().stream().map(batch.topics::get).toList(),
                        topic -> blockAndDelete(batch.tenant, batch.group, topic)));
    }

    private Future<Void> blockAndDelete(TenantRecord tenant, GroupRecord group, QueueRecord topic) {
        ControlCommand delete = new SoftDeleteCommand.RetireItem(
                tenant.name(), group.name(), topic.name(), GRACE_MS, KeptContents.NONE);
        if (!isUnchanged(tenant, group, topic) || !isValid.test(delete)) {
            return Future.succeededFuture();
        }
        return shards.tell(
                        group.shard(),
                        DeclareCommand.expiry(topic.name(), idleMs).forGroup(tenant.id(), group.id()))
                .timeout(BLOCK_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .compose(refusal -> refusal.isEmpty() && isUnchanged(tenant, group, topic)
                        ? propose.apply(delete).mapEmpty()
                        : Future.succeededFuture());
    }

    private boolean isUnchanged(TenantRecord tenant, GroupRecord group, QueueRecord topic) {
        TenantRecord now = state.tenant(tenant.name());
        GroupRecord home = now == null ? null : now.groups().get(group.name());
        return home != null
                && home.shard() == group.shard()
                && topic.equals(home.queues().get(topic.name()));
    }

    /** Runs one step at a time, and continues after a failure. */
    private <T> Future<Void> sequentially(List<T> items, Function<T, Future<?>> step) {
        Future<Void> last = Future.succeededFuture();
        for (T item : items) {
            // The timer keeps steps that complete at once from nesting.
            last = last.compose(done -> vertx.timer(1))
                    .compose(due -> step.apply(item).<Void>mapEmpty())
                    .onFailure(cause -> LOG.debug("the expiry of retry topics will be retried: {}", cause.toString()))
                    .otherwiseEmpty();
        }
        return last;
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
    }
}
