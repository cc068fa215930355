package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Timers;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ReplyOutcome;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.ShardRouter.ShardPort;
import io.sluice.queuegroups.api.Sharing;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.TenantChange;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Connects one event loop of the gateway to the shards, the Raft groups that store the queues. Producers and consumers
 * send <em>commands</em> through it. The shards respond with <em>events</em>, such as confirms and deliveries, which
 * {@link Senders} dispatches. It also runs the timers that retransmit commands without a response.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ShardLink {
    private final ShardRouter router;
    private final Timers timers;
    private final Senders senders;
    private final ShardPort port;
    private final RetransmissionQueue retransmissions = new RetransmissionQueue();
    private final ConsumerProbe consumerProbe;
    private final Routes routes;
    private final DelayedAcks delayedAcks;
    private final Int2ObjectOpenHashMap<Sharing> sharing = new Int2ObjectOpenHashMap<>();
    private final ContactLapses lapses;
    private IntConsumer memoryLost = shard -> {};

    /**
     * Opens the event loop's port to the shards. Call it on that event loop.
     *
     * @param index the index of the event loop on this node
     * @param secretNumbers see {@link Senders}
     */
    public ShardLink(ShardRouter router, int index, Directory directory, Timers timers, LongSupplier secretNumbers) {
        this.router = router;
        this.timers = timers;
        this.senders = new Senders(secretNumbers);
        this.port = router.open(index, this::dispatch);
        port.onReply(senders::offerReply);
        this.consumerProbe = new ConsumerProbe(port::ask);
        this.routes = new Routes(directory, retransmissions);
        this.lapses = new ContactLapses(timers::nowNs, router.gatewayLostMs());
        this.delayedAcks = new DelayedAcks(timers);
        timers.after(RetransmissionQueue.SWEEP_MS, this::sweep);
    }

    private void dispatch(List<ShardEvent> events) {
        if (events.size() == 1 && events.get(0) instanceof ShardEvent.LeaderChanged changed) {
            retransmissions.leaderChanged(changed.shard());
        } else if (events.size() == 1 && events.get(0) instanceof ShardEvent.ContactRegained regained) {
            lapses.regained(regained.shard());
            retransmissions.leaderChanged(regained.shard());
            consumerProbe.askAll(regained.shard());
        } else if (events.size() == 1 && events.get(0) instanceof ShardEvent.SharingChanged changed) {
            sharing.put(changed.shard(), changed.sharing());
        } else if (events.size() == 1 && events.get(0) instanceof ShardEvent.MemoryLost lost) {
            memoryLost.accept(lost.shard());
        } else {
            senders.dispatch(events);
        }
    }

    private void sweep() {
        timers.after(RetransmissionQueue.SWEEP_MS, this::sweep);
        lapses.running();
        retransmissions.sweep();
        consumerProbe.sweep();
    }

    /**
     * Sets the listener that receives the number of an in-memory shard that has lost its messages, producers and
     * consumers.
     */
    public void whenMemoryLost(IntConsumer listener) {
        memoryLost = listener;
    }

    /**
     * Sends a client's direct reply to the requesting connection, which may be on any event loop of any node. Returns
     * false if too many replies to that event loop are in flight.
     */
    public boolean reply(long toOrigin, long tenantId, ShardEvent.Delivered reply, Consumer<ReplyOutcome> ended) {
        if (toOrigin != origin().pack()) {
            return port.reply(toOrigin, tenantId, reply, ended);
        }
        ended.accept(senders.offerReply(reply) ? ReplyOutcome.TAKEN : ReplyOutcome.NO_ROOM);
        return true;
    }

    /** Builds a command to a queue group, from the producer, consumer or request with this sender number. */
    public ShardCommand command(Route route, long sender, Payload payload) {
        return payload.from(route.tenantId, route.groupId, origin().pack(), sender);
    }

    public void send(int shard, ShardCommand command) {
        port.send(shard, command);
    }

    public void ask(int shard, ConsumerAsk ask) {
        port.ask(shard, List.of(ask));
    }

    /** Updates the routes after a change of a tenant, whose queue groups may have moved to other shards. */
    public void changed(TenantChange change) {
        routes.changed(change);
    }

    /** Returns the shard's latest report on how its tenants compete for its Raft log. */
    public Sharing sharing(int shard) {
        return sharing.getOrDefault(shard, Sharing.UNKNOWN);
    }

    /** Returns the id of this event loop in commands: its node, the node's current start, and its index. */
    public Origin origin() {
        return port.origin();
    }

    /** Returns a unique name for a producer that its client did not name. */
    public String anonymousProducer(long sender) {
        Origin origin = origin();
        return OpenProducerCommand.ANONYMOUS + origin.node() + "." + origin.boot() + "." + origin.loop() + "." + sender;
    }

    /** Returns the time without contact after which the shards consider this gateway lost. */
    int gatewayLostMs() {
        return router.gatewayLostMs();
    }

    /**
     * Returns a number that changes whenever the shard may have considered this gateway lost, and so may have closed
     * its producers.
     */
    public int lapseCount(int shard) {
        return lapses.count(shard);
    }

    public Timers timers() {
        return timers;
    }

    public Senders senders() {
        return senders;
    }

    public Routes routes() {
        return routes;
    }

    public RetransmissionQueue retransmissions() {
        return retransmissions;
    }

    public DelayedAcks delayedAcks() {
        return delayedAcks;
    }

    public ConsumerProbe consumerProbe() {
        return consumerProbe;
    }
}
