package io.sluice.tenantmanager.transfer;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each group is written with the partitions of its one queue, or with 0 if it has none. */
class ManifestCheckTest {
    @ParameterizedTest
    @ValueSource(strings = {"g=1", "g=3 g~1=3 g~2=3", "g=2 g~1=2 g~2=0"})
    void takesSiblingsThatAgreeWithTheirHome(String groups) {
        assertThatCode(() -> check(groups)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "g=2",
                "g~1=2",
                "g=2 g~1=0",
                "g=0 g~1=2",
                "g=1 g~1=1",
                "g=2 g~1=3 g~2=3",
                "g=1 g~2=0",
                "g=1 g~0=1",
                "g=2 g~01=2"
            })
    void refusesAllOthers(String groups) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> check(groups))
                .withMessageMatching("wrong (partitions|group) .*");
    }

    private static void check(String text) {
        TreeMap<String, GroupRecord> groups = new TreeMap<>();
        for (String each : text.split(" ", -1)) {
            String[] fields = each.split("=", 2);
            long count = Long.parseLong(fields[1]);
            GroupRecord group = new GroupRecord(groups.size() + 1, fields[0], GroupForm.WORK, 0, true, new TreeMap<>());
            QueueOptions options = QueueOptions.DEFAULT.with(QueueOption.PARTITIONS, count);
            groups.put(
                    fields[0],
                    count == 0
                            ? group
                            : group.withQueue(
                                    new QueueRecord(100 + group.id(), "q", options, new TreeMap<>(), 1, true)));
        }
        int format = FormatFeature.PARTITIONS.since();
        TenantRecord tenant = new TenantRecord(
                1,
                Bounds.FIRST_ACCOUNT,
                "acme",
                "",
                "own",
                LimitSettings.NONE,
                1,
                false,
                Map.of(),
                groups,
                0,
                0,
                null,
                null);
        List<TenantManifest.GroupContent> contents = groups.keySet().stream()
                .map(name -> new TenantManifest.GroupContent(name, format, 0, 0, List.of()))
                .toList();
        ManifestCheck.run(
                new TenantManifest(tenant, new Plan("own", LimitSettings.NONE), ClientTrust.NONE, contents, null),
                format);
    }
}
