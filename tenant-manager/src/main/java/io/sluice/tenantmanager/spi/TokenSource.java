package io.sluice.tenantmanager.spi;

import io.sluice.tenantmanager.api.Limits;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Where the token buckets of tenants come from: of this node alone, or leased from buckets of the whole cluster.
 *
 * <p>Obligations: every method answers from local memory and never blocks; safe for any thread.
 */
public interface TokenSource extends AutoCloseable {
    /** Opens the bucket of one rate limit of one tenant, full. */
    TokenBucket open(long tenantId, String limit, Limits.Rate rate);

    /** The clock that waits are measured by, in ns from an arbitrary origin. */
    long nowNs();

    /** Among how many nodes each limit is shared out now. */
    default int sharers() {
        return 1;
    }

    @Override
    default void close() {}

    /** Tokens of one rate limit. */
    interface TokenBucket {
        /**
         * Takes the tokens whatever is left, going into debt if need be.
         *
         * @return ns until the debt is paid, 0 if there is none
         */
        long take(long tokens);

        /** Returns tokens that were taken and not used, up to the burst. */
        void giveBack(long tokens);

        /**
         * Tells without taking anything how long it would be, in ns, until that many could be taken without debt; 0 for
         * now. More than the burst never fit: then it tells when the bucket will be full.
         */
        long waitNs(long tokens);

        /**
         * As {@link #waitNs}, for a caller that refuses instead of waiting: it is 0 if the tokens should be there, even
         * if this node has not leased them yet.
         */
        default long shortfallNs(long tokens) {
            return waitNs(tokens);
        }

        /**
         * Asks the cluster's bucket for tokens, so that {@link #shortfallNs} counts what other nodes have taken.
         *
         * @param moreTokens what the caller's next requests will need
         * @return null if nothing has to be asked. Else it completes, on any thread, when the grid has answered or is
         *     late; then call this again
         */
        default @Nullable CompletionStage<Void> inquire(long tokens, long moreTokens) {
            return null;
        }

        /**
         * Changes rate and burst at once; what is left is kept, up to the new burst, and what is owed, up to a second
         * of the new rate.
         */
        void configure(Limits.Rate rate);

        /** Tokens left; negative while there is a debt. */
        long available();

        /** The part of {@link #available} that this node can take without waiting for other nodes. */
        default long spare() {
            return available();
        }

        /** Whether a wait of the last two seconds was due to a slow or absent grid, and not to the limit itself. */
        default boolean waitedForGrid() {
            return false;
        }

        /** It is not used any more. */
        void close();
    }
}
