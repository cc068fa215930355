package io.sluice.gateway.shards;

import io.sluice.protocol.LocalQueueIds;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import it.unimi.dsi.fastutil.longs.Long2ObjectLinkedOpenHashMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One event loop's cache of which shard stores each queue group that its clients use or have used. It updates these
 * {@link Route}s when the tenant directory, this node's copy of the cluster's metadata, changes.
 *
 * <p>A route outlives sessions, because the last commands of an ended session may still have to reach the group.
 * <em>Confined to:</em> one event loop.
 */
public final class Routes {
    private final Directory directory;
    private final RetransmissionQueue retransmissions;
    private final Long2ObjectLinkedOpenHashMap<Route> byGroup = new Long2ObjectLinkedOpenHashMap<>();

    Routes(Directory directory, RetransmissionQueue retransmissions) {
        this.directory = directory;
        this.retransmissions = retransmissions;
    }

    /**
     * Returns the group's route, and creates it if needed.
     *
     * @param shard the shard for a new route; an existing route keeps its own
     */
    public Route of(long tenantId, String group, long groupId, int shard) {
        return byGroup.computeIfAbsent(groupId, id -> new Route(tenantId, group, id, shard));
    }

    /** Returns the route to the group with this id, or null if the tenant has no such group. */
    public @Nullable Route find(long tenantId, long groupId) {
        Route known = byGroup.get(groupId);
        if (known != null) {
            return known.tenantId == tenantId ? known : null;
        }
        TenantView view = directory.tenant(tenantId);
        for (GroupView group :
                view == null ? List.<GroupView>of() : view.groups().values()) {
            if (group.groupId() == groupId) {
                return of(tenantId, group.name(), groupId, group.shard());
            }
        }
        return null;
    }

    /**
     * Returns the name of a queue. Returns null if the group or the queue no longer exists, and an empty text for a
     * temporary queue.
     */
    public @Nullable String queueName(Route route, long queueId) {
        TenantView view = directory.tenant(route.tenantId);
        GroupView group = view == null ? null : view.groups().get(route.group);
        return group == null || group.groupId() != route.groupId
                ? null
                : LocalQueueIds.isLocal(queueId) ? "" : route.queueName(queueId, group);
    }

    /**
     * Updates a tenant's routes, and removes those of deleted groups. If a group has moved, its commands without a
     * response are retransmitted to the new shard.
     */
    void changed(TenantChange change) {
        boolean deleted = change instanceof TenantChange.Deleted;
        TenantView view = deleted ? null : directory.tenant(change.tenantId());
        List<Route> moved = new ArrayList<>();
        for (Route route : List.copyOf(byGroup.values())) {
            if (route.tenantId == change.tenantId()) {
                GroupView group = view == null ? null : view.groups().get(route.group);
                if (group == null || group.groupId() != route.groupId) {
                    byGroup.remove(route.groupId);
                } else if (route.moveTo(group.shard())) {
                    moved.add(route);
                }
            }
        }
        moved.forEach(route -> retransmissions.moved(route.groupId));
    }
}
