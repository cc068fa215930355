package io.sluice.tenantmanager.api;

import io.sluice.protocol.ErrorCode;

/** The decision of {@link Admission} about one request. */
public sealed interface Verdict {
    /** The request may proceed. */
    Admitted ADMITTED = new Admitted();

    /** Returns whether this is a refusal with the given code. */
    default boolean isRefusal(ErrorCode code) {
        return this instanceof Refused refused && refused.code() == code;
    }

    record Admitted() implements Verdict {}

    /**
     * The tenant is over a rate and is throttled: the caller must delay its next request.
     *
     * @param limit the name of the limit, for example {@code publish.messagesPerSecond}
     * @param waitNs the time until the debt is repaid
     * @param tokensLeft the tokens in the limit's bucket afterwards; negative while there is a debt
     * @param perSecond the rate that the limit allows
     */
    record Paced(String limit, long waitNs, long tokensLeft, long perSecond) implements Verdict {}

    /**
     * The request is rejected.
     *
     * @param limit the name of the limit, or empty
     * @param message the error text, which names the limit, its value and the usage
     * @param retryAfterMs 0 if a retry does not help
     */
    record Refused(ErrorCode code, String limit, String message, long retryAfterMs) implements Verdict {}
}
