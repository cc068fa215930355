package io.sluice.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.Publisher;
import io.sluice.client.Schedule;
import io.sluice.client.SluiceClient;
import io.sluice.client.VertxClient;
import io.sluice.client.VertxPublisher;
import io.sluice.client.VertxSluice;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.Message;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.ScheduleOutcome;
import io.sluice.protocol.StartPosition;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Replaced messages and repeating schedules with the Java client, the command line and {@code apply}. */
@Timeout(120)
class SchedulesIT {
    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);
    private static final Repetition EACH_SECOND = Repetition.every(Duration.ofSeconds(1));

    @TempDir
    Path dir;

    private static BlockingQueue<Delivery> consume(SluiceClient client) {
        BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
        client.consumer("g/q", ConsumerOptions.DEFAULT, delivery -> {
            deliveries.add(delivery);
            delivery.ack();
        });
        return deliveries;
    }

    private static Schedule only(SluiceClient client) {
        return client.listSchedules("g/q", "", 10).join().schedules().get(0);
    }

    private String run(int exitCode, String words) throws Exception {
        Cli.Ended ended = new Cli(dir, node, "files", "").call(words);
        assertThat(ended.exitCode()).as(ended.err()).isEqualTo(exitCode);
        return exitCode == 0 ? ended.out() : ended.err();
    }

    @Test
    void ofSixtyConcurrentMovesAllSucceedAndOneMessageArrives(Tenant tenant) throws Exception {
        tenant.createQueue("g/q", "{\"partitions\": 2}");
        SluiceClient client = tenant.connect();
        List<Publisher> publishers = List.of(
                client.publisher("g"),
                tenant.connect().publisher("g"),
                tenant.connect().publisher("g"));
        List<CompletableFuture<ScheduleOutcome>> moves = IntStream.range(0, 60)
                .mapToObj(i ->
                        publishers.get(i % 3).replace("q", Message.of("v" + i), Deferral.afterDelay("a", 3_600_000)))
                .toList();
        assertThat(moves.stream().map(CompletableFuture::join))
                .containsOnlyOnce(ScheduleOutcome.SCHEDULED)
                .containsOnly(ScheduleOutcome.SCHEDULED, ScheduleOutcome.REPLACED);
        assertThat(client.makeDue("g/q", "a").get()).isEqualTo(ScheduleOutcome.MADE_DUE);
        assertThat(new String(consume(client).take().body(), UTF_8)).isIn("v57", "v58", "v59");
        assertThat(client.listScheduled("g/q", "", 10).get().messages()).isEmpty();
    }

    @Test
    void theVertxApiHasTheSameCalls(Tenant tenant) throws Exception {
        tenant.createQueue("g/q");
        Vertx vertx = Vertx.vertx();
        try {
            VertxClient client =
                    VertxSluice.connectAsync(vertx, tenant.options().build()).await();
            VertxPublisher<Object> publisher = client.publisher("g/q").await();
            Deferral later = Deferral.afterDelay("a", 3_600_000);
            assertThat(publisher.replace(Message.of(""), later).await()).isEqualTo(ScheduleOutcome.SCHEDULED);
            assertThat(publisher.replace(Message.of(""), later).await()).isEqualTo(ScheduleOutcome.REPLACED);
            assertThat(client.makeDue("g/q", "a").await()).isEqualTo(ScheduleOutcome.MADE_DUE);
            publisher.repeat(Message.of(""), "r", EACH_SECOND).await();
            assertThat(client.pauseSchedule("g/q", "r").await()).isEqualTo(ScheduleOutcome.PAUSED);
            assertThat(client.listSchedules("g/q", "", 5).await().schedules())
                    .allMatch(each -> each.status().paused())
                    .hasSize(1);
            assertThat(client.resumeSchedule("g/q", "r").await()).isEqualTo(ScheduleOutcome.RESUMED);
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void eachOccurrenceArrivesOnceThroughARestart(@TempDir Path data) throws Exception {
        try (TestNode own = TestNode.start(data, "--cluster-name", "repeating");
                SluiceClient client = own.connect("acme", own.onboard("acme", new JsonObject(), "g/q"))) {
            own.define("acme", "g/q", JsonObject.of("form", "stream"));
            client.publisher("g")
                    .repeat("q", Message.of("tick").withHeader("h", "v"), "clock", EACH_SECOND)
                    .get();
            long storedMs = only(client).storedMs();
            Eventually.gets(() -> only(client).status().occurrenceCount() > 0);
            own.restart();
            long restartedMs = System.currentTimeMillis();
            BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
            client.consumer("g/q", ConsumerOptions.DEFAULT.withStart(StartPosition.EARLIEST), deliveries::add);
            for (long dueMs = storedMs + 1_000; dueMs < restartedMs + 1_000; dueMs += 1_000) {
                assertThat(deliveries.take().headers())
                        .isEqualTo(Map.of(
                                "h",
                                "v",
                                "sluice-schedule",
                                "clock",
                                "sluice-due-time",
                                Instant.ofEpochMilli(dueMs).toString()));
            }
        }
    }

    @Test
    void occurrencesCountAgainstThePublishRate() throws Exception {
        var limits = JsonObject.of("publish.bytesPerSecond", JsonObject.of("rate", 1, "burst", 25_000));
        try (SluiceClient client = node.connect("slow", node.onboard("slow", limits, "g/q"))) {
            byte[] body = new byte[10_000];
            new Random(1).nextBytes(body);
            client.publisher("g")
                    .repeat("q", Message.of(body), "a", EACH_SECOND)
                    .get();
            Eventually.gets(() -> only(client).status().dueMs() < System.currentTimeMillis() - 1_500);
            assertThat(only(client).status().occurrenceCount()).isLessThanOrEqualTo(2);
            node.local().admin("PATCH", "/v1/tenants/slow", "{\"limits\":{\"publish.bytesPerSecond\":\"unlimited\"}}");
            Eventually.gets(() -> only(client).status().occurrenceCount() > 3);
        }
    }

    @Test
    void aMergeKeepsOneScheduleOfEachIdAndEnds() throws Exception {
        node.onboard("merging", new JsonObject(), "g/q");
        String put = "schedules put merging g/q --every 1h --id ";
        run(0, put + "both");
        run(0, put + "old");
        run(0, "queue delete merging g/q --yes");
        run(0, "queue put merging g/q");
        run(0, put + "both");
        run(0, "queue undelete merging g/q --merge");
        assertThat(run(0, "schedules list merging g/q"))
                .containsOnlyOnce("both")
                .contains("old");
        assertThat(run(0, "queue list merging")).doesNotContain("amq.merging");
    }

    @Test
    void anOutcomeArrivesBesideDirectPublishesAndAWrongExpressionFailsAlone(Tenant tenant) throws Exception {
        tenant.createQueue("g/q", "{\"partitions\": 4}");
        Publisher publisher = tenant.connect().publisher("g");
        for (String key : List.of("a", "b", "c", "d", "e", "f")) {
            publisher.publish("q", Message.of("").withKey(key)).get();
        }
        List<CompletableFuture<ScheduleOutcome>> outcomes = IntStream.range(0, 70)
                .mapToObj(i ->
                        publisher.repeat("q", Message.of(""), "a" + i, Repetition.cron(i + " 0 1 1 *", ZoneOffset.UTC)))
                .toList();
        assertThat(outcomes.subList(0, 60).stream().map(CompletableFuture::join))
                .containsOnly(ScheduleOutcome.SCHEDULED);
        assertThatThrownBy(outcomes.get(60)::get).hasMessageContaining("'60 0 1 1 *' is not valid");
    }

    @Test
    void whatCouldNeverWorkIsRejected(Tenant tenant) throws Exception {
        tenant.createQueue("g/q", "{\"dedupeHeader\": \"order\"}");
        Publisher publisher = tenant.connect().publisher("g");
        assertThatThrownBy(
                        publisher.repeat("q", Message.of(""), "a", Repetition.cron("0 0 30 2 *", ZoneOffset.UTC))::get)
                .hasMessageContaining("matches no date");
        assertThatThrownBy(publisher.repeat("q", Message.of(""), "a", Repetition.every(Duration.ofMillis(5)))::get)
                .hasMessageContaining("allowed are 1000 to");
        assertThatThrownBy(publisher.repeat("q", Message.of("").withHeader("order", "1"), "a", EACH_SECOND)::get)
                .hasMessageContaining("remove the header order");
    }

    @Test
    void schedulesFollowTheirFileAndTheCommands() throws Exception {
        String example = Files.readString(Path.of("..", "..", "docs", "reference", "apply.md"))
                .split("## Schedules")[1]
                .split("```(yaml)?")[1]
                .replace("tenant: shop", "tenant: files");
        Path file = dir.resolve("jobs.yaml");
        String apply = "apply --confine -f '" + file + "'";
        Files.writeString(file, example.replace("Europe/Berlin", "Berlin"));
        assertThat(run(1, apply))
                .contains("schedule daily of jobs/reports", "no time zone 'Berlin'", "nothing was changed");
        Files.writeString(file, example);
        assertThat(run(0, apply)).contains("+ files: schedule daily of jobs/reports", "schedule cache");
        run(0, "schedules pause files jobs/reports --id cache");
        run(0, "schedules put files jobs/reports --id stray --every 1h");
        assertThat(run(0, apply)).isEmpty();
        Files.writeString(file, example.replace("15m", "20m").replace("sales", "costs"));
        assertThat(run(1, apply + " --prune --safe")).contains("--allow schedule:files/jobs/reports/stray");
        assertThat(run(0, apply + " --prune"))
                .contains("every 900000 ms -> every 1200000 ms", "another message", "- files: schedule stray");
        assertThat(run(0, "schedules list files jobs/reports"))
                .contains("30 9 * * MON-FRI in Europe/Berlin", "paused")
                .doesNotContain("stray", "costs");
        assertThat(run(1, "schedules resume files jobs/reports --id stray")).contains("no repeating schedule");
        assertThat(run(0, "queue delete files jobs/reports --dry-run")).contains("2 repeating schedules");
    }
}
