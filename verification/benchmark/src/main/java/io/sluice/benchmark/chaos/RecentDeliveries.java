package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Custody.Hand;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The deliveries of one queue in the last minute. They tell what a returned message has waited for.
 *
 * <p><em>Confined to:</em> the lock of its {@link Judge}.
 */
final class RecentDeliveries {
    private static final long KEPT_US = 60_000_000;

    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private final Patience patience;

    private record Delivery(long atUs, Hand hand, ProducerHistory lane, int number) {}

    RecentDeliveries(Patience patience) {
        this.patience = patience;
    }

    void add(long nowUs, Hand hand, ProducerHistory lane, int number) {
        deliveries.add(new Delivery(nowUs, hand, lane, number));
        while (deliveries.getFirst().atUs < nowUs - KEPT_US) {
            deliveries.removeFirst();
        }
    }

    /**
     * Until when the queue, from {@code sinceUs} on, delivered nothing but messages that were confirmed before this
     * one, and did not pause for longer than it may.
     */
    long servedOlderUntilUs(long sinceUs, ProducerHistory lane, int number) {
        long untilUs = sinceUs;
        for (Delivery each : deliveries) {
            if (each.atUs > sinceUs) {
                long pauseUs = patience.waitedUs(untilUs) - patience.waitedUs(each.atUs);
                if (pauseUs > patience.boundUs() || !each.lane.isConfirmedBefore(each.number, lane, number)) {
                    break;
                }
                untilUs = each.atUs;
            }
        }
        return untilUs;
    }

    /** The longest time since {@code sinceUs} between two deliveries to this consumer, with one that comes now. */
    long longestSilenceUs(Hand hand, long sinceUs, long nowUs) {
        long longestUs = 0;
        long lastUs = nowUs;
        for (Delivery each : deliveries) {
            if (each.hand == hand) {
                longestUs = Math.max(longestUs, each.atUs - Math.max(lastUs, sinceUs));
                lastUs = each.atUs;
            }
        }
        return Math.max(longestUs, nowUs - Math.max(lastUs, sinceUs));
    }
}
