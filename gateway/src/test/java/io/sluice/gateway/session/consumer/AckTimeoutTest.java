package io.sluice.gateway.session.consumer;

import static io.sluice.gateway.session.PartitionClient.QUEUE;
import static io.sluice.protocol.SubscriptionSpec.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient;
import io.sluice.gateway.session.PartitionClient.Got;
import io.sluice.gateway.session.scope.WorkerLeases;
import io.sluice.gateway.spi.session.AckTimer;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.frame.AckOverdue;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.tenantmanager.api.ScopedLimit;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What counts for {@code ackTimeoutMs}, and what a timeout costs, with the real machine and the real rates. */
final class AckTimeoutTest {
    private static final int TIMEOUT_MS = 5_000;
    private static final int STEP_MS = 250;

    /** The features of a client that neither resumes nor hears of timeouts, as those of other protocols. */
    private static final long PLAIN = 0;

    private static final long OF_FORMAT_5 = Features.SETTLED;
    private static final long CURRENT = Features.SETTLED | Features.OVERDUE_ACKS;

    private AdapterRig rig = new AdapterRig(true);

    private PartitionClient client(long features) {
        return new PartitionClient(rig, new byte[0], features);
    }

    private void define(long partitions, String... bodies) {
        rig.admin.makeQueue(
                QUEUE,
                Map.of(
                        "partitions",
                        partitions,
                        "orderByKey",
                        true,
                        "ackTimeoutMs",
                        (long) TIMEOUT_MS,
                        "redeliveryDelayMs",
                        0L));
        rig.time.run();
        client(PLAIN).publish(0, bodies);
    }

    private static String[] ofOneKey(int count) {
        return IntStream.range(0, count).mapToObj(n -> "k:" + n).toArray(String[]::new);
    }

    private static String[] ofOwnKeys(int count) {
        return IntStream.range(0, count).mapToObj(n -> "k" + n + ":0").toArray(String[]::new);
    }

    private void limit(String queue, String rate) {
        rig.tenants.rules(AdapterRig.ACME, new ScopedLimit("queue:" + queue, rate, 1, 1, false));
    }

    private long unacked() {
        return rig.stats(QUEUE).unacked();
    }

    /** Subscribes a further consumer, and returns the failure counts of the messages that it gets. */
    private List<Integer> failuresOfReady() {
        return client(PLAIN).subscribe(100, NONE).read().stream()
                .map(got -> got.run().failureCount())
                .toList();
    }

