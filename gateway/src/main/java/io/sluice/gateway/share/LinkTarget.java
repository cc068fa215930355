package io.sluice.gateway.share;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import org.jspecify.annotations.Nullable;

/**
 * The partition of a target queue into which a link copies one partition of another tenant's stream, with the ids and
 * the shard that commands need. Immutable.
 *
 * @param address the address of this partition, not of the whole queue
 */
record LinkTarget(QueueAddress address, int shard, long groupId, long queueId) {
    /**
     * Looks up the target of a source partition. Returns null if the target queue is deleted or not ready, or has too
     * few partitions.
     *
     * @param reader the tenant that owns the target queue
     * @param course the link's source and target
     */
    static @Nullable LinkTarget find(@Nullable TenantView reader, LinkView.Course course, int sourcePartition) {
        String name = course.target().queue();
        GroupView home = reader == null ? null : reader.group(course.target().group());
        QueueView first = home == null ? null : home.queues().get(name);
        int partition = course.aligned() ? sourcePartition : 0;
        if (reader == null
                || first == null
                || first.queueId() != course.targetId()
                || partition >= first.partitions()) {
            return null;
        }
        String address = Partitions.address(course.target().group(), partition);
        GroupView group = reader.group(address);
        QueueView queue = group == null ? null : group.queues().get(name);
        return group == null || queue == null
                ? null
                : new LinkTarget(new QueueAddress(address, name), group.shard(), group.groupId(), queue.queueId());
    }
}
