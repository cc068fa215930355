package io.sluice.protocol;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How an exchange compares a message with its bindings. The label stands for it in the log too. */
public enum ExchangeType {
    /** The keys are equal. */
    DIRECT,
    /** Every binding matches. */
    FANOUT,
    /** The binding's key is a pattern of words between dots: {@code *} is one word, {@code #} any number. */
    TOPIC,
    /** The binding's arguments are compared with the headers. */
    HEADERS;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Null for an unknown label. */
    public static @Nullable ExchangeType find(String label) {
        for (ExchangeType type : values()) {
            if (type.label().equals(label)) {
                return type;
            }
        }
        return null;
    }
}
