package io.sluice.gateway.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.metrics.MicrometerMeters;
import io.sluice.tenantmanager.spi.LinkStatus;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which links have series on a node that runs more of them than {@code metrics.maxQueueSeries}. */
class LinkSeriesChoiceTest {
    private static final int MAX_SERIES = 3;

    private final MicrometerMeters meters = new MicrometerMeters(10, MAX_SERIES);
    private final LinkStatusRegistry board = new LinkStatusRegistry(Set::of, meters);
    private long lastId;

    private void add(String reader, long stalledMs, long missedMs, long lag) {
        LinkStatus.Progress progress = new LinkStatus.Progress(lag, missedMs > 0 ? 1 : 0, missedMs, 1);
        lastId++;
        board.put(lastId, new LinkStatus(reader, "shop:g/s" + lastId, progress, stalledMs, "", List.of()));
    }

    @Test
    void theLinksOfOneTenantDoNotHideTheStallOrTheGapOfAnother() {
        for (int i = 0; i < 20; i++) {
            add("healthy" + i, 0, 0, 0);
            add("careless", 900_000 + i, 900_000 + i, 900 + i);
        }
        add("stalled", 6_000, 0, 0);
        add("missing", 0, 7_000, 0);

        assertThat(meters.scrape().lines().filter(line -> line.startsWith("sluice_link_")))
                .contains(
                        "sluice_link_stalled_seconds{source=\"shop:g/s41\",tenant=\"stalled\"} 6.0",
                        "sluice_link_last_gap_timestamp_seconds{source=\"shop:g/s42\",tenant=\"missing\"} 7.0",
                        "sluice_link_lag{source=\"shop:g/s40\",tenant=\"careless\"} 919.0")
                .noneMatch(line -> line.contains("healthy"))
                .hasSizeLessThanOrEqualTo(3 * MAX_SERIES * LinkStatus.COLUMNS.size());
    }
}
