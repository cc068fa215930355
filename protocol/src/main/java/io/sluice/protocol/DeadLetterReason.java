package io.sluice.protocol;

import java.util.Locale;

/** Why a message went to a dead-letter queue. The wire number is fixed by {@link #wire()}, and never reused. */
public enum DeadLetterReason {
    /** It had as many failures as the queue allows. */
    FAILED(1),
    /** A consumer discarded it. */
    DISCARDED(2),
    /** The queue was full. */
    OVERFLOW(3),
    /** Its time to live ended. Only a dead-letter exchange takes such messages. */
    EXPIRED(4);

    private final int wire;

    DeadLetterReason(int wire) {
        this.wire = wire;
    }

    public int wire() {
        return wire;
    }

    /** Its name in JSON. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** A number of a newer release reads as {@link #FAILED}. */
    public static DeadLetterReason ofWire(int wire) {
        for (DeadLetterReason reason : values()) {
            if (reason.wire == wire) {
                return reason;
            }
        }
        return FAILED;
    }
}
