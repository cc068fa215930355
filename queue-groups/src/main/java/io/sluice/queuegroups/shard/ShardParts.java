package io.sluice.queuegroups.shard;

import io.sluice.config.LogSettings;
import io.sluice.log.api.LogClock;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.BusRouter;
import io.sluice.queuegroups.bus.ShardAsk;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.shard.append.FairQueue;
import io.sluice.queuegroups.shard.append.Proposer;
import io.sluice.queuegroups.shard.dispatch.Bodies;
import io.sluice.queuegroups.shard.dispatch.BodyFailures;
import io.sluice.queuegroups.shard.dispatch.DispatchLane;
import io.sluice.queuegroups.shard.dispatch.EventOutbox;
import io.sluice.queuegroups.shard.dispatch.GroupDispatch;
import io.sluice.queuegroups.shard.dispatch.GroupVerticles;
import io.sluice.queuegroups.shard.dispatch.InternalAnswers;
import io.sluice.queuegroups.shard.dispatch.Lanes;
import io.sluice.queuegroups.shard.dispatch.PeekReader;
import io.sluice.queuegroups.shard.dispatch.QueueGroupVerticle;
import io.sluice.queuegroups.shard.figures.DroppedMessages;
import io.sluice.queuegroups.shard.figures.GroupFigures;
import io.sluice.queuegroups.shard.figures.NodeFigures;
import io.sluice.queuegroups.shard.figures.ShardFigures;
import io.sluice.queuegroups.shard.leader.Intake;
import io.sluice.queuegroups.shard.leader.Recovery;
import io.sluice.queuegroups.shard.leader.ReplicaDisks;
import io.sluice.queuegroups.shard.leader.ShardLeader;
import io.sluice.queuegroups.shard.leader.ShardMeters;
import io.sluice.queuegroups.shard.leader.VersionRaiser;
import io.sluice.queuegroups.shard.move.GroupMover;
import io.sluice.queuegroups.shard.relocation.Relocator;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Puts one shard together: the machine behind its log, the group verticles behind the machine, the leader in front of
 * it.
 *
 * <p>Made by the node; the callbacks are set before {@link #open}.
 */
final class ShardParts {
    private static final int QUANTUM_BYTES = 16 * 1024;
    private static final int NODE_WEIGHT = 100;
    private static final long LANE_CACHE_BYTES = 4L << 20;
    private static final long VERSION_TIMEOUT_MS = 3_000;
    /** A loose run takes up to 500 B, and all tenants may have twice as many as one: an eighth of the heap. */
    private static final long HEAP_BYTES_PER_LOOSE_RUN = 8_192;

    private static final long LEAST_LOOSE_RUNS = 24_576;

    private final int shard;
    private final QueueGroupsEnvironment env;
    private final NodeFigures figures;
    private final ReplicaDisks disks;
    private final ShardRouter router;
    private final InternalAnswers internalAnswers = new InternalAnswers();
    private final LateReader reader = new LateReader();
    private final ShardThreads threads;
    private final LogClock clock;
    private final FairQueue queue;
    private final ShardStateMachine machine;
    private final GroupVerticles verticles;
    private final ShardFigures shardFigures;
    private volatile Runnable onLeading = () -> {};
    private volatile Consumer<ShardCommand> internalCommands = command -> {};
    private volatile @Nullable ReplicatedLog log;

    ShardParts(
            int shard,
            QueueGroupsEnvironment env,
            NodeFigures figures,
            ShardThreads threads,
            ReplicaDisks disks,
            ShardRouter router) {
        this.shard = shard;
        this.router = router;
        this.threads = threads;
        this.disks = disks;
        this.env = env;
        this.figures = figures;
        this.clock = new LogClock(name(), env.clocks().clusterMs());
        BodyFailures failures = new BodyFailures(name(), env.fatal(), command -> internalCommands.accept(command));
        Lanes lanes = new Lanes(
                () -> new DispatchLane(
                        outbox(),
                        new Bodies(reader, threads.bodies(), LANE_CACHE_BYTES),
                        () -> TimeUnit.MILLISECONDS.toNanos(
                                env.clocks().steadyMs().getAsLong())),
                failures);
        this.queue = new FairQueue(QUANTUM_BYTES, this::weight, env.clocks().steadyMs());
        this.verticles = new GroupVerticles(
                env.vertx(),
                (groupId, tenantId) -> new QueueGroupVerticle(
                        groupId, tenantId, lanes, new GroupFigures(() -> figures.tenant(tenantId), clock)),
                this::tenantOf);
        DroppedMessages dropped =
                new DroppedMessages(name(), figures, env.meters().events());
        this.shardFigures = new ShardFigures(shard, figures, dropped, verticles::gone);
        this.machine = new ShardStateMachine(
                limits(env), new GroupDispatch(verticles, internalAnswers, dropped), new Leading(), clock);
        ShardMeters.watch(env.meters(), shard, machine);
    }

    int shard() {
        return shard;
    }

    String name() {
        return name(shard);
    }

    static String name(int shard) {
        return "shard-" + shard;
    }

    String nodeId() {
        return env.node().id();
    }

    ShardStateMachine machine() {
        return machine;
    }

    /** What a tenant or the operator wants to know, looked up between two entries on another thread. */
    <T> Future<T> ask(Function<ShardMachine, T> question) {
        return threads.questions().executeBlocking(() -> machine.read(question), false);
    }

    InternalAnswers internalAnswers() {
        return internalAnswers;
    }

    /** @param leading told on the apply thread each time this replica begins to lead */
    void onLeading(Runnable leading) {
        onLeading = leading;
    }

    /** @param propose takes commands that the group verticles want logged; any thread */
    void onInternalCommand(Consumer<ShardCommand> propose) {
        internalCommands = propose;
    }

    /** Opens and recovers the log; blocks. */
    ReplicatedLog open() throws IOException {
        ReplicatedLog opened =
                env.logs().open(name(), new LogMembers(env.placement().founders(shard, nodeId()), List.of()), machine);
        log = opened;
        reader.opened(opened.reader());
        return opened;
    }

    /** The log opened by {@link #open}, null before. Any thread. */
    @Nullable
    ReplicatedLog log() {
        return log;
    }

    ShardLeader leader(Context context, ReplicatedLog opened) {
        LogSettings settings = env.log();
        Intake.Bounds bounds = new Intake.Bounds(
                env.groups().maxPendingBytesPerTenant(),
                settings.maxEntryBytes() - ShardEntry.HEADER_BYTES,
                settings.reserveBytes());
        ShardLeader.Parts parts = new ShardLeader.Parts(
                queue,
                new Intake(queue, bounds, figures),
                outbox(),
                new ShardMeters(env.meters(), shard, figures),
                new Proposer.Limits(settings.batchBytes(), settings.inFlightEntries()),
                new Recovery.Patience(env.groups().gatewayLostMs(), env.resumeGraceMs()),
                env.clocks().steadyMs(),
                shardFigures,
                threads.leaders());
        return new ShardLeader(context, opened, machine, env.node(), parts, clock);
    }

    /** Asked by those who have the machine. */
    QueueReports report(ShardMachine now, List<QueueId> queues) {
        Map<Long, QueueReports.Report> reports = new HashMap<>();
        for (QueueId queue : queues) {
            QueueDetails details = now.details(queue.groupId(), queue.queueId());
            if (details != null) {
                reports.put(
                        queue.queueId(),
                        new QueueReports.Report(
                                details,
                                figures.traffic().in(queue.queueId(), details.stats()),
                                figures.traffic().out(queue.queueId(), details.stats()),
                                now.quarantinedIndex(queue.groupId()) > 0));
            }
        }
        return new QueueReports(reports);
    }

    /** Whether so many of the other replicas are short of disk space that no majority has room. Any thread. */
    boolean tooFewHaveRoom() {
        return disks.areTooFewLeft(env.placement().of(shard), nodeId());
    }

    Relocator relocator(Context context, ReplicatedLog opened, ShardLeader leader) {
        Relocator.Limits limits = new Relocator.Limits(
                env.log().relocateBytesPerSecond(),
                env.log().batchBytes(),
                env.log().segmentBytes());
        return new Relocator(context, opened, machine, leader, limits, env.fatal());
    }

    GroupMover mover(
            Context context, ReplicatedLog opened, ShardLeader leader, Function<ShardCommand, Future<Void>> log) {
        GroupMover.Here here = new GroupMover.Here(
                shard,
                context,
                leader,
                log,
                opened::reader,
                router,
                env.log().batchBytes(),
                env.clocks().steadyMs());
        return new GroupMover(here, env.groups().moveBytesPerSecond());
    }

    PeekReader peeks() {
        return new PeekReader(reader, threads.bodies());
    }

    VersionRaiser versions(ShardLeader leader) {
        DeliveryOptions options = BusCodecs.forAsk().setSendTimeout(VERSION_TIMEOUT_MS);
        return new VersionRaiser(
                FormatVersion.NEWEST,
                machine::machineVersion,
                () -> env.placement().of(shard),
                node -> env.vertx()
                        .eventBus()
                        .<Integer>request(BusRouter.shardAddress(shard, node), new ShardAsk.Versions(), options)
                        .map(Message::body),
                leader::propose);
    }

    /** Message bytes that the state refers to, as last seen. Any thread. */
    long liveBytes() {
        return shardFigures.liveBytes();
    }

    /** Closes the log, then the verticles; blocks. Nothing is applied any more after it. */
    void close() {
        ReplicatedLog opened = log;
        if (opened != null) {
            opened.close();
        }
        verticles.undeployAll();
        machine.answer((now, effects) -> shardFigures.forget());
    }

    /** The shard's own verticle is deployed while the machine is being made, so it can't be bound to the machine. */
    private long term() {
        return machine.term();
    }

    private int machineVersion() {
        return machine.machineVersion();
    }

    private EventOutbox outbox() {
        return new EventOutbox(env.vertx().eventBus(), shard, this::term, this::machineVersion, queue::sharing);
    }

    private int weight(long tenantId) {
        return tenantId == 0 ? NODE_WEIGHT : env.tenants().weight(tenantId);
    }

    /** Asked by those who have the machine. */
    private long tenantOf(long groupId) {
        return machine.read(now -> now.tenantOf(groupId));
    }

    private static MachineLimits limits(QueueGroupsEnvironment env) {
        long heapBytes = Runtime.getRuntime().maxMemory() / env.placement().shardCount();
        MachineLimits rest = MachineLimits.DEFAULT;
        long fitting = Math.max(LEAST_LOOSE_RUNS, heapBytes / HEAP_BYTES_PER_LOOSE_RUN);
        int looseRuns = (int) Math.min(rest.maxLooseRunsPerTenant(), fitting);
        return new MachineLimits(
                env.groups().maxProducersPerGroup(),
                env.groups().producerExpiryMs(),
                rest.maxConsumersPerQueue(),
                looseRuns / 2,
                looseRuns,
                rest.maxRejectedRangesPerProducer(),
                env.groups().maxProducerBytesPerTenant(),
                rest.tickWorkCount(),
                env.groups().maxSubscriptionsPerTenant(),
                rest.maxDedupeIdsPerTenant());
    }

    /** On the apply thread. */
    private final class Leading implements ShardStateMachine.Leadership {
        @Override
        public void leading(ShardMachine now) {
            clock.leading(now.timeMs());
            shardFigures.leading();
            onLeading.run();
        }

        @Override
        public void following() {
            verticles.undeployGroups();
            shardFigures.following();
        }
    }
}
