package io.sluice.connect.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceException;
import io.sluice.connect.run.ConnectorStatus.Phase;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to copy a stream. It checks both ends against the stored position, and then commits one batch after
 * another. At each {@code pollMs} it looks at both ends again. <em>Confined to:</em> the thread of its task.
 */
final class StreamCopier {
    private static final Logger LOG = LoggerFactory.getLogger(StreamCopier.class);
    private static final int MAX_BATCH_COUNT = 1_000;
    private static final int MAX_BATCH_BYTES = 512 << 10;
    private static final long ROOM_WAIT_MS = 20;

    private final MirrorRun run;
    private final StreamTask task;
    private final SourceStream source;
    private final TargetStream target;
    private final StreamWriter writer;
    private final List<PartitionReader> readers = new ArrayList<>();
    private final Semaphore arrivals = new Semaphore(0);
    private final PartitionLags lags;
    private StreamPosition position;
    private HeadStart headStart;

    /** The source and the position at the last look. */
    private StreamInfo seen;

    private StreamPosition seenPosition;
    private long seenMs = System.currentTimeMillis();

    /** The source when it first had more partitions than the position; null while it has none more. */
    private @Nullable StreamInfo grown;

    private int batchCount = MAX_BATCH_COUNT;
    private int turn;
    private boolean hasCopied;
    private long caughtUpMs;

    StreamCopier(MirrorRun run, StreamTask task, TargetStream target, StreamWriter writer) throws InterruptedException {
        this.run = run;
        this.task = task;
        this.source = new SourceStream(run.source(), run.mirror().sourceApi(), target.name());
        this.target = target;
        this.writer = writer;
        this.position = begin(run, source, target, writer);
        this.seenPosition = position;
        this.seen = source.describe(position);
        this.headStart = new HeadStart(seen, seen);
        this.lags = new PartitionLags(task.behindSinceMs());
    }

    private static StreamPosition begin(MirrorRun run, SourceStream source, TargetStream target, StreamWriter writer)
            throws InterruptedException {
        StreamPosition stored = writer.stored();
        boolean exists = target.api().describe(target.name()) != null;
        StreamInfo info = exists && stored != null ? source.describe(stored) : source.describe();
        if (!exists) {
            if (stored != null) {
                writer.store(null);
                run.status().warn(source.api().address(source.name()) + " is copied again, since its copy was deleted");
            }
            target.create(info);
        } else if (stored != null) {
            target.require(info, stored, stored);
            return stored;
        }
        StreamPosition start = StreamPosition.start(info);
        target.require(info, start, start);
        target.grow(info, start.count());
        writer.store(start);
        return start;
    }

    /** Ends only by an exception. */
    void copy() throws InterruptedException {
        task.report(position.lagCount(seen), Long.MAX_VALUE, false);
        requireContinuity();
        headStart = HeadStart.measure(source, position, seen);
        long omittedCount = headStart.omittedCount(position);
        if (omittedCount > 0) {
            LOG.warn(
                    "{} is copied without its oldest {} offsets, which its retention is about to remove",
                    source.api().address(source.name()),
                    omittedCount);
        }
        try {
            openReaders();
            long lookAtNs = System.nanoTime();
            while (!Thread.interrupted()) {
                if (System.nanoTime() - lookAtNs >= 0) {
                    look();
                    lookAtNs = System.nanoTime()
                            + TimeUnit.MILLISECONDS.toNanos(run.settings().pollMs());
                }
                arrivals.drainPermits();
                boolean awaitsRoom = replaceSpentReader();
                report();
                if (!copyBatch()) {
                    long waitNs =
                            awaitsRoom ? TimeUnit.MILLISECONDS.toNanos(ROOM_WAIT_MS) : lookAtNs - System.nanoTime();
                    var unused = arrivals.tryAcquire(waitNs, TimeUnit.NANOSECONDS);
                }
            }
            throw new InterruptedException();
        } catch (InterruptedException e) {
            // With the flag set, closing waits for no response.
            Thread.currentThread().interrupt();
            throw e;
        } finally {
            readers.forEach(PartitionReader::close);
        }
    }

    /** The one place where the position passes over lost messages, and only with a person's consent. */
    private void requireContinuity() throws InterruptedException {
        SourceStream.Break found = source.findBreak(position, seen);
        if (found != null) {
            requireConsent(found.cause(), position.token(), "To continue with the messages that the source has");
            store(found.remedy());
        }
    }

