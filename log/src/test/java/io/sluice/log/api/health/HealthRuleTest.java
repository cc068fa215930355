package io.sluice.log.api.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.health.Vitals.Port;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three rules that hear each other. At first n1 leads log a, and n2 leads log b. */
final class HealthRuleTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final Judged n1 = new Judged("n1");
    private final Judged n2 = new Judged("n2");
    private final Judged n3 = new Judged("n3");
    private final List<Judged> running = new ArrayList<>(List.of(n1, n2, n3));
    private final Map<String, String> leaders = new TreeMap<>(Map.of("a", "n1", "b", "n2"));
    private final Set<String> blocked = new HashSet<>();
    private final Set<String> sentAway = new TreeSet<>();
    private final Set<String> wereUnready = new TreeSet<>();
    private List<String> voters = ALL;
    private int moveCount;
    private long nowMs;

    private final class Judged {
        final String id;
        HealthRule rule;
        LongSupplier diskWaitMs = () -> 0;
        LongSupplier applyWaitMs = () -> 0;
        Observation.Heap heap = Observation.Heap.IDLE;
        boolean full;
        boolean stale;
        HealthVerdict last;

        Judged(String id) {
            this.id = id;
            this.rule = new HealthRule(id, 30_000, 0);
        }

        void tick() {
            List<Observation.Log> logs = new ArrayList<>();
            leaders.forEach((log, leader) -> logs.add(
                    new Observation.Log(log, voters, blocked.contains(leader + id + Port.RAFT) ? "" : leader)));
            last = rule.judge(
                    new Observation(diskWaitMs.getAsLong(), applyWaitMs.getAsLong(), full, heap, stale, logs), nowMs);
            leaders.putAll(last.handOver());
            moveCount += last.handOver().size();
            if (last.sendAway() != null) {
                sentAway.add(id);
            }
            if (!last.unready().isEmpty()) {
                wereUnready.add(id);
            }
            for (Port port : nowMs % 1_000 == 0 ? List.of(Port.values()) : List.of(Port.RAFT)) {
                running.stream()
                        .filter(other -> !blocked.contains(id + other.id + port))
                        .forEach(other ->
                                other.rule.heard(Vitals.of(last.vitals().toJson()), port));
            }
        }
    }

    @BeforeEach
    void meet() {
        pass(5);
    }

    private void pass(int seconds) {
        for (long endMs = nowMs + seconds * 1_000L; nowMs < endMs; ) {
            nowMs += HealthRule.EVERY_MS;
            running.forEach(Judged::tick);
        }
    }

    private LongSupplier eachTakes(long ms) {
        long beganMs = nowMs;
        return () -> (nowMs - beganMs) % ms;
    }

    private LongSupplier hangs() {
        return eachTakes(Long.MAX_VALUE);
    }

    private void assertNothingMoved() {
        assertThat(moveCount).isZero();
        assertThat(sentAway).isEmpty();
        assertThat(running).allMatch(node -> node.last.muted().isEmpty() && !node.last.ends());
    }

    @Test
    void stalledNodeStepsDownSendsClientsAwayAndEnds() {
        n1.diskWaitMs = hangs();
        pass(8);
        assertThat(leaders).doesNotContainValue("n1");
        assertThat(n1.last.muted()).containsExactly("a", "b");
        assertThat(n1.last.unready()).containsExactly(HealthProblem.DISK_STALLED);
        assertThat(sentAway).containsExactly("n1");
        assertThat(n3.last.probeDisk()).isTrue();
        assertThat(n1.last.ends()).isFalse();
        pass(23);
        assertThat(n1.last.vitals().reasons()).containsExactly(HealthProblem.DISK_STALLED.text());
        assertThat(n1.last.ends()).isTrue();
    }

    @Test
    void stalledNodeYieldsToNodesThatAreOnlySlow() {
        running.forEach(node -> node.diskWaitMs = eachTakes(2_000));
        pass(20);
        n1.diskWaitMs = hangs();
        pass(8);
        assertThat(leaders).doesNotContainValue("n1");
        assertThat(sentAway).containsExactly("n1");
    }

    @Test
    void healedNodeReturns() {
        n1.applyWaitMs = hangs();
        pass(8);
        assertThat(n1.last.sendAway()).isEqualTo(HealthProblem.APPLY_STALLED);
        n1.applyWaitMs = () -> 0;
        pass(6);
        assertThat(n1.last.vitals().problems()).isEmpty();
        assertThat(n1.last.muted()).isEmpty();
        assertThat(n1.last.sendAway()).isNull();
    }

    @Test
    void nodeDoesNotEndWithoutALimitOrWhileTheMajorityNeedsIt() {
        n1.rule = new HealthRule("n1", 0, nowMs);
        n1.diskWaitMs = hangs();
        pass(60);
        assertThat(n1.last.ends()).isFalse();
        running.remove(n1);
        n2.applyWaitMs = hangs();
        pass(60);
        assertThat(n2.last.ends()).isFalse();
        assertThat(leaders.values()).containsOnly("n3");
    }

    @Test
    void stalledNodeAloneSaysSoAndGoesOn() {
        running.retainAll(List.of(n1));
        voters = List.of("n1");
        n1.diskWaitMs = hangs();
        pass(6);
        assertThat(n1.last.unready()).containsExactly(HealthProblem.DISK_STALLED);
        pass(60);
        assertThat(n1.last.overdue()).isEqualTo(HealthProblem.DISK_STALLED);
        assertNothingMoved();
    }

    @Test
    void slowLeaderHandsOverAndKeepsItsClients() {
        n1.diskWaitMs = eachTakes(2_000);
        pass(10);
        assertThat(leaders).doesNotContainValue("n1");
        assertThat(sentAway).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1_250, 3_000, 6_000, 20_000})
    void equallySlowNodesChangeNothing(long ms) {
        for (Judged node : running) {
            node.diskWaitMs = eachTakes(ms);
            pass(1);
        }
        pass(90);
        for (Judged node : running) {
            node.diskWaitMs = () -> 0;
            pass(1);
        }
        pass(20);
        assertNothingMoved();
        assertThat(wereUnready).isEmpty();
    }

    @Test
    void frozenTimeIsNoStall() {
        n1.diskWaitMs = hangs();
        running.remove(n1);
        pass(120);
        assertThat(n2.last.vitals().problems()).isEmpty();
        running.add(n1);
        pass(2);
        n1.diskWaitMs = () -> 0;
        pass(10);
        assertNothingMoved();
        assertThat(wereUnready).isEmpty();
    }

    @Test
    void fullLeaderHandsOverOnlyIfAMajorityHasRoom() {
        n1.full = true;
        n3.full = true;
        pass(30);
        assertNothingMoved();
        n3.full = false;
        pass(10);
        assertThat(leaders).doesNotContainValue("n1");
        assertThat(wereUnready).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1n2RAFT", "n2n1BUS", "n1n2BUS n2n1BUS", "n1n2RAFT n2n1RAFT n1n2BUS n2n1BUS"})
    void nodeThatReachesBothEndsOfACutLinkLeads(String cuts) {
        blocked.addAll(List.of(cuts.split(" ")));
        pass(8);
        assertThat(leaders.values()).containsOnly("n3");
        pass(60);
        assertThat(moveCount).isEqualTo(2);
        assertThat(running)
                .allMatch(node ->
                        node.last.sendAway() == null && node.last.unready().isEmpty());
        assertThat(n1.last.vitals().reasons()).singleElement().asString().endsWith(" n2");
    }

    @ParameterizedTest
    @EnumSource(Port.class)
    void clientsGoToTheThirdNodeIfItCannotLead(Port port) {
        n3.full = true;
        blocked.addAll(List.of("n1n2" + port, "n2n1" + port));
        pass(11);
        assertThat(sentAway).containsExactly("n1", "n2");
        assertThat(moveCount).isZero();
    }

    @Test
    void nodeWithoutABusGivesUpLeadershipAndClients() {
        ALL.forEach(from -> blocked.add(from + "n1BUS"));
        pass(11);
        assertThat(leaders).doesNotContainValue("n1");
        assertThat(sentAway).containsExactly("n1");
        assertThat(moveCount).isOne();
    }

    @Test
    void busThatIsBlockedEverywhereMovesNothing() {
        ALL.forEach(from -> ALL.forEach(to -> blocked.add(from + to + Port.BUS)));
        pass(60);
        assertNothingMoved();
    }

    @Test
    void thrashingNodeIsUnreadyAndYieldsOnlyToNodesWithRoom() {
        n1.heap = new Observation.Heap(90, 90);
        n2.heap = new Observation.Heap(85, 5);
        n3.heap = new Observation.Heap(75, 90);
        pass(30);
        assertThat(wereUnready).containsExactly("n1");
        assertNothingMoved();
        n3.heap = Observation.Heap.IDLE;
        pass(11);
        assertThat(leaders).containsEntry("a", "n3");
        assertThat(n1.last.sendAway()).isEqualTo(HealthProblem.COLLECTOR_THRASHING);
    }

    @Test
    void staleNodeSendsClientsAwayOnlyIfAnotherIsNotStale() {
        n1.stale = true;
        pass(1);
        running.forEach(node -> node.stale = true);
        pass(30);
        assertNothingMoved();
        n3.stale = false;
        pass(3);
        assertThat(sentAway).containsExactly("n1", "n2");
    }

    @Test
    void clientsStayDuringElectionsButNotWithoutAnyLeader() {
        for (int i = 0; i < 10; i++) {
            leaders.replaceAll((log, leader) -> "");
            pass(1);
            leaders.replaceAll((log, leader) -> "n1");
            pass(1);
        }
        assertNothingMoved();
        leaders.replaceAll((log, leader) -> "");
        pass(2);
        assertThat(n1.last.sendAway()).isEqualTo(HealthProblem.NO_LEADER);
        leaders.put("a", "n2");
        pass(1);
        assertThat(n1.last.sendAway()).isNull();
    }
}
