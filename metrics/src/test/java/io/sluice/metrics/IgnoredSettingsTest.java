package io.sluice.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.metrics.IgnoredSettings.Client;
import io.sluice.metrics.IgnoredSettings.Report;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class IgnoredSettingsTest {
    private static final SettingScope SCOPE = SettingTable.parse("AMQP", """
            [queue argument]
            effective | x-ttl, x-overflow, x-filter-own
            harmless  | x-mode
            reported  | x-overflow=spill, x-filter*
              | Use a selector.
            """).get(0);
    private static final Client APP = new Client("acme", "app", "billing", "10.0.0.1");

    private final AtomicLong clockMs = new AtomicLong(1_000_000);
    private final Events events = new Events(clockMs::get);
    private final IgnoredSettings reports = events.ignoredSettings();

    private List<String> eventTexts() {
        return events.find("acme", any -> true, 1_000).stream().map(Event::text).toList();
    }

    @Test
    void theTableDecidesWhatIsReported() {
        assertThat(SCOPE.ignored("x-ttl", 5)).isNull();
        assertThat(SCOPE.ignored("x-mode")).isNull();
        assertThat(SCOPE.ignored("x-overflow", "drop")).isNull();
        assertThat(SCOPE.ignored("x-filter-own")).isNull();
        assertThat(SCOPE.ignored("x-overflow", "spill").warning())
                .isEqualTo("The queue argument 'x-overflow=spill' has no effect. Use a selector.");
        assertThat(SCOPE.ignored("x-filter-size").remedy()).isEqualTo("Use a selector.");
        assertThat(SCOPE.ignored("x-tll", "secret").warning())
                .contains("'x-tll'", "Sluice does not know it")
                .doesNotContain("secret");
    }

    @Test
    void faultyTablesAreRejected() {
        assertThatThrownBy(() -> SettingTable.parse("AMQP", "[a]\nreported | x"))
                .hasMessageContaining("remedy");
        assertThatThrownBy(() -> SettingTable.parse("AMQP", "[a]\neffective | x\nharmless | x"))
                .hasMessageContaining("twice");
    }

    @Test
    void aSettingBecomesOneEventHoweverOftenItIsSent() {
        for (int hour = 0; hour < 3; hour++) {
            reports.report(SCOPE.ignored("x-filter"), APP, "amqp/orders");
            reports.report(SCOPE.ignored("x-filter"), APP, "amqp/mail");
            reports.report(SCOPE.ignored("x-ttl"), APP, "amqp/mail");
            clockMs.addAndGet(3_600_000);
        }

        assertThat(eventTexts())
                .singleElement()
                .asString()
                .contains("x-filter", "'billing'", "'app'", "amqp/orders", "Use a selector.");
        assertThat(reports.of("acme"))
                .extracting(report -> report.queue() + " " + report.count())
                .containsExactly("amqp/orders 3", "amqp/mail 3");
        assertThat(reports.of("other")).isEmpty();
    }

    @Test
    void generatedNamesAndQueuesTakeLimitedMemoryAndHideNoKnownSetting() {
        int sent = 5_000;
        for (int i = 0; i < sent; i++) {
            reports.report(SCOPE.ignored("x-" + i % 100 + "\u001b".repeat(500)), APP, i + "q".repeat(500));
        }
        reports.report(SCOPE.ignored("x-filter"), APP, "amqp/orders");

        List<Report> found = reports.of("acme");
        assertThat(found).hasSizeLessThanOrEqualTo(2 * (TenantReports.MAX_UNKNOWN + 2) + TenantReports.MAX_FURTHER);
        assertThat(found.stream().mapToLong(Report::count).sum()).isEqualTo(sent + 1);
        assertThat(found).extracting(Report::queue).contains("amqp/orders");
        assertThat(found).allSatisfy(report -> {
            assertThat(report.setting().name()).doesNotContain("\u001b").hasSizeLessThanOrEqualTo(128);
            assertThat(report.queue()).hasSizeLessThanOrEqualTo(128);
        });
        assertThat(eventTexts()).hasSize(TenantReports.MAX_UNKNOWN + 2);
    }

    @Test
    void reportsEndAfterTheirRetentionAndWithTheirTenant() {
        reports.report(SCOPE.ignored("x-old"), APP, "");
        clockMs.addAndGet(TenantReports.RETENTION_MS);
        reports.report(SCOPE.ignored("x-new"), APP, "");
        clockMs.addAndGet(60_000);
        assertThat(reports.of("acme"))
                .extracting(report -> report.setting().name())
                .containsExactly("x-new");

        events.forget("acme");
        assertThat(reports.of("acme")).isEmpty();
    }
}
