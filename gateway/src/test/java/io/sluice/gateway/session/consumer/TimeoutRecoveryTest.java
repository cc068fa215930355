package io.sluice.gateway.session.consumer;

import static io.sluice.gateway.session.PartitionClient.QUEUE;
import static io.sluice.protocol.SubscriptionSpec.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient;
import io.sluice.gateway.session.PartitionClient.Got;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.metrics.Event;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.AckOverdue;
import io.sluice.protocol.frame.ActiveChanged;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.Unsubscribe;
import io.sluice.queuegroups.api.CommandType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a consumer loses when it times out, and how it recovers, with the real machine. */
final class TimeoutRecoveryTest {
    private static final int TIMEOUT_MS = 2_000;
    private static final int LATE_MS = TIMEOUT_MS + 500;

    /** The features of a client that is not told of timeouts, as those of other protocols. */
    private static final long PLAIN = Features.ACTIVE_CONSUMER;

    private static final long CURRENT = Features.SETTLED | Features.OVERDUE_ACKS;

    private AdapterRig rig = new AdapterRig(true);

    private void define(long partitions, Map<String, Object> more) {
        Map<String, Object> options = new HashMap<>(more);
        options.putAll(Map.of("partitions", partitions, "ackTimeoutMs", (long) TIMEOUT_MS, "redeliveryDelayMs", 0L));
        rig.admin.makeQueue(QUEUE, options);
        rig.time.run();
    }

    private PartitionClient subscribe(long features, SubscriptionSpec spec) {
        return new PartitionClient(rig, new byte[0], features).subscribe(10, spec);
    }

    private void publish(int partition, String... bodies) {
        new PartitionClient(rig, new byte[0]).publish(partition, bodies);
    }

    private static void nack(PartitionClient client, Nack.Outcome outcome, long firstTag, long lastTag) {
        client.send(new Nack(client.handle, outcome, 0, Ranges.of(firstTag, lastTag)));
    }

    @ParameterizedTest
    @CsvSource({"1,", "3,", "1,REQUEUE", "3,RELEASE", "1,RELEASE", "3,DISCARD"})
    void aSlowSoleWorkerGetsNothingUntilItSettlesTheLateMessage(int partitions, Nack.Outcome outcome) {
        define(partitions, Map.of());
        PartitionClient worker = subscribe(PLAIN, NONE);
        publish(0, "a:0");
        Got late = worker.read().get(0);
        rig.passEverywhere(LATE_MS);
        publish(partitions - 1, "b:0");
        rig.passEverywhere(20 * TIMEOUT_MS);
        assertThat(worker.read()).isEmpty();

        if (outcome == null) {
            worker.ack(late);
        } else {
            nack(worker, outcome, 1, 1);
        }
        assertThat(worker.drain()).containsExactlyInAnyOrder("a:0", "b:0");
    }

    @ParameterizedTest
    @CsvSource({"1,false", "3,false", "1,true", "3,true"})
    void repeatedTimeoutsMergeIntoOneEventOfTheTenant(int partitions, boolean isOurClient) {
        define(partitions, Map.of());
        PartitionClient worker = subscribe(isOurClient ? CURRENT : PLAIN, NONE);
        publish(partitions - 1, "a:0");
        assertThat(hungEvents()).isEmpty();
        for (int i = 0; i < 2; i++) {
            Got late = worker.read().get(0);
            rig.passEverywhere(LATE_MS);
            if (isOurClient) {
                nack(worker, Nack.Outcome.REQUEUE, late.tag(), late.tag());
            }
            worker.ack(late);
            rig.passEverywhere(100);
        }
        assertThat(hungEvents()).singleElement().satisfies(event -> {
            assertThat(event.count()).isEqualTo(2);
            assertThat(event.text()).contains("of " + QUEUE + " with API key ", "ackTimeoutMs");
        });
    }

    private List<Event> hungEvents() {
        return rig.meters.events().find("acme", event -> event.kind() == Event.Kind.CONSUMER_HUNG, 10);
    }

