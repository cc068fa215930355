package io.sluice.tenantmanager.service.reconcile;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.vertxaccess.VertxRuntime;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the partitions of each queue consistent, which may be in different data shards. It runs in periodic rounds
 * while this node leads the control shard, and has three jobs:
 *
 * <ul>
 *   <li>It gives each partition the policy of partition 0.
 *   <li>It ends each <em>growth</em>: the period in which a partition that was added to a topic retains all messages,
 *       until the topic's subscriptions have been copied there ({@link TopicGrowth}).
 *   <li>It moves the floors of consumer groups to their present offsets ({@link GroupFloors}). This job has rounds of
 *       its own, so that one tenant's unavailable shard does not delay the floors of the others.
 * </ul>
 *
 * <p>It reads the actual state of the shards, so it also repairs what a crash or a restore has left half done.
 *
 * <p><em>Confined to:</em> its Vert.x context, except for {@link #lead}.
 */
public final class PartitionUpkeep {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.tenantmanager.service.PartitionUpkeep");
    private static final long PAUSE_MS = 5_000;
    private static final long WARN_EVERY_MS = 60_000;

    /** A round of the floors waits no longer for one home group, whose update then continues beside the round. */
    private static final long FLOORS_WAIT_MS = 50;

    /**
     * The minimum length of a growth. Within this time, each gateway attaches its consumers to the new partition, or
     * ends their sessions.
     */
    private static final long GROWTH_MS = 30_000;

    private final Vertx vertx;
    private final Context context;
    private final ControlState state;
    private final SiblingDefinitions definitions;

    /** The ids of the home groups and partitions that have passed their check since this node became the leader. */
    private final Set<Long> checked = new HashSet<>();

    /** The time at which each growth ends, by the id of its partition. */
    private final Map<Long, Long> endsMs = new HashMap<>();

    private final Map<Long, Long> nextWarningMs = new HashMap<>();

    /** The ids of the home groups whose floors are being updated. */
    private final Set<Long> updating = new HashSet<>();

    /** Increases with each change of leadership, which ends the rounds that were begun before. */
    private volatile long term;

    public PartitionUpkeep(Vertx vertx, SiblingDefinitions definitions) {
        this.vertx = vertx;
        this.context = VertxRuntime.newWorkerContext(vertx);
        this.state = definitions.state();
        this.definitions = definitions;
    }

    public synchronized void lead(boolean leads) {
        long begun = ++term;
        if (leads) {
            context.runOnContext(any -> {
                checked.clear();
                endsMs.clear();
                next(begun, new ArrayDeque<>(), this::round);
                next(begun, new ArrayDeque<>(), this::roundOfFloors);
            });
        }
    }

    private record Step(String subject, Supplier<Future<Void>> work) {}

    private void next(long begun, ArrayDeque<Step> left, Supplier<ArrayDeque<Step>> rounds) {
        if (begun != term) {
            return;
        }
        Step step = left.poll();
        if (step == null) {
            vertx.setTimer(PAUSE_MS, fired -> context.runOnContext(any -> next(begun, rounds.get(), rounds)));
            return;
        }
        Future.succeededFuture().compose(any -> step.work.get()).onComplete(result -> {
            if (result.failed()) {
                LOG.debug(
                        "upkeep of {} failed and will be retried: {}",
                        step.subject,
                        result.cause().getMessage());
            }
            context.runOnContext(any -> next(begun, left, rounds));
        });
    }

    private ArrayDeque<Step> round() {
        ArrayDeque<Step> steps = new ArrayDeque<>();
        Set<Long> present = new HashSet<>();
        for (TenantRecord tenant : state.tenants().values()) {
            for (GroupRecord home : tenant.homeGroups().values()) {
                if (state.has(FormatFeature.PARTITION_POLICIES)
                        && tenant.withSiblings(home.name()).size() > 1) {
                    present.add(home.id());
                    steps.add(new Step(tenant.name() + ":" + home.name(), () -> followPolicies(home)));
                    home.queues().values().forEach(queue -> addGrowths(tenant, home, queue, steps, present));
                }
            }
        }
        checked.retainAll(present);
        endsMs.keySet().retainAll(present);
        nextWarningMs.keySet().retainAll(present);
        return steps;
    }

    private ArrayDeque<Step> roundOfFloors() {
        ArrayDeque<Step> steps = new ArrayDeque<>();
        for (TenantRecord tenant : state.tenants().values()) {
            for (GroupRecord home : tenant.homeGroups().values()) {
                if (home.queues().values().stream().anyMatch(GroupFloors::keepsUnacked)) {
                    steps.add(new Step(tenant.name() + ":" + home.name(), () -> updateFloors(home)));
                }
            }
        }
        return steps;
    }

    /** Begins an update unless the last one is still open. Ends after {@link #FLOORS_WAIT_MS} at the latest. */
    Future<Void> updateFloors(GroupRecord home) {
        if (updating.contains(home.id())) {
            return Future.succeededFuture();
        }
        Future<Void> update =
                GroupFloors.of(state, definitions.shards(), home.id()).update();
        updating.add(home.id());
        return onOwnContext(update)
                .onComplete(ended -> updating.remove(home.id()))
                .timeout(FLOORS_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private Future<Void> followPolicies(GroupRecord home) {
        return onOwnContext(definitions.syncPolicies(home.id(), !checked.contains(home.id())))
                .onSuccess(done -> checked.add(home.id()));
    }

    /**
     * Adds a step for each partition that may be growing. A stream grows like a topic if it has {@code keepUnacked}, or
     * if it was a topic when the growth began.
     */
    private void addGrowths(
            TenantRecord tenant, GroupRecord home, QueueRecord queue, ArrayDeque<Step> steps, Set<Long> present) {
        boolean mayGrow = queue.form() == GroupForm.TOPIC || queue.form() == GroupForm.STREAM;
        List<QueuePart> parts = mayGrow && queue.partitions() > 1 ? tenant.parts(home.name(), queue.name()) : List.of();
        // Consumers enter the new partitions only when all of them are ready.
        boolean ready = parts.stream().allMatch(part -> part.queue().ready());
        for (QueuePart part : parts.stream().skip(1).toList()) {
            present.add(part.queue().id());
            if (ready && !checked.contains(part.queue().id())) {
                TopicGrowth growth =
                        new TopicGrowth(definitions.shards(), tenant.id(), parts.get(0), parts.get(1), part);
                steps.add(new Step(tenant.name() + ":" + part.address(), () -> grow(tenant.name(), growth)));
            }
        }
    }

    /**
     * Advances the growth of an added partition: it first copies the subscriptions, and ends the growth once
     * {@link #GROWTH_MS} have passed.
     */
    Future<Void> grow(String tenant, TopicGrowth growth) {
        long id = growth.added().queue().id();
        return onOwnContext(growth.isUnderWay()).compose(growing -> {
            long nowMs = definitions.clock().getAsLong();
            if (!growing) {
                checked.add(id);
                return Future.succeededFuture();
            }
            Long endMs = endsMs.putIfAbsent(id, nowMs + GROWTH_MS);
            if (endMs == null) {
                return growth.copySubscriptions();
            }
            return nowMs < endMs
                    ? Future.succeededFuture()
                    : onOwnContext(end(growth)).onFailure(cause -> warn(tenant, growth, cause));
        });
    }

    /** The consumer groups need their floor in the added partition before it stops retaining all messages. */
    private Future<Void> end(TopicGrowth growth) {
        QueuePart added = growth.added();
        Set<String> stream = Set.of(added.queue().name());
        return GroupFloors.of(state, definitions.shards(), added.group().id(), stream)
                .update()
                .compose(placed -> growth.end());
    }

    private void warn(String tenant, TopicGrowth growth, Throwable cause) {
        long id = growth.added().queue().id();
        long nowMs = definitions.clock().getAsLong();
        if (nowMs >= nextWarningMs.getOrDefault(id, 0L)) {
            nextWarningMs.put(id, nowMs + WARN_EVERY_MS);
            LOG.warn(
                    "the growth of topic {}:{} cannot end, so that partition keeps every message until it can: {}",
                    tenant,
                    growth.added().address(),
                    cause.getMessage());
        }
    }

    private <T> Future<T> onOwnContext(Future<T> answer) {
        return Future.fromCompletionStage(answer.toCompletionStage(), context);
    }
}
