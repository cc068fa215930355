package io.sluice.gateway.spi;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The reason why a request was refused, or why a producer, consumer or connection has ended. It has no stack trace, so
 * it is cheap to throw or to fail a future with.
 */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    public final ErrorCode code;

    /** The text for people. Code must decide by {@link #code} and {@link #why} instead. */
    public final String reason;

    /** The time after which a retry may succeed; 0 if waiting does not help. */
    public final int retryAfterMs;

    public final RefusalCause why;

    /** Whether a rate limit of the tenant caused the refusal, so that the same request will succeed later. */
    public final boolean ofRate;

    public Refusal(ErrorCode code, String reason, long retryAfterMs, RefusalCause why) {
        this(code, reason, retryAfterMs, why, false);
    }

    private Refusal(ErrorCode code, String reason, long retryAfterMs, RefusalCause why, boolean ofRate) {
        super(reason, null, false, false);
        this.ofRate = ofRate;
        this.code = code;
        this.reason = reason;
        this.retryAfterMs = (int) Math.min(Integer.MAX_VALUE, retryAfterMs);
        this.why = why;
    }

    public Refusal(ErrorCode code, String reason, long retryAfterMs) {
        this(code, reason, retryAfterMs, RefusalCause.OTHER);
    }

    public static Refusal of(ErrorCode code, String reason) {
        return new Refusal(code, reason, 0);
    }

    public static Refusal of(Verdict.Refused refused) {
        boolean ofRate =
                refused.code() == ErrorCode.THROTTLED && refused.limit().endsWith("erSecond");
        return new Refusal(refused.code(), refused.message(), refused.retryAfterMs(), RefusalCause.OTHER, ofRate);
    }

    public static Refusal of(ShardEvent.Failed failed) {
        return new Refusal(failed.code(), failed.explanation(), 0, failed.cause());
    }

    /** Returns whether the tenant's heap limit caused the refusal. That lasts until the tenant frees some heap. */
    public boolean lacksHeap() {
        return why == RefusalCause.NO_HEAP;
    }

    /**
     * Returns whether the shard has evicted the producer's history of sequence numbers, so that it cannot detect
     * whether it has already stored the batch.
     */
    public boolean isOfEvictedProducer() {
        return why == RefusalCause.EVICTED_PRODUCER;
    }

    /**
     * Returns whether this is the rejection of a retransmitted message, for which the shard had recorded only the error
     * code and not the cause.
     */
    public boolean lacksCause() {
        return why == RefusalCause.REJECTED_BEFORE;
    }

    public static boolean is(Throwable cause, ErrorCode code) {
        return cause instanceof Refusal refusal && refusal.code == code;
    }

    /**
     * Returns a function for {@link Future#recover} that handles refusals with this code, and passes other failures on.
     */
    public static <T> Function<Throwable, Future<T>> on(ErrorCode code, Supplier<Future<T>> instead) {
        return cause -> is(cause, code) ? instead.get() : Future.failedFuture(cause);
    }

    /** Returns the refusal for any use of scheduled or prepared messages until the cluster enables them. */
    public static Refusal deferralsTooNew() {
        return of(
                ErrorCode.FORBIDDEN,
                "not all nodes allow scheduled and prepared messages yet: " + FormatVersion.REMEDY);
    }

    public static Refusal schedulesTooNew() {
        return of(
                ErrorCode.FORBIDDEN,
                "not all nodes can replace or repeat scheduled messages yet: " + FormatVersion.REMEDY);
    }
}
