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
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What ends without a client waits for one that its node has sent away. */
class AwaitedClientsTest {
    private static final int RETURN_MS = 10_000;
    private static final Payload SENT_AWAY = new UnsubscribeCommand(false, RETURN_MS);
    private static final long LOCAL = LocalQueueIds.of(GROUP, "local");
    private static final long TOPIC = 10;
    private static final long CONSUMER = 5;

    private final RoutedGroup group = new RoutedGroup().raised();

    static Stream<Payload> departures() {
        return Stream.of(
                SENT_AWAY,
                new DetachConsumerCommand(0, 1, true, true, RETURN_MS),
                new DetachConsumerCommand(5_000, 0, false, false, RETURN_MS));
    }

    @ParameterizedTest
    @MethodSource("departures")
    void anAutoDeleteQueueCollectsMessagesAndEndsWithAnEvent(Payload departure) {
        consumeLocal(true, 0);
        leave(departure);
        group.pass(5_000);
        group.pass(4_999);
        publish("local");
        restart();
        group.pass(1);
        group.pass(299_999);
        assertThat(group.home().stats(LOCAL).ready()).isOne();
        assertThat(endedInNextMs()).containsExactly(new Effect.EndedUnused(TENANT, "local", "", "", 1));
        assertThat(count(false)).isZero();
    }

    @Test
    void anAutoDeleteQueueThatStaysEmptyEndsSoon() {
        consumeLocal(true, 0);
        leave(SENT_AWAY);
        group.pass(RETURN_MS - 1);
        assertThat(count(false)).isOne();
        assertThat(endedInNextMs()).isEmpty();
        assertThat(count(false)).isZero();
    }

    @Test
    void aPassiveDeclarationDoesNotKeepAWaitingAutoDeleteQueueForEver() {
        consumeLocal(true, 0);
        leave(SENT_AWAY);
        group.pass(RETURN_MS - 1);
        group.apply(new DeclareCommand(DeclareAction.INSPECT, "local", 0, true, 0, 9, LocalQueueSpec.NONE));
        group.pass(4_999);
        assertThat(count(false)).isOne();
        group.pass(1);
        assertThat(count(false)).isZero();
    }

    @Test
    void anAutoDeleteQueueThatIsDeclaredAgainWaitsForItsFirstConsumer() {
        consumeLocal(true, 0);
        leave(SENT_AWAY);
        LocalQueueSpec spec = new LocalQueueSpec(false, true, 0, QueueOptions.DEFAULT, "");
        group.apply(new DeclareCommand(DeclareAction.MAKE, "local", 0, true, 0, 9, spec));
        group.pass(600_000);
        assertThat(count(false)).isOne();
    }

    @Test
    void anAutoDeleteQueueEndsAtOnceWhenItsConsumerHasReturnedAndLeaves() {
        consumeLocal(true, 0);
        publish("local");
        leave(SENT_AWAY);
        group.shards.move(GROUP, () -> {});
        assertThat(group.drain(LOCAL, SettleCommand.Outcome.ACK)).containsExactly(1L);
        assertThat(count(false)).isZero();
    }

    @Test
    void messagesThatGoWithTheLastConsumerLeaveAnEvent() {
        consumeLocal(true, 0);
        publish("local");
        var effects =
                group.home().apply(RoutedGroup.command(new UnsubscribeCommand()).withSender(CONSUMER));
        assertThat(Harness.only(effects, Effect.EndedUnused.class))
                .containsExactly(new Effect.EndedUnused(TENANT, "local", "", "", 1));
    }

