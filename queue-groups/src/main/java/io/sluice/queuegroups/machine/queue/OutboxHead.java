package io.sluice.queuegroups.machine.queue;

import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.MessageRange;
import java.util.List;

/**
 * The first messages of an outbox, and its figures. Immutable.
 *
 * @param ranges places of the first messages in the log, in the order of the outbox
 * @param waitingCount all messages of the outbox
 * @param oldestMs machine time at which the first one was published
 */
public record OutboxHead(
        OutboxId id, long firstPosition, List<MessageRange> ranges, long waitingCount, long oldestMs) {}
