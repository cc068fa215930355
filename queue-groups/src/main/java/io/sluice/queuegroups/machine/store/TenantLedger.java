package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.TenantCounts;
import java.util.Map;
import java.util.TreeMap;

/**
 * Accounts for the resources that one tenant uses in one shard: pinned log entries, stored bytes, memory for producer
 * state, and the other counts that have limits. All groups of the tenant in the shard share one ledger. It only counts;
 * its callers enforce the limits. Each reference to a message is charged, so a message in two lists can count twice.
 *
 * <p>Methods that add to a count take a negative argument to subtract from it.
 */
public final class TenantLedger implements Storage {
    private final long tenantId;
    private final PinTable pins;
    private final ShardTotals totals;
    private final IndexPages pages;
    /** The idle producers of each group that has any, by group id. An eviction may choose a producer of any group. */
    private final TreeMap<Long, IdleProducers> idleProducers = new TreeMap<>();

    /** The same for the producer stamps that streams store. */
    private final TreeMap<Long, IdleProducers> idleStamps = new TreeMap<>();

    private UnthrottledGrowth unthrottledGrowth = UnthrottledGrowth.NONE;
    /** The estimated memory for producer stamps. */
    private long stampBytes;

    private long storageBytes;

    /** The part of {@code storageBytes} that belongs to soft-deleted queues and groups. */
    private long softDeletedBytes;

    private long softDeletedHeapBytes;

    /** The part of {@code storageBytes} that counts a second time, since streams retain it and have it unsettled. */
    private long overlapBytes;

    private long unacked;
    /** The estimated memory for producer state, without producer stamps. */
    private long producerBytes;

    private long unsettledRuns;
    /** The tenant's <em>grant</em>: its unsettled runs up to this number do not count for the shard. 0 for no grant. */
    private long grantedRuns;

    private long subscriptions;
    private long dedupeIds;
    private long lanes;
    private long stickyKeyCount;
    private long exchangeCount;
    private long bindingCount;
    private int temporaryQueueCount;

    /** These two counts are not replicated state. */
    private long commandCount;

    private long futileForwardCount;

    /** Creates a standalone ledger, which counts against no limit of a shard and has no index pages. */
    public TenantLedger(long tenantId, PinTable pins) {
        this(tenantId, pins, new ShardTotals(), new IndexPages(pins, IndexPages.Source.NONE));
    }

    public TenantLedger(long tenantId, PinTable pins, ShardTotals totals, IndexPages pages) {
        this.pages = pages;
        this.totals = totals;
        this.tenantId = tenantId;
        this.pins = pins;
    }

    public long tenantId() {
        return tenantId;
    }

    /** Counts a command or a tick that was applied to one of the tenant's groups. */
    public void countCommand() {
        commandCount++;
    }

    /** Counts a FORWARD that was refused, and that would be refused again as long as nothing else changes. */
    public void countFutileForward() {
        futileForwardCount++;
    }

    /** Returns a number that grows whenever the tenant's groups in this shard may accept what they refused before. */
    public long changeCount() {
        return commandCount - futileForwardCount;
    }

    /** Returns the index pages of the whole shard. */
    public IndexPages pages() {
        return pages;
    }

    @Override
    public void acquire(Run run) {
        pins.pin(run);
        storageBytes += run.bytes();
        if (run.failure() != null) {
            run.visitFailure(this::acquire);
        }
    }

    @Override
    public void release(Run run) {
        pins.unpin(run);
        storageBytes -= run.bytes();
        if (run.failure() != null) {
            run.visitFailure(this::release);
        }
    }

    /** Does nothing: both queues belong to this tenant, so the messages stay pinned and charged. */
    @Override
    public void transfer(Run run) {}

    /** Adds to the bytes that have two references in a stream, and that {@link #usage} counts once. */
    public void addOverlapBytes(long moreBytes) {
        overlapBytes += moreBytes;
    }

    public UnthrottledGrowth unthrottledGrowth() {
        return unthrottledGrowth;
    }

    /**
     * Adds to the totals of {@link UnthrottledGrowth}. Ignores a negative amount.
     *
     * @param forwarded true for forwarded messages, and false for an undeletion or a move
     */
    public void addUnthrottledGrowth(long bytes, boolean forwarded) {
        unthrottledGrowth = bytes > 0 ? unthrottledGrowth.plus(bytes, forwarded) : unthrottledGrowth;
    }

    /** Adds to the number of unacked messages, when they are checked out. */
    public void checkOut(long count) {
        unacked += count;
    }

    /** Subtracts from the number of unacked messages, when they are no longer checked out. */
    public void checkIn(long count) {
        unacked -= count;
    }

    /** Adds to the memory that the state of producers takes. */
    public void addProducerBytes(long moreBytes) {
        producerBytes += moreBytes;
    }