    @Test
    void beforeFormat7AConsumerGetsItsLateMessageAgain() {
        rig = new AdapterRig(true, 6);
        define(1, Map.of());
        PartitionClient worker = subscribe(PLAIN, NONE);
        publish(0, "a:0");
        rig.passEverywhere(LATE_MS);
        assertThat(worker.read()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"1,SINGLE", "3,SINGLE", "1,KEYED", "3,KEYED"})
    void aSuccessorGetsAllMessagesOfAHungConsumerInOrder(int partitions, SubscriptionMode mode) {
        define(partitions, Map.of("form", "topic"));
        SubscriptionSpec spec = NONE.withName("s").withMode(mode);
        PartitionClient hung = subscribe(PLAIN, spec);
        publish(0, "a:0", "a:1");
        publish(partitions - 1, "b:0");
        Got late = hung.read().get(0);
        PartitionClient successor = subscribe(PLAIN, spec);
        rig.passEverywhere(LATE_MS);
        assertThat(successor.drain()).hasSize(3).containsSubsequence("a:0", "a:1");
        assertThat(hung.link.all(ActiveChanged.class))
                .extracting(ActiveChanged::active)
                .isEqualTo(mode == SubscriptionMode.SINGLE ? List.of(true, false) : List.of());
        assertThat(hung.read()).isEmpty();

        hung.ack(late);
        successor.send(new Unsubscribe(successor.handle));
        rig.passEverywhere(100);
        publish(0, "a:2");
        assertThat(hung.drain()).containsExactly("a:2");
    }

    @ParameterizedTest
    @CsvSource({"1,SHARED", "3,SHARED", "1,SINGLE", "3,SINGLE"})
    void theHighestPriorityBlocksNoOtherConsumerWhileItHasTimedOut(int partitions, SubscriptionMode mode) {
        define(partitions, Map.of("form", "topic"));
        SubscriptionSpec spec = NONE.withName("s").withMode(mode);
        PartitionClient backup = subscribe(PLAIN, spec);
        PartitionClient primary = subscribe(PLAIN, spec.withPriority(1));
        publish(0, "a:0");
        Got late = primary.read().get(0);
        rig.passEverywhere(LATE_MS);
        publish(partitions - 1, "b:0");
        assertThat(backup.drain()).containsExactlyInAnyOrder("a:0", "b:0");

        primary.ack(late);
        rig.passEverywhere(100);
        publish(partitions - 1, "b:1");
        assertThat(primary.drain()).containsExactly("b:1");
    }

