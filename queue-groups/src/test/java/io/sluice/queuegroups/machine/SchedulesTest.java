package io.sluice.queuegroups.machine;

import static io.sluice.protocol.Decision.CANCEL;
import static io.sluice.protocol.Decision.MAKE_DUE;
import static io.sluice.protocol.Decision.PAUSE;
import static io.sluice.protocol.Decision.RESUME;
import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleSection;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.DeferredPage.Cursor;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AdvanceSchedulesCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.queue.deferred.RepeatingSchedule;
import io.sluice.queuegroups.shard.leader.ScheduleAdvancer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replaced messages and repeating schedules, with the leader's part played by {@link #pass}. */
class SchedulesTest extends DeferringRig {
    private static final Repetition EVERY_10_S = Repetition.every(Duration.ofSeconds(10));

    private final long startMs = group.home().nowMs;
    private final List<ShardCommand> advances = new ArrayList<>();
    private boolean admits = true;

    private PublishCommand putting(long queueId, long number, Deferral deferral, Repetition repetition) {
        return publishing(queueId, new ScheduleSection(repetition).attachTo(Messages.encode(keyed(number)), deferral));
    }

    private String outcome(PublishCommand publish) {
        List<Harness.Sent> sent = group.apply(publish);
        return Stream.concat(
                        Harness.only(sent, ShardEvent.Scheduled.class).stream()
                                .map(each -> each.replaced() ? "replaced" : "new"),
                        Harness.only(sent, ShardEvent.Rejected.class).stream()
                                .map(each -> each.code().name()))
                .collect(Collectors.joining(" "));
    }

    private String replace(long id, long number, long delayMs) {
        return outcome(putting(OTHER, number, Deferral.afterDelay("m" + id, delayMs), null));
    }

    private String repeat(long id, long number, Repetition repetition) {
        return outcome(putting(OTHER, number, Deferral.afterDelay("m" + id, 0), repetition));
    }

    private String change(long id, Decision decision) {
        return decision.wordFor(decide(OTHER, id, decision));
    }

    /** Lets time pass at once, and runs one round of ticks, advances and forwards. */
    private void pass(long ms) {
        shards.shards.forEach(shard -> shard.nowMs += ms);
        advance();
        forward();
    }

    private void advance() {
        while (group.home().machine.nextDueMs() <= group.home().nowMs) {
            List<Harness.Sent> sent = shards.apply(group.home(), new TickCommand().forShard());
            for (Effect.SchedulesDue due : Harness.only(sent, Effect.SchedulesDue.class)) {
                var admitted = due.schedules().stream()
                        .filter(each -> admits || !each.occurs())
                        .map(each -> ScheduleAdvancer.advanceOf(each, due.nowMs()))
                        .toList();
                advances.add(new AdvanceSchedulesCommand(due.queueId(), admitted).forGroup(TENANT, GROUP));
                shards.apply(advances.getLast());
            }
        }
    }

    /** Consumes the queue. Returns each message as NUMBER@SECONDS, with its due time since the start. */
    private List<String> take() {
        List<String> taken = new ArrayList<>();
        for (var stored : group.home()
                .machine
                .mutableGroups()
                .find(GROUP)
                .queues()
                .find(OTHER)
                .peek(Peek.Part.READY, 0, 1_000)) {
            ByteBuffer message = EntryMessages.of(group.home().log.get(stored.index()))
                    .slice(stored.ordinal(), 1)
                    .slice();
            long dueMs = Instant.parse(MessageReader.headers(message, 0).get(Repetition.DUE_HEADER))
                    .toEpochMilli();
            taken.add(Messages.id(message, 0) + "@" + (dueMs - startMs) / 1_000);
        }
        group.drain(OTHER, SettleCommand.Outcome.ACK);
        return taken;
    }

    private List<String> takeFor(int seconds) {
        List<String> taken = new ArrayList<>();
        for (int i = 0; i < 2 * seconds; i++) {
            pass(500);
            taken.addAll(take());
        }
        return taken;
    }

    private RepeatingSchedule first() {
        var query = new SchedulePage.Query(TENANT, GROUP, OTHER, Cursor.START, 10, "", true);
        return group.home().machine.deferred().schedules(query).getFirst();
    }

