package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicLong;

/** JRaft's node, which holds its lock while it forces a vote to disk. Safe for any thread. */
final class ConsensusNode extends NodeImpl {
    private final AtomicLong appliedIndex = new AtomicLong();

    ConsensusNode(String groupId, PeerId self) {
        super(groupId, self);
    }

    /** Never waits, since event loops ask. While the lock is taken, and after the end, it repeats its last answer. */
    long knownAppliedIndex() {
        if (readLock.tryLock()) {
            try {
                if (getNodeState().isActive()) {
                    appliedIndex.accumulateAndGet(getLastAppliedLogIndex(), Math::max);
                }
            } finally {
                readLock.unlock();
            }
        }
        return appliedIndex.get();
    }

    /**
     * JRaft starts no election timer for a learner, nor when that gets a vote. A log whose other voters are lost would
     * then stay without a leader. The timer is harmless on a learner, which is refused as a candidate.
     */
    @Override
    public boolean init(NodeOptions options) {
        if (!super.init(options)) {
            return false;
        }
        writeLock.lock();
        try {
            Configuration members = getCurrentConf();
            if (members != null && members.getLearners().contains(getNodeId().getPeerId())) {
                Field timer = NodeImpl.class.getDeclaredField("electionTimer");
                timer.setAccessible(true);
                ((RepeatedTimer) timer.get(this)).start();
            }
            return true;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of JRaft has no field electionTimer", e);
        } finally {
            writeLock.unlock();
        }
    }
}