    private static int maxFailures(PartitionClient... clients) {
        return Stream.of(clients)
                .flatMap(client -> client.link.all(Deliver.class).stream())
                .mapToInt(Deliver::failureCount)
                .max()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void theWaitForADeliveryRateDoesNotCount(int partitions) {
        define(partitions, ofOwnKeys(40));
        limit(QUEUE, "deliver.messagesPerSecond");
        List<PartitionClient> workers = Stream.generate(() -> client(PLAIN).subscribe(1, NONE))
                .limit(12)
                .toList();
        List<String> done = new ArrayList<>();
        for (int ms = 0; ms < 60_000; ms += STEP_MS) {
            rig.passEverywhere(STEP_MS);
            workers.forEach(worker -> done.addAll(worker.drain()));
        }
        assertThat(done).containsExactlyInAnyOrder(ofOwnKeys(40));
        assertThat(workers.stream().flatMap(worker -> worker.link.all(Deliver.class).stream()))
                .allMatch(run -> run.failureCount() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aMessageThatHasWaitedForARateGetsItsWholeTimeAndNoMore(int partitions) {
        define(partitions, ofOwnKeys(9));
        limit(QUEUE, "deliver.messagesPerSecond");
        Stream.generate(() -> client(PLAIN).subscribe(1, NONE)).limit(3).forEach(PartitionClient::read);
        PartitionClient hung = client(CURRENT).subscribe(1, NONE);
        while (hung.read().isEmpty()) {
            rig.passEverywhere(STEP_MS);
        }
        rig.passEverywhere(TIMEOUT_MS - 2 * STEP_MS);
        assertThat(hung.link.all(AckOverdue.class)).isEmpty();
        rig.passEverywhere(4 * STEP_MS);
        assertThat(hung.link.all(AckOverdue.class)).containsExactly(new AckOverdue(hung.handle, 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void anAckThatDoesNotReachItsShardInTimeStillCounts(int partitions) {
        define(partitions, "k:0");
        PartitionClient worker = client(CURRENT).subscribe(1, NONE);
        rig.shards.drop(CommandType.SETTLE, 1_000);
        assertThat(worker.drain()).hasSize(1);
        rig.passEverywhere(4 * TIMEOUT_MS);
        rig.shards.drop(CommandType.SETTLE, 0);
        rig.passEverywhere(4 * TIMEOUT_MS);

        assertThat(worker.read()).isEmpty();
        assertThat(worker.link.all(AckOverdue.class)).isEmpty();
        assertThat(rig.stats(QUEUE).unacked()).isZero();
    }

    /** Publishes results, of which one a second is confirmed. */
    private void publishResults(PartitionClient worker, int count) {
        rig.admin.makeQueue("g/out", Map.of());
        limit("g/out", "publish.messagesPerSecond");
        int producer = worker.producerIn(0);
        for (int i = 1; i <= count; i++) {
            ByteBuffer message = MessageWriter.toBuffer(Message.of("r"));
            worker.send(
                    new Publish(producer, 0, i, List.of(new Publish.Section("out", 1, message.remaining())), message));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void theWaitOfAWorkerForItsPublishRateDoesNotCount(int partitions) {
        define(partitions, "k:0");
        PartitionClient worker = client(PLAIN).subscribe(1, NONE);
        worker.read();
        publishResults(worker, 20);
        rig.passEverywhere(20_000);
        assertThat(worker.link.all(Confirm.class)).hasSize(20);
        assertThat(unacked()).isOne();

        rig.passEverywhere(TIMEOUT_MS + STEP_MS);
        assertThat(unacked()).as("then it hangs").isZero();
    }

    @ParameterizedTest
    @CsvSource({"20, 20000, DONE", "20, 32000, GONE", "200, 70000, GONE"})
    void aPullWorkerKeepsItsLeaseWhileItsPublishesWait(int resultCount, int workMs, ReceiptsSettled.State expected) {
        define(1, "k:0");
        PartitionClient worker = client(CURRENT | Features.HOLDS);
        byte[] receipt = pull(worker);
        publishResults(worker, resultCount);
        rig.passEverywhere(workMs);

        assertThat(ack(worker, receipt)).containsExactly(expected);
    }

    private byte[] pull(PartitionClient worker) {
        worker.send(new Receive(7, 1, 0, 0, TIMEOUT_MS, QUEUE, NONE));
        return worker.link.last(Received.class).items().get(0).receipt();
    }

    private static List<ReceiptsSettled.State> ack(PartitionClient worker, byte[] receipt) {
        worker.send(new SettleReceipts(8, SettleReceipts.Action.ACK, 0, List.of(receipt)));
        return worker.link.last(ReceiptsSettled.class).states();
    }

    private static void publishAndAck(PartitionClient worker, int flags, byte[]... receipts) {
        ByteBuffer message = MessageWriter.toBuffer(Message.of("r").withKey("result"));
        List<Publish.Section> sections = List.of(new Publish.Section("q", 1, message.remaining()));
        worker.send(new Publish(worker.producerIn(0), flags, 1, sections, List.of(receipts), message));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, Publish.TRANSACTION})
    void theLeaseOfAMessageThatAPublishHasAckedIsNotRenewed(int flags) {
        define(1, "k:0");
        PartitionClient worker = client(CURRENT | Features.HOLDS);
        publishAndAck(worker, flags, pull(worker));
        assertThat(worker.link.all(Confirm.class)).hasSize(1);
        publishResults(worker, 20);
        rig.passEverywhere(2 * TIMEOUT_MS);

        assertThat(rig.shards.count(CommandType.SETTLE_RECEIPTS)).isZero();
    }

    @Test
    void theLeaseOfAMessageThatARejectedTransactionNamesIsStillRenewed() {
        define(1, "a:0", "b:0");
        PartitionClient worker = client(CURRENT | Features.HOLDS);
        byte[] gone = pull(worker);
        byte[] receipt = pull(worker);
        ack(worker, gone);
        publishAndAck(worker, Publish.TRANSACTION, receipt, gone);
        assertThat(worker.link.all(Reject.class)).hasSize(1);
        publishResults(worker, 20);
        rig.passEverywhere(3 * TIMEOUT_MS);

        assertThat(ack(worker, receipt)).containsExactly(ReceiptsSettled.State.DONE);
    }

    /** For that long, other clients of the tenant have as many settlements under way as it may have. */
    private void refuseSettlements(long ms) {
        int count = 1_000_000;
        assertThat(rig.loop.receipts().reserve(AdapterRig.ACME, count)).isTrue();
        rig.time.after(ms, () -> rig.loop.receipts().release(AdapterRig.ACME, count));
    }

    @Test
    void aRefusedRenewalIsRepeatedBeforeTheLeaseEnds() {
        define(1, "k:0");
        PartitionClient worker = client(CURRENT | Features.HOLDS);
        byte[] receipt = pull(worker);
        publishResults(worker, 20);
        refuseSettlements(TIMEOUT_MS - 1_500);
        rig.passEverywhere(3 * TIMEOUT_MS);

        assertThat(ack(worker, receipt)).containsExactly(ReceiptsSettled.State.DONE);
    }

    @Test
    void aLeaseIsStillRenewedAfterItsAckWasRefused() {
        define(1, "k:0");
        PartitionClient worker = client(CURRENT | Features.HOLDS);
        byte[] receipt = pull(worker);
        publishResults(worker, 20);
        refuseSettlements(STEP_MS);
        worker.send(new SettleReceipts(8, SettleReceipts.Action.ACK, 0, List.of(receipt)));
        assertThat(worker.link.all(ReceiptsSettled.class)).isEmpty();
        rig.passEverywhere(3 * TIMEOUT_MS);

        assertThat(ack(worker, receipt)).containsExactly(ReceiptsSettled.State.DONE);
    }

    @Test
    void aRefusedRenewalIsAlsoRepeatedAfterTheHoldHasEnded() {
        WorkerLeases leases = new WorkerLeases(client(PLAIN).connection.heap().part(0));
        byte[] receipt = {1};
        leases.add(receipt, TIMEOUT_MS, 0);
        assertThat(leases.renew(3_000, 400)).containsOnlyKeys(2_400L);
        leases.retry(receipt);

        assertThat(leases.renew(4_000, 400)).containsOnlyKeys(1_400L);
        assertThat(leases.renew(5_000, 400)).isEmpty();
    }

    @Test
    void aHungHandlerTimesOutAlsoWhileItsConnectionStaysThrottled() {
        define(1, "k:0");
        PartitionClient worker = client(PLAIN).subscribe(1, NONE);
        worker.read();
        publishResults(worker, 200);
        rig.passEverywhere(AckTimer.MIN_HELD_MS + TIMEOUT_MS - STEP_MS);
        assertThat(unacked()).isOne();
        rig.passEverywhere(2 * STEP_MS);
        assertThat(unacked()).isZero();
    }

    /** A worker with one thread, whose first job takes that long. Returns the bodies of its jobs. */
    private List<String> work(PartitionClient worker, int firstMs) {
        ArrayDeque<Got> prefetched = new ArrayDeque<>(worker.read());
        List<String> calls = new ArrayList<>();
        int closedCount = 0;
        for (int jobMs = firstMs; !prefetched.isEmpty(); jobMs = STEP_MS) {
            Got job = prefetched.remove();
            calls.add(job.body());
            for (int ms = 0; ms < jobMs; ms += STEP_MS) {
                rig.passEverywhere(STEP_MS);
                if (worker.link.all(ConsumerClosed.class).size() > closedCount) {
                    closedCount++;
                    prefetched.clear();
                    worker.read();
                    worker.subscribe(100, NONE);
                }
            }
            if (job.run().handle() == worker.handle) {
                worker.ack(job);
            }
            prefetched.addAll(worker.read());
        }
        return calls;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void staleCopiesInTheClientDoNotFailTheRedeliveries(int partitions) {
        define(partitions, ofOneKey(80));
        PartitionClient worker = client(PLAIN).subscribe(100, NONE);
        List<String> calls = work(worker, 5 * TIMEOUT_MS);

        assertThat(calls.subList(calls.size() - 80, calls.size())).containsExactly(ofOneKey(80));
        assertThat(maxFailures(worker)).isEqualTo(1);
        assertThat(worker.link.all(ConsumerClosed.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aLateJobCostsAReleasedClientOneRetry(int partitions) {
        define(partitions, ofOneKey(80));
        PartitionClient worker = client(OF_FORMAT_5).subscribe(100, NONE);
        List<String> calls = work(worker, 5 * TIMEOUT_MS);

        assertThat(calls.remove(0)).isEqualTo("k:0");
        assertThat(calls).containsExactly(ofOneKey(80));
        assertThat(maxFailures(worker)).isEqualTo(1);
        assertThat(worker.link.last(ConsumerClosed.class).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aReleasedClientKeepsItsConsumerIfItLosesNothingElse(int partitions) {
        define(partitions, ofOwnKeys(5));
        PartitionClient worker = client(OF_FORMAT_5).subscribe(100, NONE);

        assertThat(work(worker, 2 * TIMEOUT_MS)).hasSize(6);
        assertThat(worker.link.all(ConsumerClosed.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aClientThatSettlesNothingGetsOneGrace(int partitions) {
        define(partitions, ofOwnKeys(5));
        PartitionClient hung = client(PLAIN).subscribe(10, NONE);
        rig.passEverywhere((1 + AckTimer.GRACE_TIMEOUTS) * TIMEOUT_MS - STEP_MS);
        assertThat(unacked()).isEqualTo(4);
        rig.passEverywhere(4 * STEP_MS);
        assertThat(unacked()).isZero();
        rig.passEverywhere(30 * TIMEOUT_MS);
        assertThat(hung.read()).hasSize(5);
        assertThat(failuresOfReady()).containsExactly(1, 0, 0, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aClientThatIsAskedAndDoesNotRespondLosesTheMessage(int partitions) {
        define(partitions, "k:0");
        PartitionClient frozen = client(CURRENT).subscribe(1, NONE);
        rig.passEverywhere(TIMEOUT_MS + AckTimeout.RESPONSE_WAIT_MS - STEP_MS);
        assertThat(frozen.link.all(AckOverdue.class)).hasSize(1);
        assertThat(unacked()).isOne();
        rig.passEverywhere(3 * STEP_MS);
        assertThat(failuresOfReady()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aPostponedMessageMakesRoomForOtherKeysAndDoesNotFail(int partitions) {
        define(partitions, "k:0", "k:1", "other:0");
        PartitionClient worker = client(CURRENT).subscribe(1, NONE);
        worker.read();
        worker.send(new Nack(worker.handle, Nack.Outcome.RELEASE, Nack.QUEUE_BACKOFF, Ranges.of(1, 1)));
        rig.passEverywhere(TIMEOUT_MS - STEP_MS);
        assertThat(worker.drain()).containsExactly("other:0");
        rig.passEverywhere(2 * STEP_MS);
        assertThat(worker.drain()).containsExactly("k:0", "k:1");
        assertThat(maxFailures(worker)).isZero();
    }

    private static Nack nack(PartitionClient client, Nack.Outcome outcome, long tag) {
        return new Nack(client.handle, outcome, 0, Ranges.of(tag, tag));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void theJobBehindALateOneGetsItsWholeTime(int partitions) {
        define(partitions, "k:0", "k:1", "other:0");
        PartitionClient worker = client(CURRENT).subscribe(3, NONE);
        Got late = worker.read().get(0);
        rig.passEverywhere(TIMEOUT_MS + STEP_MS);
        worker.send(nack(worker, Nack.Outcome.REQUEUE, 1)).send(nack(worker, Nack.Outcome.RELEASE, 2));
        rig.passEverywhere(TIMEOUT_MS - 4 * STEP_MS);
        worker.ack(late);
        rig.passEverywhere(TIMEOUT_MS - STEP_MS);

        assertThat(worker.link.all(AckOverdue.class)).containsExactly(new AckOverdue(worker.handle, 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aRedeliveryThatWaitsForItsKeyKeepsTheGraceWhileOtherKeysAreAcked(int partitions) {
        define(partitions, "k:0", "other:0");
        PartitionClient worker = client(OF_FORMAT_5).subscribe(3, NONE);
        rig.passEverywhere(TIMEOUT_MS + 2 * STEP_MS);
        worker.ack(worker.read().get(1));
        assertThat(worker.read()).hasSize(1);
        rig.passEverywhere(3 * TIMEOUT_MS);

        assertThat(maxFailures(worker)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aPausedWorkerResumesWithinItsQuota(int partitions) {
        rig = new AdapterRig();
        define(partitions, "k:0");
        PartitionClient worker = client(CURRENT).subscribe(10, NONE);
        worker.read();
        worker.send(new SetPrefetch(worker.handle, 0, 0)).send(nack(worker, Nack.Outcome.RELEASE, 1));
        rig.tenants.gate(AdapterRig.ACME).maxUnacked = 5;
        worker.send(new SetPrefetch(worker.handle, 10, 0));
        rig.passEverywhere(STEP_MS);

        assertThat(worker.drain()).containsExactly("k:0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void theJobsBehindAHungOneGoToAnotherWorkerWithoutAFailure(int partitions) {
        define(partitions, ofOwnKeys(5));
        client(PLAIN).subscribe(10, NONE);
        PartitionClient healthy = client(PLAIN).subscribe(10, NONE);
        List<String> done = new ArrayList<>();
        for (int ms = 0; ms < 12 * TIMEOUT_MS; ms += STEP_MS) {
            rig.passEverywhere(STEP_MS);
            done.addAll(healthy.drain());
        }
        assertThat(done).containsExactly(ofOwnKeys(5));
        assertThat(healthy.link.all(Deliver.class))
                .extracting(Deliver::failureCount)
                .containsExactly(1, 0, 0, 0, 0);
    }

    @Test
    void aMessageFailsOnceForEachSilentConsumer() {
        define(1, "k:0");
        PartitionClient first = client(PLAIN).subscribe(1, NONE);
        PartitionClient second = client(PLAIN).subscribe(1, NONE);
        rig.passEverywhere(25 * TIMEOUT_MS);
        assertThat(List.of(first.read(), second.read())).allMatch(got -> got.size() == 1);
        assertThat(failuresOfReady()).containsExactly(2);
    }

    @Test
    void aFrozenClientFailsOnlyTheJobThatItHasStarted() {
        define(1, ofOwnKeys(3));
        client(CURRENT).subscribe(10, NONE);
        rig.passEverywhere(2 * AckTimeout.FROZEN_WAIT_MS);
        assertThat(failuresOfReady()).containsExactly(1, 0, 0);
    }

    @Test
    void timeoutsThatGatherInTheGatewayAllReturnTheirMessages() {
        define(4, ofOwnKeys(20));
        client(PLAIN).subscribe(100, NONE);
        rig.shards.drop(CommandType.SETTLE, 100_000);
        rig.passEverywhere(30 * TIMEOUT_MS);
        PartitionClient healthy = client(PLAIN).subscribe(100, NONE);
        rig.shards.drop(CommandType.SETTLE, 0);
        List<String> done = new ArrayList<>();
        for (int ms = 0; ms < 60 * TIMEOUT_MS; ms += STEP_MS) {
            rig.passEverywhere(STEP_MS);
            done.addAll(healthy.drain());
        }
        assertThat(done).containsExactlyInAnyOrder(ofOwnKeys(20));
    }

    @Test
    void aTimeoutThatIsLostOnTheBusIsRepeated() {
        define(1, "k:0");
        client(PLAIN).subscribe(1, NONE);
        rig.shards.drop(CommandType.TIME_OUT, 1);
        rig.passEverywhere((2 + AckTimer.GRACE_TIMEOUTS) * TIMEOUT_MS - STEP_MS);
        assertThat(failuresOfReady()).containsExactly(1);
    }
}
