package io.sluice.queuegroups.shard.leader;

import io.sluice.config.HeapAccount;
import io.sluice.log.api.LogClock;
import io.sluice.log.api.MemoryLog;
import io.sluice.metrics.Events;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.Contention;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.MoveProgress;
import io.sluice.queuegroups.api.NodeIdentity;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.CommandBatch;
import io.sluice.queuegroups.bus.EventBatch;
import io.sluice.queuegroups.bus.LoopReport;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.append.FairQueue;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.append.Proposer;
import io.sluice.queuegroups.shard.dispatch.EventOutbox;
import io.sluice.queuegroups.shard.move.GroupMover;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.stats.ShardStats;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A shard's leader with the real machine behind a log in memory; effects and failures are gathered, no group verticles.
 */
final class LeaderHarness implements AutoCloseable {
    static final long TENANT = 11;
    static final long GROUP = 21;
    static final long QUEUE = 31;
    static final Origin ORIGIN = new Origin(1, 3, 0);

    final MemoryLog log;
    final BlockingQueue<Effect> effects = new LinkedBlockingQueue<>();
    final BlockingQueue<ShardEvent> failures = new LinkedBlockingQueue<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Vertx vertx;
    private final Context context;
    /** The clock by which gateways are silent. */
    final AtomicLong steadyMs = new AtomicLong(1_000_000);

    /** How far the log's clock is ahead of the real one. */
    final AtomicLong aheadMs = new AtomicLong();

    final Disconnects disconnects = new Disconnects(steadyMs::get, 10_000);
    final BlockingQueue<EventBatch> batches = new LinkedBlockingQueue<>();
    /** The time that each command seems to take. */
    volatile long applyNs;

    volatile long storageQuotaBytes = -1;
    volatile Map<Integer, ShardStorage> reportedStorage = Map.of();

    private final AtomicLong applyClockNs = new AtomicLong();
    final RecordingMeters meters = new RecordingMeters();
    final HeapAccount account;
    final ShardStateMachine machine;
    final ShardStats stats;
    private final ShardLeader leader;

    LeaderHarness(Vertx vertx, Intake.Bounds bounds) throws Exception {
        this(vertx, bounds, HeapAccount.unlimited());
    }

    LeaderHarness(Vertx vertx, Intake.Bounds bounds, HeapAccount account) throws Exception {
        this.account = account;
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        BusCodecs.register(vertx.eventBus());
        LogClock clock = new LogClock("shard-0", () -> System.currentTimeMillis() + aheadMs.get(), System::nanoTime);
        machine = new ShardStateMachine(
                MachineLimits.DEFAULT, clock, () -> applyClockNs.addAndGet(applyNs), applyClockNs::get);
        machine.attach(new Gatherer(), new Nobody());
        log = new MemoryLog("shard-0", machine, List.of());
        vertx.eventBus().<EventBatch>consumer(ORIGIN.address(), m -> {
            batches.add(m.body());
            failures.addAll(m.body().events());
        });
        NodeStats stats = new NodeStats(meters, new Names(), account);
        this.stats = new ShardStats(0, stats, new DroppedMessages("shard-0", stats, new Events(() -> 0)), group -> {});
        FairQueue queue = new FairQueue(
                16 << 10, tenant -> 1, new HeavyTenants(new Contention(() -> steadyMs.get() * 1_000_000)));
        ShardLeader.Parts parts = new ShardLeader.Parts(
                queue,
                new Intake(queue, bounds, stats),
                new EventOutbox(vertx.eventBus(), 0, () -> 1, () -> 1, queue::sharing),
                new ShardMeters(meters, 0, stats),
                new Proposer.Limits(256 << 10, 2, 0),
                new Recovery.Patience(10_000, 5_000, disconnects),
                steadyMs::get,
                this.stats,
                vertx.createSharedWorkerExecutor("leaders", 1));
        leader = new ShardLeader(context, log, machine, new NodeIdentity("n1", 1, 3), parts, clock);
        log.lead();
        run(() -> {});
    }

    /** Defines group and queue and opens producer 1; answers its epoch. */
    int prepare() throws Exception {
        send(
                new DefineGroupCommand(1, GroupForm.WORK, "t", "g").forGroup(TENANT, GROUP),
                new DefineQueueCommand(2, QUEUE, 0, "q", QueueOptions.DEFAULT).forGroup(TENANT, GROUP));
        send(new OpenProducerCommand("p", "key").from(TENANT, GROUP, ORIGIN.pack(), 1));
        return next(ShardEvent.ProducerOpened.class).epoch();
    }

    /** One batch of the gateway loop; returns when the leader has taken it. */
    void send(ShardCommand... commands) throws Exception {
        sendFrom(ORIGIN, commands);
    }

    void sendFrom(Origin origin, ShardCommand... commands) throws Exception {
        run(() -> leader.accept(new CommandBatch(origin.pack(), List.of(commands))));
    }

    /** A keep-alive of the gateway loop, with questions. */
    void report(ConsumerAsk... asks) throws Exception {
        run(() -> leader.accept(new LoopReport(ORIGIN.pack(), List.of(asks))));
    }

    /** Lets time pass as gateways' silence is counted. */
    void pass(long ms) throws Exception {
        for (long left = ms; left > 0; left -= 500) {
            steadyMs.addAndGet(500);
            run(leader::lookAfterGateways);
            run(() -> {});
        }
    }

