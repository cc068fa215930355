package io.sluice.queuegroups.shard.memory;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import it.unimi.dsi.fastutil.longs.Long2LongOpenHashMap;

/**
 * Shares the capacity of a memory shard among tenants. Live messages may fill half of the log, and a tenant may use at
 * most as much as remains free of that half. So the tenant that stores the most is refused first.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class MemoryRoom {
    public static final String FULL = "group memory: the tenant's in-memory queue groups are full; consume messages,"
            + " use storage 'disk', or raise groups.memoryPercent";

    private final MemoryShardLog log;
    private final ShardStateMachine machine;

    /** Of groups that are moving in, by tenant. The machine charges them only when it adopts them. */
    private final Long2LongOpenHashMap arrivingBytes = new Long2LongOpenHashMap();

    public MemoryRoom(MemoryShardLog log, ShardStateMachine machine) {
        this.log = log;
        this.machine = machine;
    }

    /** @param pendingBytes of the tenant's commands that were admitted, and are not applied yet */
    public boolean admits(long tenantId, long pendingBytes) {
        long ownBytes = machine.read(now -> now.ledgers().usage(tenantId).storageBytes());
        long freeBytes = log.capacityBytes() / 2 - log.liveBytes();
        return ownBytes + pendingBytes < freeBytes && log.heldBytes() + pendingBytes < log.capacityBytes();
    }

    /** Whether the messages fit that a move or an outbox brings. Other commands of nodes always fit. */
    public boolean admits(ShardCommand command) {
        long tenantId = command.tenantId();
        if (command.type() == CommandType.IMPORT_MESSAGES) {
            return admits(tenantId, arrivingBytes.addTo(tenantId, command.sizeBytes()));
        }
        if (command.type() == CommandType.FORWARD) {
            // A group's own outbox frees as much as it brings, and must drain also when its tenant is full.
            boolean own = ForwardCommand.read(new PayloadReader(command)).fromGroupId() == command.groupId();
            return own ? log.heldBytes() < log.capacityBytes() : admits(tenantId, 0);
        }
        if (command.type() == CommandType.ADOPT_GROUP || command.type() == CommandType.FORGET_IMPORT) {
            arrivingBytes.remove(tenantId);
        }
        return true;
    }
}
