package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.StreamExtent;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.ShardScope;
import io.sluice.queuegroups.machine.store.Line;
import org.jspecify.annotations.Nullable;

/** Finds the offset that a start or a seek means. */
final class StreamPlaces {
    private StreamPlaces() {}

    /**
     * Why a subscription cannot go there, for people, or null.
     *
     * @param line that it reads; null if that does not exist yet
     */
    static @Nullable String problem(
            QueueDefinition queue, @Nullable TopicLine line, StartPosition to, GroupContext context) {
        if (!queue.isStream()) {
            return "queue " + queue.name() + " has form " + queue.form()
                    + ", so a subscription cannot start at or seek to '" + to + "': use a queue of form stream";
        }
        if (line == null || !line.retains()) {
            return "this subscription is filtered at publish, so it cannot start at or seek to '" + to
                    + "': delete it and make it again";
        }
        return to.kind() != StartPosition.Kind.OFFSET || to.value() <= line.ready.end()
                ? null
                : "offset " + to + " is beyond the end of stream " + queue.name() + ": use " + line.ready.front()
                        + " to " + line.ready.end() + ", earliest or latest" + extent(line, context);
    }

    /** Empty if each offset from the front to the end has a readable message. */
    private static String extent(TopicLine line, GroupContext context) {
        Line ready = line.ready;
        long stableEnd = ready.stable().end();
        if (!context.shard().has(FormatFeature.KAFKA_TRANSACTIONS)
                || stableEnd == ready.end() && ready.messages() == ready.end() - ready.front()) {
            return "";
        }

        long last =
                ready.stable().of(ready.first()) == null ? 0 : ready.stable().lastPosition();
        return " " + new StreamExtent(line.annex.intactFrom(), last);
    }

    static long offset(Line line, StartPosition to, ShardScope shard) {
        return switch (to.kind()) {
            case EARLIEST -> line.front();
            case DEFAULT, LATEST -> line.stable().end();
            case LAST ->
                shard.has(FormatFeature.KAFKA_TRANSACTIONS)
                        ? line.stable().lastPosition()
                        : Math.max(line.front(), line.end() - 1);
            case OFFSET -> Math.max(1, to.value());
            case TIME -> Math.min(line.positionAt(to.value()), line.stable().end());
        };
    }
}
