package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.sluice.tenantmanager.fakes.SomeClients;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.sluice.tenantmanager.spi.OwnVersion;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Every route answers as the OpenAPI description says; {@link AdminServer} compares each answer. */
@VertxTest
class DescriptionIT {
    private static final String QUEUES = "/tenants/acme/groups/orders/queues";
    private static final String OFFER = "/tenants/acme/offers/orders/history/reader";
    private static final String LINK = "/tenants/reader/links/acme/orders/history";

    /** One successful request for each route, in an order in which they succeed. */
    static final List<String> REQUESTS = List.of(
            "PUT /plans/gold {'limits':{'queues':'unlimited','publish.messagesPerSecond':5,'overRate':'pace'}}",
            "PUT /plans/gold?dryRun=true {'limits':{'queues':7}}",
            "GET /plans",
            "GET /plans?limit=1",
            "GET /plans/gold",
            "PUT /tenants/acme {'plan':'gold','keys':[{'name':'app','permissions':['publish:*/*']}]}",
            "PUT /tenants/acme?dryRun=true {'weight':3}",
            "PATCH /tenants/acme {'weight':2}",
            "GET /tenants",
            "GET /tenants?figures=true",
            "GET /tenants/acme",
            "PATCH /tenants/acme/limit-rules "
                    + "{'limitRules':[{'scope':'key:app','limit':'publish.bytesPerSecond','value':9}]}",
            "POST /tenants/acme/suspend",
            "POST /tenants/acme/resume",
            "GET /tenants/acme/expiry",
            "POST /tenants/acme/expiry/hold",
            "POST /tenants/acme/expiry/release",
            "GET /tenants/acme/usage",
            "GET /heap",
            "GET /tenants/acme/usage-records?step=hour&by=queue",
            "GET /usage-records?from=2020-01&tenant=acme",
            "GET /tenants/acme/now",
            "GET /tenants/acme/history?range=24h",
            "GET /session",
            "POST /operators {'name':'ann','role':'viewer'}",
            "POST /operators/ann/rotate",
            "GET /operators",
            "DELETE /operators/ann",
            "PUT /identity {'origins':['http://127.0.0.1:1']}",
            "GET /identity",
            "PUT /encryption {'enabled':false}",
            "GET /encryption",
            "POST /cluster/revoked-certificates?force=true {'fingerprint':'" + "ab".repeat(32) + "'}",
            "PUT /tenants/acme/logins {}",
            "POST /tenants/acme/logins/revoke {'claim':'sub=ann'}",
            "GET /tenants/acme/logins",
            "GET /now?recent=true",
            "POST /tenants/acme/keys {'name':'other','permissions':['consume:*/*']}",
            "POST /tenants/acme/keys/app/rotate",
            "GET /tenants/acme/keys",
            "POST /tenants/acme/device-keys {'names':['d1','d2'],'permissions':['publish:*/*']}",
            "GET /tenants/acme/device-keys?limit=1",
            "GET /tenants/acme/definition",
            "PUT /tenants/acme/definition {'plan':'gold'}",
            "GET /tenants/acme/metrics",
            "GET /tenants/acme/archive",
            "POST /imports?as=copy&dryRun=true DOWNLOAD",
            "POST /imports?as=copy DOWNLOAD",
            "GET /queues?sort=depth&find=acme",
            "DELETE /tenants/acme/keys/app/secrets/old",
            "DELETE /tenants/acme/keys/app?keep=true",
            "GET /tenants/acme/deleted",
            "POST /tenants/acme/keys/app/undelete",
            "DELETE /tenants/acme/keys/app",
            "GET /connections?find=acme&limit=1",
            "GET /events?kind=node-lost&before=2030-01-31T12:00:00Z",
            "GET /tenants/acme/events?find=orders&limit=5",
            "GET /tenants/acme/ignored-settings",
            "GET /tenants/acme/connections",
            "DELETE /tenants/acme/connections/" + SomeClients.FIRST,
            "PUT /tenants/acme/groups/orders {'queues':[{'name':'created'}]}",
            "PATCH /tenants/acme/groups/orders {'queues':[{'name':'dead'}]}",
            "GET /tenants/acme/groups",
            "GET /tenants/acme/groups/orders",
            "PUT " + QUEUES + "/paid {}",
            "PATCH " + QUEUES + "/paid {'ttlMs':5}",
            "GET " + QUEUES,
            "GET /tenants/acme/queues",
            "POST /tenants/acme/groups/orders/exchanges {'name':'events','type':'topic'}",
            "POST /tenants/acme/groups/orders/route {'exchange':'events','key':'a','headers':{'b':'c'}}",
            "GET /tenants/acme/groups/orders/exchanges",
            "POST /tenants/acme/groups/orders/policies {'name':'short','pattern':'^p','definition':{'message-ttl':5}}",
            "GET /tenants/acme/groups/orders/policies",
            "POST /tenants/acme/groups/orders/policies/delete {'name':'short'}",
            "GET /tenants/acme/groups/orders/consumer-groups",
            "GET /tenants/acme/groups/orders/consumer-groups?id=billing",
            "GET /tenants/acme/groups/orders/presences",
            "DELETE /tenants/acme/groups/orders/presences/1",
            "GET /tenants/acme/groups/orders/transactions",
            "POST /tenants/acme/groups/orders/transactions/abort {'id':'a'}",
            "GET /tenants/acme/groups/orders/local-queues",
            "POST /tenants/acme/groups/orders/local-queues/replies/purge",
            "DELETE /tenants/acme/groups/orders/local-queues/replies",
            "POST /tenants/acme/groups/orders/bindings {'source':'events','destination':'paid'}",
            "GET /tenants/acme/groups/orders/bindings?after=0&limit=1",
            "GET /tenants/acme/groups/orders/exchanges?rates=true",
            "GET " + QUEUES + "/paid/bindings",
            "GET " + QUEUES + "/paid/history",
            "POST /tenants/acme/groups/orders/bindings/delete {'source':'events','destination':'paid'}",
            "POST /tenants/acme/groups/orders/exchanges/delete {'name':'events'}",
            "GET " + QUEUES + "/paid",
            "GET " + QUEUES + "/paid/messages?state=unacked&limit=1&after=5",
            "POST " + QUEUES + "/paid/redrive {'to':'dead','messages':5,'messagesPerSecond':10}",
            "POST " + QUEUES + "/paid/redrive {'positions':[7,8]}",
            "DELETE " + QUEUES + "/paid/redrive",
            "POST " + QUEUES + "/paid/discard {'positions':[7]}",
            "GET " + QUEUES + "/paid/scheduled?limit=1&after=5-1",
            "POST " + QUEUES + "/paid/scheduled/cancel {'id':'a'}",
            "POST " + QUEUES + "/paid/scheduled/make-due {'id':'a'}",
            "POST " + QUEUES + "/paid/schedules?dryRun=true {'id':'a','everyMs':1000}",
            "POST " + QUEUES + "/paid/schedules {'id':'a','cron':'@daily','headers':{'h':'v'}}",
            "GET " + QUEUES + "/paid/schedules?limit=1",
            "POST " + QUEUES + "/paid/schedules/pause {'id':'a'}",
            "POST " + QUEUES + "/paid/schedules/resume {'id':'a'}",
            "GET " + QUEUES + "/paid/failures",
            "POST " + QUEUES + "/paid/failures/0123456789abcdef/redrive {}",
            "GET " + QUEUES + "/paid/prepared",
            "POST " + QUEUES + "/paid/prepared/commit {'id':'a'}",
            "POST " + QUEUES + "/paid/prepared/roll-back {'id':'a'}",
            "GET " + QUEUES + "/paid/trace?id=17&key=a",
            "POST " + QUEUES + "/paid/purge",
            "DELETE " + QUEUES + "/paid",
            "GET /tenants/acme/deleted",
            "POST " + QUEUES + "/paid/undelete?as=back",
            "DELETE " + QUEUES + "/back?dryRun=true",
            "PUT " + QUEUES + "/events {'form':'topic','subscriptions':{'audit':'#'}}",
            "GET " + QUEUES + "/events/subscriptions?limit=1",
            "PATCH " + QUEUES + "/events/subscriptions/billing {'paused':true}",
            "POST " + QUEUES + "/events/subscriptions/billing/purge",
            "PUT " + QUEUES + "/history {'form':'stream','maxAgeMs':60000}",
            "GET " + QUEUES + "/history/messages/newest?limit=1&after=z",
            "PUT " + QUEUES + "/history/subscriptions/billing/mode {'mode':'keyed'}",
            "POST " + QUEUES + "/history/subscriptions/billing/seek {'to':'earliest'}",
            "POST /tenants/acme/groups/orders/consumer-groups/reset"
                    + " {'id':'g','topic':'history','to':'1','create':true}",
            "PUT /tenants/reader {'groups':[{'name':'in','queues':[{'name':'q'}]}]}",
            "PUT " + OFFER + "?dryRun=true {}",
            "PUT " + OFFER + " {'filter':'a.*','history':true}",
            "PUT " + LINK + "?dryRun=true {'into':'in/q'}",
            "PUT " + LINK + " {'into':'in/q'}",
            "GET /tenants/acme/offers",
            "GET /tenants/reader/links",
            "POST " + LINK + "/skip {'partition':0,'offset':3}",
            "DELETE " + LINK + "?dryRun=true",
            "DELETE " + LINK,
            "DELETE " + OFFER + "?dryRun=true",
            "DELETE " + OFFER,
            "DELETE " + QUEUES + "/events/subscriptions/billing",
            "POST " + QUEUES + "/events/subscriptions/billing/undelete?as=back",
            "DELETE " + QUEUES + "/events/subscriptions/billing?purge=true",
            "POST /tenants/acme/groups/orders/move {'shard':3}",
            "POST /tenants/acme/groups/orders/move?dryRun=true {'shard':1}",
            "DELETE /tenants/acme/groups/orders",
            "POST /tenants/acme/groups/orders/undelete?holdExpiry=true",
            "DELETE /tenants/acme/groups/orders?keepMs=600000",
            "DELETE /tenants/acme/deleted/NEWEST",
            "PUT /tenants/acme/placement?dryRun=true {'role':'general'}",
            "GET /tenants/acme/placement",
            "POST /cluster/roles?dryRun=true {'shard':1,'role':'keep'}",
            "POST /cluster/rebalance?dryRun=true",
            "POST /cluster/rebalance?splitTenants=true",
            "GET /cluster/rebalance",
            "DELETE /cluster/rebalance",
            "GET /pending",
            "GET /cluster",
            "GET /version",
            "POST /cluster/shards {'shard':3}",
            "DELETE /cluster/nodes/n4?dryRun=true",
            "POST /cluster/nodes {'id':'n5','host':'10.0.0.5','raftPort':7612}",
            "POST /tenants/acme/keys {'name':'look','permissions':['consume:*/*'],'expiry':{'afterMs':600000}}",
            "GET /tenants/acme/audit",
            "POST /backups/b1",
            "GET /backups/b1/checksum?node=n1&log=shard-0&file=state/machine",
            "GET /backups/b1/content?node=n1&log=shard-0&file=state/machine&offset=0",
            "POST /backups/b1/finish {'takenMs':1,'bytes':1}",
            "DELETE /backups/b1",
            "GET /backups",
            "GET /audit?limit=2",
            "PUT /tenants/acme/protection {'protected':false}",
            "DELETE /tenants/acme?keepMs=600000",
            "GET /deleted-tenants",
            "POST /deleted-tenants/acme/undelete",
            "DELETE /tenants/acme",
            "POST /deleted-tenants/acme/purge",
            "GET /purge-receipts");