    /** Returns when the leader knows that all it appended was applied. */
    void awaitIdle() throws Exception {
        AtomicBoolean idle = new AtomicBoolean();
        Eventually.holds("an idle leader", () -> {
            run(() -> idle.set(leader.isIdle()));
            return idle.get();
        });
    }

    /** As {@link #pass}, but the gateway stays alive, and each step waits for the leader's lookups and proposals. */
    void passAlive(long ms) throws Exception {
        for (long left = ms; left > 0; left -= 500) {
            report();
            pass(500);
            // A round has two lookups in a row, on the leader's only worker.
            for (int lookup = 0; lookup < 2; lookup++) {
                leader.ask(now -> true).await(10, TimeUnit.SECONDS);
                awaitIdle();
            }
        }
    }

    void groupsCame() throws Exception {
        run(leader::groupsCame);
    }

    void leadAgain() throws Exception {
        run(leader::leading);
    }

    /** Writes the shard's state into an empty folder. */
    void snapshot(Path folder) throws IOException {
        machine.capture().write(folder, bytes -> {});
    }

    /** Replaces the state, as on a replica that was far behind. */
    void install(Path folder) throws IOException {
        machine.restore(folder);
    }

    /** Keeps all of Vert.x's own workers busy until the end, as many HTTP requests do. */
    void occupyWorkers() {
        for (int i = 0; i < VertxOptions.DEFAULT_WORKER_POOL_SIZE; i++) {
            vertx.executeBlocking(
                    () -> {
                        closed.await();
                        return null;
                    },
                    false);
        }
    }

    ShardEvent event() throws InterruptedException {
        return failures.poll(10, TimeUnit.SECONDS);
    }

    void freeDisk(long bytes) throws Exception {
        freeDisk(bytes, false);
    }

    void freeDisk(long bytes, boolean tooFewHaveRoom) throws Exception {
        run(() -> leader.lookAround(bytes, tooFewHaveRoom));
    }

    ShardCommand publish(int epoch, long sequence, int bodyBytes) {
        ByteBuffer message = ByteBuffer.allocate(9 + bodyBytes);
        message.putInt(5 + bodyBytes).put((byte) 0).putInt(0).position(0);
        return new PublishCommand(
                        epoch,
                        sequence,
                        false,
                        List.of(new PublishCommand.Section(QUEUE, 1, 9 + bodyBytes, 0)),
                        message)
                .from(TENANT, GROUP, ORIGIN.pack(), 1);
    }

    <T extends Effect> T next(Class<T> kind) throws InterruptedException {
        Effect effect = effects.poll(10, TimeUnit.SECONDS);
        if (!kind.isInstance(effect)) {
            throw new AssertionError("expected " + kind.getSimpleName() + ", got " + effect);
        }
        return kind.cast(effect);
    }

    ShardEvent.@Nullable Failed failure() throws InterruptedException {
        return (ShardEvent.Failed) failures.poll(10, TimeUnit.SECONDS);
    }

    /** Moves the group to a shard that the router stands for. */
    MoveProgress move(ShardRouter router, int toShard) throws Exception {
        GroupMover mover = new GroupMover(
                new GroupMover.Here(
                        0,
                        context,
                        leader,
                        command -> Future.future(applied ->
                                leader.propose(new Pending(command, failure -> applied.complete(null, failure)))),
                        () -> null,
                        router,
                        1 << 16,
                        steadyMs::get),
                1 << 20);
        MoveProgress progress;
        do {
            Promise<MoveProgress> response = Promise.promise();
            run(() -> mover.move(new MoveOrder(TENANT, GROUP, 9, toShard)).onComplete(response));
            progress = response.future().await(10, TimeUnit.SECONDS);
        } while (progress.state() == MoveProgress.State.WORKING);
        return progress;
    }

    /** Types of the commands in each entry. */
    List<List<String>> logged() {
        List<List<String>> entries = new ArrayList<>();
        for (ByteBuffer entry : log.entries()) {
            List<String> types = new ArrayList<>();
            CommandReader reader = new CommandReader(entry.duplicate());
            while (reader.next()) {
                types.add(reader.type().name());
            }
            entries.add(types);
        }
        return entries;
    }

    private void run(Runnable task) throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        context.runOnContext(now -> {
            task.run();
            done.complete(null);
        });
        done.get(10, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        closed.countDown();
        log.release();
        log.close();
    }

    private final class Gatherer implements ShardStateMachine.EffectSink {
        @Override
        public void emit(long groupId, long origin, Effect effect) {
            if (origin == ORIGIN.pack()) {
                effects.add(effect);
            }
        }

        @Override
        public void flush() {}
    }

    private static final class Nobody implements ShardStateMachine.Leadership {
        @Override
        public void leading(ShardMachine machine) {}

        @Override
        public void following() {}
    }

    private final class Names implements TenantLookup {
        @Override
        public long storageQuotaBytes(long tenantId) {
            return storageQuotaBytes;
        }

        @Override
        public Map<Integer, ShardStorage> reportedStorage(long tenantId) {
            return reportedStorage;
        }

        @Override
        public int weight(long tenantId) {
            return 1;
        }

        @Override
        public String name(long tenantId) {
            return "t" + tenantId;
        }
    }
}
