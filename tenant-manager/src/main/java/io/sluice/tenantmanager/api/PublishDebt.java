package io.sluice.tenantmanager.api;

import org.jspecify.annotations.Nullable;

/**
 * One tenant's debt on this node for batches that were stored before its publish rates had the tokens for them. The
 * debt is counted apart from the token buckets and is repaid from them gradually, so that other publishers keep half of
 * each rate. Safe for any thread.
 */
public interface PublishDebt {
    /** The debt of a tenant to which no rate applies. */
    PublishDebt NONE = new PublishDebt() {};

    /** The total that was borrowed up to some moment. */
    record Mark(long messages, long bytes) {}

    /**
     * Returns whether a batch needs no debt: the buckets have its tokens, or it takes at most a tenth of a second of
     * the rates.
     */
    default boolean isPayable(long messages, long bytes) {
        return true;
    }

    /** Adds a batch to the debt. The caller must then call {@link #repay} until that returns false. */
    default void borrow(long messages, long bytes) {}

    /**
     * Repays the part that is due. Returns whether a debt remains; the caller should then call again within a few
     * milliseconds.
     */
    default boolean repay() {
        return false;
    }

    default Mark mark() {
        return new Mark(0, 0);
    }

    /** Returns how long the full rates need to repay the debt up to the mark, or null if it is repaid. */
    default Verdict.@Nullable Paced owed(Mark mark) {
        return null;
    }
}
