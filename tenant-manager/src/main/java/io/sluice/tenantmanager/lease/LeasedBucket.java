package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.spi.ClusterBuckets.Balance;
import io.sluice.tenantmanager.spi.ClusterBuckets.ClusterBucket;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of a token bucket that all nodes share in Hazelcast (the <i>cluster's bucket</i>), for one rate
 * limit. It takes a block of tokens in advance, the <i>lease</i>, so that most requests need no network call.
 *
 * <p>A token must be available in two places: in the {@link NodeShare} (the <i>share</i>), which counts only what this
 * node grants, and in the cluster's bucket, whose level {@link ClusterEstimate} estimates from the last response.
 *
 * <p>The <i>local balance</i> is the leased tokens that are not granted yet. Below 0 it is a <i>debt</i>: tokens that
 * were granted, but not yet taken from the cluster's bucket. When it runs low, the bucket <i>settles</i>: one
 * background call to Hazelcast takes the debt and a lease of about a tenth of a second, and updates the estimate. So
 * the rate applies to the sum over all nodes. A small debt is settled only after {@link #SMALL_DEBT_NS}, and without a
 * new lease. Otherwise each message of a quiet tenant would cause several calls to Hazelcast.
 *
 * <p>A caller that would refuse a request, instead of throttling it, first calls {@link #inquire}. That leases the
 * tokens at once, unless the outcome is certain without Hazelcast.
 *
 * <p>The bucket is <i>cut off</i> while Hazelcast fails, responds late or does not respond to most nodes, or while this
 * node is on the smaller side of a network split. Then only the share decides, and the {@link DemandBoard} sizes it.
 * The debt from that time is settled later, but only up to the tokens that the share lacks to be full, because the
 * cluster's bucket would have been refilled for older ones.
 *
 * <p>Safe for any thread. It calls neither Hazelcast nor a waiting caller under its lock.
 */
final class LeasedBucket implements TokenBucket {
    /** The leases of all nodes together amount to this many seconds of the rate. */
    private static final double LEASE_S = 0.1;

    private static final double NS_PER_S = 1e9;
    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long ASK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long REMEMBER_SLOW_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long ABANDON_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long SMALL_DEBT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CHECK_LEASE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LeasedTokenSource source;
    private final String key;
    private final ClusterBucket grid;
    private final Outage outage;
    private final NodeShare share;
    private final ClusterEstimate cluster;
    private final RecentDemand demand = new RecentDemand();
    private Limits.Rate rate;
    private long localBalance;

    /** The tokens that were ever taken, less those that were returned. */
    private long spent;

    private long spentAtCheck;
    private long usedNs;

    /** The tokens that waiting callers need from the next settlement. */
    private long wanted;

    /** Whether a caller was throttled since the last call, although the cluster's bucket should have had its tokens. */
    private boolean leaseRanOut;

    /** The future on which the callers of {@link #inquire} wait. */
    private @Nullable CompletableFuture<Void> answer;

    /** Whether a caller has inquired since tokens were last taken. */
    private boolean inquired;

    /** The settlement that is under way. */
    private @Nullable Call call;

    private long sentNs;
    private long answeredNs;
    private long roundTripNs;
    private long waitedForGridNs;

    /** Whether the last settlement got fewer tokens than it requested. */
    private boolean emptied;

    /** Whether a caller was refused by the estimate since the last call. */
    private boolean refusedByEstimate;

    private boolean cutOff;
    private boolean configured;
    private boolean closed;
    private boolean planned;
    private boolean smallDebtPlanned;
    private boolean checkPlanned;
    private boolean retryPlanned;

    /** Counts the reconnections, so that a retry that was scheduled in an earlier outage does nothing. */
    private int generation;

    /**
     * One settlement with the cluster's bucket.
     *
     * @param probes whether the call only tests if Hazelcast responds, which this node reports to the others
     * @param levelBefore the estimate of the cluster's bucket when the call was sent
     */
    private record Call(
            Limits.Rate rate,
            boolean configures,
            boolean probes,
            long owed,
            long ahead,
            double levelBefore,
            long sentNs) {}

    LeasedBucket(LeasedTokenSource source, String key, ClusterBucket grid, Limits.Rate rate) {
        this.source = source;
        this.key = key;
        this.grid = grid;
        this.outage = new Outage(source);
        this.rate = rate;
        long nowNs = source.nowNs();
        this.sentNs = nowNs - IDLE_NS;
        this.usedNs = nowNs - IDLE_NS;
        this.waitedForGridNs = nowNs - REMEMBER_SLOW_NS;
        this.share = new NodeShare(rate, nowNs);
        this.cluster = new ClusterEstimate(rate, nowNs);
    }

    /** Schedules a settlement before the first use. Otherwise the first use settles, as after an idle time. */
    synchronized void settleInAdvance() {
        plan(source.nowNs());
    }

    /** Resizes the share to the current demands, and returns the time. */
    private long now() {
        share.resize(source.demands().shareOf(key, cutOff, source.sharers()));
        return source.nowNs();
    }

    @Override
    public synchronized long take(long tokens) {
        if (tokens <= 0) {
            return 0;
        }
        long nowNs = now();
        share.add(-tokens, nowNs);
        localBalance -= tokens;
        spent += tokens;
        boolean busy = nowNs - usedNs < IDLE_NS;
        usedNs = nowNs;
        reportDemand();
        if (inquired && -localBalance > maxDebt(nowNs) / 2) {
            // Settles before the next caller has to wait. It leases only if the bucket is busy, because a lease would
            // cost a quiet tenant two further calls.
            plan(nowNs, busy);
        } else if (localBalance < 0) {
            planFor(-localBalance, nowNs);
        } else if (localBalance > 0 && localBalance < leaseSize() / 2) {
            plan(nowNs);
        }
        inquired = false;
        return pauseFor(0, nowNs);
    }

    /** Puts unused tokens back into the lease. Any beyond the size of a lease go back to the cluster's bucket. */
    @Override
    public synchronized void giveBack(long tokens) {
        share.add(tokens, now());
        localBalance += tokens;
        spent -= tokens;
        if (!cutOff && !closed) {
            returnToGrid(Math.min(tokens, localBalance - leaseSize()));
        }
        watchLease();
    }

    @Override
    public synchronized long waitNs(long tokens) {
        long nowNs = now();
        long max = Math.min(tokens, rate.burst());
        if (max > localBalance) {
            wanted = Math.max(wanted, max);
            planFor(max - localBalance, nowNs);
        }
        return pauseFor(max, nowNs);
    }

    /** Returns the nanoseconds until a throttled caller may take that many tokens. */
    private long pauseFor(long tokens, long nowNs) {
        long missing = tokens - localBalance;
        long waitNs = share.waitNs(tokens, source.sharers(), nowNs);
        if (!cutOff && missing > 0 && missing > maxUnsettled(nowNs)) {
            boolean leaseIsShort = waitNs == 0 && missing <= cluster.level(nowNs);
            leaseRanOut |= leaseIsShort;
            if (leaseIsShort && call != null && nowNs - sentNs > SLOW_NS) {
                waitedForGridNs = nowNs;
            }
            waitNs = Math.max(waitNs, Math.max(ASK_AGAIN_NS, cluster.waitNs(missing, nowNs)));
        }
        return recordWait(waitNs, nowNs);
    }

    /** Returns the largest debt that this node may have for throttled callers before Hazelcast responds. */
    private double maxUnsettled(long nowNs) {
        double level = Math.min(cluster.level(nowNs), (double) rate.burst());
        return Math.max(Math.min(level, 1), level / (2.0 * source.sharers()));
    }

    @Override
    public synchronized @Nullable CompletionStage<Void> inquire(long tokens, long moreTokens) {
        long nowNs = now();
        long max = Math.min(tokens, rate.burst());
        if (cutOff || closed || share.waitNs(max, source.sharers(), nowNs) > 0) {
            return null;
        }
        inquired = true;
        // A full share admits a request that is larger, but no settlement leases more than the share has.
        max = Math.min(max, share.tokens(nowNs));
        if (max - localBalance <= maxDebt(nowNs) || emptied && nowNs - answeredNs < pauseNs(nowNs)) {
            return null;
        }
        if (answer == null) {
            answer = new CompletableFuture<>();
            wanted = 0;
            source.run(() -> settle(true), 0);
        }
        wanted += Math.min(max + Math.max(0, moreTokens), rate.burst() - wanted);
        return answer;
    }

    /**
     * Returns the largest debt that this node may have for callers that inquire. For a low rate it is one token, while
     * the cluster's bucket is at least half full.
     */
    private long maxDebt(long nowNs) {
        long lease = Math.max(leaseSize(), cluster.level(nowNs) >= rate.burst() / 2.0 ? 1 : 0);
        return Math.max(0, Math.min(lease, Math.min(ClusterEstimate.headroom(rate), (long) maxUnsettled(nowNs))));
    }

    @Override
    public synchronized long shortfallNs(long tokens) {
        long nowNs = now();
        long max = Math.min(tokens, rate.burst());
        long clusterNs = cutOff || max <= localBalance ? 0 : cluster.waitNs(max - localBalance, nowNs);
        if (clusterNs > 0) {
            // Another node may have returned a lease.
            refusedByEstimate = true;
            plan(nowNs);
        }
        return recordWait(Math.max(clusterNs, share.waitNs(max, source.sharers(), nowNs)), nowNs);
    }

    private long recordWait(long waitNs, long nowNs) {
        if (waitNs > 0) {
            demand.markThrottled();
            reportDemand();
            if (cutOff || !share.hasFullRate()) {
                waitedForGridNs = nowNs;
            }
        }
        return waitNs;
    }

    private void reportDemand() {
        if (demand.recordUse()) {
            source.demands().follow(this);
        }
    }

    /** Ends a round of the {@link DemandBoard}. Returns the demand, or null if it is too low to report. */
    synchronized DemandReport.@Nullable Demand endRound(double seconds) {
        double part = demand.endRound(spent, rate.perSecond() * seconds);
        return closed || !demand.isHigh() ? null : new DemandReport.Demand(key, part, cutOff);
    }

    @Override
    public synchronized boolean waitedForGrid() {
        return source.nowNs() - waitedForGridNs < REMEMBER_SLOW_NS;
    }

    @Override
    public synchronized long spare() {
        long nowNs = now();
        return cutOff ? share.tokens(nowNs) : Math.min(share.tokens(nowNs), localBalance + (long) maxUnsettled(nowNs));
    }

    @Override
    public synchronized long available() {
        long nowNs = now();
        long own = share.tokens(nowNs);
        return cutOff ? own : Math.min(own, localBalance + (long) Math.floor(cluster.level(nowNs)));
    }

    @Override
    public synchronized void configure(Limits.Rate changed) {
        long nowNs = now();
        rate = changed;
        configured = false;
        wanted = 0;
        cluster.configure(changed, nowNs);
        share.configure(changed, nowNs);
        // A lease of a higher rate would be a burst of the lower one.
        localBalance = Math.min(localBalance, leaseSize());
        plan(nowNs);
    }

    @Override
    public void close() {
        synchronized (this) {
            if (!closed) {
                closed = true;
                if (cutOff) {
                    source.reconnected();
                }
                outage.answered();
                returnToGrid(localBalance);
            }
        }
        wake();
    }

    /** Schedules a settlement soon, or after {@link #SMALL_DEBT_NS} if few tokens are missing and many are left. */
    private void planFor(long missing, long nowNs) {
        if (missing > Math.min(maxUnsettled(nowNs) / 2, rate.perSecond() * LEASE_S)) {
            plan(nowNs);
        } else if (!smallDebtPlanned && !cutOff) {
            smallDebtPlanned = true;
            source.run(this::settleSmallDebt, SMALL_DEBT_NS);
        }
    }

    private void settleSmallDebt() {
        synchronized (this) {
            smallDebtPlanned = false;
            if (cutOff || localBalance >= 0 || planned) {
                return;
            }
        }
        settle(false);
    }

    /** Schedules a settlement in the background. A bucket that is cut off settles only in {@link #retry}. */
    private void plan(long nowNs) {
        plan(nowNs, true);
    }

    private void plan(long nowNs, boolean leases) {
        if (!planned && call == null && !closed && !cutOff) {
            planned = true;
            source.run(() -> settleAsPlanned(leases), Math.max(0, sentNs + pauseNs(nowNs) - nowNs));
        }
    }

    private void settleAsPlanned(boolean leases) {
        synchronized (this) {
            planned = false;
        }
        settle(leases);
    }

    /**
     * Returns the minimum time between two settlements. While the cluster's bucket is nearly empty, each one gets only
     * the refill since the last. They may then be rarer, but not so rare that the bucket fills up meanwhile.
     */
    private long pauseNs(long nowNs) {
        if (cluster.level(nowNs) >= rate.perSecond() * LEASE_S) {
            return SHORTEST_PAUSE_NS;
        }
        long quarterNs = (long) (NS_PER_S / 4 * rate.burst() / rate.perSecond());
        return Math.max(SHORTEST_PAUSE_NS, Math.min(quarterNs, LONGEST_PAUSE_NS));
    }

    /** Performs one settlement. It runs only on the background thread. */
    private void settle(boolean leases) {
        Call begun = begin(leases);
        if (begun != null) {
            send(begun).whenComplete((balance, failure) -> {
                answered(begun, balance);
                wake();
            });
        }
        wake();
    }

    /** Creates the call for a settlement, or returns null if none is needed or one is under way. */
    private synchronized @Nullable Call begin(boolean leases) {
        if (call != null || closed) {
            return null;
        }
        long nowNs = now();
        boolean probes = !source.inMajority();
        if (probes) {
            cutOff(nowNs);
        }
        if (cutOff) {
            localBalance = Math.max(localBalance, -share.missing(nowNs));
        }
        long owed = probes ? 0 : Math.max(0, -localBalance);
        long ahead =
                cutOff || !leases && answer == null ? 0 : Math.max(0, leaseTarget(nowNs) - Math.max(0, localBalance));
        wanted = 0;
        if (owed == 0 && ahead == 0 && configured && !cutOff && !refusedByEstimate) {
            return null;
        }
        Call begun = new Call(rate, !configured, probes, owed, ahead, cluster.level(nowNs), nowNs);
        call = begun;
        sentNs = nowNs;
        leaseRanOut = false;
        refusedByEstimate = false;
        source.run(() -> late(begun), LATE_NS);
        return begun;
    }

    /** Returns the local balance that a settlement should reach. */
    private long leaseTarget(long nowNs) {
        // A lease must last until the next response, however long Hazelcast takes.
        long perRoundTrip = (long) (roundTripNs / NS_PER_S * rate.perSecond());
        if (answer != null) {
            // The callers have stated what they need. A lease beyond that would cost a quiet tenant two further calls.
            long needed = Math.min(wanted, share.tokens(nowNs) + perRoundTrip);
            return needed + (nowNs - sentNs >= IDLE_NS ? 0 : leaseSize());
        }
        if (wanted == 0 && nowNs - usedNs >= IDLE_NS) {
            return 0;
        }
        return Math.max(wanted, leaseSize() + (leaseRanOut ? perRoundTrip : 0));
    }

    /**
     * Returns the size of a lease. It is also limited by the burst, because other nodes cannot spend what one node has
     * leased.
     */
    private long leaseSize() {
        return (long) (Math.min(rate.perSecond() * LEASE_S, rate.burst() / 2.0) / source.sharers());
    }

    private CompletionStage<Balance> send(Call it) {
        try {
            return it.configures
                    ? grid.configure(ClusterEstimate.inGrid(it.rate))
                            .thenCompose(done -> grid.settle(it.owed, it.ahead))
                    : grid.settle(it.owed, it.ahead);
        } catch (RuntimeException e) {
            // While Hazelcast shuts down, it throws instead of failing the stage.
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized void answered(Call it, @Nullable Balance balance) {
        if (!it.equals(call) || closed) {
            return;
        }
        call = null;
        long nowNs = now();
        if (balance == null) {
            outage.unanswered();
            cutOff(nowNs);
            return;
        }
        outage.answered();
        if (it.probes) {
            return;
        }
        source.settled();
        boolean timely = nowNs - it.sentNs < LATE_NS;
        configured = it.rate.equals(rate);
        answeredNs = nowNs;
        roundTripNs = Math.min(LATE_NS, nowNs - it.sentNs);
        emptied = balance.granted() < it.ahead;
        localBalance += it.owed + balance.granted();
        cluster.update(balance.left(), it.levelBefore - it.owed - balance.granted(), timely ? it.sentNs : nowNs, nowNs);
        if (cutOff && (timely || share.missing(nowNs) == 0)) {
            cutOff = false;
            retryPlanned = false;
            generation++;
            localBalance = Math.max(localBalance, Math.min(0, it.owed - share.missing(nowNs)));
            share.end(
                    source.demands().shareOf(key, false, source.sharers()), cluster.level(nowNs) + localBalance, nowNs);
            source.reconnected();
        } else if (cutOff) {
            // The next response would be late too, and a busy tenant would get a fresh share with each of them.
            outage.begins();
        }
        if (!configured) {
            plan(nowNs);
        } else if (localBalance < 0) {
            planFor(-localBalance, nowNs);
        }
        watchLease();
    }

    /** Completes the future of the callers that have inquired, unless a response is still expected. */
    private void wake() {
        CompletableFuture<Void> due;
        synchronized (this) {
            due = answer;
            if (due == null || call != null && !cutOff && !closed) {
                return;
            }
            answer = null;
            wanted = 0;
        }
        due.complete(null);
    }

    private void late(Call it) {
        synchronized (this) {
            if (!it.equals(call) || closed) {
                return;
            }
            outage.unanswered();
            cutOff(source.nowNs());
        }
        wake();
    }

    private void cutOff(long nowNs) {
        if (!cutOff) {
            cutOff = true;
            share.begin(
                    source.demands().shareOf(key, true, source.sharers()), cluster.level(nowNs), localBalance, nowNs);
            outage.begins();
            source.cutOff();
        }
        planRetry(outage.retryNs());
    }

    private void planRetry(long delayNs) {
        if (!retryPlanned) {
            retryPlanned = true;
            int current = generation;
            source.run(() -> retry(current), delayNs);
        }
    }

    private void retry(int plannedIn) {
        synchronized (this) {
            if (closed || plannedIn != generation) {
                return;
            }
            retryPlanned = false;
            outage.retries();
            boolean awaited = call != null && source.nowNs() - sentNs < ABANDON_NS;
            planRetry(awaited ? Outage.FIRST_RETRY_NS : outage.retryNs());
            if (awaited) {
                return;
            }
            call = null;
        }
        settle(false);
    }

    private void watchLease() {
        if (!checkPlanned && localBalance > 0) {
            checkPlanned = true;
            spentAtCheck = spent;
            source.run(this::checkLease, CHECK_LEASE_NS);
        }
    }

    /** Gives an idle lease back to the cluster's bucket, or the part of a large lease that this node does not use. */
    private synchronized void checkLease() {
        checkPlanned = false;
        if (closed) {
            return;
        }
        long nowNs = source.nowNs();
        // A caller that has inquired may not have run yet.
        if (!cutOff && nowNs - answeredNs >= CHECK_LEASE_NS / 2) {
            boolean idle = nowNs - usedNs >= IDLE_NS && nowNs - answeredNs >= IDLE_NS;
            returnToGrid(localBalance - (idle ? 0 : Math.max(leaseSize(), spent - spentAtCheck)));
        }
        if (!cutOff) {
            watchLease();
        }
    }

    private void returnToGrid(long tokens) {
        if (tokens > 0) {
            localBalance -= tokens;
            cluster.add(tokens, source.nowNs());
            // If the call fails, the tokens are lost. They are at most one lease.
            source.giveBack(grid, tokens);
        }
    }
}
