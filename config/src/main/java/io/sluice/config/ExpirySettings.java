package io.sluice.config;

/** When the state that ended clients have left in a queue group expires. Immutable. */
public record ExpirySettings(
        @Setting(
                value = "7d",
                min = "1s",
                max = "365d",
                doc = "idle time after which a transactional id of Kafka expires")
        long transactionalIdMs,

        @Setting(
                value = "7d",
                min = "1s",
                max = "365d",
                doc = "idle time after which a consumer group of Kafka or RocketMQ expires with its offsets")
        long consumerGroupMs,

        @Setting(
                value = "0",
                min = "0",
                max = "365d",
                doc = "longest time for which a session, such as one of MQTT, outlives its connection; 0 for no limit")
        long sessionMs,

        @Setting(
                value = "0",
                min = "0",
                max = "365d",
                doc = "expireAfterMs for durable subscriptions that have none and are not declared; 0 for never")
        long subscriptionMs,

        @Setting(
                value = "0",
                min = "0",
                max = "365d",
                doc = "idle time after which an empty retry or dead-letter topic is deleted; 0 for never")
        long retryTopicMs) {

    private static final long WEEK_MS = 7 * 86_400_000L;

    public static final ExpirySettings DEFAULT =
            new ExpirySettings(WEEK_MS, WEEK_MS, /* sessionMs= */ 0, /* subscriptionMs= */ 0, /* retryTopicMs= */ 0);
}
