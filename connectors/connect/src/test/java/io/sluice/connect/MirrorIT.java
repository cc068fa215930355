package io.sluice.connect;

import static io.sluice.connect.Rig.awaitStatus;
import static io.sluice.connect.Rig.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.protocol.Message;
import io.sluice.protocol.OriginSection;
import io.sluice.testkit.SluiceExtension;
import io.sluice.testsupport.Sleep;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A mirror between two real nodes, with the default plan at both. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
final class MirrorIT extends MirrorLossCases {
    @RegisterExtension
    static final SluiceExtension FIRST = SluiceExtension.nodes(1, "--kafka-port=0", "--log-shards", "2");

    @RegisterExtension
    static final SluiceExtension SECOND = SluiceExtension.nodes(1, "--kafka-port=0", "--log-shards", "2");

    @RegisterExtension
    static final SluiceExtension OLDER = SluiceExtension.nodes(1, "--cluster-hold-format-version", "6");

    private static final int LATE = Order.DEFAULT + 1;

    /** Compaction spares messages for 10 s, in which the other tests run. */
    @BeforeAll
    static void leaveTwoMirrorsBehindCompaction(@TempDir Path shared) throws Exception {
        for (String tenant : List.of("compacted", "compacted-restored")) {
            MirrorSite source = MirrorSite.create(FIRST.cluster(), tenant, shared);
            MirrorSite target = MirrorSite.create(SECOND.cluster(), tenant, shared);
            source.stream("orders", ", \"compact\": true, \"tombstoneMs\": 1000");
            source.publish("orders", "a1");
            source.backUp();
            source.publish("orders", "b1", "c1");
            try (ConnectorSet unused = target.mirror(source, ORDERS)) {
                target.awaitBodies("orders", "a1", "b1", "c1");
            }
            // So that the copy shows all that was written to it.
            target.stream("orders", ", \"compact\": false, \"maxMessages\": 100");
            if (tenant.endsWith("restored")) {
                source.restore();
                source.publish("orders", "x1");
            }
            source.publish("orders", "c2", "c3", "c4");
        }
    }

    MirrorIT() {
        super(FIRST, SECOND);
    }

    private static List<Message> numbered(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(n -> Message.of("m" + n).withKey("k" + n % 17).withHeader("n", "" + n))
                .toList();
    }

    private void assertEqualPartitions(String queue, int count) throws Exception {
        assertThat(second.read(queue, count).stream()
                        .collect(Collectors.groupingBy(
                                Delivery::partition,
                                Collectors.mapping(
                                        copy -> List.of(copy.key(), Rig.body(copy), copy.headers()),
                                        Collectors.toList()))))
                .isEqualTo(first.read(queue, count).stream()
                        .collect(Collectors.groupingBy(
                                Delivery::partition,
                                Collectors.mapping(
                                        each -> List.of(
                                                each.key(),
                                                Rig.body(each),
                                                each.toMessage()
                                                        .withHeader("sluice-source-offset", "" + each.offset())
                                                        .withHeader("sluice-source-time", "" + each.timestampMs())
                                                        .headers()),
                                        Collectors.toList()))));
    }

    /** Returns a message of Pulsar whose schema has the version 0x40, 0 … 0, {@code number}. */
    private static Message withSchema(int number) {
        byte[] metadata = {0x0A, 1, 'p', 0x10, 5, (byte) 0x82, 1, 8, 0x40, 0, 0, 0, 0, 0, 0, (byte) number};
        return Message.of("m" + number).withOrigin(new OriginSection(OriginSection.PULSAR, metadata));
    }

    @Test
    void copiesPulsarsSchemasBeforeTheirMessages() throws Exception {
        first.stream("orders", ", \"labels\": {\"pulsar.schemaVersions\": \"4000000000000001\"}");
        first.publish("orders", List.of(withSchema(9)));
        try (ConnectorSet unused = second.mirror(first, ORDERS)) {
            second.awaitBodies("orders", "m9");
            first.admin("PUT", "/groups/shop/queues/pulsar.schemas", "{\"form\": \"state\"}");
            first.publish(
                    "pulsar.schemas",
                    Stream.of("orders.4000000000000001", "orders.latest", "4000000000000002")
                            .map(key -> Message.of("schema").withKey(key))
                            .toList());
            first.publish("orders", List.of(withSchema(1), withSchema(2)));

            second.awaitBodies("orders", "m9", "m1", "m2");
        }
        assertThat(second.admin("GET", "/groups/shop/queues/pulsar.schemas/messages", "")
                        .path("messages"))
                .hasSize(2);
        assertThat(second.queue("orders").path("labels")).isEmpty();
    }

