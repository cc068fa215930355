package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.metrics.Event;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.ExcessRetention;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.QueueDetails;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.api.command.ChangeSubscriptionCommand;
import io.sluice.queuegroups.api.command.HoldExpiryCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SetFloorsCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand.Step;
import io.sluice.queuegroups.api.command.TruncateCommand;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.shard.RecordingMeters;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import io.sluice.queuegroups.shard.stats.NodeStats;
import io.sluice.queuegroups.shard.stats.ShardStats;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams whose retention spares what durable subscriptions have not acked. The number of a message is its offset. */
class KeepUnackedTest {
    private static final long QUEUE = 10;
    private static final long AGE_MS = 60_000;
    private static final long SIZE = new Messages.Spec(1).sizeBytes();
    private static final QueueOptions STREAM = QueueOptions.DEFAULT.with(Map.of("form", "stream", "keepUnacked", true));
    private static final QueueOptions TWO = STREAM.with(Map.of("maxMessages", 2));
    private static final QueueOptions BY_AGE = STREAM.with(Map.of("maxAgeMs", AGE_MS));

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);
    private long published;

    KeepUnackedTest() {
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
    }

    private void define(QueueOptions options) {
        clients.take(h.queueAsLeader(QUEUE, options, 0));
    }

    private void publish(int count) {
        clients.send(QUEUE, Harness.plain(published + 1, count));
        published += count;
    }

    private void publishKeys(String... keys) {
        for (String key : keys) {
            clients.send(QUEUE, List.of(new Messages.Spec(++published, key, 0, 0, 8)));
        }
    }

    private Taker join(String name, int prefetch) {
        return join(new SubscriptionSpec(name, "", true), prefetch);
    }

    private Taker join(SubscriptionSpec spec, int prefetch) {
        Taker taker = clients.subscribe(QUEUE, prefetch, spec);
        TestSelectorScanner.settle(clients);
        return taker;
    }

    private void absent(String name) {
        join(name, 1).unsubscribe();
    }

    private List<Long> drain(Taker taker) {
        List<Long> all = new ArrayList<>();
        while (!taker.ids().isEmpty()) {
            all.addAll(taker.ids());
            taker.ackAll();
            TestSelectorScanner.settle(clients);
        }
        return all;
    }

    private void seek(String name, StartPosition to) {
        clients.apply(new SeekCommand(QUEUE, name, to).forGroup(TENANT, GROUP));
    }

    private QueueDetails details() {
        clients.pass(0);
        return h.machine.queues().withExcessRetention(h.machine.queues().details(GROUP, QUEUE), GROUP, QUEUE, h.nowMs);
    }

    private long firstOffset() {
        return details().figures().get("firstOffset");
    }

    @Test
    void aTtlMovesDurableSubscriptionsOnAndLeavesTheMessagesToTheRetention() {
        define(BY_AGE.with(Map.of("ttlMs", 10_000)));
        absent("absent");
        Taker busy = join("busy", 2);
        publish(3);
        clients.pass(6_000);
        publish(2);
        h.restart();
        clients.pass(3_000);
        assertThat(missed()).containsExactly(0L, 0L);

        clients.pass(2_000);
        assertThat(missed()).containsExactly(3L, 3L);
        assertThat(firstOffset()).isEqualTo(1);
        assertThat(busy.ids()).contains(4L, 5L).doesNotContain(3L);
        assertThat(drain(join("absent", 10))).containsExactly(4L, 5L);
        seek("absent", StartPosition.EARLIEST);
        clients.pass(AGE_MS);
        assertThat(firstOffset()).isEqualTo(6);
    }

    @Test
    void aTtlSparesTheKeysOfACompactedStreamWhileTheirSubscriptionHasAConsumer() {
        define(STREAM.with(Map.of("compact", true, "ttlMs", 1_000)));
        publishKeys("a", "b", "c");
        clients.pass(5_000);
        Taker loading = join(new SubscriptionSpec("s", "", true).withStart(StartPosition.EARLIEST), 1);
        clients.pass(5_000);
        assertThat(drain(loading)).containsExactly(1L, 2L, 3L);

        loading.unsubscribe();
        publishKeys("d");
        clients.pass(5_000);
        assertThat(missed()).containsExactly(1L);
    }

    @Test
    void theForecastOfATtlCountsTheBacklogAlsoBeforeKeepUnackedIsSet() {
        define(QueueOptions.DEFAULT.with(Map.of("form", "stream", "maxMessages", 100)));
        clients.subscribe(QUEUE, 0, new SubscriptionSpec("reader", "", false));
        publish(2);
        join("busy", 2);
        publish(3);
        clients.pass(AGE_MS);
        publish(1);

        Queue stream = h.machine.mutableGroups().find(GROUP).queues().find(QUEUE);
        assertThat(stream.skippedBy(h.nowMs, TWO.with(Map.of("ttlMs", 1_000)))).isEqualTo(3);
    }

    @Test
    void aNewTtlAppliesToTheBacklogUnlessExpiryIsHeld() {
        define(TWO);
        absent("absent");
        publish(5);
        clients.pass(AGE_MS);
        Queue stream = h.machine.mutableGroups().find(GROUP).queues().find(QUEUE);
        assertThat(stream.skippedBy(h.nowMs, TWO.with(Map.of("ttlMs", 1_000)))).isEqualTo(5);
        define(TWO.with(Map.of("ttlMs", AGE_MS + 1_000)));
        // A hold of the whole group, as in a restore.
        clients.apply(new HoldExpiryCommand(0, true).forGroup(TENANT, GROUP));
        clients.pass(AGE_MS);
        assertThat(missed()).containsExactly(0L);

        clients.apply(new HoldExpiryCommand(0, false).forGroup(TENANT, GROUP));
        clients.pass(AGE_MS);
        assertThat(missed()).containsExactly(5L);
        assertThat(firstOffset()).isEqualTo(4);
    }

    private List<Long> missed() {
        return h.machine.queues().subscriptions(GROUP, QUEUE, "", 10).stream()
                .map(SubscriptionStats::missed)
                .toList();
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"maxMessages", "maxBytes", "maxAgeMs"})
    void eachLimitWaitsForAnAbsentSubscriptionWithoutATimerAndCatchesUpWithoutAPublish(String limit) {
        define(STREAM.with(Map.of(limit, limit.equals("maxBytes") ? 2 * SIZE : 2)));
        absent("a");
        for (int i = 0; i < 5; i++) {
            publish(2);
        }
        clients.pass(10 * AGE_MS);
        h.restart();

        long keptCount = limit.equals("maxAgeMs") ? 0 : 2;
        assertThat(ExcessRetention.in(details()))
                .isEqualTo(new ExcessRetention("a", 10 - keptCount, (10 - keptCount) * SIZE));
        assertThat(h.machine.mutableGroups().find(GROUP).queues().find(QUEUE).nextDueMs())
                .isEqualTo(Long.MAX_VALUE);
        assertThat(drain(join("a", 3))).isEqualTo(range(1, 10));
        assertThat(firstOffset()).isEqualTo(11 - keptCount);
        assertThat(ExcessRetention.in(details())).isEqualTo(ExcessRetention.NONE);
        assertThat(h.machine.ledgers().usage(TENANT).storageBytes()).isEqualTo(keptCount * SIZE);
        assertThat(missed()).containsExactly(0L);
    }

    private void placeFloor(long readMs, boolean complete, GroupFloor floor) {
        var items = List.of(new SetFloorsCommand.Item(QUEUE, floor));
        clients.apply(new SetFloorsCommand(readMs, complete, items).forGroup(TENANT, GROUP));
    }

    @ParameterizedTest
    @ValueSource(strings = {"maxMessages", "maxBytes", "maxAgeMs"})
    void eachLimitWaitsForAConsumerGroupWhoseFloorCameBeforeTheOption(String limit) {
        define(STREAM.with(Map.of("keepUnacked", false)));
        publish(10);
        placeFloor(1, true, new GroupFloor(3, "g"));
        define(STREAM.with(Map.of(limit, limit.equals("maxBytes") ? 2 * SIZE : 2)));
        clients.pass(10 * AGE_MS);
        h.restart();

        long keptCount = limit.equals("maxAgeMs") ? 0 : 2;
        assertThat(firstOffset()).isEqualTo(3);
        assertThat(ExcessRetention.in(details()))
                .isEqualTo(new ExcessRetention("consumer group g", 8 - keptCount, (8 - keptCount) * SIZE));
        placeFloor(2, true, GroupFloor.NONE);
        assertThat(firstOffset()).isEqualTo(11 - keptCount);
    }

    @Test
    void onlyALaterReadingOfAllConsumerGroupsRaisesTheirFloor() {
        define(TWO);
        placeFloor(10, true, new GroupFloor(5, "a"));
        placeFloor(30, false, new GroupFloor(2, "b"));
        publish(10);
        placeFloor(20, true, new GroupFloor(5, "a"));
        placeFloor(40, false, new GroupFloor(6, "a"));
        placeFloor(40, true, GroupFloor.NONE);
        assertThat(firstOffset()).isEqualTo(2);

        placeFloor(50, true, new GroupFloor(6, "a"));
        assertThat(firstOffset()).isEqualTo(6);
        define(TWO.with(Map.of("keepUnacked", false)));
        assertThat(firstOffset()).isEqualTo(9);
        define(TWO);
        publish(2);
        assertThat(firstOffset()).isEqualTo(11);
    }

    @Test
    void unackedRequeuedAndDelayedMessagesOutliveTheirAgeAndHoldAllLaterOnes() {
        define(BY_AGE);
        Taker taker = join("a", 10);
        publish(6);
        taker.ack(1);
        taker.ack(5);
        taker.ack(6);
        clients.pass(AGE_MS);
        taker.settle(Outcome.REQUEUE, 2, 5 * AGE_MS);
        taker.fail(3);

        assertThat(taker.ids()).containsExactlyInAnyOrder(3L, 4L);
        taker.ackAll();
        assertThat(firstOffset()).isEqualTo(2);
        h.restart();
        clients.pass(5 * AGE_MS);
        assertThat(drain(taker)).containsExactly(2L);
        assertThat(firstOffset()).isEqualTo(7);
        assertThat(missed()).containsExactly(0L);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "SINGLE", "KEYED"})
    void eachModeGetsAFailedMessageAndAllLaterOnesBeyondTheirAge(SubscriptionMode mode) {
        define(BY_AGE);
        Taker taker = join(new SubscriptionSpec("a", "", true).withMode(mode), 2);
        publishKeys("x", "x", "y", "x");
        TestSelectorScanner.settle(clients);
        taker.settle(Outcome.REQUEUE, 1, 2 * AGE_MS);
        taker.unsubscribe();
        clients.pass(3 * AGE_MS);
        assertThat(firstOffset()).isOne();

        assertThat(drain(join("a", 1))).containsExactlyInAnyOrderElementsOf(range(1, 4));
        assertThat(firstOffset()).isEqualTo(5);
    }

    @Test
    void aDeadLetterAndADiscardedMessageHoldNothing() {
        h.queueAsLeader(QUEUE + 1, QueueOptions.DEFAULT, 0);
        h.queueAsLeader(QUEUE, BY_AGE.with(Map.of("maxDeliveries", 1, "deadLetterQueue", "q11")), QUEUE + 1);
        Taker taker = join("a", 2);
        publish(3);
        clients.pass(AGE_MS);
        taker.fail(1);
        assertThat(firstOffset()).isEqualTo(2);
        taker.settle(Outcome.DISCARD, 2, 0);

        assertThat(firstOffset()).isEqualTo(3);
        assertThat(h.stats(QUEUE + 1).ready()).isEqualTo(2);
    }

    @Test
    void theSlowestSubscriptionDecidesAndIsNamed() {
        define(TWO);
        absent("a");
        absent("b");
        publish(10);
        seek("a", StartPosition.offset(6));
        seek("b", StartPosition.offset(4));
        assertThat(firstOffset()).isEqualTo(4);
        assertThat(ExcessRetention.in(details())).isEqualTo(new ExcessRetention("b", 5, 5 * SIZE));

        clients.apply(new ChangeSubscriptionCommand(QUEUE, ChangeSubscriptionCommand.Change.DELETE, "b")
                .forGroup(TENANT, GROUP));
        assertThat(firstOffset()).isEqualTo(6);
        assertThat(ExcessRetention.in(details())).isEqualTo(new ExcessRetention("a", 3, 3 * SIZE));
    }

    @Test
    void aSubscriptionHoldsOnlyFromWhenItIsDurable() {
        define(TWO);
        Taker reader = join(new SubscriptionSpec("a", "", false), 1);
        for (int i = 0; i < 5; i++) {
            publish(1);
        }
        assertThat(firstOffset()).isEqualTo(4);
        reader.ack(1);
        assertThat(missed()).containsExactly(2L);

        join("a", 1);
        publish(2);
        publish(2);
        assertThat(firstOffset()).isEqualTo(4);
    }

    @Test
    void aReaderGetsHeldMessagesWhateverTheirAge() {
        define(BY_AGE);
        absent("a");
        publish(3);
        clients.pass(2 * AGE_MS);

        assertThat(join(SubscriptionSpec.NONE.withStart(StartPosition.EARLIEST), 9)
                        .ids())
                .isEqualTo(range(1, 3));
    }

    @Test
    void anExpiringSubscriptionReleasesItsHold() {
        define(TWO);
        join(new SubscriptionSpec("a", "", true).withExpireAfterMs(5_000), 1).unsubscribe();
        publish(5);
        assertThat(firstOffset()).isOne();
        clients.pass(60_000);
        assertThat(firstOffset()).isEqualTo(4);
    }

    @Test
    void aFilterHoldsFromItsFirstUnackedMatchWhileAConsumerScansAndFromItsPositionOtherwise() {
        define(STREAM.with(Map.of("maxMessages", 1)));
        SubscriptionSpec spec = new SubscriptionSpec("a", "x", true);
        Taker taker = join(spec, 10);
        publishKeys("y", "y", "x", "y", "y");
        TestSelectorScanner.settle(clients);
        assertThat(firstOffset()).isEqualTo(3);
        assertThat(drain(taker)).containsExactly(3L);
        assertThat(firstOffset()).isEqualTo(5);

        taker.unsubscribe();
        publishKeys("y", "x", "y", "y");
        assertThat(firstOffset()).isEqualTo(6);
        assertThat(drain(join(spec, 1))).containsExactly(7L);
        assertThat(firstOffset()).isEqualTo(9);
        assertThat(missed()).containsExactly(0L);
    }

    @Test
    void aFilteredListOfAFormerTopicKeepsItsMessagesAndHoldsNoOthers() {
        Map<String, Object> declared = Map.of("subscriptions", Map.of("a", "x"));
        define(QueueOptions.DEFAULT.with(Map.of("form", "topic")).with(declared));
        clients.send(QUEUE, List.of(new Messages.Spec(++published, "x", 1_000, 500, 8)));
        define(BY_AGE.with(Map.of("maxMessages", 2)).with(declared));
        publishKeys("x", "x", "y", "x");
        clients.pass(2 * AGE_MS);
        assertThat(details().figures()).containsEntry("unretained", 4L);
        assertThat(ExcessRetention.in(details()).subscription()).isEqualTo("a");

        define(BY_AGE.with(Map.of("subscriptions", Map.of("a", "y"))));
        publishKeys("y");
        clients.pass(2 * AGE_MS);
        assertThat(drain(join("a", 2))).containsExactly(2L, 3L, 5L, 1L, 6L);
        assertThat(missed()).containsExactly(0L);
    }

    @Test
    void aBackwardSeekHoldsAgainButBringsNothingBack() {
        define(TWO);
        Taker taker = join("a", 10);
        publish(4);
        taker.ackAll();
        taker.unsubscribe();
        assertThat(firstOffset()).isEqualTo(3);

        seek("a", StartPosition.offset(2));
        publish(2);
        assertThat(drain(join("a", 10))).isEqualTo(range(3, 6));
        assertThat(missed()).containsExactly(1L);
    }

    @Test
    void aSoftDeletedSubscriptionHoldsNothingUntilItIsUndeleted() {
        define(TWO);
        absent("a");
        publish(2);
        publish(2);
        long deletionId = h.nextControlIndex();
        softDelete(deletionId, Step.DELETE, deletionId);
        assertThat(firstOffset()).isEqualTo(3);

        softDelete(h.nextControlIndex(), Step.UNDELETE, deletionId);
        publish(2);
        assertThat(drain(join("a", 10))).isEqualTo(range(3, 6));
        assertThat(missed()).containsExactly(2L);
    }

    private void softDelete(long controlIndex, Step step, long deletionId) {
        DurablePage.Durable settings = new DurablePage.Durable("a", "", "", 0, false);
        clients.apply(new SoftDeleteSubscriptionCommand(controlIndex, QUEUE, step, deletionId, settings, 100)
                .forGroup(TENANT, GROUP));
    }

    @ParameterizedTest
    @ValueSource(strings = {"maxMessages", "maxAgeMs"})
    void aDryRunCountsWhatLowerLimitsAndTheEndOfTheOptionDrop(String limit) {
        define(STREAM.with(Map.of("maxMessages", 100, "keepUnacked", false)));
        absent("a");
        publish(10);
        seek("a", StartPosition.offset(4));
        define(STREAM.with(Map.of("maxMessages", 100)));
        clients.pass(1_000);

        QueueOptions lower = STREAM.with(Map.of(limit, 1));
        assertDrops(lower, 3);
        assertDrops(lower.with(Map.of("keepUnacked", false)), limit.equals("maxAgeMs") ? 7 : 6);
    }

    private void assertDrops(QueueOptions next, long count) {
        var proposed = List.of(QueueSurvey.Proposed.of(QUEUE, next));
        QueueSurvey.Excess excess = h.machine
                .groups()
                .survey(new QueueSurvey.Query(GROUP, 0, proposed, ByteBuffer.allocate(0), 0), h.nowMs)
                .queues()
                .get(0)
                .excess();
        long before = firstOffset();
        define(next);

        assertThat(Math.max(excess.expiring(), excess.overflowing())).isEqualTo(count);
        assertThat(firstOffset() - before).isEqualTo(count);
    }

    @Test
    void heldMessagesAreNotOverdueAndSurviveTheEndOfASuspension() {
        define(BY_AGE);
        absent("a");
        publish(5);
        seek("a", StartPosition.offset(3));
        h.machine.groups().suspensions(tenant -> true).forEach(clients::apply);
        clients.pass(2 * AGE_MS);

        assertThat(h.machine
                        .groups()
                        .expiry(new ExpiryPage.Query(GROUP, 0), h.nowMs)
                        .rows())
                .extracting(ExpiryPage.Row::overdue)
                .containsExactly(2L);
        assertThat(ExcessRetention.in(details())).isEqualTo(ExcessRetention.NONE);
        h.machine.groups().suspensions(tenant -> false).forEach(clients::apply);
        clients.pass(2 * AGE_MS);
        assertThat(firstOffset()).isEqualTo(3);
    }

    @Test
    void anExpiryHoldOfTheGroupOutlastsTheSubscriptionThatHoldsAllMessages() {
        define(BY_AGE);
        absent("a");
        publish(5);
        clients.apply(new HoldExpiryCommand(0, true).forGroup(TENANT, GROUP));
        clients.pass(2 * AGE_MS);

        drain(join("a", 10));
        clients.pass(AGE_MS);
        assertThat(firstOffset()).isOne();

        clients.apply(new HoldExpiryCommand(0, false).forGroup(TENANT, GROUP));
        clients.pass(2 * AGE_MS);
        assertThat(firstOffset()).isEqualTo(6);
    }

    @Test
    void aTruncationAndAPurgeRemoveHeldMessages() {
        define(TWO);
        absent("a");
        publish(2);
        publish(2);
        publish(2);
        clients.apply(new TruncateCommand(QUEUE, 3).forGroup(TENANT, GROUP));
        assertThat(firstOffset()).isEqualTo(3);
        assertThat(missed()).containsExactly(2L);

        clients.apply(new PurgeQueueCommand(h.nextControlIndex(), QUEUE, false).forGroup(TENANT, GROUP));
        publish(2);
        publish(2);
        assertThat(drain(join("a", 10))).isEqualTo(range(7, 10));
    }

    @Test
    void holdsMoveWithTheirGroup() {
        define(BY_AGE);
        Taker taker = join("a", 2);
        publish(5);
        taker.ack(1);
        clients.move(77, FormatVersion.NEWEST);
        clients.pass(2 * AGE_MS);

        assertThat(firstOffset()).isEqualTo(2);
        assertThat(missed()).containsExactly(0L);
    }

    /** No entry follows the publish, so the machine's time stands still while the messages grow old. */
    @Test
    void theLeaderNamesEachSubscriptionThatHoldsRetentionBack() {
        RecordingMeters meters = new RecordingMeters();
        NodeStats node = new NodeStats(meters, new Tenants(), HeapAccount.unlimited());
        ShardStats stats = new ShardStats(0, node, new DroppedMessages("shard-0", node, meters.events()), gone -> {});
        stats.leading();
        define(BY_AGE);
        List.of("a", "b", "c").forEach(this::absent);
        publish(5);
        seek("b", StartPosition.offset(4));
        seek("c", StartPosition.LATEST);
        look(stats);
        assertThat(meters.series("sluice_subscription_held_messages", 10).values())
                .containsOnly(0.0);

        h.nowMs += AGE_MS;
        look(stats);
        assertThat(meters.series("sluice_subscription_held_bytes", 10).values())
                .containsExactlyInAnyOrder(5.0 * SIZE, 2.0 * SIZE, 0.0);
        assertThat(meters.events().find("acme", event -> event.kind() == Event.Kind.RETENTION_HELD, 10))
                .extracting(event -> event.text().substring(0, "Subscription a".length()))
                .containsExactlyInAnyOrder("Subscription a", "Subscription b");
    }

    private void look(ShardStats stats) {
        while (stats.update(h.machine) || stats.walk(h.machine, h.nowMs)) {
            // As the leader does.
        }
    }

    private static final class Tenants implements TenantLookup {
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
