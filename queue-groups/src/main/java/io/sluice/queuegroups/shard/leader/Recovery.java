package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.NodeIdentity;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.bus.LoopReport;
import io.sluice.queuegroups.shard.dispatch.EventOutbox;
import io.sluice.queuegroups.shard.leader.GatewayWatch.Lost;
import io.sluice.queuegroups.shard.leader.Reconciliation.Leader;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.stats.ShardStats;
import io.sluice.queuegroups.shard.stats.ShardStats.TrackedConsumer;
import io.vertx.core.Future;
import io.vertx.core.WorkerExecutor;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's part in recovering from lost bus messages. It responds to the heartbeats of gateways, declares silent
 * gateways lost, and sends the state of consumers to their gateways.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    private final Reads reads;
    private final EventOutbox outbox;
    private final Leader leader;
    private final LongSupplier steadyMs;
    private final Origin self;
    private final GatewayWatch watch;
    private final SilentNodes silent;
    private final Reconciliation<long[]> gateways;
    private final ConsumerSync sync = new ConsumerSync();
    private boolean owesGreeting;
    private long lookedCount = -1;
    private Future<Void> looking = Future.succeededFuture();

    /** What it knows of the machine, looked up on another thread and told on the shard's context. */
    record Reads(WorkerExecutor worker, ShardStateMachine machine, ShardStats stats) {
        /** Updates the state hash and the statistics in short steps. Returns the consumers of the changed queues. */
        Future<Map<Long, List<TrackedConsumer>>> refresh() {
            return worker.executeBlocking(
                    () -> {
                        machine.finishHash();
                        while (machine.read(stats::update)) {
                            // Entries go on in between.
                        }
                        return machine.read(now -> stats.takeConsumers());
                    },
                    false);
        }

        Future<long[]> origins() {
            return worker.executeBlocking(
                    () -> machine.search(now -> now.consumers().origins()), false);
        }

        /** Responds to a gateway's queries about its consumers. */
        Future<Void> answer(LoopReport report) {
            return worker.executeBlocking(
                    () -> {
                        machine.answer((now, responses) ->
                                report.asks().forEach(ask -> now.consumers().respond(report.origin(), ask, responses)));
                        return null;
                    },
                    false);
        }
    }

    /**
     * How long the leader waits for gateways and their clients.
     *
     * @param lostAfterMs the silence after which a gateway is declared lost
     * @param resumeGraceMs how long a consumer can be resumed after its connection is lost
     * @param disconnects the closed connections of other nodes, whose pull receives pause at once
     */
    public record Patience(long lostAfterMs, long resumeGraceMs, Disconnects disconnects) {}

    /** @param steadyMs a clock that never jumps */
    Recovery(
            Reads reads,
            EventOutbox outbox,
            Leader leader,
            LongSupplier steadyMs,
            NodeIdentity node,
            Patience patience) {
        this.reads = reads;
        this.outbox = outbox;
        this.leader = leader;
        this.steadyMs = steadyMs;
        this.self = new Origin(node.number(), node.boot(), 0);
        this.watch = new GatewayWatch(patience.lostAfterMs(), patience.resumeGraceMs());
        this.silent = new SilentNodes(leader, node.number(), reads.machine()::machineVersion, patience.disconnects());
        this.gateways = new Reconciliation<>(
                "gateways", leader, steadyMs, () -> look().compose(looked -> reads.origins()), this::reconcile);
    }

    /**
     * This replica leads: every gateway in the state is greeted, told what its consumers have, and expected to speak.
     */
    void leading() {
        watch.reset(nowMs());
        noteAlive(self);
        silent.leading();
        owesGreeting = true;
        gateways.request();
    }

    /** A group came to this shard, or continues after a hold. Its gateways may have been given up meanwhile. */
    void groupsCame() {
        silent.groupsCame();
        gateways.request();
    }

    /** Watches every origin of the state, and returns a GATEWAY_LOST for those that are gone. */
    private List<ShardCommand> reconcile(long[] packed) {
        List<Origin> origins = LongStream.of(packed)
                .mapToObj(Origin::unpack)
                .filter(origin -> !origin.equals(Origin.INTERNAL))
                .toList();
        origins.forEach(origin -> watch.expect(origin, nowMs()));
        if (owesGreeting) {
            owesGreeting = false;
            LongStream.of(packed).forEach(outbox::greet);
            tell(sync.all());
        }
        return watch.lostAmong(origins, nowMs()).stream().map(Recovery::command).toList();
    }

    /**
     * Records a message from a gateway loop. Returns false if the message should be ignored, because a newer boot of
     * its node is known.
     */
    boolean heard(Origin origin) {
        if (!leader.leads()) {
            return true;
        }
        if (watch.isOutdated(origin)) {
            return false;
        }
        noteAlive(origin);
        silent.heard(origin);
        return true;
    }

    private void noteAlive(Origin origin) {
        Lost outdated = watch.heard(origin, nowMs());
        if (outdated != null) {
            // A round would come after the first commands of the new boot, which may need a lock of the old one.
            gateways.propose(command(outdated));
        }
    }

    /** Whether it is a DECLARE of an exclusive queue whose owner may be gone. Clients take a lock as final. */
    boolean meetsDoubtfulLock(ShardCommand command) {
        long nowMs = nowMs();
        if (command.type() != CommandType.DECLARE || !watch.missesAny(nowMs)) {
            return false;
        }
        String queue = DeclareCommand.read(new PayloadReader(command)).name();
        return reads.machine()
                .read(now -> now.groups()
                        .mayUnlockSoon(command.groupId(), queue, owner -> watch.misses(Origin.unpack(owner), nowMs)));
    }

    /** Handles a gateway loop's heartbeat, and any queries in it. */
    void report(LoopReport report) {
        if (!heard(Origin.unpack(report.origin())) || !leader.leads()) {
            return;
        }
        if (!report.asks().isEmpty()) {
            reads.answer(report).onFailure(Recovery::failed);
        }
        outbox.greet(report.origin());
        outbox.flush();
    }

    /** Called about every half a second on every replica, since a new leader needs to know all consumers. */
    void tick() {
        if (leader.leads()) {
            for (Lost lost : watch.look(nowMs())) {
                gateways.propose(command(lost));
            }
            watch.takeSilent(nowMs()).forEach(silent::pause);
            silent.pauseDisconnected();
        }
        gateways.poll();
        look().onFailure(Recovery::failed).onSuccess(looked -> {
            if (leader.leads()) {
                tell(sync.round());
            }
        });
    }

    /** Takes note of what changed, if anything did. */
    Future<Void> look() {
        long count = reads.machine().changeCount();
        if (count == lookedCount) {
            return looking;
        }
        lookedCount = count;
        looking = looking.transform(before -> reads.refresh())
                .onFailure(failure -> lookedCount = -1)
                .map(changed -> {
                    sync.look(changed);
                    return null;
                });
        return looking;
    }

    private static void failed(Throwable bug) {
        LOG.error("reading a shard's state for the recovery of its clients failed, will try again", bug);
    }

    private void tell(List<TrackedConsumer> tracked) {
        for (TrackedConsumer each : tracked) {
            outbox.add(each.origin(), each.state());
        }
        outbox.flush();
    }

    private static ShardCommand command(Lost lost) {
        return new GatewayLostCommand(lost.node(), lost.boot(), lost.graceMs()).forShard();
    }

    private long nowMs() {
        return steadyMs.getAsLong();
    }
}
