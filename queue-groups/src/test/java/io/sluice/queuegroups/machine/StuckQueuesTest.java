package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.metrics.Event;
import io.sluice.metrics.Events;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.StuckQueues;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.stats.ShardStats;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which queues and subscriptions the metrics name for alarms. */
final class StuckQueuesTest {
    private static final long OTHER = TENANT + 1;

    private final RecordingMeters meters = new RecordingMeters();
    private final NodeStats node = new NodeStats(meters, new Tenants(), HeapAccount.unlimited());
    private final Events events = new Events(() -> 0);
    private final ShardStats stats = new ShardStats(0, node, new DroppedMessages("shard-0", node, events), group -> {});
    private Harness h = new Harness();
    private final int epoch = h.openProducer(1);
    private long sequence = 1;
    private long sender = 1;
    private boolean suspended;

    private final class Tenants implements TenantLookup {
        @Override
        public int weight(long tenantId) {
            return 1;
        }

        @Override
        public String name(long tenantId) {
            return tenantId == TENANT ? "acme" : "other";
        }

        @Override
        public boolean isSuspended(long tenantId) {
            return suspended;
        }
    }

    StuckQueuesTest() {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        stats.leading();
    }

    /** Returns the number of steps. */
    private int walk() {
        while (stats.update(h.machine)) {
            // As the leader does.
        }
        int steps = 1;
        while (stats.walk(h.machine, h.nowMs)) {
            steps++;
        }
        return steps;
    }

    /** What has the sign after a walk, as {@code queue} or {@code queue subscription}. */
    private List<String> having(String sign, int max) {
        walk();
        return List.of("sluice_queue_", "sluice_subscription_").stream()
                .flatMap(kind -> meters.series(kind + sign, max).entrySet().stream())
                .filter(series -> series.getValue() > 0)
                .map(series -> series.getKey().replaceFirst("^.*?/", "").replace(" subscription", ""))
                .toList();
    }

    private void queue(long id, Map<String, ?> options) {
        h.queue(id, QueueOptions.DEFAULT.with(options));
    }

    private ShardCommand publishing(long queueId, int count) {
        ByteBuffer bytes = Messages.encode(Harness.plain(sequence, count));
        var section = new PublishCommand.Section(queueId, count, bytes.remaining(), 0);
        sequence += count;
        return new PublishCommand(epoch, sequence - count, false, List.of(section), bytes)
                .from(TENANT, GROUP, ORIGIN, 1);
    }

    private void publish(int count, long... queueIds) {
        LongStream.of(queueIds).forEach(id -> h.apply(publishing(id, count)));
    }

