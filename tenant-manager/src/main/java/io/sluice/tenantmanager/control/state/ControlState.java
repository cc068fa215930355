package io.sluice.tenantmanager.control.state;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.RecordBackup;
import io.sluice.tenantmanager.control.identity.Identities;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.placement.Placements;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.shares.Shares;
import io.sluice.tenantmanager.control.shares.TenantShares;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.Encryption;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.StagedTenant;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of the <em>control shard</em>, the Raft log that stores the cluster's metadata, like Kafka's
 * metadata log. It has the tenants with their API keys and queue definitions, the plans, the nodes, the audit log, and
 * the open {@link ShardTask}s, which are changes that data shards have yet to confirm. Its values are immutable. Its
 * only clock is the <em>machine time</em>, the latest timestamp of the applied entries.
 *
 * <p><i>Invariants:</i> see {@link #verify()}. <i>Confined to:</i> written by the apply thread alone. Any thread may
 * read it, and sees each value whole, but two values may be from different moments.
 */
public final class ControlState {
    private final ConcurrentSkipListMap<String, TenantRecord> tenants = new ConcurrentSkipListMap<>();
    private final Set<Long> accounts = ConcurrentHashMap.newKeySet();
    /** The names of tenants, by the ids of their groups. */
    private final Map<Long, String> owners = new ConcurrentHashMap<>();

    private final Map<Long, TenantRecord> byId = new ConcurrentHashMap<>();
    private final ConcurrentSkipListMap<String, Plan> plans = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<Long, ShardTask> tasks = new ConcurrentSkipListMap<>();
    private final AuditLog audit = new AuditLog();
    private final UsageIndex usage = new UsageIndex();
    private final Offboarding offboarding = new Offboarding();
    private final Shares shares = new Shares();
    private volatile Counters counters =
            new Counters(/* lastIndex= */ 0, /* timeMs= */ 0, /* auditSequence= */ 0, /* placed= */ 0);
    private volatile ClusterMap cluster = ClusterMap.EMPTY;
    private volatile Placements placements = Placements.NONE;
    private volatile @Nullable RecordBackup lastBackup;
    private volatile Identities identities = Identities.NONE;
    private volatile List<StagedTenant> imports = List.of();
    private volatile Encryption encryption = Encryption.NONE;
    private volatile List<String> revokedCertificates = List.of();
    private volatile boolean hasUsedCompression;

    /**
     * @param lastIndex of the last entry applied
     * @param timeMs machine time
     * @param auditSequence of the last audit record
     * @param placed the number of groups that were ever placed in round-robin order; it selects the next shard
     */
    public record Counters(long lastIndex, long timeMs, long auditSequence, long placed) {}

    public ControlState() {
        Plan.predefined().forEach(plan -> plans.put(plan.name(), plan));
    }

    public UsageIndex usage() {
        return usage;
    }

    public @Nullable TenantRecord tenant(String name) {
        return tenants.get(name);
    }

    /** Returns null if the tenant is deleted. */
    public @Nullable TenantRecord tenant(long id) {
        return byId.get(id);
    }

    public Shares shares() {
        return shares;
    }

    /** The tenant that has this group now. */
    public @Nullable TenantRecord ownerOf(long groupId) {
        String name = owners.get(groupId);
        return name == null ? null : tenants.get(name);
    }

    public NavigableMap<String, TenantRecord> tenants() {
        return java.util.Collections.unmodifiableNavigableMap(tenants);
    }

    public @Nullable Plan plan(String name) {
        return plans.get(name);
    }

    public NavigableMap<String, Plan> plans() {
        return java.util.Collections.unmodifiableNavigableMap(plans);
    }

    public @Nullable ShardTask task(long id) {
        return tasks.get(id);
    }

    /** Returns the tasks that data shards have yet to confirm, in order. */
    public NavigableMap<Long, ShardTask> tasks() {
        return java.util.Collections.unmodifiableNavigableMap(tasks);
    }

    /** Returns the audit records, by sequence number. */
    public NavigableMap<Long, AuditRecord> audit() {
        return audit.records();
    }

    public ClusterMap cluster() {
        return cluster;
    }

    public void cluster(ClusterMap map) {
        cluster = map;
    }

    public @Nullable RecordBackup lastBackup() {
        return lastBackup;
    }

    public void lastBackup(RecordBackup backup) {
        lastBackup = backup;
    }

    public Identities identities() {
        return identities;
    }

    public void identities(Identities changed) {
        identities = changed;
    }

    public Offboarding offboarding() {
        return offboarding;
    }

    public Encryption encryption() {
        return encryption;
    }

    public void encryption(Encryption changed) {
        encryption = changed;
    }

    /** The fingerprints of the revoked certificates of nodes, the oldest revocation first. */
    public List<String> revokedCertificates() {
        return revokedCertificates;
    }

    public void revokedCertificates(List<String> changed) {
        revokedCertificates = changed;
    }

    /** Whether a tenant or a plan has ever had compression. Compressed entries outlast the setting. */
    public boolean hasUsedCompression() {
        return hasUsedCompression;
    }

    public void recordUseOfCompression() {
        hasUsedCompression = true;
    }

    /** Tenants that are being imported, and are not among {@link #tenants} yet. */
    public List<StagedTenant> imports() {
        return imports;
    }

    public void imports(List<StagedTenant> changed) {
        imports = changed;
    }

    /**
     * Returns whether a signing key has this access key id. It scans all keys, including soft-deleted ones and those of
     * soft-deleted tenants.
     */
    public boolean hasAccessKeyId(String id) {
        Stream<Key> ofTenants = Stream.concat(
                        tenants.values().stream(),
                        offboarding.kept().values().stream().map(DeletedTenant::record))
                .flatMap(tenant -> tenant.keyTable().signing().stream());
        return Stream.concat(ofTenants, offboarding.keys().all().stream().map(KeptKey::key))
                .anyMatch(key ->
                        key.signing() != null && key.signing().accessKeyId().equals(id));
    }

    public Placements placements() {
        return placements;
    }

    public void placements(Placements changed) {
        placements = changed;
    }

    /** Returns the machine time, which is the latest time of all applied entries. */
    public long timeMs() {
        return counters.timeMs();
    }

    /** Returns the log index of the entry that created this id. */
    public static long indexOf(long id) {
        return id >>> 16;
    }

    /** Log index of the last entry: of the one that is being applied, or was applied last. */
    public long lastIndex() {
        return counters.lastIndex();
    }

    /** Returns a number that increases with each entry. */
    public long changes() {
        return counters.lastIndex();
    }

    public Counters counters() {
        return counters;
    }

    /** Returns the limits of the tenant's plan, overridden by the tenant's own. */
    public LimitSettings effectiveLimits(TenantRecord tenant) {
        Plan plan = plans.get(tenant.plan());
        return plan == null ? tenant.limits() : plan.limits().with(tenant.limits());
    }

    public void advance(long index, long timeMs) {
        Counters c = counters;
        counters = new Counters(index, Math.max(c.timeMs(), timeMs), c.auditSequence(), c.placed());
    }

    /** Advances the round-robin counter that selects the shard of the next new group. */
    public void placed(long count) {
        Counters c = counters;
        counters = new Counters(c.lastIndex(), c.timeMs(), c.auditSequence(), c.placed() + count);
    }

    public void put(TenantRecord tenant) {
        TenantRecord before = tenants.put(tenant.name(), tenant);
        if (before != null && before.id() != tenant.id()) {
            byId.remove(before.id());
        }
        byId.put(tenant.id(), tenant);
        Set<Long> groupIds = new HashSet<>();
        tenant.groups().values().forEach(group -> groupIds.add(group.id()));
        groupIds.forEach(id -> owners.put(id, tenant.name()));
        if (before != null) {
            before.groups().values().stream()
                    .map(GroupRecord::id)
                    .filter(id -> !groupIds.contains(id))
                    .forEach(owners::remove);
        }
        accounts.add(tenant.account());
    }

    public void removeTenant(String name) {
        TenantRecord removed = tenants.remove(name);
        if (removed != null) {
            byId.remove(removed.id());
            accounts.remove(removed.account());
            removed.groups().values().forEach(group -> owners.remove(group.id(), name));
        }
    }

    /** Returns this account number if it is free, and otherwise the next free one. */
    public long freeAccount(long wanted) {
        long account = wanted;
        while (accounts.contains(account) || offboarding.find(account) != null) {
            account = account == Bounds.LAST_ACCOUNT ? Bounds.FIRST_ACCOUNT : account + 1;
        }
        return account;
    }

    public void put(Plan plan) {
        plans.put(plan.name(), plan);
    }

    public void put(ShardTask task) {
        tasks.put(task.id(), task);
    }

    public void removeTask(long id) {
        tasks.remove(id);
    }

    /** Adds an audit record for the entry. */
    public void record(ControlEntry entry, String what, String result) {
        recordAt(counters.timeMs(), entry, what, result);
    }

    /**
     * Adds an audit record with an explicit time. An offline restore needs that, because machine time does not advance
     * without log entries.
     */
    public void recordAt(long timeMs, ControlEntry entry, String what, String result) {
        Counters c = counters;
        long sequence = c.auditSequence() + 1;
        ControlCommand command = entry.command();
        boolean fair = has(FormatFeature.FAIR_AUDIT);
        AuditRecord record = new AuditRecord(
                sequence,
                timeMs,
                entry.who(),
                entry.from(),
                command.action(),
                command.target(),
                cut(what),
                cut(result),
                fair ? KeyLineage.makers(tenant(AuditRecord.tenantIn(command.target())), entry.who()) : null,
                null);
        if (!fair) {
            audit.addInOrder(record);
        } else if (!audit.addFairly(record, command.isExternalAction())) {
            return;
        }
        counters = new Counters(c.lastIndex(), c.timeMs(), sequence, c.placed());
    }

    /** Sets {@link AuditRecord#shortLivedMessages} of the records that match. */
    public void markAudit(Predicate<AuditRecord> which, @Nullable Long shortLivedMessages) {
        audit.mark(which, shortLivedMessages);
    }

    /** Adds an archived audit record under its own sequence number, unless the audit log has passed that number. */
    public void restore(AuditRecord record) {
        Counters c = counters;
        if (record.sequence() > c.auditSequence()) {
            audit.addInOrder(record);
            counters = new Counters(c.lastIndex(), c.timeMs(), record.sequence(), c.placed());
        }
    }

    private static String cut(String text) {
        return text.length() <= Bounds.AUDIT_TEXT_CHARS ? text : text.substring(0, Bounds.AUDIT_TEXT_CHARS) + "…";
    }

    /** Captures the current state for a snapshot, without copying its immutable values. Called on the apply thread. */
    public Image image() {
        return new Image(
                counters,
                new ArrayList<>(tenants.values()),
                new ArrayList<>(plans.values()),
                new ArrayList<>(tasks.values()),
                new ArrayList<>(audit.records().values()),
                cluster,
                placements.equals(Placements.NONE) ? null : placements,
                imports.isEmpty() ? null : imports,
                identities.equals(Identities.NONE) ? null : identities,
                encryption.isUnused() ? null : encryption,
                offboarding.image(),
                lastBackup,
                usage.image(),
                revokedCertificates.isEmpty() ? null : revokedCertificates,
                hasUsedCompression ? Boolean.TRUE : null,
                shares.image());
    }

    public void load(Image image) {
        // The counters change first, as when an entry is applied, because other threads compare the index to detect
        // that the state is changing.
        counters = image.counters();
        usage.load(image.usage());
        tenants.clear();
        byId.clear();
        owners.clear();
        accounts.clear();
        plans.clear();
        tasks.clear();
        image.tenants().forEach(this::put);
        image.plans().forEach(this::put);
        image.tasks().forEach(this::put);
        audit.load(image.audit());
        offboarding.load(image.offboarding());
        shares.load(image.shares());
        cluster = image.cluster();
        imports = Objects.requireNonNullElse(image.imports(), List.of());
        lastBackup = image.lastBackup();
        placements = Objects.requireNonNullElse(image.placements(), Placements.NONE);
        identities = Objects.requireNonNullElse(image.identities(), Identities.NONE);
        encryption = Objects.requireNonNullElse(image.encryption(), Encryption.NONE);
        revokedCertificates = List.copyOf(Objects.requireNonNullElse(image.revokedCertificates(), List.of()));
        hasUsedCompression = Boolean.TRUE.equals(image.hasUsedCompression());
    }

    /**
     * The content of a snapshot. Each nullable component is null while it is empty, so that it is not written, and
     * releases that predate the component can read the snapshot.
     */
    public record Image(
            Counters counters,
            List<TenantRecord> tenants,
            List<Plan> plans,
            List<ShardTask> tasks,
            List<AuditRecord> audit,
            ClusterMap cluster,
            @Nullable Placements placements,
            @Nullable List<StagedTenant> imports,
            @Nullable Identities identities,
            @Nullable Encryption encryption,
            Offboarding.@Nullable Stored offboarding,
            @Nullable RecordBackup lastBackup,
            @Nullable Map<Long, long[]> usage,
            @Nullable List<String> revokedCertificates,
            @Nullable Boolean hasUsedCompression,
            @Nullable Map<Long, TenantShares> shares) {}

    /**
     * Checks the invariants.
     *
     * @throws IllegalStateException with the one that is violated
     */
    public void verify() {
        Set<Long> ids = new HashSet<>();
        Set<Long> known = new HashSet<>();
        for (Map.Entry<String, TenantRecord> entry : tenants.entrySet()) {
            TenantRecord tenant = entry.getValue();
            check(tenant.name().equals(entry.getKey()), "name of tenant " + entry.getKey());
            check(plans.containsKey(tenant.plan()), "plan of tenant " + tenant.name());
            check(ids.add(tenant.id()), "tenant id used twice: " + tenant.name());
            check(known.add(tenant.account()) && accounts.contains(tenant.account()), "account of " + tenant.name());
            tenant.groups().values().forEach(group -> verify(tenant, group, ids));
        }
        placements
                .shards()
                .forEach((shard, use) -> check(
                        shard < cluster.replicas().size()
                                && (use.tenant().isEmpty() || tenants.containsKey(use.tenant())),
                        "role of shard " + shard));
        offboarding.kept().keySet().forEach(id -> check(ids.add(id), "deleted tenant is alive: " + id));
        offboarding
                .keys()
                .all()
                .forEach(kept -> check(ids.contains(kept.tenantId()), "tenant of kept key " + kept.id()));
        shares.all().keySet().forEach(id -> check(ids.contains(id), "tenant of offers or links: " + id));
        for (DeletedItem item : offboarding.items().all()) {
            check(ids.contains(item.tenantId()), "deleted " + item.describe() + " has no tenant");
            item.parts().stream()
                    .filter(part -> !item.isSubscription())
                    .forEach(part -> check(
                            ids.add(
                                    item.isGroup()
                                            ? part.id()
                                            : item.queueIn(part).id()),
                            "deleted " + item.describe() + " is alive"));
        }
        int records = audit.records().size();
        check(records <= Bounds.AUDIT_RECORDS + Bounds.AUDIT_RECORDS_OF_TENANTS, "audit records " + records);
    }

    private void verify(TenantRecord tenant, GroupRecord group, Set<Long> ids) {
        String where = tenant.name() + ":" + group.name();
        check(ids.add(group.id()), "group id used twice: " + where);
        check(group.ready() || hasTask(group.id(), 0), "group that is not ready has no task: " + where);
        for (QueueRecord queue : group.queues().values()) {
            check(ids.add(queue.id()), "queue id used twice: " + where + "/" + queue.name());
            check(
                    queue.ready() || hasTask(group.id(), queue.id()),
                    "queue that is not ready has no task: " + where + "/" + queue.name());
            String target = queue.deadLetterQueue();
            check(target.isEmpty() || group.queues().containsKey(target), "dead-letter queue of " + where);
        }
    }

    private boolean hasTask(long groupId, long queueId) {
        return tasks.values().stream().anyMatch(task -> task.groupId() == groupId && task.queueId() == queueId);
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new IllegalStateException("control state: " + what);
        }
    }

    /** Returns whether the cluster's current format version has the feature. */
    public boolean has(FormatFeature feature) {
        return feature.isIn(cluster().version());
    }
}
