package io.sluice.gateway.session.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.session.Harness;
import io.sluice.gateway.session.LoopContext;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.testkit.OpenLink;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Throttled;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.TenantChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What clients that publish as fast as they may get of their tenant's rate, by the real admission and a clock driven by
 * hand.
 */
final class PublishRateTest {
    private static final int SECONDS = 10;
    private static final int SECONDS_TOGETHER = 30;
    private static final int MAX_AT_ONCE = 200;

    private Harness harness = new Harness();
    private final List<Flooder> flooders = new ArrayList<>();
    private final List<BufferedFlooder> withoutCredit = new ArrayList<>();
    private Runnable everySecond = () -> {};
    private long confirmed;
    private long rejected;

    /** Keeps to its credit, and sends all that it allows. */
    private class Flooder implements OpenLink {
        String body;
        private ConnectionMemory memory;
        private ClientConnection connection;
        int handle;
        private long credit;
        private long used;
        private long sequence;
        private long outcomes;

        Flooder(LoopContext on, int bodyBytes) {
            body = TestClient.body(bodyBytes);
            connect(on);
        }

        final void connect(LoopContext on) {
            memory = on.openMemory();
            connection = Objects.requireNonNull(on.connect(this));
            accept(connection, TestClient.connect("acme"));
            open();
        }

        void open() {
            handle = 0;
            accept(connection, new OpenProducer(1, false, "orders", ""));
        }

        void leave() {
            connection.closed();
        }

        void closeProducer() {
            accept(connection, new CloseProducer(handle, true));
        }

        void step() {
            connection.received(1);
            long each = PublishCredit.cost(body.length() + MessageFormat.FIXED_BYTES, 1);
            int count = (int) Math.min(MAX_AT_ONCE, (credit - used) / each);
            if (handle != 0 && (count > 0 || (credit > used && outcomes == sequence))) {
                publish(Math.max(1, count));
            }
        }

        void publish(int count) {
            String[] bodies = new String[count];
            Arrays.fill(bodies, body);
            Publish publish = TestClient.publish(handle, sequence + 1, "created", bodies);
            sequence += count;
            used += PublishCredit.cost(publish.messages().remaining(), count);
            accept(connection, publish);
        }

        @Override
        public void send(Frame frame) {
            if (frame instanceof ProducerOpened opened) {
                handle = opened.handle();
                credit = opened.creditLimit();
                used = 0;
                sequence = 0;
                outcomes = 0;
            } else if (frame instanceof PublishCredit more && more.handle() == handle) {
                credit = more.creditLimit();
            } else if (frame instanceof Confirm confirm) {
                for (int i = 0; i < confirm.sequences().count(); i++) {
                    long count =
                            confirm.sequences().last(i) - confirm.sequences().first(i) + 1;
                    outcomes += count;
                    confirmed += count;
                }
            } else if (frame instanceof Reject reject) {
                assertThat(reject.code()).isEqualTo(ErrorCode.THROTTLED);
                outcomes += reject.lastSequence() - reject.firstSequence() + 1;
                rejected += reject.lastSequence() - reject.firstSequence() + 1;
            }
        }

        @Override
        public ConnectionMemory memory() {
            return memory;
        }
    }

    private void limit(long perSecond) {
        harness = new Harness(new Limits.Rate(perSecond, perSecond));
    }

    private LoopContext loop(int index) {
        return index % 2 == 0 ? harness.loop : harness.elsewhere;
    }

    private void flood(int clients, int bodyBytes) {
        IntStream.range(0, clients).forEach(i -> flooders.add(new Flooder(loop(i), bodyBytes)));
    }

    private void run(int ms) {
        for (int i = 1; i <= ms; i++) {
            if (i % 1_000 == 0) {
                everySecond.run();
            }
            harness.time.pass(1);
            flooders.forEach(Flooder::step);
            withoutCredit.forEach(BufferedFlooder::step);
            harness.time.run();
        }
    }

    /** Of the rate, after the burst is used up. */
    private double percent(long perSecond) {
        return percent(perSecond, SECONDS);
    }

