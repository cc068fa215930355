package io.sluice.client;

import io.sluice.protocol.DeadLetter;
import io.sluice.protocol.LastFailure;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message that a {@link Receiver} has received. It is leased to the application, which must ack, nack or release it
 * with the receipt before the lease expires.
 *
 * @param body the decompressed body
 * @param key the message key, or an empty string
 * @param deliveryCount how often the message has been delivered, which is 1 for the first delivery
 * @param timestampMs when the message was published, by the server's clock
 * @param firstDeliveredMs when a receiver first received the message
 * @param deadLetter the queue that a dead letter came from, and the reason; null for other messages
 * @param offset the offset of the message in its stream, starting at 1; 0 for other queue types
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
    /** Creates a message of a queue that is not a stream. */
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

    /** Returns the message's partition, starting at 0. Each partition has its own offsets. */
    public int partition() {
        return receipt.partition();
    }

    /** As {@link Delivery#lastFailure}. */
    public @Nullable LastFailure lastFailure() {
        return LastFailure.of(headers);
    }
}
