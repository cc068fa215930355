package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.SnapshotExecutor;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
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

    @Override
    public boolean init(NodeOptions options) {
        if (!super.init(options)) {
            return false;
        }
        writeLock.lock();
        try {
            startTimerOfLearner();
            keepCopiesWithinTerm();
            return true;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of JRaft lacks a field: " + e.getMessage(), e);
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * JRaft starts no election timer for a learner, nor when that gets a vote. A log whose other voters are lost would
     * then stay without a leader. The timer is harmless on a learner, which is refused as a candidate.
     */
    private void startTimerOfLearner() throws ReflectiveOperationException {
        Configuration members = getCurrentConf();
        if (members != null && members.getLearners().contains(getNodeId().getPeerId())) {
            ((RepeatedTimer) field("electionTimer").get(this)).start();
        }
    }

    /**
     * After one late heartbeat, JRaft takes its leader for a new one and cancels the copy of that leader's snapshot. A
     * term has only one leader, so only a new term needs to cancel it.
     */
    private void keepCopiesWithinTerm() throws ReflectiveOperationException {
        Field field = field("snapshotExecutor");
        Object executor = field.get(this);
        AtomicLong term = new AtomicLong(-1);
        InvocationHandler calls = (proxy, method, arguments) -> {
            if (method.getName().equals("interruptDownloadingSnapshots")
                    && term.getAndSet((long) arguments[0]) == (long) arguments[0]) {
                return null;
            }
            try {
                return method.invoke(executor, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        Class<?>[] types = {SnapshotExecutor.class};
        field.set(this, Proxy.newProxyInstance(SnapshotExecutor.class.getClassLoader(), types, calls));
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = NodeImpl.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
