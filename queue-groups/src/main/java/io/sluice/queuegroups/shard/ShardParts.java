package io.sluice.queuegroups.shard;

import io.sluice.config.LogSettings;
import io.sluice.config.ShardNumbers;
import io.sluice.log.api.LogClock;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.BusRouter;
import io.sluice.queuegroups.bus.ShardAsk;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.shard.append.FairQueue;
import io.sluice.queuegroups.shard.append.Outages;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.append.Proposer;
import io.sluice.queuegroups.shard.append.ReplicaContention;
import io.sluice.queuegroups.shard.compaction.AbortedShedder;
import io.sluice.queuegroups.shard.compaction.Compactor;
import io.sluice.queuegroups.shard.compress.EntryCompressor;
import io.sluice.queuegroups.shard.dispatch.Bodies;
import io.sluice.queuegroups.shard.dispatch.BodyFailures;
import io.sluice.queuegroups.shard.dispatch.DepartureReader;
import io.sluice.queuegroups.shard.dispatch.EventOutbox;
import io.sluice.queuegroups.shard.dispatch.GroupDispatch;
import io.sluice.queuegroups.shard.dispatch.GroupVerticles;
import io.sluice.queuegroups.shard.dispatch.InternalResponses;
import io.sluice.queuegroups.shard.dispatch.LoopDispatcher;
import io.sluice.queuegroups.shard.dispatch.LoopDispatchers;
import io.sluice.queuegroups.shard.dispatch.OutboxReader;
import io.sluice.queuegroups.shard.dispatch.QueueGroupVerticle;
import io.sluice.queuegroups.shard.dispatch.SelectorScanner;
import io.sluice.queuegroups.shard.dispatch.StoredMessageReader;
import io.sluice.queuegroups.shard.forward.ForwardRounds;
import io.sluice.queuegroups.shard.forward.Forwarder;
import io.sluice.queuegroups.shard.forward.OutboxStats;
import io.sluice.queuegroups.shard.leader.Intake;
import io.sluice.queuegroups.shard.leader.Lockouts;
import io.sluice.queuegroups.shard.leader.Recovery;
import io.sluice.queuegroups.shard.leader.ScheduleAdvancer;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.leader.ShardMeters;
import io.sluice.queuegroups.shard.leader.VersionRaiser;
import io.sluice.queuegroups.shard.relocation.Consolidator;
import io.sluice.queuegroups.shard.relocation.HeaderReader;
import io.sluice.queuegroups.shard.relocation.Relocator;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.seal.EntrySealer;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import io.sluice.queuegroups.shard.stats.GroupStats;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.stats.ShardStats;
import io.vertx.core.Context;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a shard around its open replica: the leader, which feeds the log, and the group verticles, which perform
 * the machine's effects.
 *
 * <p><em>Confined to:</em> the shard's context, except for the methods that block.
 */
final class ShardParts {
    private static final int QUANTUM_BYTES = 16 * 1024;
    private static final int NODE_WEIGHT = 100;
    private static final long LANE_CACHE_BYTES = 4L << 20;
    private static final long VERSION_TIMEOUT_MS = 3_000;
    private final int shard;
    private final QueueGroupsEnvironment env;
    private final NodeParts node;
    private final Context context;
    private final ReplicatedLog log;
    private final StoredMessageReader messages;
    private final LogClock clock;
    private final FairQueue queue;
    private final ShardStateMachine machine;
    private final GroupVerticles verticles;
    private final ShardStats shardStats;
    private final GroupDispatch dispatch;
    private final ShardLeader leader;
    private final Relocator relocator;
    /** Null in a memory shard, whose log is in the heap too. */
    private final @Nullable Consolidator consolidator;

    private final SelectorScanner selectorScanner;
    private final Forwarder forwarder;
    private final Compactor compactor;
    private final AbortedShedder shedder;
    private final Lockouts lockouts;
    private final VersionRaiser versions;
    private final ShardRequests requests;
    private final Runnable leaveCensus;

