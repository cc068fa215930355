package io.sluice.gateway.share;

import io.sluice.gateway.spi.BatchThrottle;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.session.AdapterAppender;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.LinkCursor;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Copies one partition of another tenant's stream, the <em>source</em>, into the <em>target</em> queue of a link. The
 * <em>cursor</em> is the source offset at which copying continues, and is stored in the target's queue group. A
 * <em>step</em> advances the cursor atomically with the batch that it appends, and only if the cursor has the expected
 * value. So no message is copied twice.
 *
 * <p>This class loads the cursor, gets the messages from that offset on from a poll of its {@link LinkSession}, and
 * appends them in batches. If the target refuses a batch because of its messages, the batch is halved. After any other
 * failure, it drops its messages, backs off, and loads the cursor again.
 *
 * <p><em>Invariants:</em> at most one step is in flight. Between the stored cursor and {@link #position}, the source
 * has no message that the link must still copy. <em>Confined to:</em> one event loop.
 */
final class LinkPartition implements AdapterAppender.Appended {
    /** How often the stored cursor is advanced while the filter excludes all messages that are read. */
    private static final long MOVE_EVERY_MS = 5_000;

    private static final long MIN_PAUSE_MS = 50;
    private static final long MAX_PAUSE_MS = 5_000;
    private static final int MAX_BATCH_COUNT = 1 << 16;
    private static final String SOURCE_UNAVAILABLE = "the source does not respond: the link continues when it does";

    private enum Phase {
        /** The partition backs off, loads its cursor, or waits for attachments or the outcome of a step. */
        BUSY,
        /** The partition can take part in the next poll. */
        READABLE,
        /** The partition waits for the result of a poll. */
        POLLED,
        /** The partition has messages, and waits until publish credit and rate limits allow a batch. */
        SENDABLE
    }

    private final int number;

    private final StallClock stall;
    private final LinkSession session;
    private final LinkView.SourcePartition source;
    private Phase phase = Phase.BUSY;
    private @Nullable LinkCursor cursor;
    /** The source offset of the next message to copy. */
    private long position;

    /**
     * The number of offsets between the stored cursor and the position that the link could not copy, because retention
     * had removed them or the offer does not include them.
     */
    private long missed;

    private long endOffset;
    private long lookedMs;
    private long movedMs;
    private LinkPage.@Nullable Portion buffered;
    private BatchThrottle.Claim claim = new BatchThrottle.Claim();
    private @Nullable LinkStep sent;
    private int sentCount;
    private int maxCount = MAX_BATCH_COUNT;
    private long pauseMs;

    /**
     * The size limit of the next read. After buffered messages were dropped, it restarts at one message, and grows with
     * each read.
     */
    private long readBytes = Integer.MAX_VALUE;

    /** The offset of the message that the target has refused in a batch of its own, or 0. */
    private long refusedOffset;

    LinkPartition(LinkSession session, int number, LinkView.SourcePartition source, StallClock stall) {
        this.session = session;
        this.number = number;
        this.source = source;
        this.stall = stall;
        this.movedMs = session.nowMs();
    }

    /** Loads the stored cursor, and then makes the partition readable. */
    void load() {
        LinkTarget target = session.target(number);
        if (target == null) {
            // A partition without a target has no cursor either. It is stalled only once it has messages.
            loaded(cursor == null ? LinkCursor.NONE : cursor);
        } else {
            session.onLoop(
                    session.cursorOf(target, number),
                    this::loaded,
                    cause -> pause("the target queue does not respond: the link continues when it does"));
        }
    }

    private void loaded(LinkCursor stored) {
        if (cursor == null || cursor.next() != stored.next()) {
            position = stored.next() == 0 ? source.start() : stored.next();
            missed = 0;
            refusedOffset = 0;
            skipTo(source.floor());
        }
        cursor = stored;
        phase = Phase.READABLE;
        session.proceedSoon();
    }

    private void skipTo(long offset) {
        missed += Math.max(0, offset - position);
        position = Math.max(position, offset);
    }

    boolean isReadable() {
        return phase == Phase.READABLE;
    }

    /** Returns the number of the source's offsets that are neither copied nor buffered. */
    long unreadCount() {
        return Math.max(0, endOffset - (buffered == null ? position : buffered.offsetAfter(buffered.count())));
    }

    boolean isCopying() {
        return buffered != null;
    }

    /** Marks the partition as being polled, and returns its part of the poll request. */
    StreamReader.From poll(int pageBytes) {
        phase = Phase.POLLED;
        return new StreamReader.From(
                session.source(number), source.queueId(), position, (int) Math.min(readBytes, pageBytes));
    }

    void polled(StreamReader.OffsetInfo place, @Nullable LinkPage page) {
        phase = Phase.READABLE;
        if (place.status() != StreamReader.Status.OK && place.status() != StreamReader.Status.OUT_OF_RANGE) {
            pause(SOURCE_UNAVAILABLE);
            return;
        } else if (position > place.endOffset()) {
            pause("the source has lost messages that the link has passed: remove the link, and accept the offer again");
            return;
        }
        endOffset = place.stableOffset();
        lookedMs = session.wallMs();
        long before = position;
        LinkPage.Portion read = page == null ? null : page.of(source.queueId());
        if (read != null) {
            position = read.offsetAfter(0);
            readBytes = Math.max(readBytes, 2L * read.readBytes());
        } else if (place.status() == StreamReader.Status.OK) {
            // Compaction and aborted transactions leave offsets without a message.
            position = Math.max(position, place.offset());
        } else {
            skipTo(place.firstOffset());
        }
        if (read != null && read.count() > 0) {
            buffer(read);
            attach(read);
        } else {
            passedWithoutMessages(position > before);
        }
    }

    private void attach(LinkPage.Portion read) {
        Future<?> attached = session.attach(read.next(read.count()));
        phase = attached.succeeded() ? Phase.SENDABLE : Phase.BUSY;
        if (phase == Phase.BUSY) {
            session.onLoop(
                    attached,
                    done -> {
                        phase = Phase.SENDABLE;
                        session.proceedSoon();
                    },
                    cause -> pause("the schema of a message cannot be copied: "
                            + (cause instanceof Refusal refusal ? refusal.reason : "see the node's log")));
        }
    }

    private void passedWithoutMessages(boolean advanced) {
        if (advanced || position >= endOffset) {
            progressed();
        } else if (session.isSourcePaused()) {
            stall.failed("the source stream is paused: the link continues when its owner resumes it");
        }
        long stored = Objects.requireNonNull(cursor).next();
        boolean due = missed > 0 || session.nowMs() - movedMs >= MOVE_EVERY_MS;
        LinkTarget target = due && position > (stored == 0 ? source.start() : stored) ? session.target(number) : null;
        if (target != null) {
            LinkStep step = begin(target, position, 0);
            session.onLoop(session.move(target, step), moved -> storedWithoutOffset(), cause -> pause(null));
        }
    }

    private LinkStep begin(LinkTarget target, long next, int count) {
        LinkView link = session.link;
        long expected = Objects.requireNonNull(cursor).next();
        LinkStep step = new LinkStep(link.id(), link.slot(), target.queueId(), number, expected, next, missed);
        sent = step;
        sentCount = count;
        phase = Phase.BUSY;
        return step;
    }

    /**
     * Appends the next batch if there is one, and if publish credit and rate limits allow it. Returns whether it did.
     */
    boolean trySend(AdapterAppender appender) {
        LinkPage.Portion messages = buffered;
        if (phase != Phase.SENDABLE || messages == null) {
            return false;
        }
        LinkTarget target = session.target(number);
        if (target == null) {
            pause(session.missingTarget(number));
            return false;
        }
        ClientConnection.BatchLimit room = session.batchLimit(target);
        int count = messages.countWithin(Math.min(maxCount, room.count()), room.bytes());
        ByteBuffer batch = messages.next(count);
        // The call may fail to open a producer, and so pause this partition.
        if (!appender.isReady(target.address(), claim, count, batch.remaining()) || phase != Phase.SENDABLE) {
            return false;
        }
        claim = new BatchThrottle.Claim();
        appender.append(target.address(), begin(target, messages.offsetAfter(count), count), count, batch, this);
        return true;
    }

    @Override
    public void stored(long firstOffset) {
        storedWithoutOffset();
    }

    @Override
    public void storedWithoutOffset() {
        LinkStep step = Objects.requireNonNull(sent);
        LinkCursor before = Objects.requireNonNull(cursor);
        cursor = new LinkCursor(
                step.next(), before.missed() + step.missed(), step.missed() > 0 ? session.wallMs() : before.missedMs());
        if (step.missed() > 0) {
            session.reportGap(step.missed());
        }
        position = step.next();
        missed = 0;
        movedMs = session.nowMs();
        progressed();
        if (buffered != null) {
            buffered.remove(sentCount);
            maxCount = Math.min(MAX_BATCH_COUNT, 2 * maxCount);
            if (buffered.count() == 0) {
                buffer(null);
            }
        }
        phase = buffered == null ? Phase.READABLE : Phase.SENDABLE;
        session.proceedSoon();
    }

    private void progressed() {
        stall.progressed(session.nowMs());
        pauseMs = 0;
        refusedOffset = 0;
    }

    /**
     * Handles the refusal of a batch. If its messages may be the cause, the batch is halved until the message at fault
     * is alone. Otherwise the partition backs off.
     */
    @Override
    public void refused(Refusal refusal) {
        boolean ofMessages = switch (refusal.code) {
            case UNAVAILABLE, INTERNAL, CONFLICT, NOT_FOUND -> false;
            default -> true;
        };
        maxCount = ofMessages ? Math.max(1, sentCount / 2) : maxCount;
        if (ofMessages && sentCount > 1) {
            phase = Phase.SENDABLE;
            session.proceedSoon();
        } else if (ofMessages) {
            refusedOffset = position;
            pause("the target refuses the message at offset " + position + " of partition " + number + " ("
                    + refusal.reason + "): remove the cause, or skip the message");
        } else {
            pause(refusal.code == ErrorCode.CONFLICT ? null : "the target queue is not available: " + refusal.reason);
        }
    }

    /** Handles the failure to open a producer in this queue group. Backs off if messages wait for that producer. */
    void notOpened(String group, Refusal refusal) {
        LinkTarget target = session.target(number);
        if (phase == Phase.SENDABLE
                && target != null
                && target.address().group().equals(group)) {
            pause("the link cannot publish: " + refusal.reason);
        }
    }

    /**
     * Drops the buffered messages, and loads the cursor again after a back-off.
     *
     * @param problem the reason to report if the link stalls; null if another step has moved the cursor, or may have
     */
    private void pause(@Nullable String problem) {
        if (problem != null) {
            stall.failed(problem);
        }
        // The dropped messages will be read again, and each read counts towards the tenant's delivery rate limit. Small
        // reads leave that rate to its consumers, which need it to drain a full target.
        readBytes = buffered == null ? readBytes : 1;
        buffer(null);
        phase = Phase.BUSY;
        pauseMs = Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, 2 * pauseMs));
        session.after(pauseMs, this::load);
        session.proceedSoon();
    }

    private void buffer(LinkPage.@Nullable Portion messages) {
        session.charge(
                (messages == null ? 0 : messages.bufferedBytes()) - (buffered == null ? 0 : buffered.bufferedBytes()));
        buffered = messages;
    }

    /** Returns the partition's lag and missed offsets, or null until its first successful poll. */
    LinkStatus.@Nullable Progress progress() {
        return cursor == null || lookedMs == 0
                ? null
                : new LinkStatus.Progress(
                        Math.max(0, endOffset - position), cursor.missed(), cursor.missedMs(), lookedMs);
    }

    /** Returns the message that the target refuses, or null. */
    LinkStatus.@Nullable Blocked blocked() {
        return cursor == null || refusedOffset != position
                ? null
                : new LinkStatus.Blocked(number, position, cursor.next(), missed);
    }
}
