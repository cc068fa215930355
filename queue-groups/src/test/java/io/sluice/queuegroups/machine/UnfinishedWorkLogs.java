package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.ConsumerGroupEntries.Head;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.GrantUnackedCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.Standing;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** For {@link RecordedLogs}: short logs of work that spans several entries, so that an upgrade can interrupt it. */
final class UnfinishedWorkLogs {
    private static final long QUEUE = 10;
    private static final long SUCCESSOR = 11;

    private UnfinishedWorkLogs() {}

    static List<List<ByteBuffer>> all() {
        List<List<ByteBuffer>> logs = new ArrayList<>();
        for (Map<String, ?> policy : List.of(Map.of("max-length", 10), Map.of("message-ttl", 6_000))) {
            logs.addAll(ScenarioLogs.logsOf(() -> merge(new RoutedGroup().raised(), policy)));
        }
        logs.addAll(ScenarioLogs.logsOf(() -> new OffsetTransactions().run()));
        for (Standing standing : Standing.values()) {
            logs.addAll(ScenarioLogs.logsOf(() -> resumeInOnePartition(new Harness(), standing)));
        }
        logs.addAll(ScenarioLogs.logsOf(() -> returnGrantedMessages(new Harness())));
        for (String form : List.of("work", "topic", "stream")) {
            logs.addAll(ScenarioLogs.logsOf(() -> consolidate(new Harness(), form)));
        }
        logs.addAll(ScenarioLogs.logsOf(() -> endBeforeAllWasSent(new Harness())));
        logs.addAll(ScenarioLogs.logsOf(() -> useUpTheOverdraft(new Harness())));
        return logs;
    }

    /** The successor is full, and the pattern of the weaker policy matches the name of the merge's source. */
    private static void merge(RoutedGroup group, Map<String, ?> weakerPolicy) {
        group.queue(QUEUE, Map.of());
        group.bind("amq.fanout", QUEUE, "");
        putPolicy(group, "own", "^q10$", 9, Map.of("max-length", 1_000));
        putPolicy(group, "others", ".*", 0, weakerPolicy);
        group.publish("amq.fanout", Harness.plain(1, 20));
        group.shards.keep(GROUP, QUEUE);
        QueueOptions small = QueueOptions.DEFAULT.with(QueueOption.MAX_MESSAGES, 2L);
        group.shards.apply(new DefineQueueCommand(100, SUCCESSOR, 0, "q10", small).forGroup(TENANT, GROUP));
        group.shards.apply(new DefineQueueCommand(101, QUEUE, 0, QueueSurvey.mergeName("q10"), QueueOptions.DEFAULT)
                .forGroup(TENANT, GROUP));
        group.pass(2_000);
        assertThat(group.home().stats(QUEUE).ready()).as("left to merge").isPositive();
        assertThat(group.drain(SUCCESSOR, SettleCommand.Outcome.ACK)).isNotEmpty();
        group.pass(8_000);
        putPolicy(group, "late", "merging", 5, Map.of("max-length", 3));
        group.pass(2_000);
        group.change(new RoutingChange.DeletePolicy("late"));
        group.drain(SUCCESSOR, SettleCommand.Outcome.ACK);
        group.pass(2_000);
    }

    private static void putPolicy(RoutedGroup group, String name, String pattern, int priority, Map<String, ?> values) {
        assertThat(group.change(new RoutingChange.PutPolicy(PolicySpec.of(name, pattern, "all", priority, values))))
                .isEqualTo("OK");
    }

