package io.sluice.tenantmanager.lease;

import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.spi.ClusterBuckets.Balance;
import io.sluice.tenantmanager.spi.ClusterBuckets.ClusterBucket;
import io.sluice.tenantmanager.spi.TokenSource.TokenBucket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One node's part of a token bucket that all nodes share.
 *
 * <p><i>Held</i>: tokens that are leased and not spent; below 0, tokens that are spent and not paid for yet. Taking
 * tokens only lowers this number. When it runs low the bucket <i>settles</i> in the background: it pays what it owes,
 * leases what a tenth of a second may need, and learns the level of the cluster's bucket. Everything spent is paid for
 * in the end. So the rate holds over all nodes, whatever the load on each.
 *
 * <p>Until an answer is there, a node spends at most half of its share of the level that it expects. What it knows is
 * some milliseconds old, and the others draw on the same bucket.
 *
 * <p>A small debt is paid only after {@link #SMALL_DEBT_NS}, and brings no lease. Otherwise each single message of a
 * quiet tenant would cost several calls of the grid.
 *
 * <p><i>Cut off</i>: the grid fails, answers late, does not answer most nodes, or this node is on the smaller side of a
 * split. Then the node grants its share of the rate and of the tokens that were left. When the grid is back it pays for
 * what it granted meanwhile, at most what its share lacks to be full: older tokens would have been refilled.
 *
 * <p>Safe for any thread: {@code held} is atomic, the rest is guarded by this object. No thread waits while it holds
 * the lock.
 */
final class LeasedBucket implements TokenBucket {
    /** A lease is worth so much of the limit, over all nodes together. */
    private static final double LEASE_S = 0.1;

    private static final long SHORTEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long ASK_AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long REMEMBER_SLOW_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long ABANDON_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long SMALL_DEBT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LeasedTokenSource source;
    private final ClusterBucket grid;
    private final Outage outage;
    private final AtomicLong held = new AtomicLong();
    private volatile long lowWater;
    private volatile long burst;
    private Limits.Rate rate;
    private final TokenLevel cluster;
    /** While it is cut off. */
    private @Nullable NodeShare share;

    private @Nullable NodeShare formerShare;
    private long largestAsk;
    private boolean configured;
    private boolean closed;
    private boolean planned;
    private boolean settling;
    private long callId;
    private long sentNs;
    private long waitedForGridNs;
    private boolean retryPlanned;
    private boolean smallDebtPlanned;
    private boolean idleCheck;
    private long heldAtCheck;

    LeasedBucket(LeasedTokenSource source, ClusterBucket grid, Limits.Rate rate) {
        this.source = source;
        this.grid = grid;
        this.outage = new Outage(source);
        this.rate = rate;
        this.burst = rate.burst();
        long nowNs = source.nowNs();
        this.sentNs = nowNs - LONGEST_PAUSE_NS;
        this.waitedForGridNs = nowNs - REMEMBER_SLOW_NS;
        this.cluster = new TokenLevel((double) rate.perSecond(), (double) rate.burst(), (double) rate.burst(), nowNs);
        this.lowWater = leaseSize() / 2;
    }

    /** Otherwise the first use settles, as after an idle time. */
    synchronized void settleInAdvance() {
        plan(source.nowNs());
    }

    @Override
    public long take(long tokens) {
        if (tokens <= 0) {
            return 0;
        }
        long left = held.addAndGet(-tokens);
        return left >= 0 && left >= lowWater ? 0 : ranLow();
    }

    private synchronized long ranLow() {
        long nowNs = source.nowNs();
        if (share == null) {
            planFor(-held.get(), nowNs);
        } else {
            payFrom(share, nowNs);
        }
        return waitFor(-held.get(), nowNs);
    }

    /** What is more than a lease goes on to the cluster's bucket: another node may want it. */
    @Override
    public synchronized void giveBack(long tokens) {
        long spare = Math.min(tokens, held.addAndGet(tokens) - leaseSize());
        if (spare > 0 && share == null && !closed) {
            held.addAndGet(-spare);
            returnToGrid(spare);
        }
        watchIdle();
    }

    @Override
    public long waitNs(long tokens) {
        long wanted = Math.min(tokens, burst);
        return wanted <= held.get() ? 0 : ask(wanted);
    }

    private synchronized long ask(long tokens) {
        long nowNs = source.nowNs();
        largestAsk = Math.max(largestAsk, tokens);
        if (share == null) {
            planFor(tokens - held.get(), nowNs);
        } else {
            payFrom(share, nowNs);
        }
        return waitFor(tokens - held.get(), nowNs);
    }

    /** ns until that many tokens more than those held may be taken. */
    private long waitFor(long missing, long nowNs) {
        long waitNs = share == null ? waitForLease(missing, nowNs) : share.waitNs(missing, nowNs);
        if (waitNs > 0 && (share != null || isLeaseSlow(missing, nowNs))) {
            waitedForGridNs = nowNs;
        }
        return waitNs;
    }

    private long waitForLease(long missing, long nowNs) {
        return missing <= 0 || missing <= trusted(nowNs)
                ? 0
                : Math.max(ASK_AGAIN_NS, cluster.waitNs((double) missing, nowNs));
    }

    /** What this node may owe before the grid answers. */
    private double trusted(long nowNs) {
        double level = cluster.level(nowNs);
        return Math.max(Math.min(level, 1), level / (2.0 * source.sharers()));
    }

    /** Whether the cluster should have the tokens, and only the answer is missing. */
    private boolean isLeaseSlow(long missing, long nowNs) {
        return settling && nowNs - sentNs > SLOW_NS && missing <= cluster.level(nowNs);
    }

    @Override
    public synchronized boolean waitedForGrid() {
        return source.nowNs() - waitedForGridNs < REMEMBER_SLOW_NS;
    }

    @Override
    public synchronized long spare() {
        return share == null ? Math.min(burst, held.get() + (long) trusted(source.nowNs())) : available();
    }

    @Override
    public synchronized void configure(Limits.Rate changed) {
        long nowNs = source.nowNs();
        rate = changed;
        burst = changed.burst();
        configured = false;
        largestAsk = 0;
        cluster.grow((double) changed.perSecond(), (double) changed.burst(), nowNs);
        if (share == null) {
            lowWater = leaseSize() / 2;
        } else {
            share.adjust(changed, nowNs);
        }
        // A lease of a higher rate would be a burst of the lower one.
        held.updateAndGet(h -> Math.min(h, leaseSize()));
        plan(nowNs);
    }

    @Override
    public synchronized long available() {
        long nowNs = source.nowNs();
        double level = share == null ? cluster.level(nowNs) : share.level(nowNs);
        return Math.min(burst, held.get() + (long) Math.floor(level));
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            if (share != null) {
                source.reconnected();
            }
            outage.answered();
            returnToGrid(Math.max(0, held.getAndSet(0)));
        }
    }

    /** Settles soon, unless only a few tokens are missing of a bucket that should have plenty. */
    private void planFor(long missing, long nowNs) {
        if (missing <= 0 || missing > Math.min(trusted(nowNs) / 2, rate.perSecond() * LEASE_S)) {
            plan(nowNs);
        } else if (!smallDebtPlanned) {
            smallDebtPlanned = true;
            source.run(this::paySmallDebt, SMALL_DEBT_NS);
        }
    }

    private synchronized void paySmallDebt() {
        smallDebtPlanned = false;
        if (share == null && held.get() < 0 && !planned) {
            settle(0);
        }
    }

    /** Settles soon, in the background. */
    private void plan(long nowNs) {
        if (!planned && !settling && !closed) {
            planned = true;
            source.run(this::settle, Math.max(0, sentNs + pauseNs(nowNs) - nowNs));
        }
    }

    /**
     * Time between two settlements. While the cluster's bucket is about empty, each brings only what came in since the
     * last one, so they may be rarer; not so rare that the bucket fills up meanwhile.
     */
    private long pauseNs(long nowNs) {
        if (cluster.waitNs(rate.perSecond() * LEASE_S, nowNs) == 0) {
            return SHORTEST_PAUSE_NS;
        }
        long quarterNs = (long) (TimeUnit.SECONDS.toNanos(1) / 4.0 * rate.burst() / rate.perSecond());
        return Math.max(SHORTEST_PAUSE_NS, Math.min(quarterNs, LONGEST_PAUSE_NS));
    }

    private synchronized void settle() {
        planned = false;
        settle(leaseTarget());
    }

    /** @param leaseTokens what the node wants to hold afterwards */
    private void settle(long leaseTokens) {
        long nowNs = source.nowNs();
        if (settling || closed) {
            return;
        }
        if (!source.inMajority()) {
            cutOff(nowNs);
            probe(nowNs);
            return;
        }
        long owed = share == null ? Math.max(0, -held.get()) : share.owed(nowNs);
        long ahead = share == null ? Math.max(0, leaseTokens - Math.max(0, held.get())) : 0;
        if (owed > 0 || ahead > 0 || !configured || share != null) {
            send(owed, ahead, nowNs);
        }
    }

    private void send(long owed, long ahead, long nowNs) {
        long id = begin(nowNs);
        Limits.Rate sent = rate;
        call(sent, owed, ahead).whenComplete((balance, failure) -> answered(id, sent, owed, balance));
    }

    /** Asks for nothing but an answer: the others want to know whether there is one. */
    private void probe(long nowNs) {
        long id = begin(nowNs);
        call(rate, 0, 0).whenComplete((balance, failure) -> probed(id, balance));
    }

    private long begin(long nowNs) {
        settling = true;
        long id = ++callId;
        sentNs = nowNs;
        source.run(() -> late(id), LATE_NS);
        return id;
    }

    private synchronized void probed(long id, @Nullable Balance balance) {
        if (id != callId || closed) {
            return;
        }
        settling = false;
        if (balance == null) {
            outage.unanswered();
        } else {
            outage.answered();
        }
    }

    private CompletionStage<Balance> call(Limits.Rate sent, long owed, long ahead) {
        try {
            return configured
                    ? grid.settle(owed, ahead)
                    : grid.configure(sent).thenCompose(done -> grid.settle(owed, ahead));
        } catch (RuntimeException e) {
            // A grid that is shutting down throws at once what it else would answer.
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized void answered(long id, Limits.Rate sent, long owed, @Nullable Balance balance) {
        if (id != callId || closed) {
            return;
        }
        settling = false;
        long nowNs = source.nowNs();
        if (balance == null) {
            outage.unanswered();
            cutOff(nowNs);
            return;
        }
        outage.answered();
        source.settled();
        configured = sent.equals(rate);
        cluster.set((double) balance.left(), nowNs);
        if (share == null) {
            held.addAndGet(owed + balance.granted());
        } else {
            held.addAndGet(balance.granted() - Math.max(0, share.owed(nowNs) - owed));
            reconnect();
        }
        if (!configured) {
            plan(nowNs);
        } else if (held.get() < 0) {
            planFor(-held.get(), nowNs);
        }
        watchIdle();
    }

    private synchronized void late(long id) {
        if (id == callId && settling && !closed) {
            outage.unanswered();
            cutOff(source.nowNs());
        }
    }

    private void cutOff(long nowNs) {
        if (share == null) {
            share = new NodeShare(source, rate, (long) cluster.level(nowNs), nowNs);
            if (formerShare != null) {
                share.follow(formerShare, nowNs);
            }
            // A debt that stayed in held would be paid again after each late answer.
            payFrom(share, nowNs);
            lowWater = 0;
            outage.begins();
            source.cutOff();
        }
        planRetry(outage.retryNs());
    }

    private void planRetry(long delayNs) {
        if (!retryPlanned) {
            retryPlanned = true;
            source.run(this::retry, delayNs);
        }
    }

    private synchronized void retry() {
        retryPlanned = false;
        if (closed || share == null) {
            return;
        }
        outage.retries();
        long nowNs = source.nowNs();
        share.adjust(rate, nowNs);
        if (settling && nowNs - sentNs < ABANDON_NS) {
            planRetry(Outage.FIRST_RETRY_NS);
        } else {
            settling = false;
            settle();
        }
    }

    private void reconnect() {
        formerShare = share;
        share = null;
        lowWater = leaseSize() / 2;
        source.reconnected();
    }

    private void payFrom(NodeShare from, long nowNs) {
        from.adjust(rate, nowNs);
        long owed = -held.get();
        if (owed > 0) {
            held.addAndGet(owed);
            from.grant(owed, nowNs);
        }
    }

    /** Small against the burst too: what one node holds, another can't spend. */
    private long leaseSize() {
        double byRate = rate.perSecond() * LEASE_S / source.sharers();
        return (long) Math.min(byRate, rate.burst() / (2.0 * source.sharers()));
    }

    /** Publishes that are refused rather than paced must find a whole batch. */
    private long leaseTarget() {
        return Math.max(leaseSize(), largestAsk);
    }

    private void watchIdle() {
        if (!idleCheck && held.get() > 0) {
            idleCheck = true;
            heldAtCheck = Long.MIN_VALUE;
            source.run(this::checkIdle, IDLE_NS);
        }
    }

    /** Tokens that were not used for a while are returned. */
    private synchronized void checkIdle() {
        idleCheck = false;
        long now = held.get();
        if (closed || now <= 0) {
            return;
        }
        if (now == heldAtCheck && share == null) {
            largestAsk = 0;
            if (held.compareAndSet(now, 0)) {
                returnToGrid(now);
                return;
            }
        }
        idleCheck = true;
        heldAtCheck = now;
        largestAsk /= 2;
        source.run(this::checkIdle, IDLE_NS);
    }

    private void returnToGrid(long tokens) {
        if (tokens > 0) {
            cluster.add((double) tokens, source.nowNs());
            // If it fails the tokens are lost: at most a lease.
            source.giveBack(grid, tokens);
        }
    }
}