    @Test
    void copiesPulsarsSchemasOnlyOnceTheTargetRunsFormat7() throws Exception {
        MirrorSite older = MirrorSite.create(OLDER.cluster(), first.tenant(), first.directory());
        first.stream("orders", "");
        first.admin("PUT", "/groups/shop/queues/pulsar.schemas", "{\"form\": \"state\"}");
        first.publish("pulsar.schemas", List.of(Message.of("schema").withKey("4000000000000001")));
        first.publish("orders", List.of(withSchema(1)));
        try (ConnectorSet unused = older.mirror(first, ORDERS)) {
            older.awaitBodies("orders", "m1");
            assertThat(older.admin("GET", "/queues", "").toString()).doesNotContain("pulsar.schemas");

            OLDER.cluster().node(0).admin("POST", "/v1/version/raise", "");

            eventually(() -> assertThat(older.admin("GET", "/queues", "").path("queues"))
                    .anyMatch(each -> each.path("queue").asText().equals("shop/pulsar.schemas")
                            && each.path("depth").asInt() == 1));
        }
    }

    @Test
    void copiesStreamsThatMatchNowOrLaterAndThenWritesNothing() throws Exception {
        first.stream("audit-secret", "");
        try (ConnectorSet mirror = second.mirror(first, "streams: ['audit-*', 'pos*'], exclude: '*secret'")) {
            awaitStatus(mirror, "m: active");
            assertThat(mirror.statuses().get(0).summary()).contains("no stream at the source matches");
            first.stream("audit-1", ", \"partitions\": 3, \"orderByKey\": true, \"maxAgeMs\": 900000");
            first.publish("audit-1", numbered(0, 100));
            assertEqualPartitions("audit-1", 100);
            assertThat(second.queue("audit-1").path("maxAgeMs").asInt()).isEqualTo(900_000);
            assertThat(second.admin("GET", "/queues", "").path("queues")).hasSize(2);
            eventually(() -> assertThat(metrics(mirror))
                    .contains(
                            "messages_total{connector=\"m\"} 100",
                            "lag_seconds{connector=\"m\"} 0",
                            "stream_lag_messages{connector=\"m\",stream=\"shop/audit-1\"} 0"));
            long commits = second.queue("positions").path("in").asLong();
            assertThat(mirror.statuses().get(0).warningCount()).isZero();
            Sleep.ms(300, "the mirror checks both ends three times");
            assertThat(second.queue("positions").path("in").asLong())
                    .isPositive()
                    .isEqualTo(commits);
            first.sluice("queue", "delete", "acme", "shop/audit-1", "--yes");
            eventually(() -> assertThat(mirror.statuses().get(0).summary())
                    .contains("active", "audit-1 was deleted at the source"));
        }
    }

    @Test
    void startsMoreStreamsThanANodeTakesRequestsAtATime() throws Exception {
        for (int number = 0; number < 24; number++) {
            first.stream("s" + number, "");
        }
        try (ConnectorSet mirror = second.mirror(first, "streams: 's*'")) {
            awaitStatus(mirror, "m: active");
            assertThat(mirror.statuses().get(0).streams()).hasSize(24);
            assertThat(mirror.statuses().get(0).failureCount()).isZero();
        }
    }

    @Test
    void aKeyKeepsItsOrderWhenTheSourceGainsPartitions() throws Exception {
        first.publish("orders", numbered(0, 1));
        copy(ORDERS, "m0");
        first.publish("orders", numbered(1, 120));
        first.stream("orders", ", \"partitions\": 4");
        first.publish("orders", numbered(120, 160));
        try (ConnectorSet unused = second.mirror(first, ORDERS)) {
            assertEqualPartitions("orders", 160);
        }
        List<Delivery> copies = second.read("orders", 160);
        long lastEarlierMs = copies.stream()
                .filter(each -> Rig.body(each).equals("m119"))
                .findFirst()
                .orElseThrow()
                .timestampMs();
        assertThat(copies)
                .filteredOn(each -> each.partition() > 0)
                .isNotEmpty()
                .allMatch(each -> each.timestampMs() > lastEarlierMs);
    }

