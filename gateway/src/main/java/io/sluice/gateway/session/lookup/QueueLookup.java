package io.sluice.gateway.session.lookup;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Features;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the names of queue groups and queues for one session, in this node's current view of the tenant.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class QueueLookup {
    private final SessionScope scope;
    private final DurabilityNotices durabilities;

    public QueueLookup(SessionScope scope, DurabilityNotices durabilities) {
        this.scope = scope;
        this.durabilities = durabilities;
    }

    /** Returns whether the format version of all nodes supports temporary queues. */
    public static boolean allowsTemporaryQueues(Directory directory) {
        return (Features.inVersion(directory.version()) & Features.PRESENCES) != 0;
    }

    /**
     * Returns the queue at this address for reading, and notifies the client of its durability. A name without a
     * definition is taken for a temporary queue, which only its shard can check, unless the address names a partition
     * or the format version has no temporary queues.
     *
     * @throws Refusal if the queue cannot exist, or the client may not consume it
     */
    public QueueRef resolveAndNotify(String address) {
        QueueAddress parsed = QueueAddress.parse(address);
        if (parsed == null) {
            throw Refusal.of(ErrorCode.NOT_FOUND, String.valueOf(QueueAddress.problem(address)));
        }
        if (!scope.principal.permissions().mayConsume(parsed.group(), parsed.queue())) {
            String message = "API key " + scope.principal.keyName() + " may not consume " + address;
            throw Refusal.of(ErrorCode.FORBIDDEN, message);
        }
        GroupView group = group(parsed.group());
        boolean whole = Partitions.numberIn(parsed.group()) == Partitions.ALL;
        QueueView queue = group == null ? null : group.queues().get(parsed.queue());
        if (group == null || queue == null && !(whole && QueueLookup.allowsTemporaryQueues(scope.loop.directory()))) {
            throw Refusal.of(
                    ErrorCode.NOT_FOUND, "there is no queue " + address + QueueRef.partitionRemedy(parsed.group()));
        }
        durabilities.notifyOf(group);
        return new QueueRef(
                group.name(),
                parsed.queue(),
                group.shard(),
                group.groupId(),
                queue == null ? LocalQueueIds.of(group.groupId(), parsed.queue()) : queue.queueId(),
                whole);
    }

    /** Returns the group or the partition of a group with this name; null if it or the tenant does not exist. */
    public @Nullable GroupView group(String name) {
        TenantView view = scope.tenant();
        return view == null ? null : view.group(name);
    }

    /**
     * Like {@link #group}, but returns null for the address of a partition, even of partition 0. Exchanges, policies
     * and session states belong to no partition.
     */
    public @Nullable GroupView homeGroup(String name) {
        return Partitions.numberIn(name) == Partitions.ALL ? group(name) : null;
    }
}