    private double percent(long perSecond, int seconds) {
        run(2_000);
        confirmed = 0;
        run(seconds * 1_000);
        return 100.0 * confirmed / (perSecond * seconds);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void oneConnectionGetsItsWholeRateAndNoMore(long perSecond) {
        limit(perSecond);
        flood(1, 100);
        assertThat(percent(perSecond)).isBetween(98.0, 102.0);
        assertThat(rejected).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void hundredConnectionsShareTheRateWithoutARefusal(long perSecond) {
        limit(perSecond);
        flood(100, 100);
        assertThat(percent(perSecond)).isBetween(98.0, 102.0);
        assertThat(rejected).isZero();
    }

    /** A node that loses the grid has to pay for them from an empty bucket. */
    @Test
    void producersTakeNoTokensForMoreThanTheirWindows() {
        limit(1_000_000);
        flood(10, 100);
        assertThat(harness.publishTokens()).isGreaterThan(950_000);
    }

    /** Not one publish that takes all at once, and then a silence of minutes. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100, 10_000})
    void messagesOfAnySizeArePacedEvenly(int bodyBytes) {
        limit(10);
        flood(1, bodyBytes);
        run(500);
        assertThat(confirmed).isBetween(10L, 16L);
        for (int second = 0; second < 10; second++) {
            long before = confirmed;
            run(1_000);
            assertThat(confirmed - before).isBetween(9L, 11L);
        }
        assertThat(rejected).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void aNewConnectionEverySecondGetsNoMore(long perSecond) {
        limit(perSecond);
        flood(3, 10);
        int[] second = {0};
        everySecond = () -> flooders.forEach(flooder -> {
            flooder.leave();
            flooder.connect(loop(second[0]++));
        });
        assertThat(percent(perSecond)).isBetween(90.0, 105.0);
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void aNewProducerForEachMessageGetsNoMore(long perSecond) {
        limit(perSecond);
        openAProducerForEachMessage(6);
        assertThat(percent(perSecond)).isLessThan(105.0);
    }

    private void openAProducerForEachMessage(int clients) {
        for (int i = 0; i < clients; i++) {
            flooders.add(new Flooder(loop(i), 10) {
                @Override
                void step() {
                    if (handle != 0) {
                        publish(1);
                        closeProducer();
                        open();
                    }
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void clientsThatIgnoreTheirCreditGetNoMore(long perSecond) {
        limit(perSecond);
        for (int i = 0; i < 2; i++) {
            flooders.add(new Flooder(loop(i), 10) {
                @Override
                void step() {
                    if (handle != 0) {
                        publish(20);
                        publish(1);
                    }
                }
            });
        }
        assertThat(percent(perSecond)).isLessThan(105.0);
        assertThat(rejected).isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = {10, 1_000, 5_000})
    void allOfThemTogetherGetNoMore(long perSecond) {
        limit(perSecond);
        flood(20, 10);
        flood(20, 3_000);
        List<Flooder> restless = new ArrayList<>(flooders.subList(0, 10));
        everySecond = () -> restless.forEach(flooder -> {
            flooder.leave();
            flooder.connect(harness.loop);
        });
        openAProducerForEachMessage(6);
        for (int i = 0; i < 6; i++) {
            withoutCredit.add(new BufferedFlooder(loop(i), harness.time, i < 2, () -> confirmed++));
        }
        assertThat(percent(perSecond, SECONDS_TOGETHER)).isBetween(95.0, 105.0);
    }

    /** One message may be larger than a second of the rate, and its producer holds tokens for a smaller one. */
    @Test
    void aLargeMessageAloneIsTakenAndPaidFor() {
        limit(1_000);
        harness.tenants.limitPublishBytes(Harness.ACME, new Limits.Rate(1_000, 1_000));
        harness.tenants.change(new TenantChange.Updated(Harness.ACME));
        flood(1, 5_000);
        run(1_000);
        assertThat(confirmed).isEqualTo(1);
        run(10_000);
        assertThat(confirmed).isBetween(2L, 4L);
        assertThat(rejected).isZero();
    }

    /** The credit of large messages holds many small ones. */
    @Test
    void debtIsBoundedWhenMessagesSuddenlyBecomeSmall() {
        limit(1_000);
        flood(1, 20_000);
        run(3_000);
        flooders.get(0).body = "m";
        long before = confirmed;
        run(100);
        assertThat(confirmed - before).isLessThan(1_250);
        run(5_000);
        assertThat(confirmed - before).isLessThan(6_200);
    }

    @Test
    void aRefusedPublishPassesAfterTheTimeItWasTold() {
        limit(10);
        Harness.Client client = harness.connected("acme");
        int handle = client.openProducer("p");
        long next = 1;
        while (client.link.all(Reject.class).isEmpty()) {
            client.send(TestClient.publish(handle, next++, "created", "m"));
        }
        int retryAfterMs = client.link.last(Reject.class).retryAfterMs();
        assertThat(retryAfterMs).isBetween(1, 1_000);
        harness.time.pass(retryAfterMs + 1);
        client.send(TestClient.publish(handle, next, "created", "m"));
        assertThat(client.link.all(Reject.class)).hasSize(1);
    }

    @Test
    void aThrottledTenantAloneWaitsAndIsToldOnceAnEpisode() {
        limit(10);
        Harness.Client quick = harness.connected("beta");
        int quickHandle = quick.openProducer("p");
        Harness.Client slow = harness.connected("acme");
        slow.openProducer("idle");
        flood(1, 100);
        run(2_000);
        assertThat(slow.link.all(Throttled.class)).isEmpty();
        int slowHandle = slow.openProducer("late");
        assertThat(slow.link.last(ProducerOpened.class).creditLimit()).isZero();
        assertThat(slow.link.last(Throttled.class).limit()).isEqualTo("publish.messagesPerSecond");
        harness.time.pass(slow.link.last(Throttled.class).waitMs() + 100);
        assertThat(slow.link.last(PublishCredit.class).handle()).isEqualTo(slowHandle);
        slow.openProducer("later");
        assertThat(slow.link.all(Throttled.class)).hasSize(1);
        // Its queues are served, and its neighbour notices nothing.
        slow.subscribe(1);
        assertThat(slow.link.all(Deliver.class)).hasSize(1);
        quick.send(TestClient.publish(quickHandle, 1, "created", "m"));
        assertThat(quick.link.all(Confirm.class)).hasSize(1);
        assertThat(quick.link.all(Throttled.class)).isEmpty();
    }

    @Test
    void aClientWhoseOldCreditMeetsANewLimitIsToldWhy() {
        limit(1_000_000);
        Harness.Client client = harness.connected("acme");
        int handle = client.openProducer("");
        harness.tenants.limitPublish(Harness.ACME, new Limits.Rate(10, 10));
        harness.tenants.change(new TenantChange.Updated(Harness.ACME));
        harness.time.pass(1_000);

        for (int sequence = 1; sequence <= 30; sequence++) {
            client.send(TestClient.publish(handle, sequence, "created", "m"));
        }

        assertThat(client.link.last(Reject.class).code()).isEqualTo(ErrorCode.THROTTLED);
        assertThat(client.link.all(Throttled.class))
                .extracting(Throttled::limit)
                .containsExactly("publish.messagesPerSecond");
    }

    @Test
    void anotherKeyOfATenantInDebtBringsNoCredit() {
        limit(10);
        flood(1, 100);
        run(2_000);
        Harness.Client other = harness.client().send(TestClient.connect("acme", "key-of-acme-2", new byte[0]));
        other.openProducer("p");
        assertThat(other.link.last(ProducerOpened.class).creditLimit()).isZero();
    }

    @Test
    void aRaisedLimitHoldsAtOnce() {
        limit(1);
        flood(50, 100);
        run(1_000);
        harness.tenants.limitPublish(Harness.ACME, new Limits.Rate(5_000, 5_000));
        harness.tenants.change(new TenantChange.Updated(Harness.ACME));
        confirmed = 0;
        run(1_000);
        assertThat(confirmed).isGreaterThan(4_500);
    }

    @Test
    void whoWaitsGoesOnWhenTheTenantIsRejectedOverItsRateFromNowOn() {
        limit(10);
        flood(20, 100);
        run(3_000);
        harness.tenants.limitPublish(Harness.ACME, new Limits.Rate(10, 10), true);
        harness.tenants.change(new TenantChange.Updated(Harness.ACME));
        harness.time.pass(10);
        assertThat(flooders).allMatch(flooder -> flooder.credit > flooder.used);
        harness.time.pass(1_000);
        confirmed = 0;
        flooders.get(0).publish(1);
        harness.time.run();
        assertThat(confirmed).isEqualTo(1);
    }
}
