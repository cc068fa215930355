package io.sluice.tenantmanager.control.state;

import io.sluice.tenantmanager.control.command.RecordUsage;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Maps each hour to the entries of the control log that contain tenants' usage statistics for that hour. Such an entry
 * is a <em>block</em> ({@link RecordUsage}). The statistics stay in the log on disk, and this index takes only 32 bytes
 * of heap for each block.
 *
 * <p><i>Invariants:</i> an hour's array is never changed, and is sorted by log index. <i>Confined to:</i> written by
 * the apply thread alone; read by any thread.
 */
public final class UsageIndex {
    /** Whole calendar months that are kept before the current one. */
    private static final int KEPT_MONTHS = 13;

    // The offsets of a block's numbers in an hour's array. The block's log index is at offset 0.
    private static final int FIRST_TENANT = 1;
    private static final int LAST_TENANT = 2;
    private static final int BYTES = 3;
    private static final int WIDTH = 4;

    /** The approximate size of an entry without its rows. */
    private static final int ENTRY_BYTES = 256;

    private volatile ConcurrentSkipListMap<Long, long[]> hours = new ConcurrentSkipListMap<>();

    /** Returns the oldest hour whose records are retained at that time. */
    public static long firstKeptHour(long nowMs) {
        LocalDate today = LocalDate.ofInstant(Instant.ofEpochMilli(nowMs), ZoneOffset.UTC);
        return TimeUnit.DAYS.toHours(
                today.withDayOfMonth(1).minusMonths(KEPT_MONTHS).toEpochDay());
    }

    public void add(RecordUsage block, long index, long nowMs) {
        long[] before = hours.getOrDefault(block.hour(), new long[0]);
        LongStream kept = IntStream.range(0, before.length)
                .filter(at -> before[at - at % WIDTH] != block.replaces())
                .mapToLong(at -> before[at]);
        LongStream added = LongStream.of(
                index, block.firstTenantId(), block.lastTenantId(), block.rows().length() + ENTRY_BYTES);
        hours.put(block.hour(), LongStream.concat(kept, added).toArray());
        hours.headMap(firstKeptHour(nowMs)).clear();
    }

    /** The oldest hour with records; {@link Long#MAX_VALUE} without one. */
    public long firstHour() {
        return Objects.requireNonNullElse(hours.ceilingKey(0L), Long.MAX_VALUE);
    }

    /** Log indexes of the blocks that may have rows of the tenant, or of all blocks for tenant 0. */
    public long[] blocks(long hour, long tenantId) {
        long[] blocks = hours.getOrDefault(hour, new long[0]);
        return starts(blocks)
                .filter(at ->
                        tenantId == 0 || blocks[at + FIRST_TENANT] <= tenantId && tenantId <= blocks[at + LAST_TENANT])
                .mapToLong(at -> blocks[at])
                .toArray();
    }

    /** Log indexes of the blocks in {@code [firstIndex, lastIndex]}. */
    public LongStream blocksIn(long firstIndex, long lastIndex) {
        return column(0, firstIndex, lastIndex);
    }

    /** Bytes of the blocks in {@code [firstIndex, lastIndex]}. */
    public long liveBytes(long firstIndex, long lastIndex) {
        return column(BYTES, firstIndex, lastIndex).sum();
    }

    private LongStream column(int column, long firstIndex, long lastIndex) {
        return hours.values().stream()
                .filter(blocks -> blocks[0] <= lastIndex && blocks[blocks.length - WIDTH] >= firstIndex)
                .flatMapToLong(blocks -> starts(blocks)
                        .filter(at -> firstIndex <= blocks[at] && blocks[at] <= lastIndex)
                        .mapToLong(at -> blocks[at + column]));
    }

    private static IntStream starts(long[] blocks) {
        return IntStream.range(0, blocks.length / WIDTH).map(block -> block * WIDTH);
    }

    /** Returns the content for a snapshot: null while it is empty, so that earlier releases can read the snapshot. */
    @Nullable
    Map<Long, long[]> image() {
        return hours.isEmpty() ? null : new TreeMap<>(hours);
    }

    void load(@Nullable Map<Long, long[]> image) {
        hours = new ConcurrentSkipListMap<>(image == null ? Map.of() : image);
    }
}
