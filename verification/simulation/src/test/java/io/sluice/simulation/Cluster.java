package io.sluice.simulation;

import io.sluice.config.HeapAccount;
import io.sluice.gateway.testkit.TestSettings;
import io.sluice.protocol.frame.Frame;
import io.sluice.simulation.History.Holder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Three nodes, clients of two tenants, and what is done to them. */
final class Cluster {
    static final List<String> TENANTS = List.of("acme", "beta");

    final World world;
    final Network network;
    final SimBus bus;
    /** Of the shard in which the groups are at first. */
    final SimRaft raft;

    final List<SimRaft> rafts = new ArrayList<>();
    final SimControl control;
    final History history;
    private final List<SimNode> nodes = new ArrayList<>();
    final Pauses pauses;
    final IdleJudge idle = new IdleJudge(this);
    final List<SimClient> clients = new ArrayList<>();
    final List<SimProducer> producers = new ArrayList<>();
    final List<SimSubscriber> subscribers = new ArrayList<>();
    private final List<Workload> workloads = new ArrayList<>();
    private final long seed;
    /** Whether a consumer that comes back soon must find what it held: not where nodes are cut off. */
    boolean graceHolds;

    /** How long leaders leave consumers of a gateway that is gone. */
    long lostGatewayGraceMs = TestSettings.plain().resumeGraceMs();

    /** How many times the usual pause producers make between messages: for runs over many minutes. */
    int pauseFactor = 1;
    /** Until then a leader may hold a disk to be under its reserve. */
    long diskShortUntilNs = Long.MIN_VALUE;

    /** Plants a fault: leaders write their own wall clock into the log. */
    boolean goesByWallClocks;

    /** Plants a fault: nodes judge their health, but do nothing about it. */
    boolean ignoresHealth;

    /** So slow that most of a group is copied while it is in use. */
    long moveBytesPerSecond = 4 << 10;

    /** Whether messages pile up until {@link WorkQueues#consume}. */
    boolean consumersComeLater;

    /** Whether clients leave a failed node as soon as the Java client does. Otherwise they wait for 6 s of silence. */
    boolean clientsLeaveEarly;

    /** Plants a fault: nodes act on another frame than the client sent. */
    UnaryOperator<Frame> misread = UnaryOperator.identity();

    /** How long something may take that must happen. */
    long patienceMs = 180_000;

    /** The tenants that have compression now. */
    final Set<Long> compressingTenants = new HashSet<>();

    /** The size of a header that messages of {@link WorkQueues} get, so that they are worth compressing. */
    int paddingBytes;

    /** The size of each node's heap account. */
    long heapCapacityBytes = HeapAccount.unlimited().capacityBytes();

    private boolean stopped;
    private boolean resting;

    Cluster(long seed, Path folder) {
        this.seed = seed;
        world = new World(seed);
        pauses = new Pauses(world);
        network = new Network(world);
        bus = new SimBus(world, network);
        for (int shard = 0; shard < SimNode.SHARDS; shard++) {
            rafts.add(new SimRaft(world, network, new Snapshots(world, folder.resolve("shard-" + shard))));
        }
        raft = rafts.get(0);
        control = new SimControl(this);
        history = new History(world);
        for (SimRaft each : rafts) {
            SimNode.IDS.forEach(id -> each.replicas.put(id, new SimReplica(each, id)));
            each.restart = this::restart;
        }
        SimNode.IDS.forEach(id -> nodes.add(new SimNode(this, id)));
    }

    void restart(String id) {
        SimNode node = nodes.get(SimNode.IDS.indexOf(id));
        disturb(node);
        node.kill();
        world.after(100 * World.MILLI_NS, () -> {
            if (!node.process().alive()) {
                node.start();
            }
        });
    }

    List<SimNode> nodes() {
        return nodes;
    }

    SimNode leader(SimRaft of) {
        return nodes.stream()
                .filter(node -> of.leadsMajority(of.replicas.get(node.id)))
                .findFirst()
                .orElseThrow();
    }

    /** A new connection, for one group. */
    SimClient client(SimGroup group) {
        SimClient client = new SimClient(this, group);
        clients.add(client);
        return client;
    }

