package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.LogNodes;
import io.sluice.log.api.LogConfiguration;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.log.api.NotLeaderException;
import io.sluice.log.api.ReplicatedLog;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three nodes in one JVM, over real sockets and files. */
@Execution(ExecutionMode.CONCURRENT)
final class ThreeNodesTest {
    @TempDir
    Path folder;

    private final Map<String, Member> members = new ConcurrentSkipListMap<>();
    private final List<String> peers = new ArrayList<>();
    private final Appends appends = new Appends(() -> leader().log());
    private final List<Throwable> fatal = new ArrayList<>();

    /** A running replica. */
    private record Member(LogNode node, ReplicatedLog log, ListMachine machine) {}

    @BeforeEach
    void start() throws Exception {
        peers.addAll(LoopbackNodes.freePeers(3));
        LoopbackNodes.startThree(this::startMember);
    }

    private void startMember(String id) throws IOException {
        startMember(id, new ListMachine());
    }

    private void startMember(String id, ListMachine machine) throws IOException {
        int port = Integer.parseInt(peers.get(id.charAt(1) - '1').split(":")[1]);
        LogNodeOptions options = LogNodeOptions.of(
                        id,
                        LoopbackNodes.clusterName(folder),
                        "127.0.0.1",
                        port,
                        folder.resolve(id),
                        SingleNodeTest.settings(256 << 10))
                .withPeers(peers);
        LogNode node = LogNodes.start(options, new NoMeters(), (name, cause) -> fatal.add(cause));
        members.put(id, new Member(node, node.open("shard-0", machine), machine));
    }

    /** Returns a member that no election makes the leader. Only a restart rules out that it is a candidate already. */
    private Member restartAsFollower(String id, List<String> confirmed) throws Exception {
        awaitEverywhere(confirmed);
        members.remove(id).node().close();
        ListMachine machine = new ListMachine();
        machine.mayLead = false;
        startMember(id, machine);
        awaitEverywhere(confirmed);
        return members.get(id);
    }

    @AfterEach
    void stop() {
        members.values().forEach(member -> member.node().close());
    }

    private Member leader() throws InterruptedException {
        return Elections.awaitLeader(members.values(), Member::log);
    }

    private void append(String text, int bytes) throws Exception {
        appends.untilConfirmed(text, bytes);
    }

    private void awaitEverywhere(List<String> expected) throws InterruptedException {
        for (Member member : members.values()) {
            Eventually.holds(() -> appends.appliedBy(member.machine()).equals(expected));
            assertThat(appends.appliedBy(member.machine())).isEqualTo(expected);
        }
    }

    /** Under load another member may come to lead, and would send entries if it still had them. */
    private void snapshotEverywhere(List<String> expected) throws Exception {
        awaitEverywhere(expected);
        for (Member member : members.values()) {
            member.log().snapshot().toCompletableFuture().get(60, SECONDS);
        }
    }

    private void awaitEveryLogCutAfter(long index) throws InterruptedException {
        Eventually.holds(() -> members.values().stream()
                .allMatch(member -> member.log().status().firstIndex() > index));
    }

    @Test
    void eachReplicaTellsOfItsWritesAndTheLeaderKnowsWhatEachFollowerHasStored() throws Exception {
        Map<String, Long> writtenBytes = new ConcurrentSkipListMap<>();
        members.forEach(
                (id, member) -> member.log().onWrite((tookNs, bytes) -> writtenBytes.merge(id, bytes, Long::sum)));
        append("one", 10_000);

        long index = leader().log().status().lastIndex();
        for (String id : members.keySet()) {
            Eventually.holds(() -> writtenBytes.getOrDefault(id, 0L) >= 10_000);
            Eventually.holds("the leader knows what " + id + " has stored", () -> {
                ReplicatedLog log = leader().log();
                return id.equals(log.leader()) || log.storedIndex(id) >= index;
            });
        }
        assertThat(leader().log().storedIndex("n4")).isZero();
    }