    /** A consumer of several partitions logs its client's tags, resumes, and is then lost. */
    private static void resumeInOnePartition(Harness h, Standing standing) {
        fill(h, 6);
        List<Harness.Sent> sent =
                apply(h, 2, new SubscribeCommand(QUEUE, 5, 1 << 20, SubscriptionSpec.NONE, "key", true, true));
        int epoch = Harness.only(sent, ShardEvent.Subscribed.class).get(0).epoch();
        apply(h, 2, new SettleCommand(epoch, 1, 1, List.of(Harness.ack(1, 1)), List.of(new ClientTags(1, 3, 11))));
        apply(h, 2, new DetachConsumerCommand(5_000, 0));
        sent = apply(
                h,
                3,
                new AttachConsumerCommand(
                        ORIGIN, 2, 20, AttachConsumerCommand.Kind.PART, List.of(new ClientTags(4, 1, 20))));
        assertThat(Harness.only(sent, ShardEvent.Failed.class)).isEmpty();
        apply(h, 3, new DetachConsumerCommand(0, 4, true, false, 0, standing, 0));
        h.apply(h.subscribe(4, QUEUE, 10));
        h.tick(60_000);
    }

    private static void returnGrantedMessages(Harness h) {
        h.apply(new MachineLimits(
                        /* maxProducersPerGroup= */ 10,
                        /* producerExpiryMs= */ 60_000,
                        /* maxConsumersPerQueue= */ 10,
                        /* maxUnsettledRunsPerQueue= */ 10,
                        /* maxUnsettledRunsPerTenant= */ 10,
                        /* maxRejectedRangesPerProducer= */ 10,
                        /* maxProducerBytesPerTenant= */ 1 << 20,
                        /* tickWorkCount= */ 1_000,
                        /* maxSubscriptionsPerTenant= */ 10_000,
                        /* maxDedupeIdsPerTenant= */ 1_000)
                .forShard());
        fill(h, 40);
        h.apply(h.subscribe(2, QUEUE, 40));
        assertThat(h.stats(QUEUE).unacked()).isLessThan(40);
        h.apply(new GrantUnackedCommand(TENANT, 100).forShard());
        h.tick(1_000);
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(40);
        apply(h, 2, new UnsubscribeCommand());
        h.tick(1);
        h.apply(new GrantUnackedCommand(TENANT, 0).forShard());
        h.apply(h.subscribe(3, QUEUE, 40));
    }

    /** One consumer unsubscribes and another is lost, each before its client was sent the last two messages. */
    private static void endBeforeAllWasSent(Harness h) {
        fill(h, 4);
        h.apply(h.subscribe(2, QUEUE, 4));
        apply(h, 2, new UnsubscribeCommand(false, 0, 3));
        h.apply(h.subscribe(3, QUEUE, 4));
        apply(h, 3, new DetachConsumerCommand(5_000, 0, false, false, 0, Standing.WHOLE, 3));
        assertThat(h.stats(QUEUE).unacked()).isEqualTo(2);
        h.apply(h.subscribe(4, QUEUE, 4));
        h.tick(60_000);
    }

    /** The leader flags commands as over the heap limit, first with an overdraft and then without one. */
    private static void useUpTheOverdraft(Harness h) {
        fill(h, 2);
        long sender = 1;
        for (boolean hasOverdraft : List.of(true, false)) {
            for (Payload payload : List.of(
                    new OpenProducerCommand("producer" + sender, "key"),
                    new SubscribeCommand(QUEUE, 1, 1 << 20),
                    new ClaimCommand(
                            "client" + sender, "key", ClaimMode.RESUME, 600_000, 0, 0, ByteBuffer.allocate(0)))) {
                ShardCommand command =
                        payload.from(TENANT, GROUP, ORIGIN, ++sender).overLimit();
                h.apply(hasOverdraft ? command : command.withoutOverdraft());
            }
        }
        h.tick(1_000);
    }

    /** A backlog is consolidated in two rounds. A consumer then reads through its index pages, entry by entry. */
    private static void consolidate(Harness h, String form) {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        h.queueAsLeader(QUEUE, QueueOptions.DEFAULT.with(Map.of("form", form, "defaultSubscription", "all")), 0);
        Clients clients = new Clients(h);
        SubscriptionSpec all = form.equals("work") ? SubscriptionSpec.NONE : new SubscriptionSpec("all", "", true);
        clients.subscribe(QUEUE, 1, all).unsubscribe();
        for (long id = 1; id <= 24; id++) {
            h.nowMs += id;
            clients.send(QUEUE, Harness.plain(id, 1));
            if (id % 12 == 0) {
                assertThat(TestConsolidator.of(h).run(4)).as("index pages").isPositive();
            }
        }
        h.restart();
        Clients.Taker taker = clients.subscribe(QUEUE, 3, all);
        for (long id = 1; id <= 24; id++) {
            taker.ack(id);
        }
        assertThat(h.machine.ledgers().pages().readCount()).isPositive();
    }

