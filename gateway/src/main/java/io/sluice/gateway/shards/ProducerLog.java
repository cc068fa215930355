package io.sluice.gateway.shards;

import io.sluice.gateway.flow.TenantStats;
import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The way of one producer's sequences to the log and of their outcomes back to the client.
 *
 * <p>Commands are kept until their outcome is known. When one gets lost on the way (the shard says {@code UNAVAILABLE},
 * or a later one arrived first and was refused as out of sequence, or the shard has a new leader) all are sent again in
 * order, after a pause; silence is probed first ({@link #overdue}). The machine answers those it knows with their
 * recorded outcome. After {@link #MAX_ATTEMPTS} in a row without progress the outcome stays open and the producer is
 * given up. The shard answers sequences in order, but the outcomes of {@link ForwardedSequences} come later.
 * <em>Confined to:</em> one event loop.
 */
public final class ProducerLog {
    /** About eight seconds. */
    static final int MAX_ATTEMPTS = 14;

    private static final int SHARD_RETRY_MS = 250;
    private static final int LARGEST_PIECE = 1 << 16;
    /** Over half a minute. */
    static final int MAX_PROBES = 5;

    private final ShardLink shards;
    private final ClientProducer.Listener client;
    private final TenantStats stats;
    private final Opened opened;
    private final Runnable giveUp;
    private final RetransmissionTimer timer;
    private final Unresolved unresolved = new Unresolved();
    private final ForwardedSequences forwarded;
    private final ConfirmBatch confirms = new ConfirmBatch();
    private final Backoff backoff = new Backoff();
    private final BufferAccount memory;
    private long chargedBytes;
    private long nextSequence;
    /** Highest sequence that is used up, or will be by what is under way. */
    private long lastSequence;

    private boolean pausing;
    private int pauses;
    private int probes;
    private boolean probing;
    private boolean probeAnswered;
    private boolean ended;
    private @Nullable PendingSkip skip;

    /**
     * Most messages of a command since selectors made the shard take only a part of one; else 0. Commands then go one
     * at a time, since the shard would log and refuse all that follow a part.
     */
    private long pieceCount;

    private long pieceFirst;
    private long pieceLast;

    /** @param giveUp called when a shard can't be reached @param timer told of what is asked and answered */
    public ProducerLog(
            ShardLink shards,
            BufferAccount memory,
            TenantStats stats,
            Opened opened,
            Runnable giveUp,
            RetransmissionTimer timer) {
        this.timer = timer;
        this.shards = shards;
        this.client = opened.client;
        this.stats = stats;
        this.memory = memory;
        this.opened = opened;
        this.giveUp = giveUp;
        this.forwarded = new ForwardedSequences(shards, opened, giveUp);
        this.nextSequence = opened.lastSequence + 1;
        this.lastSequence = opened.lastSequence;
        unresolved.startAfter(opened.lastSequence);
    }

    /** Who publishes. @param lastSequence highest sequence that had an outcome when the producer was opened */
    public record Opened(Route route, long sender, ClientProducer.Listener client, int epoch, long lastSequence) {}

    /** Refused publishes that follow one another for the same reason become one command. */
    private record PendingSkip(long first, long last, long cost, Refusal refusal) {}

    /** The sequence at which a publish goes on. */
    private long dueSequence() {
        return isIdle() ? lastSequence + 1 : nextSequence;
    }

    /** Why a publish that starts at this sequence is not taken. */
    public Refusal outOfSequence(String producer, long sequence) {
        long due = dueSequence();
        return due == 1
                ? Refusal.of(
                        ErrorCode.UNKNOWN_PRODUCER,
                        "producer " + producer + " is new, or the shard has removed its history: start at sequence 1, got " + sequence)
                : Refusal.of(ErrorCode.OUT_OF_SEQUENCE, "expected sequence " + due + ", got " + sequence);
    }

    /**
     * Whether a publish may start here. While nothing is under way it may start at an earlier sequence: the client
     * sends again what it has no outcome of, and the machine answers duplicates with their recorded outcome. It
     * may leave out those between them, since forwarded sequences get their outcome after later ones.
     */
    public boolean tryStartAt(long firstSequence) {
        if (isIdle() && firstSequence >= 1 && firstSequence <= lastSequence + 1) {
            nextSequence = firstSequence;
            unresolved.startAfter(firstSequence - 1);
            pieceLast = 0;
        } else if (firstSequence > nextSequence && firstSequence <= lastSequence + 1) {
            sendSkip();
            nextSequence = firstSequence;
            if (unresolved.isEmpty()) {
                unresolved.startAfter(firstSequence - 1);
            }
        }
        return firstSequence == nextSequence;
    }

    /** Whether a sequence waits for its outcome from another partition. */
    public boolean hasForwarded() {
        return !forwarded.isEmpty();
    }

    public boolean isIdle() {
        return unresolved.isEmpty() && forwarded.isEmpty() && skip == null;
    }

    /**
     * @param placed see {@link ShardCommand#PARTITION_ZERO_ONLY}
     * @param early see {@link ShardCommand#EARLY_CONFIRM}
     */
    public void publish(
            Batch publish,
            List<PublishCommand.Section> sections,
            List<PublishCommand.Ack> acks,
            @Nullable TransactionParts transaction,
            boolean placed,
            boolean early) {
        sendSkip();
        long first = use(publish.sequenceCount());
        ByteBuffer messages = MessageCopies.of(publish.messages());
        Payload payload = new PublishCommand(
                opened.epoch,
                first,
                publish.atomic(),
                sections,
                acks,
                messages,
                transaction,
                publish.stamp(),
                0,
                publish.link());
        ShardCommand command = shards.command(opened.route, opened.sender, payload);
        command = placed ? command.forPartitionZero() : command;
        command = early ? command.confirmedEarly() : command;
        submit(new Unresolved.Entry(
                first, nextSequence - 1, publish.cost(), 0, publish.mandatory() ? command.mandatory() : command));
    }

    private long use(int count) {
        long first = nextSequence;
        nextSequence += count;
        lastSequence = Math.max(lastSequence, nextSequence - 1);
        return first;
    }

    /** Uses up the next sequences without a message. */
    public void skip(int count, long cost, Refusal refusal) {
        long first = use(count);
        PendingSkip before = skip;
        if (before != null && before.refusal.code == refusal.code) {
            skip = new PendingSkip(before.first, nextSequence - 1, before.cost + cost, refusal);
        } else {
            sendSkip();
            skip = new PendingSkip(first, nextSequence - 1, cost, refusal);
        }
    }

    private void sendSkip() {
        PendingSkip pending = skip;
        if (pending == null) {
            return;
        }
        skip = null;
        Refusal refusal = pending.refusal;
        Payload payload =
                new SkipSequencesCommand(opened.epoch, pending.first, pending.last, refusal.code, refusal.reason);
        ShardCommand command = shards.command(opened.route, opened.sender, payload);
        submit(new Unresolved.Entry(pending.first, pending.last, pending.cost, refusal.retryAfterMs, command));
    }

    private void submit(Unresolved.Entry entry) {
        unresolved.add(entry);
        charge();
        timer.requested();
        if (pieceCount > 0) {
            sendNextPiece();
        } else if (!pausing) {
            send(entry);
        }
    }

    /** The outcome of these sequences comes later. Answers the cost of what has its outcome now. */
    public long forwarding(long first, long toldLast) {
        forwarded.stillForwarding();
        long from = Math.max(first, unresolved.resolvedSequence() + 1);
        long last = awaited(toldLast);
        if (last < from || missing(first)) {
            return 0;
        }
        forwarded.add(from, last);
        return progress(last);
    }

    /** Answers the cost of what has its outcome now. */
    public long confirmed(long first, long last, long firstOffset) {
        long cost = forwarded.resolve(first, last, this::confirm);
        charge();
        return cost + confirmNext(first, last, firstOffset);
    }

    private long confirmNext(long first, long toldLast, long firstOffset) {
        long from = Math.max(first, unresolved.resolvedSequence() + 1);
        long last = awaited(toldLast);
        if (last < from || missing(first)) {
            return 0;
        }
        if (firstOffset == 0) {
            confirm(from, last);
        } else {
            sendConfirms();
            client.confirmed(Ranges.of(from, last), firstOffset);
        }
        return progress(last);
    }

    private void confirm(long first, long last) {
        if (!confirms.takes(first)) {
            sendConfirms();
        }
        confirms.add(first, last);
        if (confirms.isFull()) {
            sendConfirms();
        }
    }

    /** Answers the cost of what has its outcome now. */
    public long rejected(ShardEvent.Rejected event) {
        long cost = 0;
        if (event.code().usesSequence()) {
            cost = forwarded.resolve(
                    event.firstSequence(), event.lastSequence(), (from, to) -> reject(event, from, to, 0));
            charge();
        }
        return cost + rejectNext(event);
    }

    private void reject(ShardEvent.Rejected event, long first, long last, int retryAfterMs) {
        client.rejected(
                first,
                last,
                new Refusal(event.code(), RefusalCause.explain(event.message()), retryAfterMs, event.cause()));
        stats.rejected(event.code()).add(last - first + 1);
    }

    private long rejectNext(ShardEvent.Rejected event) {
        long from = Math.max(event.firstSequence(), unresolved.resolvedSequence() + 1);
        long last = awaited(event.lastSequence());
        if (last < from) {
            return 0;
        }
        if (continuesInPieces(event)) {
            return 0;
        }
        // Sequences are contiguous here, so only a lost command can make the machine see a gap.
        if (!event.code().usesSequence() || missing(event.firstSequence())) {
            lost();
            return 0;
        }
        Unresolved.Entry oldest = unresolved.oldest();
        reject(event, from, last, oldest == null ? 0 : retryAfterMs(event, oldest));
        return progress(last);
    }

    private boolean continuesInPieces(ShardEvent.Rejected event) {
        Unresolved.Entry oldest = unresolved.oldest();
        long first = event.firstSequence();
        if (oldest != null && event.code() == ErrorCode.UNAVAILABLE && first == unresolved.resolvedSequence() + 1) {
            long taken = first - Math.max(oldest.first(), pieceCount > 0 ? pieceFirst : 0);
            if (taken > 0 && event.cause() == RefusalCause.SEND_THE_REST) {
                pieceCount = taken;
                sendPiece();
                return true;
            }
        }
        return pieceCount > 0 && event.code() == ErrorCode.OUT_OF_SEQUENCE && first > pieceFirst;
    }

    /** Pieces grow while they are taken whole. At last, commands go without waiting for each other again. */
    private void sendNextPiece() {
        if (pausing || unresolved.isEmpty() || unresolved.resolvedSequence() < pieceLast) {
            return;
        }
        pieceCount += 1 + pieceCount / 4;
        pieceCount = pieceCount > LARGEST_PIECE ? 0 : pieceCount;
        resend();
    }

    private void sendPiece() {
        Unresolved.Entry oldest = unresolved.oldest();
        if (oldest != null && !ended) {
            boolean cuts = PublishPieces.canCut(oldest.command());
            pieceFirst = unresolved.resolvedSequence() + 1;
            pieceLast = cuts ? Math.min(oldest.last(), pieceFirst + pieceCount - 1) : oldest.last();
            shards.send(
                    opened.route.shard(),
                    cuts ? PublishPieces.cut(oldest.command(), pieceFirst, pieceLast) : oldest.command());
        }
    }

    /** An outcome may be told twice, also of sequences beyond those that the client sent again since. */
    private long awaited(long lastSequenceTold) {
        return Math.min(lastSequenceTold, nextSequence - 1);
    }

    /** The shard refuses too, without saying for how long. */
    private static int retryAfterMs(ShardEvent.Rejected event, Unresolved.Entry entry) {
        boolean byShard = event.code() == ErrorCode.THROTTLED && entry.retryAfterMs() == 0;
        return byShard ? SHARD_RETRY_MS : entry.retryAfterMs();
    }

    private boolean missing(long first) {
        boolean gap = first > unresolved.resolvedSequence() + 1;
        if (gap) {
            lost();
        }
        return gap;
    }

    private long progress(long last) {
        backoff.succeeded();
        timer.answered();
        probes = 0;
        probeAnswered = probing;
        if (probing) {
            probing = false;
            timer.expectSoon();
        }
        long cost = unresolved.resolve(last, forwarded::answered);
        charge();
        if (pieceCount > 0) {
            sendNextPiece();
        }
        return cost;
    }

    private void charge() {
        long change = unresolved.heldBytes() + forwarded.heldBytes() - chargedBytes;
        chargedBytes += change;
        memory.add(change);
    }

    /** A command or an outcome got lost: sends everything again after a pause. */
    public void lost() {
        if (ended || pausing || unresolved.isEmpty()) {
            return;
        }
        if (backoff.attempts() >= MAX_ATTEMPTS) {
            giveUp.run();
            return;
        }
        pausing = true;
        int pause = ++pauses;
        backoff.retry(shards.timers(), () -> {
            if (pause == pauses) {
                resend();
            }
        });
    }

    private void resend() {
        pausing = false;
        pauses++;
        if (pieceCount > 0) {
            sendPiece();
        } else if (!ended) {
            unresolved.forEach(this::send);
        }
    }

    private void send(Unresolved.Entry entry) {
        shards.send(opened.route.shard(), entry.command());
    }

    /** Whether anything has no outcome yet. */
    public boolean awaitsAnswer() {
        return !unresolved.isEmpty();
    }

    /**
     * No outcome came for a while. The shard may just be slow, so only the oldest command is sent again. If that
     * brought its outcome and no other follows, they were lost, and all are sent again.
     */
    public void overdue() {
        Unresolved.Entry oldest = unresolved.oldest();
        if (pausing || oldest == null) {
            return;
        }
        if (probeAnswered) {
            probeAnswered = false;
            lost();
        } else if (++probes > MAX_PROBES) {
            giveUp.run();
        } else {
            probing = true;
            send(oldest);
        }
    }

    /** What the older leader did not log is lost, and so may be what it said last. */
    public void leaderChanged() {
        resend();
    }

    public void end() {
        ended = true;
        forwarded.end();
    }

    /**
     * Answers an account with what is on its way to the log: that stays charged until the log has taken or refused it.
     */
    public BufferAccount handOver() {
        long bytes = chargedBytes;
        chargedBytes = 0;
        return memory.split(bytes);
    }

    /** The end of a turn: what gathered goes out. */
    public void flush() {
        sendSkip();
        sendConfirms();
    }

    private void sendConfirms() {
        if (!confirms.isEmpty()) {
            client.confirmed(confirms.take(), 0);
        }
    }
}
