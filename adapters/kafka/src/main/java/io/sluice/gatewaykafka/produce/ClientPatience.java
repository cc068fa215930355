package io.sluice.gatewaykafka.produce;

import io.sluice.gatewaykafka.link.KafkaClient;

/**
 * The timeout behaviour of a client library. It determines how long a Produce request may wait, so that its response
 * arrives just before the client times out.
 */
enum ClientPatience {
    /** The timeout in the request is the client's own, and starts when the request is sent. */
    USUAL,

    /** franz-go waits 10 s longer than its request states, but only 10 s for a write. */
    FRANZ_GO,

    /** The Writer of kafka-go sends no client id, and its request states half of its real timeout. */
    KAFKA_GO,

    /**
     * The timeout in sarama's request applies to replicas. sarama itself waits 30 s for a write, and 30 s from one
     * response to the next. A refusal uses up one of three retries, after which sarama drops the records.
     */
    SARAMA;

    private static final int MIN_MS = 1_000;

    /** librdkafka waits for a minute, whatever its request says. */
    private static final int MAX_MS = 48_000;

    private static final int FRANZ_GO_MS = 8_000;
    private static final int KAFKA_GO_TIMEOUT_MS = 5_000;
    private static final int SARAMA_MS = 28_000;

    /** The default of the other clients that can be set not to ask for versions. */
    private static final int USUAL_TIMEOUT_MS = 30_000;

    static ClientPatience of(KafkaClient client, int timeoutMs) {
        String software = client.software();
        if (software == null) {
            return timeoutMs < USUAL_TIMEOUT_MS || client.clientId().equals("sarama") ? SARAMA : USUAL;
        }
        return switch (software) {
            case "sarama" -> SARAMA;
            case "kgo" -> FRANZ_GO;
            case "" -> client.clientId().isEmpty() && timeoutMs <= KAFKA_GO_TIMEOUT_MS ? KAFKA_GO : USUAL;
            default -> USUAL;
        };
    }

    /**
     * Returns how long a request with that timeout may wait.
     *
     * @param mayBeWriting whether the client may be blocked in a write
     */
    long waitMs(int timeoutMs, boolean mayBeWriting) {
        return switch (this) {
            case USUAL -> Math.max(MIN_MS, Math.min(MAX_MS, timeoutMs * 4L / 5));
            case KAFKA_GO -> Math.max(MIN_MS, Math.min(MAX_MS, timeoutMs * 8L / 5));
            case FRANZ_GO -> FRANZ_GO_MS + (mayBeWriting ? 0 : Math.max(0, Math.min(MAX_MS, timeoutMs)));
            case SARAMA -> SARAMA_MS;
        };
    }
}
