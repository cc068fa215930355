package io.sluice.log.raft;

import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.google.protobuf.Message;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Serves the replicas that copy a snapshot, and knows when their reads have ended.
 *
 * <p>When JRaft gives a copy up, it deletes an old snapshot without waiting for a read that is under way. That read
 * must not see the next use of a recycled file. Safe for any thread.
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

    /** Returns when the reads that are under way have ended. */
    @SuppressWarnings("LockNotBeforeTry") // Getting the lock is all that is needed.
    void await() {
        reads.writeLock().lock();
        reads.writeLock().unlock();
    }
}
