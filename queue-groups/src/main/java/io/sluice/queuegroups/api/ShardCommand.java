package io.sluice.queuegroups.api;

import io.sluice.protocol.FormatFeature;
import java.nio.ByteBuffer;

/**
 * An encoded command, ready to be copied into a log entry: a fixed header and a payload. The records in the package
 * {@code command} create it.
 *
 * <p>The log stores, big-endian: {@code u32 length of all that follows, u8 type, u8 layout, u16 flags, u64 tenantId,
 * u64 groupId, u64 origin, u64 sender}, and then the payload of the type (see
 * {@link io.sluice.queuegroups.api.command.Payload}).
 *
 * <p>The payload buffers are slices of the bytes that were read from the socket, so nothing is copied until the log
 * entry is filled. Immutable: callers must not change the payload's bytes afterwards. Safe for any thread.
 *
 * @param layout the layout of the payload, which is the first {@link io.sluice.protocol.FormatVersion} in which the
 *     command may be logged
 * @param flags bits whose meaning depends on the type
 * @param tenantId the tenant that is charged for the command; 0 for the node itself
 * @param groupId the queue group; 0 if the command concerns the whole shard
 * @param origin the {@linkplain Origin#pack() packed} origin that receives the outcome
 * @param sender the number that the gateway loop gave to the producer, consumer or request; unique within the origin
 * @param head the first part of the payload
 * @param tail the rest of the payload, or an empty buffer. It refers to the published messages without copying them
 */