    @Test
    void copiesPartitionsWhoseFirstMessagesExceedItsMemoryTogether() throws Exception {
        first.stream("orders", ", \"partitions\": 24");
        try (SluiceClient client = SluiceClient.connect(first.url())) {
            for (int partition = 0; partition < 24; partition++) {
                client.transaction()
                        .publish("shop~" + partition + "/orders", Message.of(new byte[1_000_000]))
                        .commit()
                        .join();
            }
        }
        // All deliveries arrive while the first batches wait.
        second.sluice("limits", "set", "acme", "publish.bytesPerSecond=1MB");
        try (ConnectorSet mirror = second.mirror(first, ORDERS)) {
            eventually(() ->
                    assertThat(first.queue("orders").path("unacked").asInt()).isGreaterThan(17));
            second.sluice("limits", "set", "acme", "publish.bytesPerSecond=100MB");
            assertThat(second.read("orders", 24)).map(Delivery::partition).doesNotHaveDuplicates();
            assertThat(mirror.statuses().get(0).failureCount()).isZero();
        }
    }

    @Test
    void keepsKafkasRecordsAndLeavesOutOpenAndAbortedTransactions() throws Exception {
        ProducerRecord<byte[], byte[]> tombstone =
                new ProducerRecord<>("orders", 0, 1_234L, new byte[] {-1, 0}, (byte[]) null);
        IntStream.range(0, 70).forEach(n -> tombstone.headers().add("h" + n, new byte[] {'v'}));
        try (ConnectorSet mirror = second.mirror(first, ORDERS);
                KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                        first.kafka(Map.of("transactional.id", "t")),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            awaitStatus(mirror, "m: active");
            producer.initTransactions();
            for (boolean commit : new boolean[] {false, true, false, true, false}) {
                producer.beginTransaction();
                producer.send(commit ? tombstone : new ProducerRecord<>("orders", new byte[] {1}))
                        .get();
                if (commit) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
            // Once the mirror has passed the aborted end, its removal is no loss.
            second.awaitBodyWith("positions", ",6 4 ");
            first.admin("POST", "/groups/shop/queues/orders/purge", "");
            first.publish("orders", "after");
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", new byte[] {2})).get();
            second.awaitBodies("orders", "", "", "after");
            assertThat(mirror.statuses().get(0).failureCount()).isZero();
        }
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                second.kafka(Map.of("auto.offset.reset", "earliest")),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            ConsumerRecord<byte[], byte[]> copy =
                    consumer.poll(Duration.ofSeconds(60)).iterator().next();
            assertThat(copy.key()).isEqualTo(tombstone.key());
            assertThat(copy.value()).isNull();
            assertThat(copy.timestamp()).isEqualTo(1_234);
            assertThat(copy.headers()).containsExactlyElementsOf(tombstone.headers());
        }
    }

    @Test
    void aRestoredTargetGetsTheMissingMessagesAgain() throws Exception {
        first.publish("orders", "a");
        try (ConnectorSet unused = second.mirror(first, ORDERS)) {
            second.awaitBodies("orders", "a");
            second.backUp();
            first.publish("orders", "b");
            second.awaitBodies("orders", "a", "b");
            second.restore();
            first.publish("orders", "c");
            second.awaitBodies("orders", "a", "b", "c");
        }
    }

    @Test
    void namesTheRemedyForATargetThatDoesNotFit() throws Exception {
        second.stream("orders", ", \"partitions\": 2");
        Map<String, String> causes = Map.of(
                "orders",
                "more partitions than the source",
                "work",
                "is not a stream",
                "deduped",
                "dedupeHeader=none",
                "used",
                "did not write",
                "missing",
                "no such stream");
        for (String name : List.of("work", "deduped", "used", "new")) {
            first.stream(name, "");
        }
        second.admin("PUT", "/groups/shop/queues/work", "{}");
        second.stream("deduped", ", \"dedupeHeader\": \"id\"");
        second.stream("used", "");
        second.publish("used", "own");
        String key = MirrorSite.SECRET + "plain";
        second.admin(
                "POST",
                "/keys",
                "{\"name\": \"plain\", \"secret\": \"" + key
                        + "\", \"permissions\": [\"publish:*/*\", \"consume:*/*\"]}");
        String file = second.mirrorFile(first.url(), "streams: ['*', missing]").replace(second.key(), key);
        try (ConnectorSet mirror = ConnectorSet.parse(file, Map.of()).start()) {
            ConnectorStatus status = mirror.statuses().get(0);
            awaitStop(mirror, "run `sluice queue put shop/new --set form=stream --set partitions=1`");
            eventually(() -> assertThat(causes)
                    .allSatisfy((name, cause) -> assertThat(
                                    status.streams().get("shop/" + name).reason())
                            .contains(cause)));
            assertThat(mirror.check().get("m")).contains("shop/deduped", "dedupeHeader=none");
            assertThat(status.summary()).doesNotContain(MirrorSite.SECRET);
        }
    }

