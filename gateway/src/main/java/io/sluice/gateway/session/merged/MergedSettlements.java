package io.sluice.gateway.session.merged;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes the settlements of a {@link MergedConsumer} on to its partitions. After a resume, a partition is <em>late</em>
 * until it has reported the client's unacked tags. Settlements of unknown tags wait for the late partitions; at other
 * times they are ignored. For followers, see {@link MergedTags}.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedSettlements {
    /** A search for followers is charged as one range of acks for every so many unacked tag ranges. */
    private static final int TAG_RANGES_PER_ACK = 16;

    private static final int MAX_WAITING = 65_536;
    private static final int WAITING_BYTES = 80;

    final MergedFrames frames = new MergedFrames();
    boolean ordersByKey;

    private final SessionScope scope;
    private final MergedTags tags;
    private final List<Waiting> waiting = new ArrayList<>();
    /** Up to this tag, the client may have unacked messages of a late partition; 0 if no partition is late. */
    private long lateTag;

    /** A settlement that waits for a late partition, and the client's frame that contained it. */
    private record Waiting(
            long frame, Settlement settlement, @Nullable FailureReason failure) {
        long heapBytes() {
            return WAITING_BYTES + (failure == null ? 0L : failure.heapBytes());
        }
    }

    MergedSettlements(SessionScope scope, MergedTags tags) {
        this.scope = scope;
        this.tags = tags;
    }

    /**
     * Removes the tags of the client's next frame from the unacked ones, and sends their settlements to the partitions.
     * Returns null, or the refusal with which the consumer must end because more than {@link #MAX_WAITING} settlements
     * wait.
     */
    @Nullable
    Refusal settle(Outcome outcome, ReturnReason reason, long delayMs, Ranges ranges, @Nullable FailureReason failure) {
        List<MergedTags.TagRange> named = new ArrayList<>();
        long frame = frames.beginFrame();
        for (int i = 0; i < ranges.count(); i++) {
            if (!tags.take(ranges.first(i), ranges.last(i), named) && ranges.first(i) <= lateTag) {
                frames.addBlocker(frame);
                waiting.add(new Waiting(
                        frame, new Settlement(outcome, reason, delayMs, ranges.first(i), ranges.last(i)), failure));
                scope.heap.unacked.add(waiting.getLast().heapBytes());
            }
        }
        var terms = new MergedFrames.Terms(outcome, reason, delayMs, failure);
        frames.send(frame, terms, named, takeFollowers(outcome, named));
        return waiting.size() <= MAX_WAITING
                ? null
                : Refusal.of(
                        ErrorCode.UNAVAILABLE, "too many acks wait for a shard that is unavailable; subscribe again");
    }

    /** Removes and returns the deliveries that must be requeued behind these, to preserve the order by message key. */
    private List<MergedTags.TagRange> takeFollowers(Outcome outcome, List<MergedTags.TagRange> named) {
        if (!outcome.requeues() || !ordersByKey) {
            return List.of();
        }
        scope.flow.operations.settled(tags.rangeCount() / TAG_RANGES_PER_ACK);
        return tags.takeFollowers(named);
    }

    /**
     * Requeues a message as failed, without a settlement by the client. Does nothing unless the tag is unacked. Returns
     * whether the message had followers.
     */
    boolean requeueAsFailed(long tag, ReturnReason reason) {
        List<MergedTags.TagRange> named = new ArrayList<>();
        tags.take(tag, tag, named);
        List<MergedTags.TagRange> followers = takeFollowers(Outcome.REQUEUE, named);
        named.forEach(each -> MergedFrames.requeueAsFailed(each, reason, followers));
        return !followers.isEmpty();
    }

    /** Requeues all unacked messages without a failure or a settlement by the client. Returns their number. */
    int releaseAll() {
        int count = tags.count();
        List<MergedTags.TagRange> all = new ArrayList<>();
        tags.take(1, tags.lastTag(), all);
        MergedFrames.release(all);
        return count;
    }

    /** Removes tags that a transaction has settled from the unacked ones, here and in their parts. Sends nothing. */
    void onCommitted(Outcome outcome, long firstTag, long lastTag) {
        List<MergedTags.TagRange> named = new ArrayList<>();
        tags.take(firstTag, lastTag, named);
        named.forEach(each ->
                each.part().session.onCommitted(outcome, each.first() + each.shift(), each.last() + each.shift()));
    }

    /** Lets settlements of unknown tags up to this one wait. The client received those over an earlier connection. */
    void awaitPartitions(long lastTag) {
        lateTag = lastTag;
    }

    /** Returns whether settlements wait for a late partition. */
    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /**
     * Sends the waiting settlements whose tags are now known, after a late partition has reported its tags. They stay
     * in the list until {@link #stopWaiting}, since a range may also contain tags of another late partition.
     */
    void sendWaiting() {
        for (Waiting each : waiting) {
            Settlement late = each.settlement;
            List<MergedTags.TagRange> named = new ArrayList<>();
            tags.take(late.firstTag(), late.lastTag(), named);
            if (!named.isEmpty()) {
                List<MergedTags.TagRange> followers = takeFollowers(late.outcome(), named);
                var terms = new MergedFrames.Terms(late.outcome(), late.reason(), late.delayMs(), each.failure);
                frames.send(each.frame, terms, named, followers);
            }
        }
    }

    /**
     * Drops the waiting settlements, since no partition is late any more or the consumer has ended. Their frames can
     * then count as applied.
     */
    void stopWaiting() {
        lateTag = 0;
        waiting.forEach(each -> frames.removeBlocker(each.frame));
        scope.heap.unacked.add(-waiting.stream().mapToLong(Waiting::heapBytes).sum());
        waiting.clear();
    }
}
