package io.sluice.log.raft;

import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Serves, on the leader, the file reads of followers that download a snapshot. It also lets the segment store wait
 * until the running reads have ended.
 *
 * <p>When JRaft abandons a transfer, it deletes an old snapshot without waiting for a running read. The store could
 * then reuse a segment file of that snapshot, and the read would return the file's new content. Safe for any thread.
 */
final class SnapshotReads extends GetFileRequestProcessor {
    private final ReentrantReadWriteLock reads = new ReentrantReadWriteLock();

    SnapshotReads(Executor threads) {
        super(threads);
    }

    @Override
    public Message processRequest(GetFileRequest request, RpcRequestClosure done) {
        reads.readLock().lock();
        try {
            return super.processRequest(request, done);
        } finally {
            reads.readLock().unlock();
        }
    }

    /** Blocks until the running reads have ended. */
    @SuppressWarnings("LockNotBeforeTry") // Getting the lock is all that is needed.
    void await() {
        reads.writeLock().lock();
        reads.writeLock().unlock();
    }
}
