package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MessageHistory;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.machine.exchange.RoutingRules;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What {@link RoutingSimulationTest} does not reach: limits, transactions, other forms and live consumers. */
class ExchangesTest {
    private static final String FANOUT = "amq.fanout";

    private final RoutedGroup group = new RoutedGroup();

    private void bound(long id, Map<String, ?> arguments) {
        group.queue(id, arguments);
        group.bind(FANOUT, id, "");
    }

    private static List<Messages.Spec> keyed(String... keys) {
        return IntStream.range(0, keys.length)
                .mapToObj(i -> new Messages.Spec(i).withKey(keys[i]))
                .toList();
    }

    @Test
    void aTransactionReturnsItsUnroutedMessagesAndStoresTheOthersOrNone() {
        group.queue(10, Map.of("x-max-length", 3, "x-overflow", "reject-publish"));
        Routing mandatory = new Routing("", List.of(), true);
        assertThat(group.publish(group.next(mandatory, keyed("q10", "a", "b", "q10"), true)))
                .containsExactly("returned 2 from 1", "OK");
        assertThat(group.publish(group.next(mandatory, keyed("q10", "a", "q10"), true)))
                .containsExactly("QUOTA_EXCEEDED");
        assertThat(group.publish(group.next(Routing.to("none"), keyed("q10"), true)))
                .containsExactly("NOT_FOUND");
        assertThat(group.drain(10, SettleCommand.Outcome.ACK)).containsExactly(0L, 3L);
    }

    @Test
    void boundsOnReadyMessagesSpareWhatConsumersTakeOfABatch() {
        bound(10, Map.of("x-max-length", 2, "x-overflow", "reject-publish"));
        bound(11, Map.of("x-max-length", 1));
        group.home().apply(group.home().subscribe(50, 10, 3), group.home().subscribe(51, 11, 3));
        assertThat(group.publish(FANOUT, Harness.plain(1, 6)))
                .containsExactly("OK", "OK", "OK", "OK", "OK", "QUEUE_FULL");
        assertThat(group.drain(10, SettleCommand.Outcome.ACK)).containsExactly(4L, 5L);
        assertThat(group.drain(11, SettleCommand.Outcome.ACK)).containsExactly(5L);
        assertThat(group.home().stats(11).unacked()).isEqualTo(3);
    }

    @Test
    void theLeastTimeToLiveHolds() {
        bound(10, Map.of("x-message-ttl", 100));
        group.publish(FANOUT, List.of(new Messages.Spec(1, "", 50, 0, 8), new Messages.Spec(2, "", 500, 0, 8)));
        group.pass(50);
        assertThat(group.home().stats(10).ready()).isOne();
        group.pass(50);
        assertThat(group.home().stats(10).ready()).isZero();
    }

    @Test
    void queuesOfEveryFormCanBeBound() {
        for (GroupForm form : GroupForm.values()) {
            long id = 10L + form.ordinal();
            group.shards.queue(Harness.GROUP, id, QueueOptions.DEFAULT.with(QueueOption.FORM, form));
            group.bind(FANOUT, id, "");
            group.home().apply(group.home().subscribe(40 + id, id, 10));
        }
        assertThat(group.publish(FANOUT, keyed("a", "", "b"))).containsExactly("OK", "FORBIDDEN", "OK");
        for (GroupForm form : GroupForm.values()) {
            assertThat(group.home().stats(10L + form.ordinal()).unacked())
                    .as("%s", form)
                    .isEqualTo(2);
        }
    }

    @Test
    void aWideFanOutIsSpreadOverCommandsAndTicks() {
        for (long id = 10; id < 110; id++) {
            bound(id, Map.of());
            group.home().applyUnverified(group.home().subscribe(id, id, 1));
        }
        PublishCommand publish = group.next(Routing.to(FANOUT), Harness.plain(1, 1_000), false);
        assertThat(group.publish(publish)).startsWith("OK").endsWith("UNAVAILABLE");
        assertThat(group.home().machine.ledgers().usage(Harness.TENANT).unacked())
                .isEqualTo(64);
        assertThat(group.publish(publish)).containsOnly("OK");
        group.pass(0);
        assertThat(group.home().machine.ledgers().usage(Harness.TENANT).unacked())
                .isEqualTo(100);
        assertThat(group.home().stats(109).ready()).isEqualTo(999);
    }

    @Test
    void matchingNeverBacktracksAndHasALimit() {
        group.queue(10, Map.of());
        group.bind("amq.topic", 10, "#.".repeat(120) + "b");
        assertThat(group.publish("amq.topic", keyed("a.".repeat(120) + "b"))).containsExactly("OK");
        assertThat(group.publish("amq.topic", keyed("a.".repeat(500)))).containsExactly("QUOTA_EXCEEDED");
        assertThat(group.home().stats(10).ready()).isOne();
    }

