package io.sluice.gatewayamqp091;

import java.util.ArrayList;
import java.util.List;

/**
 * The consumers that wait for their channel's global prefetch while late messages alone fill it.
 *
 * <p>A late message fills that prefetch until the client settles it, but no shard counts it any longer. So shards
 * deliver messages that the channel cannot take. Such a consumer releases them, and counts as timed out until the
 * prefetch has room. A consumer with unacked messages of its own is left to its own ack timeout.
 *
 * <p>A consumer is also blocked if a delivery has waited so long that it timed out. The shard has requeued that
 * message, so the client must not get the waiting copy.
 */
final class BlockedConsumers {
    private static final int CHECK_INTERVAL_MS = 1_000;

    private final RabbitChannel channel;
    private final List<RabbitConsumer> blocked = new ArrayList<>();
    private boolean armed;

    BlockedConsumers(RabbitChannel channel) {
        this.channel = channel;
    }

    /** Call it when a delivery waits for the full prefetch. */
    void watch() {
        if (!armed) {
            armed = true;
            channel.session.gateway.after(CHECK_INTERVAL_MS, this::check);
        }
    }

    private void check() {
        armed = false;
        List<RabbitConsumer> waiting = channel.consumers.waitingForPrefetch();
        if (waiting.isEmpty()) {
            return;
        }
        boolean filledByLate = channel.consumers.isFilledByLateMessages();
        for (RabbitConsumer consumer : waiting) {
            if ((filledByLate || consumer.isTimedOut()) && consumer.block()) {
                blocked.add(consumer);
            }
        }
        watch();
    }

    /** Call it when the prefetch has room. */
    void unblockAll() {
        if (!blocked.isEmpty()) {
            List<RabbitConsumer> all = List.copyOf(blocked);
            blocked.clear();
            all.forEach(RabbitConsumer::unblock);
        }
    }

    void forget(RabbitConsumer consumer) {
        blocked.remove(consumer);
    }
}
