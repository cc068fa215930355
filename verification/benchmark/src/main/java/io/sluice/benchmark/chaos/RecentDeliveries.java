package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Custody.Hand;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * The deliveries of one queue in the last minute. They tell what a returned message has waited for.
 *
 * <p><em>Confined to:</em> the lock of its {@link Judge}.
 */
final class RecentDeliveries {
    private static final long KEPT_US = 60_000_000;

    private final Deque<Delivery> deliveries = new ArrayDeque<>();
    private final Map<Hand, String> lastKeys = new WeakHashMap<>();
    private final Patience patience;

    /** @param continuesKey whether order is by key, and the consumer's delivery before it had the same key */
    private record Delivery(long atUs, Hand hand, ProducerHistory lane, int number, boolean continuesKey) {}

    RecentDeliveries(Patience patience) {
        this.patience = patience;
    }

    void add(long nowUs, Hand hand, ProducerHistory lane, int number) {
        String key = ChaosBody.key(number);
        boolean continuesKey = lane.byKey() && key.equals(lastKeys.put(hand, key));
        deliveries.add(new Delivery(nowUs, hand, lane, number, continuesKey));
        while (deliveries.getFirst().atUs < nowUs - KEPT_US) {
            deliveries.removeFirst();
        }
    }

    /**
     * Until when the queue, from {@code sinceUs} on, delivered no message that is newer than this one, and did not
     * pause for longer than it may. Newer ones that follow another of their key do not count: a key goes as a whole.
     */
    long servedOlderUntilUs(long sinceUs, ProducerHistory lane, int number) {
        long untilUs = sinceUs;
        for (Delivery each : deliveries) {
            if (each.atUs > sinceUs) {
                long pauseUs = patience.waitedUs(untilUs) - patience.waitedUs(each.atUs);
                boolean overtakes = !each.continuesKey && each.lane.isSurelyStoredAfter(each.number, lane, number);
                if (pauseUs > patience.boundUs() || overtakes) {
                    break;
                }
                untilUs = each.atUs;
            }
        }
        return untilUs;
    }

    /** For how long, since {@code sinceUs}, others were served while this consumer got nothing after a delivery. */
    long passedOverUs(Hand hand, long sinceUs) {
        long longestUs = 0;
        long firstUs = -1;
        boolean served = false;
        for (Delivery each : deliveries) {
            if (each.hand == hand) {
                served = true;
                firstUs = -1;
            } else if (served && each.atUs > sinceUs) {
                firstUs = firstUs < 0 ? each.atUs : firstUs;
                longestUs = Math.max(longestUs, patience.waitedUs(firstUs) - patience.waitedUs(each.atUs));
            }
        }
        return longestUs;
    }
}