public record ShardCommand(
        CommandType type,
        int layout,
        int flags,
        long tenantId,
        long groupId,
        long origin,
        long sender,
        ByteBuffer head,
        ByteBuffer tail) {

    public static final int HEADER_BYTES = 40;

    /** The text with which a shard refuses a command whose layout is newer than the shard's format version. */
    public static final String TOO_NEW =
            "not all nodes of the queue group's shard can do this yet: finish their upgrade";

    /** Flag of PUBLISH, from layout 3: messages that match no subscription are rejected. */
    public static final int MANDATORY = 0x80;

    /**
     * Flag that the leader sets if the tenant is over its heap or storage limit: the command must not grow the state.
     */
    public static final int OVER_LIMIT = 0x40;

    /** Flag from layout 6: the tenant has used up its heap overdraft, so no exemption from its limit applies. */
    public static final int NO_OVERDRAFT = 0x1000;

    /**
     * Flag of FORWARD, from layout 5: the tenant stores twice its quota, so a dead letter must not be copied to several
     * queues.
     */
    public static final int FAR_OVER_LIMIT = 0x4000;

    /**
     * Flag: {@link TenantCounts} precede the payload. They count the tenant's objects in other shards, so that the
     * machine can enforce quotas across all shards.
     */
    public static final int OTHER_SHARD_COUNTS = 0x20;

    /** Flag of PUBLISH, from layout 4: each section names a session state that the sender must still own. */
    public static final int FENCED = 0x400;

    /**
     * Flag of PUBLISH and PURGE_QUEUE in a home group, from layout 4: the command concerns only partition 0, and not
     * the whole partitioned queue.
     */
    public static final int PARTITION_ZERO_ONLY = 0x800;

    /** Flag of PUBLISH, from layout 4: the command is one batch for a stream, and has a producer stamp. */
    public static final int STAMPED = 0x10;

    /** Flag of a PUBLISH with a producer stamp, from layout 5: the batch belongs to the producer's open transaction. */
    public static final int UNCOMMITTED = 0x100;

    /**
     * Flag of a PUBLISH with a producer stamp, from layout 6: the leader has added a digest of the batch, computed with
     * the tenant's storage key.
     */
    public static final int KEYED_DIGEST = 0x8000;

    /**
     * Flag of PUBLISH, from layout 6: partition 0 itself confirms the messages that it forwards to other partitions.
     */
    public static final int EARLY_CONFIRM = 0x200;

    /** Flag of PUBLISH, from layout 6: the command is one batch of a link, and moves the link's cursor. */
    public static final int LINKED = 0x4000;

    /** Flag of PUBLISH, from layout 7: the command is one batch, and raises a named producer's sequence number. */
    public static final int SEQUENCED = 0x2000;

    /** Flag of DEFINE_QUEUE and FORWARD, from layout 4: see {@link FormatFeature#LOSSLESS_REDEFINITION}. */
    public static final int LOSSLESS = 0x2000;

    /**
     * Flag of SETTLE: no client waits for the outcome, so the leader may defer logging it. The machine ignores this
     * flag.
     */
    private static final int DEFERRABLE = 1;

    /** Returns the command's size in the log, including its header. */
    public int sizeBytes() {
        return HEADER_BYTES + head.remaining() + tail.remaining();
    }

    /** Returns whether the command may be logged in a shard that has the given format version. */
    public boolean isSupportedIn(int version) {
        return layout <= version;
    }

    /** Returns the cost that fair queuing charges to the tenant: the command's size plus 64 bytes. */
    public int costBytes() {
        return sizeBytes() + 64;
    }

    /**
     * Returns a copy of this SETTLE that need not be logged at once. It may wait a few ms, and share an entry with a
     * command that must be logged.
     */
    public ShardCommand deferrable() {
        return new ShardCommand(type, layout, flags | DEFERRABLE, tenantId, groupId, origin, sender, head, tail);
    }

    /** Returns a copy of this PUBLISH with the flag {@link #MANDATORY}. */
    public ShardCommand mandatory() {
        return new ShardCommand(
                type, Math.max(layout, 3), flags | MANDATORY, tenantId, groupId, origin, sender, head, tail);
    }

    /** Returns a copy with the flag {@link #PARTITION_ZERO_ONLY}. */
    public ShardCommand forPartitionZero() {
        int since = Math.max(layout, FormatFeature.PARTITIONS.since());
        return new ShardCommand(
                type, since, flags | PARTITION_ZERO_ONLY, tenantId, groupId, origin, sender, head, tail);
    }

    /** Returns a copy of this PUBLISH with the flag {@link #EARLY_CONFIRM}. */
    public ShardCommand confirmedEarly() {
        int since = Math.max(layout, FormatFeature.EARLY_CONFIRMS.since());
        return new ShardCommand(type, since, flags | EARLY_CONFIRM, tenantId, groupId, origin, sender, head, tail);
    }

    /**
     * Returns a copy with the flag {@link #LOSSLESS} if this type has that flag in the given format version. Otherwise
     * returns this command.
     */
    public ShardCommand losslessIn(int version) {
        int since = Math.max(layout, FormatFeature.LOSSLESS_REDEFINITION.since());
        // In a PUBLISH, the same bit means SEQUENCED.
        return since <= version && type != CommandType.PUBLISH && type.supports(since, LOSSLESS)
                ? new ShardCommand(type, since, flags | LOSSLESS, tenantId, groupId, origin, sender, head, tail)
                : this;
    }

    /** Returns a copy with another sender number. */
    public ShardCommand withSender(long number) {
        return new ShardCommand(type, layout, flags, tenantId, groupId, origin, number, head, tail);
    }

    /** Returns a copy with the flag {@link #FAR_OVER_LIMIT}. */
    public ShardCommand farOverLimit() {
        int since = Math.max(layout, FormatFeature.GUARDED_CHANGES.since());
        return new ShardCommand(type, since, flags | FAR_OVER_LIMIT, tenantId, groupId, origin, sender, head, tail);
    }

    /** Returns a copy with the flag {@link #OVER_LIMIT}. */
    public ShardCommand overLimit() {
        int since = Math.max(layout, type.overLimitSince());
        return new ShardCommand(type, since, flags | OVER_LIMIT, tenantId, groupId, origin, sender, head, tail);
    }

    /** Returns a copy with the flag {@link #NO_OVERDRAFT}. */
    public ShardCommand withoutOverdraft() {
        int since = Math.max(layout, FormatFeature.HEAP_OVERDRAFT.since());
        return new ShardCommand(type, since, flags | NO_OVERDRAFT, tenantId, groupId, origin, sender, head, tail);
    }

    /** Returns a copy with the flag {@link #OTHER_SHARD_COUNTS}, and with the counts before its payload. */
    public ShardCommand withOtherShardCounts(TenantCounts counts) {
        ByteBuffer longer = ByteBuffer.allocate(TenantCounts.BYTES + head.remaining());
        counts.write(longer);
        longer.put(head.duplicate()).flip();
        int since = Math.max(layout, FormatFeature.QUOTAS_ACROSS_SHARDS.since());
        return new ShardCommand(
                type, since, flags | OTHER_SHARD_COUNTS, tenantId, groupId, origin, sender, longer, tail);
    }

    public boolean isDeferrable() {
        return type == CommandType.SETTLE && (flags & DEFERRABLE) != 0;
    }

    /** Appends the encoded command to {@code target}, which must have {@link #sizeBytes()} remaining. */
    public void writeTo(ByteBuffer target) {
        writeWithoutTailTo(target);
        target.put(tail.duplicate());
    }

    /** Appends the header and the {@link #head()} to {@code target}, but not the {@link #tail()}. */
    public void writeWithoutTailTo(ByteBuffer target) {
        target.putInt(sizeBytes() - 4);
        target.put((byte) type.wire()).put((byte) layout).putShort((short) flags);
        target.putLong(tenantId).putLong(groupId).putLong(origin).putLong(sender);
        target.put(head.duplicate());
    }
}
