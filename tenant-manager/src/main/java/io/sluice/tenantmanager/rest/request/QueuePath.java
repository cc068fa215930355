package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.Collections;
import java.util.List;

/**
 * A queue with its tenant and queue group, as the URL path of an admin API request names it.
 *
 * @param groupAddress the group's name in the path: {@code orders} for all partitions of the queue, or {@code orders~3}
 *     for one
 */
public record QueuePath(TenantRecord tenant, GroupRecord group, QueueRecord queue, String groupAddress) {
    QueuePath(TenantRecord tenant, GroupRecord group, QueueRecord queue) {
        this(tenant, group, queue, group.name());
    }

    /** Returns the partitions that the path addresses. */
    public List<QueuePart> parts() {
        return queue.partitions() == 1
                ? List.of(new QueuePart(group, queue))
                : tenant.parts(groupAddress, queue.name());
    }

    /** @throws Declined if the tenant, the group or the queue does not exist */
    public static QueuePath find(ControlState state, Request request) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = request.group(tenant);
        QueueRecord queue = group.queues().get(request.path("queue"));
        if (queue == null) {
            throw Declined.notFound("group '" + group.name() + "' has no queue '" + request.path("queue") + "'");
        }
        return new QueuePath(tenant, group, queue, request.path("group"));
    }

    /**
     * Returns an instance for a temporary queue, which a client has created and the control state does not have. Use it
     * only for reading: its {@link QueueRecord} is made up, and has no options other than queue type and alias.
     */
    public static QueuePath ofTemporary(TenantRecord tenant, GroupRecord group, LocalsPage.TemporaryQueueRow row) {
        GroupForm form = row.form().equals(GroupForm.TOPIC.label()) ? GroupForm.TOPIC : GroupForm.WORK;
        QueueOptions options = QueueOptions.DEFAULT.with(QueueOption.FORM, form).with(QueueOption.ALIAS, row.alias());
        long id = LocalQueueIds.of(group.id(), row.name());
        return new QueuePath(
                tenant,
                group,
                new QueueRecord(
                        id, row.name(), options, Collections.emptySortedMap(), /* revision= */ 0, /* ready= */ true));
    }

    /** Returns {@code GROUP/QUEUE}, the address that clients use. */
    public String address() {
        return groupAddress + "/" + queue.name();
    }
}
