package io.sluice.tenantmanager.service.reconcile;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.HomePolicies;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Sends the definitions of queues to their data shards for the {@link Reconciler}, and gives all partitions of a queue
 * the same policy.
 *
 * <p>Partition 0 of each queue is in the <em>home group</em>, such as {@code orders}, which also stores the policies.
 * Partition 3 is in the <em>sibling group</em> {@code orders~3}, which may be in another shard. So this class reads the
 * home group's policies, and adds the matching one to the definition of each further partition. Safe for any thread.
 *
 * @param clock returns the control shard's time. It is sent with a policy, so that a shard can tell which of two copies
 *     is newer
 */
public record SiblingDefinitions(ControlState state, DataShards shards, LongSupplier clock) {
    private static final int QUEUES_AT_ONCE = 200;

    /** The policies of a home group, and a time before they were read. */
    record Reading(long readMs, HomePolicies policies) {}

    /** What the tasks that are sent together share. */
    static final class Batch {
        /** The policies that have been read, by the id of the home group. */
        private final Map<Long, Future<Reading>> readings = new ConcurrentHashMap<>();

        /** The outcomes of {@link GroupFloors#prepare}, by the id of the group. */
        private final Map<Long, Future<Void>> floors = new HashMap<>();
    }

    /**
     * Sends the task's definition of a queue to its shard. A stream that gets {@code keepUnacked} first gets the floor
     * of its consumer groups, since the same definition may shorten its retention.
     */
    Future<Void> define(ShardTask task, Batch batch) {
        if (!task.options().get(QueueOption.KEEP_UNACKED)) {
            return define(task, batch.readings);
        }
        return batch.floors
                .computeIfAbsent(
                        task.groupId(), id -> GroupFloors.of(state, shards, id).prepare(id))
                .compose(prepared -> define(task, batch.readings));
    }

    private Future<Void> define(ShardTask task, Map<Long, Future<Reading>> readings) {
        DefineQueueCommand plain = new DefineQueueCommand(
                        task.controlIndex(), task.queueId(), task.deadLetterQueueId(), task.queue(), task.options())
                .withMergesInto(task.mergesInto());
        TenantRecord tenant = Partitions.isSibling(task.group()) && state.has(FormatFeature.PARTITION_POLICIES)
                ? state.ownerOf(task.groupId())
                : null;
        GroupRecord home = tenant == null ? null : tenant.groups().get(Partitions.home(task.group()));
        GroupRecord sibling = tenant == null ? null : tenant.groups().get(task.group());
        QueueRecord first = home == null ? null : home.queues().get(task.queue());
        QueueRecord queue = sibling == null ? null : sibling.queues().get(task.queue());
        if (tenant == null
                || home == null
                || sibling == null
                || first == null
                || queue == null
                || queue.id() != task.queueId()) {
            return send(task, plain);
        }
        boolean added = !queue.ready() && ControlState.indexOf(queue.id()) > ControlState.indexOf(first.id());
        return readings.computeIfAbsent(home.id(), any -> read(home))
                .map(reading -> plain.with(new DefineQueueCommand.Inherited(
                        reading.readMs, reading.policies.choose(queue, task.options()), added)))
                // A partition that is in use keeps its policy, so its change need not wait for partition 0.
                .recover(silent -> queue.ready() ? Future.succeededFuture(plain) : Future.failedFuture(silent))
                .compose(command -> send(task, command))
                .compose(defined -> added
                        ? copySubscriptions(
                                task, tenant.parts(home.name(), task.queue()), new QueuePart(sibling, queue))
                        : Future.succeededFuture());
    }

