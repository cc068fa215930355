package io.sluice.queuegroups.shard.compress;

import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.shard.compress.CompressedEntry.Block;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Compresses a finished entry before the leader appends it.
 *
 * <p><em>Invariants:</em> a compressed block has adjacent commands of one tenant, so its size reveals nothing about the
 * messages of another. The result is smaller than the entry, or it is the entry itself.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class EntryCompressor {
    private final LongPredicate compresses;
    private final Listener listener;
    private final BlockCodec codec = new BlockCodec();

    /** Receives the sizes of all commands of the tenants that have compression, also of those that stay plain. */
    @FunctionalInterface
    public interface Listener {
        void stored(long tenantId, int plainBytes, int storedBytes);
    }

    /** @param compresses selects the tenants whose commands are compressed now */
    public EntryCompressor(LongPredicate compresses, Listener listener) {
        this.compresses = compresses;
        this.listener = listener;
    }

    /** Leaves every entry as it is. */
    public static EntryCompressor off() {
        return new EntryCompressor(tenantId -> false, (tenantId, plainBytes, storedBytes) -> {});
    }

    /** Returns the entry for the log. @param entry begins at position 0 of a buffer that has an accessible array */
    public ByteBuffer compress(ByteBuffer entry) {
        Draft draft = new Draft(entry);
        CommandReader command = new CommandReader(entry);
        int start = ShardEntry.HEADER_BYTES;
        boolean more = command.next();
        while (more) {
            long tenantId = command.tenantId();
            int end;
            do {
                end = command.payloadEnd();
                more = command.next();
            } while (more && command.tenantId() == tenantId);
            if (compresses.test(tenantId)) {
                listener.stored(tenantId, end - start, draft.compress(start, end));
            }
            start = end;
        }
        return draft.finish();
    }

    /** The blocks of one entry. */
    private final class Draft {
        private final ByteBuffer entry;
        private final List<Block> blocks = new ArrayList<>();

        /** The position in the entry after the last block. */
        private int doneAt;

        Draft(ByteBuffer entry) {
            this.entry = entry;
        }

        /** Compresses a range of the entry if that saves enough. Returns the number of bytes that are stored for it. */
        int compress(int start, int end) {
            byte[] block = entry.limit() > CompressedEntry.MAX_PLAIN_BYTES
                    ? null
                    : codec.compress(entry.array(), entry.arrayOffset() + start, end - start);
            if (block == null) {
                return end - start;
            }
            addPlain(start);
            blocks.add(new Block(end - start, ByteBuffer.wrap(block)));
            doneAt = end;
            return CompressedEntry.BLOCK_HEADER_BYTES + block.length;
        }

        ByteBuffer finish() {
            if (blocks.isEmpty()) {
                return entry;
            }
            addPlain(entry.limit());
            return CompressedEntry.of(blocks);
        }

        private void addPlain(int end) {
            if (end > doneAt) {
                blocks.add(new Block(end - doneAt, entry.slice(doneAt, end - doneAt)));
            }
        }
    }
}
