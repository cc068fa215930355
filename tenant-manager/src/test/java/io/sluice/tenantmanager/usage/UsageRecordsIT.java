package io.sluice.tenantmanager.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.config.HeapAccount;
import io.sluice.config.LogSettings;
import io.sluice.log.LogNodes;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogNodeOptions;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.ForgetUsageCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.RecordUsage;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.CountingMeters;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.DataShards;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hours and months pass over a real control log. */
@VertxTest
class UsageRecordsIT {
    private static final long FIRST = Instant.parse("2030-01-31T22:00:00Z").toEpochMilli() / UsagePage.HOUR_MS;

    @TempDir
    Path folder;

    /** What shard 0 has. */
    private final List<UsagePage.Row> counted = new CopyOnWriteArrayList<>();

    private volatile long storedBytes;
    private volatile boolean silent;
    private volatile long nowMs = FIRST * UsagePage.HOUR_MS;
    private Vertx vertx;
    private LogNode logs;
    private ControlService control;
    private UsageRecords records;
    private UsageCollector collector;

    @BeforeEach
    void start(Vertx shared) throws Exception {
        vertx = shared;
        LogSettings settings =
                new LogSettings(1, 256 << 10, 1, 128 << 10, 4 << 10, 2, 64 << 10, 1L << 30, 30, 1 << 20, 0);
        logs = LogNodes.start(
                LogNodeOptions.of("n1", "test", "127.0.0.1", 0, folder, settings),
                new CountingMeters(),
                (log, cause) -> {
                    throw new AssertionError(cause);
                });
        TenantManagerEnvironment usual = AdminServer.environment(logs, vertx);
        ClusterView clock = fake(ClusterView.class, (method, arguments) -> nowMs);
        control = ControlService.open(new TenantManagerEnvironment(
                logs,
                vertx,
                usual.shards(),
                clock,
                usual.meters(),
                usual.tokens(),
                usual.keys(),
                HeapAccount.unlimited()));
        Eventually.holds("a leader", () -> control.log().isLeader());
        propose(new NodeCommand.EnterNode(
                "n1", 3, List.of("n1"), 1, 1, usual.keys().ids(), false));
        records = new UsageRecords(control, fake(DataShards.class, this::answer));
        collector = records.collector();
    }

    @AfterEach
    void stop() {
        records.close();
        control.close();
        logs.close();
    }

