package io.sluice.queuegroups.shard.leader;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.command.GatewaySilentCommand;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.leader.Reconciliation.Leader;
import it.unimi.dsi.fastutil.ints.IntOpenHashSet;
import it.unimi.dsi.fastutil.ints.IntSet;
import java.util.function.IntSupplier;

/**
 * Pauses the waiting pull receives of another node at the first sign that it is dead, and resumes them when it is heard
 * again (docs/adr/0286).
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class SilentNodes {
    private final Leader leader;
    private final int self;
    private final IntSupplier version;
    private final Disconnects disconnects;

    /** The nodes for which the last proposal of this leader is a resume that has not failed. */
    private final IntSet resumed = new IntOpenHashSet();

    private long handledDisconnects;

    /** @param version supplies the shard's format version */
    SilentNodes(Leader leader, int self, IntSupplier version, Disconnects disconnects) {
        this.leader = leader;
        this.self = self;
        this.version = version;
        this.disconnects = disconnects;
    }

    /** Starts a term, in which it is not known what earlier leaders have paused. */
    void leading() {
        resumed.clear();
        handledDisconnects = 0;
        pauseDisconnected();
    }

    /** A resume skips the groups that are held for a move. So after a hold, each node is resumed again when heard. */
    void groupsCame() {
        resumed.clear();
    }

    /** Resumes the origin's boot. The receives of an earlier boot stay paused until they are removed. */
    void heard(Origin origin) {
        int node = origin.node();
        pauseDisconnected();
        if (!resumed.contains(node) && isSupported() && !disconnects.isFresh(node)) {
            resumed.add(node);
            leader.propose(new Pending(new GatewaySilentCommand(node, origin.boot(), false).forShard(), failure -> {
                if (failure != null) {
                    resumed.remove(node);
                }
            }));
        }
    }

    /** Pauses the nodes that have disconnected since the last call. */
    void pauseDisconnected() {
        long handled = handledDisconnects;
        handledDisconnects = disconnects.count();
        if (handledDisconnects != handled) {
            disconnects.between(handled, handledDisconnects).forEach(this::pause);
        }
    }

    /** A failed proposal is not retried, since GATEWAY_LOST follows if the node is dead. */
    void pause(int node) {
        if (node != self && isSupported()) {
            resumed.remove(node);
            leader.propose(new Pending(new GatewaySilentCommand(node, 0, true).forShard(), failure -> {}));
        }
    }

    private boolean isSupported() {
        return FormatFeature.SILENT_GATEWAYS.isIn(version.getAsInt());
    }
}
