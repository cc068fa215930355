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
import io.sluice.tenantmanager.control.command.KeepingCommand;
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
 * What one command is going to change, gathered while it is decided; nothing is altered before the whole command was
 * found good.
 */
public final class ChangeSet {
    private final ControlState state;
    private final long index;
    private final long timeMs;
    private final String who;
    private int ordinal;
    private int placed;
    boolean created;

    /** Whether only the bounds of every tenant hold, and not its quotas. */
    boolean beyondQuotas;

    /** The offers that a preview treats as removed, as {@code GROUP/QUEUE/READER}, and such links by their names. */
    public Set<String> unshared = Set.of();

    public @Nullable TenantRecord tenant;

    public @Nullable TenantRecord removed;

    public @Nullable Plan plan;

    @Nullable
    ClusterMap cluster;

    Placements placements;
    Identities identities;
    List<StagedTenant> imports;
    Encryption encryption;
    List<String> revokedCertificates;

    /** If it is set, deleted groups and queues are kept in their shards, and noted here. */
    @Nullable
    List<GroupRecord> keptParts;

    /** The ids of the deleted queues and groups that return or are erased. */
    final Set<Long> endedItems = new LinkedHashSet<>();

    final List<Consumer<Offboarding>> offboarding = new ArrayList<>();
    final List<ShardTask> tasks = new ArrayList<>();
    /** The offers and links that tenants have afterwards, by tenant id. */
    final Map<Long, TenantShares> shares = new LinkedHashMap<>();
    /** Audit records for another tenant that the command concerns. */
    public final List<ControlCommand.Note> notices = new ArrayList<>();

    /** Changes of the audit log, which run once it has the command's own record. */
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

    /** For tasks that follow from the entry that was just applied. Their ids come after those of its own tasks. */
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

    /** Name of the tenant's key that the change was asked for with; empty for the operator. */
    String key() {
        return who.startsWith(AuditRecord.KEY) ? who.substring(AuditRecord.KEY.length()) : "";
    }

    /** Whether an operator undeletes, which no quota refuses. */
    public boolean passesQuotas(ControlCommand command) {
        return command instanceof KeepingCommand.UndeleteItem
                && key().isEmpty()
                && state.has(FormatFeature.GUARDED_CHANGES);
    }

    /** Returns {@link QueueRecord#mergesInto} for an ordinary queue that gets this name now. */
    @Nullable
    String ordinaryMark(String name) {
        return QueueSurvey.isMergeName(name) && state.has(FormatFeature.QUEUE_ROLES) ? "" : null;
    }

    /** An id that nothing ever had: the command's index and a number within the command. */
    long nextId() {
        if (ordinal > 0xFFFF) {
            throw new IllegalStateException("more than 65,536 ids in one command");
        }
        return index << 16 | ordinal++;
    }

    /** Tenants go round the shards in turn. */
    int nextShard(int shardCount) {
        return Math.floorMod(state.counters().placed() + placed++, Math.max(1, shardCount));
    }

    void defineGroup(TenantRecord owner, GroupRecord group) {
        task(ShardTask.Kind.DEFINE_GROUP, owner, group, null, 0);
    }

    void defineQueue(TenantRecord owner, GroupRecord group, QueueRecord queue) {
        SubscriptionKeeping.redefined(this, owner, queue);
        QueueRecord target = group.queues().get(queue.deadLetterQueue());
        task(ShardTask.Kind.DEFINE_QUEUE, owner, group, queue, target == null ? 0 : target.id());
    }

    /** Queues without a dead-letter queue come first, so that the others find theirs. */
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
        state.offboarding().items().subscriptionsOf(queue.id()).forEach(item -> KeepingRules.end(this, item));
        dropTasks(group.id(), queue.id());
        task(ShardTask.Kind.DELETE_QUEUE, owner, group, queue, 0);
    }

    void deleteGroup(TenantRecord owner, GroupRecord group) {
        if (keptParts != null) {
            keptParts.add(group);
            keepDeleted(owner, group, null);
            return;
        }
        KeepingRules.queuesIn(this, owner, group).forEach(item -> KeepingRules.end(this, item));
        dropTasks(group.id(), -1);
        task(ShardTask.Kind.DELETE_GROUP, owner, group, null, 0);
    }

    void keepDeleted(TenantRecord owner, GroupRecord group, @Nullable QueueRecord queue) {
        task(ShardTask.Kind.KEEP_DELETED, owner, group, queue, 0);
    }

    void keepSubscription(
            TenantRecord owner, GroupRecord group, QueueRecord queue, SoftDeleteSubscriptionCommand command) {
        task(ShardTask.Kind.KEEP_SUBSCRIPTION, owner, group, queue, 0);
        tasks.add(tasks.remove(tasks.size() - 1).with(command));
    }

    /** What is gone need not be defined any more; {@code queueId} -1 for all of the group. */
    private void dropTasks(long groupId, long queueId) {
        for (ShardTask task : state.tasks().values()) {
            if (task.groupId() == groupId && (queueId < 0 || task.queueId() == queueId)) {
                droppedTasks.add(task.id());
            }
        }
    }

    void dropImport(TenantRecord owner, GroupRecord group) {
        task(ShardTask.Kind.DROP_IMPORT, owner, group, null, 0);
    }

    void moveGroup(TenantRecord owner, GroupRecord group, int toShard) {
        if (ShardNumbers.isMemoryShard(toShard)) {
            KeepingRules.beforeMoveToMemory(this, owner, group);
        }
        task(ShardTask.Kind.MOVE_GROUP, owner, group, null, 0, toShard);
    }

    private void task(
            ShardTask.Kind kind,
            TenantRecord owner,
            GroupRecord group,
            @Nullable QueueRecord queue,
            long deadLetterQueueId) {
        task(kind, owner, group, queue, deadLetterQueueId, 0);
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

    /** Performs what was gathered. */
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
