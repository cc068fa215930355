package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.StreamExtent;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.store.MessageList;
import org.jspecify.annotations.Nullable;

/**
 * Checks the position at which a subscription of a stream starts or to which it seeks, for
 * {@link SubscriptionRequests}, and converts it to an offset.
 */
final class StreamOffsets {
    private StreamOffsets() {}

    /**
     * Returns the error message if a subscription cannot move to the position, or null if it can.
     *
     * @param list the list that the subscription reads; null if that does not exist yet
     */
    static @Nullable String problem(
            QueueDefinition queue, @Nullable TopicMessageList list, StartPosition to, GroupContext context) {
        if (!queue.isStream()) {
            return "queue " + queue.name() + " has form " + queue.form()
                    + ", so a subscription cannot start at or seek to '" + to + "': use a queue of form stream";
        }
        if (list == null || !list.retains()) {
            return "this subscription is filtered at publish, so it cannot start at or seek to '" + to
                    + "': delete it and create it again";
        }
        return to.kind() != StartPosition.Kind.OFFSET || to.value() <= list.ready.end()
                ? null
                : "offset " + to + " is beyond the end of stream " + queue.name() + ": use " + list.ready.headPosition()
                        + " to " + list.ready.end() + ", earliest or latest" + extent(list, context);
    }

    /**
     * Returns a suffix for the error message that describes the readable offsets. It is empty if each offset from the
     * head to the end has a readable message.
     */
    private static String extent(TopicMessageList list, GroupContext context) {
        MessageList ready = list.ready;
        long stableEnd = ready.stable().end();
        if (!context.shard().has(FormatFeature.KAFKA_TRANSACTIONS)
                || stableEnd == ready.end() && ready.messages() == ready.end() - ready.headPosition()) {
            return "";
        }

        long last = ready.stable().stablePart(ready.first()) == null
                ? 0
                : ready.stable().lastPosition();
        return " " + new StreamExtent(list.extras.intactFrom(), last);
    }

    /**
     * Converts the position to an offset. {@code latest} means the stable end, before the first unfinished Kafka
     * transaction, and a time gives at most that end. An explicit offset is only raised to 1, so it may lie before the
     * head, in a gap, or after the stable end.
     */
    static long offset(MessageList list, StartPosition to, ShardContext shard) {
        return switch (to.kind()) {
            case EARLIEST -> list.headPosition();
            case DEFAULT, LATEST -> list.stable().end();
            case LAST ->
                shard.has(FormatFeature.KAFKA_TRANSACTIONS)
                        ? list.stable().lastPosition()
                        : Math.max(list.headPosition(), list.end() - 1);
            case OFFSET -> Math.max(1, to.value());
            case TIME -> Math.min(list.positionAt(to.value()), list.stable().end());
        };
    }
}
