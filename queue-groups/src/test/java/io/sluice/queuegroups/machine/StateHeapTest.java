package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.metrics.Events;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.Decision;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Repetition;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.ScheduleSection;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.Stamp;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.queuegroups.api.command.MoveLinkCursorCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PutScheduleCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.stats.ShardStats;
import io.sluice.testsupport.ReachableHeap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Makes many of each kind, and compares what the tenant is charged with the live heap. */
final class StateHeapTest {
    private static final long QUEUE = 10;
    private static final long PRODUCER = 1;
    private static final Map<String, ?> WORK = Map.of();
    private static final Map<String, ?> TOPIC = Map.of("form", "topic");
    private static final Map<String, ?> STATE = Map.of("form", "state");
    private static final Map<String, ?> STREAM = Map.of("form", "stream");
    private static final Map<String, ?> MQTT = Map.of("form", "topic", "keySyntax", "mqtt");

    private final Harness h = new Harness();
    private final HeapAccount account = HeapAccount.unlimited();
    private final NodeStats node = new NodeStats(new RecordingMeters(), new Names(), account);
    private final ShardStats stats =
            new ShardStats(0, node, new DroppedMessages("shard-0", node, new Events(() -> 0)), group -> {});
    private final int epoch = h.openProducer(PRODUCER);
    private long sequence = 1;

    /** @param options of the queue that exists beforehand */
    private static Arguments kind(String name, int count, Map<String, ?> options, ObjIntConsumer<StateHeapTest> make) {
        return Arguments.of(name, count, options, make);
    }

    static Stream<Arguments> definitions() {
        return Stream.of(
                kind(
                        "group",
                        2_000,
                        WORK,
                        (t, i) -> t.h.applyUnverified(
                                new DefineGroupCommand(i, GroupForm.WORK, "acme", "g" + i).forGroup(TENANT, i))),
                kind("work queue", 1_000, WORK, (t, i) -> t.define(i, WORK)),
                kind("topic", 1_000, WORK, (t, i) -> t.define(i, TOPIC)),
                kind("stream", 1_000, WORK, (t, i) -> t.define(i, STREAM)),
                kind("compacted stream", 1_000, WORK, (t, i) -> t.define(i, Map.of("form", "stream", "compact", true))),
                kind("state queue", 1_000, WORK, (t, i) -> t.define(i, STATE)),
                kind(
                        "local queue",
                        1_000,
                        WORK,
                        (t, i) -> t.apply(
                                i,
                                new DeclareCommand(
                                        DeclareAction.MAKE, "local" + i, 0, true, 1, 10_000, LocalQueueSpec.NONE))),
                kind(
                        "exchange",
                        3_000,
                        WORK,
                        (t, i) -> t.route(
                                new RoutingChange.DeclareExchange(ExchangeSpec.of("e" + i, ExchangeType.TOPIC)))),
                kind(
                        "policy",
                        1_500,
                        WORK,
                        (t, i) -> t.route(new RoutingChange.PutPolicy(
                                PolicySpec.of("p" + i, "^orders" + i + "$", "all", 0, Map.of("max-length", 5))))),
                kind("direct binding", 3_000, WORK, (t, i) -> t.bind("amq.direct", "eu.order." + i)),
                kind("pattern with a common start", 3_000, WORK, (t, i) -> t.bind("amq.topic", "eu.order." + i)),
                kind("pattern of its own", 2_000, WORK, (t, i) -> t.bind("amq.topic", i + ".a.b.*.d.#")),
                kind(
                        "stamp",
                        5_000,
                        STREAM,
                        (t, i) -> t.apply(
                                PRODUCER, StampsTest.batch(t.epoch, t.sequence++, new Stamp(i, 0, 0, true), 1))),
                kind(
                        "cursor of a link",
                        10_000,
                        WORK,
                        (t, i) -> t.apply(
                                0, new MoveLinkCursorCommand(new LinkStep(1, i % 100, QUEUE, i / 100, 0, 1, 0)))),
                kind("producer", 5_000, WORK, (t, i) -> t.apply(i, new OpenProducerCommand("producer" + i, "key"))));
    }