    /** A consumer comes, settles so many messages, and leaves. */
    private void visit(long queueId, SubscriptionSpec spec, SettleCommand.Settlement settlement) {
        List<Harness.Sent> sent = h.apply(h.subscribe(++sender, queueId, 10, spec));
        int consumer = Harness.only(sent, ShardEvent.Subscribed.class).get(0).epoch();
        h.apply(h.settle(sender, consumer, 1, settlement));
        h.apply(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, sender));
    }

    @Test
    void oneTenantsTenThousandQueuesLeaveRoomForAnotherTenantsOne() {
        for (long id = 100; id < 10_100; id += 100) {
            h.applyUnverified(LongStream.range(id, id + 100)
                    .mapToObj(each -> new DefineQueueCommand(
                                    h.nextControlIndex(), each, 0, "q" + each, QueueOptions.DEFAULT)
                            .forGroup(TENANT, GROUP))
                    .toArray(ShardCommand[]::new));
            h.applyUnverified(LongStream.range(id, id + 100)
                    .mapToObj(each -> publishing(each, 1))
                    .toArray(ShardCommand[]::new));
        }
        List<String> before = having("unattended", 50);
        h.nowMs += 600_000;
        ByteBuffer bytes = Messages.encode(Harness.plain(1, 1));
        List<Harness.Sent> opened = h.applyUnverified(
                new DefineGroupCommand(h.nextControlIndex(), GroupForm.WORK, "other", "g").forGroup(OTHER, 99),
                new DefineQueueCommand(h.nextControlIndex(), 20_000, 0, "single", QueueOptions.DEFAULT)
                        .forGroup(OTHER, 99),
                new OpenProducerCommand("p", "key").from(OTHER, 99, ORIGIN, 7));
        int otherEpoch =
                Harness.only(opened, ShardEvent.ProducerOpened.class).get(0).epoch();
        h.applyUnverified(new PublishCommand(
                        otherEpoch,
                        1,
                        false,
                        List.of(new PublishCommand.Section(20_000, 1, bytes.remaining(), 0)),
                        bytes)
                .from(OTHER, 99, ORIGIN, 7));

        List<String> after = having("unattended", 50);
        assertThat(after).hasSize(50).contains("single").containsAll(before.subList(0, 49));
        assertThat(meters.series("sluice_queue_waiting", 50))
                .as("50 stuck queues and a busy one")
                .hasSize(51);
        assertThat(meters.series("sluice_stuck_left_out", 50)).containsExactly(Map.entry("tenant acme", 9_951.0));
        assertThat(walk()).isGreaterThan(85);
        assertThat(node.stuck().overview().named())
                .hasSize(50)
                .anyMatch(queue -> queue.address().equals("g/single"));
        assertThat(node.stuck().overview().omittedCount()).isEqualTo(9_951);
        assertThat(node.stuck().addTo(details(10_099), 10_099).figures())
                .as("a tenant's own metrics know every queue")
                .containsEntry(QueueDetails.STUCK, 1L)
                .containsEntry(QueueDetails.UNATTENDED, 1L);
        BacklogQueries group = Objects.requireNonNull(h.machine.queues().backlogs(GROUP));
        assertThat(group.readRoutesFor(100, details(100).stats(), 6_000)).isFalse();
        assertThat(group.takeScannedCount()).isEqualTo(6_000);
        assertThat(group.readRoutesFor(100, details(100).stats(), 6_000)).isTrue();
    }

    @Test
    void aStuckQueueComesBeforeABusyOneAndKeepsItsSeries() {
        List.of(10L, 11L, 12L).forEach(id -> queue(id, Map.of()));
        h.apply(h.subscribe(++sender, 12, 1));
        publish(2, 12);
        h.nowMs += 1_000;
        publish(1, 10);
        assertThat(having("stuck", 1)).containsExactly("q10");

        h.nowMs += 60_000;
        assertThat(having("stuck", 1)).as("q12 is older").containsExactly("q10");
        assertThat(having("stuck", 5)).containsExactly("q10", "q12");
        assertThat(having("unattended", 5)).containsExactly("q10");

        h.apply(new DeleteQueueCommand(h.nextControlIndex(), 10).forGroup(TENANT, GROUP));
        assertThat(having("stuck", 5)).containsExactly("q12");
        suspended = true;
        assertThat(having("stuck", 5)).isEmpty();
        suspended = false;
        stats.following();
        assertThat(having("oldest_age_seconds", 5)).isEmpty();
        stats.leading();
        assertThat(having("stuck", 5)).containsExactly("q12");
    }

    @Test
    void queuesThatAreOnlyBehindGiveWayAndAreNotCountedAsLeftOut() {
        for (long id = 10; id < 130; id++) {
            queue(id, Map.of());
            h.applyUnverified(h.subscribe(++sender, id, 1), publishing(id, 2));
        }
        h.nowMs += 120_000;
        assertThat(having("stuck", 50)).hasSize(50).doesNotContain("q129");
        assertThat(meters.series("sluice_stuck_left_out", 50)).isEmpty();

        h.apply(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, sender));
        assertThat(having("unattended", 50)).containsExactly("q129");

        h.nowMs += 480_000;
        assertThat(having("unattended", 50)).containsExactly("q129");
        assertThat(meters.series("sluice_stuck_left_out", 50)).containsExactly(Map.entry("tenant acme", 70.0));
    }

    private int subscribe(long queueId, int prefetch, SubscriptionSpec spec) {
        return Harness.only(h.apply(h.subscribe(++sender, queueId, prefetch, spec)), ShardEvent.Subscribed.class)
                .get(0)
                .epoch();
    }

    private void pass(long ms) {
        walk();
        h.tick(ms);
    }

    @Test
    void aConsumerThatAcksNothingIsHungInEveryQueueType() {
        queue(10, Map.of());
        queue(11, Map.of("form", "topic", "subscriptions", Map.of("a", "#")));
        queue(12, Map.of("form", "stream", "subscriptions", Map.of("a", "#")));
        queue(13, Map.of("form", "topic"));
        LongStream.of(10, 13).forEach(id -> subscribe(id, 100, SubscriptionSpec.NONE));
        LongStream.of(11, 12).forEach(id -> subscribe(id, 100, new SubscriptionSpec("a", "", true)));
        publish(5, 10, 11, 12, 13);
        pass(59_000);
        assertThat(having("stuck", 50)).isEmpty();

        pass(1_000);
        assertThat(having("stuck", 50)).containsExactlyInAnyOrder("q10", "q11 a", "q12 a", "q13");
        assertThat(meters.series("sluice_subscription_hung_seconds", 50).values())
                .containsExactly(60.0, 60.0);
        node.publish((shard, uses) -> {});
        assertThat(meters.gauge("acme/sluice_hung_queues")).isEqualTo(4);
    }

    @Test
    void oneHungConsumerAmongWorkingOnesIsFoundAndASlowOneIsNot() {
        queue(10, Map.of());
        queue(11, Map.of());
        subscribe(10, 1, SubscriptionSpec.NONE);
        int working = subscribe(10, 100, SubscriptionSpec.NONE);
        int slow = subscribe(11, 100, SubscriptionSpec.NONE);
        publish(10, 10, 11);
        for (int tag = 1; tag <= 4; tag++) {
            pass(40_000);
            h.apply(h.settle(sender - 1, working, tag, Harness.ack(tag, tag)));
            h.apply(h.settle(sender, slow, tag, Harness.ack(tag, tag)));
        }

        assertThat(having("stuck", 50)).containsExactly("q10");
    }

    @Test
    void anAckTimeoutAllowsLongJobsUntilItEndsWithoutAnAck() {
        queue(10, Map.of("ackTimeoutMs", 3_600_000L));
        int consumer = subscribe(10, 1, SubscriptionSpec.NONE);
        publish(1, 10);
        pass(3_599_000);
        assertThat(having("stuck", 50)).isEmpty();

        h.apply(h.settle(sender, consumer, 1, Harness.requeue(1, 1, 0)));
        assertThat(having("hung_seconds", 50)).containsExactly("q10");

        h.apply(h.settle(sender, consumer, 2, Harness.ack(2, 2)));
        assertThat(having("stuck", 50)).isEmpty();
    }

    @Test
    void aLeaseAllowsLongJobsUntilItExpires() {
        queue(10, Map.of());
        publish(2, 10);
        for (long id = 1; id <= 2; id++) {
            var request = new ReceiveCommand.Request(id, 10, "", 1, 1 << 20, 0, (int) id * 600_000);
            h.apply(new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ORIGIN, 9));
        }
        pass(599_000);
        assertThat(having("stuck", 50)).isEmpty();

        pass(2_000);
        assertThat(having("hung_seconds", 50)).containsExactly("q10");
    }

    @Test
    void aPartIsNotHungWhileItsGatewayReportsProgressInOtherPartitions() {
        queue(10, Map.of());
        var subscribe = new SubscribeCommand(10, 7, 1 << 20, SubscriptionSpec.NONE, "key", true, true);
        int part = Harness.only(h.apply(subscribe.from(TENANT, GROUP, ORIGIN, 5)), ShardEvent.Subscribed.class)
                .get(0)
                .epoch();
        publish(7, 10);
        for (int frame = 1; frame <= 20; frame++) {
            pass(79_000);
            assertThat(having("hung_seconds", 50)).isEmpty();
            h.apply(new SettleCommand(part, frame, 1, List.of(), List.of()).from(TENANT, GROUP, ORIGIN, 5));
            walk();
        }

        pass(80_000);
        assertThat(having("hung_seconds", 50)).containsExactly("q10");
    }

    @Test
    void aConsumerStaysHungAcrossRedeliveryDelaysUntilItAcks() {
        queue(10, Map.of("ackTimeoutMs", 40_000L));
        int consumer = subscribe(10, 1, SubscriptionSpec.NONE);
        publish(1, 10);
        for (int tag = 1; tag <= 3; tag++) {
            pass(39_000);
            walk();
            h.apply(h.settle(sender, consumer, tag, Harness.requeue(tag, tag, 300_000)));
            assertThat(having("hung_seconds", 50)).hasSize(tag == 3 ? 1 : 0);
            pass(300_000);
        }
        walk();
        assertThat(meters.series("sluice_queue_hung_seconds", 50).values()).containsExactly(117.0);

        h.apply(h.settle(sender, consumer, 4, Harness.ack(4, 4)));
        publish(1, 10);
        assertThat(having("hung_seconds", 50)).isEmpty();
    }

    @Test
    void aPullReceiverThatPausesAfterItsExpiredLeasesIsHungForALimitedTime() {
        queue(10, Map.of("redeliveryDelayMs", 0L));
        publish(1, 10);
        for (long id = 1; id <= 4; id++) {
            var request = new ReceiveCommand.Request(id, 10, "", 1, 1 << 20, 0, 30_000);
            h.apply(new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ORIGIN, 9));
            pass(29_000);
            pass(2_000);
            pass(5_000);
        }
        assertThat(having("hung_seconds", 50)).containsExactly("q10");

        pass(900_000);
        walk();
        assertThat(having("hung_seconds", 50)).isEmpty();
    }

    @Test
    void aConsumerThatReconnectsAndHangsAgainIsFoundAndShortLivedWorkersAreNot() {
        queue(10, Map.of());
        queue(11, Map.of());
        publish(9, 10, 11);
        for (int round = 1; round <= 3; round++) {
            subscribe(10, 1, SubscriptionSpec.NONE);
            int worker = subscribe(11, 1, SubscriptionSpec.NONE);
            pass(45_000);
            assertThat(having("hung_seconds", 50)).isEqualTo(round == 1 ? List.of() : List.of("q10"));
            h.apply(h.settle(sender, worker, 1, Harness.ack(1, 1)));
            h.apply(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, sender));
            h.apply(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, sender - 1));
            pass(1_000);
        }
    }

    @Test
    void pausesDropsAndRejectionsNameTheirQueue() {
        queue(10, Map.of("paused", true));
        queue(11, Map.of("maxMessages", 1L, "overflow", "drop-oldest"));
        queue(12, Map.of("maxMessages", 1L));
        queue(13, Map.of("form", "topic", "paused", true, "subscriptions", Map.of("a", "#")));
        publish(1, 10, 11, 12, 13);
        walk();
        publish(1, 11, 12);

        assertThat(having("paused", 50)).containsExactly("q10", "q13 a");
        assertThat(ofQueues("new_drops")).containsExactly("q11");
        assertThat(ofQueues("new_rejections")).containsExactly("q12");
        h.nowMs += 301_000;
        walk();
        assertThat(ofQueues("new_drops")).isEmpty();
    }

    private List<String> ofQueues(String sign) {
        return meters.series("sluice_queue_" + sign, 50).entrySet().stream()
                .filter(series -> series.getValue() > 0)
                .map(series -> series.getKey().replaceFirst("^.*?/", ""))
                .toList();
    }

    @Test
    void messagesForWhichAnExchangeHasNoQueueCountAsDropped() {
        RoutedGroup group = new RoutedGroup().raised();
        h = group.home();
        walk();

        group.publish("amq.direct", Harness.plain(1, 3));
        walk();

        assertThat(meters.count("acme/sluice_dropped_total/unrouted")).isEqualTo(3);
        assertThat(eventTexts()).singleElement().asString().startsWith("Exchange amq.direct of queue group ");
    }

    @Test
    void publishingWithoutSubscribersIsNoDrop() {
        RoutedGroup group = new RoutedGroup().raised();
        h = group.home();
        group.queue(10, Map.of());
        walk();
        group.publish("amq.fanout", Harness.plain(1, 3));
        group.publish("amq.topic", Harness.plain(4, 3));
        walk();
        assertThat(eventTexts()).isEmpty();

        group.bind("amq.topic", 10, "some.other.key");
        group.publish("amq.topic", Harness.plain(7, 2));
        walk();
        assertThat(meters.count("acme/sluice_dropped_total/unrouted")).isEqualTo(2);
    }

    @Test
    void aDeadLetterWithoutARouteIsBlamedOnTheExchange() {
        RoutedGroup group = new RoutedGroup().raised();
        h = group.home();
        group.queue(10, Map.of("x-message-ttl", 1_000, "x-dead-letter-exchange", "missing"));
        group.bind("amq.fanout", 10, "");
        group.publish("amq.fanout", Harness.plain(1, 1));
        walk();
        group.pass(5_000);
        group.forward();
        walk();

        assertThat(eventTexts()).singleElement().asString().contains("dead-letter exchange exists");
    }

    private List<String> eventTexts() {
        return events.find(null, any -> true, 10).stream().map(Event::text).toList();
    }

    @Test
    void messagesThatAreMeantToWaitAreNotStuck() {
        queue(10, Map.of());
        h.queue(11, QueueOptions.DEFAULT, 10);
        queue(12, Map.of("paused", true));
        queue(13, Map.of("delayMs", 3_600_000L));
        queue(14, Map.of("form", "stream"));
        queue(15, Map.of("form", "topic", "paused", true, "subscriptions", Map.of("a", "#")));
        publish(1, 10, 11, 12, 13, 14, 15);
        h.tick(600_000);

        assertThat(having("stuck", 50)).containsExactly("q11");
    }

    @Test
    void aQueueIsAttendedWhilePullReceiversFinishItsMessagesButNotWhileTheyExpire() {
        queue(10, Map.of());
        queue(11, Map.of("ttlMs", 1_000L));
        publish(3, 10, 11);
        walk();
        h.nowMs += 500;
        publish(1, 11);
        var request = new ReceiveCommand.Request(1, 10, "", 1, 1 << 20, 0, 1_000);
        List<Harness.Sent> sent = h.apply(new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ORIGIN, 9));
        assertThat(having("unattended", 50)).containsExactly("q11");
        long tag = Harness.only(sent, Effect.Deliver.class).get(0).firstTag();
        h.apply(new SettleReceiptsCommand(List.of(
                        new SettleReceiptsCommand.Settlement(10, 0, tag, 0, SettleReceiptsCommand.Action.ACK, 0)))
                .from(TENANT, GROUP, ORIGIN, 9));
        h.tick(600);
        assertThat(h.stats(11).counters().expired()).isEqualTo(3);
        assertThat(having("unattended", 50)).containsExactly("q11");

        h.tick(61_000);
        assertThat(having("unattended", 50)).containsExactly("q10");
    }

    @Test
    void aStuckSubscriptionTakesNoSeriesFromTheOneThatIsFurthestBehind() {
        MqttTopic topic = new MqttTopic(FormatVersion.NEWEST, Map.of("subscriptions", Map.of("backend", "b")));
        h = topic.h;
        topic.device("d", "a").leave();
        topic.publish("a", 1, 5, 8);
        topic.publish("b", 1, 2, 8);

        assertThat(having("stuck", 1)).containsExactly("q10 backend");
        assertThat(meters.series("sluice_subscription_lag", 1).values()).containsExactlyInAnyOrder(2.0, 5.0);
    }

    @Test
    void theOverviewNamesAQueueOnceAndOnlyWhileItIsStuck() {
        queue(10, Map.of("form", "topic", "subscriptions", Map.of("a", "#", "b", "#")));
        publish(1, 10);
        h.tick(2_000);
        walk();
        assertThat(node.stuck().overview().named()).singleElement().satisfies(queue -> {
            assertThat(queue.address()).endsWith("/q10");
            assertThat(List.of(queue.tenant(), queue.subscription(), queue.cause(), queue.ageMs()))
                    .containsExactly("acme", "a", StuckQueues.Cause.UNATTENDED, 2_000L);
        });
        assertThat(node.stuck().overview().omittedCount()).isZero();

        suspended = true;
        walk();
        assertThat(node.stuck().overview()).isEqualTo(new StuckQueues(List.of(), 0));
    }

    @Test
    void anAbsentSessionIsNotStuck() {
        MqttTopic topic = new MqttTopic(FormatVersion.NEWEST, Map.of("subscriptions", Map.of("backend", "#")));
        h = topic.h;
        topic.device("d", "a").leave();
        topic.publish("a", 1, 2, 8);

        assertThat(having("stuck", 50)).containsExactly("q10 backend");
        assertThat(meters.series("sluice_subscription_lag", 50).values()).containsExactly(2.0, 2.0);
    }

    @Test
    void theLastOfManySubscriptionsIsFound() {
        queue(10, Map.of("form", "topic"));
        for (int i = 0; i < 700; i++) {
            h.applyUnverified(h.subscribe(++sender, 10, 10, new SubscriptionSpec("s" + i, "", true)));
        }
        h.applyUnverified(h.subscribe(++sender, 10, 10, new SubscriptionSpec("z", "", true)));
        h.applyUnverified(new UnsubscribeCommand().from(TENANT, GROUP, ORIGIN, sender));
        publish(1, 10);

        assertThat(having("unattended", 5)).containsExactly("q10 z");
        assertThat(walk()).isEqualTo(6);
    }

    @Test
    void deadLettersNameTheirQueueOrSubscriptionForFiveMinutes() {
        queue(9, Map.of());
        h.queue(10, QueueOptions.DEFAULT, 9);
        h.queue(11, QueueOptions.DEFAULT.with(Map.of("form", "topic", "subscriptions", Map.of("a", "#", "b", "#"))), 9);
        publish(2, 10, 11);
        walk();
        visit(10, SubscriptionSpec.NONE, Harness.discard(1, 2));
        visit(11, new SubscriptionSpec("a", "", true), Harness.ack(1, 2));
        visit(11, new SubscriptionSpec("b", "", true), Harness.discard(1, 2));

        assertThat(having("new_dead_letters", 2)).containsExactly("q10", "q11 b");
        assertThat(meters.series("sluice_subscription_new_dead_letters", 1).values())
                .containsExactly(2.0, 0.0);
        h.nowMs += 301_000;
        assertThat(having("new_dead_letters", 50)).isEmpty();
    }

    @Test
    void aStreamCountsWhatItsSlowestSubscriptionHasYetToGet() {
        queue(10, Map.of("form", "stream", "subscriptions", Map.of("a", "#", "b", "#")));
        publish(2, 10);
        h.tick(5_000);
        publish(1, 10);
        visit(10, new SubscriptionSpec("a", "", true), Harness.ack(1, 3));
        visit(10, new SubscriptionSpec("b", "", true), Harness.ack(1, 2));
        h.tick(2_000);

        assertThat(details().agedBy(500).figures())
                .containsEntry("waiting", 1L)
                .containsEntry("oldestWaitingMs", 2_500L);
        walk();
        assertThat(meters.series("sluice_queue_waiting", 5).values()).containsExactly(1.0);

        visit(10, new SubscriptionSpec("b", "", true), Harness.ack(1, 1));
        assertThat(details().agedBy(500).figures()).containsEntry("waiting", 0L).doesNotContainKey("oldestWaitingMs");
        assertThat(details().stats().ready()).isEqualTo(3);
        assertThat(having("oldest_age_seconds", 5)).isEmpty();
        assertThat(stats.past(new QueuePast.Query(GROUP, 10), h.nowMs).points())
                .last()
                .satisfies(point ->
                        assertThat(point.waiting() + point.oldestAgeMs()).isZero());
    }

    private QueueDetails details() {
        return details(10);
    }

    private QueueDetails details(long queueId) {
        return Objects.requireNonNull(h.machine.queues().details(GROUP, queueId));
    }
}
