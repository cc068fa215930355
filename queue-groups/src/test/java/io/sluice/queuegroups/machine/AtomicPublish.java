package io.sluice.queuegroups.machine;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.machine.Model.Part;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Why the {@link Model} refuses a publish of which all messages are to be taken or none. */
final class AtomicPublish {
    private AtomicPublish() {}

    /** @param known messages at the start that have an outcome already @return null if it is taken */
    static @Nullable ErrorCode refusal(Model model, Model.Publish publish, long known) {
        ErrorCode refusal = publish.acks().areHeld() ? refusal(model, publish.parts(), known) : ErrorCode.CONFLICT;
        // A message whose lease is over may have left its queue to make room.
        if (refusal == null && !publish.acks().areHeld()) {
            return ErrorCode.CONFLICT;
        }
        if (refusal == null) {
            publish.acks().apply();
        }
        return refusal;
    }

    private static @Nullable ErrorCode refusal(Model model, List<Part> parts, long known) {
        Map<Long, Long> counts = new LinkedHashMap<>();
        Map<Long, List<Messages.Spec>> specs = new LinkedHashMap<>();
        long skip = known;
        for (Part part : parts) {
            long fresh = Math.max(0, part.specs().size() - Math.max(0, skip));
            skip -= part.specs().size();
            if (fresh > 0) {
                ModelQueue queue = model.queues.get(part.queueId());
                int from = part.specs().size() - (int) fresh;
                List<Messages.Spec> rest =
                        part.specs().subList(from, part.specs().size());
                specs.computeIfAbsent(part.queueId(), id -> new ArrayList<>()).addAll(rest);
                long repeats = queue == null ? 0 : queue.repeats.count(rest, model.nowMs);
                counts.merge(part.queueId(), fresh - repeats, Long::sum);
            }
        }
        counts.forEach((id, count) -> {
            ModelQueue queue = model.queues.get(id);
            if (queue != null && queue.options.get(QueueOption.OVERFLOW) == OverflowPolicy.DEAD_LETTER) {
                queue.moveOldest(model, count);
            }
        });
        for (Map.Entry<Long, Long> entry : counts.entrySet()) {
            ModelTopic topic = model.topics.get(entry.getKey());
            if (topic != null && topic.canTake(specs.get(topic.id))) {
                continue;
            }
            ModelQueue queue = model.queues.get(entry.getKey());
            if (queue == null) {
                return topic == null ? ErrorCode.NOT_FOUND : ErrorCode.QUOTA_EXCEEDED;
            }
            boolean drops = queue.options.get(QueueOption.OVERFLOW) == OverflowPolicy.DROP_OLDEST;
            long fixed = drops ? queue.held() - queue.idle.size() : queue.held();
            if (entry.getValue() > queue.bound() - fixed) {
                return ErrorCode.QUOTA_EXCEEDED;
            }
            if (entry.getValue() > queue.repeats.left(model.nowMs, model.limits.maxDedupeIdsPerTenant())) {
                return ErrorCode.THROTTLED;
            }
        }
        return null;
    }
}