    private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.apply(method.getName(), arguments)));
    }

    private Object answer(String method, Object[] arguments) {
        if (method.equals("count")) {
            return 1;
        } else if (silent) {
            return Future.failedFuture("no leader");
        } else if (method.equals("ask") && arguments[2] instanceof UsagePage.Query query) {
            Stream<UsagePage.Row> rows = query.stored()
                    ? Stream.of(new UsagePage.Row(query.hour(), 1, 1, "t1/g/q1", UsagePage.Counts.NONE, storedBytes))
                            .filter(row -> row.storedBytes() > 0)
                    : counted.stream().filter(row -> query.hour() <= row.hour() && row.hour() < query.endHour());
            return Future.succeededFuture(
                    new UsagePage(1, arguments[0].equals(0) ? rows.toList() : List.of(), false, query));
        }
        ForgetUsageCommand forget = ForgetUsageCommand.read(new PayloadReader((ShardCommand) arguments[1]));
        assertThat(forget.eventCount())
                .isEqualTo(counted.stream()
                        .filter(row -> row.hour() == forget.hour())
                        .mapToLong(row -> 3 * row.counts().published())
                        .sum());
        counted.removeIf(row -> row.hour() == forget.hour());
        return Future.succeededFuture(Optional.empty());
    }

    private void propose(ControlCommand command) throws Exception {
        control.propose(command, "test", "").await(60, TimeUnit.SECONDS);
    }

    private void count(long hour, int tenants, long messages) {
        var counts = new UsagePage.Counts(messages, messages * 1_000, messages, messages * 1_000, messages);
        counted.addAll(IntStream.rangeClosed(1, tenants)
                .mapToObj(i -> new UsagePage.Row(FIRST + hour, i, i, "t" + i + "/g/q" + i, counts, 0))
                .toList());
    }

    private void stepAt(long hour, int... minutes) {
        for (int minute : minutes) {
            nowMs = (FIRST + hour) * UsagePage.HOUR_MS + minute * 60_000L;
            collector.step();
        }
    }

    private UsageReport report(long tenantId, long fromHour, UsageQuery.Span step) throws Exception {
        return records.report(new UsageQuery(tenantId, "", fromHour, Long.MAX_VALUE, step, false), true)
                .await(60, TimeUnit.SECONDS);
    }

    private List<Long> byMonth(long tenantId, UsageStatistic figure) throws Exception {
        return report(tenantId, 0, UsageQuery.Span.MONTH).records().stream()
                .map(sum -> sum.values()[figure.ordinal()])
                .toList();
    }

    /** The second snapshot frees what the first one found dead. */
    private void freeSegments() throws Exception {
        for (int i = 0; i < 2; i++) {
            propose(new RecordUsage(0, 0, 0, "", 0));
            control.log().snapshot().toCompletableFuture().get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void countsOnceWhereverTheCollectorIsInterrupted() throws Exception {
        count(0, 1, 5);
        storedBytes = 70;
        stepAt(1, 0);
        assertThat(byMonth(1, UsageStatistic.PUBLISHED)).containsExactly(5L);
        stop();
        start(vertx);
        // An entry of the past hour was committed late.
        counted.clear();
        count(0, 1, 6);
        storedBytes = 90;
        silent = true;
        stepAt(1, 3);
        assertThatThrownBy(() -> byMonth(1, UsageStatistic.PUBLISHED)).hasMessageContaining("incomplete");
        silent = false;
        stepAt(1, 4, 10);
        assertThat(counted).isEmpty();
        stepAt(2, 0);
        assertThat(byMonth(1, UsageStatistic.PUBLISHED)).containsExactly(6L, 0L);
        assertThat(byMonth(1, UsageStatistic.STORED_BYTES)).containsExactly(90L, 90L);
        assertThat(byMonth(1, UsageStatistic.STORED_BYTE_HOURS)).containsExactly(160L, 0L);

        storedBytes = 0;
        long index = control.state().lastIndex();
        stepAt(3, 0, 5, 10, 60, 120);
        assertThat(control.state().lastIndex()).as("while idle").isEqualTo(index);
    }

    @Test
    void keepsThirteenMonthsInSegmentsAndThenFreesThem() throws Exception {
        for (int hour = 0; hour < 12; hour++) {
            count(hour, 2_000, 100);
            stepAt(hour + 1, 0, 10);
        }
        freeSegments();
        stop();
        start(vertx);
        assertThat(counted).isEmpty();
        assertThat(byMonth(1_777, UsageStatistic.PUBLISHED)).containsExactly(200L, 1_000L);
        UsageReport page = report(0, FIRST, UsageQuery.Span.HOUR);
        assertThat(page.records()).hasSize(UsageReport.PAGE_RECORDS);
        assertThat(report(0, page.nextHour(), UsageQuery.Span.HOUR).records()).hasSize(4_000);

        long lastOfFebruary = (365 + 28) * 24 + 1;
        stepAt(lastOfFebruary, 59);
        assertThat(byMonth(1, UsageStatistic.PUBLISHED)).containsExactly(200L, 1_000L);
        stepAt(lastOfFebruary, 60);
        assertThat(byMonth(1, UsageStatistic.PUBLISHED)).containsExactly(1_000L);
        int segments = control.log().status().segmentCount();
        stepAt(lastOfFebruary + 32 * 24, 0);
        freeSegments();
        assertThat(control.log().status().segmentCount()).isLessThan(segments);
    }

    @Test
    void movesRecordsOutOfSparseSegments() throws Exception {
        count(0, 1, 5);
        stepAt(1, 0, 10);
        long block = control.state().lastIndex();
        for (int i = 0; i < 8; i++) {
            propose(new RecordUsage(0, 0, 0, "A".repeat(100_000), 0));
        }
        freeSegments();
        stepAt(1, 15);
        assertThat(control.state().usage().liveBytes(0, block)).isZero();
        freeSegments();
        assertThat(byMonth(1, UsageStatistic.PUBLISHED)).containsExactly(5L);
    }
}