    /**
     * Copies the subscriptions into an added partition, so that clients find them at once. For a topic, or a stream
     * with {@code keepUnacked}, a failure is ignored, because {@link PartitionUpkeep} retries the copy. For other
     * streams only the modes of the declared subscriptions are copied. Nothing else would retry that, so a failure
     * fails the task.
     */
    private Future<Void> copySubscriptions(ShardTask task, List<QueuePart> parts, QueuePart added) {
        TopicGrowth growth = new TopicGrowth(shards, task.tenantId(), parts.get(0), parts.get(1), added);
        QueueRecord queue = added.queue();
        if (queue.form() == GroupForm.TOPIC || queue.options().get(QueueOption.KEEP_UNACKED)) {
            return PartitionCalls.withTimeout(added.group(), growth.copySubscriptions())
                    .otherwiseEmpty();
        }
        Set<String> declared = new HashSet<>(
                queue.options().get(QueueOption.SUBSCRIPTIONS).entries().keySet());
        declared.add(queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION));
        declared.remove("");
        return queue.form() == GroupForm.STREAM && state.has(FormatFeature.SUBSCRIPTION_MODES) && !declared.isEmpty()
                ? growth.copyModes(declared::contains)
                : Future.succeededFuture();
    }

    private Future<Reading> read(GroupRecord home) {
        long readMs = clock.getAsLong();
        return HomePolicies.read(shards, home, policies -> new Reading(readMs, policies));
    }

    private Future<Void> send(ShardTask task, DefineQueueCommand command) {
        return shards.defineQueue(task.shard(), task.tenantId(), task.groupId(), command);
    }

    /**
     * Sends the definitions of those partitions again whose policy differs from that of partition 0.
     *
     * @param always whether to compare also if the group never had a policy
     */
    public Future<Void> syncPolicies(long homeId, boolean always) {
        TenantRecord tenant = state.has(FormatFeature.PARTITION_POLICIES) ? state.ownerOf(homeId) : null;
        List<GroupRecord> groups = tenant == null
                ? List.of()
                : tenant.homeGroups().values().stream()
                        .filter(group -> group.id() == homeId && group.ready())
                        .flatMap(group -> tenant.withSiblings(group.name()).stream())
                        .toList();
        if (tenant == null || groups.size() < 2) {
            return Future.succeededFuture();
        }
        long readMs = clock.getAsLong();
        List<GroupRecord> siblings = groups.subList(1, groups.size());
        return HomePolicies.read(shards, groups.get(0), policies -> new Chosen(readMs, policies, siblings.get(0)))
                .compose(chosen -> always || chosen.everHadAny
                        ? PartitionCalls.each(siblings, each -> each, each -> follow(tenant.id(), each, chosen))
                                .mapEmpty()
                        : Future.succeededFuture());
    }

    /**
     * The policies that the partitions of a group's queues should have.
     *
     * @param byQueue the policy of each queue that has one, by the queue's name
     */
    private record Chosen(long readMs, boolean everHadAny, Map<String, PolicySpec> byQueue) {

        /** @param second the sibling group of partition 1, which has every partitioned queue */
        Chosen(long readMs, HomePolicies policies, GroupRecord second) {
            this(readMs, policies.everHadAny(), new HashMap<>());
            for (QueueRecord queue : second.queues().values()) {
                byQueue.compute(queue.name(), (name, none) -> policies.choose(queue, queue.options()));
            }
        }
    }

    private Future<Void> follow(long tenantId, GroupRecord sibling, Chosen chosen) {
        List<QueueRecord> queues =
                sibling.queues().values().stream().filter(QueueRecord::ready).toList();
        Future<Void> done = Future.succeededFuture();
        for (int from = 0; from < queues.size(); from += QUEUES_AT_ONCE) {
            List<QueueRecord> some = queues.subList(from, Math.min(queues.size(), from + QUEUES_AT_ONCE));
            List<Long> ids = some.stream().map(QueueRecord::id).toList();
            done = done.compose(earlier -> shards.policiesOf(sibling.shard(), sibling.id(), ids))
                    .compose(present -> Future.join(some.stream()
                                    .filter(queue ->
                                            !Objects.equals(present.get(queue.id()), chosen.byQueue.get(queue.name())))
                                    .map(queue -> shards.defineQueue(
                                            sibling.shard(), tenantId, sibling.id(), again(sibling, queue, chosen)))
                                    .toList())
                            .mapEmpty());
        }
        return done;
    }

    /**
     * Returns the command that defines the queue again with its policy. It has the queue's own revision, so the shard
     * ignores it if the queue has been changed or deleted since.
     */
    private static DefineQueueCommand again(GroupRecord sibling, QueueRecord queue, Chosen chosen) {
        QueueRecord dead = sibling.queues().get(queue.deadLetterQueue());
        return new DefineQueueCommand(
                queue.revision(),
                queue.id(),
                dead == null ? 0 : dead.id(),
                queue.name(),
                queue.options(),
                new DefineQueueCommand.Inherited(chosen.readMs, chosen.byQueue.get(queue.name()), false));
    }
}
