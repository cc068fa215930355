package io.sluice.client;

import org.jspecify.annotations.Nullable;

/** Thrown if the body of a delivered message differs from what was published, or exceeds this client's limit. */
public final class DamagedBodyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DamagedBodyException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
