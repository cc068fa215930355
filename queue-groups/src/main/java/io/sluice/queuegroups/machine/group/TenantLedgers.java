package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.queuegroups.api.command.GrantUnackedCommand;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.IndexPages;
import io.sluice.queuegroups.machine.store.PinTable;
import io.sluice.queuegroups.machine.store.ShardTotals;
import io.sluice.queuegroups.machine.store.SoftDeletedUsage;
import io.sluice.queuegroups.machine.store.TenantLedger;
import io.sluice.queuegroups.machine.store.TenantUsage;
import io.sluice.queuegroups.machine.store.UnthrottledGrowth;
import it.unimi.dsi.fastutil.longs.Long2IntLinkedOpenHashMap;
import it.unimi.dsi.fastutil.longs.Long2ObjectLinkedOpenHashMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link TenantLedger} of each tenant in one shard, and the pins and index pages that they share.
 * {@link Groups} gives each group its tenant's ledger from here, and the node reads the tenants' usage from here.
 */
public final class TenantLedgers {
    final PinTable pins = new PinTable();
    private final ShardTotals totals = new ShardTotals();
    private final Long2ObjectLinkedOpenHashMap<TenantLedger> tenants = new Long2ObjectLinkedOpenHashMap<>();
    private final Long2IntLinkedOpenHashMap groupCounts = new Long2IntLinkedOpenHashMap();

    private final IndexPages pages;

    TenantLedgers(IndexPages.Source log) {
        this.pages = new IndexPages(pins, log);
    }

    public IndexPages pages() {
        return pages;
    }

    /** Returns the tenant's ledger, and creates it if it is missing. */
    TenantLedger getOrCreate(long tenantId) {
        return tenants.computeIfAbsent(tenantId, id -> new TenantLedger(id, pins, totals, pages));
    }

    /** Counts a group that was added to the shard (1) or removed from it (-1). */
    void addGroups(long tenantId, int more) {
        groupCounts.addTo(tenantId, more);
        removeIfUnused(tenantId);
    }

    /** Removes the ledger if a replica that loads a snapshot would not have it. */
    void removeIfUnused(long tenantId) {
        if (groupCounts.get(tenantId) == 0) {
            groupCounts.remove(tenantId);
            TenantLedger ledger = tenants.get(tenantId);
            if (ledger != null && ledger.grantedRuns() == 0) {
                tenants.remove(tenantId);
            }
        }
    }

    /** Returns the tenant's ledger, or null if it has neither a group nor a grant in this shard. */
    @Nullable
    TenantLedger find(long tenantId) {
        return tenants.get(tenantId);
    }

    public Collection<TenantLedger> all() {
        return tenants.values();
    }

    /**
     * Applies a GRANT_UNACKED. It sets how many unsettled runs the tenant may have in this shard that do not count
     * towards the limit which all tenants share.
     */
    public void grant(GrantUnackedCommand grant) {
        getOrCreate(grant.tenantId()).setGrantedRuns(grant.runCount());
        removeIfUnused(grant.tenantId());
    }

    /** Writes the unsettled runs granted to each tenant. A snapshot contains no other part of a ledger. */
    public void writeGrants(StateWriter out) {
        if (out.has(FormatFeature.UNACKED_GRANTS)) {
            List<TenantLedger> granted = all().stream()
                    .filter(ledger -> ledger.grantedRuns() > 0)
                    .sorted(Comparator.comparingLong(TenantLedger::tenantId))
                    .toList();
            out.varint(granted.size());
            for (TenantLedger ledger : granted) {
                out.i64(ledger.tenantId());
                out.varint(ledger.grantedRuns());
            }
        }
    }

    public void readGrants(StateReader in) {
        for (int left = in.has(FormatFeature.UNACKED_GRANTS) ? in.count() : 0; left > 0; left--) {
            getOrCreate(in.i64()).setGrantedRuns(in.varint());
        }
    }

    public TenantUsage usage(long tenantId) {
        TenantLedger ledger = tenants.get(tenantId);
        return ledger == null
                ? new TenantUsage(
                        tenantId,
                        /* storageBytes= */ 0,
                        /* unacked= */ 0,
                        /* producerBytes= */ 0,
                        /* unsettledRuns= */ 0,
                        /* subscriptions= */ 0,
                        /* dedupeIds= */ 0,
                        /* lanes= */ 0)
                : ledger.usage();
    }

    public UnthrottledGrowth unthrottledGrowth(long tenantId) {
        TenantLedger ledger = tenants.get(tenantId);
        return ledger == null ? UnthrottledGrowth.NONE : ledger.unthrottledGrowth();
    }

    /** Returns the resources that the tenant's soft-deleted groups, queues and subscriptions use. */
    public SoftDeletedUsage softDeletedUsage(long tenantId) {
        TenantLedger ledger = tenants.get(tenantId);
        return ledger == null ? SoftDeletedUsage.NONE : ledger.softDeleted();
    }

    /** Passes the counts of each tenant whose counts have changed since the last call to the given consumer. */
    public void drainChangedCounts(BiConsumer<Long, TenantCounts> visitor) {
        for (TenantLedger ledger = totals.pollChangedLedger(); ledger != null; ledger = totals.pollChangedLedger()) {
            visitor.accept(ledger.tenantId(), ledger.counts());
        }
    }

    /**
     * Returns an upper bound of the live message bytes in the entries {@code [firstIndex, lastIndex]}. It is 0 if they
     * have no live messages.
     */
    public long liveBytes(long firstIndex, long lastIndex) {
        return pins.liveBytes(firstIndex, lastIndex);
    }

    public PinTable copyOfPins() {
        return pins.copy();
    }
}
