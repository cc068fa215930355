package io.sluice.gateway.spi.session;

import java.util.function.LongConsumer;

/**
 * Keeps a consumer's prefetch in bytes above the size of its client's unacked messages. A shard limits a prefetch both
 * by count and by bytes, but AMQP and MQTT guarantee a prefetch by count. A client may wait for that many messages
 * before it acks any, and would wait forever if the limit in bytes stopped the deliveries first.
 */
final class UnackedBytes {
    /**
     * A shard counts each message towards the prefetch with the average size of the messages that are stored with it.
     * That average is at most this size or twice the message's size, whichever is larger.
     */
    private static final int SMALL_BYTES = 1024;

    private final LongConsumer widen;
    private long limitBytes;
    private long largestBytes;
    /** An upper limit of the bytes that the shard counts for the client's unacked messages. */
    private long chargedBytes;

    UnackedBytes(int prefetchBytes, LongConsumer widen) {
        this.limitBytes = prefetchBytes;
        this.widen = widen;
    }

    /**
     * Records a message that was sent to the client, and raises the prefetch in bytes if needed.
     *
     * @param unackedCount the number of unacked messages, including this one
     */
    void written(int bytes, long unackedCount) {
        long charge = Math.max(SMALL_BYTES, 2L * bytes);
        largestBytes = unackedCount == 1 ? charge : Math.max(largestBytes, charge);
        chargedBytes = Math.min(chargedBytes + charge, unackedCount * largestBytes);
        if (chargedBytes >= limitBytes) {
            limitBytes = chargedBytes + chargedBytes / 2;
            widen.accept(limitBytes);
        }
    }
}