    @Test
    void onlyTheLastReplacementArrivesAndARetransmissionGetsTheFirstOutcome() {
        PublishCommand first = putting(OTHER, 1, Deferral.afterDelay("m1", 1_000), null);
        assertThat(outcome(first)).isEqualTo("new");
        PublishCommand second = putting(OTHER, 2, Deferral.afterDelay("m1", 2_000), null);
        assertThat(outcome(second)).isEqualTo("replaced");
        assertThat(replace(1, 3, 3_000)).isEqualTo("replaced");
        group.home().restart();
        assertThat(List.of(outcome(first), outcome(second))).containsExactly("new", "replaced");
        assertThat(after(2_999)).isEmpty();
        assertThat(after(1)).containsExactly(3L);
        assertThat(replace(1, 4, 0)).isEqualTo("new");
        assertThat(after(0)).containsExactly(4L);
        assertThat(shards.liveBytes()).isZero();
    }

    @Test
    void aMessageIsMadeDueOnce() {
        schedule(OTHER, 1, 60_000);
        schedule(OTHER, 2, 60_000);
        assertThat(change(1, PAUSE)).isEqualTo("unknown");
        DecideCommand command = deciding(OTHER, 1, MAKE_DUE);
        assertThat(List.of(response(command), response(command)))
                .map(each -> MAKE_DUE.wordFor(DecideCommand.outcomeOf(each)))
                .containsOnly("made-due");
        assertThat(List.of(
                        change(1, MAKE_DUE),
                        change(1, CANCEL),
                        change(2, CANCEL),
                        change(2, MAKE_DUE),
                        change(3, MAKE_DUE)))
                .containsExactly("too-late", "too-late", "cancelled", "cancelled", "unknown");
        assertThat(after(0)).containsExactly(1L);
        assertThat(after(60_000)).isEmpty();
    }

    @Test
    void storingAScheduleAgainKeepsItsTimesUnlessItsRepetitionChanges() {
        assertThat(repeat(1, 1, EVERY_10_S)).isEqualTo("new");
        assertThat(takeFor(15)).containsExactly("1@10");
        assertThat(repeat(1, 2, EVERY_10_S)).isEqualTo("replaced");
        assertThat(takeFor(10)).containsExactly("2@20");
        assertThat(repeat(1, 3, Repetition.every(Duration.ofSeconds(7)))).isEqualTo("replaced");
        assertThat(takeFor(15)).containsExactly("3@32", "3@39");
        assertThat(change(1, CANCEL)).isEqualTo("cancelled");
        assertThat(takeFor(15)).isEmpty();
        assertThat(shards.liveBytes()).isZero();
    }

    @Test
    void aPausedScheduleStaysSoWhenItIsReplacedAndCanBeMadeDue() {
        repeat(1, 1, Repetition.every(Duration.ofSeconds(3)));
        assertThat(change(1, PAUSE)).isEqualTo("paused");
        repeat(1, 2, EVERY_10_S);
        assertThat(takeFor(25)).isEmpty();
        assertThat(change(1, MAKE_DUE)).isEqualTo("made-due");
        assertThat(takeFor(20)).containsExactly("2@25");
        assertThat(change(1, RESUME)).isEqualTo("resumed");
        assertThat(takeFor(2)).isEmpty();
        change(1, MAKE_DUE);
        assertThat(takeFor(13)).containsExactly("2@47", "2@50", "2@60");
        assertThat(first().history().skippedCount()).isZero();
    }

    @Test
    void aResumeKeepsAnOccurrenceThatWasMadeDue() {
        repeat(1, 1, EVERY_10_S);
        List.of(PAUSE, MAKE_DUE, RESUME).forEach(decision -> change(1, decision));
        assertThat(takeFor(10)).containsExactly("1@0", "1@10");
    }

    @Test
    void aResumeAfterAHeldOccurrenceReplaysNothingOfThePause() {
        repeat(1, 1, EVERY_10_S);
        admits = false;
        List.of(PAUSE, MAKE_DUE).forEach(decision -> change(1, decision));
        pass(3_600_000);
        change(1, RESUME);
        admits = true;
        assertThat(takeFor(10)).containsExactly("1@3600", "1@3610");
        assertThat(first().history().skippedCount()).isZero();
    }

    @Test
    void aMergeKeepsAScheduleAndAScheduledMessageWithOneId() {
        repeat(1, 1, EVERY_10_S);
        shards.keep(GROUP, OTHER);
        group.apply(new DefineQueueCommand(1_000, 30, 0, "q20", QueueOptions.DEFAULT));
        schedule(30, 1, 500);
        group.apply(new DefineQueueCommand(
                1_001, OTHER, 0, QueueSurvey.mergeName("q20"), QueueOptions.DEFAULT, null, "q20"));
        List.of(400, 100, 2_000).forEach(this::pass);
        assertThat(group.drain(30, SettleCommand.Outcome.ACK))
                .as("the scheduled message")
                .hasSize(1);
        pass(7_500);
        assertThat(group.drain(30, SettleCommand.Outcome.ACK))
                .as("the occurrence")
                .hasSize(1);
    }

