package io.sluice.gateway.flow;

import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes <em>short</em> queues, which drop or reject a burst unless their consumers take it at once. The gateway
 * usually raises a prefetch in bytes, and a partition's share of a prefetch, only when it is used up. That takes a
 * round trip to the shard, so the consumers of a short queue get both in advance.
 */
public final class ShortQueues {
    /** The size of the burst that a consumer takes at once, if its protocol has no prefetch in bytes. */
    private static final int BURST_BYTES = 32 << 20;

    /** The number of messages in such a burst. */
    private static final int BURST_COUNT = 10_000;

    private static final long MAX_TTL_MS = 1_000;

    private ShortQueues() {}

    /** Returns the prefetch in bytes that a consumer needs in advance; 0 unless the queue is short. */
    public static long burstBytes(@Nullable QueueOptions options) {
        return isShort(options, BURST_COUNT, BURST_BYTES) ? BURST_BYTES : 0;
    }

    /** Returns whether a queue with these options cannot keep a burst of this size until its consumer takes more. */
    public static boolean isShort(@Nullable QueueOptions options, long burstCount, long burstBytes) {
        if (options == null) {
            return false;
        }
        // If a length limit also counts unacked messages, a delivery frees no capacity.
        boolean limitsReadyOnly = options.get(QueueOption.BOUNDS).equals("ready");
        return isBelow(options.get(QueueOption.TTL_MS), MAX_TTL_MS)
                || limitsReadyOnly && isBelow(options.get(QueueOption.MAX_MESSAGES), burstCount)
                || limitsReadyOnly && isBelow(options.get(QueueOption.MAX_BYTES), burstBytes);
    }

    /** @param limit 0 for no limit */
    private static boolean isBelow(long limit, long amount) {
        return limit > 0 && limit < amount;
    }
}
