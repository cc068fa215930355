package io.sluice.tenantmanager.control.tenants;

import io.sluice.protocol.Partitions;
import java.util.List;

/** One partition of a queue, with the group that contains it. A queue without partitions has one part. */
public record QueuePart(GroupRecord group, QueueRecord queue) {
    public int number() {
        return Math.max(0, Partitions.numberIn(group.name()));
    }

    /** The {@code group/queue} that means only this part. */
    public String address() {
        return (queue.partitions() == 1 ? group.name() : Partitions.address(Partitions.home(group.name()), number()))
                + "/" + queue.name();
    }

    /** The address of one part, or else the plain name. */
    public static String addressOf(List<QueuePart> parts) {
        return parts.size() == 1
                ? parts.get(0).address()
                : Partitions.plain(parts.get(0).address());
    }
}
