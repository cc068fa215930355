package io.sluice.gateway.read;

import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.read.StreamPoll.Demand;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.StreamRead;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Begins the next read of a session that is behind, while its client processes the last response. It does so only after
 * a poll that arrived promptly and continued where the previous one ended, so few reads are wasted.
 *
 * <p><em>Invariants:</em> a session has at most one such read. It never waits for the scheduler or for memory, and
 * counts for rate limits and usage only when a poll delivers it. That poll passes the same checks as any other.
 * <em>Confined to:</em> one event loop.
 */
final class ReadAhead {
    /** A read that no poll has claimed by then is dropped. */
    static final int KEEP_MS = 500;

    private static final int PROMPT_MS = KEEP_MS / 2;
    private static final int MAX_STREAMS = 64;

    /** No client waits for this read, and larger responses cost less for each message. */
    private static final int MAX_BYTES = 2 * ReadPlan.MAX_BYTES;

    private final ReadScope scope;
    private final StreamRotation rotation;
    private @Nullable PageRead read;
    private int readMaxBytes;
    private long readCount;

    /** The hash of the poll that is expected next. It only decides whether a read is worth trying. */
    private long expectedHash;

    private long expectedUntilMs = Long.MIN_VALUE;
    private boolean steady;

    ReadAhead(ReadScope scope, StreamRotation rotation) {
        this.scope = scope;
        this.rotation = rotation;
    }

    /** Records the start of a poll, and drops the read if it was made for another poll. */
    void polled(List<PolledStream> streams, Demand demand) {
        boolean prompt = scope.nowMs() <= expectedUntilMs;
        boolean expected = (prompt || read != null) && hash(streams, demand) == expectedHash;
        steady = prompt && expected;
        expectedUntilMs = Long.MIN_VALUE;
        if (!expected) {
            drop();
        }
    }

    /** Returns a hash that ignores the order of the streams, because clients change it. */
    private static long hash(List<PolledStream> streams, Demand demand) {
        long hash = 31L * demand.minBytes() + demand.maxBytes();
        for (PolledStream stream : streams) {
            long mixed = stream.from.hashCode() * 0x9E3779B97F4A7C15L;
            hash += mixed ^ mixed >>> 32;
        }
        return hash;
    }

    /**
     * Returns the read that was begun, if it is one that this poll might have sent. Drops any other.
     *
     * @param ready the streams that the poll may read now
     */
    @Nullable
    PageRead take(Map<From, PolledStream> ready, Demand demand) {
        PageRead begun = read;
        if (begun == null
                || readMaxBytes != demand.maxBytes()
                || !begun.portions.stream().allMatch(portion -> fits(portion, ready.get(portion.from)))) {
            drop();
            return null;
        }
        read = null;
        return begun;
    }

    private static boolean fits(ReadPortion portion, @Nullable PolledStream stream) {
        return stream != null && stream.queue().equals(portion.queue);
    }

    /**
     * Records that a poll has delivered this many bytes, and may begin the next read.
     *
     * @param next the poll's streams in their state after the delivery
     */
    void delivered(List<PolledStream> next, Demand demand, long bytes) {
        if (next.stream().mapToLong(stream -> stream.part.unread().bytes()).sum() < bytes) {
            return;
        }
        expectedHash = hash(next, demand);
        expectedUntilMs = scope.nowMs() + PROMPT_MS;
        if (steady
                && scope.flow().reads.isFree()
                && FormatFeature.READS_AHEAD.isIn(scope.directory().version())) {
            begin(next, demand);
        }
    }

    private void begin(List<PolledStream> next, Demand demand) {
        List<PolledStream> ready = rotation.order(next).stream()
                .limit(MAX_STREAMS)
                .filter(stream -> stream.locate(scope) && stream.pauseMs == 0)
                .toList();
        ReadPlan plan = new ReadPlan(scope, ready, Math.min(demand.maxBytes(), MAX_BYTES));
        if (!hasRoomFor(plan) || scope.router().contention().isHigh()) {
            plan = new ReadPlan(scope, ready, Math.min(demand.maxBytes(), ReadPlan.MAX_BYTES));
        }
        if (ready.isEmpty() || plan.maxBytes() > MAX_BYTES || !hasRoomFor(plan)) {
            return;
        }
        read = new PageRead(scope, plan, demand.maxBytes(), demand.sinks().get());
        readMaxBytes = demand.maxBytes();
        read.begin(StreamRead.Kind.READ_AHEAD, 0);
        long number = ++readCount;
        scope.loop().timers().after(KEEP_MS, () -> {
            if (number == readCount) {
                drop();
            }
        });
    }

    /**
     * Returns whether twice the plan's memory is free. The second half is for the response that is being sent, and for
     * the tenant's other clients.
     */
    private boolean hasRoomFor(ReadPlan plan) {
        long bytes = 2 * PageRead.COPIES * plan.maxBytes();
        BufferAccount memory = scope.peer().memory().unsent();
        return !memory.isScarce() && !memory.lacksCapacityFor(bytes);
    }

    void drop() {
        PageRead begun = read;
        read = null;
        if (begun != null) {
            begun.close();
        }
    }
}
