package io.sluice.gateway.session.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness;
import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.testkit.FakeLink;
import io.sluice.gateway.testkit.FakeTenants;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.protocol.frame.Throttled;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.ScopedLimit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rates of groups, queues and keys, by the real admission and a clock driven by hand. */
final class LimitRulesTest {
    private static final String CREATED = "queue:orders/created";
    private static final String PUBLISH = "publish.messagesPerSecond";
    private static final long PAID = 10 * Harness.ACME + FakeTenants.PAID;

    private final Harness harness = new Harness(new Limits.Rate(100_000, 100_000));
    private final Client client = harness.connected("acme");

    private void limit(String scope, String limit, long perSecond) {
        harness.tenants.rules(Harness.ACME, new ScopedLimit(scope, limit, perSecond, perSecond, false));
    }

    private static String[] numbers(int count) {
        return IntStream.range(100, 100 + count).mapToObj(Integer::toString).toArray(String[]::new);
    }

    private static int publish(Client by, String queue, int count) {
        int handle = by.openProducer("");
        by.send(TestClient.publish(handle, 1, queue, numbers(count)));
        return handle;
    }

    private void pass(int ms) {
        for (int at = 0; at < ms; at++) {
            client.connection.received(1);
            harness.time.pass(1);
        }
    }

    private int stored() {
        return harness.shards.ready(Harness.ACME_CREATED);
    }

    private List<String> receive(int waitMs) {
        client.send(new Receive(5, 1_000, 0, waitMs, 0, "orders/created"));
        pass(waitMs);
        return client.link.last(Received.class).items().stream()
                .map(item -> new String(
                        MessageReader.body(item.message(), item.message().position()), StandardCharsets.UTF_8))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {CREATED, "group:orders", "key:key-of-acme"})
    void producersOfAllLoopsShareARateAndAreNotRefused(String scope) {
        limit(scope, PUBLISH, 100);
        Client other = harness.new Client(harness.elsewhere, new FakeLink("10.0.0.2"));
        publish(client, "created", 300);
        publish(other.send(TestClient.connect("acme")), "created", 300);

        pass(3_000);
        assertThat(stored()).isBetween(390, 410);
        pass(2_100);
        assertThat(stored()).isEqualTo(600);
        assertThat(client.link.all(Throttled.class))
                .extracting(Throttled::scope)
                .containsOnly(scope);
    }

    @Test
    void anAtomicPublishBeyondTheTenantsBurstPassesAndIsPaidForAfterwards() {
        Harness tight = new Harness(new Limits.Rate(2, 2));
        Client producer = tight.connected("acme");
        int handle = producer.openProducer("");
        Publish plain = TestClient.publish(handle, 1, "created", numbers(20));
        producer.send(new Publish(handle, Publish.ATOMIC, 1, plain.sections(), plain.messages()));
        assertThat(tight.shards.ready(Harness.ACME_CREATED)).isEqualTo(20);

        int credits = producer.link.all(PublishCredit.class).size();
        tight.time.pass(8_000);
        assertThat(producer.link.all(PublishCredit.class)).hasSize(credits);
        tight.time.pass(3_000);
        assertThat(producer.link.all(PublishCredit.class)).hasSize(credits + 1);
    }

    @Test
    void aRateOfBytesCountsBytes() {
        limit(CREATED, "publish.bytesPerSecond", 50L * (MessageFormat.FIXED_BYTES + 3));
        publish(client, "created", 300);
        pass(2_000);
        assertThat(stored()).isBetween(145, 155);
    }

    @Test
    void otherQueuesPassAndAClosedProducerStillStoresAllInOrder() {
        limit(CREATED, PUBLISH, 10);
        client.send(new CloseProducer(publish(client, "created", 200), false));
        publish(client, "paid", 200);
        assertThat(List.of(stored(), harness.shards.ready(PAID))).containsExactly(10, 200);

        harness.tenants.rules(Harness.ACME);
        pass(1);
        assertThat(receive(0)).containsExactly(numbers(200));
    }

    @Test
    void aFrameIsCutAcrossItsSections() {
        limit(CREATED, PUBLISH, 60);
        int each = MessageFormat.FIXED_BYTES + 3;
        List<Publish.Section> sections = List.of(
                new Publish.Section("created", 71, 71 * each),
                new Publish.Section("paid", 2, 2 * each),
                new Publish.Section("created", 27, 27 * each));
        client.send(new Publish(
                client.openProducer(""),
                0,
                1,
                sections,
                TestClient.publish(0, 1, "", numbers(100)).messages()));
        pass(1_000);
        assertThat(receive(0)).hasSize(98).isSorted().doesNotHaveDuplicates().doesNotContain("171", "172");
    }

