package io.sluice.tenantmanager.lists;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.metrics.Event;
import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.Events;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.fakes.CountingMeters;
import io.sluice.tenantmanager.fakes.OneTenant;
import io.sluice.tenantmanager.fakes.SomeClients;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.NodeClients.Search;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@VertxTest
class NodeListsTest {
    private static final Search ALL = new Search(0, "", "", 10);

    private record Members(String self) implements ClusterView {
        @Override
        public List<Node> nodes() {
            return List.of(node("n1", true), node("n2", true), node("n3", false));
        }

        private static Node node(String id, boolean alive) {
            return new Node(id, "", "", "", alive, 0, false);
        }

        @Override
        public List<Shard> shards() {
            return List.of();
        }
    }

    @Test
    void eachNodeShowsAndClosesTheClientsOfAll(Vertx vertx) throws Exception {
        SomeClients here = new SomeClients();
        SomeClients there = new SomeClients();
        here.connect("acme", 1);
        there.connect("beta", 2);
        try (NodeLists first = new NodeLists(vertx, new Members("n1"));
                NodeLists second = new NodeLists(vertx, new Members("n2"))) {
            ConnectionList one = new ConnectionList(first, "n1");
            one.serve(here);
            new ConnectionList(second, "n2").serve(there);

            NodeLists.Answer found = one.find(ALL).await(20, TimeUnit.SECONDS);
            assertThat(found.rows()).extracting(row -> row.getString("node")).containsExactlyInAnyOrder("n1", "n2");
            assertThat(found.silent()).containsExactly("n3");

            assertThat(one.close(there.last(), 2, "closed").await(20, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(one.close(SomeClients.FIRST, 2, "closed").await(20, TimeUnit.SECONDS))
                    .as("it is gone")
                    .isFalse();
        }
    }

    @Test
    void aTenantsHeapIsThatOfTheNodeWhereItHoldsMost(Vertx vertx) throws Exception {
        HeapAccount here = new HeapAccount(100 << 20);
        HeapAccount there = new HeapAccount(100 << 20);
        here.charge(1, HeapUse.CLIENTS, 1_000);
        there.charge(1, HeapUse.BACKLOG, 50 << 20);
        long deletedTenantId = 2;
        there.charge(deletedTenantId, HeapUse.BACKLOG, 1 << 20);
        OneTenant directory = new OneTenant(new Limits(null, null, null, null, null, -1, -1, -1, -1, -1, -1, false));
        try (NodeLists first = new NodeLists(vertx, new Members("n1"));
                NodeLists second = new NodeLists(vertx, new Members("n2"))) {
            HeapList heap = new HeapList(first, "n1", here, directory);
            heap.serve(new CountingMeters());
            new HeapList(second, "n2", there, directory).serve(new CountingMeters());

            JsonObject tenant = heap.ofTenant(1).await();
            assertThat(tenant.getString("node")).isEqualTo("n2");
            assertThat(tenant.getLong("limitBytes")).isEqualTo(there.shareBytes());
            assertThat(tenant.getJsonObject("room").getLong("backlog")).isZero();
            assertThat(tenant.getJsonObject("room").getLong("clients")).isPositive();
            JsonObject all = heap.ofNodes().await();
            assertThat(all.getJsonArray("silent")).containsExactly("n3");
            JsonObject fuller = all.getJsonArray("nodes").getJsonObject(1);
            assertThat(fuller.getJsonObject("uses").getLong("backlog")).isEqualTo(51 << 20);
            assertThat(fuller.getJsonArray("tenants")).hasSize(1);
        }
    }

    /** Nodes of different releases ask each other. */
    @Test
    void questionsAndAnswersKeepTheirAddressesAndFields(Vertx vertx) throws Exception {
        List<String> sent = new CopyOnWriteArrayList<>();
        vertx.eventBus().addOutboundInterceptor(delivery -> {
            String address = delivery.message().address();
            String line = (address.startsWith("lists.") ? address : "reply") + " " + delivery.body();
            sent.add(line.replace("\"knows\":" + FormatVersion.NEWEST, "\"knows\":2"));
            delivery.next();
        });
        SomeClients clients = new SomeClients();
        clients.connect("acme", 1);
        Events events = new Events(() -> 5);
        events.happened(Event.Kind.RATE_REACHED, "acme", "subject", "text", 3);
        try (NodeLists first = new NodeLists(vertx, new Members("n1"));
                NodeLists second = new NodeLists(vertx, new Members("n2"))) {
            new ConnectionList(second, "n2").serve(clients);
            new VersionList(second).serve("n2", () -> 1, version -> Future.succeededFuture());
            var unused = new EventList(second, events);

            new ConnectionList(first, "n1").find(ALL).await();
            new ConnectionList(first, "n1").close(SomeClients.FIRST, 1, "why").await();
            new EventList(first, events)
                    .find(new EventList.Search("acme", "", "", 9, 10))
                    .await();
            new VersionList(first).allow(2).await();
        }

        assertThat(sent).isEqualTo(Files.readAllLines(Path.of("src/test/resources/golden/lists-2.txt")));
    }

    @Test
    void aNodeOfFormat3GetsOnlyKindsOfEventsThatItCanRead(Vertx vertx) throws Exception {
        Events events = new Events(() -> 1);
        List.of(Kind.NODE_STARTED, Kind.CLIENT_REFUSED, Kind.NODE_UNHEALTHY)
                .forEach(kind -> events.happened(kind, "n2", kind.label()));
        try (NodeLists first = new NodeLists(vertx, new Members("n1"));
                NodeLists second = new NodeLists(vertx, new Members("n2"))) {
            EventList asking = new EventList(first, new Events(() -> 1));
            new EventList(second, events);
            JsonObject released = JsonObject.of("tenant", "", "kind", "", "text", "", "before", 9, "most", 9);

            assertThat(first.ask("events", released).await(20, TimeUnit.SECONDS).rows())
                    .extracting(row -> row.getString("kind"))
                    .containsExactlyInAnyOrder("node-started", "client-closed", "node-cut-off");
            assertThat(asking.find(new EventList.Search("", "", "", 9, 9)).await(20, TimeUnit.SECONDS))
                    .extracting(event -> event.kind().label())
                    .containsExactlyInAnyOrder("node-started", "client-refused", "node-unhealthy");
        }
    }

    @Test
    void aNodeOfFormat5GetsARelatedKindForATimeout(Vertx vertx) throws Exception {
        Events events = new Events(() -> 1);
        events.happened(Kind.CLIENT_TIMED_OUT, "acme", "client", "text", 1);
        events.happened(Kind.TRANSACTION_TIMED_OUT, "acme", "id", "text", 1);
        try (NodeLists first = new NodeLists(vertx, new Members("n1"));
                NodeLists second = new NodeLists(vertx, new Members("n2"))) {
            EventList asking = new EventList(first, new Events(() -> 1));
            new EventList(second, events);
            JsonObject released = JsonObject.of("tenant", "", "kind", "", "text", "", "before", 9, "most", 9);

            assertThat(first.ask("events", released).await(20, TimeUnit.SECONDS).rows())
                    .extracting(row -> row.getString("kind") + " " + row.getString("kindInFormat4"))
                    .containsOnly("client-closed client-refused");
            assertThat(asking.find(new EventList.Search("", "", "", 9, 9)).await(20, TimeUnit.SECONDS))
                    .extracting(event -> event.kind().label())
                    .containsExactlyInAnyOrder("client-timed-out", "transaction-timed-out");
        }
    }

    /** A node of 0.5.0 fails its whole list for a kind that its release lacks. */
    @Test
    void aNodeOfFormat5CanReadEveryKindOfEvent(Vertx vertx) throws Exception {
        String[] releasedKinds = """
                rate-reached quota-used-up messages-dropped dead-letters-refused group-quarantined revoked-key-used
                client-closed client-refused node-started node-lost node-cut-off node-unhealthy disk-short
                leader-changed shard-without-leader forwarding-stalled limit-observed""".split("\\s", -1);
        Events events = new Events(() -> 1);
        for (Kind kind : Kind.values()) {
            events.happened(kind, "acme", kind.label(), kind.label(), 1);
        }
        try (NodeLists first = new NodeLists(vertx, new Members("n1"));
                NodeLists second = new NodeLists(vertx, new Members("n2"))) {
            EventList asking = new EventList(first, new Events(() -> 1));
            new EventList(second, events);
            JsonObject released = JsonObject.of("tenant", "", "kind", "", "text", "", "before", 9, "most", 99);

            assertThat(first.ask("events", released).await(20, TimeUnit.SECONDS).rows())
                    .hasSize(Kind.values().length)
                    .extracting(row -> row.getString("kindInFormat4", row.getString("kind")))
                    .isSubsetOf(releasedKinds);
            assertThat(asking.find(new EventList.Search("", "", "", 9, 99)).await(20, TimeUnit.SECONDS))
                    .extracting(Event::kind)
                    .containsExactlyInAnyOrder(Kind.values());
        }
    }
}