    @Test
    void afterDowntimeTheFirstMissedOccurrenceAndThoseOfTheLastMinuteArrive() {
        repeat(1, 1, Repetition.every(Duration.ofSeconds(30)));
        pass(0);
        pass(3_605_000);
        assertThat(takeFor(5)).containsExactly("1@30", "1@3570", "1@3600");
        assertThat(first().history().skippedCount()).isEqualTo(117);
    }

    @Test
    void aFullQueueCollectsNoBacklogOfOccurrences() {
        shards.apply(new DefineQueueCommand(
                        ++controlIndex, OTHER, 0, "q20", QueueOptions.DEFAULT.with(Map.of("maxMessages", 1L)))
                .forGroup(TENANT, GROUP));
        repeat(1, 1, Repetition.every(Duration.ofSeconds(100)));
        for (int i = 0; i < 108; i++) {
            pass(10_000);
        }
        assertThat(first().history().occurrenceCount()).isEqualTo(2);
        assertThat(takeFor(25)).containsExactly("1@100", "1@200", "1@300", "1@1100");
        assertThat(first().history().skippedCount()).isEqualTo(7);
    }

    @Test
    void anOccurrenceWaitsForItsTenantsLimits() {
        repeat(1, 1, EVERY_10_S);
        admits = false;
        assertThat(takeFor(25)).isEmpty();
        admits = true;
        assertThat(takeFor(14)).containsExactly("1@10", "1@20", "1@30");
    }

    @Test
    void anOccurrenceReachesThePartitionOfItsKey() {
        outcome(putting(QUEUE, 4, Deferral.afterDelay("m", 0), EVERY_10_S));
        for (int i = 0; i < 25; i++) {
            pass(1_000);
        }
        assertThat(stored()).isEqualTo("[[], [4, 4], []]");
    }

    @Test
    void aScheduledMessageAndAScheduleCannotShareAnId() {
        repeat(1, 1, EVERY_10_S);
        schedule(OTHER, 2, 1_000);
        assertThat(List.of(schedule(OTHER, 1, 5), replace(1, 1, 5), repeat(2, 2, EVERY_10_S)))
                .containsOnly("ALREADY_EXISTS");
    }

    @Test
    void aPurgeLeavesAScheduleAndADeletionReleasesIt() {
        repeat(1, 1, EVERY_10_S);
        shards.apply(new PurgeQueueCommand(++controlIndex, OTHER, false).forGroup(TENANT, GROUP));
        assertThat(takeFor(10)).containsExactly("1@10");
        shards.apply(new DeleteQueueCommand(++controlIndex, OTHER).forGroup(TENANT, GROUP));
        pass(60_000);
        assertThat(shards.liveBytes()).isZero();
    }

    static LongStream seeds() {
        return Seeds.from(1, 3);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachOccurrenceArrivesOnceAcrossSnapshotsMovesAndLostOrRepeatedAdvances(long seed) {
        Random random = new Random(seed);
        repeat(1, 1, Repetition.every(Duration.ofSeconds(2)));
        repeat(2, 2, Repetition.every(Duration.ofSeconds(3)));
        List<String> taken = new ArrayList<>(takeFor(1));
        for (int step = 0; step < 238; step++) {
            admits = random.nextInt(6) > 0;
            shards.shards.forEach(shard -> shard.nowMs += 500);
            // An occurrence is in its outbox during the disturbance.
            advance();
            switch (random.nextInt(12)) {
                case 0 -> group.home().restart();
                case 1 -> shards.relocate(group.home());
                case 2 -> shards.move(GROUP, () -> {});
                case 3 -> {
                    shards.keep(GROUP, OTHER);
                    group.home().restart();
                    shards.undelete(GROUP, OTHER, QueueOptions.DEFAULT);
                }
                case 4 -> repeat(1, 1, Repetition.every(Duration.ofSeconds(2)));
                default -> shards.apply(advances.get(random.nextInt(advances.size())));
            }
            forward();
            taken.addAll(take());
        }
        admits = true;
        taken.addAll(takeFor(31));
        for (int number = 1; number <= 2; number++) {
            String prefix = number + "@";
            int everyS = number + 1;
            assertThat(taken.stream().filter(each -> each.startsWith(prefix)))
                    .containsExactlyElementsOf(IntStream.rangeClosed(1, 151 / everyS)
                            .mapToObj(i -> prefix + i * everyS)
                            .toList());
            change(number, CANCEL);
        }
        pass(0);
        assertThat(shards.liveBytes()).isZero();
    }
}
