package io.sluice.gatewayamqp091;

import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.RabbitArguments;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A consumer as a client wants it.
 *
 * @param prefetchCount 0 for no limit
 * @param nextOffsets by partition, of a consumer that this one replaces
 */
record ConsumeRequest(
        String tag, String queue, boolean noAck, int prefetchCount, SubscriptionSpec subscription, long[] nextOffsets) {
    static final String STREAM_OFFSET = "x-stream-offset";

    private static final long CLOCK_MARGIN_MS = 1_000;

    /** Where a consumer of a stream begins. RabbitMQ counts offsets from 0, and Sluice from 1. */
    static StartPosition start(@Nullable Object offset, long nowMs) {
        if (offset == null || offset.equals("next")) {
            return StartPosition.LATEST;
        } else if (offset.equals("first")) {
            return StartPosition.EARLIEST;
        } else if (offset.equals("last")) {
            return StartPosition.LAST;
        } else if (offset instanceof byte[] word) {
            return start(new String(word, StandardCharsets.UTF_8), nowMs);
        } else if (offset instanceof Long number) {
            return number < 0 ? StartPosition.EARLIEST : StartPosition.offset(Math.min(number, Long.MAX_VALUE - 1) + 1);
        } else if (offset instanceof Instant time) {
            return StartPosition.time(time.toEpochMilli());
        }
        try {
            RabbitArguments age = RabbitArguments.of(Map.of(RabbitArguments.QUEUE_TYPE, "stream", "x-max-age", offset));
            return StartPosition.time(Math.max(0, nowMs - age.options().get(QueueOption.MAX_AGE_MS)));
        } catch (IllegalArgumentException noAge) {
            throw ReplyCode.PRECONDITION_FAILED.because("invalid arg '" + STREAM_OFFSET + "' of '" + offset
                    + "': use first, last, next, an offset, a timestamp, or an age such as 10m");
        }
    }

    /** Earlier messages of the stream are skipped; 0 if it names no offset. */
    long firstOffset() {
        StartPosition start = subscription.start();
        return start.kind() == StartPosition.Kind.OFFSET ? start.value() : 0;
    }

    /** A shard refuses an offset that its stream has not reached, but RabbitMQ waits for it. So begin earlier. */
    SubscriptionSpec beforeItsOffset(long askedMs) {
        return subscription.withStart(StartPosition.time(Math.max(0, askedMs - CLOCK_MARGIN_MS)));
    }

    ConsumeRequest from(StartPosition start) {
        return new ConsumeRequest(tag, queue, noAck, prefetchCount, subscription.withStart(start), nextOffsets);
    }

    /** Earlier messages of that partition are skipped. */
    long firstOffset(int partition) {
        return Math.max(
                partition == 0 ? firstOffset() : 0, partition < nextOffsets.length ? nextOffsets[partition] : 0);
    }

    /** No start names an offset in each partition. So it begins where it began, and skips what the client has had. */
    ConsumeRequest skipping(long[] offsets) {
        long[] next = offsets.clone();
        next[0] = Math.max(next[0], firstOffset());
        return new ConsumeRequest(
                tag,
                queue,
                noAck,
                prefetchCount,
                firstOffset() > 0 ? subscription.withStart(StartPosition.EARLIEST) : subscription,
                next);
    }
}
