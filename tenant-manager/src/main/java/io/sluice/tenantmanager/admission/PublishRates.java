package io.sluice.tenantmanager.admission;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One tenant's two publish rate limits, for messages and for bytes; each is null if unlimited. The {@link Gate} uses it
 * to decide how many tokens a producer may reserve in advance, and whether a publish without reserved tokens is
 * refused.
 *
 * <p>Such a publish may take a bucket's level below 0. The missing tokens are the <em>debt</em>, and a publish is
 * refused if the debt would exceed one second of the rate. There are two exceptions, as long as the debt is still below
 * that limit: a single message, and an atomic batch that is too large even for a full bucket. Safe for any thread.
 */
record PublishRates(
        String tenant, @Nullable Rated messages, @Nullable Rated bytes) {
    /** While tokens are scarce, one producer reserves at most the rate divided by this number. */
    private static final int PRODUCER_RATE_DIVISOR = 50;
    /** While tokens are scarce, all waiting producers together reserve the rate divided by this number. */
    private static final int WAITERS_RATE_DIVISOR = 10;
    /** While tokens are plentiful, one producer reserves the spare tokens divided by this number. */
    private static final int PART_OF_SPARE = 4;

    private static final double NS_PER_S = 1e9;

    /** A rate limit and its bucket. */
    record Rated(String limit, Limits.Rate rate, TokenBucket bucket) {}

    static PublishRates of(String tenant, Buckets b) {
        return new PublishRates(
                tenant,
                rated(Buckets.PUBLISH_MESSAGES, b.limits().publishMessages(), b.publishMessages()),
                rated(Buckets.PUBLISH_BYTES, b.limits().publishBytes(), b.publishBytes()));
    }

    private static @Nullable Rated rated(String limit, Limits.@Nullable Rate rate, @Nullable TokenBucket bucket) {
        return rate == null || bucket == null ? null : new Rated(limit, rate, bucket);
    }

    boolean isLimited() {
        return messages != null || bytes != null;
    }

    /** Returns null if both buckets have a token. Otherwise returns the wait for the limit that takes longest. */
    Verdict.@Nullable Paced waitForToken() {
        long messageWaitNs = messages == null ? 0 : messages.bucket.waitNs(1);
        long byteWaitNs = bytes == null ? 0 : bytes.bucket.waitNs(1);
        Rated slower = messageWaitNs >= byteWaitNs ? messages : bytes;
        long waitNs = Math.max(messageWaitNs, byteWaitNs);
        return slower == null || waitNs <= 0
                ? null
                : new Verdict.Paced(slower.limit, waitNs, slower.bucket.available(), slower.rate.perSecond());
    }

    /** Returns whether either bucket's debt exceeds half a second of its rate, which is half of the permitted debt. */
    boolean isHalfOwed() {
        return isHalfOwed(messages) || isHalfOwed(bytes);
    }

    private static boolean isHalfOwed(@Nullable Rated rated) {
        return rated != null && -rated.bucket.available() > rated.rate.perSecond() / 2;
    }

    void take(long messageCount, long byteCount) {
        if (messages != null) {
            messages.bucket.take(messageCount);
        }
        if (bytes != null) {
            bytes.bucket.take(byteCount);
        }
    }

    void giveBack(long messageCount, long byteCount) {
        if (messages != null) {
            messages.bucket.giveBack(messageCount);
        }
        if (bytes != null) {
            bytes.bucket.giveBack(byteCount);
        }
    }

    /**
     * Returns how many messages one producer may reserve tokens for: an even part of the rate, or a quarter of the
     * spare tokens if that is more. The result is at least 1.
     *
     * @param bytesEach the expected size of a message
     * @param othersWaiting the number of other producers that wait for tokens
     * @param plenty returns a bucket's spare tokens
     */
    int share(long bytesEach, int othersWaiting, ToLongFunction<TokenBucket> plenty) {
        long byMessages = messages == null ? Integer.MAX_VALUE : share(messages, 1, othersWaiting, plenty);
        long byBytes = bytes == null ? Integer.MAX_VALUE : share(bytes, Math.max(1, bytesEach), othersWaiting, plenty);
        return (int) Math.min(byMessages, byBytes);
    }

    private static long share(Rated rated, long tokensEach, int othersWaiting, ToLongFunction<TokenBucket> plenty) {
        long perSecond = rated.rate.perSecond();
        long even = Math.min(perSecond / PRODUCER_RATE_DIVISOR, perSecond / WAITERS_RATE_DIVISOR / (othersWaiting + 1));
        long spare = plenty.applyAsLong(rated.bucket) / PART_OF_SPARE;
        return Math.max(1, Math.min(Integer.MAX_VALUE - 1, Math.max(even, spare) / tokensEach));
    }

    /** Returns the refusal of a publish that would leave too much debt, or null. Takes no tokens. */
    Verdict.@Nullable Refused refusalForDebt(int count, long byteCount, boolean atomic) {
        boolean asOne = count == 1 || (atomic && (neverFits(messages, count) || neverFits(bytes, byteCount)));
        long messageWaitNs = messages == null ? 0 : waitNs(messages, count, asOne);
        long byteWaitNs = bytes == null ? 0 : waitNs(bytes, byteCount, asOne);
        boolean byMessages = messageWaitNs >= byteWaitNs;
        Rated slower = byMessages ? messages : bytes;
        if (slower == null || Math.max(messageWaitNs, byteWaitNs) == 0) {
            return null;
        }
        long tokens = asOne ? 1 : byMessages ? count : byteCount;
        long waitMs = (long) Math.ceil(Math.max(messageWaitNs, byteWaitNs) / 1e6);
        return new Verdict.Refused(ErrorCode.THROTTLED, slower.limit, message(slower, tokens, waitMs), waitMs);
    }

    private String message(Rated rated, long tokens, long waitMs) {
        long max = maxAtOnce(rated);
        String remedy = tokens <= max || tokens == 1
                ? "try again in " + waitMs + " ms"
                : "publish at most " + max + " at once, in " + waitMs + " ms";
        return "limit '" + rated.limit + "' of tenant '" + tenant + "' is " + rated.rate.perSecond() + " (burst "
                + rated.rate.burst() + "), and " + Math.max(0, -rated.bucket.available()) + " are owed: " + remedy
                + Buckets.cause(rated.bucket);
    }

    private static boolean neverFits(@Nullable Rated rated, long tokens) {
        return rated != null && tokens > maxAtOnce(rated);
    }

    private static long maxAtOnce(Rated rated) {
        return rated.rate.burst() + rated.rate.perSecond();
    }

    /**
     * Returns the nanoseconds until the publish would stay within the permitted debt. If it never would, returns the
     * time until the bucket is full.
     */
    private static long waitNs(Rated rated, long tokens, boolean asOne) {
        long perSecond = rated.rate.perSecond();
        long level = rated.bucket.available();
        boolean alone = asOne && level > -perSecond;
        if (tokens - level <= perSecond || alone) {
            return 0;
        }
        long wanted = asOne ? 1 - perSecond : Math.min(tokens, maxAtOnce(rated)) - perSecond;
        return (long) Math.ceil(Math.max(1, wanted - level) * NS_PER_S / perSecond);
    }
}
