package io.sluice.benchmark.chaos;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What one producer publishes to one queue, numbered from 0, and what became of each message, in seven bytes a message.
 * Each subscription of a topic has a lane of its own with the same messages.
 *
 * <p><em>Confined to:</em> the lock of its {@link Judge}.
 */
final class ProducerHistory {
    static final int KEYS = 16;
    static final int COUNTS_TOLD_APART = 15;

    private static final int CONFIRMED = 1;
    private static final int REFUSED = 2;
    private static final int UNKNOWN = 4;
    private static final int FINISHED = 8;
    private static final int OUTCOMES = CONFIRMED | REFUSED | UNKNOWN;

    private final int id;
    private final String tenant;
    private final String queue;
    private final boolean byKey;
    /** The same messages as another subscription gets them. */
    private final @Nullable ProducerHistory copy;

    private final int[] highestOfKey = new int[KEYS];
    private byte[] outcomes = new byte[1 << 10];
    private char[] countsSeen = new char[1 << 10];
    /** Among the publishes, confirms and deliveries of all lanes. */
    private int[] publishOrder = new int[1 << 10];
    /** The same for its confirm or first delivery, whichever came first; 0 before both. */
    private int[] storeOrder = new int[1 << 10];

    private int published;
    private int publishedWithMajority = Integer.MAX_VALUE;

    ProducerHistory(int id, String tenant, String queue, boolean byKey, @Nullable ProducerHistory copy) {
        this.id = id;
        this.tenant = tenant;
        this.queue = queue;
        this.byKey = byKey;
        this.copy = copy;
        Arrays.fill(highestOfKey, -1);
    }

    int id() {
        return id;
    }

    boolean belongsTo(String otherTenant, String otherQueue) {
        return tenant.equals(otherTenant) && queue.equals(otherQueue);
    }

    @Nullable
    ProducerHistory copy() {
        return copy;
    }

    /** The one that is consumed there; this one if none is. */
    ProducerHistory consumedFrom(String otherTenant, String otherQueue) {
        for (ProducerHistory each = this; each != null; each = each.copy) {
            if (each.belongsTo(otherTenant, otherQueue)) {
                return each;
            }
        }
        return this;
    }

    /** Whether the order of a key holds over all consumers; else the order of the producer holds for each consumer. */
    boolean byKey() {
        return byKey;
    }

    int published() {
        return published;
    }

    /** @param order grows with each call of this and of {@link #stored}, over all lanes */
    int publish(int order) {
        if (published == outcomes.length) {
            outcomes = Arrays.copyOf(outcomes, 2 * published);
            countsSeen = Arrays.copyOf(countsSeen, 2 * published);
            storeOrder = Arrays.copyOf(storeOrder, 2 * published);
            publishOrder = Arrays.copyOf(publishOrder, 2 * published);
        }
        publishOrder[published] = order;
        return published++;
    }

    boolean isPublished(int number) {
        return number >= 0 && number < published;
    }

    /** From now on until {@link #majorityIsBack}, what is published must not be confirmed. */
    void majorityIsGone() {
        publishedWithMajority = published;
    }

    void majorityIsBack() {
        publishedWithMajority = Integer.MAX_VALUE;
    }

    boolean isWithoutMajority(int number) {
        return number >= publishedWithMajority;
    }

    /** @return whether it is the first outcome */
    boolean confirm(int number) {
        return outcome(number, CONFIRMED);
    }

    boolean refuse(int number) {
        return outcome(number, REFUSED);
    }

    boolean unknown(int number) {
        return outcome(number, UNKNOWN);
    }

    private boolean outcome(int number, int outcome) {
        boolean first = !hasOutcome(number);
        outcomes[number] |= (byte) outcome;
        return first;
    }

    boolean isConfirmed(int number) {
        return (outcomes[number] & CONFIRMED) != 0;
    }

    /** The message is known to be stored. */
    void stored(int number, int order) {
        storeOrder[number] = storeOrder[number] == 0 ? order : storeOrder[number];
    }

    /** Confirms of different producers may arrive in any order, so they alone do not tell. */
    boolean isSurelyStoredAfter(int number, ProducerHistory other, int otherNumber) {
        return this == other ? number > otherNumber : publishOrder[number] > other.storeOrder[otherNumber];
    }

    boolean isRefused(int number) {
        return (outcomes[number] & REFUSED) != 0;
    }

    boolean hasOutcome(int number) {
        return (outcomes[number] & OUTCOMES) != 0;
    }

    /** Its consumer acked it, and the server applied that. */
    void finish(int number) {
        outcomes[number] |= FINISHED;
    }

    boolean isFinished(int number) {
        return (outcomes[number] & FINISHED) != 0;
    }

    /** The key of a message, as all lanes of its queue share it. */
    String queueKey(int number) {
        return tenant + " " + queue + " " + ChaosBody.key(number);
    }

    boolean isSeen(int number) {
        return countsSeen[number] != 0;
    }

    /** @return whether no delivery under this count was seen before; very high counts are not told apart */
    boolean see(int number, int deliveryCount) {
        int bit = 1 << Math.min(deliveryCount - 1, COUNTS_TOLD_APART);
        boolean before = (countsSeen[number] & bit) != 0;
        countsSeen[number] |= (char) bit;
        return !before || deliveryCount > COUNTS_TOLD_APART;
    }

    /** Whether a delivery under a higher count was seen, as far as counts are told apart. */
    boolean isSeenAbove(int number, int deliveryCount) {
        return deliveryCount <= COUNTS_TOLD_APART && (countsSeen[number] >> deliveryCount) != 0;
    }

    /** Notes the first sight of a message; answers the highest number seen of its key before. */
    int firstSight(int number) {
        int key = number % KEYS;
        int before = highestOfKey[key];
        highestOfKey[key] = Math.max(before, number);
        return before;
    }

    @Override
    public String toString() {
        return tenant + " " + queue + " lane " + id;
    }
}