    private void requireConsent(String cause, String token, String effect) {
        String entry = source.name() + "@" + token;
        if (!run.settings().accepted().contains(entry)) {
            throw new ConnectorProblem(cause + ". " + effect + ", restart the mirror with `accept: [" + entry + "]`");
        }
        run.status().warn(source.api().address(source.name()) + " continues, although " + cause);
    }

    private void store(StreamPosition next) throws InterruptedException {
        writer.store(next);
        position = next;
    }

    private void openReaders() {
        while (readers.size() < position.count()) {
            readers.add(open(readers.size()));
        }
    }

    private PartitionReader open(int partition) {
        return new PartitionReader(
                source.probe(partition), headStart.offset(partition, position.of(partition)), run.budget(), arrivals);
    }

    /** Replaces at most one, so that they do not exceed the budget together again. Returns whether any was spent. */
    private boolean replaceSpentReader() {
        boolean isBlocked = isBlocked();
        for (int step = 0; step < (isBlocked ? 1 : readers.size()); step++) {
            int partition = isBlocked ? task.refusedPartition() : (turn + step) % readers.size();
            if (readers.get(partition).isSpent()) {
                if (isBlocked) {
                    // No other partition is copied meanwhile, so their messages would fill the budget for ever.
                    readers.forEach(PartitionReader::dropMessages);
                }
                if (run.budget().hasRoom()) {
                    readers.get(partition).close();
                    readers.set(partition, open(partition));
                }
                return true;
            }
        }
        return false;
    }

    private void report() {
        long lagCount = position.lagCount(seen);
        long oldestMs = lags.update(position, seen, seenMs, readers);
        boolean atTheEnd = lagCount == 0 && oldestMs == Long.MAX_VALUE;
        caughtUpMs = atTheEnd ? System.currentTimeMillis() : caughtUpMs;
        task.report(lagCount, oldestMs, hasCopied || atTheEnd || task.state().phase() == Phase.STARTING);
    }

    /** Finds what no delivery shows: lost or aborted messages at the end, further partitions, and a changed target. */
    private void look() throws InterruptedException {
        StreamInfo before = seen;
        seenMs = System.currentTimeMillis();
        seen = source.describe(position);
        StreamInfo copy = target.require(seen, seenPosition, position);
        run.mirror().known().noteRetention(run.status(), target.name(), copy.tighterOption(seen));
        for (int partition = 0; partition < position.count(); partition++) {
            PartitionPosition at = position.of(partition);
            StreamInfo.Range range = seen.range(partition);
            boolean isQuiet = partition < seenPosition.count()
                    && at.equals(seenPosition.of(partition))
                    && readers.get(partition).isEmpty();
            if (range.next() < at.next() || (isQuiet && at.isPassedBy(range))) {
                throw changed();
            } else if (isQuiet
                    && before.range(partition).stable() > at.next()
                    && source.hasOnlyAborted(partition, position, range)) {
                store(position.with(partition, at.skipTo(range.stable())));
            }
        }
        seenPosition = position;
        followGrowth();
    }

    /** The next attempt begins with {@link #requireContinuity}, which names the cause. */
    private static SluiceException changed() {
        return new SluiceException(
                ErrorCode.UNAVAILABLE, "the source has lost messages, so the mirror checks its position");
    }

    /** A key that has moved to a new partition must not overtake its earlier messages, so new partitions wait. */
    private void followGrowth() throws InterruptedException {
        StreamInfo ends = Objects.requireNonNullElse(grown, seen);
        if (ends.partitions().size() == position.count()) {
            return;
        }
        grown = ends;
        if (IntStream.range(0, position.count())
                .allMatch(index -> position.of(index).neededFrom(seen.range(index))
                        >= ends.range(index).next())) {
            target.require(seen, position, position);
            target.grow(seen, ends.partitions().size());
            store(position.grownTo(ends.partitions().size()));
            grown = null;
            openReaders();
        }
    }

