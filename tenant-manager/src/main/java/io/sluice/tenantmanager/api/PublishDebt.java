package io.sluice.tenantmanager.api;

import org.jspecify.annotations.Nullable;

/**
 * Spreads the rate limiting of a large publish batch over the time after it was stored. Taking all of the batch's
 * tokens at once would empty the tenant's token buckets, and stop its other publishers.
 *
 * <p>The <em>debt</em> is the number of message and byte tokens that are still to be taken for such batches, for one
 * tenant on this node. The gateway adds a batch with {@link #borrow}. {@link #repay} then takes the tokens from the
 * buckets gradually, and leaves about half of each rate to other publishers. Safe for any thread.
 */
public interface PublishDebt {
    /** The debt of a tenant to which no rate applies. */
    PublishDebt NONE = new PublishDebt() {};

    /** The totals of all {@link #borrow} calls up to some moment. */
    record Mark(long messages, long bytes) {}

    /**
     * Returns whether a batch's tokens can be taken at once, without {@link #borrow}. That is so if each bucket has the
     * tokens, or refills them within a tenth of a second.
     */
    default boolean isPayable(long messages, long bytes) {
        return true;
    }

    /** Adds a batch to the debt. The caller must then call {@link #repay} until that returns false. */
    default void borrow(long messages, long bytes) {}

    /**
     * Takes the next portion of the debt from the buckets. Returns whether a debt remains; the caller should then call
     * again within a few milliseconds.
     */
    default boolean repay() {
        return false;
    }

    /** Returns the current totals, so that {@link #owed} can later report on the batches added so far. */
    default Mark mark() {
        return new Mark(0, 0);
    }

    /**
     * Returns how long it would take, at the full rates, to take the remaining tokens of the batches up to the mark;
     * null if they have all been taken.
     */
    default Verdict.@Nullable Paced owed(Mark mark) {
        return null;
    }
}