    @Test
    void aLoopOfMirrorsReturnsNoMessage() throws Exception {
        second.stream("orders", "");
        try (ConnectorSet there = second.mirror(first, ORDERS);
                ConnectorSet back = ConnectorSet.parse(
                                first.mirrorFile(second.url(), ORDERS).replace("pollMs: 100", "pollMs: 60000"),
                                Map.of())
                        .start()) {
            awaitStatus(there, "m: active");
            awaitStatus(back, "m: active");
            first.publish("orders", "a");
            awaitStop(back, "mirrors form a loop");
            first.awaitBodies("orders", "a");
            second.awaitBodies("orders", "a");
        }
    }

    @Test
    void waitsAtATargetThatIsFullOrThrottlesAndStopsAtALargeMessage() throws Exception {
        second.sluice("limits", "set", "acme", "messageBytes=1000", "overRate=reject", "publish.messagesPerSecond=20");
        String fitting = "f".repeat(980);
        first.publish("orders", "a", fitting, "l".repeat(2_000), "b");
        String accept = stop(first, second, ORDERS, "the message at offset 3 of partition 0 is too large");
        try (ConnectorSet mirror = second.mirror(first, ORDERS + accept)) {
            second.awaitBodies("orders", "a", fitting, "b");
            assertThat(compare(ORDERS)).endsWith("caught up");
            second.sluice("limits", "set", "acme", "storageBytes=1000");
            eventually(() -> {
                first.publish("orders", "c");
                return assertThat(mirror.statuses().get(0).summary()).contains("is stopped", "storageBytes");
            });
            second.sluice("limits", "set", "acme", "storageBytes=1GB");
            second.read("orders", first.queue("orders").path("depth").asInt() - 1);
            awaitStatus(mirror, "m: active");
        }
    }

    @Test
    void aPlannedMoveLosesAndRepeatsNothing() throws Exception {
        first.sluice("queue", "put", "acme", "shop/orders", "--subscription", "billing=#");
        try (MirrorRunbook runbook = new MirrorRunbook(first, second)) {
            first.publish("orders", "a", "b");
            assertThat(bill(first, 2)).containsExactly("a", "b");
            assertThat(runbook.run("operations/second-site.md", "A planned move", ""))
                    .contains("from-first: shop/orders: caught up");
        }
        second.publish("orders", "c");
        assertThat(bill(second, 1)).containsExactly("c");
    }

    @Test
    void aMoveAfterALossRepeatsFromTheChosenTimeAndLacksOnlyTheLag() throws Exception {
        try (MirrorRunbook runbook = new MirrorRunbook(first, second)) {
            first.publish("orders", "a");
            second.awaitBodies("orders", "a");
            first.publish("orders", "b", "c");
            String time = second.read("orders", 3).get(1).headers().get("sluice-source-time");
            runbook.close();
            first.publish("orders", "lost");
            assertThat(runbook.isCaughtUp()).isFalse();
            runbook.run(
                    "operations/second-site.md",
                    "The first site is lost",
                    Instant.ofEpochMilli(Long.parseLong(time)).toString());
        }
        second.publish("orders", "d");
        assertThat(bill(second, 3)).containsExactly("b", "c", "d");
    }

    private static List<String> bill(MirrorSite site, int count) throws Exception {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        try (SluiceClient client = SluiceClient.connect(site.url())) {
            client.consumer(
                    "shop/orders",
                    ConsumerOptions.DEFAULT.withSubscription("billing").withAutoAck(true),
                    each -> seen.add(Rig.body(each)));
            eventually(() -> assertThat(seen).hasSizeGreaterThanOrEqualTo(count));
        }
        return List.copyOf(seen);
    }

