package io.sluice.gateway.session.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness;
import io.sluice.gateway.spi.BatchThrottle;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterAppender;
import io.sluice.gateway.testkit.FakeWire;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shard has closed a producer that the gateway opened for a client, which cannot open it again. */
final class LostProducerTest implements ClientLink, BufferedPublishers.Callbacks {
    private static final int SHARD = 0;
    private static final QueueAddress QUEUE = QueueAddress.of("orders/created");

    private final Harness harness = new Harness();
    private final FakeWire wire = new FakeWire(harness.loop.openMemory(), harness.time::nowNs);
    private final ClientConnection connection = harness.loop.connect(this);
    private final BufferedPublishers publishers =
            harness.loop.publishers(connection, wire, this, BufferedPublishers.Bounds.ofBytes(256 << 10));
    private final List<String> outcomes = new ArrayList<>();

    @BeforeEach
    void publishOnce() {
        connection.open(Login.of(new Credential.Key("acme", "key-of-acme"), connection.silenceMs(0)));
        harness.time.run();
        publish("a");
        assertThat(outcomes).containsExactly("a");
    }

    private static BufferedPublish message(String body, boolean reject) {
        return new BufferedPublish(body, "created", 0, reject, MessageWriter.toBuffer(Message.of(body)));
    }

    private void publish(String... bodies) {
        for (String body : bodies) {
            publishers.publish(QUEUE, "", message(body, false));
        }
        harness.time.run();
    }

    /** No timer runs before the next request. */
    private void freeze() {
        harness.time.take(harness.shards.gatewayLostMs() * 1_000_000L);
        harness.shards.loseGateways();
    }

    private void assertStored(int count) {
        assertThat(harness.shards.ready(Harness.ACME_CREATED)).isEqualTo(count);
    }

    @ParameterizedTest
    @ValueSource(strings = {"waits", "rejects over the rate", "batches"})
    void publishesAfterAFreezeAreConfirmedInOrder(String kind) {
        freeze();
        for (String body : List.of("b", "c")) {
            if (kind.equals("batches")) {
                publishers.sender(wire, this).publish(QUEUE.group(), message(body, false));
            } else {
                publishers.publish(QUEUE, "", message(body, !kind.equals("waits")));
            }
        }
        harness.time.run();
        assertThat(outcomes).containsExactly("a", "b", "c");
        assertStored(3);
    }

    @Test
    void aPublishAfterRegainedContactIsConfirmed() {
        harness.shards.loseGateways();
        harness.shards.announce(new ShardEvent.ContactRegained(SHARD));
        harness.time.run();
        publish("b");
        assertThat(outcomes).containsExactly("a", "b");
        assertStored(2);
    }

    @Test
    void aPublishAfterAnUndeletionIsConfirmed() {
        TenantView tenant = harness.tenants.tenant(Harness.ACME);
        TenantChange deleted = harness.tenants.remove(Harness.ACME, "orders");
        harness.loop.changed(deleted);
        harness.time.run();
        harness.shards.loseGateways();
        harness.loop.changed(
                harness.tenants.put(Harness.ACME, "orders", tenant.groups().get("orders")));
        harness.time.run();
        publish("b");
        assertThat(outcomes).containsExactly("a", "b");
    }

    @Test
    void newPublishesWaitForAConfirmFromBeforeTheFreeze() {
        harness.shards.hold();
        publish("b");
        freeze();
        publish("c");
        harness.shards.release();
        harness.time.run();
        assertThat(outcomes).containsExactly("a", "b", "c");
        assertStored(3);
    }

    @Test
    void aPublishThatMayBeStoredIsNeitherRepeatedNorOvertaken() {
        harness.shards.drop(ShardEvent.Confirmed.class, 1);
        publish("b");
        freeze();
        publish("c");
        harness.shards.announce(new ShardEvent.ContactRegained(SHARD));
        harness.time.run();
        assertThat(outcomes).hasSize(3).noneMatch(outcome -> outcome.contains("open"));
        assertThat(outcomes.get(1)).startsWith("b: ").contains("whether the message was stored is not known");
        assertThat(outcomes.get(2)).startsWith("c: ").contains("was not stored: publish it again");
        assertStored(2);

        publish("c");
        assertThat(outcomes).last().isEqualTo("c");
        assertStored(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPartitionThatIsAwayHoldsNoOtherPublishAfterAPause(boolean knownBefore) {
        harness.shards.drop(ShardEvent.Confirmed.class, 1);
        harness.shards.lose(CommandType.SKIP_SEQUENCES, 100);
        publish("b");
        ShardEvent forwarding = new ShardEvent.Forwarding(
                harness.shards.last(CommandType.PUBLISH).sender(), 2, 2);
        if (knownBefore) {
            harness.shards.announce(forwarding);
            harness.time.run();
        }
        harness.time.take(harness.shards.gatewayLostMs() * 1_000_000L);
        publish("c");
        harness.shards.announce(forwarding);
        harness.time.run();
        assertThat(outcomes).containsExactly("a", "c");
    }

    @Test
    void anAppenderReplacesItsProducerAfterAFreeze() {
        AdapterAppender appender = new AdapterAppender(connection, new AdapterAppender.Listener() {
            @Override
            public void rateAllows() {}

            @Override
            public void creditChanged() {}

            @Override
            public void notOpened(String group, Refusal refusal) {
                throw refusal;
            }
        });
        for (int round = 0; round < 2; round++) {
            assertThat(appender.isReady(QUEUE, new BatchThrottle.Claim(), 1, 1)).isFalse();
            harness.time.run();
            assertThat(appender.isReady(QUEUE, new BatchThrottle.Claim(), 1, 1)).isTrue();
            freeze();
        }
    }

    @Override
    public void confirmed(BufferedPublish publish) {
        outcomes.add(String.valueOf(publish.id()));
    }

    @Override
    public void rejected(BufferedPublish publish, Refusal refusal) {
        outcomes.add(publish.id() + ": " + refusal.reason);
    }

    @Override
    public Peer peer() {
        return wire;
    }

    @Override
    public LinkTraits traits() {
        return LinkTraits.of("other");
    }

    @Override
    public void refused(Refusal refusal) {
        throw refusal;
    }

    @Override
    public void close() {}

    @Override
    public void abort() {}
}