    /** @param deployer a context that belongs to no verticle; it deploys the group verticles */
    ShardParts(ShardReplica replica, NodeParts node, Context context, Context deployer) {
        this.shard = replica.shard();
        this.log = replica.log();
        this.machine = replica.machine();
        this.clock = replica.clock();
        this.node = node;
        this.env = node.env();
        this.messages = replica.messages(node);
        this.context = context;
        NodeStats stats = node.stats();
        String name = ShardReplica.name(shard);
        BodyFailures failures = new BodyFailures(name, env.fatal(), this::propose);
        Contention contention = node.router().contention();
        LoopDispatchers dispatchers = new LoopDispatchers(
                () -> new LoopDispatcher(outbox(), new Bodies(messages, this::locate, LANE_CACHE_BYTES), node.turns()),
                failures);
        this.queue = new FairQueue(QUANTUM_BYTES, this::weight, new HeavyTenants(contention));
        this.verticles = new GroupVerticles(
                deployer,
                (groupId, tenantId) -> new QueueGroupVerticle(
                        groupId, tenantId, dispatchers, new GroupStats(() -> stats.tenant(tenantId), clock)),
                this::tenantOf);
        DroppedMessages dropped = new DroppedMessages(name, stats, env.meters().events());
        this.shardStats = new ShardStats(shard, stats, dropped, verticles::gone);
        InternalResponses internalResponses = new InternalResponses();
        this.leader = newLeader();
        leader.forgetTenants(tenantId -> env.tenants().name(tenantId).isEmpty());
        leader.suspendEntriesWhile(dispatchers::hasTooManyResponsesWaiting);
        this.forwarder = newForwarder();
        this.lockouts = new Lockouts(leader, machine, env.tenants(), clock);
        HeaderReader headers = new HeaderReader(messages, this::propose);
        DepartureReader departures = new DepartureReader(messages, env.tenants());
        var work = new GroupDispatch.LeaderWork(forwarder::opened, headers::ask, newAdvancer()::ask);
        this.dispatch = new GroupDispatch(verticles, internalResponses, dropped, departures, work);
        Relocator.Reads copyReads = new Relocator.Reads(messages, env.fatal());
        this.relocator = newRelocator(copyReads);
        this.consolidator = ShardNumbers.isMemoryShard(shard) ? null : newConsolidator(copyReads);
        this.selectorScanner = newSelectorScanner(name);
        this.compactor = new Compactor(context, machine, reads(name), stats, leader::propose, clock);
        this.shedder = new AbortedShedder(env.tenants(), stats.heap(), leader::propose);
        this.versions = newVersionRaiser();
        this.leaveCensus = stats.census().add(shard, machine::counts);
        this.requests = new ShardRequests(context, replica, node, leader, internalResponses, shardStats);
        if (!ShardNumbers.isMemoryShard(shard)) {
            ShardMeters.watch(env.meters(), shard, machine);
            encryptAndCompress();
            throttleForReplicas();
        }
    }

    private void encryptAndCompress() {
        LongPredicate compresses = tenantId ->
                env.tenants().compresses(tenantId) && FormatFeature.COMPRESSION.isIn(machine.machineVersion());
        leader.sealWith(new EntrySealer(env.tenants()::encrypts, env.tenants()::storageKey, machine::machineVersion)
                .compressing(compresses));
        leader.compressWith(new EntryCompressor(
                compresses,
                (tenantId, plainBytes, storedBytes) ->
                        node.stats().tenant(tenantId).compressed(plainBytes, storedBytes)));
    }

    private void throttleForReplicas() {
        ReplicaContention replicas = new ReplicaContention(shard, node.contention(), log);
        log.onWrite(replicas);
        leader.throttleFor(replicas);
        env.meters()
                .gauge(
                        "sluice_shard_replica_contention_level",
                        "Highest level of contention that nodes report for the disks of the shard's replicas",
                        replicas::level,
                        "shard",
                        Integer.toString(shard));
    }

    /** Connects these parts to the machine; blocks while an entry is being applied. */
    void attach() {
        machine.attach(dispatch, new Leading());
    }

    ShardLeader leader() {
        return leader;
    }

    /** Takes a bus message. The shard logs the cluster's version and its limits before any client's command. */
    void received(Message<Object> message) {
        if (leader.leads()) {
            versions.raise(env.tenants().clusterVersion());
            leader.proposeLimits();
        }
        requests.received(message);
    }

    /** Called about once a second. */
    void housekeeping() {
        lockouts.look();
        selectorScanner.screenIfDue();
        forwarder.scan();
        requests.housekeeping();
        if (leader.leads()) {
            relocate();
            if (consolidator != null) {
                consolidator.step();
            }
            compactor.step(shardStats.compactable());
            shedder.step(shardStats.withAborted());
        }
        raiseVersion();
        lookAround();
    }

    void raiseVersion() {
        if (leader.leads()) {
            versions.lookAround();
        }
    }

    void relocate() {
        relocator.step(shardStats.liveBytes());
    }

    void lookAround() {
        boolean tooFewHaveRoom = !ShardNumbers.isMemoryShard(shard)
                && node.disks()
                        .areTooFewLeft(
                                env.placement().holdersOf(shard), env.node().id());
        leader.lookAround(log.status().freeDiskBytes(), tooFewHaveRoom);
    }

    /** A nack must pass every limit, so it loses its reasons where a publish would be refused. */
    private ShardCommand withinLimits(ShardCommand command) {
        boolean lacksRoom = FailureReasons.areIn(command)
                && (env.tenants().isOverStorage(command.tenantId())
                        || leader.lackOfRoom(command.tenantId(), command.sizeBytes()) != null);
        return lacksRoom ? FailureReasons.removeFrom(command) : command;
    }

    private ScheduleAdvancer newAdvancer() {
        return new ScheduleAdvancer(
                context, leader, env.tenants(), node.threads().bodies(), shardStats);
    }

    /** Any thread. */
    private void propose(ShardCommand command) {
        context.runOnContext(now -> leader.propose(new Pending(command, null)));
    }

