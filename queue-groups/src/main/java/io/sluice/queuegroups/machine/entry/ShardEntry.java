package io.sluice.queuegroups.machine.entry;

import java.nio.ByteBuffer;

/**
 * The form of a shard's log entry, big-endian: {@code u8 version, u8 kind, i64 leader's time in ms, u32 command count},
 * then the commands in their log form (see {@link io.sluice.queuegroups.api.ShardCommand}).
 */
public final class ShardEntry {
    static final int VERSION = 1;
    /** A list of commands. */
    static final int KIND_COMMANDS = 1;
    /** From format 3 on: the same with encrypted bodies, and a trailer that the machine does not read. */
    static final int KIND_SEALED = 2;

    public static final int HEADER_BYTES = 14;

    private ShardEntry() {}

    public static boolean isSealed(ByteBuffer entry) {
        return entry.remaining() >= HEADER_BYTES && entry.get(entry.position() + 1) == KIND_SEALED;
    }

    /** @param entry begins at 0 */
    public static void markSealed(ByteBuffer entry) {
        entry.put(1, (byte) KIND_SEALED);
    }
}
