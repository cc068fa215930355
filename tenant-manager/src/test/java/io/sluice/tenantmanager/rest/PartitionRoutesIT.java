package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.SubscriptionSurvey;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each partition is in another fake shard, and has three ready messages and a delayed one. */
@VertxTest
class PartitionRoutesIT {
    private static final String QUEUE = "/tenants/acme/groups/g/queues/q";

    private AdminServer server;

    @BeforeEach
    void onboard(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
        server.put("/tenants/acme", "{'groups':[{'name':'g','queues':[{'name':'q','partitions':3}]}]}");
    }

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    @Test
    void partitionZeroHasItsAddressInAGroupWithoutPartitions() throws Exception {
        server.put("/tenants/acme/groups/plain", "{'queues':[{'name':'q'}]}");
        String queue = "/tenants/acme/groups/plain~0/queues/q";
        assertThat(server.get(queue).status()).isEqualTo(200);
        assertThat(server.post(queue + "/purge", null).status()).isBetween(200, 204);
        assertThat(server.get("/tenants/acme/audit").json().encode()).contains("purge");
    }

    @Test
    void aSilentShardGivesNoSumAndDoesNotKeepAPurgeFromTheOthers() throws Exception {
        assertThat(server.get(QUEUE).json().getMap())
                .containsEntry("depth", 12)
                .containsEntry("oldestAgeMs", 50)
                .containsEntry("consumers", 1)
                .doesNotContainKey("hot");
        assertThat(server.post("/tenants/acme/groups/g~1/move", "{'shard':3}").status())
                .isEqualTo(200);
        server.shards.failing(3);

        JsonObject queue = server.get(QUEUE).json();
        JsonObject listed =
                server.get("/tenants/acme/queues").json().getJsonArray("queues").getJsonObject(0);
        assertThat(List.of(queue, listed))
                .allSatisfy(view -> assertThat(view.getMap())
                        .containsEntry("status", "incomplete")
                        .doesNotContainKey("depth"));
        assertThat(queue.getJsonArray("partitionFigures"))
                .map(row -> ((JsonObject) row).getString("status"))
                .containsExactly("ready", "unavailable", "ready");
        assertThat(server.post(QUEUE + "/redrive", "{}").status()).isEqualTo(503);
        assertThat(server.shards.calls("redrive")).isEmpty();
        assertThat(server.post(QUEUE + "/purge", null).json().getString("detail"))
                .contains("'g~1', did not respond");
        assertThat(server.shards.calls("purgeQueue")).hasSize(2);
    }

    @Test
    void aFilterChangesUnlessTheShardWouldCopyTooMuch() throws Exception {
        String topic = "{'form':'topic','partitions':2,'subscriptions':{'billing':'%s'}}";
        server.put(QUEUE + "2", topic.formatted("orders.#"));
        server.shards.subscriptionRuns = SubscriptionSurvey.MAX_RUNS + 1;
        assertThat(server.put(QUEUE + "2", topic.formatted("#")).json().encode())
                .contains("409", "let it catch up");

        server.shards.subscriptionRuns = SubscriptionSurvey.MAX_RUNS;
        assertThat(server.put(QUEUE + "2?dryRun=true", topic.formatted("other"))
                        .json()
                        .encode())
                .contains("not provably wider, and keeps its messages", "up to 600 bytes");
        assertThat(server.put(QUEUE + "2", topic.formatted("#")).status()).isEqualTo(200);
    }

