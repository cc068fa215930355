package io.sluice.gateway.spi;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.RefusalCause;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/** Why something was refused, or has ended. It is a value without a stack trace, and can fail a future. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    public final ErrorCode code;

    /** For people. Code decides by {@link #code} and {@link #why}. */
    public final String reason;

    /** 0 where waiting does not help. */
    public final int retryAfterMs;

    public final RefusalCause why;

    /** Whether a rate of the tenant refused, so that the same request will pass in its turn. */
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

    /** Whether the heap account refused. That lasts until the tenant frees something. */
    public boolean lacksHeap() {
        return why == RefusalCause.NO_HEAP;
    }

    /** Whether a batch may be stored already, and its producer's history was evicted since. */
    public boolean isOfEvictedProducer() {
        return why == RefusalCause.EVICTED_PRODUCER;
    }

    /** Whether the shard has repeated an earlier rejection, of which it knows only the code. */
    public boolean lacksCause() {
        return why == RefusalCause.REJECTED_BEFORE;
    }

    public static boolean is(Throwable cause, ErrorCode code) {
        return cause instanceof Refusal refusal && refusal.code == code;
    }

    /** For {@link Future#recover}: handles one code, and passes other failures on. */
    public static <T> Function<Throwable, Future<T>> on(ErrorCode code, Supplier<Future<T>> instead) {
        return cause -> is(cause, code) ? instead.get() : Future.failedFuture(cause);
    }

    /** For any use of scheduled or prepared messages while a node of an earlier format runs. */
    public static Refusal deferralsTooNew() {
        return of(
                ErrorCode.FORBIDDEN,
                "not all nodes allow scheduled and prepared messages yet: " + FormatVersion.REMEDY);
    }
}
