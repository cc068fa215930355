package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.QueueSurvey.Subject;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DeclareCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three dead letters of queue 10 wait for the exchange x, which feeds queue 11 through y. Queue 12 is elsewhere. */
class UnroutedMessagesTest {
    private static final BindingSpec X_TO_Y = new BindingSpec("x", "y", true, "", Map.of());

    private final RoutedGroup group = new RoutedGroup().raised();

    UnroutedMessagesTest() {
        Stream.of("x", "y", "z")
                .forEach(name ->
                        group.change(new RoutingChange.DeclareExchange(ExchangeSpec.of(name, ExchangeType.FANOUT))));
        group.queue(11, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        group.queue(12, Map.of());
        group.change(new RoutingChange.Bind(X_TO_Y));
        group.bind("y", 11, "");
        group.bind("z", 12, "");
        kill(10, 3, Map.of("x-max-length", 0, "x-dead-letter-exchange", "x"));
    }

    private void kill(long queueId, int count, Map<String, ?> arguments) {
        group.queue(queueId, arguments);
        group.publish(
                "",
                Harness.plain(1, count).stream()
                        .map(each -> each.withKey("q" + queueId))
                        .toList());
    }

    private long count(Subject subject, byte[] change, Long... deleted) {
        List<QueueSurvey.Proposed> queues =
                Stream.of(deleted).map(QueueSurvey.Proposed::unchanged).toList();
        var query = new QueueSurvey.Query(GROUP, 0, queues, ByteBuffer.wrap(change), 0, List.of(), subject);
        return group.home().machine.groups().survey(query, 0).messages();
    }

    private long atRisk(RoutingChange change) {
        return count(Subject.AT_RISK, change.toBytes());
    }

    private long atRiskWithout(long queueId) {
        return count(Subject.AT_RISK, new byte[0], queueId);
    }

    private long purge(String queue) {
        var purge = new DeclareCommand(DeclareAction.PURGE, queue, 0, true, 0, 0, LocalQueueSpec.NONE);
        return Harness.only(group.apply(purge), ShardEvent.Declared.class)
                .get(0)
                .messages();
    }

    @Test
    void eachStepOfTheirRouteCountsAndNothingElse() {
        assertThat(List.of(
                        atRisk(new RoutingChange.DeleteExchange("x", false)),
                        atRisk(new RoutingChange.DeleteExchange("y", false)),
                        atRisk(new RoutingChange.Unbind(X_TO_Y)),
                        atRisk(new RoutingChange.Unbind(BindingSpec.of("y", "q11", ""))),
                        atRiskWithout(11)))
                .containsOnly(3L);
        assertThat(List.of(
                        atRisk(new RoutingChange.DeleteExchange("z", false)),
                        atRisk(new RoutingChange.Unbind(BindingSpec.of("y", "q11", "never bound"))),
                        atRiskWithout(10),
                        atRiskWithout(12)))
                .containsOnly(0L);

        group.forward();
        assertThat(atRiskWithout(11)).isZero();
    }

    @Test
    void theAlternateExchangeOfAPolicyIsARoute() {
        group.change(
                new RoutingChange.PutPolicy(PolicySpec.of("p", "^y", "all", 0, Map.of("alternate-exchange", "z"))));

        assertThat(atRiskWithout(12)).isEqualTo(3);
        assertThat(atRisk(new RoutingChange.DeletePolicy("p"))).isEqualTo(3);
        assertThat(atRisk(new RoutingChange.DeletePolicy("another"))).isZero();
    }

    @Test
    void theDefaultExchangeReachesAnyQueueUnlessTheKeyIsKnown() {
        kill(13, 10, Map.of("x-max-length", 0, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q12"));
        kill(14, 20, Map.of("x-max-length", 0, "x-dead-letter-exchange", ""));

        assertThat(atRiskWithout(12)).isEqualTo(30);
        assertThat(atRiskWithout(11)).isEqualTo(23);
    }

    @Test
    void thoseOfAFormerRouteOrADeletedQueueCountForTheGroup() {
        kill(13, 10, Map.of("x-max-length", 0, "x-dead-letter-exchange", "z"));
        assertThat(count(Subject.LEFT_BEHIND, new byte[0])).isZero();

        group.queue(10, Map.of("x-dead-letter-exchange", "z"));
        group.shards.keep(GROUP, 13);
        assertThat(count(Subject.LEFT_BEHIND, new byte[0])).isEqualTo(13);
    }

    @Test
    void theFiguresOfTheirQueueAndItsPurgeCountThem() {
        assertThat(group.home().machine.queues().details(GROUP, 10).figures()).containsEntry("deadLettering", 3L);
        assertThat(purge("q10")).isEqualTo(3);
        assertThat(group.home().machine.queues().details(GROUP, 10).figures()).doesNotContainKey("deadLettering");
    }

    @Test
    void soDoThoseOfAFullTarget() {
        group.forward();

        assertThat(group.home().machine.queues().details(GROUP, 11).figures()).containsEntry("awaitingRoom", 2L);
        assertThat(purge("q11")).isEqualTo(3);
    }
}
