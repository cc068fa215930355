package io.sluice.queuegroups.api.transaction;

/** The limit that kept waits from extending the timeout of a transaction further. */
public enum ExtensionLimit {
    /** All waits were added. */
    NONE,
    /** See {@link TransactionStep#MAX_SILENT_TIMEOUTS}. */
    SILENCE,
    /** See {@link TransactionStep#MAX_EXTENSION_MS}. */
    TOTAL
}
