package io.sluice.simulation;

import java.util.List;

/** Draws faults and undoes each after a while. */
final class Faults {
    /** Simulated time with faults in a usual run. */
    static final int CHAOS_MS = Integer.getInteger("sluice.simulation.chaosMs", 60_000);
    /** A gateway that is silent for less than this keeps its consumers. */
    private static final long HARMLESS_SILENCE_MS = 5_000;

    private final Cluster cluster;
    private final World world;
    private final List<SimulatedFault> faults;
    private boolean over;

    Faults(Cluster cluster, List<SimulatedFault> faults) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.faults = faults.stream().sorted().toList();
    }

    void strike() {
        if (faults.isEmpty()) {
            return;
        }
        SimulatedFault fault = faults.get(world.random.nextInt(faults.size()));
        List<SimNode> nodes = cluster.nodes();
        SimNode node = nodes.get(world.random.nextInt(nodes.size()));

        long ms = world.chance(0.7) ? 200 + world.random.nextInt(4_000) : 5_000 + world.random.nextInt(20_000);
        strike(fault, node, ms);
    }

    void strike(SimulatedFault fault, SimNode node, long ms) {
        SimNode other = world.pick(others(node));
        world.note(fault + " " + node.id + " " + other.id + " for " + ms + " ms");
        Process process = node.process();
        switch (fault) {
            case MOVE_LEADER ->
                cluster.rafts.get(world.random.nextInt(cluster.rafts.size())).moveLeader();
            case MOVE_GROUP -> {
                for (int i = 0; i < cluster.control.groups.size(); i += 2) {
                    cluster.control.move(world.pick(cluster.control.groups));
                }
            }
            case KILL -> kill(node, ms);
            case KILL_WITH_CONSUMERS -> killWithConsumers(node, ms);
            case OWN_PROPOSALS_FAIL -> cluster.rafts.forEach(raft -> raft.faults.failOwnProposals(ms));
            case LEADS_LATE -> cluster.rafts.forEach(raft -> raft.faults.delayNewLeaders(ms));
            case FREEZE -> freeze(node, ms);
            case CUT_PAIR -> cut(Network.PORTS, node, other, ms);
            case CUT_ONE_WAY -> cutOneWay(Network.PORTS, node, others(node), ms);
            case ISOLATE -> others(node).forEach(each -> cut(Network.PORTS, node, each, ms));
            case CUT_BUS -> cut(List.of("bus"), node, other, ms);
            case CUT_RAFT -> cut(List.of("raft"), node, other, ms);
            case CUT_PORT_ONE_WAY -> cutOneWay(List.of(world.pick(Network.PORTS)), node, List.of(other), ms);
            case FORCE_HANGS -> hang(node, ms, process.forces, process.applies);
            case READ_HANGS -> hang(node, ms, process.reads, process.applies);
            case APPLY_HANGS -> hang(node, ms, process.applies);
            case DISK_SLOW -> slowDisk(process, ms);
            case DISK_SHORT -> fillDisk(process, ms);
            case BUS_LOSS -> {
                cluster.network.busLoss = 0.02 + world.random.nextInt(30) / 100.0;
                later(ms, () -> cluster.network.busLoss = 0);
            }
            case BUS_REPEAT -> {
                cluster.network.busRepeat = 0.2;
                later(ms, () -> cluster.network.busRepeat = 0);
            }
            case DROP_CLIENT -> world.pick(cluster.clients).drop();
            case CLOCK -> jump(world.chance(0.3) ? List.of(node, other) : List.of(node), ms);
        }
    }

    private void jump(List<SimNode> nodes, long ms) {
        long unitMs = List.of(1_000L, 3_600_000L, 86_400_000L).get(world.random.nextInt(3));
        long errorMs = (1 + world.random.nextInt(50)) * unitMs * (world.chance(0.5) ? 1 : -1);
        world.note("clocks jump by " + errorMs + " ms on " + nodes.size() + " nodes");
        nodes.forEach(node -> node.clockErrorMs = errorMs);
        if (world.chance(0.5)) {
            later(ms, () -> nodes.forEach(node -> node.clockErrorMs = 0));
        }
    }

    private List<SimNode> others(SimNode node) {
        return cluster.nodes().stream().filter(each -> each != node).toList();
    }

    private void later(long ms, Runnable undo) {
        world.after(ms * World.MILLI_NS, () -> {
            if (!over) {
                undo.run();
            }
        });
    }

    private void kill(SimNode node, long ms) {
        if (node.process().alive()) {
            cluster.holdersAt(node).forEach(cluster::disconnected);
            node.kill();
            later(ms, () -> restart(node));
        }
    }

    private void killWithConsumers(SimNode node, long ms) {
        if (node.process().alive()) {
            cluster.subscribers.stream()
                    .filter(subscriber -> subscriber.client.node().equals(node.id))
                    .forEach(SimSubscriber::abandon);
            kill(node, ms);
        }
    }

    private static void restart(SimNode node) {
        if (!node.process().alive()) {
            node.start();
        }
    }

    private void freeze(SimNode node, long ms) {
        Process frozen = node.process();
        if (frozen.runs()) {
            frozen.freeze();
            disturbIfLong(node, ms);
            later(ms, frozen::thaw);
        }
    }

    private void hang(SimNode node, long ms, BlockingCalls... stuck) {
        for (BlockingCalls calls : stuck) {
            calls.hang();
            later(ms, calls::resume);
        }
        disturbIfLong(node, ms);
    }

    private void slowDisk(Process process, long ms) {
        process.forces.eachMs = 2_000;
        later(ms, () -> process.forces.eachMs = 0);
    }

    private void fillDisk(Process process, long ms) {
        process.diskShort = true;
        // The report of a node counts for 5 s, and a leader looks once a second.
        cluster.diskShortUntilNs = Math.max(cluster.diskShortUntilNs, cluster.world.nowNs() + (ms + 6_000) * 1_000_000);
        later(ms, () -> process.diskShort = false);
    }

    private void cutOneWay(List<String> ports, SimNode node, List<SimNode> others, long ms) {
        boolean out = world.chance(0.5);
        others.forEach(other -> block(ports, out ? node : other, out ? other : node, ms));
    }

    private void cut(List<String> ports, SimNode node, SimNode other, long ms) {
        block(ports, node, other, ms);
        block(ports, other, node, ms);
    }

    private void block(List<String> ports, SimNode from, SimNode to, long ms) {
        disturbIfLong(from, ms);
        disturbIfLong(to, ms);
        for (String port : ports) {
            cluster.network.cut(port, from.id, to.id);
            later(ms, () -> cluster.network.heal(port, from.id, to.id));
        }
    }

    private void disturbIfLong(SimNode node, long ms) {
        if (ms >= HARMLESS_SILENCE_MS) {
            cluster.disturb(node);
        }
    }

    void heal() {
        over = true;
        cluster.network.heal();
        cluster.rafts.forEach(raft -> raft.faults.heal());
        for (SimNode node : cluster.nodes()) {
            node.clockErrorMs = 0;
            if (node.process().alive()) {
                node.process().heal();
            } else {
                node.start();
            }
        }
    }
}
