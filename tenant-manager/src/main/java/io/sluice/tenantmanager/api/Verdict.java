package io.sluice.tenantmanager.api;

import io.sluice.protocol.ErrorCode;

/**
 * The decision about one request of a tenant, from {@link Admission} or {@link QueueAdmin}: it is admitted, throttled
 * ({@link Paced}) or refused.
 */
public sealed interface Verdict {
    /** The request may proceed. */
    Admitted ADMITTED = new Admitted();

    /** Returns whether this is a refusal with the given code. */
    default boolean isRefusal(ErrorCode code) {
        return this instanceof Refused refused && refused.code() == code;
    }

    record Admitted() implements Verdict {}

    /**
     * The tenant has exceeded a rate limit and is throttled: the caller must delay its next request.
     *
     * @param limit the name of the limit, for example {@code publish.messagesPerSecond}
     * @param waitNs the time until the limit's token bucket has refilled enough
     * @param tokensLeft the tokens in that bucket afterwards; negative if more were taken than it had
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
