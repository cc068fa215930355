package io.sluice.tenantmanager.admission;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.UnackedCounts;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.control.limits.LimitName;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Counts one tenant's connections, stored bytes and unacked messages, and refuses what would exceed their quotas. Each
 * {@link Gate} has one.
 *
 * <p>This node's connections and unacked messages are counted exactly. Those of other nodes, and the stored bytes, are
 * added as last reported, about once a second. So a quota can be exceeded by what happens between two reports.
 *
 * <p>Unacked messages have two counts. Gateways count the messages that they have sent to consumers and that are not
 * settled ({@link #unackedByGateways}); these are called <em>reserved</em>. Shards report the messages that they have
 * checked out ({@link #unackedByShards}). {@link #estimateConsumerUnacked} and {@link #checkedOut} are estimates that
 * combine the two. Safe for any thread.
 */
final class Quotas {
    /** The shards' last reports are assumed to include every message that was sent at least this long ago. */
    private static final long REPORT_AGE_NS = 3_000_000_000L;

    /** The remedy is short, because adapters put the whole refusal into an event of at most 300 characters. */
    private static final String STORAGE_REMEDY = "consume, purge or raise the limit; for a stream, lower its retention"
            + " or, if it shows heldBy, let that consumer catch up";

    final UnackedCounts unackedCounts = new UnackedCounts();

    private final String tenant;
    private final GateMeters meters;
    private final EffectiveRules rules;
    private final AtomicLong connections = new AtomicLong();
    private final LongSupplier nowNs;

    /** Messages that this node has ever sent to consumers. */
    private final AtomicLong sent = new AtomicLong();

    private final AtomicLong settled = new AtomicLong();
    private SentMark mark;
    private volatile ReportedUsage reported = ReportedUsage.NONE;

    /**
     * The value of {@link #sent} at a time, and its value at the previous mark, which is at least
     * {@link #REPORT_AGE_NS} older.
     */
    private record SentMark(long atNs, long count, long earlierCount) {}

    Quotas(String tenant, GateMeters meters, EffectiveRules rules, LongSupplier nowNs) {
        this.nowNs = nowNs;
        this.mark = new SentMark(nowNs.getAsLong(), 0, 0);
        this.tenant = tenant;
        this.meters = meters;
        this.rules = rules;
    }

    void reported(ReportedUsage now) {
        reported = now;
        unackedCounts.reported(now.unackedCountsElsewhere());
    }

    /** Client connections to this node. */
    long connectionsHere() {
        return connections.get();
    }

    /** Messages that this node's consumers were sent, and have not settled. */
    long reservedHere() {
        long settledCount = settled.get();
        return sent.get() - settledCount;
    }

    long connections() {
        return connections.get() + reported.connectionsElsewhere();
    }

    /** Returns the unacked messages as the gateways of all nodes count them. */
    long unackedByGateways() {
        return reservedHere() + reported.reservedElsewhere();
    }

    Map<Integer, TenantCounts> counts() {
        return reported.counts();
    }

    long storageBytes() {
        return reported.storageBytes();
    }

    long evictableBytes() {
        return reported.evictableBytes();
    }

    /** Returns the unacked messages as the shards last reported them. */
    long unackedByShards() {
        return reported.unackedMessages();
    }

    Verdict connect(Limits limits) {
        long now = connections.incrementAndGet() + reported.connectionsElsewhere();
        long max = limits.connections();
        if (max >= 0 && now > max) {
            connections.decrementAndGet();
            return refuse("connections", max, now - 1, "close a connection or raise the limit");
        }
        rules.observe(LimitName.CONNECTIONS, now);
        return Verdict.ADMITTED;
    }

    void disconnected() {
        connections.decrementAndGet();
    }

    Verdict checkPublish(Limits limits, long bytes, int largestBytes) {
        long largest = limits.messageBytes();
        if (largest >= 0 && largestBytes > largest) {
            meters.refused("messageBytes");
            return new Verdict.Refused(
                    ErrorCode.TOO_LARGE,
                    "messageBytes",
                    "message of " + largestBytes + " bytes is over quota 'messageBytes' of tenant '" + tenant
                            + "', which is " + largest + ": send smaller messages or raise the limit",
                    0);
        }
        long max = limits.storageBytes();
        long stored = reported.storageBytes();
        if (max >= 0 && bytes > 0 && stored + bytes > max) {
            return refuse("storageBytes", max, stored, STORAGE_REMEDY);
        }
        rules.observe(LimitName.MESSAGE_BYTES, largestBytes);
        // A largestBytes of 0 means that the caller only checks for capacity, and stores nothing.
        rules.observe(LimitName.STORAGE_BYTES, bytes > 0 && largestBytes > 0 ? stored + bytes : 0);
        return Verdict.ADMITTED;
    }

    /**
     * Returns whether tombstones (messages that delete a message key) fit into the storage quota plus a quarter. The
     * margin lets a full tenant delete data. It is limited, because tombstones free storage only later, and free none
     * if their message keys are new.
     */
    boolean hasRoomForTombstones(Limits limits, long bytes) {
        long max = limits.storageBytes();
        return max < 0 || reported.storageBytes() + bytes - max <= max / 4;
    }

    Verdict checkPrefetch(Limits limits, int count) {
        long max = limits.unackedMessages();
        return max >= 0 && count > max
                ? refuse(
                        "unackedMessages",
                        max,
                        unackedByGateways(),
                        "a prefetch of " + count + " does not fit: ask for less, or raise the limit")
                : Verdict.ADMITTED;
    }

    /**
     * Counts up to {@code count} messages as sent, as far as they fit below {@code max}, but at least {@code minCount}.
     * Returns their number.
     */
    synchronized int takeUnacked(int count, int minCount, long max) {
        long used = unackedByGateways();
        int granted = used + count <= max
                ? count
                : (int) Math.max(minCount, Math.min(count, max - estimateConsumerUnacked()));
        if (granted > 0) {
            sent.addAndGet(granted);
            rules.observe(LimitName.UNACKED_MESSAGES, used + granted);
        }
        return granted;
    }

    /** Returns the messages that count towards the quota, including those of pull receives. */
    long checkedOut() {
        return Math.max(estimateConsumerUnacked(), reportedAsSent());
    }

    /** Returns the shards' unacked messages, without those that wait in gateways, for example for a rate. */
    private long reportedAsSent() {
        return Math.max(0, reported.unackedMessages() - unackedCounts.total().waiting());
    }

    /**
     * Returns how many more messages pull receives may take: what is left of the quota, or else of their reserve.
     * Unacked messages that no gateway counts are assumed to be those of pull receives.
     */
    long pullCapacity(long max) {
        long used = reportedAsSent();
        long pulled = Math.max(0, used - unackedByGateways());
        return Math.max(max - used, max / UnackedCounts.RESERVE_DIVISOR - pulled);
    }

    /**
     * Estimates the unacked messages of consumers. A shard also requeues messages that no client settles, for example
     * after an ack timeout, and gateways are not notified. So the gateways' count is capped at the shards' last report
     * plus the recently sent messages.
     */
    private synchronized long estimateConsumerUnacked() {
        long atNs = nowNs.getAsLong();
        if (atNs - mark.atNs >= REPORT_AGE_NS) {
            mark = new SentMark(atNs, sent.get(), mark.count);
        }
        return Math.min(unackedByGateways(), reported.unackedMessages() + sent.get() - mark.earlierCount);
    }

    void releaseUnacked(int count) {
        settled.addAndGet(count);
    }

    Verdict checkUnacked(Limits limits) {
        long max = limits.unackedMessages();
        long used = reportedAsSent();
        rules.observe(LimitName.UNACKED_MESSAGES, used + 1);
        return max >= 0 && pullCapacity(max) <= 0
                ? refuse("unackedMessages", max, used, "settle messages, or raise the limit")
                : Verdict.ADMITTED;
    }

    private Verdict refuse(String limit, long max, long used, String remedy) {
        meters.refused(limit);
        return new Verdict.Refused(
                ErrorCode.QUOTA_EXCEEDED,
                limit,
                "quota '" + limit + "' of tenant '" + tenant + "' is " + max + ", " + used + " are in use: " + remedy,
                0);
    }
}
