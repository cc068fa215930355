package io.sluice.queuegroups.shard.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.metrics.Event;
import io.sluice.metrics.Events;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.MoveStatus.Stage;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.QueueCounters;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.command.AdoptGroupCommand;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.GroupState;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.ImportStateCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.transaction.ExtensionLimit;
import io.sluice.queuegroups.machine.ChangeVisitor;
import io.sluice.queuegroups.machine.PlantedBug;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.move.GroupImage;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.shard.RecordingMeters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class ShardStatsTest {
    private static final long ORIGIN = new Origin(1, 1, 0).pack();

    private final Events events = new Events(() -> 0);
    private final RecordingMeters meters = new RecordingMeters();
    private final NodeStats node = new NodeStats(meters, new Names(), HeapAccount.unlimited());
    private final DroppedMessages dropped = new DroppedMessages("shard-0", node, events);
    private final List<Long> gone = new ArrayList<>();
    private final ShardStats figures = new ShardStats(0, node, dropped, gone::add);
    private ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT);
    private long index;
    private long nowMs = 1_000;

    private void apply(ShardCommand command) {
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1 << 16));
        assertThat(writer.tryAdd(command)).isTrue();
        machine.apply(++index, writer.finish(nowMs), (group, origin, effect) -> {
            if (effect instanceof Effect.QueueDeleted deleted) {
                dropped.deleted(deleted);
            }
        });
    }

    private void look() {
        boolean more = true;
        while (more) {
            more = figures.update(machine);
        }
    }

    private void publish(long sequence) {
        ByteBuffer message = ByteBuffer.allocate(10).putInt(6).position(0);
        apply(new PublishCommand(1, sequence, false, List.of(new PublishCommand.Section(10, 1, 10, 0)), message)
                .from(7, 1, ORIGIN, 5));
    }

    @ParameterizedTest
    @CsvSource({"2,0", "3,1"})
    void tellsWhenLooseRunsKeepAConsumerBelowItsPrefetch(int prefetch, int eventCount) {
        machine = new ShardMachine(new MachineLimits(10, 1_000, 10, 2, 100, 10, 1 << 20, 1_000, 10, 10));
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "created", QueueOptions.DEFAULT).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        apply(new SubscribeCommand(10, prefetch, 1_000_000).from(7, 1, ORIGIN, 6));
        figures.leading();
        for (int sequence = 1; sequence <= 3; sequence++) {
            publish(sequence);
            look();
        }

        assertThat(events.find("acme", any -> true, 10))
                .hasSize(eventCount)
                .allMatch(event -> event.kind() == Event.Kind.QUOTA_USED_UP
                        && event.subject().equals("orders/created"));
    }

    @ParameterizedTest
    @CsvSource({"NONE, false", "SILENCE, true", "TOTAL, true"})
    void aTimeoutNamesTheRatesIfALimitHasCutItsExtension(ExtensionLimit limit, boolean namesRates) {
        dropped.timedOut(new Effect.TransactionTimedOut(7, "id", 1_000, limit));
        assertThat(events.find(null, any -> true, 10))
                .singleElement()
                .matches(event -> event.text().contains("the tenant's rates") == namesRates);
    }

    private List<QueuePast.Point> past() {
        return figures.past(new QueuePast.Query(1, 10), nowMs).points();
    }

    @Test
    void aFollowerKeepsTheHistoryOfAQueueUntilItMissesAStep() {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        look();
        assertThat(past()).isEmpty();
        nowMs += 5 * QueuePast.STEP_MS;
        apply(new DefineQueueCommand(2, 10, 0, "created", QueueOptions.DEFAULT).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        look();
        for (int sequence = 1; sequence <= 2; sequence++) {
            publish(sequence);
            look();
            nowMs += 2 * QueuePast.STEP_MS;
        }
        figures.leading();

        assertThat(past())
                .extracting(point -> point.waiting() + " " + point.in() + " " + point.oldestAgeMs() / 1_000)
                .containsExactly("1 1 59", "1 0 119", "2 1 179", "2 0 239", "2 0 240");

        publish(3);
        nowMs += 2 * QueuePast.STEP_MS;
        publish(4);
        look();
        assertThat(past()).extracting(QueuePast.Point::waiting).containsExactly(4L);
    }

    @Test
    void showsHowFarSubscriptionsAreBehindWhileItsShardLeadsHere() {
        QueueOptions topic = QueueOptions.DEFAULT
                .with(QueueOption.FORM, GroupForm.TOPIC)
                .with(Map.of("subscriptions", Map.of("billing", "#")));
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "events", topic).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        look();
        assertThat(meters.rows(5)).isEmpty();
        figures.leading();
        publish(1);
        publish(2);
        look();
        assertThat(meters.rows(5).get(0).tags()).endsWith("orders/events", "subscription", "billing");
        assertThat(meters.rows(5).get(0).values()).hasSize(12).startsWith(2.0, 0.0);
        assertThat(meters.rows(5).get(0).values().subList(2, 4)).allMatch(bytesOrAge -> bytesOrAge > 0);
        apply(new ChangeSubscriptionCommand(10, ChangeSubscriptionCommand.Change.DELETE, "billing").forGroup(7, 1));
        look();
        assertThat(meters.rows(5)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"WORK,0", "WORK,60000", "TOPIC,0", "TOPIC,60000"})
    void countsTheMemoryOfWaitingMessagesOnEveryReplica(GroupForm form, long delayMs) {
        QueueOptions options = QueueOptions.DEFAULT.with(QueueOption.FORM, form).with(QueueOption.DELAY_MS, delayMs);
        if (form == GroupForm.TOPIC) {
            options = options.with(Map.of("subscriptions", Map.of("billing", "#")));
        }
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "events", options).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        for (int sequence = 1; sequence <= 2_048; sequence++) {
            publish(sequence);
        }
        look();
        assertThat(node.heap().heldBytes(7, HeapUse.BACKLOG)).isGreaterThan(2_048 * 2);
        apply(new DeleteQueueCommand(3, 10).forGroup(7, 1));
        look();
        assertThat(node.heap().heldBytes(7, HeapUse.BACKLOG)).isZero();
    }

    @Test
    void countsWhatAQueueDropsByReasonFromWhenItsShardLeadsHere() {
        QueueOptions one = QueueOptions.DEFAULT
                .with(QueueOption.MAX_MESSAGES, 1L)
                .with(QueueOption.OVERFLOW, OverflowPolicy.DROP_OLDEST)
                .with(QueueOption.MAX_REDELIVERY_DELAY_MS, 0L);
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "created", one).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        publish(1);
        publish(2);
        figures.leading();
        look();
        look();
        assertThat(meters.count("acme/sluice_dropped_total/overflow")).isZero();

        publish(3);
        publish(4);
        look();
        look();
        assertThat(meters.count("acme/sluice_dropped_total/overflow")).isEqualTo(2);

        apply(new PurgeQueueCommand(3, 10, false).forGroup(7, 1));
        publish(5);
        look();
        apply(new DeleteQueueCommand(4, 10).forGroup(7, 1));
        look();
        assertThat(meters.count("acme/sluice_dropped_total/purged")).isEqualTo(1);
        assertThat(meters.count("acme/sluice_dropped_total/deleted")).isEqualTo(1);
        assertThat(meters.count("acme/sluice_dropped_total/overflow")).isEqualTo(2);
        assertThat(machine.groups().quarantinedIndex(1)).isZero();
    }

    private Map<Long, Long> storageBytes() {
        Map<Long, Long> bytes = new TreeMap<>();
        node.publish((shard, uses) -> uses.forEach(use -> bytes.put(use.tenantId(), use.storageBytes())));
        return bytes;
    }

    @ParameterizedTest
    @CsvSource({"false,0", "true,2"})
    void theHistoryOfAStreamIsNoBacklog(boolean hasReader, int backlog) {
        QueueOptions stream = QueueOptions.DEFAULT.with(Map.of(
                "form", "stream", "maxAgeMs", 60_000L, "subscriptions", hasReader ? Map.of("billing", "#") : Map.of()));
        apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "log", stream).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        figures.leading();
        for (int sequence = 1; sequence <= 2; sequence++) {
            publish(sequence);
            look();
        }

        assertThat(storageBytes()).containsEntry(7L, 20L);
        assertThat(meters.gauge("acme/sluice_backlog")).isEqualTo(backlog);
        assertThat(meters.gauge("acme/sluice_ready")).isEqualTo(2);
    }

    @Test
    void tellsWhatTenantsHoldWhileItsShardLeadsHere() {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "created", QueueOptions.DEFAULT).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        publish(1);
        look();
        assertThat(storageBytes()).isEmpty();

        figures.leading();
        assertThat(storageBytes()).containsExactly(Map.entry(7L, 10L));
        assertThat(meters.gauge("acme/sluice_ready")).isEqualTo(1);
        publish(2);
        look();
        assertThat(storageBytes()).containsExactly(Map.entry(7L, 20L));
        assertThat(figures.liveBytes()).isEqualTo(20);
        assertThat(meters.gauge("acme/sluice_ready")).isEqualTo(2);

        figures.following();
        assertThat(storageBytes()).isEmpty();
        assertThat(meters.gauge("acme/sluice_ready")).isZero();
    }

    @Test
    void showsMessagesThatFailForGoodAndTheKeysThatTheyBlock() {
        QueueOptions strict =
                QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, 1L).with(QueueOption.ORDER_BY_KEY, true);
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "created", strict).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        for (int sequence = 1; sequence <= 2; sequence++) {
            ByteBuffer message = MessageWriter.toBuffer(Message.of("m").withKey("k"));
            var section = new PublishCommand.Section(10, 1, message.remaining(), MessageFormat.HAS_KEY);
            apply(new PublishCommand(1, sequence, false, List.of(section), message).from(7, 1, ORIGIN, 5));
        }
        apply(new SubscribeCommand(10, 10, 1_000_000).from(7, 1, ORIGIN, 6));
        Settlement failed = new Settlement(SettleCommand.Outcome.REQUEUE, 0, 1, 1);
        apply(new SettleCommand(2, 1, 1, List.of(failed)).from(7, 1, ORIGIN, 6));
        figures.leading();
        look();
        node.publish((shard, uses) -> {});
        assertThat(meters.gauge("acme/sluice_failing")).isEqualTo(1);
        assertThat(meters.gauge("acme/sluice_blocked_keys")).isEqualTo(1);
    }

    @Test
    void goesOnFromARestoredMachineAsIfItHadFollowedItsLog() {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "created", QueueOptions.DEFAULT).forGroup(7, 1));
        apply(new DefineQueueCommand(3, 11, 0, "paid", QueueOptions.DEFAULT).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        publish(1);
        figures.leading();
        look();
        ByteBuffer snapshot = ByteBuffer.allocate(1 << 16);
        machine.capture().parts().forEach(snapshot::put);
        machine = ShardMachine.restore(snapshot.flip());
        look();
        assertThat(storageBytes()).containsExactly(Map.entry(7L, 10L));
        assertThat(figures.liveBytes()).isEqualTo(10);
    }

    @Test
    void showsAQuarantinedGroupWhileItsShardLeadsHere() {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        figures.leading();
        PlantedBug.quarantine(machine, 1);
        look();
        node.publish((shard, uses) -> {});
        assertThat(meters.gauge("acme/sluice_quarantined_groups")).isEqualTo(1);

        figures.following();
        node.publish((shard, uses) -> {});
        assertThat(meters.gauge("acme/sluice_quarantined_groups")).isZero();
    }

    @Test
    void groupThatIsDeletedIsReportedAsGone() {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        look();
        assertThat(gone).isEmpty();
        apply(new DeleteGroupCommand(2).forGroup(7, 1));
        look();
        assertThat(gone).containsOnly(1L);
    }

    @Test
    void looksAtNoOtherQueuesThanThoseThatChanged() {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        for (int queue = 0; queue < 2_000; queue++) {
            apply(new DefineQueueCommand(2, 10 + queue, 0, "q" + queue, QueueOptions.DEFAULT).forGroup(7, 1));
        }
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        look();
        publish(1);
        List<Long> told = new ArrayList<>();
        machine.queues().reportChanges(Integer.MAX_VALUE, new ChangeVisitor() {
            @Override
            public void queue(long tenantId, long groupId, long queueId, @Nullable QueueStats stats, StateHeap heap) {
                told.add(queueId);
            }

            @Override
            public void group(long tenantId, long groupId) {
                told.add(groupId);
            }
        });
        assertThat(told).containsExactly(10L, 1L);
        assertThat(machine.queues().reportChanges(1, figures)).isFalse();
    }

    @Test
    void countsDeadLettersThatTheirQueueRefused() {
        QueueOptions one = QueueOptions.DEFAULT
                .with(QueueOption.MAX_MESSAGES, 1L)
                .with(QueueOption.OVERFLOW, OverflowPolicy.REJECT);
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 11, 0, "dead", one).forGroup(7, 1));
        apply(new DefineQueueCommand(3, 10, 11, "created", QueueOptions.DEFAULT).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        figures.leading();
        look();
        publish(1);
        publish(2);
        apply(new SubscribeCommand(10, 10, 1_000_000).from(7, 1, ORIGIN, 6));
        Settlement discard = new Settlement(SettleCommand.Outcome.DISCARD, 0, 1, 2);
        apply(new SettleCommand(2, 1, 1, List.of(discard)).from(7, 1, ORIGIN, 6));
        look();
        assertThat(meters.count("acme/sluice_dead_lettered_total")).isEqualTo(1);
        assertThat(meters.count("acme/sluice_dead_letters_refused_total")).isEqualTo(1);
    }

    @Test
    void countsNothingAgainThatAQueueBroughtAlongFromAnotherShard() {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "created", QueueOptions.DEFAULT).forGroup(7, 1));
        apply(new OpenProducerCommand("p", "key").from(7, 1, ORIGIN, 5));
        publish(1);
        apply(new PurgeQueueCommand(3, 10, false).forGroup(7, 1));
        apply(new HoldGroupCommand(1, HoldGroupCommand.Step.HOLD).forGroup(7, 1));
        GroupImage image = Objects.requireNonNull(machine.moves().image(1));
        GroupState state = image.state();

        machine = new ShardMachine(MachineLimits.DEFAULT);
        figures.leading();
        look();
        apply(new ImportStateCommand(1, state, 0, image.slice(0, (int) state.sizeBytes())).forGroup(7, 1));
        apply(new AdoptGroupCommand(1, state).forGroup(7, 1));
        look();
        assertThat(machine.moves().status(1, 1).stage()).isEqualTo(Stage.ADOPTED);
        assertThat(meters.count("acme/sluice_dropped_total/purged")).isZero();
        publish(2);
        apply(new PurgeQueueCommand(3, 10, false).forGroup(7, 1));
        look();
        assertThat(meters.count("acme/sluice_dropped_total/purged")).isEqualTo(1);
    }

    private static List<String> logged(Runnable task) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.sluice.queuegroups.shard.figures.DroppedMessages");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        try {
            task.run();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private static QueueStats stats(QueueCounters counters) {
        return new QueueStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, counters);
    }

    @Test
    void logsOnceAnEpisodeThatAQueueDropsMessagesAndThatItsDeadLettersFindNoRoom() {
        apply(new DefineGroupCommand(1, GroupForm.WORK, "acme", "orders").forGroup(7, 1));
        apply(new DefineQueueCommand(2, 10, 0, "created", QueueOptions.DEFAULT).forGroup(7, 1));
        QueueStats now = stats(new QueueCounters(3, 0, 0, 0, 0, 0, 2));
        List<String> lines = logged(() -> {
            for (int look = 0; look < 3; look++) {
                dropped.count(machine, 1, 10, 7, stats(QueueCounters.NONE), now);
                dropped.end();
            }
        });
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0)).contains("tenant acme: Messages of orders/created expired", "(3 so far)");
        assertThat(lines.get(1)).contains("dead-letter queue of orders/created accepts no more", "(2 so far)");
        assertThat(events.find("acme", any -> true, 10))
                .extracting(Event::subject, Event::count)
                .containsExactlyInAnyOrder(tuple("orders/created", 9L), tuple("orders/created", 6L));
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

    @Test
    void onlyTheOverflowOfMqttNamesTheQuotaThatBoundsSessions() {
        assertThat(DroppedMessages.why(DropReason.OVERFLOW, "mqtt/topics")).contains("storageBytes", "SLUICE_HEAP");
        assertThat(DroppedMessages.why(DropReason.OVERFLOW, "jobs/mails")).doesNotContain("storageBytes");
    }

    @Test
    void anExpiryNamesTheSettingThatCanCauseIt() {
        assertThat(DroppedMessages.why(new Effect.EndedUnused(1, "topics", "mqtt-session.4", "pump\n7", 1)))
                .contains("client pump 7", "groups.expiry.sessionMs")
                .doesNotContain("mqtt-session", "durable");
        assertThat(DroppedMessages.why(new Effect.EndedUnused(1, "news", "audit", "", 1)))
                .contains("Subscription audit", "expireAfterMs", "groups.expiry.subscriptionMs");
    }
}
