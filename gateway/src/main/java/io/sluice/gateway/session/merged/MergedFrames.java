package io.sluice.gateway.session.merged;

import io.sluice.gateway.shards.SettleBatcher;
import io.sluice.protocol.frame.Nack;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.TimeoutState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the ACK and NACK frames of a {@link MergedConsumer}, and divides each among the partitions. A <em>frame</em>
 * is one ACK or NACK of the client, counted from 1. A partition's <em>share</em> of it contains the settlements of that
 * partition's messages. A frame counts as applied when all partitions have applied their shares of it and of all
 * earlier frames.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedFrames {
    /**
     * For each frame that is not applied, the number of its <em>blockers</em>: its unapplied shares, and its
     * settlements that wait in {@link MergedSettlements}.
     */
    private final TreeMap<Long, Integer> unapplied = new TreeMap<>();

    private long count;

    /** What a frame says besides its tags. */
    record Terms(
            Outcome outcome,
            ReturnReason reason,
            long delayMs,
            @Nullable FailureReason failure) {}

    /** Continues the frames of a consumer from before the queue had partitions, and recalls its unsent deliveries. */
    void inherit(ConsumerPart part) {
        SettleBatcher settles = part.session.batcher();
        settles.setTimeoutState(TimeoutState.NONE);
        count = settles.frames();
        part.requeueFrame = count;
        part.session.settlements().recall();
        if (settles.appliedFrames() < count) {
            endShare(part, settles.appliedFrames() + 1);
        } else {
            part.session.settlements().endFrame();
        }
    }

    /** Counts a new frame of the client, and returns its number. Until it gets a blocker, it counts as applied. */
    long beginFrame() {
        return ++count;
    }

    /** Prevents the frame from counting as applied until a matching call of {@link #removeBlocker}. */
    void addBlocker(long frame) {
        unapplied.merge(frame, 1, Integer::sum);
    }

    void removeBlocker(long frame) {
        unapplied.computeIfPresent(frame, (any, left) -> left == 1 ? null : left - 1);
    }

    /**
     * Sends each partition its share of a frame. Where the frame requeues a message that can have followers, first
     * recalls the partition's unsent deliveries.
     *
     * @param named the deliveries that the client has settled
     * @param followers later deliveries with the same message keys, which are released behind the named ones, without a
     *     failure
     */
    void send(long frame, Terms terms, List<MergedTags.TagRange> named, List<MergedTags.TagRange> followers) {
        Set<ConsumerPart> parts = new LinkedHashSet<>();
        for (MergedTags.TagRange each : named) {
            ConsumerPart part = each.part();
            parts.add(part);
            if (terms.outcome.requeues() && each.keyHash() != 0 && part.requeueFrame < frame) {
                // Unsent messages may be followers too, and the client could not recognize them. So they are recalled.
                part.requeueFrame = frame;
                part.session.settlements().recall();
            }
            add(each, terms.outcome, terms.reason, terms.delayMs, terms.failure);
        }
        followers.forEach(MergedFrames::addRelease);
        parts.forEach(part -> endShare(part, frame));
    }

    /**
     * Requeues a message as failed, with its followers, outside the client's frames. The queue's back-off applies. Also
     * recalls the partition's unsent deliveries.
     */
    static void requeueAsFailed(MergedTags.TagRange message, ReturnReason reason, List<MergedTags.TagRange> followers) {
        message.part().session.settlements().recall();
        add(message, Outcome.REQUEUE, reason, Nack.QUEUE_BACKOFF, null);
        followers.forEach(MergedFrames::addRelease);
        message.part().session.settlements().endFrame();
    }

    /** Requeues messages without a failure, outside the client's frames. */
    static void release(List<MergedTags.TagRange> messages) {
        messages.forEach(MergedFrames::addRelease);
        messages.stream()
                .map(MergedTags.TagRange::part)
                .distinct()
                .forEach(part -> part.session.settlements().endFrame());
    }

    private static void addRelease(MergedTags.TagRange tags) {
        add(tags, Outcome.RELEASE, ReturnReason.NONE, 0, null);
    }

    private static void add(
            MergedTags.TagRange tags,
            Outcome outcome,
            ReturnReason reason,
            long delayMs,
            @Nullable FailureReason failure) {
        tags.part()
                .session
                .settlements()
                .add(outcome, reason, delayMs, tags.first() + tags.shift(), tags.last() + tags.shift(), failure);
    }

    private void endShare(ConsumerPart part, long frame) {
        addBlocker(frame);
        part.endFrame(frame);
    }

    /** Records how many of its own frames a partition has applied. */
    void onApplied(ConsumerPart part, long ownFrames) {
        part.onApplied(ownFrames, this::removeBlocker);
    }

    /** Returns the highest frame up to which all frames count as applied. */
    long appliedCount() {
        return unapplied.isEmpty() ? count : unapplied.firstKey() - 1;
    }
}