    @Test
    void aStandbyThatComesLaterWaitsForTheMessagesOfItsPredecessor() {
        define(1, Map.of("consumerMode", "single"));
        subscribe(PLAIN, NONE);
        publish(0, "a:0", "a:1");
        rig.passEverywhere(LATE_MS);
        publish(0, "a:2");
        PartitionClient standby = subscribe(PLAIN, NONE);
        rig.passEverywhere(6 * TIMEOUT_MS);
        assertThat(standby.read().subList(0, 3)).extracting(Got::body).containsExactly("a:0", "a:1", "a:2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aNewConsumerDisplacesAnExclusiveOneThatHasTimedOut(int partitions) {
        define(partitions, Map.of());
        PartitionClient hung = subscribe(PLAIN, NONE.withExclusive(true));
        publish(0, "a:0", "a:1");
        rig.passEverywhere(LATE_MS);
        PartitionClient successor = subscribe(PLAIN, NONE.withExclusive(true));
        rig.passEverywhere(100);
        assertThat(successor.drain()).containsExactly("a:0", "a:1");
        assertThat(hung.link.last(ConsumerClosed.class).code()).isEqualTo(ErrorCode.ALREADY_EXISTS);
    }

    @Test
    void theResponsesOfOurClientAreNoRecovery() {
        define(1, Map.of("consumerMode", "single"));
        PartitionClient hung = subscribe(CURRENT, NONE);
        PartitionClient standby = subscribe(CURRENT, NONE);
        publish(0, "a:0", "a:1", "a:2");
        rig.passEverywhere(LATE_MS);
        hung.send(new SetPrefetch(hung.handle, 0, 0));
        nack(hung, Nack.Outcome.REQUEUE, 1, 1);
        assertThat(standby.read()).isEmpty();
        rig.passEverywhere(LATE_MS);
        nack(hung, Nack.Outcome.RELEASE, 2, 3);
        assertThat(standby.drain()).containsExactly("a:0", "a:1", "a:2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aStandbyWaitsTwoTimeoutsHoweverManyJobsOurClientHasStarted(int partitions) {
        define(partitions, Map.of("form", "topic"));
        SubscriptionSpec spec = NONE.withName("s").withMode(SubscriptionMode.SINGLE);
        PartitionClient hung = subscribe(CURRENT, spec.withPriority(1));
        PartitionClient standby = subscribe(CURRENT, spec);
        publish(0, "a:0", "a:1", "a:2", "a:3", "a:4");
        assertThat(hung.read()).hasSize(5);
        int answered = 0;
        for (int ms = 0; ms < 2 * LATE_MS; ms += 10) {
            rig.passEverywhere(10);
            for (List<AckOverdue> asked = hung.link.all(AckOverdue.class); answered < asked.size(); answered++) {
                long tag = asked.get(answered).tag();
                nack(hung, Nack.Outcome.REQUEUE, tag, tag);
            }
        }
        assertThat(standby.drain()).containsExactly("a:0", "a:1", "a:2", "a:3", "a:4");
    }

    @Test
    void aRecoveryAfterTheSecondTimeoutGivesTheOtherJobsTheirTime() {
        define(1, Map.of());
        PartitionClient worker = subscribe(CURRENT, NONE);
        publish(0, "a:0", "a:1", "a:2", "a:3");
        List<Got> jobs = worker.read();
        rig.passEverywhere(LATE_MS);
        nack(worker, Nack.Outcome.REQUEUE, 1, 1);
        rig.passEverywhere(LATE_MS);
        worker.ack(jobs.get(1));
        rig.passEverywhere(TIMEOUT_MS - 100);
        assertThat(worker.link.all(AckOverdue.class))
                .extracting(AckOverdue::tag)
                .containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theMessagesThatASuccessorTookLeaveTheQuotaOfTheHungConsumer(int partitions) {
        rig = new AdapterRig();
        define(partitions, Map.of("form", "topic"));
        SubscriptionSpec spec = NONE.withName("s").withMode(SubscriptionMode.SINGLE);
        subscribe(PLAIN, spec.withPriority(1));
        PartitionClient successor = subscribe(PLAIN, spec);
        publish(0, "a:0", "a:1", "a:2");
        assertThat(rig.tenants.gate(AdapterRig.ACME).unacked()).isEqualTo(3);
        rig.passEverywhere(LATE_MS);
        assertThat(successor.drain()).hasSize(3);
        rig.passEverywhere(6 * TIMEOUT_MS);
        assertThat(rig.tenants.gate(AdapterRig.ACME).unacked()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1,0", "3,0", "1,1"})
    void ourClientWithNothingToSettleRecoversWhenAHandlerIsFree(int partitions, int lostCommands) {
        define(partitions, Map.of());
        PartitionClient worker = subscribe(CURRENT, NONE);
        publish(0, "a:0");
        worker.read();
        rig.passEverywhere(LATE_MS);
        worker.send(new SetPrefetch(worker.handle, 0, 0));
        nack(worker, Nack.Outcome.RELEASE, 1, 1);
        rig.passEverywhere(10 * TIMEOUT_MS);
        rig.shards.drop(CommandType.SETTLE, lostCommands);
        worker.send(new SetPrefetch(worker.handle, 10, 0));
        rig.passEverywhere(lostCommands == 0 ? 200 : 11_000);
        assertThat(worker.read()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void ourClientWithAFreeHandlerIsTriedAgainAfterGrowingPauses(int partitions) {
        define(partitions, Map.of());
        PartitionClient worker = subscribe(CURRENT, NONE);
        publish(0, "a:0");
        long tag = worker.read().get(0).tag();
        for (int timeouts : List.of(5, 20)) {
            rig.passEverywhere(LATE_MS);
            nack(worker, Nack.Outcome.REQUEUE, tag, tag);
            rig.passEverywhere(timeouts * TIMEOUT_MS - 250);
            assertThat(worker.read()).isEmpty();
            rig.passEverywhere(500);
            tag = worker.read().get(0).tag();
        }
    }
}
