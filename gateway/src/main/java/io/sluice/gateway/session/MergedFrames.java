package io.sluice.gateway.session;

import io.sluice.gateway.shards.SettleBatcher;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts the ACK and NACK frames of a {@link MergedConsumer}. A frame is applied when all partitions have applied their
 * shares of it and of all earlier ones. <em>Confined to:</em> one event loop.
 */
final class MergedFrames {
    /** How many partitions have still to apply each frame. */
    private final TreeMap<Long, Integer> open = new TreeMap<>();

    private long count;

    /** Continues the frames of a consumer whose queue had one partition. */
    void inherit(ConsumerPart part) {
        SettleBatcher settles = part.session.settles();
        count = settles.frames();
        part.returnFrame = count;
        part.session.recall();
        if (settles.appliedFrames() < count) {
            end(part, settles.appliedFrames() + 1);
        } else {
            part.session.endFrame();
        }
    }

    /**
     * Gives each partition its share of the next frame.
     *
     * @param followers return behind those that the client has named
     */
    void send(Outcome outcome, long delayMs, List<MergedTags.Stretch> named, List<MergedTags.Stretch> followers) {
        count++;
        Set<ConsumerPart> parts = new LinkedHashSet<>();
        for (MergedTags.Stretch each : named) {
            ConsumerPart part = each.part();
            parts.add(part);
            if (outcome.returns() && each.key() != 0 && part.returnFrame < count) {
                // Unsent messages may be followers too, and the client could not tell.
                part.returnFrame = count;
                part.session.recall();
            }
            add(each, outcome, delayMs);
        }
        followers.forEach(each -> add(each, Outcome.RELEASE, 0));
        parts.forEach(part -> end(part, count));
    }

    private static void add(MergedTags.Stretch tags, Outcome outcome, long delayMs) {
        tags.part().session.add(outcome, delayMs, tags.first() + tags.shift(), tags.last() + tags.shift());
    }

    private void end(ConsumerPart part, long frame) {
        open.merge(frame, 1, Integer::sum);
        part.endFrame(frame);
    }

    /** The partition has applied so many of its own frames. */
    void applied(ConsumerPart part, long ownFrames) {
        part.applied(ownFrames, frame -> open.computeIfPresent(frame, (any, left) -> left == 1 ? null : left - 1));
    }

    long appliedCount() {
        return open.isEmpty() ? count : open.firstKey() - 1;
    }
}
