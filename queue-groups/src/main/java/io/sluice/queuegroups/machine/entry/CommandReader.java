package io.sluice.queuegroups.machine.entry;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.command.PayloadReader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Walks over the commands of one log entry without copying; one view, which moves from command to command.
 *
 * <p><em>Invariants:</em> never reads outside the entry, nor a payload outside its command. <em>Confined to:</em> one
 * thread.
 */
public final class CommandReader {
    private final ByteBuffer entry;
    private final boolean known;
    private final int end;
    private int nextCommand;
    private int remainingCommands;
    private boolean damaged;
    private boolean unknownType;

    private final PayloadReader payload = new PayloadReader();
    private CommandType type = CommandType.TICK;
    private int commandStart;

    /** @param entry read by absolute positions only; never moved */
    public CommandReader(ByteBuffer entry) {
        this.entry = entry;
        int start = entry.position();
        this.end = entry.limit();
        this.known = end - start >= ShardEntry.HEADER_BYTES
                && entry.get(start) == ShardEntry.VERSION
                && (entry.get(start + 1) == ShardEntry.KIND_COMMANDS || ShardEntry.isSealed(entry));
        this.damaged = !known;
        this.remainingCommands = known ? entry.getInt(start + 10) : 0;
        this.nextCommand = start + ShardEntry.HEADER_BYTES;
    }

    /** The leader's time in ms; 0 where the entry has no header this release knows. */
    public long timeMs() {
        return known ? entry.getLong(entry.position() + 2) : 0;
    }

    /** Moves to the next command; false at the end, or where the rest cannot be read ({@link #damaged()}). */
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

    private boolean readType() {
        CommandType found = CommandType.find(entry.get(commandStart + 4) & 0xFF);
        if (found == null || !found.knows(layout(), flags())) {
            unknownType = true;
            damaged = true;
            return false;
        }
        type = found;
        return true;
    }

    /**
     * What a newer release wrote into an entry, as a message; null where it can be read to its end or is garbage, which
     * a log's checksums rule out.
     */
    public static @Nullable String newerIn(ByteBuffer entry) {
        CommandReader reader = new CommandReader(entry);
        boolean more = reader.next();
        while (more) {
            more = reader.next();
        }
        return reader.newer();
    }

    private @Nullable String newer() {
        int start = entry.position();
        if (!damaged || end - start < ShardEntry.HEADER_BYTES) {
            return null;
        }
        if (!known) {
            return "entry version " + entry.get(start) + ", kind " + entry.get(start + 1)
                    + "; this release reads version " + ShardEntry.VERSION + ", kind " + ShardEntry.KIND_COMMANDS
                    + " or " + ShardEntry.KIND_SEALED;
        }
        return !unknownType
                ? null
                : "command type " + (entry.get(commandStart + 4) & 0xFF) + ", layout " + layout()
                        + (flags() == 0 ? "" : ", flags " + flags()) + ", which this release does not know";
    }

    /** Whether reading stopped at something that is no command of this release. */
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

    /** The command's payload, from its first field on: the same view each time. */
    public PayloadReader payload() {
        payload.set(entry, type, flags(), commandStart + ShardCommand.HEADER_BYTES, nextCommand);
        return payload;
    }

    /** See {@link ShardCommand#ELSEWHERE}. */
    public TenantCounts elsewhere() {
        int at = commandStart + ShardCommand.HEADER_BYTES;
        return (flags() & ShardCommand.ELSEWHERE) == 0 || nextCommand - at < TenantCounts.BYTES
                ? TenantCounts.NONE
                : TenantCounts.read(entry, at);
    }

    public int payloadEnd() {
        return nextCommand;
    }

    /** Whether the command has the flag {@link ShardCommand#LOSSLESS}. */
    public boolean isLossless() {
        return (flags() & ShardCommand.LOSSLESS) != 0;
    }
}