    /** Each message has its own key, so no two share a run. */
    private static void fill(Harness h, int count) {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        h.queue(QUEUE, QueueOptions.DEFAULT.with(QueueOption.ORDER_BY_KEY, true));
        List<Messages.Spec> messages = Harness.plain(1, count).stream()
                .map(each -> each.withKey("k" + each.id()))
                .toList();
        h.apply(Harness.publish(1, h.openProducer(1), 1, false, QUEUE, messages));
    }

    private static List<Harness.Sent> apply(Harness h, long sender, Payload payload) {
        return h.apply(payload.from(TENANT, GROUP, ORIGIN, sender));
    }

    /** Four transactions stage offsets in both kinds of consumer group, and each ends in another way. */
    private static final class OffsetTransactions extends TransactedStreams {
        private static final List<String> GROUP_TYPES =
                List.of(ConsumerGroupEntries.CONSUMER_TYPE, ConsumerGroupEntries.EPOCH_TYPE);

        void run() {
            GROUP_TYPES.forEach(this::createConsumerGroup);
            Transactor committed = stage("committed", 0);
            Transactor aborted = stage("aborted", 0);
            Transactor fenced = stage("fęnced", 1);
            stage("timed out", 2);
            readOffsets();
            assertThat(committed.end(true)).isEqualTo(StepOutcome.Status.DONE);
            readOffsets();
            assertThat(aborted.end(false)).isEqualTo(StepOutcome.Status.DONE);
            new Transactor(fenced.name).writeBoth();
            readOffsets();
            pass(TIMEOUT_MS);
            readOffsets();
        }

        /** The group's id is its type. */
        private void createConsumerGroup(String type) {
            long claim = ++lastSender;
            apply(
                    two.of(HOME),
                    claim,
                    new ClaimCommand(
                            ConsumerGroupEntries.clientId(type),
                            ConsumerGroupEntries.KEY_NAME,
                            ClaimMode.RESUME,
                            600_000,
                            0,
                            0,
                            ByteBuffer.allocate(0)));
            Map<String, String> entries = new TreeMap<>(offset(0, 1));
            entries.put(ConsumerGroupEntries.HEAD, new Head(1, 0, type).value());
            apply(two.of(HOME), ++lastSender, new ChangeSessionStateCommand(claim, 1, false, false, -1, entries));
        }

        private Transactor stage(String name, int partition) {
            Transactor producer = new Transactor(name).writeBoth();
            for (String type : GROUP_TYPES) {
                String group = ConsumerGroupEntries.clientId(type);
                ask(TransactionStep.add(name, producer.writer, List.of(), group));
                assertThat(ask(TransactionStep.stage(name, producer.writer, group, offset(partition, lastSender)))
                                .status())
                        .isEqualTo(StepOutcome.Status.DONE);
            }
            return producer;
        }

        private void readOffsets() {
            ask(TransactionStep.readOffsets(ConsumerGroupEntries.clientId(GROUP_TYPES.get(0)), Map.of()));
            ask(TransactionStep.readOffsets(
                    ConsumerGroupEntries.clientId(GROUP_TYPES.get(1)),
                    Map.of(ConsumerGroupEntries.offsetName("q", 0), "")));
        }

        private static Map<String, String> offset(int partition, long offset) {
            CommittedOffset entry = new CommittedOffset("q", partition, 1, offset, -1, 0, 1, "note");
            return Map.of(entry.name(), entry.value());
        }
    }
}