    /** Returns whether there was anything to copy. */
    private boolean copyBatch() throws InterruptedException {
        List<StreamWriter.Part> parts = withoutLosses(gather());
        if (parts.isEmpty()) {
            return false;
        }
        if (parts.stream().anyMatch(part -> position.of(part.partition()).writtenCount() == 0)) {
            // In a loop of mirrors, the target has this message already.
            target.require(seen, seenPosition, position);
        }
        StreamPosition next = position;
        int count = 0;
        for (StreamWriter.Part part : parts) {
            next = next.with(
                    part.partition(),
                    next.of(part.partition()).after(part.last(), part.messages().size()));
            count += part.messages().size();
        }
        try {
            writer.write(parts, next);
            position = next;
            run.status().countCopied(count);
        } catch (SluiceException e) {
            if (count > 1 && (e.code() == ErrorCode.TOO_LARGE || e.code() == ErrorCode.QUOTA_EXCEEDED)) {
                batchCount = count / 2;
                return true;
            }
            skipIfAccepted(parts.get(0), e);
        }
        parts.forEach(part -> readers.get(part.partition())
                .release(position.of(part.partition()).next()));
        task.refused(-1);
        hasCopied = true;
        batchCount = Math.min(MAX_BATCH_COUNT, 2 * batchCount);
        turn = (parts.get(parts.size() - 1).partition() + 1) % readers.size();
        return true;
    }

    private void skipIfAccepted(StreamWriter.Part part, SluiceException refusal) throws InterruptedException {
        if (refusal.code() != ErrorCode.TOO_LARGE) {
            throw refusal;
        }
        task.refused(part.partition());
        long offset = part.last().offset();
        requireConsent(
                "the message at offset " + offset + " of partition " + part.partition() + " is too large ("
                        + refusal.reason() + ")",
                part.partition() + "." + offset + "." + part.last().timestampMs(),
                "Raise the target's limit. Or, to leave the message out");
        store(position.with(part.partition(), position.of(part.partition()).after(part.last(), 0)));
    }

    /** Whether a message that was too large must be copied or left out before any other. */
    private boolean isBlocked() {
        int refused = task.refusedPartition();
        return refused >= 0
                && refused < readers.size()
                && position.of(refused).next() < seen.range(refused).stable();
    }

    /** Takes what has arrived, from the partitions in turn. */
    private List<StreamWriter.Part> gather() {
        int refused = task.refusedPartition();
        boolean isBlocked = isBlocked();
        List<StreamWriter.Part> parts = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        for (int step = 0; step < (isBlocked ? 1 : readers.size()); step++) {
            int partition = isBlocked ? refused : (turn + step) % readers.size();
            List<Delivery> messages = readers.get(partition)
                    .peek(position.of(partition).next(), batchCount - count, MAX_BATCH_BYTES - bytes);
            if (!messages.isEmpty()) {
                parts.add(new StreamWriter.Part(partition, messages));
                count += messages.size();
                bytes += messages.stream().mapToLong(Delivery::sizeBytes).sum();
            }
        }
        return parts;
    }

    /**
     * Ends the batch before the first gap that retention or a purge may have left. A gap within the retained range is
     * from compaction or an aborted transaction.
     */
    private List<StreamWriter.Part> withoutLosses(List<StreamWriter.Part> parts) {
        StreamInfo now = null;
        List<StreamWriter.Part> kept = new ArrayList<>();
        for (StreamWriter.Part part : parts) {
            PartitionPosition at = position.of(part.partition());
            long next = Math.max(at.next(), at.beginBy());
            for (int index = 0; index < part.messages().size(); index++) {
                long offset = part.messages().get(index).offset();
                if (offset > next) {
                    now = now == null ? source.describe(position) : now;
                    if (now.range(part.partition()).first() > next) {
                        return before(kept, part, index);
                    }
                    warnOfExpiredTombstones(now, part.partition());
                }
                next = offset + 1;
            }
            kept.add(part);
        }
        return kept;
    }

    private static List<StreamWriter.Part> before(List<StreamWriter.Part> kept, StreamWriter.Part part, int index) {
        if (index > 0) {
            kept.add(new StreamWriter.Part(part.partition(), part.messages().subList(0, index)));
        } else if (kept.isEmpty()) {
            throw changed();
        }
        return kept;
    }

    private void warnOfExpiredTombstones(StreamInfo info, int partition) {
        PartitionPosition at = position.of(partition);
        long awayMs = System.currentTimeMillis() - Math.max(caughtUpMs, Math.max(position.startedMs(), at.timeMs()));
        JsonNode options = info.definition();
        if (at.writtenCount() > 0
                && options.path("compact").asBoolean()
                && awayMs > options.path("tombstoneMs").asLong(Long.MAX_VALUE)) {
            run.status()
                    .warn("the copy of " + source.api().address(source.name())
                            + " may still have deleted message keys, since the"
                            + " mirror was behind for longer than tombstoneMs");
        }
    }
}