    /** A node that clients find open: any but the one that let them down, if there is another. */
    SimNode someNode(String not) {
        List<SimNode> open = nodes.stream().filter(SimNode::takesClients).toList();
        List<SimNode> others =
                open.stream().filter(node -> !node.id.equals(not)).toList();
        boolean elsewhere = open.isEmpty() || !others.isEmpty() && world.chance(0.4);
        List<SimNode> choice = elsewhere ? others : open;
        return choice.isEmpty() ? null : choice.get(world.random.nextInt(choice.size()));
    }

    /** Begins with work queues only. */
    void begin() {
        begin(List.of(WorkQueues::new));
    }

    /** Forms the cluster and lets clients in. */
    void begin(List<Function<Cluster, Workload>> kinds) {
        kinds.forEach(kind -> workloads.add(kind.apply(this)));
        nodes.forEach(SimNode::start);
        world.runFor(5_000);
        control.groups.forEach(group -> control.redefine(group, () -> {}, () -> {}));
        if (!runUntil(() -> !control.isBusy())) {
            world.violation("the queues could not be defined");
        }
        world.runFor(1_000);
        workloads.forEach(Workload::begin);
        idle.watchHeap();
    }

    /** Lets faults happen for a while. */
    void suffer(Set<SimulatedFault> faults, long ms) {
        Faults hand = new Faults(this, List.copyOf(faults));
        long untilNs = world.nowNs() + ms * World.MILLI_NS;
        while (world.nowNs() < untilNs) {
            world.runFor(200 + world.random.nextInt(5_000));
            hand.strike();
        }
        hand.heal();
    }

    void runQuietly(long ms) {
        world.runFor(ms);
    }

    /** Nothing is wrong any more: everything that was promised must come about now. */
    void settle() {
        world.note("healed");
        world.runFor(10_000);
        stopped = true;
        runUntil(() -> unfinished().findAny().isEmpty());
        workloads.forEach(Workload::finish);
        for (long endMs = world.nowMs() + patienceMs;
                world.nowMs() < endMs && missing().findAny().isPresent(); ) {
            world.runFor(1_000);
        }
        missing().forEach(world::violation);
        resting = true;
        idle.awaitSilence();
        counts().forEach((what, count) -> {
            if (count <= 0) {
                world.violation("the run had no " + what);
            }
        });
    }

    private Stream<String> unfinished() {
        return Stream.concat(
                control.isBusy() ? Stream.of("a move of a group never ends: " + control.last()) : Stream.empty(),
                producers.stream()
                        .filter(producer -> producer.openCount() > 0)
                        .map(producer -> producer.openCount() + " publishes without an outcome"));
    }

    private Stream<String> missing() {
        return Stream.concat(unfinished(), workloads.stream().flatMap(Workload::missing));
    }

    Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        workloads.forEach(workload -> counts.putAll(workload.counts()));
        return counts;
    }

    /** Whether clients have stopped making new work. */
    boolean isStopped() {
        return stopped;
    }

    /** Whether clients have also stopped their pull receives and offset searches. Other readers still wait. */
    boolean isResting() {
        return resting;
    }

    /** Returns false if the condition does not come to hold. */
    boolean runUntil(BooleanSupplier condition) {
        for (long waitedMs = 0; waitedMs < patienceMs && !condition.getAsBoolean(); waitedMs += 20) {
            world.runFor(20);
        }
        return condition.getAsBoolean();
    }

    void assertNoViolation() {
        if (!world.violations.isEmpty()) {
            throw new AssertionError("seed " + seed + ": "
                    + world.violations.stream().limit(6).toList() + "\n" + history.summary() + "\n" + world.trace());
        }
    }

    /** What consumers of this node hold may go to others. */
    void disturb(SimNode node) {
        holdersAt(node).forEach(Holder::disturb);
    }

    List<Holder> holdersAt(SimNode node) {
        return subscribers.stream()
                .filter(consumer -> consumer.client.node().equals(node.id))
                .map(SimSubscriber::holder)
                .toList();
    }

    /** Its connection, or the node that it was on, is gone. */
    void disconnected(Holder holder) {
        if (graceHolds) {
            holder.away();
        } else {
            holder.disturb();
        }
    }
}
