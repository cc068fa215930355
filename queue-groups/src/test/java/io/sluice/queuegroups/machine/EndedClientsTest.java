package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static io.sluice.queuegroups.machine.Harness.only;
import static io.sluice.queuegroups.machine.Harness.plain;
import static io.sluice.queuegroups.machine.Harness.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.DurablePage;
import io.sluice.queuegroups.api.IdleQueues;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.CloseProducerCommand;
import io.sluice.queuegroups.api.command.CountReadsCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.EvictProducersCommand;
import io.sluice.queuegroups.api.command.EvictProducersCommand.Kind;
import io.sluice.queuegroups.api.command.HoldGroupCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand;
import io.sluice.queuegroups.api.command.SoftDeleteSubscriptionCommand.Step;
import io.sluice.queuegroups.api.command.TransactCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.machine.Harness.Sent;
import io.sluice.queuegroups.machine.context.ClientExpiry;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.group.GroupEvictions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The eviction and the expiry of state that outlives its client. */
class EndedClientsTest {
    private static final long QUEUE = 10;
    private static final long TOPIC = 11;
    private static final long DAY_MS = 86_400_000;

    private final Harness h = new Harness();

    EndedClientsTest() {
        h.apply(new RaiseVersionCommand(FormatFeature.EVICTED_PRODUCERS.since()).forShard());
        h.queue(QUEUE, QueueOptions.DEFAULT);
    }

    private void send(long sender, Payload payload) {
        h.apply(payload.from(TENANT, GROUP, ORIGIN, sender));
    }

    /** Opens the producer, publishes one message, closes it, and returns the outcome. */
    private List<Sent> publishOnce(long producer, long sequence) {
        List<Sent> sent = h.apply(publish(producer, h.openProducer(producer), sequence, false, QUEUE, plain(1, 1)));
        send(producer, new CloseProducerCommand(false));
        h.nowMs++;
        return sent;
    }

    private void evict(Kind kind, long usedUntilMs) {
        h.apply(new EvictProducersCommand(kind, usedUntilMs, 100).forGroup(TENANT, GROUP));
    }

    private GroupEvictions evictions() {
        return Objects.requireNonNull(h.machine.groups().evictions(GROUP));
    }

    private static void assertToldOfEviction(List<Sent> sent) {
        assertThat(only(sent, ShardEvent.Rejected.class)).singleElement().satisfies(rejected -> {
            assertThat(rejected.code()).isEqualTo(ErrorCode.INTERNAL);
            assertThat(rejected.message()).contains("evicted");
        });
    }

    @Test
    void anEvictedProducerIsToldSoWhenItRetriesAndContinuesWithItsNextNumber() {
        publishOnce(1, 1);
        long usedUntilMs = h.nowMs - 1;
        publishOnce(2, 1);
        evict(Kind.NAMED_PRODUCERS, usedUntilMs);
        assertThat(evictions().takeEvictedCount()).isEqualTo(1);
        h.restart();
        assertToldOfEviction(publishOnce(1, 1));
        assertThat(only(publishOnce(2, 1), ShardEvent.Confirmed.class)).hasSize(1);
        assertThat(h.stats(QUEUE).ready()).isEqualTo(2);
        publishOnce(1, 2);
        assertThat(h.stats(QUEUE).ready()).isEqualTo(3);
        assertThat(evictions().recordBytes()).isZero();
    }

    @Test
    void aProducerThatTheGroupsLimitEvictsIsToldSoToo() {
        h.apply(new MachineLimits(1, DAY_MS, 9, 9, 9, 9, 1 << 20, 9, 9, 9).forShard());
        publishOnce(1, 1);
        publishOnce(2, 1);
        assertToldOfEviction(publishOnce(1, 1));
        assertThat(h.stats(QUEUE).ready()).isEqualTo(2);
    }

