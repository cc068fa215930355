package io.sluice.tenantmanager.control.tenants;

import io.sluice.protocol.Partitions;
import java.util.List;

/**
 * One partition of a queue, with the queue group that stores it. Each partition is in a different group: partition 3 of
 * {@code orders/created} is in {@code orders~3}. A queue without partitions has one part.
 */
public record QueuePart(GroupRecord group, QueueRecord queue) {
    /** Returns the partition number. */
    public int number() {
        return Math.max(0, Partitions.numberIn(group.name()));
    }

    /** The {@code group/queue} that means only this part. */
    public String address() {
        return (queue.partitions() == 1 ? group.name() : Partitions.address(Partitions.home(group.name()), number()))
                + "/" + queue.name();
    }

    /** Returns the address of the part if there is only one, and otherwise that of the whole queue. */
    public static String addressOf(List<QueuePart> parts) {
        return parts.size() == 1
                ? parts.get(0).address()
                : Partitions.plain(parts.get(0).address());
    }
}
