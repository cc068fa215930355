package io.sluice.benchmark.load;

import java.util.BitSet;

/**
 * Checks that every message of one producer arrives, once and in order. Messages are numbered from 0.
 *
 * <p>A message that arrives again counts as doubled only if its delivery count does not say so.
 *
 * <p><em>Confined to:</em> the consumer's thread; the figures may be read when it has ended.
 */
public final class DeliveryChecker {
    private final BitSet seen = new BitSet();
    private long received;
    private long doubled;
    private long redelivered;
    private long outOfOrder;
    private final long[] highest;

    public DeliveryChecker() {
        this(1);
    }

    /** @param keyCount messages take so many keys in turn, and only those of one key are in order; 0 for no order */
    public DeliveryChecker(int keyCount) {
        highest = new long[keyCount];
    }

    public void onDelivery(long number, int deliveryCount) {
        int bit = Math.toIntExact(number);
        if (seen.get(bit)) {
            if (deliveryCount > 1) {
                redelivered++;
            } else {
                doubled++;
            }
            return;
        }
        seen.set(bit);
        received++;
        if (highest.length > 0) {
            int key = bit % highest.length;
            if (number < highest[key] && deliveryCount == 1) {
                outOfOrder++;
            }
            highest[key] = Math.max(highest[key], number);
        }
    }

    /** Different messages received. */
    public long received() {
        return received;
    }

    /** Messages below {@code published} that never came, of those that {@code confirmed} holds. */
    public long lost(BitSet confirmed) {
        BitSet missing = (BitSet) confirmed.clone();
        missing.andNot(seen);
        return missing.cardinality();
    }

    public long doubled() {
        return doubled;
    }

    public long redelivered() {
        return redelivered;
    }

    public long outOfOrder() {
        return outOfOrder;
    }
}
