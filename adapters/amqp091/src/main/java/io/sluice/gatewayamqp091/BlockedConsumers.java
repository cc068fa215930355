package io.sluice.gatewayamqp091;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The consumers that wait for their channel's global prefetch while late messages alone fill it.
 *
 * <p>A late message fills that prefetch until the client settles it, but no shard counts it any longer. So shards
 * deliver messages that the channel cannot take. Such a consumer releases them, and counts as timed out until the
 * prefetch has room. A consumer with unacked messages of its own is left to its own ack timeout.
 *
 * <p>A consumer is also blocked if it times out because a delivery has waited for the prefetch too long.
 */
final class BlockedConsumers {
    private static final int CHECK_INTERVAL_MS = 1_000;

    private final RabbitChannel channel;
    private final Set<RabbitConsumer> blocked = new LinkedHashSet<>();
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
            consumer.releaseIfBlocked();
            if (filledByLate) {
                add(consumer);
            }
        }
        watch();
    }

    /** Blocks the consumer, unless {@link RabbitConsumer#block} declines. */
    void add(RabbitConsumer consumer) {
        if (consumer.block()) {
            blocked.add(consumer);
        }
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
