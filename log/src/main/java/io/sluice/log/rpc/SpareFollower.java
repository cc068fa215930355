package io.sluice.log.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Knows the one follower of a log that commits have not needed of late. Small appends to it may wait a moment, so that
 * it reads and forces several at once. If another follower falls behind the commits, that one is spare instead.
 *
 * <p><em>Invariant:</em> it only delays requests, so a wrong choice costs time and nothing else. Safe for any thread.
 */
final class SpareFollower {
    /** Also the most that a commit is delayed when the other follower stalls. */
    static final long WAIT_MS = 2;

    private static final int SMALL_BYTES = 16 << 10;
    private static final long FORGET_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private @Nullable Object spare;
    private long seenNs;

    /** @param storedIndex the last entry that the follower has confirmed */
    synchronized boolean mayWait(Object follower, long storedIndex, AppendEntriesRequest request, long nowNs) {
        if (request.getCommittedIndex() > storedIndex) {
            spare = follower;
            seenNs = nowNs;
        }
        return follower.equals(spare)
                && nowNs - seenNs < FORGET_NS
                && request.getEntriesCount() > 0
                && request.getData().size() < SMALL_BYTES;
    }
}
