package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.OutageCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SoftDeleteCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A local queue, a subscription and a presence each have 600 ms of their idle time left. */
class IdleClockTest {
    private static final long TOPIC = 10;
    private static final long HOUR_MS = 3_600_000;

    private final RoutedGroup group = new RoutedGroup().raised();

    IdleClockTest() {
        group.shards.queue(GROUP, TOPIC, QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.TOPIC));
        declare("idle", Map.of());
        group.shards.apply(
                group.home().subscribe(5, TOPIC, 1, new SubscriptionSpec("s", "", true).withExpireAfterMs(1_000)));
        group.shards.apply(RoutedGroup.command(new UnsubscribeCommand()).withSender(5));
        group.shards.apply(new ClaimCommand("device", "key", ClaimMode.RESUME, 1_000, 0, 0, ByteBuffer.allocate(0))
                .from(TENANT, GROUP, new Origin(2, 1, 0).pack(), 6));
        group.shards.apply(
                new SubscribeCommand(TOPIC, 1, 1_000, new SubscriptionSpec("owned", "", true).withPresence(6), "key")
                        .from(TENANT, GROUP, new Origin(2, 1, 0).pack(), 7));
        group.home().apply(new GatewayLostCommand(2, 1, 0).forShard());
        group.publish("", List.of(new Messages.Spec(1).withKey("idle"), new Messages.Spec(2).withKey("q10")));
        group.pass(400);
    }

    private void declare(String name, Map<String, ?> arguments) {
        LocalQueueSpec spec = new LocalQueueSpec(
                false, false, 1_000, RabbitArguments.of(arguments).options(), "");
        group.apply(new DeclareCommand(DeclareAction.MAKE, name, 0, true, 0, 9, spec));
    }

    private List<Integer> counts() {
        ShardMachine machine = group.home().machine;
        return List.of(
                machine.groups()
                        .temporaryState(new LocalsPage.Query(GROUP, false, "", 0, 1))
                        .total(),
                machine.queues().subscriptions(GROUP, TOPIC, "", 5).size(),
                machine.groups()
                        .temporaryState(new LocalsPage.Query(GROUP, true, "", 0, 1))
                        .total());
    }

    private void assertAllEndAfter(long ms) {
        long hash = group.home().machine.stateHash();
        group.home().restart();
        assertThat(group.home().machine.stateHash()).isEqualTo(hash);
        group.pass(ms - 1);
        assertThat(counts()).containsExactly(1, 2, 1);

        assertThat(Harness.only(group.home().tick(1), Effect.EndedUnused.class))
                .containsExactly(
                        new Effect.EndedUnused(TENANT, "q10", "owned", "device", 1),
                        new Effect.EndedUnused(TENANT, "idle", "", "", 1),
                        new Effect.EndedUnused(TENANT, "q10", "s", "", 1));
        assertThat(counts()).containsOnly(0);
    }

    private void outage(long sinceMs) {
        group.shards.shards.forEach(shard -> shard.nowMs += HOUR_MS);
        group.home().apply(new OutageCommand(sinceMs).forShard(), new TickCommand().forShard());
    }

    @Test
    void anOutageCountsOnce() {
        outage(group.home().nowMs);
        group.home().apply(new OutageCommand(0).forShard());
        assertAllEndAfter(600);
    }

    @Test
    void anOutageOfUnknownStartCountsFromTheLastEntry() {
        group.home().tick(0);
        group.pass(100);
        outage(0);
        assertAllEndAfter(600);
    }

    @Test
    void aSuspensionLastsThroughOutagesAndMoves() {
        group.home().machine.groups().suspensions(tenant -> true).forEach(group.shards::apply);
        outage(0);
        group.shards.move(GROUP, () -> {});
        group.pass(HOUR_MS);
        assertThat(group.home().machine.groups().suspensions(tenant -> true)).isEmpty();
        assertThat(group.home().machine.nextDueMs()).isEqualTo(Long.MAX_VALUE);

        group.home().machine.groups().suspensions(tenant -> false).forEach(group.shards::apply);
        assertAllEndAfter(600);
    }

    @Test
    void theGracePeriodOfADeletedGroupDoesNotCount() {
        QueueSurvey.Query ofSessionState = new QueueSurvey.Query(GROUP, 0, List.of(), ByteBuffer.allocate(0), 1);
        assertThat(group.home().machine.groups().survey(ofSessionState, 0).messages())
                .isOne();
        group.apply(new SoftDeleteCommand(100, 0));
        group.pass(HOUR_MS);
        assertThat(group.home().machine.nextDueMs()).isEqualTo(Long.MAX_VALUE);

        group.apply(new DefineGroupCommand(101, GroupForm.WORK, "acme", "g"));
        assertAllEndAfter(600);
    }

    @Test
    void aPresenceThatEndsTakesItsSubscriptionOutOfADeletedTopic() {
        group.apply(new SoftDeleteCommand(100, TOPIC));
        group.pass(HOUR_MS);
        group.home().restart();
        group.apply(new DefineQueueCommand(
                101, TOPIC, 0, "q10", QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.TOPIC)));

        assertThat(counts()).containsExactly(0, 1, 0);
    }

    @Test
    void theWayToAnotherShardDoesNotCount() {
        outage(group.home().nowMs);
        group.shards.move(GROUP, () -> group.pass(HOUR_MS));
        assertAllEndAfter(600);
    }

    @Test
    void anAutoDeleteQueueKeepsItsMessagesForAWhileWhenTheNodeOfItsConsumerFails() {
        long queueId = LocalQueueIds.of(GROUP, "auto");
        group.apply(new DeclareCommand(
                DeclareAction.MAKE,
                "auto",
                0,
                true,
                0,
                9,
                new LocalQueueSpec(false, true, 0, QueueOptions.DEFAULT, "")));
        group.publish("", List.of(new Messages.Spec(3).withKey("auto")));
        group.home().apply(group.home().subscribe(9, queueId, 1), new GatewayLostCommand(1, 1, 2_000).forShard());
        group.home().restart();
        group.pass(2_000);
        group.pass(299_999);
        assertThat(group.home().stats(queueId).ready()).isOne();
        assertThat(Harness.only(group.home().tick(1), Effect.EndedUnused.class)).hasSize(1);
    }

    @Test
    void messagesThatExpireInTheSameTickAsTheirQueueBecomeDeadLetters() {
        group.queue(11, Map.of());
        declare(
                "delay",
                Map.of("x-message-ttl", 900, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q11"));
        group.publish("", List.of(new Messages.Spec(3).withKey("delay")));
        group.pass(1_000);
        group.forward();
        assertThat(counts()).containsOnly(0);
        assertThat(group.drain(11, SettleCommand.Outcome.ACK)).containsExactly(3L);
    }
}
