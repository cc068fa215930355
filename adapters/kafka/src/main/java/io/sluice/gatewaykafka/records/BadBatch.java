package io.sluice.gatewaykafka.records;

import java.util.Objects;

/** A batch is refused as a whole. It has no stack trace, since clients cause it. */
public final class BadBatch extends Exception {
    private static final long serialVersionUID = 1;

    private final short errorCode;
    private final int inflatedBytes;

    private BadBatch(int errorCode, String message, int inflatedBytes) {
        super(message, null, false, false);
        this.errorCode = (short) errorCode;
        this.inflatedBytes = inflatedBytes;
    }

    /** Damage on the way. Clients send the batch again. */
    static BadBatch corrupt(String cause) {
        return new BadBatch(2, cause + ": send the batch again", 0);
    }

    /** The client wrote this, so a retry would not help. */
    static BadBatch invalid(String message) {
        return new BadBatch(87, message, 0);
    }

    static BadBatch malformed(String cause) {
        return invalid(cause + ": check the producer's library");
    }

    static BadBatch tooLarge(int maxBytes) {
        return tooLarge("without compression, the batch exceeds " + maxBytes + " bytes: send smaller batches");
    }

    static BadBatch tooLarge(String message) {
        return new BadBatch(10, message, 0);
    }

    static BadBatch unsupportedCompression(String message) {
        return new BadBatch(76, message, 0);
    }

    static BadBatch transactional() {
        return new BadBatch(53, "Kafka's transactions are not supported: remove transactional.id", 0);
    }

    BadBatch afterInflating(int bytes) {
        return new BadBatch(errorCode, getMessage(), bytes);
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }

    /** Kafka's code. */
    public short errorCode() {
        return errorCode;
    }

    /** The most bytes that were produced before the refusal, which the tenant's turn pays for. */
    public int inflatedBytes() {
        return inflatedBytes;
    }
}
