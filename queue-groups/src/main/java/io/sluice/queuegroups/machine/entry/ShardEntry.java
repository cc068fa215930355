package io.sluice.queuegroups.machine.entry;

import java.nio.ByteBuffer;

/**
 * Defines the layout of an entry in a shard's log. The header is big-endian: {@code u8 version, u8 kind, i64 leader's
 * time in ms, u32 command count}. The commands follow, encoded as {@link io.sluice.queuegroups.api.ShardCommand}
 * describes.
 */
public final class ShardEntry {
    public static final int VERSION = 1;
    /** The kind of an entry that is a plain list of commands. */
    static final int KIND_COMMANDS = 1;
    /**
     * The kind of a <em>sealed</em> entry, from format version 3 on. It is a list of commands whose message bodies are
     * encrypted, followed by a trailer that the machine does not read.
     */
    static final int KIND_SEALED = 2;
    /**
     * The kind of a compressed entry, from format version 6 on. It has another header, and wraps an entry of another
     * kind. The replica decompresses it before the machine or any reader sees it.
     */
    public static final int KIND_COMPRESSED = 3;

    public static final int HEADER_BYTES = 14;

    private ShardEntry() {}

    public static boolean isSealed(ByteBuffer entry) {
        return entry.remaining() >= HEADER_BYTES && entry.get(entry.position() + 1) == KIND_SEALED;
    }

    /** Sets the kind of an entry to sealed. The entry must begin at position 0 of the buffer. */
    public static void markSealed(ByteBuffer entry) {
        entry.put(1, (byte) KIND_SEALED);
    }
}
