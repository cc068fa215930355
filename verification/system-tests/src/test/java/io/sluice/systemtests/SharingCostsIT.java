package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The reader pays for a link, and the owner pays nothing. Each test has its own node, which nothing else uses. */
@Timeout(180)
class SharingCostsIT {
    private static final String STREAM = "orders/events";
    private static final String INBOX = "inbox/orders";
    private static final int READER_COUNT = 50;
    private static final int MESSAGE_COUNT = 500;
    /** Longer than a link waits before it stores a cursor without messages. */
    private static final int IDLE_SECONDS = 6;

    @RegisterExtension
    final EmbeddedNodes sluice = new EmbeddedNodes(1, "--log-shards", "2");

    private Team shop;

    @BeforeEach
    void createOwner() {
        shop = Team.create(sluice.cluster(), "shop").define(STREAM, "'form':'stream'");
    }

    private void publish() {
        shop.publish(
                STREAM,
                IntStream.range(0, MESSAGE_COUNT)
                        .mapToObj(n -> Message.of("order " + n))
                        .toList());
    }

    private Team reader(String options) {
        Team reader = Team.create(sluice.cluster(), "reader").define(INBOX, options);
        shop.offer(STREAM, reader, "'history':true").ok();
        reader.accept(shop, STREAM, INBOX).ok();
        return reader;
    }

    private static long copied(Team reader) {
        return TestNode.held(reader.asOperator("GET", Team.path(INBOX), ""));
    }

    private static void awaitCopied(Team reader, int count) {
        Eventually.holds(() -> copied(reader) == count, () -> copied(reader) + " are copied: " + reader.link());
    }

    private static JsonObject usage(Team team) {
        return team.asOperator("GET", "/usage", "").getJsonObject("usage");
    }

    private static JsonObject usageRecord(Team team) {
        return team.asOperator("GET", "/usage-records?from=2020-01", "")
                .getJsonArray("records")
                .getJsonObject(0);
    }

    private List<String> metrics(String pattern) throws IOException {
        return shop.node()
                .admin("GET", "/metrics", "")
                .lines()
                .filter(line -> line.matches(pattern))
                .toList();
    }

    /** Omits the fields that time or the owner's own requests change. */
    private List<JsonObject> ownersCosts() {
        JsonObject usage = usage(shop);
        usage.getMap().keySet().removeIf(limit -> limit.startsWith("publish.") || limit.startsWith("operations."));
        JsonObject record = usageRecord(shop);
        record.getMap().keySet().removeIf(field -> field.equals("connections") || field.endsWith("Hours"));
        return List.of(usage, record);
    }

    @Test
    void fiftyStalledOrReplayingReadersCostTheOwnerNothing() throws Exception {
        // One replay would use up these limits, if it counted for the owner.
        shop.asOperator("PATCH", "", "{'limits':{'connections':2,'deliver.messagesPerSecond':{'rate':1,'burst':9}}}");
        publish();
        long storedBytes = usageRecord(shop).getLong("storedBytes");
        Eventually.succeeds(() ->
                assertThat(List.of(used("storageBytes"), used("connections"))).containsExactly(storedBytes, 0L));
        List<JsonObject> before = ownersCosts();

        List<Team> readers = IntStream.range(0, READER_COUNT)
                .mapToObj(n -> reader(n % 2 == 0 ? "'maxMessages':1,'overflow':'reject'" : ""))
                .toList();
        for (int n = 0; n < READER_COUNT; n += 2) {
            readers.get(n).awaitLink("'state':'stalled'");
            awaitCopied(readers.get(n + 1), MESSAGE_COUNT);
        }

        assertThat(ownersCosts()).isEqualTo(before);
        assertThat(usageRecord(readers.get(1)).getLong("published")).isEqualTo(MESSAGE_COUNT);
        publish();
        awaitCopied(readers.get(1), 2 * MESSAGE_COUNT);
        assertThat(metrics("sluice_(refused|rejected|throttled_ms|delivered)_total.*\"" + shop.name() + "\".*"))
                .isNotEmpty()
                .allMatch(line -> line.matches(".* 0(\\.0)?"));
    }

    private long used(String quota) {
        return usage(shop).getJsonObject(quota).getLong("used");
    }

    @Test
    void theReadersRatesApplyButNotItsRulesForAQueueWithTheSourcesName() {
        Team reader = reader("").define(STREAM, "'form':'stream'");
        String rule = "{'scope':'%s','limit':'deliver.messagesPerSecond','value':{'rate':1,'burst':1}}";
        String rules = rule.formatted("queue:" + STREAM) + "," + rule.formatted("group:orders");
        reader.asOperator("PATCH", "/limit-rules", "{'limitRules':[" + rules + "]}");
        int count = 0;
        for (int round = 0; round < 3; round++) {
            publish();
            count += MESSAGE_COUNT;
            awaitCopied(reader, count);
        }

        for (String rate : List.of("deliver.messagesPerSecond", "publish.messagesPerSecond")) {
            reader.asOperator("PATCH", "", "{'limits':{'" + rate + "':{'rate':1,'burst':1}}}");
            publish();
            Eventually.holds(
                    () -> usage(reader).getJsonObject(rate).getLong("tokensLeft") <= 0,
                    () -> "the link does not use " + rate);
            publish();
            count += 2 * MESSAGE_COUNT;
            assertThat(copied(reader)).as(rate).isLessThan(count);
            reader.asOperator("PATCH", "", "{'limits':{'" + rate + "':'unlimited'}}");
            awaitCopied(reader, count);
        }
    }

    @Test
    void anIdleLinkWritesNothingToAnyLog() throws Exception {
        publish();
        Team reader = reader("");
        awaitCopied(reader, MESSAGE_COUNT);
        // The ends of the publisher and of the link's producer may still be on their way into a log.
        Eventually.succeeds(() -> {
            List<String> before = metrics("sluice_log_last_index.*");
            Instant end = Instant.now().plusSeconds(IDLE_SECONDS);
            Eventually.succeeds(
                    () -> assertThat(reader.link().getInstant("lastLook")).isAfter(end));
            return assertThat(metrics("sluice_log_last_index.*"))
                    .hasSizeGreaterThan(2)
                    .isEqualTo(before);
        });
    }
}
