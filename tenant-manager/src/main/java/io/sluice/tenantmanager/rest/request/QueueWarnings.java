package io.sluice.tenantmanager.rest.request;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import org.jspecify.annotations.Nullable;

/** Adds the warnings about the queues that an accepted request of the admin API has created or changed. */
final class QueueWarnings {
    private QueueWarnings() {}

    /** @param before the tenant before the command, or null if it is new */
    static void add(Request request, ControlCommand command, @Nullable TenantRecord before, TenantRecord after) {
        RetentionWarning.of(command, after).ifPresent(request::warn);
        NamedQueues.byGroup(command)
                .forEach(group -> group.queues().forEach(spec -> {
                    QueueRecord old = queue(before, group.name(), spec.name());
                    QueueRecord next = queue(after, group.name(), spec.name());
                    if (next != null && !next.equals(old)) {
                        String address = group.name() + "/" + next.name();
                        IneffectiveSettings.between(old, next)
                                .forEach(setting -> request.reportIgnored(setting, address));
                        BrokenClients.warnings(group.name(), old, next)
                                .forEach(text -> request.warnOfQueue(address, text));
                    }
                }));
    }

    private static @Nullable QueueRecord queue(@Nullable TenantRecord tenant, String groupName, String name) {
        GroupRecord group = tenant == null ? null : tenant.groups().get(groupName);
        return group == null ? null : group.queues().get(name);
    }
}
