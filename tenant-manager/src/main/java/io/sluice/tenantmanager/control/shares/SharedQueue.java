package io.sluice.tenantmanager.control.shares;

import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import org.jspecify.annotations.Nullable;

/**
 * Refers to the stream of an {@link Offer}, or to the target queue of a {@link Link}. The id identifies the queue. The
 * names are the last known ones, since an undelete can rename a queue. Immutable.
 *
 * @param id the queue id of partition 0
 */
public record SharedQueue(long id, String group, String queue) {
    public static SharedQueue of(QueuePart first) {
        return new SharedQueue(
                first.queue().id(), first.group().name(), first.queue().name());
    }

    public String address() {
        return group + "/" + queue;
    }

    public boolean isNamed(String otherGroup, String otherQueue) {
        return group.equals(otherGroup) && queue.equals(otherQueue);
    }

    /** Returns partition 0 of the queue, or null if the tenant or the queue is deleted. */
    public @Nullable QueuePart firstIn(@Nullable TenantRecord tenant) {
        GroupRecord home = tenant == null ? null : tenant.groups().get(group);
        QueueRecord found = home == null ? null : home.queues().get(queue);
        return home == null || found == null || found.id() != id ? null : new QueuePart(home, found);
    }
}