    private ShardLeader newLeader() {
        LogSettings settings = env.log();
        int entryBytes = settings.maxEntryBytes() - Outages.COMMAND_BYTES;
        Intake.Bounds bounds = new Intake.Bounds(
                env.groups().maxPendingBytesPerTenant(),
                entryBytes - ShardEntry.HEADER_BYTES - EntrySealer.MAX_BYTES_FOR_ONE,
                settings.reserveBytes());
        int batchBytes = Math.min(settings.batchBytes(), EntrySealer.maxBatchBytes(entryBytes));
        ShardLeader.Parts parts = new ShardLeader.Parts(
                queue,
                new Intake(queue, bounds, node.stats())
                        .exempting(this::onlyFrees)
                        .completing((command, version) -> node.complete(withinLimits(command), shard, version)),
                outbox(),
                new ShardMeters(env.meters(), shard, node.stats()),
                Proposer.Limits.of(batchBytes, settings),
                new Recovery.Patience(env.groups().gatewayLostMs(), env.resumeGraceMs(), node.disconnects()),
                env.clocks().steadyMs(),
                shardStats,
                node.threads().leaders());
        return new ShardLeader(context, log, machine, env.node(), parts, clock);
    }

    /** Whether a PUBLISH does nothing but ack messages and delete keys of state queues. */
    private boolean onlyFrees(ShardCommand command) {
        PublishCommand publish = PublishCommand.read(new PayloadReader(command));
        return MessageFormat.areBareKeys(publish.messages())
                && MessageFormat.areBareKeys(command.tail())
                && machine.read(now -> publish.sections().stream()
                        .allMatch(section -> now.queues().deletesKeysAtOnce(command.groupId(), section.queueId())));
    }

    private Forwarder newForwarder() {
        OutboxStats stats = new OutboxStats(shard, env.meters(), env.tenants(), clock);
        int maxBytes = Math.min(env.log().batchBytes(), env.log().maxEntryBytes() / 2);
        OutboxReader reader = new OutboxReader(messages, maxBytes, env.tenants()::encrypts);
        ForwardRounds rounds = new ForwardRounds(context, leader, reader, node.router(), env, stats);
        return new Forwarder(context, leader, rounds, stats);
    }

    private SelectorScanner.Reads reads(String name) {
        return new SelectorScanner.Reads(messages, damage -> env.fatal().onFatal(name, damage));
    }

    private SelectorScanner newSelectorScanner(String name) {
        SelectorScanner made = new SelectorScanner(context, machine, reads(name), node.stats(), leader::propose);
        leader.afterEachEntry(made::screenIfDue);
        return made;
    }

    private Relocator newRelocator(Relocator.Reads reads) {
        Relocator.Limits limits = new Relocator.Limits(
                env.log().relocateBytesPerSecond(),
                env.log().batchBytes(),
                env.log().segmentBytes());
        return new Relocator(context, log, machine, leader, limits, reads);
    }

    private Consolidator newConsolidator(Relocator.Reads reads) {
        Consolidator.Environment parts = new Consolidator.Environment(
                env.log(),
                node.stats().heap(),
                env.meters(),
                shard,
                clock,
                env.clocks().steadyMs());
        return new Consolidator(context, log, machine, leader, reads, parts);
    }

    private VersionRaiser newVersionRaiser() {
        DeliveryOptions options = BusCodecs.forAsk().setSendTimeout(VERSION_TIMEOUT_MS);
        return new VersionRaiser(
                FormatVersion.NEWEST,
                machine::machineVersion,
                () -> env.placement().holdersOf(ShardNumbers.home(shard)),
                holder -> env.vertx()
                        .eventBus()
                        .<Integer>request(
                                BusRouter.shardAddress(ShardNumbers.home(shard), holder),
                                new ShardAsk.Versions(),
                                options)
                        .map(Message::body)
                        // Otherwise a shard that is added while a holder is unavailable would stay at version 1, and
                        // accept no group.
                        .otherwise(silent -> env.tenants().clusterVersion()),
                leader::propose);
    }

    /** Closes the log, then the verticles; blocks. Nothing is applied any more after it. */
    void close() {
        compactor.close();
        requests.close();
        log.close();
        leaveCensus.run();
        verticles.undeployAll();
        machine.answer((now, effects) -> shardStats.forget());
    }

    private EventOutbox outbox() {
        return new EventOutbox(env.vertx().eventBus(), shard, machine::term, machine::machineVersion, queue::sharing);
    }

    private int weight(long tenantId) {
        return tenantId == 0 ? NODE_WEIGHT : env.tenants().weight(tenantId);
    }

    private List<Effect.Deliver> locate(long groupId, long origin, Effect.Deliver deliver) {
        return machine.read(now -> now.consumers().locate(groupId, origin, deliver));
    }

    /** Asked by those who have the machine. */
    private long tenantOf(long groupId) {
        return machine.read(now -> now.groups().tenantOf(groupId));
    }

    /** Called with the machine locked. */
    private final class Leading implements ShardStateMachine.Leadership {
        @Override
        public void leading(ShardMachine now) {
            clock.leading(now.timeMs());
            shardStats.leading();
            context.runOnContext(task -> {
                leader.leading();
                forwarder.scan();
                raiseVersion();
            });
        }

        @Override
        public void following() {
            verticles.undeployGroups();
            shardStats.following();
        }
    }
}
