package io.sluice.simulation;

import io.sluice.config.HeapAccount;
import io.sluice.config.ShardNumbers;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.GroupBlueprint;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.KnownKey;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What one node has learned from {@link SimControl}. A key is its own name, and has all permissions in its tenant. */
final class SimDirectory implements Directory {
    private static final Limits UNLIMITED = new Limits(
            null,
            null,
            null,
            null,
            null,
            /* connections= */ -1,
            /* queues= */ -1,
            /* groups= */ -1,
            /* storageBytes= */ -1,
            /* messageBytes= */ -1,
            /* unackedMessages= */ -1,
            /* rejectOverRate= */ false);

    private final Map<Long, TenantView> tenants = new HashMap<>();
    private final Map<Long, Known> groups = new LinkedHashMap<>();
    private long changeCount;
    private long lastMoveId;

    private record Known(int shard, int leaves, GroupBlueprint blueprint) {}

    void learn(SimGroup group) {
        TenantView before = tenants.get(group.tenantId);
        Map<String, GroupView> views = new LinkedHashMap<>(before == null ? Map.of() : before.groups());
        views.put(group.name, group.view());
        tenants.put(
                group.tenantId,
                new TenantView(group.tenantId, group.tenant, "", false, 1, UNLIMITED, views, List.of()));
        groups.put(group.id, new Known(group.shard, group.leaves, group.blueprint()));
        lastMoveId = Math.max(lastMoveId, group.moveId);
        changeCount++;
    }

    @Override
    public AuthResult authenticate(Credential credential) {
        Credential.Key key = (Credential.Key) credential;
        TenantView tenant = tenant(key.tenant());
        return new AuthResult.Granted(
                new Principal(tenant.tenantId(), tenant.name(), key.secret(), new Everything()), 1, "key");
    }

    @Override
    public TenantView tenant(long tenantId) {
        return tenants.get(tenantId);
    }

    @Override
    public TenantView tenant(String name) {
        return tenant(Cluster.TENANTS.indexOf(name) + 1L);
    }

    @Override
    public KnownKey signingKey(String accessKeyId) {
        return null;
    }

    @Override
    public boolean hasKey(long tenantId, String keyName) {
        return true;
    }

    @Override
    public AutoCloseable onChange(Consumer<TenantChange> listener) {
        return () -> {};
    }

    @Override
    public int version() {
        return FormatVersion.NEWEST;
    }

    @Override
    public boolean isReplicated(int shard) {
        return !ShardNumbers.isMemoryShard(shard);
    }

    /** The same knowledge, for shards. */
    final class Lookup implements TenantLookup {
        private final Set<Long> compressingTenants;
        private final HeapAccount heap;

        Lookup(Set<Long> compressingTenants, HeapAccount heap) {
            this.compressingTenants = compressingTenants;
            this.heap = heap;
        }

        @Override
        public HeapAccount heap() {
            return heap;
        }

        @Override
        public boolean compresses(long tenantId) {
            return compressingTenants.contains(tenantId);
        }

        @Override
        public int weight(long tenantId) {
            return 1;
        }

        @Override
        public String name(long tenantId) {
            return tenants.containsKey(tenantId) ? tenant(tenantId).name() : "";
        }

        @Override
        public int clusterVersion() {
            return version();
        }

        @Override
        public long changeCount() {
            return changeCount;
        }

        @Override
        public boolean hasGroup(long tenantId, long groupId) {
            return groups.containsKey(groupId);
        }

        @Override
        public int shardOf(long tenantId, long groupId) {
            return groups.containsKey(groupId) ? groups.get(groupId).shard : -1;
        }

        @Override
        public QueueId partition(long tenantId, QueueId first, int partition) {
            return tenant(tenantId).partition(first, partition);
        }

        @Override
        public List<GroupBlueprint> groupsIn(int shard) {
            return groups.values().stream()
                    .filter(group -> group.shard == shard)
                    .map(Known::blueprint)
                    .toList();
        }

        @Override
        public boolean hasApplied(long controlIndex) {
            return controlIndex <= lastMoveId;
        }

        @Override
        public Set<Long> groupsLeaving(int shard) {
            return groups.keySet().stream()
                    .filter(id -> groups.get(id).leaves == shard)
                    .collect(Collectors.toSet());
        }
    }

    private static final class Everything implements Permissions {
        @Override
        public List<String> texts() {
            return List.of("publish:*/*", "consume:*/*", "manage:*/*");
        }

        @Override
        public boolean mayPublish(String group, String queue) {
            return true;
        }

        @Override
        public boolean mayPublishIn(String group) {
            return true;
        }

        @Override
        public boolean mayConsume(String group, String queue) {
            return true;
        }

        @Override
        public boolean mayConsumeIn(String group) {
            return true;
        }

        @Override
        public boolean mayManage(String group, String queue) {
            return true;
        }

        @Override
        public boolean mayManageKeys() {
            return true;
        }
    }
}