    @Test
    void theNameOfAnEvictedProducerStartsOverWhenItWouldHaveExpired() {
        publishOnce(1, 1);
        h.tick(DAY_MS);
        publishOnce(2, 1);
        evict(Kind.NAMED_PRODUCERS, h.nowMs);
        h.tick(6 * DAY_MS);
        assertThat(only(publishOnce(1, 1), ShardEvent.Confirmed.class)).hasSize(1);
        assertThat(evictions().recordBytes()).isPositive();
        h.tick(DAY_MS);
        assertThat(evictions().recordBytes()).isZero();
    }

    /** Returns whether the queue was closed for its expiry after a day without use. The query must agree. */
    private boolean closeIfIdle(long queueId) {
        List<Long> idle = h.machine.groups().idleQueues(new IdleQueues.Query(GROUP, List.of(queueId), DAY_MS), h.nowMs);
        List<Sent> sent = h.apply(DeclareCommand.expiry("q" + queueId, DAY_MS).forGroup(TENANT, GROUP));
        boolean closed = only(sent, ShardEvent.Failed.class).isEmpty();
        assertThat(idle).hasSize(closed ? 1 : 0);
        return closed;
    }

    @Test
    void anIdleStreamIsClosedOnlyWithoutMessagesAndUseAndThenConfirmsNothing() {
        h.queue(TOPIC, QueueOptions.DEFAULT.with(Map.of("form", "stream", "maxAgeMs", 2 * DAY_MS)));
        h.apply(publish(1, h.openProducer(1), 1, false, TOPIC, plain(1, 1)));
        h.tick(DAY_MS + 1);
        assertThat(closeIfIdle(TOPIC)).as("with a message").isFalse();
        h.apply(new CountReadsCommand(TOPIC, 1, 1).forGroup(TENANT, GROUP));
        h.tick(DAY_MS / 2);
        h.apply(new CountReadsCommand(TOPIC, 1, 1).forGroup(TENANT, GROUP));
        h.tick(DAY_MS - 1);
        assertThat(h.stats(TOPIC).ready()).isZero();
        assertThat(closeIfIdle(TOPIC)).as("after a read").isFalse();
        h.tick(1);
        assertThat(closeIfIdle(TOPIC)).isTrue();

        h.restart();
        h.tick(59_000);
        assertThat(only(
                        h.apply(publish(2, h.openProducer(2), 1, false, TOPIC, plain(2, 1))),
                        ShardEvent.Confirmed.class))
                .isEmpty();
        h.tick(1_000);
        assertThat(only(
                        h.apply(publish(3, h.openProducer(3), 1, false, TOPIC, plain(3, 1))),
                        ShardEvent.Confirmed.class))
                .hasSize(1);
    }

    @Test
    void aConsumerOrADurableSubscriptionKeepsAnIdleStream() {
        h.queue(TOPIC, QueueOptions.DEFAULT.with(Map.of("form", "stream")));
        h.apply(h.subscribe(2, QUEUE, 1));
        subscribeAndLeave(new SubscriptionSpec("old", "", true));
        h.tick(2 * DAY_MS);
        assertThat(closeIfIdle(QUEUE)).isFalse();
        assertThat(closeIfIdle(TOPIC)).isFalse();
    }

    private void expire(ClientExpiry expiry) {
        h.apply(MachineLimits.DEFAULT.with(expiry).forShard());
        h.restart();
    }

    private void initTransactions(String id) {
        send(1, new TransactCommand(TransactionStep.init(id, TransactionStep.Writer.NONE, h.index, 60_000)));
    }

    private int transactionalIdCount() {
        return Objects.requireNonNull(evictions().idle(Kind.TRANSACTIONAL_IDS)).idleCount();
    }

    @Test
    void transactionalIdsAreEvictedOrExpireAsTheOperatorSays() {
        initTransactions("a");
        h.tick(1);
        initTransactions("b");
        evict(Kind.TRANSACTIONAL_IDS, h.nowMs - 1);
        expire(new ClientExpiry(1_000, 7 * DAY_MS, 0, 0));
        h.tick(999);
        assertThat(transactionalIdCount()).isEqualTo(1);
        h.tick(1);
        assertThat(transactionalIdCount()).isZero();
    }

