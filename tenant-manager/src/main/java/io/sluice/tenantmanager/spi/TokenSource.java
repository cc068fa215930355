package io.sluice.tenantmanager.spi;

import io.sluice.tenantmanager.api.Limits;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Provides the token buckets for tenants' rate limits. A bucket is either local to this node, or <em>leases</em> its
 * tokens: it fetches them in batches from a bucket in Hazelcast that the whole cluster shares.
 *
 * <p>An implementation must use local memory only, must not block, and must be safe for any thread.
 */
public interface TokenSource extends AutoCloseable {
    /** Opens the bucket of one rate limit of one tenant, full. */
    TokenBucket open(long tenantId, String limit, Limits.Rate rate);

    /** The clock that waits are measured by, in ns from an arbitrary origin. */
    long nowNs();

    /** Returns the number of nodes among which each limit is divided now. */
    default int sharers() {
        return 1;
    }

    @Override
    default void close() {}

    /** The token bucket of one rate limit. It is <em>in debt</em> while its token count is negative. */
    interface TokenBucket {
        /**
         * Takes the tokens unconditionally, even if that causes a debt.
         *
         * @return the nanoseconds until the refill has brought the count back to zero; 0 if it is not negative
         */
        long take(long tokens);

        /** Returns tokens that were taken and not used, up to the burst. */
        void giveBack(long tokens);

        /**
         * Returns the nanoseconds until that many tokens can be taken without a debt; 0 if they can be taken now. For
         * more than the burst, it returns the time until the bucket is full. Takes no tokens.
         */
        long waitNs(long tokens);

        /**
         * Like {@link #waitNs}, for a caller that refuses instead of waiting. It returns 0 if the cluster's bucket
         * should have the tokens, even if this node has not leased them yet.
         */
        default long shortfallNs(long tokens) {
            return waitNs(tokens);
        }

        /**
         * Requests tokens from the cluster's bucket, so that {@link #shortfallNs} counts what other nodes have taken.
         *
         * @param moreTokens the tokens that the caller's next requests will need
         * @return null if no request is needed. Otherwise a stage that completes, on any thread, when Hazelcast has
         *     responded or is late; the caller then calls this method again
         */
        default @Nullable CompletionStage<Void> inquire(long tokens, long moreTokens) {
            return null;
        }

        /**
         * Changes the rate and the burst at once. Remaining tokens are capped at the new burst, and a debt at one
         * second of the new rate.
         */
        void configure(Limits.Rate rate);

        /** Tokens left; negative while there is a debt. */
        long available();

        /** The part of {@link #available} that this node can take without waiting for other nodes. */
        default long spare() {
            return available();
        }

        /**
         * Returns whether a wait in the last two seconds was caused by a slow or unavailable Hazelcast, and not by the
         * limit.
         */
        default boolean waitedForGrid() {
            return false;
        }

        /** Releases the bucket when its limit or its tenant no longer exists. */
        void close();
    }
}
