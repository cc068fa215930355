package io.sluice.gatewayrocketmq;

import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.sluice.protocol.Deferral;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads from a message's properties whether it waits outside its topic. Methods throw {@link Declined}. Stateless. */
final class Delays {
    /** The delays of the levels 1 to 18, as RocketMQ has them by default. */
    private static final List<Integer> LEVEL_SECONDS =
            List.of(1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1_200, 1_800, 3_600, 7_200);

    private Delays() {}

    /** @param level from 1; a higher one than the last is the last */
    static long ofLevelMs(long level) {
        return 1_000L * LEVEL_SECONDS.get((int) Math.max(1, Math.min(level, LEVEL_SECONDS.size())) - 1);
    }

    static boolean isHalf(RocketMessage message) {
        return Boolean.parseBoolean(message.property(MessageProperties.HALF_MESSAGE));
    }

    /** Returns how the message waits, or null if it is due. As in RocketMQ, a level overrides a timer. */
    static @Nullable Deferral schedule(RocketMessage message, String id, long nowMs) {
        long level = number(message, MessageProperties.DELAY_LEVEL);
        if (level > 0) {
            return Deferral.afterDelay(id, ofLevelMs(level));
        }
        long delayMs = message.properties().containsKey(MessageProperties.DELAY_SECONDS)
                ? TimeUnit.SECONDS.toMillis(number(message, MessageProperties.DELAY_SECONDS))
                : number(message, MessageProperties.DELAY_MILLIS);
        if (delayMs > 0) {
            return Deferral.afterDelay(id, delayMs);
        }
        long dueMs = number(message, MessageProperties.DELIVER_AT);
        return dueMs > nowMs ? Deferral.atTime(id, dueMs) : null;
    }

    /** Returns how long a half message waits for its outcome before a producer is asked. */
    static long firstCheckMs(RocketMessage message) {
        long seconds = number(message, MessageProperties.FIRST_CHECK_SECONDS);
        return seconds > 0 ? TimeUnit.SECONDS.toMillis(seconds) : Deferral.DEFAULT_CHECK_AFTER_MS;
    }

    private static long number(RocketMessage message, String property) {
        String text = message.property(property);
        try {
            return text.isEmpty() ? 0 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw Declined.illegal("the property " + property + " is not a whole number: set one, or remove it");
        }
    }
}
