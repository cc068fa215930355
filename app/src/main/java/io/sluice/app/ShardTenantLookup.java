package io.sluice.app;

import io.sluice.config.HeapAccount;
import io.sluice.metrics.Meters;
import io.sluice.queuegroups.api.DepartureListener;
import io.sluice.queuegroups.api.GroupBlueprint;
import io.sluice.queuegroups.api.LinkRead;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.UsageListener;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupDefinition;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.ShardUsage;
import io.sluice.tenantmanager.api.StorageKeys;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * Connects the data shards to the tenant manager. It serves the shards' lookups from the tenant directory, and passes
 * their usage reports to admission. It also removes the metric series of a deleted tenant. Safe for any thread.
 */
final class ShardTenantLookup implements TenantLookup, UsageListener {
    private final Meters meters;
    private final Directory directory;
    private final Admission admission;
    private volatile @Nullable DepartureListener departures;
    private final StorageKeys storageKeys;
    private final BooleanSupplier listening;

    /**
     * Admission must already listen to the directory. Otherwise a deleted tenant's gate would close after the tenant's
     * series were removed, and would still record metrics.
     */
    ShardTenantLookup(
            Meters meters,
            Directory directory,
            Admission admission,
            StorageKeys storageKeys,
            BooleanSupplier listening) {
        this.listening = listening;
        this.meters = meters;
        this.directory = directory;
        this.admission = admission;
        this.storageKeys = storageKeys;
        directory.onChange(this::changed);
    }

    private void changed(TenantChange change) {
        if (change instanceof TenantChange.Deleted deleted) {
            meters.removeTenant(deleted.name());
        }
    }

    @Override
    public int weight(long tenantId) {
        TenantView tenant = directory.tenant(tenantId);
        return tenant == null ? 1 : tenant.weight();
    }

    @Override
    public String name(long tenantId) {
        TenantView tenant = directory.tenant(tenantId);
        return tenant == null ? "" : tenant.name();
    }

    @Override
    public void usage(int shard, List<TenantUse> tenants) {
        admission.reportUsage(new ShardUsage(
                shard,
                tenants.stream()
                        .map(use -> new ShardUsage.Tenant(
                                use.tenantId(),
                                use.storageBytes(),
                                use.unackedMessages(),
                                use.counts(),
                                use.evictable()))
                        .toList()));
    }

    @Override
    public HeapAccount heap() {
        return admission.heap();
    }

    @Override
    public int clusterVersion() {
        return directory.version();
    }

    @Override
    public boolean servesClients() {
        return listening.getAsBoolean() && !directory.isMissingChanges();
    }

    @Override
    public boolean isSuspended(long tenantId) {
        TenantView tenant = directory.tenant(tenantId);
        return tenant == null || tenant.suspended();
    }

    @Override
    public long changeCount() {
        return directory.changeCount();
    }

    @Override
    public List<GroupBlueprint> groupsIn(int shard) {
        return directory.groupsIn(shard).stream()
                .map(ShardTenantLookup::blueprint)
                .toList();
    }

    private static GroupBlueprint blueprint(GroupDefinition group) {
        List<ShardCommand> commands = new ArrayList<>();
        commands.add(new DefineGroupCommand(0, group.form(), group.tenant(), group.name())
                .forGroup(group.tenantId(), group.groupId()));
        for (GroupDefinition.DefinedQueue queue : group.queues()) {
            commands.add(new DefineQueueCommand(
                            queue.revision(), queue.queueId(), queue.deadLetterQueueId(), queue.name(), queue.options())
                    .forGroup(group.tenantId(), group.groupId()));
        }
        return new GroupBlueprint(group.tenantId(), group.groupId(), List.copyOf(commands));
    }

    @Override
    public boolean hasGroup(long tenantId, long groupId) {
        TenantView tenant = directory.tenant(tenantId);
        return tenant != null && tenant.groups().values().stream().anyMatch(group -> group.groupId() == groupId);
    }

    @Override
    public int shardOf(long tenantId, long groupId) {
        return group(tenantId, groupId).map(GroupView::shard).orElse(-1);
    }

