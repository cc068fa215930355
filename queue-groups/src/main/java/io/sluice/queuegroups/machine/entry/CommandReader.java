package io.sluice.queuegroups.machine.entry;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.command.PayloadReader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the commands of one log entry without copying them. The accessors describe the current command, and are
 * valid only after {@link #next} has returned true.
 *
 * <p><em>Invariants:</em> the reader never reads outside the entry, and never reads a payload outside its command.
 *
 * <p><em>Confined to:</em> one thread.
 */
public final class CommandReader {
    private final ByteBuffer entry;
    /** Whether the entry has a header with a version and a kind that this release can read. */
    private final boolean hasKnownHeader;

    private final int end;
    /** The position in the buffer at which the next command starts. */
    private int nextCommand;

    private int remainingCommands;
    private boolean damaged;
    private boolean unknownType;

    private final PayloadReader payload = new PayloadReader();
    private CommandType type = CommandType.TICK;
    private int commandStart;

    /** Creates a reader that is positioned before the first command. It never changes the position of the buffer. */
    public CommandReader(ByteBuffer entry) {
        this.entry = entry;
        int start = entry.position();
        this.end = entry.limit();
        this.hasKnownHeader = end - start >= ShardEntry.HEADER_BYTES
                && entry.get(start) == ShardEntry.VERSION
                && (entry.get(start + 1) == ShardEntry.KIND_COMMANDS || ShardEntry.isSealed(entry));
        this.damaged = !hasKnownHeader;
        this.remainingCommands = hasKnownHeader ? entry.getInt(start + 10) : 0;
        this.nextCommand = start + ShardEntry.HEADER_BYTES;
    }

    /** Returns the leader's time from the entry's header, or 0 if this release cannot read the header. */
    public long timeMs() {
        return hasKnownHeader ? entry.getLong(entry.position() + 2) : 0;
    }

    /** Moves to the next command. Returns false at the end, or if the rest cannot be read; see {@link #damaged()}. */
    public boolean next() {
        if (remainingCommands <= 0 || damaged) {
            return false;
        }
        if (end - nextCommand < ShardCommand.HEADER_BYTES) {
            damaged = true;
            return false;
        }
        int length = entry.getInt(nextCommand);
        if (length < ShardCommand.HEADER_BYTES - 4 || length > end - nextCommand - 4) {
            damaged = true;
            return false;
        }
        commandStart = nextCommand;
        nextCommand += 4 + length;
        remainingCommands--;
        return readType();
    }

    /** Sets the type of the current command. Marks the entry as damaged, and returns false, if it is not supported. */
    private boolean readType() {
        CommandType found = CommandType.find(entry.get(commandStart + 4) & 0xFF);
        if (found == null || !found.supports(layout(), flags())) {
            unknownType = true;
            damaged = true;
            return false;
        }
        type = found;
        return true;
    }

    /**
     * Describes the header, or the command type, layout or flags, that only a newer release can read, for an error
     * message. Returns null if the entry has no such part; payloads are not checked. Also returns null if the entry is
     * cut off, which the checksums of the log rule out.
     */
    public static @Nullable String describeUnsupported(ByteBuffer entry) {
        CommandReader reader = new CommandReader(entry);
        boolean more = reader.next();
        while (more) {
            more = reader.next();
        }
        return reader.unsupportedPart();
    }

    private @Nullable String unsupportedPart() {
        int start = entry.position();
        if (!damaged || end - start < ShardEntry.HEADER_BYTES) {
            return null;
        }
        if (!hasKnownHeader) {
            return "entry version " + entry.get(start) + ", kind " + entry.get(start + 1)
                    + "; this release reads version " + ShardEntry.VERSION + ", kind " + ShardEntry.KIND_COMMANDS
                    + " to " + ShardEntry.KIND_COMPRESSED;
        }
        return !unknownType
                ? null
                : "command type " + (entry.get(commandStart + 4) & 0xFF) + ", layout " + layout()
                        + (flags() == 0 ? "" : ", flags " + flags()) + ", which this release does not know";
    }

    /**
     * Returns whether reading stopped at malformed data, or at a header or command that this release does not support.
     */
    public boolean damaged() {
        return damaged;
    }

    public CommandType type() {
        return type;
    }

    private int layout() {
        return entry.get(commandStart + 5) & 0xFF;
    }

    public int flags() {
        return entry.getShort(commandStart + 6) & 0xFFFF;
    }

    public long tenantId() {
        return entry.getLong(commandStart + 8);
    }

    public long groupId() {
        return entry.getLong(commandStart + 16);
    }

    public long origin() {
        return entry.getLong(commandStart + 24);
    }

    public long sender() {
        return entry.getLong(commandStart + 32);
    }

    public ByteBuffer entry() {
        return entry;
    }

    /** Returns the payload of the current command, positioned at its first field. Every call reuses the same object. */
    public PayloadReader payload() {
        payload.set(entry, type, flags(), commandStart + ShardCommand.HEADER_BYTES, nextCommand);
        return payload;
    }

    /**
     * Returns the tenant's counts in other shards, or {@link TenantCounts#NONE} if the command has none. See
     * {@link ShardCommand#OTHER_SHARD_COUNTS}.
     */
    public TenantCounts countsInOtherShards() {
        int at = commandStart + ShardCommand.HEADER_BYTES;
        return (flags() & ShardCommand.OTHER_SHARD_COUNTS) == 0 || nextCommand - at < TenantCounts.BYTES
                ? TenantCounts.NONE
                : TenantCounts.read(entry, at);
    }

    /** Returns the position in the entry's buffer after the current command. */
    public int payloadEnd() {
        return nextCommand;
    }

    /** Returns whether the command has the flag {@link ShardCommand#LOSSLESS}. */
    public boolean isLossless() {
        return (flags() & ShardCommand.LOSSLESS) != 0;
    }
}
