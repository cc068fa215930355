package io.sluice.gateway.session.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.session.Harness;
import io.sluice.gateway.session.Harness.Client;
import io.sluice.gateway.testkit.FakeGate;
import io.sluice.gateway.testkit.TestClient;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.GoAway;
import io.sluice.protocol.frame.Ranges;
import io.sluice.tenantmanager.spi.NodeClients;
import io.sluice.tenantmanager.spi.NodeClients.Search;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientListTest {
    private final Harness harness = new Harness();

    private List<NodeClients.Client> find(long tenantId, String text, String before, int max) {
        Future<List<NodeClients.Client>> found = harness.clients.find(new Search(tenantId, text, before, max));
        harness.time.run();
        return found.result();
    }

    private Client connectedLater(String tenant) {
        harness.time.pass(1);
        return harness.connected(tenant);
    }

    @Test
    void theNewestClientsComeFirstAPageAtATime() {
        for (int i = 0; i < 120; i++) {
            connectedLater(i % 2 == 0 ? "acme" : "beta");
        }
        List<NodeClients.Client> page = find(Harness.ACME, "", "", 40);
        assertThat(page).hasSize(40).allMatch(client -> client.tenant().equals("acme"));
        assertThat(page.get(0).sinceMs()).isGreaterThan(page.get(39).sinceMs());
        List<NodeClients.Client> rest = find(Harness.ACME, "", page.get(39).id(), 40);
        assertThat(rest).hasSize(20).doesNotContainAnyElementsOf(page);
        assertThat(find(0, "", "", 1_000)).hasSize(120);
    }

    @Test
    void aClientIsFoundByWhatItConsumes() {
        connectedLater("acme").subscribe(1);
        connectedLater("acme");
        assertThat(find(0, "orders/created", "", 10))
                .singleElement()
                .extracting(client -> client.activity().consuming().get(0).queue())
                .isEqualTo("orders/created");
        assertThat(find(0, "nobody", "", 10)).isEmpty();
    }

    @Test
    void aClientThatDoesNotAckIsSaidToHoldItselfBack() {
        Client client = connectedLater("acme");
        int consumer = client.subscribe(2);
        client.send(TestClient.publish(client.openProducer(""), 1, "created", "a", "b", "c"));
        NodeClients.Activity full = find(0, "", "", 1).get(0).activity();
        assertThat(full.consuming()).containsExactly(new NodeClients.Consumer("orders/created", 2, 2));
        assertThat(full.heldBy()).containsExactly(NodeClients.ACKS);

        client.send(new Ack(consumer, Ranges.of(1, 2)));
        NodeClients.Activity free = find(0, "", "", 1).get(0).activity();
        assertThat(free.consuming().get(0).unacked()).isEqualTo(1);
        assertThat(free.heldBy()).isEmpty();
    }

    @Test
    void theQuotaOfUnackedMessagesIsNamedWhileAConsumerWaitsForIt() {
        FakeGate gate = harness.tenants.gate(Harness.ACME);
        gate.maxUnacked = 4;
        gate.takeUnacked(4, /* minCount= */ 0, /* spareCount= */ 0);
        Client client = connectedLater("acme");
        client.subscribe(4);
        assertThat(find(0, "", "", 1).get(0).activity().heldBy()).isEmpty();

        client.send(TestClient.publish(client.openProducer(""), 1, "created", "a", "b", "c"));
        harness.time.pass(3_000);
        assertThat(find(0, "", "", 1).get(0).activity().heldBy()).containsExactly("unackedMessages");

        gate.releaseUnacked(4);
        harness.time.pass(1_200);
        assertThat(find(0, "", "", 1).get(0).activity().heldBy()).isEmpty();
    }

    @Test
    void aRateLimitIsNamedAlsoBetweenTwoPauses() {
        FakeGate gate = harness.tenants.gate(Harness.ACME);
        gate.publishWaitNs = 100_000_000;
        connectedLater("acme").openProducer("");
        gate.publishWaitNs = 0;

        harness.time.pass(600);
        assertThat(find(0, "", "", 1).get(0).activity().heldBy()).containsExactly("publish.messagesPerSecond");
        harness.time.pass(600);
        assertThat(find(0, "", "", 1).get(0).activity().heldBy()).isEmpty();
    }

    @Test
    void aSocketThatIsNotReadForAnotherReasonIsNotSaidToLackMemory() {
        connectedLater("acme").link.read = false;
        assertThat(find(0, "", "", 1).get(0).activity().heldBy()).isEmpty();
    }

    @Test
    void ratesAreThoseOfTheLastSecond() {
        Client client = connectedLater("acme");
        int producer = client.openProducer("");
        client.send(TestClient.publish(producer, 1, "created", "a", "b", "c"));
        harness.time.pass(1_500);
        assertThat(find(0, "", "", 1).get(0).activity().published()).isBetween(1.0, 4.0);
        harness.time.pass(3_000);
        assertThat(find(0, "", "", 1).get(0).activity().published()).isZero();
    }

    @Test
    void aClosedClientIsToldWhyAndIsGone() {
        Client client = connectedLater("acme");
        String id = find(0, "", "", 1).get(0).id();
        assertThat(harness.clients.close(id, Harness.BETA, "no")).isFalse();
        assertThat(harness.clients.close(id, Harness.ACME, "closed by admin")).isTrue();
        harness.time.run();
        assertThat(client.link.last(GoAway.class).message()).isEqualTo("closed by admin");
        assertThat(find(0, "", "", 1)).isEmpty();
        assertThat(harness.clients.close(id, Harness.ACME, "again")).isFalse();
    }
}
