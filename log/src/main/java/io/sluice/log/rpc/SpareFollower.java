package io.sluice.log.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Chooses, on a log's leader, the follower whose appends may be batched. A commit needs only a majority, so with three
 * replicas one follower is <em>spare</em>: recent entries were committed without its acknowledgement.
 * {@link RpcConnection} delays small appends to that follower briefly, so that it reads and fsyncs several at once. If
 * another follower falls behind the commits, that follower becomes the spare one.
 *
 * <p><em>Invariant:</em> this class only delays requests, so a wrong choice costs only time. Safe for any thread.
 */
final class SpareFollower {
    /** The delay of an append. It is also the longest delay of a commit when the other follower stalls. */
    static final long WAIT_MS = 2;

    private static final int SMALL_BYTES = 16 << 10;
    /** A follower stops being spare when it has not been behind the commits for this long. */
    private static final long FORGET_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private @Nullable Object spare;
    private long seenNs;

    /**
     * Returns whether the request to this follower may be delayed.
     *
     * @param storedIndex the last entry that the follower has acknowledged
     */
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
