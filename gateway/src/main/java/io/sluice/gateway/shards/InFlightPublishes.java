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
 * The gateway's side of an idempotent producer: it sends the producer's publishes to the shard in the order of their
 * sequence numbers, keeps each command until the shard has responded, and reports the <em>outcomes</em> (confirms and
 * rejections) to the client. {@code ProducerSession} has one for each producer.
 *
 * <p>A command counts as lost if the shard responds with {@code UNAVAILABLE}, or refuses a later command as out of
 * sequence. Then all kept commands are retransmitted in order after a back-off, as in go-back-N. A new leader gets them
 * at once. If the shard does not respond at all, only the oldest command is retransmitted, as a <em>probe</em> (see
 * {@link #overdue}). The shard stores no duplicate, and responds to it with the recorded outcome. After
 * {@link #MAX_ATTEMPTS} back-offs or {@link #MAX_PROBES} probes without progress, the producer is closed, and the
 * remaining outcomes stay unknown.
 *
 * <p>A command uses two resources until it has its outcome. One is the producer's <em>publish credit</em>, its flow
 * control window; the amount is the command's <em>cost</em>. The other is memory, which is counted in a
 * {@link BufferAccount}.
 *
 * <p>The shard responds to sequence numbers in order. For a message that it passes on to another partition, the outcome
 * follows later; see {@link ForwardedSequences}. <em>Confined to:</em> one event loop.
 */
public final class InFlightPublishes {
    /**
     * The maximum number of back-offs without progress; the next loss closes the producer. Together, these back-offs
     * last 9.6 s.
     */
    static final int MAX_ATTEMPTS = 14;

    private static final int SHARD_RETRY_MS = 250;
    private static final int MAX_PIECE_MESSAGES = 1 << 16;
    /** The maximum number of probes without progress. Their timeouts add up to over half a minute. */
    static final int MAX_PROBES = 5;

    private final ShardLink shards;
    private final ClientProducer.Listener client;
    private final TenantStats stats;
    private final Opened opened;
    private final Runnable giveUp;
    private final RetransmissionTimer timer;
    private final UnresolvedCommands unresolved = new UnresolvedCommands();
    private final ForwardedSequences forwarded;
    private final ConfirmBatch confirms = new ConfirmBatch();
    private final Backoff backoff = new Backoff();
    private final BufferAccount memory;
    private long chargedBytes;
    /** The sequence number that the next publish or skip uses. It goes back when the client retransmits. */
    private long nextSequence;
    /** The highest sequence number that is used, or that a command in flight will use. */
    private long lastSequence;

    private boolean pausing;
    private int pauses;
    private int probes;
    private boolean probing;
    private boolean probeAnswered;
    private boolean ended;
    private @Nullable PendingSkip skip;

    /**
     * The maximum number of messages in a <em>piece</em> of a command, or 0 if commands are not cut. It is set when the
     * shard has accepted only the first messages of a command, because it limits the work of evaluating selectors for
     * one command.
     *
     * <p>While it is set, commands are cut into pieces, and only one piece is in flight. Any command in flight behind a
     * partly accepted one would take space in the Raft log, only to be refused as out of sequence. The limit has two
     * exceptions: an atomic publish is never cut, and {@link #overdue} sends the whole oldest command as its probe.
     */
    private long maxPieceMessages;

    private long pieceFirst;
    private long pieceLast;

    /**
     * @param giveUp runs when the shard cannot be reached, and must close the producer
     * @param timer the producer's timer, to which this class reports requests and responses
     */
    public InFlightPublishes(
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

    /**
     * Identifies an open producer.
     *
     * @param lastSequence the highest sequence number that had an outcome when the producer was opened
     */
    public record Opened(Route route, long sender, ClientProducer.Listener client, int epoch, long lastSequence) {}

    /**
     * Consecutive publishes that the gateway has refused with the same error code. One SKIP_SEQUENCES command uses up
     * the sequence numbers of all of them.
     */
    private record PendingSkip(long first, long last, long cost, Refusal refusal) {}

    /** Returns the sequence number that the next new publish should have. */
    private long expectedSequence() {
        return isIdle() ? lastSequence + 1 : nextSequence;
    }

    /** Returns the refusal for a publish that begins at this unexpected sequence number. */
    public Refusal outOfSequence(String producer, long sequence) {
        long due = expectedSequence();
        return due == 1
                ? Refusal.of(
                        ErrorCode.UNKNOWN_PRODUCER,
                        "producer " + producer
                                + " is new, or the shard has removed its history: start at sequence 1, got " + sequence)
                : Refusal.of(ErrorCode.OUT_OF_SEQUENCE, "expected sequence " + due + ", got " + sequence);
    }

    /**
     * Returns whether a publish may begin at this sequence number, and continues from there if so.
     *
     * <p>While no command is in flight, a publish may begin at an earlier sequence number. The client then retransmits
     * the messages whose outcome it lacks, and the shard responds to duplicates with the recorded outcome. Such a
     * client may also jump ahead among the used numbers: a forwarded message gets its outcome after later messages, so
     * the missing outcomes need not be consecutive.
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

    /** Returns whether any sequence number waits for its outcome from another partition. */
    public boolean hasForwarded() {
        return !forwarded.isEmpty();
    }

    public boolean isIdle() {
        return unresolved.isEmpty() && forwarded.isEmpty() && skip == null;
    }

    /**
     * Sends a batch to the shard, with the next sequence numbers.
     *
     * @param partitionZeroOnly see {@link ShardCommand#PARTITION_ZERO_ONLY}
     * @param early see {@link ShardCommand#EARLY_CONFIRM}
     */
    public void publish(
            Batch publish,
            List<PublishCommand.Section> sections,
            List<PublishCommand.Ack> acks,
            @Nullable TransactionParts transaction,
            boolean partitionZeroOnly,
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
                /* keyedDigest= */ 0,
                publish.link(),
                publish.step());
        ShardCommand command = shards.command(opened.route, opened.sender, payload);
        command = partitionZeroOnly ? command.forPartitionZero() : command;
        command = early ? command.confirmedEarly() : command;
        submit(new UnresolvedCommands.Entry(
                first, nextSequence - 1, publish.cost(), 0, publish.mandatory() ? command.mandatory() : command));
    }

    private long use(int count) {
        long first = nextSequence;
        nextSequence += count;
        lastSequence = Math.max(lastSequence, nextSequence - 1);
        return first;
    }

    /**
     * Uses up the next sequence numbers for publishes that the gateway has refused. The shard records the refusal as
     * their outcome.
     */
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
        submit(new UnresolvedCommands.Entry(pending.first, pending.last, pending.cost, refusal.retryAfterMs, command));
    }

    private void submit(UnresolvedCommands.Entry entry) {
        unresolved.add(entry);
        updateMemoryAccount();
        timer.requested();
        if (maxPieceMessages > 0) {
            sendNextPiece();
        } else if (!pausing) {
            send(entry);
        }
    }

    /**
     * Handles the shard's report that it is passing these messages on to other partitions, so that their outcomes will
     * arrive later. Returns the publish credit that this frees.
     */
    public long forwarding(long first, long reportedLast) {
        forwarded.stillForwarding();
        long from = Math.max(first, unresolved.resolvedSequence() + 1);
        long last = clampToSent(reportedLast);
        if (last < from || retransmitIfGapBefore(first)) {
            return 0;
        }
        forwarded.add(from, last);
        return progress(last);
    }

    /** Handles the shard's confirm of a range of sequence numbers. Returns the publish credit that this frees. */
    public long confirmed(long first, long last, long firstOffset) {
        long cost = forwarded.resolve(first, last, this::confirm);
        updateMemoryAccount();
        return cost + confirmNext(first, last, firstOffset);
    }

    private long confirmNext(long first, long reportedLast, long firstOffset) {
        long from = Math.max(first, unresolved.resolvedSequence() + 1);
        long last = clampToSent(reportedLast);
        if (last < from || retransmitIfGapBefore(first)) {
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

    /** Handles the shard's rejection of a range of sequence numbers. Returns the publish credit that this frees. */
    public long rejected(ShardEvent.Rejected event) {
        long cost = 0;
        if (event.code().usesSequence()) {
            cost = forwarded.resolve(
                    event.firstSequence(), event.lastSequence(), (from, to) -> reject(event, from, to, 0));
            updateMemoryAccount();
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
        long last = clampToSent(event.lastSequence());
        if (last < from) {
            return 0;
        }
        if (continuesInPieces(event)) {
            return 0;
        }
        // The gateway sends contiguous sequence numbers, so a gap at the shard means that a command was lost.
        if (!event.code().usesSequence() || retransmitIfGapBefore(event.firstSequence())) {
            lost();
            return 0;
        }
        UnresolvedCommands.Entry oldest = unresolved.oldest();
        reject(event, from, last, oldest == null ? 0 : retryAfterMs(event, oldest));
        return progress(last);
    }

    private boolean continuesInPieces(ShardEvent.Rejected event) {
        UnresolvedCommands.Entry oldest = unresolved.oldest();
        long first = event.firstSequence();
        if (oldest != null && event.code() == ErrorCode.UNAVAILABLE && first == unresolved.resolvedSequence() + 1) {
            long taken = first - Math.max(oldest.first(), maxPieceMessages > 0 ? pieceFirst : 0);
            if (taken > 0 && event.cause() == RefusalCause.SEND_THE_REST) {
                maxPieceMessages = taken;
                sendPiece();
                return true;
            }
        }
        return maxPieceMessages > 0 && event.code() == ErrorCode.OUT_OF_SEQUENCE && first > pieceFirst;
    }

    /**
     * Sends the next piece once the previous one has its outcome. Each piece that the shard accepts completely raises
     * the size limit by about a quarter. When the limit exceeds {@link #MAX_PIECE_MESSAGES}, cutting ends, and all kept
     * commands are sent at once.
     */
    private void sendNextPiece() {
        if (pausing || unresolved.isEmpty() || unresolved.resolvedSequence() < pieceLast) {
            return;
        }
        maxPieceMessages += 1 + maxPieceMessages / 4;
        maxPieceMessages = maxPieceMessages > MAX_PIECE_MESSAGES ? 0 : maxPieceMessages;
        resend();
    }

    private void sendPiece() {
        UnresolvedCommands.Entry oldest = unresolved.oldest();
        if (oldest != null && !ended) {
            boolean cuts = PublishPieces.canCut(oldest.command());
            pieceFirst = unresolved.resolvedSequence() + 1;
            pieceLast = cuts ? Math.min(oldest.last(), pieceFirst + maxPieceMessages - 1) : oldest.last();
            shards.send(
                    opened.route.shard(),
                    cuts ? PublishPieces.cut(oldest.command(), pieceFirst, pieceLast) : oldest.command());
        }
    }

    /**
     * Limits a reported sequence number to those that have been sent. The shard may report an outcome twice, also for
     * sequence numbers beyond those that the client has retransmitted so far.
     */
    private long clampToSent(long reportedLast) {
        return Math.min(reportedLast, nextSequence - 1);
    }

    /** Returns the retry time for a rejection. When the shard itself throttles a publish, it states no time. */
    private static int retryAfterMs(ShardEvent.Rejected event, UnresolvedCommands.Entry entry) {
        boolean byShard = event.code() == ErrorCode.THROTTLED && entry.retryAfterMs() == 0;
        return byShard ? SHARD_RETRY_MS : entry.retryAfterMs();
    }

    /** Returns whether outcomes before this sequence number are missing, and schedules a retransmission if so. */
    private boolean retransmitIfGapBefore(long first) {
        boolean gap = first > unresolved.resolvedSequence() + 1;
        if (gap) {
            lost();
        }
        return gap;
    }

    /** Records the shard's responses up to this sequence number. Returns the publish credit that this frees. */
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
        updateMemoryAccount();
        if (maxPieceMessages > 0) {
            sendNextPiece();
        }
        return cost;
    }

    /** Updates the memory account to the size of the commands that are kept now. */
    private void updateMemoryAccount() {
        long change = unresolved.heapBytes() + forwarded.heapBytes() - chargedBytes;
        chargedBytes += change;
        memory.add(change);
    }

    /** Schedules a retransmission of all commands after a pause, because a command or an outcome was lost. */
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
        if (maxPieceMessages > 0) {
            sendPiece();
        } else if (!ended) {
            unresolved.forEach(this::send);
        }
    }

    private void send(UnresolvedCommands.Entry entry) {
        shards.send(opened.route.shard(), entry.command());
    }

    /** Returns whether any command has no response yet. */
    public boolean awaitsResponse() {
        return !unresolved.isEmpty();
    }

    /**
     * Probes the shard, because no outcome has arrived for a while. The shard may only be slow, so only the oldest
     * command is retransmitted. If that brings its outcome and no other outcome follows, the other commands were lost,
     * and all are retransmitted.
     */
    public void overdue() {
        UnresolvedCommands.Entry oldest = unresolved.oldest();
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

    /**
     * Retransmits all commands. Those that the previous leader had not appended to the Raft log are lost, and its last
     * responses may be lost too.
     */
    public void leaderChanged() {
        resend();
    }

    public void end() {
        ended = true;
        forwarded.end();
    }

    /**
     * Moves the memory of the commands in flight into a separate account, and returns that account. The commands may
     * outlive the closed producer, and must count towards the tenant's memory until the shard has responded.
     */
    public BufferAccount handOver() {
        long bytes = chargedBytes;
        chargedBytes = 0;
        return memory.split(bytes);
    }

    /**
     * Sends the pending SKIP_SEQUENCES to the shard, and the collected confirms to the client. Call it at the end of an
     * iteration of the event loop.
     */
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
