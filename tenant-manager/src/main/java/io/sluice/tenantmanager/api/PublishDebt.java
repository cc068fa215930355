package io.sluice.tenantmanager.api;

import org.jspecify.annotations.Nullable;

/**
 * What one tenant owes on this node for batches that were stored ahead of its publish rates. It is kept apart from the
 * buckets and repaid from them bit by bit, so other publishers keep half of each rate. Safe for any thread.
 */
public interface PublishDebt {
    /** Where no rate is applied. */
    PublishDebt NONE = new PublishDebt() {};

    /** All that was borrowed up to some moment. */
    record Mark(long messages, long bytes) {}

    /** Whether the buckets can pay for a batch at once: they hold its tokens, or get them in a tenth of a second. */
    default boolean isPayable(long messages, long bytes) {
        return true;
    }

    /** Adds a batch to the debt. Call {@link #repay} from then on. */
    default void borrow(long messages, long bytes) {}

    /** Pays what is due. Returns whether anything is still owed: then call it again within some milliseconds. */
    default boolean repay() {
        return false;
    }

    default Mark mark() {
        return new Mark(0, 0);
    }

    /** How long the whole rates need for what is still owed up to that mark; null if nothing is. */
    default Verdict.@Nullable Paced owed(Mark mark) {
        return null;
    }
}
