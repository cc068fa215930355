package io.sluice.app.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.app.start.AdvertisedAddresses;
import io.sluice.metrics.MicrometerMeters;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.DiskWaits;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import io.sluice.tenantmanager.spi.ClusterView;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoadMeterTest {
    private static final long SECOND_NS = 1_000_000_000;

    private long nowNs;
    private final MicrometerMeters meters = new MicrometerMeters(0, 0);
    private final LoadMeter load = new LoadMeter(meters, () -> nowNs);

    @AfterEach
    void close() {
        meters.close();
    }

    @Test
    void busyIsTheShareOfTheLastPeriod() {
        meters.timer("shard.busy", "", "shard", "1").record(SECOND_NS);
        nowNs += 4 * SECOND_NS;
        assertThat(load.read().busy()).containsEntry("shard-1", 0.25);
        assertThat(load.read().busy()).as("for a second reader").containsEntry("shard-1", 0.25);
        nowNs += 4 * SECOND_NS;
        assertThat(load.read().busy()).containsEntry("shard-1", 0.0);
    }

    @Test
    void theSlowestLogThatWasWrittenCounts() {
        var unused = meters.timer("log.append", "", "log", "control");
        meters.timer("log.append", "", "log", "shard-0").record(1_000_000, 98);
        meters.timer("log.append", "", "log", "shard-0").record(20_000_000, 2);
        meters.timer("log.append", "", "log", "shard-1").record(5_000_000);
        nowNs += 4 * SECOND_NS;
        assertThat(load.read().appendP99Ms()).isBetween(18.0, 22.0);
    }

    @Test
    void otherNodesReadTheSameLoad() {
        meters.timer("shard.busy", "", "shard", "1").record(SECOND_NS);
        nowNs += 4 * SECOND_NS;
        NodeReport report = new NodeReport(
                "n1",
                new ClusterClock.Reading(1, 1, ClusterClock.Status.UNREPORTED),
                "",
                "",
                "",
                "h:1",
                -1,
                false,
                true,
                2,
                load.read(),
                List.of(),
                null,
                "",
                new AdvertisedAddresses("h:2", "h:3"),
                "0.5.0",
                new AdminTokenStatus(List.of(new AdminTokenStatus.Token("ab", 1, 2)), "the file is empty"),
                new ClusterView.Certificate("cd", 3, 2, 1, true),
                new DiskWaits(1.5, 0.25, List.of(0, 3)));
        assertThat(NodeReport.of(new JsonObject(report.toJson().encode()))).isEqualTo(report);
        assertThat(NodeReport.of(new JsonObject().putNull("load")).load()).isNull();
    }
}
