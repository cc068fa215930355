package io.sluice.gateway.session;

import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.frame.Ranges;

/**
 * Tells an {@link AckTimeout} which message of a {@link MergedConsumer} is the client's oldest. The partitions cannot:
 * each has an oldest message of its own, which the client may not have started.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedAckTimeout {
    final AckTimeout timeout;

    private final MergedTags tags;

    MergedAckTimeout(SessionScope scope, QueueRef home, MergedTags tags, AckTimeout.Owner consumer) {
        this.tags = tags;
        this.timeout = new AckTimeout(scope, home, consumer);
    }

    /** The client got or lost messages. */
    void changed() {
        MergedTags.Stretch oldest = tags.oldest();
        timeout.timer.watch(oldest == null ? 0 : oldest.first());
    }

    /** Call it before {@link #changed}. */
    void settled(Ranges ranges) {
        for (int i = 0; i < ranges.count(); i++) {
            timeout.timer.settled(ranges.first(i), ranges.last(i));
        }
    }

    void overdue(long timeoutMs) {
        timeout.timer.enforce(timeoutMs);
    }

    void close() {
        timeout.timer.watch(0);
    }
}