    static Stream<Arguments> deferrals() {
        return Stream.of(
                kind(
                        "scheduled message",
                        25_000,
                        WORK,
                        (t, i) -> t.defer(Deferral.afterDelay("order-" + i, 1_800_000))),
                kind(
                        "prepared message",
                        10_000,
                        WORK,
                        (t, i) -> t.defer(Deferral.prepared("order-" + i, "shop", 6_000))),
                kind("repeating schedule", 4_000, WORK, StateHeapTest::repeating),
                kind("outcome of a decision", 7_000, WORK, StateHeapTest::cancelled));
    }

    static Stream<Arguments> transactions() {
        return Stream.of(
                kind("transactional id", 4_000, STREAM, StateHeapTest::initTransactions),
                kind("open transaction", 3_000, STREAM, (t, i) -> {
                    t.initTransactions(i);
                    var partitions = List.of(
                            new TransactionStep.Partition("orders", 0, Harness.GROUP),
                            new TransactionStep.Partition("orders", 1, 1_000));
                    t.apply(
                            i,
                            new TransactCommand(
                                    TransactionStep.add("id" + i, new TransactionStep.Writer(i, 0), partitions, "")));
                    t.apply(PRODUCER, StampsTest.batch(t.epoch, t.sequence++, new Stamp(i, 0, 0, true, true), 1));
                }));
    }

    private void initTransactions(int i) {
        apply(i, new TransactCommand(TransactionStep.init("id" + i, TransactionStep.Writer.NONE, i, 60_000)));
    }

    static Stream<Arguments> subscriptions() {
        String where = "customer = 'c%d' AND amount > 100 AND region IN ('eu', 'us') AND note LIKE 'a%%b'";
        return Stream.of(
                kind("dormant subscription", 5_000, TOPIC, (t, i) -> t.keep(i, durable(i, "#"))),
                kind("filter", 2_000, TOPIC, (t, i) -> t.keep(i, durable(i, "order." + i))),
                kind("deep filter", 1_000, TOPIC, (t, i) -> t.keep(i, durable(i, i + ".a.b.*.d.e.f.g"))),
                kind(
                        "short selector",
                        1_000,
                        TOPIC,
                        (t, i) -> t.keep(i, durable(i, "#").withWhere("id = " + i))),
                kind(
                        "long selector",
                        1_000,
                        TOPIC,
                        (t, i) -> t.keep(i, durable(i, "#").withWhere(where.formatted(i)))),
                kind(
                        "selector with a list",
                        300,
                        TOPIC,
                        (t, i) -> t.keep(
                                i,
                                durable(i, "#")
                                        .withWhere("id = " + i + " AND sku IN (" + "'a-1234', ".repeat(90) + "'')"))),
                kind(
                        "selector of 100 ids",
                        100,
                        WORK,
                        (t, i) -> t.subscribe(
                                i,
                                1,
                                SubscriptionSpec.NONE.withWhere(
                                        "correlation = 'Camel-0123456789ABCDE' OR ".repeat(99) + "id = " + i))),
                kind(
                        "waiting caller",
                        1_000,
                        WORK,
                        (t, i) -> t.subscribe(i, 1, SubscriptionSpec.NONE.withWhere("correlation = 'c" + i + "'"))),
                kind("subscription of a state queue", 900, STATE, (t, i) -> t.keep(i, durable(i, "k." + i))),
                kind("kept session", 3_000, MQTT, StateHeapTest::claim),
                kind("session with filters", 400, MQTT, StateHeapTest::session),
                kind("consumer", 5_000, WORK, (t, i) -> t.subscribe(i, 1, SubscriptionSpec.NONE)),
                kind("consumer of a topic", 1_000, TOPIC, (t, i) -> t.subscribe(i, 1, SubscriptionSpec.NONE)),
                kind("pulled subscription", 1_000, TOPIC, (t, i) -> t.pull(i, durable(i, "#"))),
                kind("filtered reader of a stream", 40, STREAM, StateHeapTest::filteredReader));
    }

