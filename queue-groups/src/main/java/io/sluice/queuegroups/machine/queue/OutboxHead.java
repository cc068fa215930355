package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import it.unimi.dsi.fastutil.longs.LongList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The first messages of an outbox, which the leader forwards next, and the outbox's statistics. Immutable.
 *
 * @param firstPosition the position of the first message in the outbox
 * @param ranges the locations of the first messages in the log, in the order of the outbox
 * @param waitingCount the number of all messages in the outbox
 * @param oldestMs the machine time at which the first message was published, or dead-lettered if there is a route
 * @param route null unless the messages go to an exchange: as dead letters, or because their delay has ended
 * @param origins one for each range if there is a route, else empty
 * @param failures the reasons of the dead letters that have one, by the number of their range
 * @param dueTimes one for each range. It has a meaning only for the occurrence of a repeating schedule
 * @param refusableCount the number of messages, counted from the start, that a full partition may refuse; their
 *     producer then gets a rejection. The others wait for capacity
 * @param subscription the topic's subscription to which redriven messages return; otherwise empty
 */
public record OutboxHead(
        OutboxId id,
        long firstPosition,
        List<MessageRange> ranges,
        long waitingCount,
        long oldestMs,
        @Nullable DeadLetterRoute route,
        List<DeadLetterOrigin> origins,
        Map<Integer, FailureRef> failures,
        LongList dueTimes,
        int refusableCount,
        String subscription) {

    OutboxHead withSubscription(String name) {
        return new OutboxHead(
                id,
                firstPosition,
                ranges,
                waitingCount,
                oldestMs,
                route,
                origins,
                failures,
                dueTimes,
                refusableCount,
                name);
    }

    public OutboxHead withRefusable(int count) {
        return new OutboxHead(
                id,
                firstPosition,
                ranges,
                waitingCount,
                oldestMs,
                route,
                origins,
                failures,
                dueTimes,
                count,
                subscription);
    }
}
