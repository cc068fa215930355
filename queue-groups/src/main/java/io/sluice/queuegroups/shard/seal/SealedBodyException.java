package io.sluice.queuegroups.shard.seal;

/** Bodies cannot be encrypted or decrypted: their tenant has no key here, or they were altered. */
public final class SealedBodyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SealedBodyException(String message) {
        super(message);
    }
}
