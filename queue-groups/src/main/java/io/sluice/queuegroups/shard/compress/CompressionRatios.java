package io.sluice.queuegroups.shard.compress;

import io.sluice.log.api.LogStateMachine.LivePins;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Records by how much the ranges of a log are compressed. The machine counts live messages in plain bytes; this table
 * estimates their bytes on disk, which relocation and snapshots compare with the sizes of files.
 *
 * <p>The table is not replicated state, and never decides whether a segment is needed. A snapshot has it in a file of
 * its own. A log without compressed entries has an empty table, and no such file.
 *
 * <p><em>Confined to:</em> the thread that currently has access to the machine.
 */
public final class CompressionRatios {
    static final int MAX_RANGES = 8_192;

    /** The machine counts live bytes in blocks of 16 indexes. A range consists of whole blocks. */
    private static final long BLOCK_MASK = 15;

    /** A range that has this many stored bytes is not extended. */
    private static final long FULL_RANGE_BYTES = 256 << 10;

    private static final int ENCODED_SUMS_BYTES = 3 * Long.BYTES;
    private static final int ENCODED_RANGE_BYTES = 2 * Long.BYTES + 2 * ENCODED_SUMS_BYTES;

    /** The ranges that have compressed entries, by their first index. */
    private final TreeMap<Long, Range> ranges = new TreeMap<>();

    /** The sums over all entries so far. Only their differences matter. */
    private Sums sums = new Sums(0, 0, 0);

    /** The first index of the newest entry's block, and the sums before that block. */
    private long blockIndex = -1;

    private Sums sumsAtBlock = sums;

    /** @param uncompressed the part of both other sums that is stored as it is */
    private record Sums(long plain, long stored, long uncompressed) {
        static Sums read(ByteBuffer in) {
            return new Sums(in.getLong(), in.getLong(), in.getLong());
        }

        void write(ByteBuffer out) {
            out.putLong(plain).putLong(stored).putLong(uncompressed);
        }
    }

    /** Consecutive entries, with the sums before and after them. So two ranges can be joined across a gap. */
    private record Range(long first, long last, Sums before, Sums after) {
        Range through(Range later) {
            return new Range(first, later.last, before, later.after);
        }

        long storedBytes() {
            return after.stored - before.stored;
        }

        /**
         * Returns the most that these live bytes take on disk. The uncompressed part of the range counts as live first,
         * or the backlog of a tenant without compression would be relocated for the sake of its neighbours' ratio.
         *
         * @param part the share of the range's entries that have these bytes
         */
        double storedBytesOf(long liveBytes, double part) {
            long uncompressed = after.uncompressed - before.uncompressed;
            double ratio = (storedBytes() - uncompressed) / (double) (after.plain - before.plain - uncompressed);
            double liveUncompressed = Math.min((double) liveBytes, uncompressed * part);
            return liveUncompressed + (liveBytes - liveUncompressed) * Math.min(1, ratio);
        }
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    /**
     * Counts the next entry of the log.
     *
     * @param uncompressedBytes the part of the entry that is stored as it is
     */
    public void add(long index, int plainBytes, int storedBytes, int uncompressedBytes) {
        if ((index & ~BLOCK_MASK) != blockIndex) {
            blockIndex = index & ~BLOCK_MASK;
            sumsAtBlock = sums;
        }
        sums = new Sums(sums.plain + plainBytes, sums.stored + storedBytes, sums.uncompressed + uncompressedBytes);
        if (sums.plain - sumsAtBlock.plain == sums.uncompressed - sumsAtBlock.uncompressed) {
            return;
        }
        Range range = new Range(blockIndex, blockIndex | BLOCK_MASK, sumsAtBlock, sums);
        Range newest = ranges.isEmpty() ? null : ranges.lastEntry().getValue();
        if (newest != null
                && (newest.last > blockIndex
                        || (newest.last + 1 == blockIndex && newest.storedBytes() < FULL_RANGE_BYTES))) {
            range = newest.through(range);
        }
        ranges.put(range.first, range);
        if (ranges.size() > MAX_RANGES) {
            shrink();
        }
    }

    /** Removes a quarter of the ranges by joining the smallest neighbours. */
    private void shrink() {
        for (long maxBytes = FULL_RANGE_BYTES; ranges.size() > MAX_RANGES - MAX_RANGES / 4; maxBytes *= 2) {
            List<Range> all = new ArrayList<>(ranges.values());
            Range current = all.get(0);
            for (Range next : all.subList(1, all.size())) {
                if (current.through(next).storedBytes() <= maxBytes) {
                    current = current.through(next);
                    ranges.remove(next.first);
                    ranges.put(current.first, current);
                } else {
                    current = next;
                }
            }
        }
    }

    /** Returns the stored bytes for each plain byte of the live messages in these entries, from 0 to 1. */
    public double storedShare(LivePins pins, long firstIndex, long lastIndex) {
        if (ranges.isEmpty()) {
            return 1;
        }
        Map.Entry<Long, Range> before = ranges.floorEntry(firstIndex);
        long from = before != null && before.getValue().last >= firstIndex ? before.getKey() : firstIndex;
        double plainBytes = 0;
        double storedBytes = 0;
        long next = firstIndex;
        for (Range range : ranges.subMap(from, true, lastIndex, true).values()) {
            long last = Math.min(range.last, lastIndex);
            long inGap = next < range.first ? pins.liveBytes(next, range.first - 1) : 0;
            long first = Math.max(next, range.first);
            long inRange = pins.liveBytes(first, last);
            plainBytes += inGap + inRange;
            storedBytes += inGap + range.storedBytesOf(inRange, (last - first + 1.0) / (range.last - range.first + 1));
            next = last + 1;
        }
        long inRest = next <= lastIndex ? pins.liveBytes(next, lastIndex) : 0;
        return plainBytes + inRest == 0 ? 1 : (storedBytes + inRest) / (plainBytes + inRest);
    }

    /** Removes the ranges without live messages. */
    public void removeDead(LivePins pins) {
        ranges.values().removeIf(range -> pins.liveBytes(range.first, range.last) == 0);
    }

    int size() {
        return ranges.size();
    }

    /** Returns the three sums, then each range's two indexes and six sums, each an {@code i64}, and their CRC32C. */
    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(ENCODED_SUMS_BYTES + ranges.size() * ENCODED_RANGE_BYTES + Integer.BYTES);
        sums.write(out);
        for (Range range : ranges.values()) {
            out.putLong(range.first).putLong(range.last);
            range.before.write(out);
            range.after.write(out);
        }
        return out.putInt(crc(out.array())).array();
    }

    /** Returns an empty table if the bytes are damaged. Live messages then count with their plain size. */
    public static CompressionRatios decode(byte[] bytes) {
        CompressionRatios table = new CompressionRatios();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < ENCODED_SUMS_BYTES + Integer.BYTES
                || in.getInt(bytes.length - Integer.BYTES) != crc(bytes)) {
            return table;
        }
        table.sums = Sums.read(in);
        while (in.remaining() > ENCODED_RANGE_BYTES) {
            Range range = new Range(in.getLong(), in.getLong(), Sums.read(in), Sums.read(in));
            table.ranges.put(range.first, range);
        }
        return table;
    }

    private static int crc(byte[] encoded) {
        CRC32C crc = new CRC32C();
        crc.update(encoded, 0, encoded.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
