package io.sluice.gatewayamqp.message;

import io.sluice.protocol.Message;
import io.sluice.protocol.MessageValidator;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes the delay of one message from the properties and annotations with which brokers schedule messages. The
 * longest delay applies, because a forwarded message may have an old due time beside its new delay.
 */
final class RequestedDelay {
    /** ActiveMQ's property. ActiveMQ removes it from a delayed message, and starts the TTL after the delay. */
    static final String ACTIVEMQ_DELAY = "AMQ_SCHEDULED_DELAY";

    private static final String DELIVERY_DELAY = "x-opt-delivery-delay";
    private static final String DELIVERY_TIME = "x-opt-delivery-time";
    private static final Set<String> DELAYS = Set.of(DELIVERY_DELAY, ACTIVEMQ_DELAY);
    private static final Set<String> DUE_TIMES = Set.of(
            DELIVERY_TIME,
            "x-opt-scheduled-enqueue-time",
            "AMQ_SCHEDULED_TIME",
            "_AMQ_SCHED_DELIVERY",
            "_HQ_SCHED_DELIVERY",
            "x-qpid-not-valid-before");

    /** 1 January 2001. An earlier due time was most likely given in seconds, or meant as a delay. */
    private static final long EARLIEST_TIME_MS = 978_307_200_000L;

    private static final Pattern NUMBER = Pattern.compile("\\+?\\d{1,30}(\\.\\d{1,30})?");

    private final long nowMs;
    private final MessageSettings settings;
    private long delayMs = Message.QUEUE_DELAY;

    RequestedDelay(long nowMs, MessageSettings settings) {
        this.nowMs = nowMs;
        this.settings = settings;
    }

    /** Returns {@link Message#QUEUE_DELAY} unless the message has a delay of its own. */
    long delayMs() {
        return delayMs;
    }

    /** Reads a property or annotation. Returns the delay that it requests, or 0 if it requests none. */
    long read(String name, @Nullable Object value, boolean isAnnotation) {
        boolean isTime = DUE_TIMES.contains(name);
        if (value == null || !(isTime || DELAYS.contains(name))) {
            return 0;
        }
        long number = number(value);
        long requestedMs = isTime ? Math.max(nowMs, number) - nowMs : Math.max(0, number);
        if (number < 0 || (number > 0 && requestedMs == 0 && number < EARLIEST_TIME_MS)) {
            settings.property("invalid delay or time");
        } else if (requestedMs > MessageValidator.MAX_DURATION_MS) {
            settings.property("delay beyond ten years");
        }
        // As in format version 6, these two replace the queue's delay even with 0, and are rejected if too long.
        boolean isExact =
                isAnnotation && value instanceof Long && (name.equals(DELIVERY_TIME) || name.equals(DELIVERY_DELAY));
        if (!isExact) {
            requestedMs = Math.min(requestedMs, MessageValidator.MAX_DURATION_MS);
        }
        if (isExact || requestedMs > 0) {
            delayMs = Math.max(delayMs, requestedMs);
        }
        return requestedMs;
    }

    /** Returns -1 for a value that is not a number. Numbers beyond the range of a long become its maximum. */
    private static long number(Object value) {
        if (value instanceof Long exact) {
            return exact;
        }
        if (value instanceof Number other) {
            return other.doubleValue() >= 0 ? (long) Math.ceil(other.doubleValue()) : -1;
        }
        return value instanceof String text && NUMBER.matcher(text.strip()).matches()
                ? (long) Math.ceil(Double.parseDouble(text))
                : -1;
    }
}
