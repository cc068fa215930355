package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first messages of an outbox, and its figures. Immutable.
 *
 * @param ranges places of the first messages in the log, in the order of the outbox
 * @param waitingCount all messages of the outbox
 * @param oldestMs machine time at which the first one was published
 * @param route set if the messages are dead letters for an exchange
 * @param origins then one for each range, else empty
 * @param refusableCount see {@link io.sluice.queuegroups.api.command.ForwardCommand}
 * @param subscription likewise
 */
public record OutboxHead(
        OutboxId id,
        long firstPosition,
        List<MessageRange> ranges,
        long waitingCount,
        long oldestMs,
        @Nullable DeadLetterRoute route,
        List<DeadLetterOrigin> origins,
        int refusableCount,
        String subscription) {

    OutboxHead withSubscription(String name) {
        return new OutboxHead(id, firstPosition, ranges, waitingCount, oldestMs, route, origins, refusableCount, name);
    }

    public OutboxHead withRefusable(int count) {
        return new OutboxHead(id, firstPosition, ranges, waitingCount, oldestMs, route, origins, count, subscription);
    }
}
