package io.sluice.connect;

import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.Message;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testkit.Tenant;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Outbox and sink go on where those of a release ended: after a commit in Sluice, and before that in the database.
 * So does the mirror. {@link RealDatabasesIT} does the same for change data capture.
 */
@ExtendWith(SluiceExtension.class)
@Timeout(300)
final class ReleasedPositionsIT {
    private static final String SCENARIO = "outbox-and-sink";
    private static final String MIRROR = "mirror";
    private static final String TWO_PARTITIONS = "{\"form\": \"stream\", \"partitions\": 2}";
    private static final Pattern COPIED_TIME = Pattern.compile("(?<= )\\d{13}(?= )");

    private final String jdbc = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final String connectors = connector("out", "outbox", jdbc, "table: outbox, queue: g/sent")
            + connector("in", "sink", jdbc, "table: t, queue: g/rows, mode: insert, columns: {v: body}");
    private Rig rig;

    @BeforeEach
    void prepare(Tenant tenant) throws Exception {
        rig = Rig.of(tenant);
        tenant.createQueue("g/sent", "{\"form\": \"stream\"}");
        rig.publish("g/rows", Message.of("a").withKey("k"));
    }

    @Test
    @EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "records only when asked")
    void recordsOutboxAndSink() throws Exception {
        sql(
                jdbc,
                "CREATE TABLE t (v VARCHAR(5))",
                "CREATE TABLE outbox (id BIGINT PRIMARY KEY, message_key VARCHAR(9), body VARCHAR(9))",
                "INSERT INTO outbox (id, body) VALUES (1, 'deleted')");
        try (ConnectorSet running = rig.start(connectors)) {
            eventually(() -> assertThat(running.statuses()).allMatch(status -> status.messageCount() == 1));
            sql(
                    jdbc,
                    "ALTER TABLE sluice_positions ADD CONSTRAINT stuck CHECK (reached LIKE '1%')",
                    "INSERT INTO outbox (id, body) VALUES (2, 'sent'), (3, 'sent'), (5, 'sent')");
            rig.publish("g/rows", Message.of("too long"), Message.of("b"));
            eventually(() -> assertThat(running.statuses()).allMatch(status -> status.failureCount() > 0));
        }
        assertThat(rig.reasons()).hasSize(1);
        ReleasedPositions.record(
                SCENARIO,
                rig,
                sql(
                        jdbc,
                        "ALTER TABLE sluice_positions DROP CONSTRAINT stuck",
                        "SCRIPT SIMPLE NOPASSWORDS NOSETTINGS"));
    }

    @ParameterizedTest
    @MethodSource(ReleasedPositions.ALL)
    void repeatNoRowAndNoDeadLetterOfARelease(ReleasedPositions release) throws Exception {
        release.restoreDatabase(SCENARIO, jdbc);
        release.restoreCheckpoints(SCENARIO, rig, UnaryOperator.identity());
        rig.publish("g/rows", Message.of("too long"), Message.of("b"));
        sql(jdbc, "INSERT INTO outbox (id, body) VALUES (4, 'late'), (6, 'today')");
        Queue<String> sent = rig.watch("g/sent", Rig::body);

        try (ConnectorSet unused = rig.start(connectors)) {
            eventually(() -> assertThat(sent).contains("today"));
            eventually(() -> assertThat(sql(jdbc, "TABLE t")).contains("b"));
        }

        assertThat(sent).containsExactly("late", "today");
        assertThat(sql(jdbc, "TABLE t")).containsExactlyInAnyOrder("a", "b");
        assertThat(rig.reasons()).isEmpty();
    }

    @Test
    @EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "records only when asked")
    void recordsAMirror() throws Exception {
        fillTwoPartitions("source");
        rig.tenant().createQueue("g/orders", TWO_PARTITIONS);
        try (ConnectorSet running = startMirror()) {
            eventually(
                    () -> assertThat(running.statuses().get(0).messageCount()).isEqualTo(3));
        }
        ReleasedPositions.record(MIRROR, rig, List.of());
    }

    static List<ReleasedPositions> releasesWithAMirror() throws IOException {
        return ReleasedPositions.all().stream()
                .filter(release -> release.has(MIRROR))
                .toList();
    }

    /** A position has the time of each partition's last copied message, so it gets the times of today's source. */
    @ParameterizedTest
    @MethodSource("releasesWithAMirror")
    void theMirrorCopiesOnlyWhatFollowsThePositionOfARelease(ReleasedPositions release) throws Exception {
        fillTwoPartitions("source");
        fillTwoPartitions("g");
        Iterator<String> times = List.of(lastTime("source~0/orders"), lastTime("source~1/orders"))
                .iterator();
        release.restoreCheckpoints(
                MIRROR, rig, position -> COPIED_TIME.matcher(position).replaceAll(recorded -> times.next()));
        rig.publish("source~0/orders", Message.of("today 0"));
        rig.publish("source~1/orders", Message.of("today 1"));
        Queue<String> copies = rig.watch("g/orders", Rig::body);

        try (ConnectorSet running = startMirror()) {
            eventually(() -> assertThat(copies).as("%s", running.statuses()).contains("today 0", "today 1"));
        }

        assertThat(copies).containsExactlyInAnyOrder("a", "b", "c", "today 0", "today 1");
    }

    private void fillTwoPartitions(String group) throws IOException {
        rig.tenant().createQueue(group + "/orders", TWO_PARTITIONS);
        rig.publish(group + "~0/orders", Message.of("a"), Message.of("b").withKey("k"));
        rig.publish(group + "~1/orders", Message.of("c"));
    }

    /** The messages of a partition were published together. */
    private String lastTime(String partition) throws Exception {
        Queue<String> times = rig.watch(partition, delivery -> String.valueOf(delivery.timestampMs()));
        eventually(() -> assertThat(times).isNotEmpty());
        return times.element();
    }

    private ConnectorSet startMirror() {
        return rig.start(
                "  copy: {type: mirror, source: {url: '%s'}, group: source, targetGroup: g, streams: [orders]}\n"
                        .formatted(rig.tenant().url()));
    }
}