    @Override
    public String address(long tenantId, long groupId, long queueId) {
        return group(tenantId, groupId)
                .flatMap(group -> group.queues().entrySet().stream()
                        .filter(queue -> queue.getValue().queueId() == queueId)
                        .map(queue -> group.name() + "/" + queue.getKey())
                        .findAny())
                .orElse("");
    }

    @Override
    public @Nullable QueueId partition(long tenantId, QueueId first, int partition) {
        TenantView tenant = directory.tenant(tenantId);
        return tenant == null ? null : tenant.partition(first, partition);
    }

    private Optional<GroupView> group(long tenantId, long groupId) {
        TenantView tenant = directory.tenant(tenantId);
        return tenant == null
                ? Optional.empty()
                : tenant.groups().values().stream()
                        .filter(group -> group.groupId() == groupId)
                        .findAny();
    }

    @Override
    public LinkRead.@Nullable Grant grantOf(long readerId, long linkId) {
        LinkView link = directory.isMissingChanges() ? null : directory.link(readerId, linkId);
        LinkView.Course course = link == null ? null : link.course();
        return link == null || course == null
                ? null
                : new LinkRead.Grant(
                        link.ownerId(),
                        new LinkRead.Terms(course.offerId(), course.filter()),
                        course.partitions().stream()
                                .map(LinkView.SourcePartition::queueId)
                                .toList());
    }

    @Override
    public boolean hasApplied(long controlIndex) {
        return directory.hasApplied(controlIndex);
    }

    @Override
    public Set<Long> groupsLeaving(int shard) {
        return directory.groupsLeaving(shard);
    }

    @Override
    public boolean isSoftDeleted(long groupId, long queueId) {
        return directory.isKept(groupId, queueId);
    }

    @Override
    public boolean wasDeleted(long tenantId, long groupId) {
        return directory.wasDeleted(tenantId, groupId);
    }

    @Override
    public Map<Integer, TenantCounts> reportedCounts(long tenantId) {
        return admission.reportedCounts(tenantId);
    }

    @Override
    public Map<Integer, ShardStorage> reportedStorage(long tenantId) {
        return admission.reportedStorage(tenantId);
    }

    @Override
    public long storageQuotaBytes(long tenantId) {
        TenantView tenant = directory.tenant(tenantId);
        return tenant == null ? -1 : tenant.limits().storageBytes();
    }

    @Override
    public boolean isOverStorage(long tenantId) {
        return directory.tenant(tenantId) != null
                && admission.gate(tenantId).checkPublish(1, 1, 0) instanceof Verdict.Refused;
    }

    @Override
    public long reserveOccurrence(long tenantId, long bytes) {
        return directory.tenant(tenantId) != null
                        && admission.gate(tenantId).reservePublish(1, bytes) instanceof Verdict.Paced paced
                ? Math.ceilDiv(Math.max(1, paced.waitNs()), 1_000_000)
                : 0;
    }

    @Override
    public boolean isHalfFull(long tenantId) {
        return directory.tenant(tenantId) != null && admission.gate(tenantId).storesHalfItsQuota();
    }

    @Override
    public boolean isFarOverStorage(long tenantId) {
        return directory.tenant(tenantId) != null && admission.gate(tenantId).storesTwiceItsQuota();
    }

    @Override
    public boolean compresses(long tenantId) {
        return directory.compresses(tenantId);
    }

    @Override
    public boolean encrypts() {
        return storageKeys.isEnabled();
    }

    @Override
    public @Nullable SecretKey storageKey(long tenantId) {
        return storageKeys.of(tenantId);
    }

    @Override
    public void onDeleted(LongConsumer listener) {
        directory.onChange(change -> {
            if (change instanceof TenantChange.Deleted) {
                listener.accept(change.tenantId());
            }
        });
    }

    void reportDeparturesTo(DepartureListener listener) {
        departures = listener;
    }

    @Override
    public @Nullable DepartureListener departures() {
        return departures;
    }
}
