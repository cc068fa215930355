package io.sluice.queuegroups.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.bus.BusCodecs;
import io.sluice.queuegroups.bus.BusRouter;
import io.sluice.queuegroups.bus.ShardAsk;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.junit5.VertxTest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@VertxTest
class QueueGroupsIT {
    @TempDir
    Path folder;

    @Test
    void aMessageIsConfirmedDeliveredAckedAndReleased(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            node.define(0);
            TestClient client = node.client(0);
            client.openProducer(0, 1, "p");
            int epoch = client.next(ShardEvent.ProducerOpened.class).epoch();
            client.subscribe(0, 2, 1000);
            int consumerEpoch = client.next(ShardEvent.Subscribed.class).epoch();

            client.send(client.publish(0, 1, epoch, 1, 100, 256));
            ShardEvent.Confirmed confirmed = client.await(ShardEvent.Confirmed.class);
            assertThat(confirmed).isEqualTo(new ShardEvent.Confirmed(1, 1, 100));
            long last = receive(client, 1, 100);
            assertThat(node.stats(0).unacked()).isEqualTo(100);

            client.send(client.ack(0, 2, consumerEpoch, 1, 1, last));
            assertThat(client.next(ShardEvent.Settled.class).settledFrames()).isEqualTo(1);
            assertThat(node.stats(0).bytes()).isZero();
            assertThat(node.stats(0).unacked()).isZero();
            assertThat(node.meters.count("t0/sluice_published_total")).isEqualTo(100);
            assertThat(node.meters.count("t0/sluice_confirmed_total")).isEqualTo(100);
            assertThat(node.meters.count("t0/sluice_delivered_total")).isEqualTo(100);
            assertThat(node.meters.count("t0/sluice_acked_total")).isEqualTo(100);
        }
    }

    /** The tenant manager stops after the shards, and a worker may still be answering a question. */
    @Test
    void questionsAndAnswersThatOutliveTheShardsStillHaveTheirCodecs(Vertx vertx) throws Exception {
        TestNode node = TestNode.start(vertx, folder, 1);
        node.close();
        UsagePage.Query query = UsagePage.Query.counts(0, 0, Long.MAX_VALUE);
        vertx.eventBus()
                .consumer(
                        BusRouter.shardAddress(0, "n1"),
                        late -> late.reply(UsagePage.empty(query), BusCodecs.forAnswer(ShardQuestion.USAGE)));

        assertThat(TestNode.await(node.groups.router().ask(0, ShardQuestion.USAGE, query)))
                .isEqualTo(UsagePage.empty(query));
    }

    @Test
    void aNewShardCountsUsageBeforeItsHoldersHaveToldTheirVersions(Vertx vertx) throws Exception {
        vertx.eventBus().addOutboundInterceptor(sent -> {
            if (!(sent.body() instanceof ShardAsk.Versions)) {
                sent.next();
            }
        });
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            node.clusterVersion = FormatFeature.USAGE_RECORDS.since();
            node.define(0);
            publish(node.client(0), 0, 30, 30);

            UsagePage page = TestNode.await(
                    node.groups.router().ask(0, ShardQuestion.USAGE, UsagePage.Query.counts(0, 0, Long.MAX_VALUE)));
            assertThat(page.rows()).extracting(row -> row.counts().published()).containsExactly(30L);
        }
    }

    @Test
    void askingForTheFiguresOfAnIdleQueueLogsNothing(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            node.define(0);
            long before = -1;
            long after = 0;
            // What a leader logs of its own at its start may come in between.
            for (int tries = 0; tries < 100 && before != after; tries++) {
                before = node.appliedIndex();
                assertThat(node.stats(0).accepted()).isZero();
                after = node.appliedIndex();
            }
            assertThat(after).isEqualTo(before);
        }
    }

    @Test
    void aBacklogOutlivesTheNodeAndGoesToTheNextBootsConsumer(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            node.define(0);
            TestClient client = node.client(0);
            publish(client, 0, 5_000, 500);
            client.subscribe(0, 2, 10);
            client.await(ShardEvent.Delivered.class);
        }
        try (TestNode node = TestNode.start(vertx, folder, 2)) {
            TestClient client = node.client(0);
            client.subscribe(0, 3, 100_000);
            int epoch = client.await(ShardEvent.Subscribed.class).epoch();
            boolean[] seen = new boolean[5_001];
            long tag = 0;
            for (int received = 0; received < 5_000; ) {
                ShardEvent.Delivered delivered = client.await(ShardEvent.Delivered.class);
                received += mark(delivered, seen);
                tag = delivered.firstTag() + delivered.count() - 1;
            }
            client.send(client.ack(0, 3, epoch, 1, 1, tag));
            client.await(ShardEvent.Settled.class);
            assertThat(node.stats(0).bytes()).isZero();
        }
    }

    @Test
    void bodiesThatLeftTheCacheComeFromDiskInOrderAlsoBeforeFreshOnes(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1, 64 << 10)) {
            node.define(0);
            TestClient client = node.client(0);
            int epoch = publish(client, 0, 20_000, 200);
            client.subscribe(0, 2, 100_000);
            client.send(client.publish(0, 1, epoch, 20_001, 10, 200));

            receive(client, 1, 20_010);
            assertThat(node.meters.count("t0/sluice_body_reads_total")).isBetween(10L, 100L);
        }
    }

    @Test
    void whoOnlyLooksGetsMessagesFromDiskAPageOfOneMegabyteAtATime(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1, 64 << 10)) {
            node.define(0);
            TestClient client = node.client(0);
            int epoch = publish(client, 0, 1, 100_000);
            for (int sequence = 2; sequence <= 30; sequence++) {
                client.send(client.publish(0, 1, epoch, sequence, 1, 100_000));
            }
            awaitConfirmed(client, 30);

            PeekedMessages page = node.peek(0, 100);
            assertThat(page.next()).isPositive();
            assertThat(page.messages())
                    .hasSizeBetween(10, 20)
                    .allSatisfy(message ->
                            assertThat(message.content().hasRemaining()).isTrue());
            InspectedMessage last = page.messages().get(page.messages().size() - 1);
            assertThat(node.peek(page.next(), 1).messages().get(0).place()).isEqualTo(last.place() + 1);
            assertThat(node.stats(0).ready()).isEqualTo(30);
        }
    }

    @Test
    void aFewMessagesThatStayDoNotKeepTheirSegmentsAndOutliveThem(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            node.define(0);
            TestClient client = node.client(0);
            publish(client, 0, 60_000, 1000);
            client.subscribe(0, 2, 100_000);
            int epoch = client.await(ShardEvent.Subscribed.class).epoch();
            receive(client, 1, 60_000);
            for (int thousand = 0; thousand < 60; thousand++) {
                client.send(client.ack(0, 2, epoch, thousand + 1, thousand * 1000L + 2, thousand * 1000L + 1000));
            }
            Eventually.holds(() -> segments(node) <= 3);
            assertThat(node.stats(0).unacked()).isEqualTo(60);
        }
        try (TestNode node = TestNode.start(vertx, folder, 2)) {
            TestClient client = node.client(0);
            client.subscribe(0, 3, 1000);
            boolean[] seen = new boolean[60_001];
            for (int received = 0; received < 60; ) {
                received += mark(client.await(ShardEvent.Delivered.class), seen);
            }
            for (int thousand = 0; thousand < 60; thousand++) {
                assertThat(seen[thousand * 1000 + 1]).isTrue();
            }
        }
    }

    private static int segments(TestNode node) {
        return node.groups.shards().get(0).log().segmentCount();
    }

    @Test
    void reportsWhatATenantHolds(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            node.define(0);
            publish(node.client(0), 0, 100, 991);

            Eventually.holds(() -> node.storageBytes.getOrDefault(TestNode.TENANT, 0L) == 100_000);
            Eventually.holds(() -> node.meters.gauge("t0/sluice_ready") >= 100);
            assertThat(node.meters.gauge("t0/sluice_ready")).isEqualTo(100);
        }
    }

    @Test
    void aFloodDoesNotKeepAnotherTenantsMessageFromItsConsumer(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            node.define(0);
            node.define(1);
            TestClient flood = node.client(0);
            flood.openProducer(0, 1, "flood");
            int floodEpoch = flood.await(ShardEvent.ProducerOpened.class).epoch();
            TestClient victim = node.client(1);
            victim.openProducer(1, 1, "victim");
            int victimEpoch = victim.await(ShardEvent.ProducerOpened.class).epoch();
            victim.subscribe(1, 2, 100);
            victim.await(ShardEvent.Subscribed.class);

            ShardCommand[] burst = new ShardCommand[50];
            for (int i = 0; i < burst.length; i++) {
                burst[i] = flood.publish(0, 1, floodEpoch, 1 + i * 200L, 200, 1000);
            }
            flood.send(burst);
            victim.send(victim.publish(1, 1, victimEpoch, 1, 1, 256));

            receive(victim, 1, 1);
            assertThat(flood.await(ShardEvent.Confirmed.class).firstSequence()).isEqualTo(1);
            awaitConfirmed(flood, 50 * 200);
            assertThat(node.stats(0).ready()).isEqualTo(50 * 200);
        }
    }

    @Test
    void refusalsOfDefinitionsAndRequestsReachWhoeverAsked(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            assertThatThrownBy(() -> node.peek(0, 1)).hasCauseInstanceOf(ReplyException.class);

            TestClient client = node.client(0);
            client.subscribe(0, 7, 10);
            ShardEvent.Failed failed = client.next(ShardEvent.Failed.class);
            assertThat(failed.sender()).isEqualTo(7);
            assertThat(failed.type()).isEqualTo(CommandType.SUBSCRIBE);
            assertThat(failed.code()).isEqualTo(ErrorCode.NOT_FOUND);
        }
    }

    @Test
    void aTickReturnsMessagesWhenTheirDelayIsOver(Vertx vertx) throws Exception {
        try (TestNode node = TestNode.start(vertx, folder, 1)) {
            node.define(0);
            TestClient client = node.client(0);
            publish(client, 0, 1, 100);
            client.subscribe(0, 2, 10);
            int epoch = client.await(ShardEvent.Subscribed.class).epoch();
            receive(client, 1, 1);
            client.send(new SettleCommand(
                            epoch,
                            1,
                            1,
                            List.of(new SettleCommand.Settlement(SettleCommand.Outcome.REQUEUE, 200, 1, 1)))
                    .from(TestNode.TENANT, TestNode.GROUP, client.origin(), 2));

            assertThat(client.await(ShardEvent.Delivered.class).deliveryCount()).isEqualTo(2);
            assertThat(node.meters.count("t0/sluice_redelivered_total")).isEqualTo(1);
        }
    }

    /** Opens producer 1 and publishes; answers its epoch. */
    private static int publish(TestClient client, long offset, int count, int bodyBytes) throws Exception {
        client.openProducer(offset, 1, "p");
        int epoch = client.await(ShardEvent.ProducerOpened.class).epoch();
        for (int first = 1; first <= count; first += 500) {
            int last = Math.min(count, first + 499);
            client.send(client.publish(offset, 1, epoch, first, last - first + 1, bodyBytes));
            if (last % 10_000 == 0 || last == count) {
                awaitConfirmed(client, last);
            }
        }
        return epoch;
    }

    private static void awaitConfirmed(TestClient client, long last) throws InterruptedException {
        while (client.await(ShardEvent.Confirmed.class).lastSequence() < last) {}
    }

    /** Receives messages numbered {@code first..last} in order; answers the last tag. */
    private static long receive(TestClient client, long first, long last) throws InterruptedException {
        long expected = first;
        long tag = 0;
        while (expected <= last) {
            ShardEvent.Delivered delivered = client.await(ShardEvent.Delivered.class);
            ByteBuffer messages = delivered.messages();
            int at = messages.position();
            for (int i = 0; i < delivered.count(); i++) {
                assertThat(TestClient.number(messages, at)).isEqualTo(expected++);
                at += 4 + messages.getInt(at);
            }
            assertThat(at).isEqualTo(messages.limit());
            tag = delivered.firstTag() + delivered.count() - 1;
        }
        return tag;
    }

    private static int mark(ShardEvent.Delivered delivered, boolean[] seen) {
        int at = delivered.messages().position();
        for (int i = 0; i < delivered.count(); i++) {
            int number = (int) TestClient.number(delivered.messages(), at);
            assertThat(seen[number]).isFalse();
            seen[number] = true;
            at += 4 + delivered.messages().getInt(at);
        }
        return delivered.count();
    }
}
