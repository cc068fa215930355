package io.sluice.queuegroups.machine.context;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.store.TenantLedger;

/**
 * What all parts of one group's machine share: the group's identity, its tenant's ledger, the limits, the clocks, and
 * the output of effects.
 *
 * @param groups all groups of the shard
 * @param partition which partition of its queues the group stores; 0 in a home group
 */
public record GroupContext(
        long tenantId,
        long groupId,
        TenantLedger ledger,
        ShardContext shard,
        StateMap<?> groups,
        IdleClock idleClock,
        int partition) {
    /**
     * Returns a copy with the partition number that the group's name implies.
     *
     * @param name {@code tenant/group}
     */
    public GroupContext withPartitionOf(String name) {
        return new GroupContext(
                tenantId,
                groupId,
                ledger,
                shard,
                groups,
                idleClock,
                Math.max(0, Partitions.numberIn(name.substring(name.indexOf('/') + 1))));
    }

    /** Returns whether this is a sibling group, which stores a further partition of its home group's queues. */
    public boolean isSibling() {
        return partition > 0;
    }

    /** Returns how many of these subscriptions count against the tenant's quota. Only those of partition 0 do. */
    public int quotaCount(int subscriptions) {
        return isSibling() ? 0 : subscriptions;
    }

    /**
     * Lets a running snapshot capture encode the group. Call it before a command for another group changes this one.
     */
    public void beforeChange() {
        groups.beforeChange(groupId);
    }

    public LastUseClock lastUseClock() {
        return new LastUseClock(shard, idleClock);
    }

    public MachineLimits limits() {
        return shard.limits();
    }

    public long nowMs() {
        return shard.nowMs();
    }

    public void emit(ClientKey to, Effect effect) {
        shard.emit(groupId, to.origin(), effect);
    }

    /** Responds to a client that its command of this type has failed. */
    public void fail(ClientKey to, CommandType type, ErrorCode code, String message) {
        emit(to, new ShardEvent.Failed(to.sender(), type, code, message));
    }

    public void fail(CommandReader command, ErrorCode code, String message) {
        fail(ClientKey.of(command), command.type(), code, message);
    }

    /**
     * Emits {@link Effect.EndedUnused} with the number of messages that are lost, when an unused queue or subscription
     * expires, or an auto-delete queue without an owner is deleted. Emits nothing if there are no messages, or before
     * {@link FormatFeature#IDLE_CLOCK}. Deletes nothing.
     *
     * @param subscription empty if the queue itself ends
     * @param clientId empty unless the subscription ends with a session
     */
    public void emitEndedUnused(String queue, String subscription, String clientId, long messages) {
        if (messages > 0 && shard.has(FormatFeature.IDLE_CLOCK)) {
            shard.emit(groupId, 0, new Effect.EndedUnused(tenantId, queue, subscription, clientId, messages));
        }
    }
}
