package io.sluice.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Throttled;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.Sharing;
import org.junit.jupiter.api.Test;

final class FlowTest {
    private static final String KILOBYTE = TestClient.body(1000);
    private static final long KILOBYTE_COST = PublishCredit.cost(1000 + MessageFormat.FIXED_BYTES, 1);

    private final Harness harness = new Harness();

    /** Publishes single messages until the credit is used up; answers the next sequence. */
    private static long useUp(Client client, int handle, long sequence, long limit, long sentBefore) {
        long next = sequence;
        for (long sent = sentBefore; sent + KILOBYTE_COST <= limit; sent += KILOBYTE_COST) {
            client.send(TestClient.publish(handle, next++, "created", KILOBYTE));
        }
        return next;
    }

    @Test
    void creditGrowsForAProducerThatUsesItUp() {
        Client client = harness.connected("acme");
        int handle = client.openProducer("p");
        long limit = client.link.last(ProducerOpened.class).creditLimit();
        long next = 1;
        long sent = 0;
        for (int round = 0; round < 12; round++) {
            long from = next;
            harness.shards.hold();
            next = useUp(client, handle, next, limit, sent);
            sent += (next - from) * KILOBYTE_COST;
            harness.shards.release();
            harness.time.run();
            limit = client.link.last(PublishCredit.class).creditLimit();
        }
        assertThat(limit - sent).isGreaterThan(2 << 20).isLessThanOrEqualTo(4 << 20);
        assertThat(client.link.all(Reject.class)).isEmpty();
    }

    @Test
    void publishBeyondTheCreditIsRejectedInOrderAndTheProducerGoesOn() {
        Client client = harness.connected("acme");
        int handle = client.openProducer("p");
        harness.shards.hold();
        long next =
                useUp(client, handle, 1, client.link.last(ProducerOpened.class).creditLimit(), 0);
        client.send(TestClient.publish(handle, next, "created", KILOBYTE));
        harness.shards.release();
        harness.time.run();
        assertThat(client.link.last(Confirm.class).sequences().last(0)).isEqualTo(next - 1);
        assertThat(client.link.last(Reject.class).code()).isEqualTo(ErrorCode.THROTTLED);
        assertThat(client.link.last(Reject.class).retryAfterMs()).isPositive();
        client.send(TestClient.publish(handle, next + 1, "created", "goes on"));
        assertThat(client.link.last(Confirm.class).sequences().last(0)).isEqualTo(next + 1);
    }

    @Test
    void clientThatIgnoresItsCreditIsClosed() {
        Client client = harness.connected("acme");
        int handle = client.openProducer("p");
        harness.shards.hold();
        String large = TestClient.body(500_000);
        for (int i = 1; i < 12; i++) {
            client.send(TestClient.publish(handle, i, "created", large));
        }
        assertThat(client.link.last(Failure.class).message()).contains("credit");
    }

    @Test
    void messageLargerThanTheCreditGoesWhenNothingIsUnconfirmed() {
        Client client = harness.connected("acme");
        int handle = client.openProducer("p");
        client.send(TestClient.publish(handle, 1, "created", TestClient.body(500_000)));
        client.send(TestClient.publish(handle, 2, "created", TestClient.body(500_000)));
        assertThat(client.link.all(Confirm.class)).hasSize(2);
    }

    @Test
    void overTheRateIsRejectedWhereTheProducerOrThePublishAsksForIt() {
        Client client = harness.connected("acme");
        harness.tenants.gate(Harness.ACME).publishWaitNs = 100_000_000;
        int rejecting = client.openProducer("r", true);
        client.send(TestClient.publish(rejecting, 1, "created", "m"));
        assertThat(client.link.last(Reject.class).retryAfterMs()).isEqualTo(70);
        int throttling = client.openProducer("p");
        client.send(TestClient.publish(throttling, 1, "created", Publish.REJECT_OVER_RATE, "m"));
        assertThat(client.link.last(Reject.class).handle()).isEqualTo(throttling);
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isZero();
    }

