package io.sluice.config;

/**
 * Why a tenant without room draws on its overdraft in the {@link HeapAccount}. The last part of the overdraft is
 * reserved for the purposes that free memory.
 */
public enum OverdraftPurpose {
    /** To continue work that has begun, such as an open transaction. */
    CONTINUE(50),
    /** To log in and to get messages. */
    CONSUME(90),
    /** To settle messages that a client has already. */
    ACK(100);

    private final int maxPercent;

    OverdraftPurpose(int maxPercent) {
        this.maxPercent = maxPercent;
    }

    long maxBytes(long overdraftBytes) {
        return overdraftBytes * maxPercent / 100;
    }
}
