package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.SessionEntries;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.queue.messages.MessageLoad;
import org.jspecify.annotations.Nullable;

/**
 * Computes what the limits of a topic's definition mean for one of its message lists. It changes no state;
 * {@link ListCapacity} enforces the limits.
 */
final class ListLimits {
    private ListLimits() {}

    /**
     * Returns a limit of the topic as it applies to one list. Unless the topic limits absent sessions, the limit of an
     * MQTT session is multiplied by the number of its filters, since format version 3 had a list for each filter.
     */
    static long scaled(long limit, @Nullable SessionMessageList session, QueueDefinition topic) {
        return session == null || topic.limitsAbsentSessions()
                ? limit
                : Math.min(limit, Long.MAX_VALUE / SessionEntries.MAX_FILTER_BYTES)
                        * Math.max(1, session.filterCount());
    }

    /**
     * Predicts how many messages a definition's limits would drop, at once or when the list gets its next message.
     *
     * @param arriving further messages that the list is assumed to have
     */
    static long predictOverflow(TopicMessageList list, QueueDefinition definition, MessageLoad arriving) {
        MessageLoad load = arriving.plus(new MessageLoad(list.messages(), list.bytes()));
        SessionMessageList session = list.session;
        if (session == null || definition.isStream() || definition.overflow() != OverflowPolicy.DROP_OLDEST) {
            long over = QueueSurvey.overflowing(definition.options(), load.messages(), load.bytes());
            long lowestFloor = definition.keepsUnacked() ? list.extras.lowestFloor() : RetentionFloors.NONE;
            return lowestFloor == RetentionFloors.NONE
                    ? over
                    : Math.min(over, RetentionFloors.countBefore(list, lowestFloor));
        }
        long beyond = QueueSurvey.countOverLimits(
                scaled(definition.maxMessages(), session, definition),
                scaled(definition.maxBytes(), session, definition),
                load.messages(),
                load.bytes());
        return definition.limitsAbsentSessions()
                ? Math.max(beyond, session.predictExcess(definition, list.bytes()))
                : beyond;
    }
}
