package io.sluice.app.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.app.start.AdvertisedAddresses;
import io.sluice.queuegroups.api.ClusterClock;
import io.sluice.queuegroups.api.DiskWaits;
import io.sluice.tenantmanager.api.AdminTokenStatus;
import io.sluice.tenantmanager.spi.ClusterView.Load;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes of different releases read each other's reports. */
class GoldenReportTest {
    @ParameterizedTest
    @CsvSource({"1, '', '', 0.1.0", "2, f, '', 0.1.0", "5, f, 0.5.0, 0.5.0"})
    void aReportKeepsTheFieldsOfItsFormat(int format, String format0, String version, String release) throws Exception {
        JsonObject golden =
                new JsonObject(Files.readString(Path.of("src/test/resources/golden/report-" + format + ".json")));
        var replica = new NodeReport.Replica("shard-0", "m", "n2", true, 8, 9, 10, List.of("v"), List.of("l"));
        var clock = new ClusterClock.Reading(1, 2, ClusterClock.Status.UNREPORTED);
        Load load = new Load(5, 6, 7.5, Map.of("loop", 0.5));
        var report = new NodeReport(
                "n1",
                clock,
                "t",
                "h",
                "w",
                format0,
                3,
                true,
                false,
                4,
                load,
                List.of(replica),
                null,
                "",
                AdvertisedAddresses.NONE,
                version,
                AdminTokenStatus.UNKNOWN,
                null,
                DiskWaits.NONE);

        assertThat(new JsonObject(report.toJson().encode())).isEqualTo(golden);
        assertThat(NodeReport.of(golden)).isEqualTo(report);
        assertThat(report.release()).isEqualTo(release);
    }

    @ParameterizedTest
    @CsvSource({"true, CONFIRMED", "false, PROVISIONAL"})
    void aReportOfFormat7SaysWhetherItsTimeIsConfirmed(boolean confirmed, ClusterClock.Status status) throws Exception {
        JsonObject json = new JsonObject(Files.readString(Path.of("src/test/resources/golden/report-5.json")))
                .put("timeConfirmed", confirmed);

        NodeReport report = NodeReport.of(json);

        assertThat(report.clock().status()).isEqualTo(status);
        assertThat(new JsonObject(report.toJson().encode())).isEqualTo(json);
    }
}
