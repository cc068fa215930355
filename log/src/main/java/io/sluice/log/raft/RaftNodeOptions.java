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
 * JRaft's options with our transport in them: JRaft makes its RPC clients through a static factory that gets nothing
 * but these.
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

    /** The last entry that a matching replica has acknowledged to this one; 0 if none is known. */
    long storedIndex(Predicate<Endpoint> replica) {
        return storedIndexes.applyAsLong(replica);
    }

    /** Returns when the last request was sent that the replica has responded to, or else when this one was elected. */
    long lastRespondedMs(PeerId replica) {
        ReplicatorGroup group = replicators;
        return group == null ? 0 : group.getLastRpcSendTimestamp(replica);
    }

    /**
     * The first entry that a replica may not have yet; {@code Long.MAX_VALUE} where we do not lead. Any thread, without
     * waiting.
     *
     * @param silentMs replicas that have not answered for so long do not count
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
