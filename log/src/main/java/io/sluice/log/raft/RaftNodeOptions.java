package io.sluice.log.raft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.Utils;
import io.sluice.log.rpc.RpcTransport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * JRaft's options for one replica, extended to share state between the replica and its RPC client. JRaft creates that
 * client through a static factory that receives only these options. So the client reads from them the transport, and
 * whether the replica is <em>muted</em> and must send nothing. In return, the client stores in them the means to read
 * the followers' progress.
 */
final class RaftNodeOptions extends NodeOptions implements RpcTransport.Holder {
    private final RpcTransport transport;
    private final BooleanSupplier mayLead;
    private volatile @Nullable ReplicatorGroup replicators;
    private volatile ToLongFunction<Predicate<Endpoint>> storedIndexes = peer -> 0;
    private volatile boolean muted;

    RaftNodeOptions(RpcTransport transport, BooleanSupplier mayLead) {
        this.transport = transport;
        this.mayLead = mayLead;
    }

    @Override
    public boolean mayLead() {
        return mayLead.getAsBoolean();
    }

    void mute(boolean isMuted) {
        muted = isMuted;
    }

    @Override
    public boolean isMuted() {
        return muted;
    }

    @Override
    public RpcTransport transport() {
        return transport;
    }

    @Override
    public void replicators(ReplicatorGroup group, ToLongFunction<Predicate<Endpoint>> stored) {
        replicators = group;
        storedIndexes = stored;
    }

    /** Returns the last entry that a matching replica has acknowledged to this one, or 0 if it is unknown. */
    long storedIndex(Predicate<Endpoint> replica) {
        return storedIndexes.applyAsLong(replica);
    }

    /**
     * Returns when this leader sent the last request to which a follower has responded. If the follower has not
     * responded yet, returns when this replica was elected.
     */
    long lastRespondedMs(PeerId replica) {
        ReplicatorGroup group = replicators;
        return group == null ? 0 : group.getLastRpcSendTimestamp(replica);
    }

    /**
     * Returns the lowest index that some follower may still lack, or {@code Long.MAX_VALUE} if this replica does not
     * lead. Any thread may call it, and it never blocks.
     *
     * @param silentMs followers that have not responded for this long are ignored
     */
    long lowestMissing(long silentMs) {
        ReplicatorGroup group = replicators;
        return group == null
                ? Long.MAX_VALUE
                : group.listReplicators().stream()
                        .filter(id -> Utils.monotonicMs() - Replicator.getLastRpcSendTimestamp(id) < silentMs)
                        .mapToLong(Replicator::getNextIndexUnsafe)
                        .filter(index -> index > 0)
                        .min()
                        .orElse(Long.MAX_VALUE);
    }
}
