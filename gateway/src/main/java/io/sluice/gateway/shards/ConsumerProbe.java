package io.sluice.gateway.shards;

import io.sluice.queuegroups.api.ConsumerAsk;
import it.unimi.dsi.fastutil.objects.ObjectLinkedOpenHashSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Queries the shards whether this event loop's consumers still exist. When a shard has had no contact with a gateway
 * for too long, it removes that gateway's consumers. Without a probe, a consumer that only waits for its next message
 * would never notice its removal. A shard responds to a probe only if the consumer is gone.
 *
 * <p>Every ten seconds, this class probes the next {@link #MAX_AT_ONCE} consumers in rotation. When contact to a shard
 * is regained, it probes all consumers of that shard. <em>Confined to:</em> one event loop.
 */
public final class ConsumerProbe {
    private static final int EVERY_SWEEPS = 40;
    private static final int MAX_AT_ONCE = 512;

    private final Asks asks;
    private final ObjectLinkedOpenHashSet<Target> targets = new ObjectLinkedOpenHashSet<>();
    private int sweeps;

    /** Sends queries to a shard. */
    interface Asks {
        void ask(int shard, List<ConsumerAsk> asks);
    }

    /** A consumer, or the claim of a {@link SessionStateLink}, whose existence is probed. */
    public interface Target {
        Route route();

        /** Returns the query for this target, or null if it needs no probe at the moment. */
        @Nullable
        ConsumerAsk livenessQuery();

        /**
         * Called when contact to the shard was regained. The events that arrive next may be stale: the shard may have
         * sent them first, and removed this target afterwards.
         */
        void doubt();
    }

    ConsumerProbe(Asks asks) {
        this.asks = asks;
    }

    public void add(Target target) {
        targets.add(target);
    }

    /**
     * Removes a closed consumer at once. Waiting for its next probe would leak memory, because a client can open and
     * close consumers faster than they are probed.
     */
    public void remove(Target target) {
        targets.remove(target);
    }

    public int size() {
        return targets.size();
    }

    /** Called every {@link RetransmissionQueue#SWEEP_MS}. Sends the periodic probes when they are due. */
    void sweep() {
        if (++sweeps < EVERY_SWEEPS) {
            return;
        }
        sweeps = 0;
        Map<Integer, List<ConsumerAsk>> byShard = new TreeMap<>();
        for (int left = Math.min(targets.size(), MAX_AT_ONCE); left > 0; left--) {
            Target target = targets.first();
            targets.addAndMoveToLast(target);
            ConsumerAsk query = target.livenessQuery();
            if (query != null) {
                byShard.computeIfAbsent(target.route().shard(), shard -> new ArrayList<>())
                        .add(query);
            }
        }
        byShard.forEach(this::send);
    }

    /** Notifies all targets of the shard that they may have been removed, and probes them. */
    void askAll(int shard) {
        List<ConsumerAsk> batch = new ArrayList<>();
        for (Target target : targets) {
            if (target.route().shard() != shard) {
                continue;
            }
            target.doubt();
            ConsumerAsk query = target.livenessQuery();
            if (query != null) {
                batch.add(query);
            }
            if (batch.size() == MAX_AT_ONCE) {
                send(shard, batch);
                batch = new ArrayList<>();
            }
        }
        send(shard, batch);
    }

    private void send(int shard, List<ConsumerAsk> batch) {
        if (!batch.isEmpty()) {
            asks.ask(shard, batch);
        }
    }
}
