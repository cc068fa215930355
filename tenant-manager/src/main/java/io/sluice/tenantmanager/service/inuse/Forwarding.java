package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueStats;

/**
 * The ways in which a queue passes its messages to its dead-letter route without a consumer: when they expire, or when
 * it overflows. Some queues exist only for that, such as a RabbitMQ retry queue. {@link OptionChange} judges them
 * differently: a lower TTL or length limit only forwards their messages sooner, while removing it leaves the messages
 * stuck.
 */
enum Forwarding {
    EXPIRED,
    OVERFLOW;

    /**
     * A queue that has not forwarded a message yet counts as a retry queue only up to this TTL. A longer TTL may be the
     * safeguard of an ordinary queue whose consumers have not started yet.
     */
    private static final long MAX_USUAL_DELAY_MS = 3_600_000;

    /** Returns whether these options, which include those from a policy, forward messages in this way. */
    boolean isSetIn(QueueOptions options) {
        boolean hasExchange = !options.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty();
        if (this == EXPIRED) {
            return hasExchange && options.get(QueueOption.TTL_MS) > 0;
        }
        OverflowPolicy overflow = options.get(QueueOption.OVERFLOW);
        return (options.get(QueueOption.MAX_MESSAGES) > 0 || options.get(QueueOption.MAX_BYTES) > 0)
                && (overflow == OverflowPolicy.DEAD_LETTER || (overflow == OverflowPolicy.DROP_OLDEST && hasExchange));
    }

    /** Returns whether the queue appears to exist only for forwarding in this way, and has had no consumption. */
    boolean isPurposeOf(QueueOptions options, QueueStats stats) {
        QueueCounters counters = stats.counters();
        boolean hasForwarded = counters.deadLettered() + counters.expired() + counters.overflowed() > 0;
        return isSetIn(options)
                && stats.consumers() + stats.unacked() + stats.consumed() == 0
                && (hasForwarded || (this == EXPIRED && options.get(QueueOption.TTL_MS) <= MAX_USUAL_DELAY_MS));
    }
}
