package io.sluice.queuegroups.shard.read;

import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamPage.Piece;
import io.sluice.queuegroups.machine.StreamLookup;
import io.sluice.queuegroups.machine.StreamLookup.Found;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Mode;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader.Wanted;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages that a lookup has found. A stream's part ends before the first run that the log has released
 * meanwhile, or for which the time did not suffice; the reader then asks again.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
final class PageLoad implements StoredMessageReader.Receiver {
    /** After this time, only the first run of each stream is read. */
    static final int PATIENCE_MS = 200;
    /** After this time, only the very first run is read, so that the reply comes before its timeout. */
    private static final int LONGEST_MS = 1_000;

    /** At most this part of an entry may be kept in memory without being wanted. */
    private static final int SPARE_PART = 8;

    private static final int SMALL_RUNS = 8;
    private static final int SMALL_BYTES = 64 << 10;

    private final StreamLookup lookup;
    private final List<Found> runs;
    /** Numbers of the runs in the order of the log, since partitions share entries. */
    private final int[] order;

    private final @Nullable ByteBuffer[] read;
    private final LongSupplier nowMs;
    private final long beganMs;
    private boolean copies;

    PageLoad(StreamLookup lookup, LongSupplier nowMs) {
        this.lookup = lookup;
        this.runs = lookup.runs();
        this.order = IntStream.range(0, runs.size())
                .boxed()
                .sorted(Comparator.comparingLong(i -> runs.get(i).run().index()))
                .mapToInt(i -> i)
                .toArray();
        this.read = new ByteBuffer[runs.size()];
        this.nowMs = nowMs;
        this.beganMs = nowMs.getAsLong();
    }

    static Wanted wanted(StreamLookup lookup, Found found) {
        Run run = found.run();
        return new Wanted(lookup.request().tenantId(), run.index(), run.ordinal(), run.count());
    }

    /** Completes on any thread. */
    Future<StreamPage> from(StoredMessageReader reader) {
        boolean small = runs.size() <= SMALL_RUNS
                && runs.stream().mapToLong(found -> found.run().bytes()).sum() <= SMALL_BYTES;
        List<Wanted> wanted =
                Arrays.stream(order).mapToObj(i -> wanted(lookup, runs.get(i))).toList();
        return reader.read(wanted, small ? Mode.MEMORY_FIRST : Mode.COUNTED, this)
                .map(done -> page());
    }

    @Override
    public boolean skips(int at) {
        int i = order[at];
        return i > 0
                && nowMs.getAsLong() - beganMs
                        > (runs.get(i - 1).cursor() == runs.get(i).cursor() ? PATIENCE_MS : LONGEST_MS);
    }

    /** A view keeps the whole entry in memory, and the reader is charged only for its own messages. */
    @Override
    public void enters(int at, int entryBytes) {
        long index = runs.get(order[at]).run().index();
        long ownBytes = 0;
        for (int i = at; i < order.length && runs.get(order[i]).run().index() == index; i++) {
            ownBytes += runs.get(order[i]).run().bytes();
        }
        copies = ownBytes < entryBytes - entryBytes / SPARE_PART;
    }

    @Override
    public boolean take(int at, @Nullable ByteBuffer messages) {
        read[order[at]] = messages != null && copies
                ? ByteBuffer.allocate(messages.remaining()).put(messages).flip()
                : messages;
        return true;
    }

    private StreamPage page() {
        List<Part> parts = new ArrayList<>();
        int i = 0;
        for (Part part : lookup.parts()) {
            List<Piece> pieces = new ArrayList<>();
            boolean whole = true;
            for (; i < runs.size() && runs.get(i).cursor() == parts.size(); i++) {
                Run run = runs.get(i).run();
                ByteBuffer messages = read[i];
                if (messages == null) {
                    whole = false;
                } else if (whole) {
                    pieces.add(new Piece(run.position(), run.count(), run.publishedMs(), messages));
                }
            }
            parts.add(part.with(pieces));
        }
        return new StreamPage(parts);
    }
}
