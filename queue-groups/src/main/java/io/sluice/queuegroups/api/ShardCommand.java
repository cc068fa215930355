package io.sluice.queuegroups.api;

import io.sluice.protocol.FormatFeature;
import java.nio.ByteBuffer;

/**
 * One command in its log form, ready to be copied into a log entry: a fixed header and a payload.
 *
 * <p>Log form, big-endian:
 * {@code u32 length of all that follows, u8 type, u8 layout, u16 flags, u64 tenantId, u64 groupId, u64 origin,
 * u64 sender}, then the payload of the type (see {@link io.sluice.queuegroups.api.command.Payload}).
 *
 * <p>The payload buffers are slices of what was read from the socket: nothing is copied before the log entry is filled.
 * Immutable: the payload's bytes must not be altered after this is made. Safe for any thread.
 *
 * @param type what it is
 * @param layout of its payload: the {@link io.sluice.protocol.FormatVersion} from which on it may be logged
 * @param flags meaning depends on the type
 * @param tenantId whose budget it is charged to; 0 for the node itself
 * @param groupId the queue group, 0 where it concerns the whole shard
 * @param origin where its outcome goes, {@link Origin#pack() packed}
 * @param sender number the gateway loop gave to the producer, consumer or request, unique within the origin
 * @param head first part of the payload
 * @param tail rest of the payload, or an empty buffer (messages as published, without a copy)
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

    /** Why a command of a layout is refused that is not in force in the shard. */
    public static final String TOO_NEW =
            "not all nodes of the queue group's shard can do this yet: finish their upgrade";

    /** Of a PUBLISH, from layout 3 on: messages that no subscription wants are rejected. */
    public static final int MANDATORY = 0x80;

    /** The leader found the tenant over its memory or storage: the command must not make the state grow. */
    public static final int OVER_LIMIT = 0x40;

    /** From layout 6 on: the tenant has used up its overdraft of heap, so no exemption from its limit applies. */
    public static final int NO_OVERDRAFT = 0x1000;

    /** Of a FORWARD, from layout 5 on: the tenant stores twice its quota, so no dead letter may become several. */
    public static final int FAR_OVER_LIMIT = 0x4000;

    /** The payload follows {@link TenantCounts}: what the tenant has in other shards, which counts for its bounds. */
    public static final int ELSEWHERE = 0x20;

    /** Of a PUBLISH, from layout 4 on: each section names the presence that its sender must still have. */
    public static final int FENCED = 0x400;

    /** Of a PUBLISH or PURGE_QUEUE in a home group, from layout 4 on: it concerns partition 0 alone. */
    public static final int PLACED = 0x800;

    /** Of a PUBLISH, from layout 4 on: it is one batch for a stream, and has a stamp. */
    public static final int STAMPED = 0x10;

    /** Of a PUBLISH with a stamp, from layout 5 on: the batch belongs to its producer's open transaction. */
    public static final int UNCOMMITTED = 0x100;

    /** Of a PUBLISH with a stamp, from layout 6 on: the leader has added a digest under the tenant's storage key. */
    public static final int KEYED_DIGEST = 0x8000;

    /** Of a PUBLISH, from layout 6 on: partition 0 confirms the messages that it forwards. */
    public static final int EARLY_CONFIRM = 0x200;

    /** Of a DEFINE_QUEUE or a FORWARD, from layout 4 on: see {@link FormatFeature#LOSSLESS_REDEFINITION}. */
    public static final int LOSSLESS = 0x2000;

    /** Of a SETTLE: no client waits for its effect. Without meaning to the machine. */
    private static final int MAY_WAIT = 1;

    /** Bytes in the log, header included. */
    public int sizeBytes() {
        return HEADER_BYTES + head.remaining() + tail.remaining();
    }

    /** Whether every node of a shard can read it, where that format version is in force. */
    public boolean isKnownIn(int version) {
        return layout <= version;
    }

    /** What the tenant is charged for it by the fair append: its bytes and 64 more. */
    public int costBytes() {
        return sizeBytes() + 64;
    }

    /**
     * The same SETTLE, for which the log need not be written at once: it may wait some ms for commands that have to be.
     */
    public ShardCommand thatMayWait() {
        return new ShardCommand(type, layout, flags | MAY_WAIT, tenantId, groupId, origin, sender, head, tail);
    }

    /** The same PUBLISH with the flag {@link #MANDATORY}. */
    public ShardCommand mandatory() {
        return new ShardCommand(
                type, Math.max(layout, 3), flags | MANDATORY, tenantId, groupId, origin, sender, head, tail);
    }

    /** The same command with the flag {@link #PLACED}. */
    public ShardCommand placed() {
        int since = Math.max(layout, FormatFeature.PARTITIONS.since());
        return new ShardCommand(type, since, flags | PLACED, tenantId, groupId, origin, sender, head, tail);
    }

    /** The same PUBLISH with the flag {@link #EARLY_CONFIRM}. */
    public ShardCommand confirmedEarly() {
        int since = Math.max(layout, FormatFeature.EARLY_CONFIRMS.since());
        return new ShardCommand(type, since, flags | EARLY_CONFIRM, tenantId, groupId, origin, sender, head, tail);
    }

    /** The same command with the flag {@link #LOSSLESS}, if its type has that in this version. */
    public ShardCommand losslessIn(int version) {
        int since = Math.max(layout, FormatFeature.LOSSLESS_REDEFINITION.since());
        return since <= version && type.knows(since, LOSSLESS)
                ? new ShardCommand(type, since, flags | LOSSLESS, tenantId, groupId, origin, sender, head, tail)
                : this;
    }

    /** The same command under another sender's number. */
    public ShardCommand withSender(long number) {
        return new ShardCommand(type, layout, flags, tenantId, groupId, origin, number, head, tail);
    }

    /** The same command with the flag {@link #FAR_OVER_LIMIT}. */
    public ShardCommand farOverLimit() {
        int since = Math.max(layout, FormatFeature.GUARDED_CHANGES.since());
        return new ShardCommand(type, since, flags | FAR_OVER_LIMIT, tenantId, groupId, origin, sender, head, tail);
    }

    /** The same command with the flag {@link #OVER_LIMIT}. */
    public ShardCommand overLimit() {
        int since = Math.max(layout, type.overLimitSince());
        return new ShardCommand(type, since, flags | OVER_LIMIT, tenantId, groupId, origin, sender, head, tail);
    }

    /** The same command with the flag {@link #NO_OVERDRAFT}. */
    public ShardCommand withoutOverdraft() {
        int since = Math.max(layout, FormatFeature.HEAP_OVERDRAFT.since());
        return new ShardCommand(type, since, flags | NO_OVERDRAFT, tenantId, groupId, origin, sender, head, tail);
    }

    /** The same command with the flag {@link #ELSEWHERE}. */
    public ShardCommand withElsewhere(TenantCounts counts) {
        ByteBuffer longer = ByteBuffer.allocate(TenantCounts.BYTES + head.remaining());
        counts.write(longer);
        longer.put(head.duplicate()).flip();
        int since = Math.max(layout, FormatFeature.QUOTAS_ACROSS_SHARDS.since());
        return new ShardCommand(type, since, flags | ELSEWHERE, tenantId, groupId, origin, sender, longer, tail);
    }

    public boolean mayWait() {
        return type == CommandType.SETTLE && (flags & MAY_WAIT) != 0;
    }

    /** Appends the log form to {@code target}, which must have {@link #sizeBytes()} remaining. */
    public void writeTo(ByteBuffer target) {
        writeFrontTo(target);
        target.put(tail.duplicate());
    }

    /** Appends the log form up to the {@link #tail()}. */
    public void writeFrontTo(ByteBuffer target) {
        target.putInt(sizeBytes() - 4);
        target.put((byte) type.wire()).put((byte) layout).putShort((short) flags);
        target.putLong(tenantId).putLong(groupId).putLong(origin).putLong(sender);
        target.put(head.duplicate());
    }
}