    @Test
    void theIdleTimeOfAQueueBeginsLater() {
        consumeLocal(false, 1_000);
        publish("local");
        leave(SENT_AWAY);
        group.pass(RETURN_MS + 999);
        assertThat(endedInNextMs()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void aNamedSubscriptionCollectsMessagesAndEndsWithAnEvent(int expireAfterMs) {
        consumeTopic(new SubscriptionSpec("s", "", expireAfterMs > 0).withExpireAfterMs(expireAfterMs));
        leave(SENT_AWAY);
        publish("q10");
        restart();
        group.pass(RETURN_MS + expireAfterMs - 1);
        assertThat(endedInNextMs()).containsExactly(new Effect.EndedUnused(TENANT, "q10", "s", "", 1));
        assertThat(subscriptions()).isEmpty();
    }

    @Test
    void aSubscriptionThatIsNotDurableEndsAtOnceWhenItsConsumerHasReturnedAndLeaves() {
        SubscriptionSpec spec = new SubscriptionSpec("s", "", false);
        consumeTopic(spec);
        leave(SENT_AWAY);
        publish("q10");
        group.shards.move(GROUP, () -> {});
        group.shards.apply(group.home().subscribe(CONSUMER, TOPIC, 1, spec));
        assertThat(subscriptions()).extracting(SubscriptionStats::unacked).containsExactly(1L);
        leave(new UnsubscribeCommand());
        assertThat(subscriptions()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void theExpiryOfAPresenceBeginsLaterIfItHasOne(int expiryMs) {
        ClaimCommand claim =
                new ClaimCommand("device", "key", ClaimMode.RESUME, expiryMs, 0, 0, ByteBuffer.allocate(0));
        group.shards.apply(RoutedGroup.command(claim).withSender(6));
        leave(new ChangeSessionStateCommand(6, 1, false, true, -1, Map.of(), RETURN_MS));
        assertThat(count(true)).isEqualTo(expiryMs == 0 ? 0 : 1);
        group.pass(RETURN_MS + 999);
        assertThat(count(true)).isEqualTo(expiryMs == 0 ? 0 : 1);
        group.pass(1);
        assertThat(count(true)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void theDelayOfAWillBeginsLaterIfItHasOne(int delayMs) {
        group.queue(11, Map.of());
        ByteBuffer will = Messages.encode(List.of(new Messages.Spec(1)));
        group.shards.apply(
                RoutedGroup.command(new ClaimCommand("device", "key", ClaimMode.RESUME, 60_000, 11, delayMs, will))
                        .withSender(6));
        leave(new ChangeSessionStateCommand(6, 1, false, true, -1, Map.of(), RETURN_MS));
        group.pass(delayMs == 0 ? 0 : RETURN_MS + 999);
        group.forward();
        assertThat(group.home().stats(11).ready()).isEqualTo(delayMs == 0 ? 1 : 0);
        group.pass(1);
        group.forward();
        assertThat(group.home().stats(11).ready()).isOne();
    }

    private void consumeLocal(boolean autoDelete, long idleMs) {
        LocalQueueSpec spec = new LocalQueueSpec(false, autoDelete, idleMs, QueueOptions.DEFAULT, "");
        group.apply(new DeclareCommand(DeclareAction.MAKE, "local", 0, true, 0, 9, spec));
        group.shards.apply(group.home().subscribe(CONSUMER, LOCAL, 1));
    }

    private void consumeTopic(SubscriptionSpec spec) {
        group.shards.queue(GROUP, TOPIC, QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.TOPIC));
        group.shards.apply(group.home().subscribe(CONSUMER, TOPIC, 1, spec));
    }

    private void leave(Payload command) {
        group.shards.apply(RoutedGroup.command(command).withSender(CONSUMER));
    }

    private void publish(String queue) {
        group.publish("", List.of(new Messages.Spec(1).withKey(queue)));
    }

    private void restart() {
        long hash = group.home().machine.stateHash();
        group.home().restart();
        assertThat(group.home().machine.stateHash()).isEqualTo(hash);
    }

    private List<Effect.EndedUnused> endedInNextMs() {
        return Harness.only(group.home().tick(1), Effect.EndedUnused.class);
    }

    private List<SubscriptionStats> subscriptions() {
        return group.home().machine.queues().subscriptions(GROUP, TOPIC, "", 5);
    }

    private int count(boolean sessionStates) {
        return group.home()
                .machine
                .groups()
                .temporaryState(new LocalsPage.Query(GROUP, sessionStates, "", 0, 1))
                .total();
    }
}
