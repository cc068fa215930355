package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.ORIGIN;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.Clients.Taker;
import io.sluice.queuegroups.machine.Harness.Sent;
import io.sluice.queuegroups.machine.Messages.Spec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry, exclusive consumers, deletion on leaving, mandatory messages, and order by a header. */
class SubscriptionOptionsTest {
    private static final SubscriptionSpec NAMED = new SubscriptionSpec("a", "", true);
    private static final long QUEUE = 10;

    private final Harness h = new Harness();
    private final Clients clients = new Clients(h);
    private long number = 500;

    @BeforeEach
    void raise() {
        h.apply(new RaiseVersionCommand(3).forShard());
    }

    private List<Sent> receive(SubscriptionSpec spec) {
        var request = new ReceiveCommand.Request(++number, QUEUE, spec, 10, 1_000, 0, 5_000, false);
        return h.apply(new ReceiveCommand(List.of(request)).from(TENANT, GROUP, ORIGIN, 99));
    }

    private String refusal(SubscriptionSpec spec) {
        return Harness.only(h.apply(h.subscribe(++number, QUEUE, 1, spec)), ShardEvent.Failed.class)
                .get(0)
                .message();
    }

    private static List<String> rejected(List<Sent> sent) {
        return Harness.only(sent, ShardEvent.Rejected.class).stream()
                .map(range -> range.firstSequence() + "-" + range.lastSequence() + " " + range.code())
                .toList();
    }

    private static Spec keyed(long id, String key) {
        return new Spec(id).withKey(key);
    }

    private void define(Map<String, Object> options) {
        h.queue(QUEUE, QueueOptions.DEFAULT.with(options));
    }

    private boolean exists() {
        return !h.machine.queues().subscriptions(GROUP, QUEUE, "", 1).isEmpty();
    }

    private String leaveAndDelete(Taker taker) {
        return Harness.only(
                        h.apply(new UnsubscribeCommand(true).from(TENANT, GROUP, ORIGIN, taker.sender)),
                        ShardEvent.ConsumerClosed.class)
                .get(0)
                .message();
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "stream", "state"})
    void expiryRunsFromTheLastConsumersLeaving(String form) {
        define(Map.of("form", form));
        clients.subscribe(QUEUE, 1, NAMED.withExpireAfterMs(1_000)).unsubscribe();
        clients.pass(999);
        Taker taker = clients.subscribe(QUEUE, 1, NAMED);
        clients.send(QUEUE, List.of(keyed(1, "k")));
        clients.pass(5_000);
        taker.unsubscribe();
        clients.pass(999);
        clients.send(QUEUE, List.of(keyed(2, "k")));
        h.restart();
        assertThat(exists()).isTrue();
        clients.pass(1);
        assertThat(exists()).isFalse();
    }

    @Test
    void aPullReceiveMakesItsSubscriptionWhichExpiresAfterTheLastLease() {
        define(Map.of("form", "topic"));
        receive(NAMED.withExpireAfterMs(1_000));
        clients.send(QUEUE, Harness.plain(1, 1));
        assertThat(h.ids(receive(NAMED))).containsExactly(1L);
        clients.pass(5_999);
        assertThat(exists()).isTrue();
        clients.pass(1);
        assertThat(exists()).isFalse();
        assertThat(h.machine.ledgers().liveBytes(0, Long.MAX_VALUE)).isZero();
    }

    @Test
    void aDeclaredOneNeitherExpiresNorIsDeletedByAConsumer() {
        define(Map.of("form", "topic"));
        clients.subscribe(QUEUE, 1, NAMED.withExpireAfterMs(10)).unsubscribe();
        define(Map.of("form", "topic", "subscriptions", Map.of("a", "#")));
        clients.pass(100);
        assertThat(leaveAndDelete(clients.subscribe(QUEUE, 1, NAMED.withExpireAfterMs(10))))
                .contains("declares it");
        clients.pass(100);
        assertThat(exists()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic", "stream", "state"})
    void onlyTheLastConsumerDeletesItsSubscription(String form) {
        define(Map.of("form", form));
        Taker last = clients.subscribe(QUEUE, 1, NAMED);
        clients.send(QUEUE, List.of(keyed(1, "k")));
        assertThat(leaveAndDelete(clients.subscribe(QUEUE, 1, NAMED))).contains("others use it");
        assertThat(leaveAndDelete(last)).isEqualTo("unsubscribed");
        assertThat(exists()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic", "stream", "state"})
    void anExclusiveConsumerIsAlone(String form) {
        define(Map.of("form", form));
        SubscriptionSpec spec = form.equals("work") ? SubscriptionSpec.NONE : NAMED;
        Taker alone = clients.subscribe(QUEUE, 1, spec.withExclusive(true));
        h.restart();
        assertThat(refusal(spec)).contains("has an exclusive consumer");
        assertThat(Harness.only(receive(spec), ShardEvent.Failed.class)).hasSize(1);
        alone.unsubscribe();
        clients.subscribe(QUEUE, 1, spec);
        assertThat(refusal(spec.withExclusive(true))).contains("cannot be exclusive");
    }

    @Test
    void mandatoryMessagesWithoutARouteAreRejectedAlsoWhenRepeated() {
        define(Map.of("form", "topic"));
        Taker taker = clients.subscribe(QUEUE, 10, NAMED.withFilter("eu"));
        int epoch = h.openProducer(77);
        List<Spec> batch = List.of(keyed(1, "eu"), keyed(2, "us"), keyed(3, "us"), keyed(4, "eu"));
        for (int i = 0; i < 2; i++) {
            assertThat(rejected(clients.apply(
                            Harness.publish(77, epoch, 1, false, QUEUE, batch).mandatory())))
                    .containsExactly("2-3 NO_ROUTE");
            h.restart();
        }
        assertThat(rejected(clients.apply(
                        Harness.publish(77, epoch, 5, true, QUEUE, batch).mandatory())))
                .containsExactly("5-8 NO_ROUTE");
        assertThat(taker.ids()).containsExactly(1L, 4L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"work", "topic", "stream"})
    void messagesWithTheSameHeaderGoOneAfterTheOtherWhateverTheirKeys(String form) {
        define(Map.of("form", form, "orderByKey", true, "orderBy", "header:" + Messages.HEADER));
        Taker taker = clients.subscribe(QUEUE, 10);
        clients.send(
                QUEUE,
                List.of(
                        keyed(1, "a").withHeader("x"),
                        keyed(2, "b").withHeader("x"),
                        new Spec(3).withHeader("x"),
                        keyed(4, "a").withHeader("y"),
                        keyed(5, "a")));
        taker.fail(1);
        assertThat(taker.ids()).containsExactly(4L, 5L, 1L);
        taker.ackAll();
        assertThat(taker.ids()).containsExactly(2L);
        taker.ackAll();
        assertThat(taker.ids()).containsExactly(3L);
    }
}
