package io.sluice.gateway.testkit;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Admission.TenantGate;
import io.sluice.tenantmanager.api.RuleGates;
import io.sluice.tenantmanager.api.UnackedCounts;
import io.sluice.tenantmanager.api.Verdict;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A tenant's limits as a test sets them. Safe for any thread. */
public final class FakeGate implements TenantGate {
    /** Wait of each publish over the rate; 0: not over it. */
    public volatile long publishWaitNs;

    /** Whether credit takes tokens also within the rate. */
    public volatile boolean limited;

    /** As with {@code overRate=reject}. */
    public volatile boolean rejecting;

    public volatile long deliverWaitNs;
    public volatile boolean storageFull;

    volatile int messageBytes = Integer.MAX_VALUE;
    /** Whether the shards reported as many unacked messages as there may be. */
    public volatile boolean unackedFull;
    /** Operations that are left. */
    public volatile int operations = Integer.MAX_VALUE;

    /** Wait after each operation that was charged; 0: there are enough. */
    public volatile long operationWaitNs;

    /** The answer of the grid that publishes and operations are told to wait for. */
    public volatile @Nullable CompletionStage<Void> inquiry;

    /** In the last inquiry, with those that wait behind. */
    public volatile long inquiredMessages;

    public volatile RuleGates publishRules = RuleGates.NONE;

    /** How often a producer had used up its credit when it asked for more. Only for tests with one thread. */
    public int starvedShares;

    private final UnackedCounts unackedCounts = new UnackedCounts();
    private int charged;
    public volatile int maxUnacked = Integer.MAX_VALUE;
    public volatile int maxConnections = Integer.MAX_VALUE;
    private int connections;
    private int unacked;
    private int delivered;
    private long deliveredBytes;

    public synchronized int connections() {
        return connections;
    }

    public synchronized int unacked() {
        return unacked;
    }

    public synchronized int delivered() {
        return delivered;
    }

    public synchronized long deliveredBytes() {
        return deliveredBytes;
    }

    @Override
    public synchronized Verdict connect() {
        if (connections >= maxConnections) {
            return new Verdict.Refused(ErrorCode.QUOTA_EXCEEDED, "connections", "connections is " + maxConnections, 0);
        }
        connections++;
        return Verdict.ADMITTED;
    }

    @Override
    public synchronized void disconnected() {
        connections--;
    }

    @Override
    public Verdict checkPublish(int messages, long bytes, int largestBytes) {
        if (largestBytes > messageBytes) {
            return new Verdict.Refused(ErrorCode.TOO_LARGE, "messageBytes", "a message is too large", 0);
        }
        return storageFull && (bytes > 0 || largestBytes == 0)
                ? new Verdict.Refused(ErrorCode.QUOTA_EXCEEDED, "storageBytes", "storageBytes is used up", 0)
                : Verdict.ADMITTED;
    }

    @Override
    public boolean hasRoomForTombstones(long bytes) {
        return true;
    }

    @Override
    public boolean rejectsOverRate() {
        return rejecting;
    }

    @Override
    public int publishShare(long bytesEach, int othersWaiting) {
        return publishWaitNs == 0 && !limited ? Integer.MAX_VALUE : 1;
    }

    @Override
    public int starvedPublishShare(long bytesEach, int othersWaiting) {
        starvedShares++;
        return publishShare(bytesEach, othersWaiting);
    }

    @Override
    public Verdict reservePublish(int messages, long bytes) {
        return takePublish(messages, bytes, false);
    }

    @Override
    public void returnPublish(int messages, long bytes) {}

    @Override
    public Verdict takePublish(int messages, long bytes, boolean reject) {
        long waitNs = publishWaitNs;
        if (waitNs == 0) {
            return Verdict.ADMITTED;
        }
        return reject || rejecting
                ? new Verdict.Refused(ErrorCode.THROTTLED, "publish.messagesPerSecond", "over the rate", 70)
                : new Verdict.Paced("publish.messagesPerSecond", waitNs, -7, 1_000);
    }

    @Override
    public @Nullable CompletionStage<Void> inquirePublish(int messages, long bytes, long moreMessages, long moreBytes) {
        inquiredMessages = messages + moreMessages;
        return inquiry;
    }

    @Override
    public @Nullable CompletionStage<Void> inquireOperations(int count, long moreCount) {
        return inquiry;
    }

    @Override
    public RuleGates publishRules() {
        return publishRules;
    }

    @Override
    public synchronized Verdict takeDeliver(int messages, long bytes) {
        delivered += messages;
        deliveredBytes += bytes;
        return deliverWaitNs == 0
                ? Verdict.ADMITTED
                : new Verdict.Paced("deliver.messagesPerSecond", deliverWaitNs, -9, 1_000);
    }

    public synchronized int charged() {
        return charged;
    }

    @Override
    public synchronized Verdict takeOperations(int count) {
        if (operations < count) {
            return new Verdict.Refused(ErrorCode.THROTTLED, "operations.perSecond", "too many operations", 1_234);
        }
        operations -= count;
        return Verdict.ADMITTED;
    }

    @Override
    public synchronized Verdict chargeOperations(int count) {
        charged += count;
        return operationWaitNs == 0
                ? Verdict.ADMITTED
                : new Verdict.Paced("operations.perSecond", operationWaitNs, -count, 1_000);
    }

    @Override
    public Verdict checkPrefetch(int prefetchCount) {
        return Verdict.ADMITTED;
    }

    @Override
    public long maxUnacked() {
        return maxUnacked == Integer.MAX_VALUE ? Long.MAX_VALUE : maxUnacked;
    }

    @Override
    public UnackedCounts unackedCounts() {
        return unackedCounts;
    }

    @Override
    public synchronized long unackedRoom() {
        return (long) maxUnacked - unacked;
    }

    @Override
    public synchronized int takeUnacked(int count, int minCount, long spareCount) {
        int granted = (int) Math.max(minCount, Math.min(count, unackedRoom() - spareCount));
        unacked += granted;
        return granted;
    }

    @Override
    public synchronized void releaseUnacked(int count) {
        unacked -= count;
    }

    @Override
    public Verdict checkUnacked() {
        return unackedFull
                ? new Verdict.Refused(ErrorCode.QUOTA_EXCEEDED, "unackedMessages", "unackedMessages is used up", 0)
                : Verdict.ADMITTED;
    }
}
