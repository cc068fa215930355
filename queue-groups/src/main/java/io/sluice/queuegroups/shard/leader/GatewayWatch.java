package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.Origin;
import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the gateways from which a shard's leader receives messages, and decides which ones are lost. A gateway is lost
 * if it has been silent for too long, or if a newer boot of its node has appeared.
 *
 * <p>Callers pass the times of a monotonic clock. Time in which the leader itself was stalled does not count as a
 * gateway's silence.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class GatewayWatch {
    private final long lostAfterMs;
    private final long graceMs;
    private final Int2ObjectLinkedOpenHashMap<Gateway> byNode = new Int2ObjectLinkedOpenHashMap<>();
    private long lookedMs;
    private long leadsSinceMs;

    private static final class Gateway {
        private int boot;
        private long heardMs;
        private boolean spoke;
        private boolean lost;
        private boolean silent;
    }

    /**
     * Every origin of the node with this boot or an older one is gone.
     *
     * @param graceMs for which its clients may still take their consumers over elsewhere
     */
    record Lost(int node, int boot, long graceMs) {}

    /**
     * Creates a watch without gateways.
     *
     * @param graceMs how long a consumer can be resumed after its connection is lost
     */
    GatewayWatch(long lostAfterMs, long graceMs) {
        this.lostAfterMs = lostAfterMs;
        this.graceMs = graceMs;
    }

    /** This replica leads from now on, and has heard no gateway yet. */
    void reset(long nowMs) {
        byNode.clear();
        lookedMs = nowMs;
        leadsSinceMs = nowMs;
    }

    /** The state holds something of this origin: its silence counts from now, unless it was heard before. */
    void expect(Origin origin, long nowMs) {
        Gateway known = byNode.get(origin.node());
        if (known == null || known.boot < origin.boot()) {
            add(origin, nowMs);
        }
    }

    /** Records a message from the origin. Returns the boots of its node that must now be declared lost, or null. */
    @Nullable
    Lost heard(Origin origin, long nowMs) {
        Gateway known = byNode.get(origin.node());
        if (known == null || known.boot < origin.boot()) {
            add(origin, nowMs).spoke = true;
            return new Lost(origin.node(), origin.boot() - 1, known == null ? graceMs : graceLeftMs(known, nowMs));
        }
        if (known.boot == origin.boot()) {
            known.heardMs = nowMs;
            known.spoke = true;
            known.lost = false;
            known.silent = false;
        }
        return null;
    }

    /** Its clients lost their connections when it fell silent, or later. */
    private long graceLeftMs(Gateway silent, long nowMs) {
        return Math.max(0, graceMs - (nowMs - silent.heardMs));
    }

    /**
     * Returns whether a newer boot of the origin's node is known. The origin's commands then arrived late, and nothing
     * waits for their responses.
     */
    boolean isOutdated(Origin origin) {
        Gateway known = byNode.get(origin.node());
        return known != null && known.boot > origin.boot();
    }

    /** Whether it may be gone: this leader has never heard it, or has missed two of its keep-alives. */
    boolean misses(Origin origin, long nowMs) {
        Gateway known = byNode.get(origin.node());
        return known == null || known.boot != origin.boot() || misses(known, nowMs);
    }

    private boolean misses(Gateway gateway, long nowMs) {
        return !gateway.spoke || isOverdue(gateway, nowMs);
    }

    private boolean isOverdue(Gateway gateway, long nowMs) {
        return nowMs - gateway.heardMs > lostAfterMs / 4;
    }

    /** Whether the state may still hold something of a gateway that it {@link #misses}. */
    boolean missesAny(long nowMs) {
        return nowMs - leadsSinceMs < lostAfterMs
                || byNode.values().stream()
                        .anyMatch(each -> misses(each, nowMs) && nowMs - each.heardMs < 2 * lostAfterMs);
    }

    /** Those that have been silent for too long now; each is named once. */
    List<Lost> look(long nowMs) {
        long sinceLastMs = nowMs - lookedMs;
        lookedMs = nowMs;
        List<Lost> lost = new ArrayList<>();
        byNode.int2ObjectEntrySet().forEach(each -> {
            Gateway gateway = each.getValue();
            if (sinceLastMs > lostAfterMs / 4) {
                gateway.heardMs += sinceLastMs;
            }
            if (!gateway.lost && nowMs - gateway.heardMs >= lostAfterMs) {
                gateway.lost = true;
                lost.add(new Lost(each.getIntKey(), gateway.boot, graceLeftMs(gateway, nowMs)));
            }
        });
        return lost;
    }

    /** Returns the nodes that have missed two keep-alives, each once per silence. Call it after {@link #look}. */
    List<Integer> takeSilent(long nowMs) {
        List<Integer> silent = new ArrayList<>();
        byNode.int2ObjectEntrySet().forEach(each -> {
            Gateway gateway = each.getValue();
            if (!gateway.silent && isOverdue(gateway, nowMs)) {
                gateway.silent = true;
                silent.add(each.getIntKey());
            }
        });
        return silent;
    }

    /** Returns the losses that cover those origins of the state that are already given up, each loss once. */
    Set<Lost> lostAmong(List<Origin> origins, long nowMs) {
        Set<Lost> lost = new LinkedHashSet<>();
        for (Origin origin : origins) {
            Gateway known = byNode.get(origin.node());
            if (known != null && known.lost) {
                lost.add(new Lost(origin.node(), known.boot, graceLeftMs(known, nowMs)));
            } else if (known != null && known.boot > origin.boot()) {
                lost.add(new Lost(origin.node(), known.boot - 1, graceMs));
            }
        }
        return lost;
    }

    private Gateway add(Origin origin, long nowMs) {
        Gateway gateway = new Gateway();
        gateway.boot = origin.boot();
        gateway.heardMs = nowMs;
        byNode.put(origin.node(), gateway);
        return gateway;
    }
}