    private void claimAndLeave(String clientId, String keyName, long expiryMs) {
        long sender = h.index;
        send(sender, new ClaimCommand(clientId, keyName, ClaimMode.RESUME, expiryMs, 0, 0, ByteBuffer.allocate(0)));
        send(sender, new ChangeSessionStateCommand(sender, 1, true, true, expiryMs, Map.of(), 0));
    }

    private int sessionCountAfter(long ms) {
        h.tick(ms);
        return Objects.requireNonNull(h.machine.mutableGroups().find(GROUP))
                .sessionStates()
                .size();
    }

    @Test
    void oldAndNewSessionsExpireByTheOperatorsLimit() {
        claimAndLeave("old", "key", Long.MAX_VALUE);
        assertThat(sessionCountAfter(400 * DAY_MS)).isEqualTo(1);
        expire(new ClientExpiry(7 * DAY_MS, 7 * DAY_MS, DAY_MS, 0));
        claimAndLeave("new", "key", Long.MAX_VALUE);
        claimAndLeave("brief", "key", 1_000);
        assertThat(List.of(sessionCountAfter(0), sessionCountAfter(1_000), sessionCountAfter(DAY_MS)))
                .containsExactly(2, 1, 0);
    }

    @Test
    void aConsumerGroupMayBeKeptForLongerThanAWeek() {
        claimAndLeave(ConsumerGroupEntries.clientId("old"), ConsumerGroupEntries.KEY_NAME, 7 * DAY_MS);
        expire(new ClientExpiry(7 * DAY_MS, 30 * DAY_MS, 1, 0));
        claimAndLeave(ConsumerGroupEntries.clientId("new"), ConsumerGroupEntries.KEY_NAME, 7 * DAY_MS);
        assertThat(List.of(sessionCountAfter(29 * DAY_MS), sessionCountAfter(DAY_MS)))
                .containsExactly(2, 0);
    }

    private void subscribeAndLeave(SubscriptionSpec spec) {
        h.apply(h.subscribe(1, TOPIC, 1, spec));
        send(1, new UnsubscribeCommand());
    }

    private List<String> subscriptionsAfter(long ms) {
        h.tick(ms);
        return h.machine.queues().subscriptions(GROUP, TOPIC, "", 10).stream()
                .map(SubscriptionStats::name)
                .toList();
    }

    @Test
    void unusedSubscriptionsExpireByTheOperatorsDefaultUnlessTheyAreDeclaredOrHaveTheirOwn() {
        h.queue(TOPIC, QueueOptions.DEFAULT.with(Map.of("form", "topic", "defaultSubscription", "declared")));
        subscribeAndLeave(new SubscriptionSpec("old", "", true));
        h.apply(h.subscribe(2, TOPIC, 1, new SubscriptionSpec("used", "", true)));
        h.tick(400 * DAY_MS);
        expire(new ClientExpiry(7 * DAY_MS, 7 * DAY_MS, 0, DAY_MS));
        subscribeAndLeave(new SubscriptionSpec("new", "", true));
        subscribeAndLeave(new SubscriptionSpec("own", "", true).withExpireAfterMs(2 * DAY_MS));
        assertThat(subscriptionsAfter(DAY_MS - 1)).hasSize(5);
        assertThat(subscriptionsAfter(1)).containsExactlyInAnyOrder("declared", "used", "own");
    }

    @Test
    void aRefusedSessionIsToldWhichCommandDeletesOffsets() {
        ClaimCommand claim = new ClaimCommand("id", "key", ClaimMode.RESUME, DAY_MS, 0, 0, ByteBuffer.allocate(0));
        List<Sent> sent = h.apply(claim.from(TENANT, GROUP, ORIGIN, 1).overLimit());
        assertThat(only(sent, ShardEvent.Failed.class).get(0).message()).contains("sluice presence delete", "offsets");
    }

    @Test
    void anOlderFormatIsNotGivenTheOperatorsExpiry() {
        MachineLimits limits = MachineLimits.DEFAULT.with(new ClientExpiry(1, 2, 3, 4));
        assertThat(limits.inVersion(FormatFeature.CLIENT_EXPIRY.since() - 1)).isEqualTo(MachineLimits.DEFAULT);
    }