    static Stream<Arguments> messages() {
        return Stream.of(
                kind("waiting message", 100_000, WORK, (t, i) -> t.publish("")),
                kind("delay of its own", 3_000, WORK, StateHeapTest::delayed),
                kind("key of a state queue", 10_000, STATE, (t, i) -> t.publish("key" + i)),
                kind("lane", 4_000, Map.of("fairBy", "key"), (t, i) -> t.publish("key" + i)),
                kind(
                        "id that finds repeats",
                        40_000,
                        Map.of("dedupeHeader", "id"),
                        (t, i) -> t.publish(QUEUE, new Messages.Spec(i).withHeader("m" + i))),
                kind("sticky key", 10_000, Map.of("orderByKey", true, "stickyKeys", true), StateHeapTest::acked),
                kind("unacked message", 8_000, WORK, StateHeapTest::unacked),
                kind("unacked message of a key", 8_000, Map.of("orderByKey", true), StateHeapTest::unacked),
                kind("unacked message of a topic", 8_000, TOPIC, StateHeapTest::unacked),
                kind("message of a lost consumer", 8_000, WORK, StateHeapTest::returned),
                kind("pulled message", 5_000, WORK, (t, i) -> {
                    t.publish("");
                    t.pull(i, SubscriptionSpec.NONE);
                }));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"definitions", "deferrals", "transactions", "subscriptions", "messages"})
    void theChargeIsWithinThirtyPercent(
            String name, int count, Map<String, ?> options, ObjIntConsumer<StateHeapTest> make) {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        define(QUEUE, options);
        // The first one also creates what all of them share.
        make.accept(this, 100);
        long chargedBefore = charged();
        long liveBefore = liveBytes();
        long firstIndex = h.index + 1;
        for (int i = 1; i <= count; i++) {
            make.accept(this, 100 + i);
            h.log.tailMap(firstIndex).clear();
        }
        double charged = (double) (charged() - chargedBefore) / count;
        double live = (double) (liveBytes() - liveBefore) / count;
        assertThat(charged).as("bytes for each " + name).isCloseTo(live, Percentage.withPercentage(30));
        stats.forget();
        assertThat(account.usedBytes()).isZero();
    }

    private long charged() {
        for (boolean more = true; more; ) {
            more = stats.update(h.machine);
        }
        stats.takeConsumers();
        return account.heldBytes(TENANT);
    }

    private long liveBytes() {
        return ReachableHeap.bytes(this);
    }

    private void apply(long sender, Payload payload) {
        assertThat(Harness.only(
                        h.applyUnverified(payload.from(TENANT, GROUP, ORIGIN, sender)), ShardEvent.Failed.class))
                .isEmpty();
    }

    private void define(long id, Map<String, ?> options) {
        apply(0, new DefineQueueCommand(h.nextControlIndex(), id, 0, "q" + id, QueueOptions.DEFAULT.with(options)));
    }

    private void route(RoutingChange change) {
        apply(0, new ChangeRoutingCommand(change));
    }

    private void bind(String exchange, String key) {
        route(new RoutingChange.Bind(BindingSpec.of(exchange, "q" + QUEUE, key)));
    }

    private static SubscriptionSpec durable(int i, String filter) {
        return new SubscriptionSpec("subscription-" + i, filter, true);
    }

    private void subscribe(int i, int prefetch, SubscriptionSpec spec) {
        apply(i, new SubscribeCommand(QUEUE, prefetch, 1 << 20, spec, "key"));
    }

    private void keep(int i, SubscriptionSpec spec) {
        subscribe(i, 1, spec);
        apply(i, new UnsubscribeCommand(false));
    }

    private void pull(int i, SubscriptionSpec spec) {
        apply(i, new ReceiveCommand(List.of(new ReceiveCommand.Request(i, QUEUE, spec, 1, 1_000, 0, 60_000, false))));
    }

    private void claim(int i) {
        apply(i, new ClaimCommand("device-" + i, "key", ClaimMode.RESUME, 60_000, 0, 0, ByteBuffer.allocate(0)));
    }

    private void session(int i) {
        claim(i); // The first one has the number 100, and the id 1.
        keep(i * 100, new SubscriptionSpec(SessionEntries.subscription(i - 99), "", true).withPresence(i));
        for (int each = 1; each <= 10; each++) {
            String filter = "site/" + i + "/valve/" + each + "/set";
            apply(
                    0,
                    new ChangeSessionStateCommand(
                            i, each, false, false, -1, Map.of(SessionEntries.FILTER_PREFIX + filter, "1")));
        }
    }

    private void filteredReader(int i) {
        while (sequence < 2_000) {
            publish(sequence % 2 == 0 ? "even" : "odd");
        }
        subscribe(i, 1, durable(i, "odd").withStart(StartPosition.EARLIEST));
        TestSelectorScanner.answers(h, Integer.MAX_VALUE).forEach(h::applyUnverified);
    }

    private void defer(Deferral deferral) {
        ByteBuffer message = deferral.attachTo(Messages.encode(Harness.plain(1, 1)));
        var section = new PublishCommand.Section(QUEUE, 1, message.remaining(), MessageFormat.HAS_DEFERRAL);
        if (sequence == 1) {
            h.applyUnverified(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        }
        apply(PRODUCER, new PublishCommand(epoch, sequence++, false, List.of(section), message));
    }

    private void repeating(int i) {
        var section = new ScheduleSection(new Repetition(0, "30 9 * * MON-FRI", "Europe/Berlin", 0));
        ByteBuffer message = section.attachTo(Messages.encode(Harness.plain(1, 1)), Deferral.afterDelay("job-" + i, 0));
        apply(0, new PutScheduleCommand(QUEUE, message));
    }

    private void cancelled(int i) {
        defer(Deferral.afterDelay("order-" + i, 1_000));
        apply(0, new DecideCommand(QUEUE, Decision.CANCEL, "order-" + i, i));
    }

    private void delayed(int i) {
        long queueId = 100L + i / 500;
        if (h.stats(queueId) == null) {
            define(queueId, WORK);
        }
        publish(queueId, new Messages.Spec(i, "", 0, (long) (60_000 * Math.pow(1.02, i % 500)), 8));
    }

    /** The consumer has the number of the first call, and the epoch after the producer's. */
    private void acked(int i) {
        long tag = sequence;
        unacked(i);
        apply(100, new SettleCommand(epoch + 1, tag, 1, List.of(Harness.ack(tag, tag))));
    }

    private void unacked(int i) {
        if (sequence == 1) {
            subscribe(i, 10_000, SubscriptionSpec.NONE);
        }
        publish("key" + i);
    }

    /** The consumer has them all until the last call, which has the number 8,100. */
    private void returned(int i) {
        unacked(i);
        if (i == 8_100) {
            apply(100, new DetachConsumerCommand(0, i, true));
            for (int tick = 0; tick < 9; tick++) {
                h.applyUnverified(new TickCommand().forShard());
            }
        }
    }

    private void publish(String key) {
        publish(QUEUE, new Messages.Spec(sequence).withKey(key));
    }

    private void publish(long queueId, Messages.Spec message) {
        h.applyUnverified(Harness.publish(PRODUCER, epoch, sequence++, false, queueId, List.of(message)));
    }

    private static final class Names implements TenantLookup {
        @Override
        public int weight(long tenantId) {
            return 1;
        }

        @Override
        public String name(long tenantId) {
            return "acme";
        }
    }
}
