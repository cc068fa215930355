package io.sluice.simulation;

import io.sluice.config.ExpirySettings;
import io.sluice.config.HeapAccount;
import io.sluice.config.LogSettings;
import io.sluice.config.SluiceConfig.GroupSettings;
import io.sluice.gateway.api.FailedLogins;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.session.LoopContext;
import io.sluice.gateway.session.node.ClientList;
import io.sluice.gateway.session.node.GatewayMeters;
import io.sluice.gateway.session.node.NodeServices;
import io.sluice.gateway.session.node.ResumeTokens;
import io.sluice.gateway.spi.Timers;
import io.sluice.gateway.testkit.FakeRoutingGuard;
import io.sluice.gateway.testkit.FakeTenants;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.gateway.trace.MessageTracer;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogStateMachine;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.QueueGroupsFactory;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.NodeIdentity;
import io.sluice.queuegroups.api.Placement;
import io.sluice.queuegroups.api.QueueGroups;
import io.sluice.queuegroups.api.QueueGroupsEnvironment;
import io.sluice.tenantmanager.api.TenantChange;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** One node: its replica of the shard and its gateway loop, as often as it is started. */
final class SimNode {
    static final List<String> IDS = List.of("n1", "n2", "n3");
    static final int SHARDS = 2;
    /** With small batches, so that a group moves in several pieces. It consolidates at once. */
    private static final LogSettings LOG = new LogSettings(
                    /* shards= */ 1,
                    /* segmentBytes= */ 8 << 20,
                    /* spareSegments= */ 2,
                    /* maxEntryBytes= */ 2 << 20,
                    /* batchBytes= */ 1 << 10,
                    /* inFlightEntries= */ 2,
                    /* tailCacheBytes= */ 8 << 20,
                    /* snapshotLogBytes= */ 16L << 20,
                    /* relocateBelowPercent= */ 30,
                    /* relocateBytesPerSecond= */ 32 << 20,
                    /* reserveBytes= */ 1 << 20)
            .consolidating(0, 4);

    final String id;
    private final Cluster cluster;
    private final int number;
    private final FakeTenants admission = new FakeTenants().add(1, "acme").add(2, "beta");
    private final SimDirectory directory = new SimDirectory();
    private SimHealth health;
    private Process process;
    private LoopContext loop;
    private QueueGroups groups;
    private SilentMeters meters = new SilentMeters();
    private HeapAccount heap = HeapAccount.unlimited();
    private int boot;
    private ClusterClock clock;
    /** Whether a node has told it a confirmed time since its start. Otherwise it begins by wall clocks. */
    private boolean heardTime;
    /** What its wall clock is off by. */
    long clockErrorMs;

    SimNode(Cluster cluster, String id) {
        this.cluster = cluster;
        this.id = id;
        this.number = IDS.indexOf(id) + 1;
    }

    Process process() {
        return process;
    }

    /** Null until it serves. */
    LoopContext loop() {
        return loop;
    }

    /** Null until it serves. */
    QueueGroups groups() {
        return groups;
    }

    /** The account of its present process. */
    HeapAccount heap() {
        return heap;
    }

    /** Log index at which its replica last compared its state. */
    double stateHashIndex() {
        return meters.gauge("sluice_shard_state_hash_index");
    }

    void start() {
        boot++;
        heardTime = false;
        cluster.world.note(id + " starts, boot " + boot);
        Process started = new Process(cluster.world, id, boot);
        process = started;
        SilentMeters startedMeters = new SilentMeters();
        meters = startedMeters;
        heap = new HeapAccount(cluster.heapCapacityBytes);
        clock = new ClusterClock(this::wallMs, this::steadyMs);
        SimVertx vertx = new SimVertx(started, cluster.bus.new End(started));
        QueueGroupsEnvironment env = new QueueGroupsEnvironment(
                vertx.vertx(),
                new Logs(started),
                LOG,
                new GroupSettings(
                        /* maxPendingBytesPerTenant= */ 16 << 20,
                        /* bodyReaderThreads= */ 0,
                        /* maxProducersPerGroup= */ 1000,
                        /* producerExpiryMs= */ 3_600_000,
                        /* maxProducerBytesPerTenant= */ 16 << 20,
                        /* maxSubscriptionsPerTenant= */ 10_000,
                        "false",
                        /* gatewayLostMs= */ 10_000,
                        /* memoryPercent= */ 12,
                        cluster.moveBytesPerSecond,
                        ExpirySettings.DEFAULT),
                startedMeters,
                directory.new Lookup(cluster.compressingTenants, heap),
                new NodeIdentity(id, number, boot),
                (log, cause) -> cluster.world.violation(id + " ends: " + cause),
                new Placement(Collections.nCopies(SHARDS, IDS)),
                new QueueGroupsEnvironment.Clocks(
                        cluster.goesByWallClocks ? this::wallMs : clock::nowMs, cluster.world::nowNs),
                cluster.lostGatewayGraceMs,
                () -> FormatVersion.NEWEST);
        tellTime(started);
        afterTime(
                started,
                cluster.world.nowMs() + 3_000,
                () -> QueueGroupsFactory.start(env, (shard, tenantUses) -> {})
                        .onSuccess(ready -> serve(started, ready))
                        .onFailure(failure -> cluster.world.violation(id + " does not start: " + failure)));
    }

