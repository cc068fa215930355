package io.sluice.tenantmanager.admission;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.spi.TokenSource;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Applies one tenant's rate limit {@code operations.perSecond} on this node, for its {@link Gate}. Operations are
 * requests such as REST calls and opening a producer, which are refused over the rate ({@link #take}), and acks and
 * pull receives, which are delayed instead ({@link #charge}).
 *
 * <p>Each refusal tells the client when to retry. Requests that are refused together get staggered times, because if
 * all retried at the same time, all but the first would be refused again. Safe for any thread.
 */
final class OperationRate {
    static final String LIMIT = "operations.perSecond";
    /**
     * The longest delay before a retry. Each refusal pushes the next retry time further out, even if its client never
     * retries, so the delay needs a limit.
     */
    private static final long MAX_RETRY_NS = 10_000_000_000L;

    private static final long SECOND_NS = 1_000_000_000L;

    private final String tenant;
    private final TokenSource source;
    /** The retry time that the last refused request was given. */
    private final AtomicLong lastRetryAtNs;

    OperationRate(String tenant, TokenSource source) {
        this.tenant = tenant;
        this.source = source;
        this.lastRetryAtNs = new AtomicLong(source.nowNs());
    }

    /** Takes the tokens, or takes none and returns a refusal. */
    Verdict take(Buckets buckets, int count) {
        TokenBucket bucket = buckets.operations();
        Limits.Rate rate = buckets.limits().operations();
        long waitNs = bucket == null ? 0 : bucket.shortfallNs(count);
        if (bucket == null || rate == null) {
            return Verdict.ADMITTED;
        }
        if (waitNs <= 0) {
            bucket.take(count);
            return Verdict.ADMITTED;
        }
        long nowNs = source.nowNs();
        long eachNs = count * SECOND_NS / rate.perSecond();
        long atNs = lastRetryAtNs.updateAndGet(
                last -> Math.min(nowNs + MAX_RETRY_NS, Math.max(last, nowNs + waitNs - eachNs) + eachNs));
        long waitMs = Math.max(1, (atNs - nowNs + 999_999) / 1_000_000);
        return new Verdict.Refused(
                ErrorCode.THROTTLED,
                LIMIT,
                "limit '" + LIMIT + "' of tenant '" + tenant + "' is " + rate.perSecond() + " (burst " + rate.burst()
                        + "): try again in " + waitMs + " ms" + Buckets.cause(bucket),
                waitMs);
    }

    /**
     * Takes tokens for work that is already done, even if the bucket's level becomes negative, and returns how long the
     * tenant is throttled. It takes none once the level is one second of the rate below 0.
     */
    Verdict charge(Buckets buckets, int count) {
        TokenBucket bucket = buckets.operations();
        Limits.Rate rate = buckets.limits().operations();
        if (bucket == null || rate == null) {
            return Verdict.ADMITTED;
        }
        long waitNs = -bucket.available() >= rate.perSecond() ? bucket.waitNs(1) : bucket.take(count);
        return waitNs <= 0 ? Verdict.ADMITTED : new Verdict.Paced(LIMIT, waitNs, bucket.available(), rate.perSecond());
    }
}
