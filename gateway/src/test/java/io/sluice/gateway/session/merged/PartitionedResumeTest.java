package io.sluice.gateway.session.merged;

import static io.sluice.gateway.session.PartitionClient.QUEUE;
import static io.sluice.protocol.SubscriptionSpec.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.PartitionClient;
import io.sluice.gateway.session.PartitionClient.Got;
import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.PartitionTags;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.ResumeConsumer;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.protocol.frame.Unsubscribe;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers of several partitions through lost connections and late acks, with the real machine. */
final class PartitionedResumeTest {
    private static final int PAST_GRACE_MS = 6_000;

    private final AdapterRig rig = new AdapterRig();
    private final PartitionClient producer = client();
    private int prefetch = 20;

    /** How the earlier connection ends, and so who knows the client's tags. */
    enum Break {
        /** Its gateway notices. */
        CUT,
        /** Its gateway says nothing more, but has logged the tags. */
        SILENT,
        /** Its gateway has not logged them, and the client repeats them. */
        SUDDEN,
        /** Nobody tells them. */
        UNTOLD
    }

    private PartitionClient client() {
        return new PartitionClient(rig, new byte[0]);
    }

    private void define(String form, long partitions, long ackTimeoutMs) {
        Map<String, Object> options = new HashMap<>(Map.of("form", form, "partitions", partitions, "orderByKey", true));
        if (ackTimeoutMs > 0) {
            options.putAll(Map.of("ackTimeoutMs", ackTimeoutMs, "redeliveryDelayMs", 0L));
        }
        rig.admin.makeQueue(QUEUE, options);
        rig.time.run();
    }

    /** Four keys, each in its own partition if there are so many. */
    private void fill(int partitions, int first, int count) {
        for (int i = 0; i < 4; i++) {
            String key = "k" + i + ":";
            producer.publish(
                    i % partitions,
                    IntStream.range(first, first + count).mapToObj(n -> key + n).toArray(String[]::new));
        }
    }

    private void away(int partition, boolean away) {
        String group = Partitions.group("g", partition);
        rig.shards.away(rig.tenants.tenant(AdapterRig.ACME).groups().get(group).groupId(), away);
        rig.time.run();
    }

    private PartitionClient reconnect(PartitionClient lost, Break how, long lastTag, int repeated) {
        if (how == Break.CUT) {
            lost.connection.closed();
        }
        rig.passEverywhere(how == Break.SILENT ? 20 : 0);
        List<PartitionTags> received = lost.link.all(Deliver.class).stream()
                .filter(run -> run.firstTag() <= lastTag && run.partitionTag() != 0)
                .map(run -> new PartitionTags(run.firstTag(), run.count(), run.partition(), run.partitionTag()))
                .toList();
        long id = lost.link.last(Subscribed.class).consumerId();
        // The token of another connection leaves the lost one open, as on a node that is cut off.
        return new PartitionClient(rig, client().link.last(Connected.class).resumeToken())
                .send(new ResumeConsumer(
                        1, id, lastTag, prefetch, 0, QUEUE, repeated, how == Break.SUDDEN ? received : null));
    }