    @Test
    void aSubscriptionCountsAsDeletedOnlyWhenAllShardsHaveFollowed() throws Exception {
        server.put(QUEUE + "2", "{'form':'topic','partitions':2}");
        String billing = QUEUE + "2/subscriptions/billing";
        server.asynchronous();
        assertThat(server.delete(billing).status()).isEqualTo(200);

        server.shards.subscriptionRuns = SubscriptionSurvey.MAX_RUNS + 1;
        assertThat(server.post(billing + "/undelete?as=back", null).json().encode())
                .contains("let them catch up");
        assertThat(server.delete(billing + "?keepMs=1000").status()).isEqualTo(409);
        assertThat(server.delete(billing).json().encode())
                .contains("cannot be undeleted")
                .doesNotContain("kept");

        server.shards.subscriptionRuns = 0;
        server.shards.nextSubscriptionId = 0;
        assertThat(server.delete(billing).json().encode()).contains("being created or moved");
        server.shards.nextSubscriptionId = 9;
        server.shards.failing(server.get("/tenants/acme/groups/g~1").json().getInteger("shard"));
        AdminServer.Answer late = server.delete(billing);
        assertThat(late.status()).isEqualTo(503);
        assertThat(late.json().encode()).contains("is logged");
        assertThat(server.delete(billing).status()).isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{}|200",
                "{'orderByKey':true}|409",
                "{'form':'stream'}|409",
                "{'dedupeHeader':'id','dedupeScope':'key'}|409"
            })
    void growthNeedsForceWhereItBreaksAGuarantee(String options, int status) throws Exception {
        String path = QUEUE + "2";
        server.put(path, options);
        JsonObject preview =
                server.patch(path + "?dryRun=true", "{'partitions':4}").json();
        assertThat(preview.encode()).contains("75 % of the message keys").doesNotContain("\"drops\":true");
        assertThat(server.patch(path + "?keepMessages=true", "{'partitions':4}").status())
                .isEqualTo(status);
        assertThat(server.patch(path + "?force=true", "{'partitions':4}").status())
                .isEqualTo(200);
    }

    @Test
    void aTopicThatWouldRejectWhileItGrowsNeedsForce() throws Exception {
        String topic = "/tenants/acme/groups/g/queues/t";
        server.put(topic, "{'form':'topic','overflow':'reject'}");
        assertThat(server.put(topic, "{'partitions':2}").status()).isEqualTo(200);
        assertThat(server.put(topic, "{'partitions':3,'maxMessages':9}").raw().body())
                .contains("acks free no capacity");

        PolicySpec policy = PolicySpec.of("p", "^t", "all", 0, Map.of("max-length", 9, "overflow", "reject-publish"));
        server.shards.homePolicies = Map.of(1L, new RoutingChange.PutPolicy(policy));

        var refused = server.put(topic, "{'partitions':3}");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.raw().body()).contains("acks free no capacity");
    }

    /** As after a crash between the change in the home group and its way to the others. */
    @Test
    void partitionsGetAPolicyThatNoRequestHasBroughtThem() throws Exception {
        PolicySpec policy = PolicySpec.of("p", "^q", "all", 0, Map.of("max-length", 1));

        server.shards.homePolicies = Map.of(1L, new RoutingChange.PutPolicy(policy));

        assertThat(server.shards.inherited.poll(60, TimeUnit.SECONDS)).isEqualTo(policy);
        assertThat(server.shards.inherited.poll(60, TimeUnit.SECONDS)).isEqualTo(policy);
    }

    @Test
    void clientsOfSqsCountAndRedriveAllPartitions() throws Exception {
        QueueAdmin.Caller caller = newCaller();
        QueueAdmin admin = server.manager.queueAdmin();
        QueueAddress queue = QueueAddress.of("g/q");

        assertThat(admin.count(caller, queue).await(60, TimeUnit.SECONDS))
                .isEqualTo(new QueueAdmin.Counts(Verdict.ADMITTED, 9, 3, 6));
        assertThat(admin.redrive(caller, queue, "", 0).await(60, TimeUnit.SECONDS))
                .isEqualTo(Verdict.ADMITTED);
        assertThat(server.shards.calls("redrive"))
                .extracting(call -> call.groupId())
                .hasSize(3)
                .doesNotHaveDuplicates();
        server.shards.failing(2);
        assertThat(admin.count(caller, queue).await(60, TimeUnit.SECONDS).verdict())
                .isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void noEventLoopChecksTheDefinitionsOfALargeTenant(Vertx vertx) throws Exception {
        server.put(QUEUE + "2", "{'partitions':101}");
        QueueAdmin.Caller caller = newCaller();
        var settings = new QueueAdmin.Settings(Map.of("partitions", 2), Map.of());
        Promise<Verdict> made = Promise.promise();
        server.shards.censusThreads.clear();
        vertx.runOnContext(now -> server.manager
                .queueAdmin()
                .create(caller, QueueAddress.of("g/q3"), settings)
                .onComplete(made));
        assertThat(made.future().await(60, TimeUnit.SECONDS)).isEqualTo(Verdict.ADMITTED);
        assertThat(server.shards.censusThreads).isNotEmpty().noneMatch(name -> name.contains("eventloop"));
    }

    private QueueAdmin.Caller newCaller() throws Exception {
        String secret = server.post("/tenants/acme/keys", "{'name':'app','permissions':['manage:g/*']}")
                .json()
                .getString("key");
        AuthResult login = server.manager.directory().authenticate(new Credential.Key("acme", secret));
        return new QueueAdmin.Caller(((AuthResult.Granted) login).principal(), "");
    }
}