    @Test
    void aTenantOverItsLimitsCanOnlyDeclareWhatExists() {
        IntFunction<ShardCommand> declare = i -> RoutedGroup.command(new ChangeRoutingCommand(
                new RoutingChange.DeclareExchange(ExchangeSpec.of("x" + i, ExchangeType.DIRECT))));
        assertThat(RoutedGroup.outcome(group.shards.apply(declare.apply(0).overLimit())))
                .isEqualTo("QUOTA_EXCEEDED");
        List<Harness.Sent> sent = group.home()
                .apply(IntStream.rangeClosed(0, RoutingRules.MAX_EXCHANGES)
                        .mapToObj(declare)
                        .toArray(ShardCommand[]::new));
        assertThat(Harness.only(sent, ShardEvent.Failed.class))
                .extracting(ShardEvent.Failed::code)
                .containsExactly(ErrorCode.QUOTA_EXCEEDED);
        assertThat(RoutedGroup.outcome(group.shards.apply(declare.apply(0).overLimit())))
                .isEqualTo("OK");
    }

    @Test
    void deadLettersDoNotMultiplyWhileTheTenantIsOverItsLimits() {
        LongStream.range(10, 13).forEach(id -> bound(id, Map.of("x-message-ttl", 1, "x-dead-letter-exchange", FANOUT)));
        group.publish("", keyed("q10"));
        group.pass(1);
        ShardCommand forward =
                RoutedGroup.command(group.deadLetters(group.shards.outboxes().get(0), 1));
        group.shards.apply(forward.overLimit());
        assertThat(group.home().stats(11).ready()).isZero();
        group.shards.apply(forward);
        assertThat(group.home().stats(11).ready()).isOne();
        group.pass(1);
        LongStream.range(11, 13).forEach(id -> group.apply(new PurgeQueueCommand(9, id, false)));
        group.pass(0);
        assertThat(group.shards.liveBytes()).isZero();
    }

    @Test
    void noDeadLetterBecomesSeveralWhileTheTenantStoresTwiceItsQuota() {
        group.raised();
        bound(10, Map.of());
        bound(11, Map.of());
        group.queue(12, Map.of("x-message-ttl", 1, "x-dead-letter-exchange", FANOUT));
        group.publish("", keyed("q12"));
        group.pass(1);
        ShardCommand forward =
                RoutedGroup.command(group.deadLetters(group.shards.outboxes().get(0), 1));
        group.shards.apply(forward.overLimit().farOverLimit());
        assertThat(group.home().stats(11).ready()).isZero();
        group.shards.apply(forward.overLimit());
        assertThat(group.home().stats(11).ready()).isOne();
    }

    @Test
    void theAnswerTellsAChangeFromItsRepeat() {
        group.raised().queue(10, Map.of());
        BindingSpec binding = BindingSpec.of("x", "q10", "");
        for (RoutingChange change : List.of(
                new RoutingChange.DeclareExchange(ExchangeSpec.of("x", ExchangeType.DIRECT)),
                new RoutingChange.Bind(binding),
                new RoutingChange.Unbind(binding),
                new RoutingChange.DeleteExchange("x", false),
                new RoutingChange.PutPolicy(PolicySpec.of("p", "q", "all", 0, Map.of("max-length", 1))),
                new RoutingChange.PutPolicy(PolicySpec.of("p", "q", "all", 0, Map.of("max-length", 2))),
                new RoutingChange.DeletePolicy("p"))) {
            assertThat(group.apply(new ChangeRoutingCommand(change)).get(0).effect())
                    .isInstanceOf(ShardEvent.RoutingApplied.class);
            assertThat(group.apply(new ChangeRoutingCommand(change)).get(0).effect())
                    .isInstanceOf(ShardEvent.RoutingUnchanged.class);
        }
    }

    @Test
    void failedMessagesLeaveOnceTheQueueGetsAnExchange() {
        bound(10, Map.of());
        group.shards.queue(Harness.GROUP, 10, QueueOptions.DEFAULT.with(QueueOption.MAX_DELIVERIES, 1L));
        group.publish(FANOUT, keyed("a"));
        group.drain(10, SettleCommand.Outcome.REQUEUE);
        group.queue(10, Map.of("x-dead-letter-exchange", "none"));
        group.pass(0);
        ForwardCommand forward = group.deadLetters(group.shards.outboxes().get(0), 1);
        assertThat(MessageHistory.of(forward.messages(), 0).last().rabbitReason())
                .isEqualTo("delivery_limit");
        group.apply(forward);
        assertThat(group.home().stats(10).counters().dropped(DropReason.UNROUTED))
                .isOne();
    }
}
