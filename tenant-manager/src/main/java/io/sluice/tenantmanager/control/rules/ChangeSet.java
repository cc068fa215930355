package io.sluice.tenantmanager.control.rules;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.identity.Identities;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.shares.TenantShares;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.Encryption;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.StagedTenant;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of one control command while the rule classes of this package validate it. The rules only read
 * the {@link ControlState}; {@link #commit} changes it, after the whole command was accepted. A preview or a refusal
 * discards the change set.
 *
 * <p>The effects are new values for parts of the state, descriptions for the audit log, and <em>tasks</em>. A
 * {@link ShardTask} is a change, such as creating a queue, that is later sent to the data shard that stores the group.
 */
public final class ChangeSet {
    private final ControlState state;
    private final long index;
    private final long timeMs;
    private final String who;
    private int ordinal;
    private int placed;
    boolean created;

    /** Whether the tenant's quotas are ignored, so that only the fixed limits of every tenant apply. */
    boolean beyondQuotas;

    /** The stream offers, as {@code GROUP/QUEUE/READER}, and the links, by name, that a preview treats as removed. */
    public Set<String> unshared = Set.of();

    /** The tenant that the command creates or concerns, as it is afterwards. */
    public @Nullable TenantRecord tenant;

    /** The tenant that the command deletes. */
    public @Nullable TenantRecord removed;

    public @Nullable Plan plan;

    @Nullable
    ClusterMap cluster;

    Placements placements;
    Identities identities;
    List<StagedTenant> imports;
    Encryption encryption;
    List<String> revokedCertificates;

    /** If not null, deleted groups and queues are only soft-deleted, and are collected here. */
    @Nullable
    List<GroupRecord> keptParts;

    /** The ids of the soft-deleted items that this command undeletes or erases. */
    final Set<Long> endedItems = new LinkedHashSet<>();

    final List<Consumer<Offboarding>> offboarding = new ArrayList<>();
    final List<ShardTask> tasks = new ArrayList<>();
    /** The offers and links that tenants have afterwards, by tenant id. */
    final Map<Long, TenantShares> shares = new LinkedHashMap<>();
    /** Audit records for another tenant that the command concerns. */
    public final List<ControlCommand.Note> notices = new ArrayList<>();

    /** Changes of the audit log that run after the command's own record was added. */
    public final List<Runnable> afterAudit = new ArrayList<>();

    public final Set<Long> droppedTasks = new LinkedHashSet<>();
    final Set<Long> touchedGroups = new LinkedHashSet<>();
    final List<Change> changes = new ArrayList<>();

    /** @param who as in {@code ControlEntry} */
    public ChangeSet(ControlState state, long index, long timeMs, String who) {
        this.state = state;
        this.index = index;
        this.timeMs = timeMs;
        this.who = who;
        this.placements = state.placements();
        this.identities = state.identities();
        this.imports = state.imports();
        this.encryption = state.encryption();
        this.revokedCertificates = state.revokedCertificates();
    }

    /**
     * Creates a change set for tasks that follow from the entry that was just applied. Their ids come after those of
     * the entry's own tasks.
     */
    static ChangeSet afterEntry(ControlState state) {
        ChangeSet next = new ChangeSet(state, state.lastIndex(), state.timeMs(), "");
        long lastId = state.tasks().isEmpty() ? 0 : state.tasks().lastKey();
        next.ordinal = (int) Math.max(0, lastId + 1 - (next.index << 16));
        return next;
    }

    public ControlState state() {
        return state;
    }

    long index() {
        return index;
    }

    String who() {
        return who;
    }

    long timeMs() {
        return timeMs;
    }

    /** Returns the name of the API key that requested the change, or an empty string for an operator. */
    String key() {
        return who.startsWith(AuditRecord.KEY) ? who.substring(AuditRecord.KEY.length()) : "";
    }

    /** Returns whether the command is an operator's undelete, which is exempt from quotas. */
    public boolean passesQuotas(ControlCommand command) {
        return command instanceof SoftDeleteCommand.UndeleteItem
                && key().isEmpty()
                && state.has(FormatFeature.GUARDED_CHANGES);
    }

    /**
     * Returns the {@link QueueRecord#mergesInto} of an ordinary queue that gets this name now: empty if the name looks
     * like that of a merge source, and otherwise null.
     */
    @Nullable
    String ordinaryMergesInto(String name) {
        return QueueSurvey.isMergeName(name) && state.has(FormatFeature.QUEUE_ROLES) ? "" : null;
    }

    /** Returns a new, unique id: the command's index, followed by a 16-bit counter. */
    long nextId() {
        if (ordinal > 0xFFFF) {
            throw new IllegalStateException("more than 65,536 ids in one command");
        }
        return index << 16 | ordinal++;
    }

    /** Returns the next shard in round-robin order. */
    int nextShard(int shardCount) {
        return Math.floorMod(state.counters().placed() + placed++, Math.max(1, shardCount));
    }

    void defineGroup(TenantRecord owner, GroupRecord group) {
        task(ShardTask.Kind.DEFINE_GROUP, owner, group, /* queue= */ null, /* deadLetterQueueId= */ 0);
    }

    void defineQueue(TenantRecord owner, GroupRecord group, QueueRecord queue) {
        SubscriptionDeleteRules.redefined(this, owner, queue);
        QueueRecord target = group.queues().get(queue.deadLetterQueue());
        task(ShardTask.Kind.DEFINE_QUEUE, owner, group, queue, target == null ? 0 : target.id());
    }

    /** Adds tasks that define queues. Those without a dead-letter queue come first, so that the others find theirs. */
    void defineQueues(TenantRecord owner, GroupRecord group, List<QueueRecord> queues) {
        queues.stream()
                .sorted(Comparator.comparing(queue -> !queue.deadLetterQueue().isEmpty()))
                .forEach(queue -> defineQueue(owner, group, queue));
    }

    void deleteQueue(TenantRecord owner, GroupRecord group, QueueRecord queue) {
        if (keptParts != null) {
            keptParts.add(group.withQueues(new TreeMap<>(Map.of(queue.name(), queue))));
            keepDeleted(owner, group, queue);
            return;
        }
        state.offboarding().items().subscriptionsOf(queue.id()).forEach(item -> SoftDeleteRules.end(this, item));
        dropTasks(group.id(), queue.id());
        task(ShardTask.Kind.DELETE_QUEUE, owner, group, queue, /* deadLetterQueueId= */ 0);
    }

    void deleteGroup(TenantRecord owner, GroupRecord group) {
        if (keptParts != null) {
            keptParts.add(group);
            keepDeleted(owner, group, null);
            return;
        }
        SoftDeleteRules.queuesIn(this, owner, group).forEach(item -> SoftDeleteRules.end(this, item));
        dropTasks(group.id(), -1);
        task(ShardTask.Kind.DELETE_GROUP, owner, group, /* queue= */ null, /* deadLetterQueueId= */ 0);
    }

    /** Adds the task that soft-deletes a queue in its shard, or the whole group if {@code queue} is null. */
    void keepDeleted(TenantRecord owner, GroupRecord group, @Nullable QueueRecord queue) {
        task(ShardTask.Kind.KEEP_DELETED, owner, group, queue, /* deadLetterQueueId= */ 0);
    }

    void keepSubscription(
            TenantRecord owner, GroupRecord group, QueueRecord queue, SoftDeleteSubscriptionCommand command) {
        task(ShardTask.Kind.KEEP_SUBSCRIPTION, owner, group, queue, /* deadLetterQueueId= */ 0);
        tasks.add(tasks.remove(tasks.size() - 1).with(command));
    }

    /** Drops the open tasks of a deleted queue, or of a whole group if {@code queueId} is -1. */
    private void dropTasks(long groupId, long queueId) {
        for (ShardTask task : state.tasks().values()) {
            if (task.groupId() == groupId && (queueId < 0 || task.queueId() == queueId)) {
                droppedTasks.add(task.id());
            }
        }
    }

    void dropImport(TenantRecord owner, GroupRecord group) {
        task(ShardTask.Kind.DROP_IMPORT, owner, group, /* queue= */ null, /* deadLetterQueueId= */ 0);
    }

    void moveGroup(TenantRecord owner, GroupRecord group, int toShard) {
        if (ShardNumbers.isMemoryShard(toShard)) {
            SoftDeleteRules.beforeMoveToMemory(this, owner, group);
        }
        task(ShardTask.Kind.MOVE_GROUP, owner, group, /* queue= */ null, /* deadLetterQueueId= */ 0, toShard);
    }

    private void task(
            ShardTask.Kind kind,
            TenantRecord owner,
            GroupRecord group,
            @Nullable QueueRecord queue,
            long deadLetterQueueId) {
        task(kind, owner, group, queue, deadLetterQueueId, /* toShard= */ 0);
    }

    private void task(
            ShardTask.Kind kind,
            TenantRecord owner,
            GroupRecord group,
            @Nullable QueueRecord queue,
            long deadLetterQueueId,
            int toShard) {
        touchedGroups.add(group.id());
        tasks.add(new ShardTask(
                nextId(),
                kind,
                group.shard(),
                owner.id(),
                owner.name(),
                group.id(),
                group.name(),
                group.form(),
                index,
                queue == null ? 0 : queue.id(),
                queue == null ? "" : queue.name(),
                queue == null ? QueueOptions.DEFAULT : queue.options(),
                deadLetterQueueId,
                timeMs,
                toShard,
                null,
                queue == null ? null : queue.mergesInto()));
    }

    /** Applies the collected changes to the control state. */
    public void commit() {
        offboarding.forEach(change -> change.accept(state.offboarding()));
        if (removed != null) {
            state.removeTenant(removed.name());
        }
        if ((tenant != null && tenant.limits().compresses())
                || (plan != null && plan.limits().compresses())
                || imports.stream().anyMatch(staged -> staged.tenant().limits().compresses())) {
            state.recordUseOfCompression();
        }
        if (tenant != null) {
            state.put(tenant);
        }
        if (plan != null) {
            state.put(plan);
        }
        if (cluster != null) {
            state.cluster(cluster);
        }
        state.placements(placements);
        state.identities(identities);
        state.imports(imports);
        state.encryption(encryption);
        state.revokedCertificates(revokedCertificates);
        tasks.forEach(state::put);
        droppedTasks.forEach(state::removeTask);
        if (placed > 0) {
            state.placed(placed);
        }
        shares.forEach(state.shares()::put);
        ShareUpkeep.follow(this);
    }

    /** Returns the command's result, with the tasks that the shards must confirm before the change is effective. */
    public ControlResult.Done done() {
        List<Long> waitFor = new ArrayList<>();
        for (ShardTask task : state.tasks().values()) {
            if (touchedGroups.contains(task.groupId())
                    && !droppedTasks.contains(task.id())
                    && task.controlIndex() != index) {
                waitFor.add(task.id());
            }
        }
        tasks.forEach(task -> waitFor.add(task.id()));
        return new ControlResult.Done(created, tenant, List.copyOf(changes), List.copyOf(waitFor), index);
    }
}
