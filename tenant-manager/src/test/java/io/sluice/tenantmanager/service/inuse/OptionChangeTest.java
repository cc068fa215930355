package io.sluice.tenantmanager.service.inuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A queue that is empty now is judged by its last hour. */
class OptionChangeTest {
    private static final long ACCEPTED = 1_000_000;

    /** @param minutes the length of the record, whose first minute ended with 5,000 messages of up to 20 minutes */
    private static OptionChange.Use use(int minutes, boolean restarted) {
        List<QueuePast.Point> points = IntStream.range(0, minutes)
                .mapToObj(i -> i == 0 && !restarted
                        ? new QueuePast.Point(60_000, 60_000, 5_000, 0, 1_200_000, 60, 0)
                        : new QueuePast.Point(60_000L * (i + 1), 60_000, 0, 0, 0, 60, 60))
                .toList();
        QueueStats stats = new QueueStats(ACCEPTED, ACCEPTED, 0, 0, 0, 1, 0, 0, 0, 0, QueueCounters.NONE);
        var report = new QueueReports.Report(new QueueDetails(stats, List.of(), null), 1, 1, false);
        return new OptionChange.Use(
                UseFinding.found("", "queue g/q", "1 consumer"),
                new QueueLoad(List.of(new QueueLoad.Partition(report, points))),
                100,
                restarted,
                null,
                false);
    }

    @ParameterizedTest
    @CsvSource({
        "ttlMs, 600000, false, HARMFUL",
        "ttlMs, 7200000, false, WARNING",
        "ttlMs, 86400000, false, HARMLESS",
        "ttlMs, 600000, true, UNKNOWN",
        "ttlMs, 86400000, true, HARMLESS",
        "maxMessages, 4000, false, HARMFUL",
        "maxMessages, 8000, false, WARNING",
        "maxMessages, 20000, false, HARMLESS",
        "maxMessages, 20000, true, UNKNOWN",
        "maxMessages, 2000000, true, HARMLESS",
        "maxBytes, 400000, false, HARMFUL",
        "maxBytes, 2000000, false, HARMLESS"
    })
    void aNewLimitIsComparedWithThePeak(String option, long value, boolean restarted, HarmVerdict.Level expected) {
        assertThat(OptionChange.between(QueueOptions.DEFAULT, QueueOptions.DEFAULT.with(Map.of(option, value))))
                .singleElement()
                .extracting(change ->
                        change.judge(use(restarted ? 2 : 60, restarted)).level())
                .isEqualTo(expected);
    }

    private static HarmVerdict.Level gravest(QueueOptions before, QueueOptions after, OptionChange.Use use) {
        return OptionChange.between(before, after).stream()
                .map(change -> change.judge(use))
                .reduce(HarmVerdict.HARMLESS, HarmVerdict::or)
                .level();
    }

    @Test
    void aModeForTheConsumersOfAFormerWorkQueueIsHarmful() {
        QueueOptions topic = QueueOptions.DEFAULT.with(
                Map.of("form", "topic", "defaultSubscription", "s", "modes", Map.of("s", "single")));

        assertThat(OptionChange.between(QueueOptions.DEFAULT, topic))
                .filteredOn(change -> change.option() == QueueOption.MODES)
                .extracting(change -> change.judge(use(60, false)).level())
                .containsExactly(HarmVerdict.Level.HARMFUL);
    }

    /** The queue has had no backlog, but more arrivals in a minute than its limit of 50. */
    @Test
    void anUnchangedLimitMovesIntoAPolicyAndBackUnlessTheQueueWasFull() {
        QueueOptions own = QueueOptions.DEFAULT.with(QueueOption.MAX_MESSAGES, 50L);
        QueueOptions fromPolicy =
                PolicySpec.of("p", "q", "all", 0, Map.of("max-length", 50)).over(QueueOptions.DEFAULT);
        assertThat(gravest(own, fromPolicy, use(2, true))).isEqualTo(HarmVerdict.Level.WARNING);
        assertThat(gravest(fromPolicy, own, use(2, true))).isEqualTo(HarmVerdict.Level.WARNING);
        assertThat(gravest(own, fromPolicy, use(60, false))).isEqualTo(HarmVerdict.Level.HARMFUL);
        assertThat(gravest(fromPolicy, own, use(60, false))).isEqualTo(HarmVerdict.Level.HARMFUL);
    }

