package io.sluice.queuegroups.machine.store;

/** Sums over the ledgers of all tenants of a shard. */
public final class ShardTotals {
    long looseRuns;
}