    /** Returns the map itself, in which each group registers and removes its own idle producers. */
    public Map<Long, IdleProducers> idleProducers() {
        return idleProducers;
    }

    /** Adds to the memory that producer stamps take. */
    public void addStampBytes(long moreBytes) {
        stampBytes += moreBytes;
    }

    /** Works like {@link #idleProducers()}, for producer stamps. */
    public Map<Long, IdleProducers> idleStamps() {
        return idleStamps;
    }

    public long stampBytes() {
        return stampBytes;
    }

    public long producerBytes() {
        return producerBytes;
    }

    /** Adds to the number of unsettled runs, for the tenant and for the shard. */
    public void addUnsettledRuns(long moreRuns) {
        totals.unsettledRuns += beyondGrant(unsettledRuns + moreRuns) - beyondGrant(unsettledRuns);
        unsettledRuns += moreRuns;
    }

    /** Sets how many unsettled runs the tenant may have that do not count against the limit which all tenants share. */
    public void setGrantedRuns(long runCount) {
        totals.unsettledRuns -= beyondGrant(unsettledRuns);
        grantedRuns = runCount;
        totals.unsettledRuns += beyondGrant(unsettledRuns);
    }

    public long grantedRuns() {
        return grantedRuns;
    }

    /** Returns how many of that many unsettled runs count against the limit which all tenants share. */
    public long beyondGrant(long runCount) {
        return grantedRuns == 0 ? runCount : Math.max(0, runCount - grantedRuns);
    }

    public long unacked() {
        return unacked;
    }

    /** Adds to the number of message ids that are stored for deduplication. */
    public void addDedupeIds(long more) {
        dedupeIds += more;
    }

    public long dedupeIds() {
        return dedupeIds;
    }

    /** Adds to the number of sticky keys. */
    public void addStickyKeys(int more) {
        stickyKeyCount += more;
    }

    public long stickyKeyCount() {
        return stickyKeyCount;
    }

    /** Adds to the number of lanes in the tenant's queues. */
    public void addLanes(long more) {
        lanes += more;
    }

    long lanes() {
        return lanes;
    }

    /**
     * Resets the counts that limits apply to, so that the caller can count them again, as after a quarantine. Also
     * empties the maps of idle producers and stamps. Leaves the pins, the stored bytes, the number of unacked messages,
     * the grant and the soft-deleted bytes unchanged.
     */
    public void resetLimitedCounts() {
        idleProducers.clear();
        producerBytes = 0;
        idleStamps.clear();
        stampBytes = 0;
        addUnsettledRuns(-unsettledRuns);
        subscriptions = 0;
        dedupeIds = 0;
        lanes = 0;
        stickyKeyCount = 0;
        exchangeCount = 0;
        bindingCount = 0;
        addTemporaryQueues(-temporaryQueueCount);
    }

    public long unsettledRuns() {
        return unsettledRuns;
    }

    /** Returns the unsettled runs of all tenants of the shard, without those that a grant covers. */
    public long unsettledRunsOfShard() {
        return totals.unsettledRuns;
    }

    /** Adds to the weighted number of topic subscriptions; see {@link TenantUsage#subscriptions}. */
    public void addSubscriptions(int more) {
        subscriptions += more;
        totals.changedLedgers.add(this);
    }

    public long subscriptions() {
        return subscriptions;
    }

    public TenantUsage usage() {
        return new TenantUsage(
                tenantId,
                Math.max(0, storageBytes - overlapBytes - softDeletedBytes),
                unacked,
                producerBytes + stampBytes,
                unsettledRuns,
                subscriptions,
                dedupeIds,
                lanes);
    }

    /** Adds to the numbers of exchanges and bindings. */
    public void addRouting(int moreExchanges, int moreBindings) {
        exchangeCount += moreExchanges;
        bindingCount += moreBindings;
        totals.changedLedgers.add(this);
    }

    public long exchangeCount() {
        return exchangeCount;
    }

    public long bindingCount() {
        return bindingCount;
    }

    public void addTemporaryQueues(int more) {
        temporaryQueueCount += more;
        totals.changedLedgers.add(this);
    }

    public TenantCounts counts() {
        return new TenantCounts((int) subscriptions, temporaryQueueCount, (int) exchangeCount, (int) bindingCount);
    }

    /** Adds to the stored bytes and the heap of soft-deleted queues and groups. */
    public void addSoftDeleted(long moreBytes, long moreHeapBytes) {
        softDeletedBytes += moreBytes;
        softDeletedHeapBytes += moreHeapBytes;
    }

    /** Returns the stored bytes and the heap of soft-deleted queues and groups, which {@link #usage} leaves out. */
    public SoftDeletedUsage softDeleted() {
        return SoftDeletedUsage.ofBytes(Math.min(storageBytes - overlapBytes, softDeletedBytes), softDeletedHeapBytes);
    }
}
