package io.sluice.queuegroups.machine.entry;

import it.unimi.dsi.fastutil.ints.IntArrayList;
import java.nio.ByteBuffer;

/**
 * An index of the messages of one log entry by ordinal, for code that reads stored messages from the log, as for a
 * delivery. Ordinals number the messages of all commands of the entry in order; {@link MessageArea} decides which
 * commands have messages.
 *
 * <p>Any thread may use an instance. It keeps the entry's buffer from being collected.
 */
public final class EntryMessages {
    private final ByteBuffer entry;
    /** The position in the buffer of each message, by ordinal. */
    private final int[] positions;
    /** The first ordinal of each block, followed by the number of messages. A block is the messages of one command. */
    private final int[] blockStarts;

    private final Opener opener;

    /**
     * Decrypts the bodies between two positions of the entry's buffer if necessary, or throws. Any thread may call it.
     */
    @FunctionalInterface
    public interface Opener {
        void open(int start, int end);
    }

    private EntryMessages(ByteBuffer entry, int[] positions, int[] blockStarts, Opener opener) {
        this.opener = opener;
        this.entry = entry;
        this.positions = positions;
        this.blockStarts = blockStarts;
    }

    /** Indexes an entry whose bodies are not encrypted. Throws {@link IllegalStateException} for a sealed entry. */
    public static EntryMessages of(ByteBuffer entry) {
        if (ShardEntry.isSealed(entry)) {
            throw new IllegalStateException("a sealed entry must be read through LoggedMessages");
        }
        return of(entry, (start, end) -> {});
    }

    /** Indexes any entry for a caller that reads only keys and headers. The bodies of a sealed entry stay encrypted. */
    public static EntryMessages withoutBodies(ByteBuffer entry) {
        return of(entry, (start, end) -> {});
    }

    /** Indexes an entry in one scan. The opener is called for the messages that {@link #slice} returns. */
    public static EntryMessages of(ByteBuffer entry, Opener opener) {
        IntArrayList positions = new IntArrayList();
        IntArrayList blocks = new IntArrayList();
        CommandReader reader = new CommandReader(entry);
        while (reader.next()) {
            MessageArea area = MessageArea.of(reader);
            if (area.count() == 0) {
                continue;
            }
            blocks.add(positions.size());
            int at = area.position();
            for (int i = 0; i < area.count(); i++) {
                positions.add(at);
                at += 4 + entry.getInt(at);
            }
        }
        blocks.add(positions.size());
        return new EntryMessages(entry, positions.toIntArray(), blocks.toIntArray(), opener);
    }

    /** Returns the size of the whole entry. */
    public int sizeBytes() {
        return entry.remaining();
    }

    public int count() {
        return positions.length;
    }

    /**
     * Returns consecutive messages in their wire format. The result is a read-only view of the entry if the messages
     * are contiguous there, as those of one command are. Otherwise it is a copy.
     *
     * @throws IndexOutOfBoundsException if the entry has no such messages, because of a bug or because it is the wrong
     *     entry
     */
    public ByteBuffer slice(int firstOrdinal, int count) {
        int last = firstOrdinal + count - 1;
        int blockEnd = blockEnd(firstOrdinal);
        if (last < blockEnd) {
            return view(firstOrdinal, last);
        }
        int bytes = 0;
        for (int i = firstOrdinal; i <= last; i++) {
            bytes += 4 + entry.getInt(positions[i]);
        }
        ByteBuffer copy = ByteBuffer.allocate(bytes);
        for (int first = firstOrdinal; first <= last; first = blockEnd) {
            blockEnd = Math.min(blockEnd(first), last + 1);
            copy.put(view(first, blockEnd - 1));
        }
        return copy.flip().asReadOnlyBuffer();
    }

    /**
     * Calls the opener for the messages from ordinal {@code first} to {@code last} inclusive, and returns their bytes.
     */
    private ByteBuffer view(int first, int last) {
        int start = positions[first];
        int end = positions[last] + 4 + entry.getInt(positions[last]);
        opener.open(start, end);
        return entry.slice(start, end - start).asReadOnlyBuffer();
    }

    /** Returns the ordinal after the last message of the block that contains {@code ordinal}. */
    private int blockEnd(int ordinal) {
        int low = 0;
        int high = blockStarts.length - 1;
        while (low + 1 < high) {
            int middle = (low + high) >>> 1;
            if (blockStarts[middle] <= ordinal) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return blockStarts[high];
    }
}
