package io.sluice.gateway.shards;

import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.TimeoutState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Batches one consumer's settlements (acks and nacks) into SETTLE commands, and keeps each command for retransmission
 * until the shard has applied it. Usually one command carries all settlements of an event loop iteration. While
 * {@link #MAX_IN_FLIGHT} commands are in flight, further settlements are collected. Their memory is limited, because a
 * client can settle only messages that were delivered to it.
 *
 * <p>A <em>frame</em> is one ACK or NACK of the client. Each consumer's frames are numbered from 1, and a SETTLE
 * contains one or more of them. A <em>run</em> is a series of adjacent messages that the shard stores and delivers as
 * one.
 *
 * <p>Other tenants wait while the shard applies a SETTLE, which takes a few microseconds for each run. So a SETTLE ends
 * with the frame that brings it to about {@link #MAX_RUNS} runs. That number is estimated from the length of the
 * recently delivered runs, so a client can exceed it. <em>Confined to:</em> one event loop.
 */
public final class SettleBatcher {
    static final int MAX_RUNS = 128;

    private static final int MAX_IN_FLIGHT = 8;

    /** The latest delivery has a weight of one in this many in the moving average of the run length. */
    private static final int AVERAGED_RUNS = 16;

    /** Addresses and sends the consumer's commands. */
    public interface Target {
        ShardCommand command(SettleCommand settle);

        void send(ShardCommand command);

        /**
         * Returns whether acks may wait to share a Raft log write with other commands, while this many acks of the
         * consumer are not applied yet.
         */
        boolean mayWait(long unappliedAcks);
    }

    /** The settlements of one SETTLE. */
    private record Batch(
            long lastFrame,
            long tags,
            List<Settlement> settlements,
            @Nullable List<ClientTags> sent,
            Map<Integer, FailureReason> reasons) {}

    private record Pending(
            long lastFrame, long acks, List<Settlement> settlements, ShardCommand command, long reasonBytes) {}

    private final Target target;
    private final int epoch;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private List<Settlement> gathered = new ArrayList<>();
    private @Nullable List<ClientTags> gatheredSent;
    /** The reasons of nacks by their index in {@link #gathered}. */
    private Map<Integer, FailureReason> gatheredReasons = Map.of();

    private long reasonBytes;
    /** How many tags of the current frame have got its reason. */
    private long explainedTags;

    private final ArrayDeque<Batch> unsent = new ArrayDeque<>();
    private int gatheredCount;
    private long gatheredTags;
    private double tagsPerRun = 1;
    private long frames;
    private long sentFrames;
    private long appliedFrames;
    private long unappliedAcks;
    private long openTags;
    private boolean behind;
    private TimeoutState timeoutState = TimeoutState.NONE;

    public SettleBatcher(Target target, int epoch) {
        this.target = target;
        this.epoch = epoch;
    }

    public int epoch() {
        return epoch;
    }

    /** Returns the number of settlements that have not been sent yet. */
    public int gatheredCount() {
        return gatheredCount;
    }

    /** Returns the number of the last complete frame. */
    public long frames() {
        return frames;
    }

    /** Returns the number of the last frame that the shard has applied. */
    public long appliedFrames() {
        return appliedFrames;
    }

    /** Returns the number of messages whose settlement the shard has not applied yet. */
    public long openTags() {
        return openTags;
    }

    /** Returns whether the client has settled this tag, and the shard has not confirmed that yet. */
    public boolean isSettling(long tag) {
        return covers(gathered, tag)
                || unsent.stream().anyMatch(batch -> covers(batch.settlements, tag))
                || pending.stream().anyMatch(sent -> covers(sent.settlements, tag));
    }

    private static boolean covers(List<Settlement> settlements, long tag) {
        return settlements.stream().anyMatch(each -> each.firstTag() <= tag && tag <= each.lastTag());
    }

    boolean isIdle() {
        return gatheredCount == 0 && pending.isEmpty();
    }

    /** Returns whether any command has no response yet. */
    public boolean awaitsResponse() {
        return !pending.isEmpty();
    }

    /** Records that a run of this many messages was delivered to the consumer. */
    public void delivered(int count) {
        tagsPerRun += (count - tagsPerRun) / AVERAGED_RUNS;
    }

    /** Counts one ACK or NACK frame; call it after its ranges were added. */
    public void frameDone() {
        frames++;
        explainedTags = 0;
        // Each message that gets a reason becomes a run of its own.
        double runs = gatheredReasons.isEmpty() ? gatheredTags / tagsPerRun : gatheredTags;
        if (runs >= MAX_RUNS || gatheredReasons.size() >= FailureReasons.MAX_COUNT) {
            endBatch();
        }
    }

    private void endBatch() {
        if (!gathered.isEmpty() || gatheredSent != null) {
            unsent.addLast(new Batch(frames, gatheredTags, gathered, gatheredSent, gatheredReasons));
            gatheredReasons = Map.of();
            gatheredSent = null;
            gathered = new ArrayList<>();
            gatheredTags = 0;
        }
    }

    public void add(Outcome outcome, long delayMs, long firstTag, long lastTag) {
        add(outcome, ReturnReason.NONE, delayMs, firstTag, lastTag);
    }

    public void add(Outcome outcome, ReturnReason reason, long delayMs, long firstTag, long lastTag) {
        Settlement next = new Settlement(outcome, reason, delayMs, firstTag, lastTag);
        gatheredTags += lastTag - firstTag + 1;
        openTags += lastTag - firstTag + 1;
        int lastIndex = gathered.size() - 1;
        // Timeouts are not merged into ranges, because the shard requeues only one message for each timeout.
        if (lastIndex >= 0
                && !reason.isTimeout()
                && (gatheredReasons.isEmpty() || !gatheredReasons.containsKey(lastIndex))) {
            Settlement before = gathered.get(lastIndex);
            if (before.outcome() == outcome
                    && before.reason() == reason
                    && before.delayMs() == next.delayMs()
                    && before.lastTag() + 1 == firstTag) {
                gathered.set(lastIndex, before.withLastTag(lastTag));
                return;
            }
        }
        gathered.add(next);
        gatheredCount++;
    }

    /** Adds a nack with its reason, unless earlier ranges of its frame have reached the limit of messages with it. */
    public void add(Settlement nack, FailureReason reason) {
        if (explainedTags >= FailureReasons.MAX_MESSAGES) {
            add(nack.outcome(), nack.reason(), nack.delayMs(), nack.firstTag(), nack.lastTag());
            return;
        }
        explainedTags += Math.min(FailureReasons.MAX_MESSAGES, nack.lastTag() - nack.firstTag() + 1);
        gatheredReasons = gatheredReasons.isEmpty() ? new HashMap<>() : gatheredReasons;
        gatheredReasons.put(gathered.size(), reason);
        reasonBytes += reason.heapBytes();
        gatheredTags += nack.lastTag() - nack.firstTag() + 1;
        openTags += nack.lastTag() - nack.firstTag() + 1;
        gathered.add(nack);
        gatheredCount++;
    }

    /** Estimates the heap of the reasons that the shard has not applied yet. */
    public long reasonBytes() {
        return reasonBytes;
    }

    /**
     * Adds to the current frame a report of which tags the client was sent. Only a consumer of several partitions needs
     * it; see {@link SettleCommand#sent}.
     */
    public void addSent(List<ClientTags> sent) {
        if (gatheredSent != null && gatheredSent.isEmpty() != sent.isEmpty()) {
            // An empty list reports progress, so it cannot share a command with tags.
            endBatch();
        }
        if (gatheredSent == null) {
            gatheredSent = new ArrayList<>();
            gatheredCount++;
        }
        gatheredSent.addAll(sent);
    }

    /** Sets the state that all further commands report. */
    public void setTimeoutState(TimeoutState state) {
        timeoutState = state;
    }

    /**
     * Reports that the consumer has recovered from a timeout, if it has and if no collected settlement will report
     * that. The command is not retransmitted: the shard's response to the next probe shows if it was lost.
     */
    public void reportRecovery() {
        if (timeoutState == TimeoutState.NONE && gatheredCount == 0) {
            target.send(target.command(new SettleCommand(epoch, sentFrames, /* frames= */ 0, List.of())));
        }
    }

    /** Sends the collected settlements, as far as the limit of commands in flight allows. */
    public void flush() {
        while (gatheredCount > 0 && pending.size() < MAX_IN_FLIGHT) {
            sendNext(true);
        }
        behind = gatheredCount > 0;
    }

    /** Returns whether the last {@link #flush} left settlements unsent, because too many commands had no response. */
    public boolean isBehind() {
        return behind;
    }

    /** Sends all collected settlements regardless of that limit, because the consumer is closing. */
    public void flushAll() {
        while (gatheredCount > 0) {
            sendNext(false);
        }
    }

    private void sendNext(boolean stays) {
        if (unsent.isEmpty()) {
            endBatch();
        }
        Batch batch = unsent.removeFirst();
        gatheredCount -= batch.settlements.size() + (batch.sent == null ? 0 : 1);
        int frameCount = (int) (batch.lastFrame - sentFrames);
        FailureReasons reasons = FailureReasons.of(batch.reasons, batch.settlements.size());
        ShardCommand command = target.command(new SettleCommand(
                epoch, batch.lastFrame, frameCount, batch.settlements, batch.sent, timeoutState, reasons));
        sentFrames = batch.lastFrame;
        long bytes = batch.reasons.isEmpty()
                ? 0
                : batch.reasons.values().stream()
                        .mapToLong(FailureReason::heapBytes)
                        .sum();
        pending.addLast(new Pending(batch.lastFrame, batch.tags, batch.settlements, command, bytes));
        unappliedAcks += batch.tags;
        boolean mayWait = stays && unsent.isEmpty() && areAcks(batch.settlements) && target.mayWait(unappliedAcks);
        target.send(mayWait ? command.deferrable() : command);
    }

    private static boolean areAcks(List<Settlement> settlements) {
        for (Settlement each : settlements) {
            if (each.outcome() != Outcome.ACK) {
                return false;
            }
        }
        return true;
    }

    /** Records that the shard has applied the frames up to this one. Returns whether that completed any command. */
    public boolean settled(long lastFrame) {
        boolean progressed = false;
        for (Pending head = pending.peekFirst();
                head != null && head.lastFrame <= lastFrame;
                head = pending.peekFirst()) {
            appliedFrames = head.lastFrame;
            unappliedAcks -= head.acks;
            openTags -= head.acks;
            reasonBytes -= head.reasonBytes;
            pending.removeFirst();
            progressed = true;
        }
        return progressed;
    }

    /** Retransmits the commands that have no response. The shard ignores those that it has already applied. */
    public void resend() {
        pending.forEach(each -> target.send(each.command));
    }
}
