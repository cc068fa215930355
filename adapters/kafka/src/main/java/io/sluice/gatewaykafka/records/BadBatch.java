package io.sluice.gatewaykafka.records;

import io.sluice.gatewaykafka.wire.KafkaError;
import java.util.Objects;

/** A batch is refused as a whole. It has no stack trace, since clients cause it. */
public final class BadBatch extends Exception {
    private static final long serialVersionUID = 1;

    private final KafkaError error;
    private final int inflatedBytes;

    private BadBatch(KafkaError error, String message, int inflatedBytes) {
        super(message, null, false, false);
        this.error = error;
        this.inflatedBytes = inflatedBytes;
    }

    /** Damage on the way. Clients send the batch again. */
    static BadBatch corrupt(String cause) {
        return new BadBatch(KafkaError.CORRUPT_MESSAGE, cause + ": send the batch again", 0);
    }

    /** The client wrote this, so a retry would not help. */
    static BadBatch invalid(String message) {
        return new BadBatch(KafkaError.INVALID_RECORD, message, 0);
    }

    static BadBatch malformed(String cause) {
        return invalid(cause + ": check the producer's library");
    }

    static BadBatch tooLarge(int maxBytes) {
        return tooLarge("without compression, the batch exceeds " + maxBytes
                + " bytes: send smaller batches, or raise gateway.maxFrameBytes");
    }

    static BadBatch tooLarge(String message) {
        return new BadBatch(KafkaError.MESSAGE_TOO_LARGE, message, 0);
    }

    static BadBatch unsupportedCompression(String message) {
        return new BadBatch(KafkaError.UNSUPPORTED_COMPRESSION_TYPE, message, 0);
    }

    BadBatch afterInflating(int bytes) {
        return new BadBatch(error, getMessage(), bytes);
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }

    public KafkaError error() {
        return error;
    }

    /**
     * Returns the most bytes that decoding produced before the refusal. The tenant is charged for them in fair queuing.
     */
    public int inflatedBytes() {
        return inflatedBytes;
    }
}