    @Test
    void anAtomicPublishPassesWholeAndTheNextOneWaitsForItsDebt() {
        limit(CREATED, PUBLISH, 10);
        int handle = client.openProducer("");
        client.send(
                TestClient.publish(handle, 1, "created", Publish.ATOMIC, numbers(30)),
                TestClient.publish(handle, 31, "created", "next"));
        pass(1_900);
        assertThat(stored()).isEqualTo(30);
        pass(300);
        assertThat(stored()).isEqualTo(31);
    }

    @Test
    void aProducerThatDoesNotWaitIsToldTheQueue() {
        limit(CREATED, PUBLISH, 10);
        int handle = client.openProducer("", true);
        client.send(
                TestClient.publish(handle, 1, "created", numbers(10)),
                TestClient.publish(handle, 11, "created", "over"),
                TestClient.publish(handle, 12, "paid", "other"));
        assertThat(client.link.last(Reject.class).message()).contains("queue orders/created is 10", "100 ms");
        assertThat(List.of(stored(), harness.shards.ready(PAID))).containsExactly(10, 1);
    }

    @Test
    void anObservedRateAndThatOfAnotherKeyHoldNothingBack() {
        harness.tenants.rules(
                Harness.ACME,
                new ScopedLimit(CREATED, PUBLISH, 1, 1, true),
                new ScopedLimit("key:other", PUBLISH, 1, 1, false));
        publish(client, "created", 200);
        assertThat(stored()).isEqualTo(200);
    }

    @Test
    void deliveriesOfALimitedQueueWaitAlone() {
        limit(CREATED, "deliver.messagesPerSecond", 20);
        publish(client, "created", 200);
        publish(client, "paid", 200);
        int slow = client.subscribe(200);
        client.send(new Subscribe(3, 200, 0, "orders/paid"));
        assertThat(delivered(client.link.last(Subscribed.class).handle())).isEqualTo(200);
        pass(2_000);
        assertThat(delivered(slow)).isBetween(58, 62);
    }

    private int delivered(int handle) {
        return client.link.all(Deliver.class).stream()
                .filter(run -> run.handle() == handle)
                .mapToInt(Deliver::count)
                .sum();
    }

    @Test
    void aPullReceiveWaitsForTheRate() {
        limit(CREATED, "deliver.messagesPerSecond", 1);
        publish(client, "created", 200);
        assertThat(receive(0)).containsExactly("100");
        assertThat(receive(0)).isEmpty();
        assertThat(receive(1_500)).containsExactly("101");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutCreditOtherQueuesOvertakeALimitedOneInTheSameProducer(boolean batches) {
        limit(CREATED, PUBLISH, 40);
        BufferedFlooder held = new BufferedFlooder(harness.loop, harness.time, false, () -> {});
        for (String body : numbers(200)) {
            held.publish("created", body, batches);
            held.publish("paid", body, batches);
        }
        pass(1);
        assertThat(harness.shards.ready(PAID)).isEqualTo(200);
        pass(2_000);
        assertThat(stored()).isBetween(117, 123);

        held.publish("created", "300", batches);
        harness.tenants.rules(Harness.ACME);
        held.publish("created", "301", batches);
        pass(1);
        assertThat(receive(0)).containsExactly(numbers(202));
    }

    @Test
    void aPauseKeepsNothingOfAnEndedSession() {
        limit(CREATED, PUBLISH, 1);
        publish(client, "created", 1);
        Client gone = harness.connected("acme");
        BufferedPublish one = new BufferedPublish(
                null, "created", 0, false, TestClient.publish(0, 1, "", "m").messages());
        List<String> retried = new ArrayList<>();
        assertThat(gone.connection.publishRules().holds("orders", one, () -> retried.add("gone")))
                .isTrue();
        client.connection.publishRules().holds("orders", one, () -> retried.add("open"));
        gone.connection.closed();
        pass(1_100);
        assertThat(retried).containsExactly("open");
    }

    @Test
    void floodersWithoutCreditShareTheRateEvenly() {
        limit(CREATED, PUBLISH, 1_000);
        long[] confirmed = new long[2];
        List<BufferedFlooder> flooders = List.of(
                new BufferedFlooder(harness.loop, harness.time, false, () -> confirmed[0]++),
                new BufferedFlooder(harness.loop, harness.time, false, () -> confirmed[1]++));
        for (int ms = 0; ms < 4_000; ms++) {
            flooders.forEach(BufferedFlooder::step);
            pass(1);
        }
        assertThat(stored()).isBetween(4_900, 5_100);
        assertThat(confirmed[0]).isBetween(2_000L, 3_000L);
    }
}
