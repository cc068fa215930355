package io.sluice.tenantmanager.service.inuse;

import static org.assertj.core.api.Assertions.assertThat;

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
                restarted);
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
    void aNewLimitIsComparedWithThePeak(String option, long value, boolean restarted, Judgement.Level expected) {
        assertThat(OptionChange.between(QueueOptions.DEFAULT, QueueOptions.DEFAULT.with(Map.of(option, value))))
                .singleElement()
                .extracting(change ->
                        change.judge(use(restarted ? 2 : 60, restarted)).level())
                .isEqualTo(expected);
    }
}
