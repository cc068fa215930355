package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueStats;

/**
 * The ways in which a queue passes its messages to its dead-letter route without a consumer. If that is the queue's
 * purpose, as in a retry queue, a lower TTL or length limit only forwards sooner, and removing it stops the messages.
 */
enum Forwarding {
    EXPIRED,
    OVERFLOW;

    /** A longer TTL may be a safeguard of an ordinary queue whose consumers have not started yet. */
    private static final long MAX_USUAL_DELAY_MS = 3_600_000;

    /** Returns whether these effective options forward messages in this way. */
    boolean isSetIn(QueueOptions options) {
        boolean hasExchange = !options.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty();
        if (this == EXPIRED) {
            return hasExchange && options.get(QueueOption.TTL_MS) > 0;
        }
        OverflowPolicy overflow = options.get(QueueOption.OVERFLOW);
        return (options.get(QueueOption.MAX_MESSAGES) > 0 || options.get(QueueOption.MAX_BYTES) > 0)
                && (overflow == OverflowPolicy.DEAD_LETTER || (overflow == OverflowPolicy.DROP_OLDEST && hasExchange));
    }

    /** Returns whether the queue's messages leave it in this way, and never through a consumer. */
    boolean isPurposeOf(QueueOptions options, QueueStats stats) {
        QueueCounters counters = stats.counters();
        boolean hasForwarded = counters.deadLettered() + counters.expired() + counters.overflowed() > 0;
        return isSetIn(options)
                && stats.consumers() + stats.unacked() + stats.consumed() == 0
                && (hasForwarded || (this == EXPIRED && options.get(QueueOption.TTL_MS) <= MAX_USUAL_DELAY_MS));
    }
}
