package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message that a {@link Receiver} got, leased to this application until it settles it with the receipt.
 *
 * @param body decompressed
 * @param key an empty string if it has none
 * @param deliveryCount 1 for the first delivery
 * @param timestampMs when it was published, by the server's clock
 * @param firstDeliveredMs when a receiver got it for the first time
 * @param deadLetter why it is in a dead-letter queue, null in others
 * @param offset its place in a stream, from 1 on; 0 in a queue of another form
 */
public record ReceivedMessage(
        byte[] body,
        String key,
        Map<String, String> headers,
        int deliveryCount,
        long timestampMs,
        long firstDeliveredMs,
        @Nullable DeadLetter deadLetter,
        Receipt receipt,
        long offset) {
    /** Of a queue that is no stream. */
    public ReceivedMessage(
            byte[] body,
            String key,
            Map<String, String> headers,
            int deliveryCount,
            long timestampMs,
            long firstDeliveredMs,
            @Nullable DeadLetter deadLetter,
            Receipt receipt) {
        this(body, key, headers, deliveryCount, timestampMs, firstDeliveredMs, deadLetter, receipt, 0);
    }

    /** The partition of its queue, from 0 on. Each partition has its own offsets. */
    public int partition() {
        return receipt.partition();
    }
}