    @Test
    void aConsumerGroupLosesItsLongerExpiryWhenTheSettingReturnsToTheDefault() {
        expire(new ClientExpiry(7 * DAY_MS, 30 * DAY_MS, 0, 0));
        claimAndLeave(ConsumerGroupEntries.clientId("g"), ConsumerGroupEntries.KEY_NAME, 7 * DAY_MS);
        expire(ClientExpiry.DEFAULT);
        assertThat(List.of(sessionCountAfter(7 * DAY_MS - 1), sessionCountAfter(1)))
                .containsExactly(1, 0);
    }

    private void assertExpiresAlthoughSetBetween(Payload away, Payload back) {
        h.queue(TOPIC, QueueOptions.DEFAULT.with(Map.of("form", "topic")));
        subscribeAndLeave(new SubscriptionSpec("old", "", true));
        claimAndLeave("old", "key", Long.MAX_VALUE);
        h.apply(away.forGroup(TENANT, GROUP));
        expire(new ClientExpiry(7 * DAY_MS, 7 * DAY_MS, DAY_MS, DAY_MS));
        h.apply(back.forGroup(TENANT, GROUP));
        assertThat(subscriptionsAfter(DAY_MS - 1)).containsExactly("old");
        assertThat(subscriptionsAfter(1)).isEmpty();
        assertThat(sessionCountAfter(0)).isZero();
    }

    @Test
    void theSettingsReachAGroupThatWasHeld() {
        assertExpiresAlthoughSetBetween(
                new HoldGroupCommand(1, HoldGroupCommand.Step.HOLD),
                new HoldGroupCommand(1, HoldGroupCommand.Step.LIFT));
    }

    @Test
    void theSettingsReachAnUndeletedGroup() {
        assertExpiresAlthoughSetBetween(
                new SoftDeleteCommand(1_000, 0), new DefineGroupCommand(1_001, GroupForm.WORK, "acme", "g"));
    }

    @Test
    void theSettingsReachAnUndeletedQueue() {
        QueueOptions topic = QueueOptions.DEFAULT.with(Map.of("form", "topic"));
        assertExpiresAlthoughSetBetween(
                new SoftDeleteCommand(1_000, TOPIC), new DefineQueueCommand(1_001, TOPIC, 0, "q" + TOPIC, topic));
    }

    @Test
    void theSettingsReachAnUndeletedSubscription() {
        DurablePage.Durable old = new DurablePage.Durable("old", "", "", 0, false);
        assertExpiresAlthoughSetBetween(
                new SoftDeleteSubscriptionCommand(1_000, TOPIC, Step.DELETE, 1_000, old, Long.MAX_VALUE),
                new SoftDeleteSubscriptionCommand(1_001, TOPIC, Step.UNDELETE, 1_000, old, Long.MAX_VALUE));
    }

    @Test
    void theSettingsReachAnAdoptedGroup() {
        TwoShards two = new TwoShards((shard, sent) -> {});
        two.raise(FormatFeature.CLIENT_EXPIRY.since());
        two.group(GROUP, 0);
        ClaimCommand claim = new ClaimCommand("id", "key", ClaimMode.RESUME, 9 * DAY_MS, 0, 0, ByteBuffer.allocate(0));
        two.apply(claim.from(TENANT, GROUP, ORIGIN, 1));
        two.apply(new ChangeSessionStateCommand(1, 1, true, true, 9 * DAY_MS, Map.of(), 0)
                .from(TENANT, GROUP, ORIGIN, 1));
        Harness target = two.shards.get(1);
        target.apply(MachineLimits.DEFAULT
                .with(new ClientExpiry(DAY_MS, DAY_MS, DAY_MS, 0))
                .forShard());
        two.move(GROUP, () -> {});
        target.tick(DAY_MS);
        assertThat(Objects.requireNonNull(target.machine.mutableGroups().find(GROUP))
                        .sessionStates()
                        .size())
                .isZero();
    }
}
