package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.DefinedStream;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the streams of all tenants with the queue ids of their partitions, for an offline restore or recovery. It
 * includes soft-deleted streams, and changes nothing.
 */
public final class DefinedStreams {
    private DefinedStreams() {}

    public static List<DefinedStream> of(ControlState state) {
        List<DefinedStream> streams = new ArrayList<>();
        state.tenants()
                .values()
                .forEach(tenant -> add(tenant.id(), tenant.groups().values(), streams));
        state.offboarding()
                .kept()
                .forEach((id, kept) -> add(id, kept.record().groups().values(), streams));
        state.offboarding().items().all().stream()
                .filter(item -> !item.isSubscription())
                .forEach(item -> add(item.tenantId(), item.parts(), streams));
        return streams;
    }

    private static void add(long tenantId, Collection<GroupRecord> groups, List<DefinedStream> streams) {
        Map<String, GroupRecord> byName = new HashMap<>();
        groups.forEach(group -> byName.put(group.name(), group));
        for (GroupRecord home : groups) {
            for (QueueRecord first : home.queues().values()) {
                if (!Partitions.isSibling(home.name()) && first.form() == GroupForm.STREAM) {
                    streams.add(new DefinedStream(home.id(), first.lastingId(tenantId), queueIds(home, first, byName)));
                }
            }
        }
    }

    private static Map<Integer, Long> queueIds(GroupRecord home, QueueRecord first, Map<String, GroupRecord> byName) {
        Map<Integer, Long> ids = new HashMap<>();
        for (int partition = 0; partition < Partitions.count(first.options()); partition++) {
            GroupRecord group = byName.get(Partitions.group(home.name(), partition));
            QueueRecord queue = group == null ? null : group.queues().get(first.name());
            if (queue != null) {
                ids.put(partition, queue.id());
            }
        }
        return ids;
    }
}