    /** Gives the fakes what the requests need: an open transaction, offsets of streams, and a stalled link. */
    static void prepare(AdminServer server) {
        server.shards.transactions = TransactionRoutesIT.open("a");
        server.shards.figures.putAll(Map.of("firstOffset", 1L, "nextOffset", 5L));
        LinkStatus.Progress progress = new LinkStatus.Progress(2, 0, 0, 1_000);
        List<LinkStatus.Blocked> blocked = List.of(new LinkStatus.Blocked(0, 3, 3, 0));
        server.manager.showLinks(
                id -> new LinkStatus("reader", "acme:orders/history", progress, 6_000, "too large", blocked));
    }

    @Test
    void everyRouteAnswersAsDescribed(Vertx vertx) throws Exception {
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            // Before there are nodes that do not answer.
            assertThat(server.send("POST", "/version/raise", null, "Bearer " + AdminServer.TOKEN)
                            .status())
                    .isEqualTo(200);
            // The newest format is in force once all nodes have entered.
            List<String> nodes = List.of("n1", "n2", "n3", "n4");
            for (String node : nodes) {
                server.manager.enter(node, nodes, 4, 3, false).await(60, TimeUnit.SECONDS);
            }
            prepare(server);
            for (String request : REQUESTS) {
                String[] words = request.split(" ", 3);
                String body = words.length == 3 ? words[2] : null;
                if (words[1].startsWith("/connections")) {
                    server.clients.connect(
                            "acme", server.manager.directory().tenant("acme").tenantId());
                }
                assertThat(server.send(words[0], words[1], body, "Bearer " + AdminServer.TOKEN)
                                .status())
                        .as(request)
                        .isBetween(200, 201);
                // A move is answered before its old shard has released the group, which the next change needs.
                if (words[1].endsWith("/move")) {
                    server.awaitPending("/pending?tenant=acme", 0);
                }
            }
            assertThat(server.described.answered()).containsExactlyElementsOf(server.described.operations());
        }
    }

    @Test
    void theVersionIsRaisedOnlyOnceEveryNodeAnswers(Vertx vertx) throws Exception {
        AtomicInteger allowed = new AtomicInteger(1);
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode())) {
            server.manager.allowVersion("n1", new OwnVersion() {
                @Override
                public int allowed() {
                    return allowed.get();
                }

                @Override
                public void allow(int version) {
                    allowed.set(version);
                }
            });
            server.manager.enter("n1", List.of("n1", "n2", "n3"), 1, 3, false).await(60, TimeUnit.SECONDS);

            var answer = server.send("POST", "/version/raise", null, "Bearer " + AdminServer.TOKEN);

            assertThat(answer.status()).isEqualTo(409);
            assertThat(answer.toString()).contains("stays at 1, since n2, n3 did not respond");
            assertThat(allowed).hasValue(1);
            assertThat(server.manager.directory().version()).isOne();
        }
    }

    @Test
    void headIsAnsweredAsGetWithoutABody(Vertx vertx) throws Exception {
        String request =
                "HEAD /v1/tenants?limit=1 HTTP/1.1\r\nHost: sluice\r\nConnection: close\r\nAuthorization: Bearer "
                        + AdminServer.TOKEN + "\r\n\r\n";
        try (AdminServer server = new AdminServer(vertx, new MemoryLogNode());
                Socket socket = server.raw(request)) {
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(answer).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");
        }
    }
}
