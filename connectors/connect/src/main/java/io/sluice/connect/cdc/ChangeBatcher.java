package io.sluice.connect.cdc;

import io.sluice.client.SluiceException;
import io.sluice.client.Transaction;
import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.ConnectorStatus.Phase;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.Tenure;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Packs messages into transactions, each with the checkpoint behind it. When Sluice refuses a batch, it splits that
 * batch, and then waits. <em>Confined to:</em> the connector's thread.
 */
final class ChangeBatcher {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeBatcher.class);
    private static final long MIN_PAUSE_MS = 25;

    /** A refusal shows in the state once the pauses have grown to this. */
    private static final long MAX_PAUSE_MS = 1_000;

    private final Tenure tenure;
    private final ConnectorSpec spec;
    private final SourceBeat beat;
    private final List<Entry> entries = new ArrayList<>();
    private CaptureCheckpoint stored;
    private CapturePosition position;
    private Attendant attendant = waiting -> {};
    private boolean open;
    private long bytes;
    private int limit;

    /** Looks after the stream or the snapshot, after each attempt to commit. */
    interface Attendant {
        void attend(boolean waiting) throws SQLException;
    }

    /** Decides about a row that is too large. */
    interface Oversize {
        /** Returns the row's name and the remedy, or null if a newer version of the row will follow. */
        @Nullable
        String advice() throws SQLException;
    }

    private record Entry(
            Message message,
            CapturePosition after,
            boolean first,
            @Nullable Oversize oversize) {}

    ChangeBatcher(Tenure tenure, ConnectorSpec spec, CaptureCheckpoint stored) {
        this.tenure = tenure;
        this.spec = spec;
        this.beat = new SourceBeat(tenure, spec.name());
        this.stored = stored;
        this.position = stored.position();
        this.open = stored.open();
        this.limit = spec.batchSize();
    }

    /** The position after all that was added. */
    CapturePosition position() {
        return position;
    }

    long storedLsn() {
        return stored.position().wal().lsn();
    }

    /** Whether messages were added since the last {@code commit} message. */
    boolean isOpen() {
        return open;
    }

    /** Whether the first snapshot has begun, before which a reader can use no message. */
    boolean hasBegun() {
        return stored.seq() > 0 || !entries.isEmpty();
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    void attendWith(Attendant next) {
        attendant = next;
    }

    void advance(CapturePosition next) {
        position = next;
    }

    void add(Message message, CapturePosition after) throws SQLException, InterruptedException {
        append(new Entry(message, after, false, null));
    }

    void addRow(Message message, CapturePosition after, @Nullable Oversize oversize)
            throws SQLException, InterruptedException {
        append(new Entry(message, after, false, oversize));
    }

    /** Adds a message with which {@code seq} begins anew. */
    void addFirst(Message message) throws SQLException, InterruptedException {
        append(new Entry(message, position, true, null));
    }

    private void append(Entry entry) throws SQLException, InterruptedException {
        int size = MessageWriter.sizeBytes(entry.message());
        if (!entries.isEmpty() && (entries.size() == spec.batchSize() || bytes + size > spec.batchBytes())) {
            flush();
        }
        if (!spec.hasManyTables()
                && entry.message().key().equals(ChangeLayout.TRUNCATE)
                && QueueProbes.isState(tenure.client(), spec.queue())) {
            tenure.status()
                    .warn("the state queue " + spec.queue()
                            + " still has the rows of the truncated table, unless"
                            + " you have purged it: purge the queue, and run "
                            + ChangeLayout.askForSnapshot(spec.name()));
        }
        entries.add(entry);
        bytes += size;
        position = entry.after();
        open = leavesOpen(entry.message());
    }

    private static boolean leavesOpen(Message message) {
        return !ChangeLayout.COMMIT.equals(message.headers().get(ChangeLayout.OP));
    }

    /** Returns when all that was added is confirmed, and the position is stored. */
    void flush() throws SQLException, InterruptedException {
        long pauseMs = MIN_PAUSE_MS;
        boolean done = false;
        while (!done) {
            int count = Math.min(limit, entries.size());
            SluiceException refusal = commit(count);
            attendant.attend(refusal != null && pauseMs == MAX_PAUSE_MS);
            if (refusal == null) {
                limit = Math.min(spec.batchSize(), limit + 1 + limit / 2);
                pauseMs = MIN_PAUSE_MS;
                done = entries.isEmpty();
            } else if (count > 1) {
                limit = count / 2;
            } else {
                waitOrDrop(refusal, pauseMs);
                pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
            }
        }
        bytes = 0;
    }

    /** Returns null once the first entries are stored, or a refusal after which it may try again. */
    private @Nullable SluiceException commit(int count) throws SQLException, InterruptedException {
        long nextBeat = beat.next(stored.beat());
        List<Entry> batch = entries.subList(0, count);
        Transaction transaction = tenure.client().transaction();
        long seq = stored.seq();
        CaptureCheckpoint next;
        try {
            for (Entry entry : batch) {
                seq = entry.first() ? 1 : seq + 1;
                transaction.publish(
                        spec.queue(),
                        spec.hasManyTables()
                                ? entry.message().withHeader(ChangeLayout.SEQ, String.valueOf(seq))
                                : entry.message());
            }
            next = count == entries.size()
                    ? new CaptureCheckpoint(position, nextBeat, seq, open)
                    : new CaptureCheckpoint(
                            batch.get(count - 1).after(),
                            nextBeat,
                            seq,
                            leavesOpen(batch.get(count - 1).message()));
            tenure.checkpoint().commit(transaction, next.text());
            tenure.checkpoint().await();
        } catch (IllegalArgumentException e) {
            return new SluiceException(
                    ErrorCode.TOO_LARGE, e.getMessage() + " (a message can have half of gateway.maxFrameBytes)");
        } catch (SluiceException e) {
            if (!tenure.checkpoint().isHeld()) {
                throw e;
            }
            return e;
        }
        stored = next;
        batch.clear();
        tenure.status().copied(count);
        return null;
    }

    private void waitOrDrop(SluiceException refusal, long pauseMs) throws SQLException, InterruptedException {
        String reason = "Sluice: " + refusal.getMessage();
        Oversize oversize = entries.isEmpty() ? null : entries.get(0).oversize();
        // A message that alone exceeds the maxBytes of its queue is refused as QUOTA_EXCEEDED, and waits.
        if (refusal.code() == ErrorCode.TOO_LARGE && oversize != null) {
            String advice = oversize.advice();
            if (advice == null) {
                LOG.warn(
                        "{}: left out a version of {} that is too large; its current version follows",
                        spec.name(),
                        entries.remove(0).message().key());
                return;
            }
            reason += "; " + advice;
        }
        tenure.database().commit();
        if (pauseMs == MAX_PAUSE_MS) {
            tenure.status().failed(refusal.code().retryable() ? Phase.WAITING : Phase.FAILING, reason);
        }
        Thread.sleep(pauseMs);
    }
}
