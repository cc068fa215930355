package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.queuegroups.api.command.DeclareCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PoliciesTest {
    private final RoutedGroup group = new RoutedGroup();

    PoliciesTest() {
        group.shards.shards.forEach(shard -> shard.apply(new RaiseVersionCommand(4).forShard()));
    }

    private List<Long> take(long queueId) {
        return group.drain(queueId, SettleCommand.Outcome.ACK);
    }

    private String put(String name, String pattern, int priority, Map<String, ?> definition) {
        return group.change(new RoutingChange.PutPolicy(PolicySpec.of(name, pattern, "all", priority, definition)));
    }

    private List<String> policiesOf(List<Long> queueIds) {
        return group.home().machine.groups().policies(new PolicyQuery(Harness.GROUP, 0, 0, queueIds)).items().stream()
                .map(item -> ((RoutingChange.PutPolicy) item.decoded()).policy().name())
                .toList();
    }

    private List<Long> keptOfFive() {
        group.publish("amq.fanout", Harness.plain(1, 5));
        return take(10);
    }

    @Test
    void theStrongestPolicyHoldsUntilItChangesOrIsDeleted() {
        group.queue(10, Map.of("x-max-length", 4));
        group.bind("amq.fanout", 10, "");
        put("strong", "10$", 1, Map.of("max-length", 2));
        put("weak", "^q", 0, Map.of("max-length", 1));
        put("other", "^10", 9, Map.of("max-length", 1));
        assertThat(keptOfFive()).containsExactly(4L, 5L);
        put("strong", "10$", 1, Map.of("max-length", 3));
        group.queue(10, Map.of("x-max-length", 4));
        group.shards.move(Harness.GROUP, () -> {});
        assertThat(keptOfFive()).hasSize(3);
        group.change(new RoutingChange.DeletePolicy("strong"));
        assertThat(keptOfFive()).hasSize(1);
        group.change(new RoutingChange.DeletePolicy("weak"));
        assertThat(keptOfFive()).hasSize(4);
    }

    @Test
    void aTimeToLiveReachesWaitingMessages() {
        group.queue(10, Map.of());
        group.queue(11, Map.of());
        group.bind("amq.fanout", 10, "");
        group.publish("amq.fanout", Harness.plain(1, 2));
        put("p", "q10", 0, Map.of("message-ttl", 100, "dead-letter-exchange", "", "dead-letter-routing-key", "q11"));
        group.pass(2_000);
        group.shards.outboxes().forEach(id -> group.apply(group.deadLetters(id, 10)));
        assertThat(take(11)).containsExactly(1L, 2L);
    }

    @Test
    void aLargeGroupChangesInStepsAlsoAcrossAMove() {
        List<Long> ids = LongStream.range(10, 130).boxed().toList();
        ids.forEach(id -> group.queue(id, Map.of()));
        put("p", "q", 0, Map.of("max-length", 1));
        assertThat(policiesOf(ids)).hasSizeBetween(1, ids.size() - 1);
        group.shards.move(Harness.GROUP, () -> {});
        assertThat(policiesOf(ids)).hasSameSizeAs(ids);
    }

    @Test
    void anExchangeWithoutAnAlternateTakesThatOfItsPolicy() {
        group.queue(10, Map.of());
        group.bind("amq.fanout", 10, "");
        put("p", "^e", 0, Map.of("alternate-exchange", "amq.fanout"));
        group.change(new RoutingChange.DeclareExchange(ExchangeSpec.of("e1", ExchangeType.DIRECT)));
        group.change(new RoutingChange.DeclareExchange(
                new ExchangeSpec("e2", ExchangeType.DIRECT, true, false, false, "amq.topic")));
        group.publish("e1", Harness.plain(1, 1));
        group.publish("e2", Harness.plain(2, 1));
        put("stronger", "1", 1, Map.of());
        group.publish("e1", Harness.plain(3, 1));
        assertThat(take(10)).containsExactly(1L);
    }

    @Test
    void thePatternsOfAGroupHaveABoundThatExactNamesDoNotUse() {
        assertThat(put("a", "a{2047}", 0, Map.of())).isEqualTo("OK");
        assertThat(put("a", "b{2047}", 0, Map.of())).isEqualTo("OK");
        assertThat(put("b", "b", 0, Map.of())).isEqualTo("QUOTA_EXCEEDED");
        assertThat(put("b", "^Sales\\.Orders$", 0, Map.of())).isEqualTo("OK");
    }

    @Test
    void aTenantWithoutMemoryCanChangeAPolicyButNotEnlargeIt() {
        put("p", "^q", 0, Map.of("max-length", 9));
        Map.of("^r", "OK", "^longer", "QUOTA_EXCEEDED").forEach((pattern, outcome) -> {
            RoutingChange change =
                    new RoutingChange.PutPolicy(PolicySpec.of("p", pattern, "all", 0, Map.of("max-length", 1)));
            assertThat(RoutedGroup.outcome(group.shards.apply(RoutedGroup.command(new ChangeRoutingCommand(change))
                            .overLimit())))
                    .isEqualTo(outcome);
        });
    }

    @Test
    void theDefaultDeadLetterQueueTakesNoPolicy() {
        put("all", "", 0, Map.of("message-ttl", 1));
        group.apply(new DefineQueueCommand(9, 10, 0, QueueOption.DEFAULT_DEAD_LETTER_QUEUE, QueueOptions.DEFAULT));
        group.queue(11, Map.of());
        assertThat(policiesOf(List.of(10L, 11L))).containsExactly("all");
    }

    private String declare(DeclareAction action, String name, int conditions, long idleMs) {
        LocalQueueSpec spec = new LocalQueueSpec(false, false, idleMs, QueueOptions.DEFAULT, "");
        return RoutedGroup.outcome(group.apply(new DeclareCommand(action, name, conditions, true, 0, 10, spec)));
    }

    /** Unlike a declaration, a binding does not count as a use. */
    private List<String> existing(String... names) {
        return Stream.of(names)
                .filter(name -> group.change(new RoutingChange.Bind(BindingSpec.of("amq.fanout", name, "")))
                        .equals("OK"))
                .toList();
    }

    @Test
    void theShorterIdleTimeHoldsAndOtherChangesDoNotRestartIt() {
        declare(DeclareAction.MAKE, "short", 0, 10_000);
        declare(DeclareAction.MAKE, "long", 0, 900_000);
        assertThat(declare(DeclareAction.INSPECT, "plain", DeclareAction.MAKE_IF_EXPIRING, 0))
                .isEqualTo("NOT_FOUND");
        put("p", "", 0, Map.of("expires", 60_000));
        declare(DeclareAction.INSPECT, "plain", DeclareAction.MAKE_IF_EXPIRING, 0);
        group.shards.move(Harness.GROUP, () -> {});
        group.pass(40_000);
        assertThat(existing("short", "long", "plain")).containsExactly("long", "plain");
        put("p", "", 0, Map.of("expires", 60_000, "max-length", 1));
        group.pass(40_000);
        assertThat(existing("long", "plain")).isEmpty();
    }

    @Test
    void aQueueStopsExpiringWhenItsPolicyIsDeleted() {
        put("p", "", 0, Map.of("expires", 60_000));
        declare(DeclareAction.INSPECT, "plain", DeclareAction.MAKE_IF_EXPIRING, 0);
        group.change(new RoutingChange.DeletePolicy("p"));
        group.pass(80_000);
        assertThat(existing("plain")).hasSize(1);
    }

    @Test
    void aDeadLetterExchangeReplacesTheDefaultOfJmsWhileItsPolicyHolds() {
        group.queue(11, Map.of());
        group.queue(12, Map.of());
        QueueOptions jms = QueueOptions.DEFAULT.with(Map.of("outcomeRule", "jms", "deadLetterQueue", "DLQ"));
        group.apply(new DefineQueueCommand(99, 10, 12, "q10", jms));
        group.bind("amq.fanout", 10, "");
        put("p", "q10", 0, Map.of("message-ttl", 1_000, "dead-letter-exchange", "", "dead-letter-routing-key", "q11"));
        group.publish("amq.fanout", Harness.plain(1, 1));
        group.drain(10, SettleCommand.Outcome.DISCARD);
        group.publish("amq.fanout", Harness.plain(2, 1));
        group.pass(3_000);
        group.forward();
        assertThat(take(11)).containsExactly(1L, 2L);
        group.change(new RoutingChange.DeletePolicy("p"));
        group.publish("amq.fanout", Harness.plain(3, 1));
        group.drain(10, SettleCommand.Outcome.DISCARD);
        assertThat(take(12)).containsExactly(3L);
    }
}
