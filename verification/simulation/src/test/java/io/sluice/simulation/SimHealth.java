package io.sluice.simulation;

import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.log.api.health.HealthProblem;
import io.sluice.log.api.health.HealthRule;
import io.sluice.log.api.health.HealthVerdict;
import io.sluice.log.api.health.Observation;
import io.sluice.log.api.health.Vitals;
import io.sluice.protocol.ErrorCode;
import java.util.List;
import java.util.Locale;

/** Runs the real {@link HealthRule} for one boot of a node, and does what it says. */
final class SimHealth {
    static final long MAX_STALL_MS = 30_000;
    private static final long REPEAT_VITALS_MS = 700;

    private final Cluster cluster;
    private final SimNode node;
    private final Process process;
    private final HealthRule rule;
    private HealthProblem sentAwayFor;
    private Vitals told;
    private long toldMs;

    SimHealth(Cluster cluster, SimNode node) {
        this.cluster = cluster;
        this.node = node;
        this.process = node.process();
        this.rule = new HealthRule(node.id, MAX_STALL_MS, cluster.world.nowMs());
        process.after(0, this::look);
    }

    boolean sendsAway() {
        return sentAwayFor != null;
    }

    private void look() {
        process.after(HealthRule.EVERY_MS * World.MILLI_NS, this::look);
        HealthVerdict verdict = rule.judge(observe(), cluster.world.nowMs());
        tell(verdict.vitals());
        if (!cluster.ignoresHealth) {
            obey(verdict);
        }
    }

    private Observation observe() {
        List<Observation.Log> logs = cluster.rafts.stream()
                .map(raft -> new Observation.Log(
                        name(raft), SimNode.IDS, raft.replicas.get(node.id).reportedLeader()))
                .toList();
        long diskWaitMs = Math.max(process.forces.oldestMs(), process.reads.oldestMs());
        // An apply thread that waits for the disk is not inside its machine.
        long applyWaitMs = process.forces.hangs() || process.reads.hangs() ? 0 : process.applies.oldestMs();
        return new Observation(diskWaitMs, applyWaitMs, process.diskShort, Observation.Heap.IDLE, false, logs);
    }

    private String name(SimRaft raft) {
        return "shard-" + cluster.rafts.indexOf(raft);
    }

    /** Changes go over Raft's port at once. On the bus they wait for the next report. */
    private void tell(Vitals vitals) {
        boolean due = cluster.world.nowMs() - toldMs >= REPEAT_VITALS_MS;
        if (told != null && !vitals.problems().equals(told.problems())) {
            cluster.world.note(node.id + " has " + vitals.problems());
        }
        if (due || !vitals.equals(told)) {
            send(vitals, Vitals.Port.RAFT);
        }
        if (due) {
            send(vitals, Vitals.Port.BUS);
            toldMs = cluster.world.nowMs();
        }
        told = vitals;
    }

    private void send(Vitals vitals, Vitals.Port port) {
        for (SimNode other : cluster.nodes()) {
            SimHealth peer = other.health();
            boolean lost = port == Vitals.Port.BUS && cluster.network.losesOnBus(node.id, other.id);
            if (other != node && peer != null && !lost) {
                Runnable arrive = () -> peer.process.after(0, () -> peer.rule.heard(vitals, port));
                cluster.network.carry(port.name().toLowerCase(Locale.ROOT), node.id, other.id, arrive);
            }
        }
    }

    private void obey(HealthVerdict verdict) {
        for (SimRaft raft : cluster.rafts) {
            raft.replicas.get(node.id).muted = verdict.muted().contains(name(raft));
            if (verdict.handOver().containsKey(name(raft))) {
                raft.transfer(node.id, verdict.handOver().get(name(raft)));
            }
        }
        if (verdict.probeDisk()) {
            process.forces.call(() -> process.reads.call(() -> {}));
        }
        if (cluster.clientsLeaveEarly && verdict.sendAway() != sentAwayFor) {
            directClients(verdict.sendAway());
        }
        if (verdict.ends()) {
            cluster.restart(node.id);
        }
    }

    private void directClients(HealthProblem reason) {
        sentAwayFor = reason;
        if (reason == null) {
            node.loop().redirect().end();
        } else {
            cluster.world.note(node.id + " sends its clients away: " + reason);
            Dismissal away = new Dismissal(ErrorCode.UNAVAILABLE, reason.text(), List.of());
            node.loop().redirect().begin(away, reason != HealthProblem.NO_LEADER);
        }
    }
}