    @ParameterizedTest
    @CsvSource({
        "bounds, all, ready, HARMLESS",
        "bounds, ready, all, HARMFUL",
        "overflow, drop-oldest, dead-letter, HARMLESS",
        "overflow, drop-oldest, reject, HARMFUL",
        "refusal, auto, copy, HARMLESS",
        "refusal, copy, message, HARMFUL",
        "maxBytesOf, messages, bodies, HARMLESS",
        "maxBytesOf, bodies, messages, HARMFUL"
    })
    void aRuleOfAFullQueueMayOnlyLoosen(String option, String from, String to, HarmVerdict.Level expected) {
        QueueOptions full = QueueOptions.DEFAULT.with(Map.of("maxBytes", 5_000L, "bounds", "ready"));
        assertThat(gravest(full.with(Map.of(option, from)), full.with(Map.of(option, to)), use(60, false)))
                .isEqualTo(expected);
    }

    /** The record shows no backlog, but 120 arrivals in one step. */
    @ParameterizedTest
    @CsvSource({"120, UNKNOWN", "121, WARNING"})
    void aQueueThatMayHaveRejectedPublishesCannotBeginToDrop(long maxMessages, HarmVerdict.Level expected) {
        QueuePast.Point minute = new QueuePast.Point(60_000, 300_000, 0, 0, 0, 120, 120);
        OptionChange.Use busy = use(1, false);
        QueueLoad load = new QueueLoad(
                List.of(new QueueLoad.Partition(busy.load().partitions().get(0).report(), List.of(minute))));
        OptionChange.Use drained = new OptionChange.Use(busy.finding(), load, 100, false, null, false);
        QueueOptions before = QueueOptions.DEFAULT.with(QueueOption.MAX_MESSAGES, maxMessages);
        assertThat(gravest(before, before.with(Map.of("overflow", "drop-oldest")), drained))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "redeliveryDelayMs, 7200000, HARMFUL",
        "redeliveryDelayMs, 7199999, WARNING",
        "ttlMs, 3600000, HARMFUL",
        "ttlMs, 3600001, WARNING"
    })
    void aFailedMessageMustOutliveItsRedeliveryDelay(String option, long value, HarmVerdict.Level expected) {
        QueueOptions before = QueueOptions.DEFAULT.with(
                Map.of("ttlMs", 7_200_000L, "redeliveryDelayMs", 3_600_000L, "maxRedeliveryDelayMs", 7_200_000L));
        assertThat(gravest(before, before.with(Map.of(option, value)), use(60, false)))
                .isEqualTo(expected);
    }

    @Test
    void orderingGetsAWarningWhenItIsSwitchedOn() {
        QueueOptions ordered = QueueOptions.DEFAULT.with(QueueOption.ORDER_BY_KEY, true);
        assertThat(gravest(QueueOptions.DEFAULT, ordered, use(60, false))).isEqualTo(HarmVerdict.Level.WARNING);
        assertThat(gravest(ordered, QueueOptions.DEFAULT, use(60, false))).isEqualTo(HarmVerdict.Level.HARMFUL);
    }

    @Test
    void aDelayMayExceedTheTtl() {
        QueueOptions before = QueueOptions.DEFAULT.with(QueueOption.TTL_MS, 5_000L);
        assertThat(gravest(before, before.with(QueueOption.DELAY_MS, 10_000L), use(60, false)))
                .isEqualTo(HarmVerdict.Level.WARNING);
    }

    @ParameterizedTest
    @CsvSource({
        "sqs.VisibilityTimeout, 300, 0, HARMFUL",
        "sqs.VisibilityTimeout, 300, 60, WARNING",
        "sqs.VisibilityTimeout, 300, 600, HARMLESS",
        // An invalid value has the effect of the default.
        "sqs.VisibilityTimeout, 300, 600000, WARNING",
        "sqs.ContentBasedDeduplication, true, True, HARMFUL",
        "sqs.ContentBasedDeduplication, false, true, HARMLESS",
        "sqs.DeduplicationScope, queue, '', HARMLESS",
        "sqs.MaximumMessageSize, '', 1024, WARNING",
        "kafka.max.message.bytes, '', 1024, HARMFUL",
        "kafka.max.message.bytes, 1100000, '', WARNING",
        "kafka.message.timestamp.before.max.ms, '', 3600, HARMFUL",
        "kafka.message.timestamp.before.max.ms, 3600, 9999999999999999999, HARMLESS",
        "kafka.segment.ms, 1000, 1, HARMLESS"
    })
    void aLabelIsJudgedByTheValueThatItsAdapterUses(String label, String from, String to, HarmVerdict.Level expected) {
        assertThat(LabelChange.between(Map.of(label, from), Map.of(label, to)).stream()
                        .map(change -> change.judge(use(60, false)))
                        .reduce(HarmVerdict.HARMLESS, HarmVerdict::or)
                        .level())
                .isEqualTo(expected);
    }
}