    private long wallMs() {
        return cluster.world.nowMs() + clockErrorMs;
    }

    private boolean isTimeWrong() {
        return Math.abs(clock.nowMs() - cluster.world.nowMs()) > 500;
    }

    private long steadyMs() {
        return cluster.world.nowNs() / World.MILLI_NS;
    }

    /** As nodes report to each other. */
    private void tellTime(Process mine) {
        long beforeMs = clock.nowMs();
        clock.adjust();
        ClusterClock.Reading told = clock.read();
        if (told.timeMs() != beforeMs && isTimeWrong()) {
            cluster.world.note(id + " steps to a wrong time");
            cluster.history.times.timeLost();
        }
        for (SimNode other : cluster.nodes()) {
            if (other != this) {
                cluster.network.carry("bus", id, other.id, () -> other.hear(id, told));
            }
        }
        mine.after(ClusterClock.ADJUST_EVERY_MS * World.MILLI_NS, () -> tellTime(mine));
    }

    private void hear(String node, ClusterClock.Reading reading) {
        ClusterClock mine = clock;
        if (process != null) {
            process.after(0, () -> {
                heardTime |= reading.status() == ClusterClock.Status.CONFIRMED;
                mine.recordReading(node, reading);
            });
        }
    }

    private void afterTime(Process started, long patientUntilMs, Runnable next) {
        List<String> others = IDS.stream().filter(other -> !other.equals(id)).toList();
        if (clock.begin(others, cluster.world.nowMs() > patientUntilMs)) {
            if (isTimeWrong() && !heardTime) {
                cluster.world.note(id + " begins with a wrong time");
                cluster.history.times.timeLost();
            }
            next.run();
        } else {
            started.after(20 * World.MILLI_NS, () -> afterTime(started, patientUntilMs, next));
        }
    }

    private void serve(Process started, QueueGroups ready) {
        GatewayMeters gatewayMeters = new GatewayMeters(new SilentMeters());
        NodeServices services = new NodeServices(
                id,
                TestSettings.plain(),
                directory,
                admission,
                new FakeRoutingGuard(),
                FakeTenants.KEYS,
                ready.router(),
                new FailedLogins(),
                new ResumeTokens(new Random(cluster.world.random.nextLong())),
                gatewayMeters,
                () -> IDS,
                ClientMemory.of(64 << 20),
                new ClientList(cluster.world::nowMs),
                MessageTracer.off());
        groups = ready;
        loop = new LoopContext(services, 0, new ProcessTimers(started), task -> started.after(0, task));
        cluster.world.note(id + " serves");
        health = new SimHealth(cluster, this);
    }

    /** Null until it serves. */
    SimHealth health() {
        return health;
    }

    boolean takesClients() {
        return loop != null && process.runs() && !health.sendsAway();
    }

    /** Learns where a tenant's group is now; who was frozen or down has only the newest word. */
    void learn(SimGroup group) {
        directory.learn(group);
        TenantChange change = new TenantChange.Updated(group.tenantId);
        LoopContext serving = loop;
        if (serving != null) {
            process.after(0, () -> serving.changed(change));
        }
    }

    void kill() {
        if (process.alive()) {
            cluster.world.note(id + " is killed");
            process.kill();
            cluster.bus.died(process);
            cluster.rafts.forEach(raft -> raft.replicas.get(id).stop());
            loop = null;
            groups = null;
            health = null;
        }
    }

    private final class Logs implements LogNode {
        private final Process opener;

        Logs(Process opener) {
            this.opener = opener;
        }

        @Override
        public ReplicatedLog open(String name, LogStateMachine machine) {
            int shard = Integer.parseInt(name.substring("shard-".length()));
            return cluster.rafts.get(shard).replicas.get(id).open(opener, machine);
        }

        @Override
        public void create(String name) {
            throw new AssertionError("the simulation adds no shards");
        }

        @Override
        public void drop(String name) {
            throw new AssertionError("each simulated node holds all shards");
        }

        @Override
        public int port() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private final class ProcessTimers implements Timers {
        private final Process owner;

        ProcessTimers(Process owner) {
            this.owner = owner;
        }

        @Override
        public long nowNs() {
            return cluster.world.nowNs();
        }

        @Override
        public void after(long delayMs, Runnable task) {
            owner.after(Math.max(1, delayMs) * World.MILLI_NS, task);
        }
    }
}
