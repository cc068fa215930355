package io.sluice.queuegroups.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.api.LogClock;
import io.sluice.queuegroups.api.ClusterClock.Reading;
import io.sluice.queuegroups.api.ClusterClock.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes restart, and some clocks are wrong. A log's time must never go back, or pass the true time. */
class ProvisionalTimeTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long YEAR_MS = 365 * 24 * HOUR_MS;
    private static final long OUTAGE_MS = 30_000;

    private final Map<String, Node> running = new LinkedHashMap<>();
    private long trueMs = 1_700_000_000_000L;
    private final long lastEntryMs = trueMs - OUTAGE_MS;
    private int nodeCount = 3;

    private final class Node {
        long errorMs;
        boolean isFormat6;
        long logMs;
        final ClusterClock clock = new ClusterClock(() -> trueMs + errorMs, () -> trueMs);
        final LogClock log = new LogClock("shard-0", clock::nowMs, () -> trueMs * 1_000_000);

        Reading read() {
            Reading now = clock.read();
            return isFormat6 ? new Reading(now.wallMs(), now.timeMs(), Status.UNREPORTED) : now;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {-10_000, -HOUR_MS, -YEAR_MS, 10_000, HOUR_MS, YEAR_MS})
    void timeIsRightAsSoonAsTheThirdNodeStarts(long errorMs) {
        start("n1", errorMs);
        start("n2", 0);
        run(300);
        assertAll(Status.PROVISIONAL, Math.min(errorMs, 0));

        start("n3", 0);
        run(2);

        assertAll(Status.CONFIRMED, 0);
        assertThat(running.values()).allMatch(node -> node.logMs == trueMs);
        assertThat(running.get("n3").clock.offsetMs("n1")).isEqualTo(errorMs);
        assertThat(running.get("n1").clock.ownOffsetMs()).isEqualTo(errorMs);
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR_MS, -YEAR_MS, HOUR_MS, YEAR_MS})
    void timeIsRightAsSoonAsTheWrongClockIsCorrected(long errorMs) {
        Node wrong = start("n1", errorMs);
        start("n2", 0);
        run(60);

        wrong.errorMs = 0;
        run(2);

        assertAll(Status.CONFIRMED, 0);
    }

    @Test
    void timeStaysProvisionalWhileNodesRestartOneByOne() {
        start("n1", -HOUR_MS);
        start("n2", 0);
        run(10);
        for (String id : List.of("n1", "n2")) {
            start(id, running.get(id).errorMs);
            run(10);
        }
        assertAll(Status.PROVISIONAL, -HOUR_MS);

        start("n3", 0);
        run(2);

        assertAll(Status.CONFIRMED, 0);
    }

    @Test
    void clockThatIsAheadMovesNothingWhileItsNodeRunsAlone() {
        start("n1", YEAR_MS);
        start("n2", 0);
        run(10);

        running.remove("n2");
        run(600);

        assertAll(Status.PROVISIONAL, 0);
    }

    @Test
    void twoOfFiveClocksAreNoMajority() {
        nodeCount = 5;
        start("n1", -HOUR_MS);
        start("n2", -HOUR_MS);
        start("n3", 0);
        run(10);
        start("n4", 0);
        run(10);
        assertAll(Status.PROVISIONAL, -HOUR_MS);

        start("n5", 0);
        run(2);

        assertAll(Status.CONFIRMED, 0);
    }

    @Test
    void confirmedTimeDoesNotFollowAMajorityThatJumps() {
        Node first = start("n1", -HOUR_MS);
        Node second = start("n2", 0);
        run(10);
        start("n3", 0);
        run(2);

        first.errorMs = YEAR_MS;
        second.errorMs = YEAR_MS;
        exchange();
        running.values().forEach(node -> node.clock.adjust());

        assertAll(Status.CONFIRMED, 0);
    }

    @Test
    void nodeThatHearsNoMajorityTakesTheConfirmedTimeOfAnother() {
        Node first = start("n1", -HOUR_MS);
        start("n2", 0);
        run(10);

        first.clock.recordReading("n2", new Reading(trueMs, trueMs, Status.CONFIRMED));
        first.clock.adjust();

        assertThat(first.clock.read()).isEqualTo(new Reading(trueMs - HOUR_MS, trueMs, Status.CONFIRMED));
    }

    @Test
    void stepWaitsUntilTheLastNodeOfFormat6IsUpgraded() {
        start("n1", -HOUR_MS);
        start("n2", 0);
        run(10);
        Node third = start("n3", 0);
        third.isFormat6 = true;
        run(10);
        assertThat(running.get("n1").clock.read().status()).isEqualTo(Status.PROVISIONAL);
        assertThat(running.get("n1").clock.nowMs()).isLessThan(trueMs - HOUR_MS + 1_000);

        start("n3", 0);
        run(2);

        assertAll(Status.CONFIRMED, 0);
    }

    @Test
    void startingNodeDoesNotStepBeforeItCanHaveHeardANodeOfFormat6() {
        Node second = start("n2", 0);
        second.clock.recordReading("n1", new Reading(trueMs, trueMs - HOUR_MS, Status.PROVISIONAL));

        assertThat(second.clock.begin(others("n2"), false)).isTrue();

        assertThat(second.clock.read()).isEqualTo(new Reading(trueMs, trueMs - HOUR_MS, Status.PROVISIONAL));
    }

    @Test
    void rightTimeIsConfirmedBesideNodesOfFormat6() {
        start("n1", 0).isFormat6 = true;
        start("n2", -HOUR_MS).isFormat6 = true;
        Node third = start("n3", 0);
        run(1);

        assertThat(third.clock.read()).isEqualTo(new Reading(trueMs, trueMs, Status.CONFIRMED));
    }

    @Test
    void singleNodeIsItsOwnMajority() {
        nodeCount = 1;
        start("n1", -HOUR_MS);
        run(1);

        assertAll(Status.CONFIRMED, -HOUR_MS);
    }

    private Node start(String id, long errorMs) {
        Node node = new Node();
        node.errorMs = errorMs;
        running.put(id, node);
        return node;
    }

    private void run(int seconds) {
        for (int second = 0; second < seconds; second++) {
            exchange();
            running.forEach((id, node) -> {
                assertThat(node.clock.begin(others(id), true)).isTrue();
                node.log.applied(lastEntryMs);
                node.clock.adjust();
            });
            trueMs += 1_000;
            for (Node node : running.values()) {
                assertThat(node.log.getAsLong()).isBetween(node.logMs + 1, trueMs);
                node.logMs = node.log.getAsLong();
            }
        }
    }

    private void exchange() {
        running.forEach((id, node) -> running.values().stream()
                .filter(other -> other != node)
                .forEach(other -> other.clock.recordReading(id, node.read())));
    }

    private List<String> others(String id) {
        return IntStream.rangeClosed(1, nodeCount)
                .mapToObj(number -> "n" + number)
                .filter(other -> !other.equals(id))
                .toList();
    }

    private void assertAll(Status status, long offMs) {
        running.forEach((id, node) -> {
            assertThat(node.clock.read().status()).as(id).isEqualTo(status);
            assertThat(node.clock.nowMs() - trueMs).as(id).isEqualTo(offMs);
        });
    }
}