    @Test
    @Order(LATE)
    void tellsTheGapsOfCompactionFromARestore() throws Exception {
        MirrorSite source = new MirrorSite(FIRST.cluster(), "compacted", directory);
        MirrorSite target = new MirrorSite(SECOND.cluster(), "compacted", directory);
        source.awaitBodies("orders", "a1", "b1", "c4");
        try (ConnectorSet mirror = target.mirror(source, ORDERS)) {
            target.awaitBodies("orders", "a1", "b1", "c1", "c4");
            eventually(() ->
                    assertThat(mirror.statuses().get(0).summary()).contains("may still have deleted message keys"));
        }
        source = new MirrorSite(FIRST.cluster(), "compacted-restored", directory);
        target = new MirrorSite(SECOND.cluster(), "compacted-restored", directory);
        source.awaitBodies("orders", "a1", "x1", "c4");
        try (ConnectorSet unused = target.mirror(source, ORDERS + stop(source, target, ORDERS, "was restored"))) {
            target.awaitBodies("orders", "a1", "b1", "c1", "x1", "c4");
        }
    }

    @Test
    @Order(LATE + 1)
    void eachMessageArrivesOnceThroughKillsAndBrokenLinks() throws Exception {
        first.stream("orders", ", \"partitions\": 3");
        try (BreakableLink link = new BreakableLink(first.tcpPort());
                ConnectorSet standby =
                        ConnectorSet.parse(second.mirrorFile(first.url(link.port()), ORDERS), Map.of())) {
            Path file = Files.writeString(directory.resolve("m.yaml"), second.mirrorFile(first.url(), ORDERS));
            try (ConnectProcess active = ConnectProcess.start(directory, "", file.toString())) {
                active.await("m: active");
                awaitStatus(standby.start(), "m: standby");
                first.publish("orders", numbered(0, 100));
                assertThat(active.output()).doesNotContain(MirrorSite.SECRET);
            }
            awaitStatus(standby, "m: active");
            first.publish("orders", numbered(100, 200));
            link.setBroken(true);
            first.publish("orders", numbered(200, 300));
            eventually(() -> assertThat(metrics(standby))
                    .containsPattern("lag_seconds\\{connector=\"m\"} [1-9]")
                    .contains("state=\"waiting\"} 1"));
            link.setBroken(false);
            awaitStatus(standby, "m: active");
            first.publish("orders", numbered(300, 400));
            SECOND.cluster().kill(0);
            first.publish("orders", numbered(400, 500));
            FIRST.cluster().kill(0);
            FutureTask<Object> restart = new FutureTask<>(() -> {
                SECOND.cluster().start(0);
                return SECOND;
            });
            new Thread(restart).start();
            FIRST.cluster().start(0);
            restart.get();
            first.publish("orders", numbered(500, 600));
            assertEqualPartitions("orders", 600);
        }
    }

    @Test
    @Order(LATE + 2)
    void readsASourceWithTls() throws Exception {
        first.publish("orders", "a");
        String file = second.mirrorFile(first.url().replace("sluice:", "sluices:"), ORDERS);
        Path certificate = directory.resolve("cert.pem");
        Path key = directory.resolve("key.pem");
        createCertificate(certificate, key);
        FIRST.cluster().kill(0);
        FIRST.cluster()
                .start(0, List.of("--gateway-tls-cert", certificate.toString(), "--gateway-tls-key", key.toString()));
        assertThat(ConnectorSet.parse(file, Map.of()).check().get("m"))
                .contains("at the source")
                .doesNotContain(MirrorSite.SECRET);
        try (ConnectorSet unused = ConnectorSet.parse(
                        file.replace("source: {", "source: {tlsTrust: '" + certificate + "', "), Map.of())
                .start()) {
            second.awaitBodies("orders", "a");
        }
    }

    private void createCertificate(Path certificate, Path key) throws Exception {
        Path store = directory.resolve("store.p12");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", store.toString()));
        command.addAll(List.of(
                "-genkeypair -alias a -keyalg EC -dname CN=node -ext san=ip:127.0.0.1 -storepass secret".split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
        Files.writeString(
                certificate, pem("CERTIFICATE", keys.getCertificate("a").getEncoded()));
        Files.writeString(
                key, pem("PRIVATE KEY", keys.getKey("a", "secret".toCharArray()).getEncoded()));
    }

    private static String pem(String kind, byte[] content) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + kind
                + "-----\n";
    }
}
