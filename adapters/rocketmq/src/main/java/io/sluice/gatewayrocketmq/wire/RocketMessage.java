package io.sluice.gatewayrocketmq.wire;

import java.util.Map;

/**
 * A message as RocketMQ's clients know it, without its place.
 *
 * @param flag any number that the application chose
 * @param bornHost the producer's address, in 4 or 16 bytes
 * @param properties its holder may change them
 * @param body without compression
 */
public record RocketMessage(
        int flag, long bornMs, byte[] bornHost, int reconsumeTimes, Map<String, String> properties, byte[] body) {
    /** Returns an empty text for a missing property. */
    public String property(String name) {
        return properties.getOrDefault(name, "");
    }

    /** Returns the same message for its next delivery. Both share their properties. */
    public RocketMessage retried() {
        return new RocketMessage(flag, bornMs, bornHost, reconsumeTimes + 1, properties, body);
    }
}
