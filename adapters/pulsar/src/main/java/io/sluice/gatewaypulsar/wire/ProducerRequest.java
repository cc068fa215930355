package io.sluice.gatewaypulsar.wire;

import org.jspecify.annotations.Nullable;

/**
 * A PRODUCER. Immutable.
 *
 * @param name empty if the node is to choose one
 * @param firstSubscription is created with the producer; empty for none
 * @param isNew whether the client has not opened this producer before
 */
public record ProducerRequest(
        String topic,
        long producerId,
        String name,
        @Nullable Schema schema,
        String firstSubscription,
        boolean isNew) {
    private static final int ENCRYPTED = 5;
    private static final int EPOCH = 8;
    private static final int ACCESS_MODE = 10;

    /** @throws Declined if the producer needs a feature that Sluice lacks */
    public static ProducerRequest read(Fields fields) {
        if (fields.flag(ENCRYPTED, false)) {
            throw Declined.encryption();
        } else if (fields.number(ACCESS_MODE) != 0) {
            throw Declined.notAllowed("Sluice has no exclusive producers: use the access mode Shared");
        }
        return new ProducerRequest(
                fields.text(1),
                fields.number(2),
                fields.text(4),
                Schema.read(fields.message(7)),
                fields.text(13),
                fields.number(EPOCH, -1) == 0);
    }
}