    /** A message of megabytes over a rate of a few bytes. */
    @Test
    void waitOfManyWeeksIsToldAsTheLongestOne() {
        Client client = harness.connected("acme");
        harness.tenants.gate(Harness.ACME).publishWaitNs = 4_000_000_000L * 1_000_000;
        int handle = client.openProducer("p");
        client.send(TestClient.publish(handle, 1, "created", "m"));
        assertThat(client.link.last(Reject.class).retryAfterMs()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void deliveriesWaitForAClientThatDoesNotRead() {
        Client client = harness.connected("acme");
        int producer = client.openProducer("p");
        client.subscribe(100);
        client.link.readable = false;
        client.send(TestClient.publish(producer, 1, "created", "a", "b", "c"));
        assertThat(client.link.all(Deliver.class)).isEmpty();
        client.link.readable = true;
        client.connection.writable();
        assertThat(client.link.all(Deliver.class)).extracting(Deliver::firstTag).containsExactly(1L, 2L, 3L);
    }

    @Test
    void creditIsHeldBackFromAClientThatDoesNotRead() {
        Client client = harness.connected("acme");
        int handle = client.openProducer("p");
        client.link.readable = false;
        useUp(client, handle, 1, client.link.last(ProducerOpened.class).creditLimit(), 0);
        assertThat(client.link.all(PublishCredit.class)).isEmpty();
        client.link.readable = true;
        client.connection.writable();
        assertThat(client.link.all(PublishCredit.class)).hasSize(1);
    }

    @Test
    void clientThatTakesNothingIsClosedAndItsMessagesReturnAfterTheGrace() {
        Client client = harness.connected("acme");
        client.link.resumable = false;
        int producer = client.openProducer("p");
        client.subscribe(2);
        client.link.readable = false;
        client.send(TestClient.publish(producer, 1, "created", "a", "b", "c"));
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isEqualTo(1);
        for (int i = 0; i < 10; i++) {
            client.connection.received(1);
            harness.time.pass(1000);
        }
        assertThat(client.link.closed()).isTrue();
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isEqualTo(3);
    }

    @Test
    void lostClientMayHaveDiedOfWhatItWasSentOnly() {
        Client client = harness.connected("acme");
        int producer = client.openProducer("p");
        client.subscribe(10);
        client.send(TestClient.publish(producer, 1, "created", "a", "b"));
        client.link.readable = false;
        client.send(TestClient.publish(producer, 3, "created", "c", "d"));
        client.connection.closed();
        assertThat(harness.shards.suspectTag()).isEqualTo(2);
        assertThat(harness.shards.detached()).isEqualTo(1);
    }

    @Test
    void deliveriesOverTheRateWaitForTheirTenantAlone() {
        Client slow = harness.connected("acme");
        Client quick = harness.connected("beta");
        harness.tenants.gate(Harness.ACME).deliverWaitNs = 200_000_000;
        for (Client client : new Client[] {slow, quick}) {
            int producer = client.openProducer("p");
            client.subscribe(10);
            client.send(TestClient.publish(producer, 1, "created", "a", "b", "c"));
        }
        assertThat(slow.link.all(Deliver.class)).hasSize(1);
        assertThat(slow.link.last(Throttled.class).limit()).isEqualTo("deliver.messagesPerSecond");
        assertThat(quick.link.all(Deliver.class)).hasSize(3);
        harness.time.pass(250);
        assertThat(slow.link.all(Deliver.class)).hasSize(2);
        harness.time.pass(250);
        assertThat(slow.link.all(Deliver.class)).hasSize(3);
    }

    @Test
    void aShardWithAContendedDiskLimitsTheCreditOfHeavyTenantsOnly() {
        int maxBytes = 32 << 10;
        for (int shard = 0; shard < 2; shard++) {
            harness.shards.announce(new ShardEvent.SharingChanged(shard, new Sharing(false, 0, maxBytes)));
        }
        assertThat(creditAfterAFlood("beta", 0)).isGreaterThan(maxBytes);
        assertThat(creditAfterAFlood("acme", 2_000_000)).isBetween(maxBytes / 2L, (long) maxBytes);
    }

    @Test
    void aFloodThatPausesKeepsItsLimitOfCreditForFiveSeconds() {
        int maxBytes = 32 << 10;
        for (int shard = 0; shard < 2; shard++) {
            harness.shards.announce(new ShardEvent.SharingChanged(shard, new Sharing(false, 0, maxBytes)));
        }
        Client client = harness.connected("acme");
        int handle = client.openProducer("p");
        creditAfterAFlood(client, handle, 0, 2_000_000);
        harness.time.pass(3_000);
        assertThat(creditAfterAFlood(client, handle, 1, 0)).isLessThanOrEqualTo(maxBytes);
        harness.time.pass(3_000);
        assertThat(creditAfterAFlood(client, handle, 2, 0)).isGreaterThan(maxBytes);
    }

    /** Returns the unused credit of a new producer that has published three times its first credit. */
    private long creditAfterAFlood(String tenant, int usageBytesEach) {
        Client client = harness.connected(tenant);
        return creditAfterAFlood(client, client.openProducer("p"), 0, usageBytesEach);
    }

    private long creditAfterAFlood(Client client, int handle, int earlierFloods, int usageBytesEach) {
        int count = 200 * (earlierFloods + 1);
        for (int sequence = 200 * earlierFloods + 1; sequence <= count; sequence++) {
            harness.loop.inputScheduler().share(client.link.memory).served(0, usageBytesEach);
            client.send(TestClient.publish(handle, sequence, "created", KILOBYTE));
        }
        assertThat(client.link.all(Reject.class)).isEmpty();
        return client.link.last(PublishCredit.class).creditLimit() - count * KILOBYTE_COST;
    }

    @Test
    void aShardsProducersAreToldHowItsTenantsShareIt() {
        Sharing crowded = new Sharing(true, 1_000);
        harness.shards.announce(new ShardEvent.SharingChanged(1, crowded));
        harness.time.run();
        assertThat(harness.loop.shards().sharing(1)).isEqualTo(crowded);
        assertThat(harness.loop.shards().sharing(0)).isEqualTo(Sharing.UNKNOWN);
    }
}
