package io.sluice.tenantmanager.usage;

import io.sluice.tenantmanager.control.command.RecordUsage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the {@link UsageRow}s of one hour into blocks of about 32 KiB, sorted by tenant, and decodes them.
 * {@link UsageArchive} stores each block as one entry of the control shard's Raft log.
 *
 * <p>A row is {@code flags, [tenantId, tenant], [queueId, queue], source, values}. The flag bits 1 and 2 say that the
 * parts in brackets are present; otherwise they equal those of the previous row. Each higher bit says that the value of
 * one {@link UsageStatistic} is present; otherwise it is 0. Numbers are varints: seven bits in each byte, the lowest
 * first. A text is its length and its UTF-8.
 */
final class UsageBlocks {
    /** Fits the smallest {@code log.maxEntryBytes}. A report for one tenant reads about one block for each hour. */
    private static final int BLOCK_BYTES = 32 * 1024;

    private static final int NEW_TENANT = 1;
    private static final int NEW_QUEUE = 2;
    private static final int FIRST_VALUE = 4;

    private UsageBlocks() {}

    static List<RecordUsage> encode(long hour, Collection<UsageRow> rows) {
        List<UsageRow> sorted = new ArrayList<>(rows);
        sorted.sort(Comparator.comparingLong((UsageRow row) -> row.id().tenantId())
                .thenComparingLong(row -> row.id().queueId()));
        List<RecordUsage> blocks = new ArrayList<>();
        int next = 0;
        while (next < sorted.size()) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            int first = next;
            for (; next < sorted.size() && out.size() < BLOCK_BYTES; next++) {
                write(
                        out,
                        sorted.get(next),
                        next == first ? null : sorted.get(next - 1).id());
            }
            String text = Base64.getEncoder().encodeToString(out.toByteArray());
            blocks.add(new RecordUsage(
                    hour,
                    sorted.get(first).id().tenantId(),
                    sorted.get(next - 1).id().tenantId(),
                    text,
                    0));
        }
        return blocks;
    }

    private static void write(ByteArrayOutputStream out, UsageRow row, UsageRow.@Nullable Id before) {
        UsageRow.Id id = row.id();
        int flags = NEW_TENANT | NEW_QUEUE;
        if (before != null && before.tenantId() == id.tenantId()) {
            flags = before.queueId() == id.queueId() ? 0 : NEW_QUEUE;
        }
        for (int i = 0; i < row.values().length; i++) {
            flags |= row.values()[i] == 0 ? 0 : FIRST_VALUE << i;
        }
        writeNumber(out, flags);
        if ((flags & NEW_TENANT) != 0) {
            writeName(out, id.tenantId(), row.tenant());
        }
        if ((flags & NEW_QUEUE) != 0) {
            writeName(out, id.queueId(), row.queue());
        }
        writeNumber(out, id.source());
        Arrays.stream(row.values()).filter(value -> value != 0).forEach(value -> writeNumber(out, value));
    }

    /**
     * Passes the block's rows to the {@code taker}.
     *
     * @param wantedId the id of the only tenant whose rows are wanted, or 0 for all
     */
    static void decode(RecordUsage block, long wantedId, Consumer<UsageRow> taker) {
        ByteBuffer in = ByteBuffer.wrap(Base64.getDecoder().decode(block.rows()));
        long tenantId = 0;
        long queueId = 0;
        String tenant = "";
        String queue = "";
        while (in.hasRemaining() && (wantedId == 0 || tenantId <= wantedId)) {
            long flags = readNumber(in);
            if ((flags & NEW_TENANT) != 0) {
                tenantId = readNumber(in);
                tenant = readText(in);
            }
            if ((flags & NEW_QUEUE) != 0) {
                queueId = readNumber(in);
                queue = readText(in);
            }
            long source = readNumber(in);
            long[] values = new long[UsageStatistic.ALL.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = (flags & (FIRST_VALUE << i)) == 0 ? 0 : readNumber(in);
            }
            if (wantedId == 0 || tenantId == wantedId) {
                UsageRow.Id id = new UsageRow.Id(block.hour(), tenantId, queueId, source);
                taker.accept(new UsageRow(id, tenant, queue, values));
            }
        }
    }

    private static void writeName(ByteArrayOutputStream out, long id, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        writeNumber(out, id);
        writeNumber(out, bytes.length);
        out.writeBytes(bytes);
    }

    private static String readText(ByteBuffer in) {
        byte[] bytes = new byte[(int) readNumber(in)];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static void writeNumber(ByteArrayOutputStream out, long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            out.write((int) (rest | 0x80));
        }
        out.write((int) rest);
    }

    private static long readNumber(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