    @Test
    void losesNothingConfirmedWhenTheLeaderStops() throws Exception {
        List<String> confirmed = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 20; i++) {
                String text = "round " + round + " entry " + i;
                append(text, i % 5 == 0 ? 60_000 : 0);
                confirmed.add(text);
            }
            String stopped = leader().log().membership().self().node();
            Member gone = members.remove(stopped);
            gone.node().close();
            append("without " + stopped + " in round " + round, 0);
            confirmed.add("without " + stopped + " in round " + round);
            startMember(stopped);
            awaitEverywhere(confirmed);
        }
        assertThat(fatal).isEmpty();
    }

    /** They would stay on its heap, whichever leaders have sent them. */
    @Test
    void aFollowerWhoseMachineIsBehindTakesNoMoreEntriesUntilItCatchesUp() throws Exception {
        List<String> confirmed = new ArrayList<>(List.of("first"));
        append("first", 0);
        Member slow = restartAsFollower("n3", confirmed);
        slow.machine().mayApply = new CompletableFuture<>();
        try {
            for (int i = 0; i < 700; i++) {
                if (i % 350 == 0) {
                    Elections.handOver(
                            () -> leader().log(),
                            members.get(i == 0 ? "n1" : "n2").log());
                }
                confirmed.add("entry " + i);
                append("entry " + i, 60_000);
            }
            assertThat(slow.log().status().lastIndex()).isLessThan(600);
        } finally {
            slow.machine().mayApply.complete(null);
        }
        awaitEverywhere(confirmed);
        assertThat(fatal).isEmpty();
    }

    @Test
    void refusesAppendsOnAFollowerAndNamesTheLeader() throws Exception {
        append("first", 0);
        ReplicatedLog follower = restartAsFollower("n3", List.of("first")).log();
        // During an election, a follower knows no leader.
        Eventually.passes(() -> {
            String leader = leader().log().membership().self().node();
            assertThatThrownBy(() -> follower.append(ByteBuffer.allocate(1))
                            .toCompletableFuture()
                            .join())
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(NotLeaderException.class)
                    .hasMessageContaining(leader);
        });
        awaitEverywhere(List.of("first"));
    }

    @Test
    void bringsAMemberThatWasAwayUpToDateByASnapshot() throws Exception {
        append("before", 0);
        Member leader = leader();
        String away = members.keySet().stream()
                .filter(id -> !members.get(id).equals(leader))
                .findFirst()
                .orElseThrow();
        List<String> expected = new ArrayList<>(List.of("before"));
        awaitEverywhere(expected);
        members.remove(away).node().close();
        for (int i = 0; i < 10; i++) {
            append("while away " + i, 0);
            expected.add("while away " + i);
            if (i % 4 == 3) {
                snapshotEverywhere(expected);
            }
        }
        awaitEveryLogCutAfter(3);
        startMember(away);
        awaitEverywhere(expected);
        assertThat(members.get(away).machine().restored).isTrue();
        assertThat(fatal).isEmpty();
    }

    @Test
    void bringsPinnedBodiesBelowTheSnapshotToAMemberThatWasAway() throws Exception {
        append("pin before", 2000);
        Member leader = leader();
        String away = members.keySet().stream()
                .filter(id -> !members.get(id).equals(leader))
                .findFirst()
                .orElseThrow();
        List<String> expected = new ArrayList<>(List.of("pin before"));
        awaitEverywhere(expected);
        members.remove(away).node().close();
        for (int i = 0; i < 24; i++) {
            String text = (i % 3 == 0 ? "pin " : "filler ") + i;
            append(text, 40_000);
            expected.add(text);
            if (i % 8 == 7) {
                snapshotEverywhere(expected);
            }
        }
        awaitEveryLogCutAfter(12);
        for (int round = 0; round < 2; round++) {
            startMember(away);
            awaitEverywhere(expected);
            assertThat(members.get(away).machine().restored).isTrue();
            assertReadsPinned(members.get(away), 9);
            append("pin after " + round, 0);
            expected.add("pin after " + round);
            awaitEverywhere(expected);
            assertReadsPinned(members.get(away), 10);
            members.get(away).log().snapshot().toCompletableFuture().get(60, SECONDS);
            assertReadsPinned(members.get(away), 10);
            members.remove(away).node().close();
        }
        assertThat(fatal).isEmpty();
    }

    private static void assertReadsPinned(Member member, int atLeast) throws IOException {
        List<Long> pinned = List.copyOf(member.machine().pinned.keySet());
        assertThat(pinned).hasSizeGreaterThanOrEqualTo(atLeast);
        for (long index : pinned) {
            ByteBuffer body = member.log().reader().read(index);
            assertThat(body.remaining()).isEqualTo(member.machine().pinned.get(index));
            assertThat(StandardCharsets.UTF_8.decode(body).toString()).startsWith("pin ");
        }
    }

    @Test
    void refusesANodeOfAnotherCluster() throws Exception {
        append("ours", 0);
        LogConfiguration before = configuration();

        boolean untouched = false;
        for (int visit = 0; visit < 3 && !untouched; visit++) {
            long term = leader().machine().ledTerm;
            untouched = strangerAddsNoEntry(folder.resolve("stranger-" + visit));
            if (!untouched) {
                Eventually.holds(
                        "an election that explains the new entry",
                        () -> members.values().stream().anyMatch(member -> member.machine().ledTerm > term));
            }
        }

        assertThat(untouched).isTrue();
        awaitEverywhere(List.of("ours"));
        assertThat(configuration()).isEqualTo(before);
    }

    private boolean strangerAddsNoEntry(Path data) throws Exception {
        long lastIndex = leader().log().status().lastIndex();
        LogNodeOptions stranger = LogNodeOptions.of(
                        "n1", "other", "127.0.0.1", 0, data, SingleNodeTest.settings(256 << 10))
                .withPeers(peers);
        try (LogNode node = LogNodes.start(stranger, new NoMeters(), (name, cause) -> fatal.add(cause))) {
            CompletableFuture<ReplicatedLog> opening = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return node.open("shard-0", new ListMachine());
                        } catch (IOException closed) {
                            throw new UncheckedIOException(closed);
                        }
                    },
                    task -> new Thread(task).start());
            Sleep.ms(2_500, "the log must not open meanwhile");
            assertThat(opening).isNotDone();
            node.close();
            assertThat(opening).failsWithin(10, SECONDS);
        }
        return leader().log().status().lastIndex() == lastIndex;
    }

    private LogConfiguration configuration() throws Exception {
        return Elections.outlast(() -> leader().log().membership().newest());
    }
}
