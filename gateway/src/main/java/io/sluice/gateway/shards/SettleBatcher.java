package io.sluice.gateway.shards;

import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gathers what a consumer says about its messages into one SETTLE a turn, and keeps each until the shard has applied
 * it.
 *
 * <p>Terms: a <em>frame</em> is one ACK or NACK of the client, numbered 1, 2, 3 … per handle; a SETTLE covers a number
 * of them. With {@link #MAX_IN_FLIGHT} commands under way settlements gather on, so that what is kept stays bounded by
 * what is checked out.
 *
 * <p>Other tenants wait while the shard applies a SETTLE, for a few microseconds a run. So a SETTLE ends at the first
 * frame with which it names about {@link #MAX_RUNS}, by the length of the last runs. That is an estimate, which a
 * client can evade. <em>Confined to:</em> one event loop.
 */
public final class SettleBatcher {
    static final int MAX_RUNS = 128;

    private static final int MAX_IN_FLIGHT = 8;

    /** The last delivery makes one in so many parts of the average. */
    private static final int AVERAGED_RUNS = 16;

    /** Where commands go, and what names the consumer in them. */
    public interface Target {
        ShardCommand command(SettleCommand settle);

        void send(ShardCommand command);

        /** Whether acks may wait for other commands while the consumer has so many whose effect it does not see yet. */
        boolean mayWait(long unappliedAcks);
    }

    /** The settlements of one SETTLE. */
    private record Batch(
            long lastFrame,
            long tags,
            List<Settlement> settlements,
            @Nullable List<ClientTags> sent) {}

    private record Pending(long lastFrame, long acks, List<Settlement> settlements, ShardCommand command) {}

    private final Target target;
    private final int epoch;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private List<Settlement> gathered = new ArrayList<>();
    private @Nullable List<ClientTags> gatheredSent;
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

    public SettleBatcher(Target target, int epoch) {
        this.target = target;
        this.epoch = epoch;
    }

    public int epoch() {
        return epoch;
    }

    /** Settlements that wait for a command. */
    public int gatheredCount() {
        return gatheredCount;
    }

    /** Number of the last frame that is complete. */
    public long frames() {
        return frames;
    }

    /** Number of the last frame of the client that is applied. */
    public long appliedFrames() {
        return appliedFrames;
    }

    /** Messages that the client has settled and the shard has not. */
    public long openTags() {
        return openTags;
    }

    /** Whether the client has settled that tag, and the shard is not known to have applied it. */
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

    /** Whether a command has no answer yet. */
    public boolean awaitsAnswer() {
        return !pending.isEmpty();
    }

    /** The consumer was delivered a run of so many messages. */
    public void delivered(int count) {
        tagsPerRun += (count - tagsPerRun) / AVERAGED_RUNS;
    }

    /** Counts one ACK or NACK frame; call it after its ranges were added. */
    public void frameDone() {
        frames++;
        if (gatheredTags >= MAX_RUNS * tagsPerRun) {
            endBatch();
        }
    }

    private void endBatch() {
        if (!gathered.isEmpty() || gatheredSent != null) {
            unsent.addLast(new Batch(frames, gatheredTags, gathered, gatheredSent));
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
        // The machine takes one message for each timeout.
        if (lastIndex >= 0 && !reason.isTimeout()) {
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

    /** Adds to the frame what the client of a part was sent; see {@link SettleCommand#sent}. */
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

    /** Sends what gathered, unless enough is under way. */
    public void flush() {
        while (gatheredCount > 0 && pending.size() < MAX_IN_FLIGHT) {
            sendNext(true);
        }
        behind = gatheredCount > 0;
    }

    /** Whether the last {@link #flush} has left settlements, because too many commands had no response. */
    public boolean isBehind() {
        return behind;
    }

    /** Sends what gathered in any case: the consumer leaves. */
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
        ShardCommand command = target.command(new SettleCommand(
                epoch, batch.lastFrame, (int) (batch.lastFrame - sentFrames), batch.settlements, batch.sent));
        sentFrames = batch.lastFrame;
        pending.addLast(new Pending(batch.lastFrame, batch.tags, batch.settlements, command));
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

    /** The shard has applied the client's frames up to this one; answers whether that was news. */
    public boolean settled(long lastFrame) {
        boolean news = false;
        for (Pending head = pending.peekFirst();
                head != null && head.lastFrame <= lastFrame;
                head = pending.peekFirst()) {
            appliedFrames = head.lastFrame;
            unappliedAcks -= head.acks;
            openTags -= head.acks;
            pending.removeFirst();
            news = true;
        }
        return news;
    }

    /** Sends again what is not known to be applied; the machine ignores what it has. */
    public void resend() {
        pending.forEach(each -> target.send(each.command));
    }
}
