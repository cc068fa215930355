package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.shard.seal.LoggedMessages;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages from a shard's log; all such reads go through this class. It reads from disk only in the tenant's
 * slices of the {@link BodyReaders}. It yields null for a message that the log has released, because the message was
 * settled or is now stored elsewhere.
 *
 * <p>Safe for any thread.
 */
public final class StoredMessageReader {
    /** A slice reads no further entry once it has read this many bytes. */
    static final int TURN_BYTES = 64 << 10;

    private final LoggedMessages log;
    private final BodyReaders readers;

    /** Messages next to each other in the entry {@code index}. */
    public record Wanted(long tenantId, long index, int firstOrdinal, int count) {}

    public enum Mode {
        /** Counts against the tenant's allowance. */
        COUNTED,
        /** The same, but the caller's thread takes the first entries if they are in memory. */
        MEMORY_FIRST,
        /**
         * Like {@link #COUNTED}, but an entry in memory counts only as its scan. For work that reads the newest entries
         * in many small requests.
         */
        COUNTED_BY_WORK,
        /** For work that has a rate of its own, and must not make a quiet tenant heavy. */
        UNCOUNTED,
        /**
         * Like {@link #UNCOUNTED}, but a slice continues with the messages of other tenants, so that a shared entry is
         * read once.
         */
        ACROSS_TENANTS;

        private boolean counts() {
            return chargesSlices() || this == COUNTED_BY_WORK;
        }

        private boolean chargesSlices() {
            return this == COUNTED || this == MEMORY_FIRST;
        }
    }

    /** Called in the order of the wanted list, by one thread at a time; {@code at} is the position in that list. */
    public interface Receiver {
        /** Returns whether to go on. @param messages a view of the entry, or null if that was released */
        boolean take(int at, @Nullable ByteBuffer messages) throws IOException;

        /** The messages from {@code at} on are in an entry of that size. */
        default void enters(int at, int entryBytes) {}

        /** Whether these need not be read after all. */
        default boolean skips(int at) {
            return false;
        }
    }

    public StoredMessageReader(LoggedMessages log, BodyReaders readers) {
        this.log = log;
        this.readers = readers;
    }

    /** Completes on any thread. */
    public Future<Void> read(List<Wanted> wanted, Mode mode, Receiver receiver) {
        Request request = new Request(wanted, mode, receiver, Promise.promise());
        proceed(request, 0, false);
        return request.done.future();
    }

    /** Runs short work in a slice of the tenant, and charges its time. Completes on any thread. */
    public <T> Future<T> compute(long tenantId, Supplier<T> work) {
        Promise<Void> turn = Promise.promise();
        Future<T> done = turn.future().map(began -> {
            long startNs = System.nanoTime();
            T result = work.get();
            worked(tenantId, System.nanoTime() - startNs);
            return result;
        });
        inTurn(tenantId, BodyReaders.UNCOUNTED, unused -> turn.complete());
        return done;
    }

    /** Charges the time that a {@link Receiver} took. */
    public void worked(long tenantId, long workNs) {
        readers.charge(tenantId, 0, workNs);
    }

    /** For work that cannot go on without what it read. */
    public static <T> T required(@Nullable T read) throws IOException {
        if (read == null) {
            throw new IOException("the log released the messages before they were read");
        }
        return read;
    }

    @Nullable
    EntryMessages cached(long index) {
        return log.cached(index);
    }

    /** Runs work that needs whole entries in one slice of the tenant. */
    void inTurn(long tenantId, long bytes, Consumer<LoggedMessages> work) {
        readers.submit(new BodyReaders.Job(tenantId, bytes, () -> work.accept(log)));
    }

    BodyReaders threads() {
        return readers;
    }

    private record Request(List<Wanted> wanted, Mode mode, Receiver receiver, Promise<Void> done) {}

    private void proceed(Request request, int from, boolean hasTurn) {
        int next;
        try {
            next = hasTurn || request.mode == Mode.MEMORY_FIRST ? pass(request, from, hasTurn) : from;
        } catch (IOException | RuntimeException e) {
            request.done.fail(e);
            return;
        }
        if (next == request.wanted.size()) {
            request.done.complete();
        } else {
            long bytes = request.mode.chargesSlices() ? 0 : BodyReaders.UNCOUNTED;
            BodyReaders.Job job =
                    new BodyReaders.Job(request.wanted.get(next).tenantId, bytes, () -> proceed(request, next, true));
            if (hasTurn) {
                readers.goOn(job);
            } else {
                readers.submit(job);
            }
        }
    }

    /**
     * An entry in memory costs only the scan of its messages. If it counted as a read from disk, a tenant with 250
     * single messages a second would become heavy once it fell behind.
     */
    private static int overheadBytes(@Nullable EntryMessages cached) {
        return cached == null ? BodyReaders.READ_BYTES : Math.min(BodyReaders.READ_BYTES, cached.count());
    }

    /**
     * Passes on the messages that one slice reads or, outside a slice, those that are in memory. Returns the index of
     * the first requested range that is left.
     */
    private int pass(Request request, int from, boolean hasTurn) throws IOException {
        List<Wanted> all = request.wanted;
        EntryMessages entry = null;
        long index = -1;
        long readBytes = 0;
        // A slice that is charged has already paid for one read.
        long countedBytes = request.mode.chargesSlices() ? -BodyReaders.READ_BYTES : 0;
        int at = from;
        while (at < all.size()
                && (request.mode == Mode.ACROSS_TENANTS || all.get(at).tenantId == all.get(from).tenantId)) {
            Wanted next = all.get(at);
            if (request.receiver.skips(at)) {
                at++;
                continue;
            }
            if (next.index != index) {
                index = next.index;
                if (hasTurn && readBytes < TURN_BYTES) {
                    EntryMessages cached = log.cached(index);
                    entry = cached == null ? log.read(index) : cached;
                    countedBytes += overheadBytes(cached);
                    readBytes += BodyReaders.READ_BYTES + (entry == null ? 0 : entry.sizeBytes());
                } else if (hasTurn || (entry = log.cached(index)) == null) {
                    break;
                }
                request.receiver.enters(at, entry == null ? 0 : entry.sizeBytes());
            }
            ByteBuffer messages = entry == null ? null : entry.slice(next.firstOrdinal, next.count);
            countedBytes += messages == null ? 0 : messages.remaining();
            at = request.receiver.take(at, messages) ? at + 1 : all.size();
        }
        if (hasTurn && request.mode.counts() && countedBytes > 0) {
            readers.charge(all.get(from).tenantId, countedBytes, countedBytes * BodyReaders.WORK_NS_PER_BYTE);
        }
        return at;
    }
}
