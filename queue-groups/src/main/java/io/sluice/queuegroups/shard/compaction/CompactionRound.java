package io.sluice.queuegroups.shard.compaction;

import io.sluice.protocol.KafkaOrigin;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.command.DropCommand;
import io.sluice.queuegroups.machine.queue.topic.Compaction;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs one round of compaction on one stream. It first records the keys of the new messages, until its table is full.
 * Then it sweeps the stream from the start to that offset, and creates a DROP for each window of runs that has messages
 * to remove.
 *
 * <p><em>Confined to:</em> one thread at a time.
 */
public final class CompactionRound {
    private static final int MAX_FRUITLESS_READS = 3;

    /** A round that sweeps more for each new message had too small a table, so the next one must wait. */
    private static final int MAX_SWEPT_FOR_ONE = 128;

    private final long tenantId;
    private final long queueId;
    private final Compaction.Plan plan;
    private final NewestOffsets newest;
    private DropCommand.Step step;
    private boolean sweeping;
    private long position;
    private long end;

    /** The start of the first window that was left as it is. */
    private long deferredFrom = Long.MAX_VALUE;

    private boolean hasTombstones;
    private int fruitlessCount;
    private long sweptCount;

    /** What one read has led to. @param drop must be logged before the next read */
    public record Progress(@Nullable DropCommand drop, long removedCount, long readBytes, long workNs) {
        public boolean isLast() {
            return drop != null && drop.result() != null;
        }
    }

    /** @param id random @param maxBytes for its table */
    public CompactionRound(long tenantId, long queueId, Compaction.Plan plan, long id, long maxBytes) {
        this.tenantId = tenantId;
        this.queueId = queueId;
        this.plan = plan;
        this.newest = new NewestOffsets(
                (int) Math.min(plan.count(), maxBytes / NewestOffsets.KEY_BYTES), plan.cleanEnd(), id);
        this.step = new DropCommand.Step(plan.controlIndex(), id, 0);
        this.position = plan.cleanEnd();
        this.end = plan.end();
    }

    long heapBytes() {
        return newest.heapBytes();
    }

    /** Returns whether the table was too small for the keys of all new messages. */
    boolean isPartial() {
        return end < plan.end();
    }

    /** The runs to read next; null if the round must be given up. The caller holds the machine. */
    public @Nullable List<Run> next(@Nullable Compaction stream) {
        if (stream == null || !stream.accepts(step) || fruitlessCount > MAX_FRUITLESS_READS) {
            return null;
        }
        List<Run> runs = stream.window(position, end);
        if (runs.isEmpty() && !sweeping) {
            sweeping = true;
            position = 0;
            return stream.window(position, end);
        }
        return runs;
    }

    /** Completes on any thread. @param mayGrow whether the tenant has heap for more runs */
    public Future<Progress> read(List<Run> runs, StoredMessageReader reader, boolean mayGrow) {
        if (runs.isEmpty()) {
            DropCommand.Result result = new DropCommand.Result(
                    Math.min(end, deferredFrom),
                    Math.min(plan.tombstoneEnd(), deferredFrom),
                    hasTombstones,
                    deferredFrom < end || isPartial() && sweptCount > MAX_SWEPT_FOR_ONE * (end - plan.cleanEnd()));
            return Future.succeededFuture(new Progress(
                    new DropCommand(queueId, step, /* start= */ 0, /* end= */ 0, List.of(), result),
                    /* removedCount= */ 0,
                    /* readBytes= */ 0,
                    /* workNs= */ 0));
        }
        Window window = new Window(runs);
        List<StoredMessageReader.Wanted> wanted = runs.stream()
                .map(run -> new StoredMessageReader.Wanted(tenantId, run.index(), run.ordinal(), run.count()))
                .toList();
        return reader.read(wanted, StoredMessageReader.Mode.COUNTED, window).map(done -> window.progress(mayGrow));
    }

    /** One read. It may stop at any message. */
    private final class Window implements StoredMessageReader.Receiver {
        private final List<Run> runs;
        private final List<DropCommand.Kept> kept = new ArrayList<>();
        private int wholeRunCount;
        private long removedCount;
        private long readBytes;
        private long workNs;

        Window(List<Run> runs) {
            this.runs = runs;
        }

        @Override
        public boolean take(int at, @Nullable ByteBuffer messages) {
            if (messages == null) {
                // The messages were removed, or they were relocated and the next window has their new location.
                return false;
            }
            long startNs = System.nanoTime();
            position = runs.get(at).position();
            int readTo = sweeping ? sweep(messages) : note(messages);
            workNs += System.nanoTime() - startNs;
            readBytes += readTo;
            wholeRunCount += readTo == messages.limit() ? 1 : 0;
            return readTo == messages.limit();
        }

        private int note(ByteBuffer messages) {
            int at = 0;
            for (; at < messages.limit(); at += MessageFormat.sizeBytes(messages, at), position++) {
                ByteBuffer key = CompactionKey.of(messages, at);
                if (key != null && !newest.put(key, position)) {
                    end = position;
                    break;
                }
                hasTombstones |= key != null && KafkaOrigin.isTombstone(messages, at);
            }
            return at;
        }

        private int sweep(ByteBuffer messages) {
            int at = 0;
            int count = 0;
            int bytes = 0;
            for (; at < messages.limit() && kept.size() < DropCommand.MAX_KEPT; position++) {
                int sizeBytes = MessageFormat.sizeBytes(messages, at);
                sweptCount++;
                if (goes(messages, at)) {
                    keep(count, bytes);
                    count = 0;
                    bytes = 0;
                    removedCount++;
                } else {
                    count++;
                    bytes += sizeBytes;
                }
                at += sizeBytes;
            }
            keep(count, bytes);
            return at;
        }

        private boolean goes(ByteBuffer messages, int at) {
            ByteBuffer key = CompactionKey.of(messages, at);
            return key != null
                    && (position < plan.tombstoneEnd() && KafkaOrigin.isTombstone(messages, at)
                            || newest.hasNewer(key, position));
        }

        /** The last messages before the position stay. */
        private void keep(int count, int bytes) {
            if (count > 0) {
                kept.add(new DropCommand.Kept(position - count, count, bytes));
            }
        }

        Progress progress(boolean mayGrow) {
            fruitlessCount = readBytes == 0 ? fruitlessCount + 1 : 0;
            long start = runs.get(0).position();
            if (removedCount > 0 && (mayGrow || kept.size() <= wholeRunCount)) {
                DropCommand drop = new DropCommand(queueId, step, start, position, kept, null);
                step = step.next();
                return new Progress(drop, removedCount, readBytes, workNs);
            }
            deferredFrom = removedCount > 0 ? Math.min(deferredFrom, start) : deferredFrom;
            return new Progress(null, 0, readBytes, workNs);
        }
    }
}
