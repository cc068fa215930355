package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.RedriveCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.group.GroupCodec;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.history.ConsolidationRule;
import io.sluice.queuegroups.machine.move.DetachedGroup;
import io.sluice.queuegroups.machine.move.GroupCapture;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.store.Chunk;
import io.sluice.queuegroups.machine.store.DeadLetterOrigin;
import io.sluice.queuegroups.machine.store.UnreadablePageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What long histories of single messages cost, at the default thresholds. */
class PagedHistoryTest {
    private static final long QUEUE = 10;
    private static final long OTHER = 11;
    private static final int MIN_RUNS = 512;

    private final Harness h = new Harness();
    private final Random random = new Random(1);
    private final int epoch = h.openProducer(1);
    private long sequence = 1;

    private void define(int version, String form, Map<String, Object> options) {
        Map<String, Object> all = new HashMap<>(options);
        all.put("form", form);
        if (form.equals("topic")) {
            all.putIfAbsent("subscriptions", Map.of("down", "#"));
        }
        h.applyUnverified(new RaiseVersionCommand(version).forShard());
        h.queueAsLeader(QUEUE, QueueOptions.DEFAULT.with(all), 0);
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            h.nowMs += 1 + random.nextInt(200);
            h.applyUnverified(single(QUEUE, ""));
        }
    }

    private ShardCommand single(long queueId, String key) {
        Messages.Spec message = new Messages.Spec(sequence, key, 0, 0, 8 + random.nextInt(200));
        return Harness.publish(1, epoch, sequence++, false, queueId, List.of(message));
    }

    private int consolidate() {
        return new TestConsolidator(h.machine, h.log, h::applyUnverified).run(MIN_RUNS);
    }

    private Queue queue() {
        return h.machine.mutableGroups().find(GROUP).queues().find(QUEUE);
    }

    private long heapBytes() {
        return queue().heap().totalBytes();
    }

    private long pageReads() {
        return h.machine.ledgers().pages().readCount();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "work", "topic"})
    void aMillionSingleMessagesCostAtMost100KbOfHeapAndOfSnapshot(String form) {
        define(FormatVersion.NEWEST, form, Map.of());
        publish(16 * MIN_RUNS);
        consolidate();
        long heapBefore = heapBytes();
        long snapshotBefore = h.machine.capture().sizeBytes();
        int count = 128 * MIN_RUNS;
        // As for a quiet queue, whose page grows with each round.
        for (int i = 0; i < count; i += MIN_RUNS) {
            publish(MIN_RUNS);
            consolidate();
        }

        assertThat((heapBytes() - heapBefore) * 1_000_000 / count).isLessThan(70_000);
        assertThat((h.machine.capture().sizeBytes() - snapshotBefore) * 1_000_000 / count)
                .isLessThan(70_000);
        h.machine.verify();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "work", "topic"})
    void theRunsAtTheEndOfAQueueAreEncodedAlsoAtFormatFive(String form) {
        define(5, form, Map.of());
        long before = heapBytes();
        publish(MIN_RUNS - 1);

        assertThat(heapBytes() - before).isLessThan(8_000);
        publish(MIN_RUNS);
        assertThat(consolidate()).isZero();
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        assertThat(consolidate()).isPositive();
    }

    @Test
    void aBacklogThatKeepUnackedHoldsIsConsolidatedAndThenRemovedInSteps() {
        Map<String, Object> held = Map.of("keepUnacked", true, "maxAgeMs", 1_000, "subscriptions", Map.of("down", "#"));
        define(FormatVersion.NEWEST, "stream", held);
        publish(16 * MIN_RUNS);
        consolidate();
        long heapBefore = heapBytes();
        int count = 32 * MIN_RUNS;
        publish(count);
        consolidate();

        assertThat((heapBytes() - heapBefore) * 1_000_000 / count).isLessThan(70_000);
        assertThat(h.machine.nextDueMs()).isGreaterThan(h.nowMs);
        h.restart();
        long stored = h.stats(QUEUE).ready();
        assertThat(stored).isEqualTo(48 * MIN_RUNS);
        h.apply(new SeekCommand(QUEUE, "down", StartPosition.LATEST).forGroup(Harness.TENANT, GROUP));
        h.tick(1_000);
        assertThat(h.stats(QUEUE).ready()).isBetween(1L, stored - 1);
        while (h.machine.nextDueMs() <= h.nowMs) {
            h.applyUnverified(new TickCommand().forShard());
        }
        assertThat(h.machine.ledgers().liveBytes(0, Long.MAX_VALUE)).isZero();
    }

    @Test
    void prioritiesAreConsolidatedAndKeepTheirOrder() {
        define(FormatVersion.NEWEST, "work", Map.of("priority", true, "priorityRule", "strict"));
        int count = 48 * MIN_RUNS;
        for (int i = 0; i < count; i++) {
            h.nowMs++;
            Messages.Spec message = new Messages.Spec(sequence, "", 0, 0, 10, "", i % 3);
            h.applyUnverified(Harness.publish(1, epoch, sequence++, false, QUEUE, List.of(message)));
        }
        consolidate();
        assertThat(heapBytes()).isLessThan(count);

        h.restart();
        List<Long> ids = new ArrayList<>();
        h.listener = effect -> ids.addAll(effect instanceof Effect.Deliver it ? h.ids(it) : List.of());
        h.apply(h.subscribe(2, QUEUE, 9_000));
        while (h.machine.nextDueMs() <= h.nowMs) {
            h.applyUnverified(new TickCommand().forShard());
        }
        Stream<Long> highestFirst =
                Stream.of(3L, 2L).flatMap(first -> Stream.iterate(first, id -> id <= count, id -> id + 3));
        assertThat(ids).isEqualTo(highestFirst.limit(9_000).toList());
    }

    /** Fills the queue with dead letters, each with an origin of its own. */
    private void deadLetter(int count) {
        h.queueAsLeader(OTHER, QueueOptions.DEFAULT.with(Map.of("maxMessages", 1L, "overflow", "dead-letter")), QUEUE);
        for (int i = 0; i <= count; i++) {
            h.nowMs++;
            h.applyUnverified(single(OTHER, "k" + i));
        }
    }

    private static List<DeadLetterOrigin> origins(Queue queue) {
        List<DeadLetterOrigin> origins = new ArrayList<>();
        queue.forEachRun(chunk -> true, run -> origins.add(run.origin()));
        return origins;
    }

    @Test
    void deadLettersAreConsolidatedWithTheirOriginsAndCanBeRedriven() {
        define(6, "work", Map.of());
        int count = 16 * MIN_RUNS;
        deadLetter(count);
        List<DeadLetterOrigin> before = origins(queue());
        assertThat(consolidate()).isZero();

        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        consolidate();
        h.restart();
        assertThat(heapBytes()).isLessThan(count);
        assertThat(origins(queue())).hasSize(count).isEqualTo(before);

        h.queueAsLeader(OTHER, QueueOptions.DEFAULT, QUEUE);
        h.apply(new RedriveCommand(QUEUE, 0, count, 0).forGroup(Harness.TENANT, GROUP));
        while (h.machine.nextDueMs() <= h.nowMs) {
            h.tick(1);
        }
        assertThat(h.stats(OTHER).ready()).isEqualTo(count + 1);
    }

    @Test
    void eachImportGivesConsolidatedDeadLettersTheNewIdOfTheirSource() {
        define(FormatVersion.NEWEST, "work", Map.of());
        deadLetter(2 * MIN_RUNS);
        assertThat(consolidate()).isPositive();
        GroupCapture capture = h.machine.moves().capture(GROUP);
        while (capture.step()) {
            // Until it is complete.
        }
        ByteBuffer image = capture.image().slice(0, Integer.MAX_VALUE);
        image = imported(image, 170, Map.of(GROUP, 170L, QUEUE, 171L, OTHER, 172L));
        image = imported(image, 70, Map.of(170L, 70L, 171L, 71L, 172L, 72L));

        StateReader in = new StateReader(image);
        in.version(FormatVersion.NEWEST);
        ShardContext shard = new ShardContext(MachineLimits.DEFAULT);
        shard.raiseVersion(FormatVersion.NEWEST);
        shard.advanceTo(1, in.i64());
        Queue copy = GroupCodec.read(in, new Groups(shard, h.source()).createContext(1, 70))
                .queues()
                .find(71);
        assertThat(origins(copy)).hasSize(2 * MIN_RUNS).allMatch(origin -> origin.queueId() == 72);
        assertThat(copy.pageable().get(0L).chunks())
                .allMatch(chunk -> chunk.isPaged() && chunk.first().origin().queueId() == 72);
    }

    private ByteBuffer imported(ByteBuffer image, long groupId, Map<Long, Long> ids) {
        ForeignImage foreign = new ForeignImage(
                FormatVersion.NEWEST,
                image,
                groupId,
                ids,
                Long.MAX_VALUE,
                0,
                false,
                at -> h.source().message(MessageRange.indexOf(at), MessageRange.ordinalOf(at)));
        return DetachedGroup.localize(foreign).bytes();
    }

    @Test
    void aRelocationTakesALimitedNumberOfSmallMessagesAtATime() {
        define(FormatVersion.NEWEST, "work", Map.of());
        publish(17_000);
        assertThat(Harness.found(h.machine.groups().liveRuns(0, h.index, 4 << 20)))
                .hasSize(16_384);
    }

    @Test
    void aRestartAndThePlanOfAMoveReadNoPage() {
        define(FormatVersion.NEWEST, "stream", Map.of("maxAgeMs", 1L << 40));
        publish(40 * MIN_RUNS);
        consolidate();

        h.machine = h.restored();
        h.stats(QUEUE);
        h.machine.moves().copyPlan(GROUP, 0, 256 << 10);
        assertThat(pageReads()).isZero();
    }

    @Test
    void aReplicaThatCannotReadAPageStopsAndQuarantinesNothing() {
        define(FormatVersion.NEWEST, "work", Map.of());
        publish(4 * MIN_RUNS);
        consolidate();
        h.machine = h.restored();
        h.log.clear();

        assertThatThrownBy(() -> h.applyUnverified(h.subscribe(2, QUEUE, 1_000)))
                .isInstanceOf(UnreadablePageException.class)
                .hasMessageContaining("replace this replica");
        assertThat(h.machine.groups().quarantinedIndex(GROUP)).isZero();
    }

    @Test
    void youngMessagesBatchesAndMessagesThatExpireSoonAreLeftAlone() {
        define(FormatVersion.NEWEST, "stream", Map.of("maxAgeMs", 500_000L));
        h.queueAsLeader(OTHER, QueueOptions.DEFAULT, 0);
        for (int i = 0; i < MIN_RUNS; i++) {
            h.applyUnverified(single(QUEUE, ""));
            h.applyUnverified(Harness.publish(1, epoch, sequence, false, OTHER, Harness.plain(sequence, 300)));
            sequence += 300;
        }
        TestConsolidator leader = TestConsolidator.of(h);

        assertThat(leader.due(new ConsolidationRule(MIN_RUNS, 10_000, h.nowMs + 9_999, false)))
                .isEmpty();
        assertThat(leader.due(new ConsolidationRule(MIN_RUNS, 10_000, h.nowMs + 10_000, false)))
                .extracting(due -> due.id().queueId())
                .containsExactly(QUEUE);
        assertThat(leader.due(new ConsolidationRule(MIN_RUNS, 10_000, h.nowMs + 400_000, false)))
                .isEmpty();
        assertThat(leader.due(new ConsolidationRule(MIN_RUNS, 10_000, h.nowMs + 1_000, true)))
                .as("for a tenant that is short of heap")
                .hasSize(2);
    }

    @Test
    void overlappingFiltersDoNotCopyTheirMessagesInTurns() {
        define(FormatVersion.NEWEST, "topic", Map.of("subscriptions", Map.of("all", "#", "some", "a")));
        for (int i = 0; i < 8 * MIN_RUNS; i++) {
            h.applyUnverified(single(QUEUE, i % 2 == 0 ? "a" : "b"));
        }
        assertThat(consolidate()).isPositive();
        long index = h.index;

        consolidate();
        assertThat(h.index).isEqualTo(index);
        assertThat(queue().pageable().values().stream().flatMap(list -> list.chunks().stream()))
                .filteredOn(Chunk::isPaged)
                .allMatch(chunk -> chunk.extents().size() <= chunk.runs() / MIN_RUNS);
    }

    @Test
    void theSurveyCountsThePagedRunsThatAChangeToStateWouldMerge() {
        define(FormatVersion.NEWEST, "topic", Map.of("subscriptions", Map.of("first", "a", "second", "b")));
        var query = new QueueSurvey.Query(
                GROUP,
                0,
                List.of(QueueSurvey.Proposed.unchanged(QUEUE)),
                ByteBuffer.allocate(0),
                0,
                List.of(),
                QueueSurvey.Subject.INTERLEAVED);
        for (int i = 0; i < 2 * MIN_RUNS; i++) {
            h.applyUnverified(single(QUEUE, "a"));
        }
        consolidate();
        assertThat(h.machine.groups().survey(query, h.nowMs).messages()).isZero();

        for (int i = 0; i < 2 * MIN_RUNS; i++) {
            h.applyUnverified(single(QUEUE, i % 2 == 0 ? "a" : "b"));
        }
        consolidate();
        assertThat(h.machine.groups().survey(query, h.nowMs).messages()).isEqualTo(4 * MIN_RUNS);

        for (int i = 0; i < 48 * MIN_RUNS; i++) {
            h.applyUnverified(single(QUEUE, "a"));
        }
        consolidate();
        assertThat(h.machine.groups().survey(query, h.nowMs).messages()).isLessThanOrEqualTo(16 * MIN_RUNS);
    }

    @Test
    void aHistorySurvivesItsWayThroughTheFormState() {
        define(FormatVersion.NEWEST, "topic", Map.of("subscriptions", Map.of("all", "#", "some", "a")));
        for (int i = 0; i < 8 * MIN_RUNS; i++) {
            h.applyUnverified(single(QUEUE, i > 6 * MIN_RUNS && i % 2 == 0 ? "a" : "b"));
        }
        consolidate();

        define(FormatVersion.NEWEST, "state", Map.of());
        h.restart();
        assertThat(h.machine.queues().details(GROUP, QUEUE).figures()).containsEntry("refilling", 8L * MIN_RUNS);
    }

    @Test
    void aQueueIsConsolidatedAgainOnceItsFormerLanesAreEmpty() {
        define(FormatVersion.NEWEST, "work", Map.of("priority", true));
        publish(1);
        define(FormatVersion.NEWEST, "work", Map.of());
        h.apply(h.subscribe(2, QUEUE, 1));

        publish(2 * MIN_RUNS);

        assertThat(consolidate()).isPositive();
        h.machine.verify();
    }
}