    @Test
    void eachPartitionOfAResumeCountsAgainstTheAllowanceOverTheRateOfOperations() {
        define("work", 16, 0);
        List<PartitionClient> clients = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            byte[] token = client().link.last(Connected.class).resumeToken();
            clients.add(new PartitionClient(rig, token));
        }
        rig.tenants.gate(AdapterRig.ACME).operations = 0;
        rig.shards.hold();
        for (int id = 1; id <= 20; id++) {
            clients.get(id % 5).send(new ResumeConsumer(id, id * 1_000_000L, 0, prefetch, 0, QUEUE, 0, null));
        }
        assertThat(clients)
                .flatExtracting(each -> each.link.all(Failure.class))
                .allMatch(each -> each.code() == ErrorCode.THROTTLED)
                .extracting(Failure::requestId)
                .containsExactlyInAnyOrder(17, 18, 19, 20);
    }

    private static long lastTag(List<Got> got) {
        return got.get(got.size() - 1).tag();
    }

    private static List<String> bodies(List<Got> got) {
        return got.stream().map(Got::body).toList();
    }

    @ParameterizedTest
    @CsvSource({"work,CUT", "work,SILENT", "work,SUDDEN", "topic,CUT", "stream,SUDDEN"})
    void aResumedConsumerKeepsItsKeysAndItsAcksCount(String form, Break how) {
        define(form, 4, 0);
        PartitionClient lost = client().subscribe(prefetch, NONE);
        fill(4, 0, 3);
        List<Got> held = lost.read();
        PartitionClient other = form.equals("work") ? client().subscribe(prefetch, NONE) : client();

        PartitionClient back = reconnect(lost, how, lastTag(held), 0).subscribed();
        rig.passEverywhere(3 * PAST_GRACE_MS);
        assertThat(back.read()).isEmpty();
        fill(4, 3, 1);
        List<Got> later = back.read();
        assertThat(later).hasSize(4).allMatch(got -> got.tag() > 12);
        held.forEach(back::ack);
        later.forEach(back::ack);
        assertThat(back.link.last(Settled.class).frames()).isEqualTo(16);
        back.connection.closed();
        rig.passEverywhere(PAST_GRACE_MS);
        assertThat(other.read()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = "UNTOLD", mode = EnumSource.Mode.EXCLUDE)
    void whatWasLostOnTheWayComesAsAFirstDelivery(Break how) {
        define("work", 4, 0);
        fill(4, 0, 3);
        PartitionClient lost = client().subscribe(prefetch, NONE);
        List<Got> sent = lost.read();

        List<Got> again = reconnect(lost, how, 5, 0).subscribed().read();

        assertThat(bodies(again)).containsExactlyInAnyOrderElementsOf(bodies(sent.subList(5, 12)));
        assertThat(again).allMatch(got -> got.tag() > 5 && got.run().deliveryCount() == 1);
    }

    @Test
    void messagesWhoseTagsNobodyKnowsComeAgainToTheSameConsumer() {
        define("work", 4, 0);
        fill(4, 0, 2);
        PartitionClient lost = client().subscribe(prefetch, NONE);
        List<Got> held = lost.read();
        PartitionClient other = client().subscribe(prefetch, NONE);

        PartitionClient back = reconnect(lost, Break.UNTOLD, 8, 0).subscribed();
        held.forEach(back::ack);

        assertThat(back.read())
                .hasSize(8)
                .allMatch(got -> got.run().deliveryCount() == 2 && got.run().failureCount() == 0);
        assertThat(other.read()).isEmpty();
    }

    @Test
    void aMessageThatMayBeInWorkGoesToNoOtherWorkerWhileItWaitsForRoom() {
        prefetch = 1;
        define("work", 4, 0);
        producer.publish(2, "k2:0");
        PartitionClient lost = client().subscribe(prefetch, NONE);
        producer.publish(0, "k0:0");
        PartitionClient other = client().subscribe(9, NONE);

        PartitionClient back = reconnect(lost, Break.UNTOLD, 1, 0).subscribed();
        rig.passEverywhere(3_000);
        back = reconnect(back, Break.CUT, 1, 0).subscribed();
        rig.passEverywhere(1_000);

        assertThat(bodies(other.read())).doesNotContain("k2:0");
        assertThat(back.drain()).contains("k2:0");
    }

    @Test
    void onePartitionStillFillsThePrefetchAfterAResume() {
        define("work", 4, 0);
        producer.publish(3, IntStream.range(0, 40).mapToObj(i -> i + ":0").toArray(String[]::new));
        PartitionClient lost = client().subscribe(prefetch, NONE);
        List<Got> held = lost.read();
        PartitionClient back = reconnect(lost, Break.CUT, lastTag(held), 0).subscribed();

        held.subList(0, 10).forEach(back::ack);

        assertThat(back.read()).hasSize(10);
    }

    @Test
    void messagesFromBeforeTheDivisionTimeOutOneAfterTheOther() {
        define("work", 1, 1_000);
        fill(1, 0, 1);
        PartitionClient client = client().subscribe(prefetch, NONE);
        define("work", 4, 1_000);
        List<String> again = new ArrayList<>();
        for (Got late : client.read()) {
            rig.passEverywhere(1_100);
            client.ack(late);
            again.addAll(client.drain());
        }
        assertThat(again).containsExactly("k0:0", "k1:0", "k2:0", "k3:0");
    }

    @Test
    void aConsumerOfVersion4GetsOneTimeForAcksToo() {
        rig.tenants.version = 4;
        define("work", 4, 0);
        fill(4, 0, 1);
        PartitionClient client = client().subscribe(prefetch, NONE);
        client.read();
        rig.tenants.version = 5;
        define("work", 4, 1_000);
        rig.passEverywhere(1_400);

        assertThat(client.read()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void afterTheGraceOneMessageHasFailed(int partitions) {
        define("work", partitions, 0);
        fill(partitions, 0, 1);
        PartitionClient lost = client().subscribe(prefetch, NONE);
        String oldest = lost.read().get(0).body();
        lost.connection.closed();
        PartitionClient other = client().subscribe(prefetch, NONE);
        rig.passEverywhere(4_000);
        assertThat(other.read()).isEmpty();
        rig.passEverywhere(PAST_GRACE_MS);

        assertThat(reconnect(lost, Break.SILENT, 4, 0).link.last(Failure.class).code())
                .isEqualTo(ErrorCode.NOT_FOUND);
        // The suspect waits for the acks of messages that other partitions have returned a moment earlier.
        List<Got> returned = new ArrayList<>(other.read());
        returned.forEach(other::ack);
        returned.addAll(other.read());
        assertThat(returned)
                .hasSize(4)
                .filteredOn(got -> got.run().failureCount() > 0)
                .extracting(Got::body)
                .containsExactly(oldest);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void acksWaitForAPartitionThatIsAwayAndTheOthersGoOn(int gone) {
        define("work", 4, 0);
        fill(4, 0, 2);
        PartitionClient lost = client().subscribe(prefetch, NONE);
        List<Got> held = lost.read();
        rig.passEverywhere(20);
        away(gone, true);

        PartitionClient back = reconnect(lost, Break.CUT, 8, 0);
        rig.passEverywhere(2_001);
        held.forEach(back.subscribed()::ack);
        producer.publish(3, "k3:2");
        assertThat(back.drain()).containsExactly("k3:2");
        away(gone, false);
        rig.passEverywhere(PAST_GRACE_MS);

        assertThat(back.link.last(Settled.class).frames()).isEqualTo(9);
        assertThat(back.read()).isEmpty();
        back.connection.closed();
        rig.passEverywhere(PAST_GRACE_MS);
        assertThat(client().subscribe(9, NONE).read()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void anUnsubscribeWaitsForTheAcksOfAPartitionThatResumesLate(int late) {
        PartitionClient back = resumeWithout(late);
        back.send(new Ack(back.handle, Ranges.of(1, 8)));
        producer.publish(3, "k3:2");
        back.send(new Unsubscribe(back.handle));
        PartitionClient other = client().send(new Subscribe(1, 9, 0, QUEUE, NONE));
        rig.passEverywhere(3_000);
        assertThat(back.link.all(ConsumerClosed.class)).isEmpty();
        assertThat(other.subscribed().drain()).containsExactly("k3:2");

        away(late, false);
        rig.passEverywhere(2 * PAST_GRACE_MS);

        assertThat(back.link.last(ConsumerClosed.class).code()).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(other.read()).isEmpty();
    }

    @Test
    void anUnsubscribeWithoutAcksDoesNotWaitForAPartitionThatResumesLate() {
        PartitionClient back = resumeWithout(2);
        back.send(new Unsubscribe(back.handle));
        assertThat(back.link.last(ConsumerClosed.class).code()).isEqualTo(ErrorCode.NOT_FOUND);
    }

    @Test
    void anUnsubscribeGivesUpOnAPartitionThatDoesNotResume() {
        PartitionClient back = resumeWithout(2);
        back.send(new Ack(back.handle, Ranges.of(1, 8))).send(new Unsubscribe(back.handle));
        rig.passEverywhere(5_001);
        assertThat(back.link.last(ConsumerClosed.class).code()).isEqualTo(ErrorCode.NOT_FOUND);

        away(2, false);
        rig.passEverywhere(2 * PAST_GRACE_MS);
        assertThat(back.subscribe(9, NONE).drain()).containsExactly("k2:0", "k2:1");
    }

    /** Returns a client that has resumed with the tags 1 to 8, while that partition is unavailable. */
    private PartitionClient resumeWithout(int partition) {
        define("work", 4, 0);
        fill(4, 0, 2);
        PartitionClient lost = client().subscribe(prefetch, NONE);
        rig.passEverywhere(20);
        away(partition, true);
        PartitionClient back = reconnect(lost, Break.CUT, 8, 0);
        rig.passEverywhere(2_001);
        return back.subscribed();
    }

    /** @param when 0: before the break; 1: during it; 2: after it */
    @ParameterizedTest
    @CsvSource({"1,0", "1,1", "1,2", "2,0", "2,1", "2,2"})
    void anUnnamedSubscriptionKeepsItsPlaceThroughGrowth(int before, int when) {
        define("stream", before, 0);
        producer.publish(0, "a:old");
        PartitionClient lost = client().subscribe(prefetch, NONE);
        producer.publish(0, "a:0");
        Got held = lost.read().get(0);
        growIf(when == 0);
        lost.connection.closed();
        growIf(when == 1);
        PartitionClient back = reconnect(lost, Break.SILENT, 1, 0).subscribed();
        growIf(when == 2);
        back.ack(held);
        producer.publish(3, "a:1");

        // A plain consumer's tags are not logged.
        assertThat(back.drain()).isEqualTo(before == 1 && when == 1 ? List.of("a:0", "a:1") : List.of("a:1"));
        assertThat(back.link.all(ConsumerClosed.class)).isEmpty();
    }

    private void growIf(boolean now) {
        if (now) {
            define("stream", 4, 0);
        }
    }

    /** The client follows the protocol's rules for returned keys and repeated frames, while commands get lost. */
    @ParameterizedTest
    @CsvSource({"1,1", "1,9", "4,1", "4,2", "4,3", "4,5", "4,9", "4,20", "4,50"})
    void eachMessageIsDoneOnceAndInOrderThroughBreaks(int partitions, int seed) {
        Random random = new Random(seed);
        prefetch = seed;
        define("work", partitions, 0);
        fill(partitions, 0, 30);
        Worker worker = new Worker(client().subscribe(prefetch, NONE));
        for (int step = 0; step < 1_500 && worker.doneCount < 120; step++) {
            switch (random.nextInt(40)) {
                case 0 -> rig.shards.drop(CommandType.SETTLE, 1);
                case 1 -> rig.shards.drop(ShardEvent.Settled.class, 1);
                case 2 -> rig.passEverywhere(400);
                case 3, 4 -> worker.resume(random.nextBoolean() ? Break.CUT : Break.SUDDEN, random);
                default -> {}
            }
            worker.step(random.nextInt(5) == 0);
        }
        assertThat(worker.next.values()).hasSize(4).containsOnly(30);
    }

    private final class Worker {
        final Map<String, Integer> next = new HashMap<>();
        private final Map<String, Long> returned = new HashMap<>();
        private final ArrayDeque<Got> buffer = new ArrayDeque<>();
        /** Under the current handle. */
        private final List<Decision> decisions = new ArrayList<>();

        int doneCount;
        private PartitionClient client;
        private long lastTag;

        private record Decision(Got got, boolean returns) {}

        Worker(PartitionClient client) {
            this.client = client;
        }

        void step(boolean returns) {
            for (Got got : client.read()) {
                assertThat(got.tag()).isGreaterThan(lastTag);
                lastTag = got.tag();
                returned.values().removeIf(frame -> frame <= got.run().settledFrames());
                if (!returned.containsKey(got.key())) {
                    buffer.add(got);
                }
            }
            Got got = buffer.poll();
            if (got == null) {
                rig.shards.announce(new ShardEvent.LeaderChanged(0));
                rig.passEverywhere(100);
                return;
            }
            assertThat(got.body()).isEqualTo(got.key() + ":" + next.getOrDefault(got.key(), 0));
            assertThat(got.run().failureCount()).isZero();
            if (returns) {
                buffer.removeIf(later -> later.key().equals(got.key()));
            } else {
                next.merge(got.key(), 1, Integer::sum);
                doneCount++;
            }
            tell(new Decision(got, returns));
        }

        private void tell(Decision decision) {
            decisions.add(decision);
            long tag = decision.got.tag();
            if (decision.returns) {
                returned.put(decision.got.key(), (long) decisions.size());
                client.send(new Nack(client.handle, Nack.Outcome.RELEASE, 0, Ranges.of(tag, tag)));
            } else {
                client.ack(decision.got);
            }
        }

        /** The last reports of applied frames are lost with the connection. */
        void resume(Break how, Random random) {
            List<Settled> reports = client.link.all(Settled.class);
            int heard = reports.size() - random.nextInt(3);
            int applied = heard > 0 ? (int) reports.get(heard - 1).frames() : 0;
            List<Decision> kept = List.copyOf(decisions.subList(applied, decisions.size()));
            Map<String, Long> stillReturned = new HashMap<>(returned);
            int repeated = IntStream.range(0, kept.size())
                    .filter(i -> kept.get(i).returns)
                    .map(i -> i + 1)
                    .max()
                    .orElse(0);
            if (how == Break.CUT) {
                // Its gateway gets the time to say all.
                client.connection.closed();
                rig.shards.announce(new ShardEvent.LeaderChanged(0));
                rig.passEverywhere(1_500);
            }
            client = reconnect(client, how == Break.CUT ? Break.SUDDEN : how, lastTag, repeated)
                    .subscribed();
            decisions.clear();
            returned.clear();
            kept.forEach(this::tell);
            returned.keySet().retainAll(stillReturned.keySet());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void theTimeForAnAckRunsOnlyForTheOldestMessage(int partitions) {
        define("work", partitions, 1_000);
        fill(partitions, 0, 2);
        // Without features, since a client that can resume is closed when a message takes others along.
        PartitionClient client = new PartitionClient(rig, new byte[0], 0).subscribe(prefetch, NONE);
        List<Got> held = client.read();
        for (Got got : held.subList(0, 6)) {
            rig.passEverywhere(800);
            client.ack(got);
        }
        rig.passEverywhere(900);
        assertThat(client.read()).isEmpty();
        rig.passEverywhere(400);
        client.ack(held.get(6));

        List<Got> again = client.read();
        assertThat(bodies(again)).isEqualTo(bodies(held.subList(6, 8)));
        assertThat(again).extracting(got -> got.run().failureCount()).containsExactly(1, 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aMessageThatHasTimedOutFreesItsPlaceInThePrefetch(int partitions) {
        define("work", partitions, 1_000);
        fill(partitions, 0, 1);
        PartitionClient client = client().subscribe(1, NONE);
        List<Got> late = client.read();
        assertThat(late).hasSize(1);
        rig.passEverywhere(1_400);
        client.ack(late.get(0));
        rig.passEverywhere(200);

        assertThat(client.drain()).hasSize(4);
        assertThat(client.link.all(Deliver.class))
                .filteredOn(run -> run.failureCount() > 0)
                .hasSize(1);
    }
}
