package io.sluice.log.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.SnapshotExecutor;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.google.protobuf.Message;
import io.sluice.log.segment.SegmentStore;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One replica's Raft participant. It extends JRaft's implementation so that a replica which still replays its log
 * avoids becoming the leader ({@link Candidacy}). It also works around two of JRaft's defects, which the methods that
 * {@link #init} calls describe. JRaft keeps the replica's lock while it fsyncs a vote, so most methods may block. Safe
 * for any thread.
 */
final class ConsensusNode extends NodeImpl {
    private final AtomicLong appliedIndex = new AtomicLong();
    private final SegmentStore store;
    private final Candidacy candidacy;

    ConsensusNode(String groupId, PeerId self, SegmentStore store) {
        super(groupId, self);
        this.store = store;
        this.candidacy = new Candidacy(store.lastIndex());
    }

    @Override
    public @Nullable Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
        candidacy.follows(request.getCommittedIndex());
        return super.handleAppendEntriesRequest(request, done);
    }

    @Override
    public Message handlePreVoteRequest(RequestVoteRequest request) {
        Message response = super.handlePreVoteRequest(request);
        return response instanceof RequestVoteResponse vote && isAlternativeTo(request)
                ? Candidacy.asAlternative(vote)
                : response;
    }

    private boolean isAlternativeTo(RequestVoteRequest request) {
        RaftNodeOptions options = (RaftNodeOptions) getOptions();
        if (!options.mayLead() || options.isMuted() || replays()) {
            return false;
        }
        try {
            LogId own = ((LogManager) field("logManager").get(this)).getLastLogId(false);
            return own.compareTo(new LogId(request.getLastLogIndex(), request.getLastLogTerm())) >= 0;
        } catch (ReflectiveOperationException e) {
            throw lacksField(e);
        }
    }

    @Override
    public void handlePreVoteResponse(PeerId voter, long term, RequestVoteResponse response) {
        candidacy.responded(response, System.nanoTime());
        if (!response.getGranted() || !replays()) {
            super.handlePreVoteResponse(voter, term, response);
            return;
        }
        // JRaft ignores the response if the term has changed meanwhile.
        CompletableFuture.delayedExecutor(Candidacy.PRE_VOTE_DELAY_MS, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    if (!candidacy.yields(System.nanoTime())) {
                        super.handlePreVoteResponse(voter, term, response);
                    }
                });
    }

    /**
     * Handles a leadership transfer, which skips the pre-vote. A replica that is not ready to lead refuses it. The old
     * leader then continues, or an election follows.
     */
    @Override
    public @Nullable Message handleTimeoutNowRequest(TimeoutNowRequest request, RpcRequestClosure done) {
        if (replays() || !((RaftNodeOptions) getOptions()).mayLead()) {
            return TimeoutNowResponse.newBuilder()
                    .setTerm(request.getTerm())
                    .setSuccess(false)
                    .build();
        }
        return super.handleTimeoutNowRequest(request, done);
    }

    private boolean replays() {
        try {
            return candidacy.replays(getLastAppliedLogIndex(), store.lastIndex());
        } catch (IllegalStateException notActive) {
            return true;
        }
    }

    /**
     * Returns the applied index without blocking, because event loops call this. While the lock is taken, and after the
     * shutdown, it returns the previous result.
     */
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
            keepSnapshotTransfersWithinTerm();
            return true;
        } catch (ReflectiveOperationException e) {
            throw lacksField(e);
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Starts the election timer of a learner. JRaft starts none for a learner, even after its promotion. A log whose
     * other voters are lost would then stay without a leader. The timer is harmless on a learner, which is refused as a
     * candidate.
     */
    private void startTimerOfLearner() throws ReflectiveOperationException {
        Configuration members = getCurrentConf();
        if (members != null && members.getLearners().contains(getNodeId().getPeerId())) {
            ((RepeatedTimer) field("electionTimer").get(this)).start();
        }
    }

    /**
     * Prevents JRaft from cancelling a snapshot transfer within a term. After one late heartbeat, JRaft treats its
     * leader as a new one and cancels the transfer. A term has only one leader, so only a new term needs to cancel it.
     */
    private void keepSnapshotTransfersWithinTerm() throws ReflectiveOperationException {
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

    private static IllegalStateException lacksField(ReflectiveOperationException e) {
        return new IllegalStateException("this version of JRaft lacks a field: " + e.getMessage(), e);
    }

    private static Field field(String name) throws NoSuchFieldException {
        Field field = NodeImpl.class.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
