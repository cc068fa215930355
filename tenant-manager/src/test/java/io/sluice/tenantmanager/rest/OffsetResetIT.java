package io.sluice.tenantmanager.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ConsumerGroupPage;
import io.sluice.queuegroups.api.ConsumerGroupPage.Commit;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.ResetOffsetsCommand;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each partition has the offsets 10 to 99. The group has offsets in {@code t}, {@code u} and two deleted topics. */
@VertxTest
class OffsetResetIT {
    private static final String RESET = "/tenants/acme/groups/kafka/consumer-groups/reset";

    private AdminServer server;
    private TenantView acme;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        server.post("/version/raise", null);
        server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
        server.put(
                "/tenants/acme",
                "{'groups':[{'name':'kafka','form':'stream','queues':[{'name':'t','partitions':2},"
                        + "{'name':'u','keepUnacked':true},{'name':'v'},{'name':'w','form':'work'}]}]}");
        acme = server.manager.directory().tenant("acme");
        server.shards.figures.putAll(Map.of("firstOffset", 11L, "nextOffset", 101L));
        List<Commit> commits = List.of(
                new Commit("t", 0, idOf("t"), 95, 1),
                new Commit("u", 0, idOf("u"), 4, 1),
                new Commit("v", 0, idOf("v") + 1, 0, 1),
                new Commit("gone", 0, 1, 0, 1));
        server.shards.consumerGroups =
                new ConsumerGroupPage(List.of(new ConsumerGroupPage.Row("g", "consumer", 0, commits)), "");
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    private long idOf(String topic) {
        return acme.group("kafka").queues().get(topic).lastingId();
    }

    private List<ResetOffsetsCommand> commands() {
        return server.shards.told.stream()
                .filter(command -> command.type() == CommandType.RESET_OFFSETS)
                .map(command -> ResetOffsetsCommand.read(new PayloadReader(command)))
                .toList();
    }

    private List<String> moves(String query, String body) throws Exception {
        AdminServer.Answer answer = server.post(RESET + query, body);
        assertThat(answer.status()).as("%s", answer).isEqualTo(200);
        return answer.json().getJsonArray("partitions").stream()
                .map(JsonObject.class::cast)
                .map(row -> row.getString("topic") + row.getLong("partition") + " " + row.getLong("oldOffset") + " "
                        + row.getLong("offset") + " " + row.getLong("lag"))
                .toList();
    }

    private String audit() throws Exception {
        return server.get("/tenants/acme/audit").json().encode();
    }

    @Test
    void oneAuditedCommandResetsAllPartitionsOfTheExistingTopicsAndADryRunSendsNone() throws Exception {
        String body = "{'id':'g','to':'earliest'}";
        List<String> expected = List.of("t0 95 10 90", "t1 null 10 90", "u0 4 10 90");

        assertThat(moves("?dryRun=true", body)).isEqualTo(expected);
        assertThat(commands()).isEmpty();
        assertThat(audit()).doesNotContain("reset offsets");

        assertThat(moves("", body)).isEqualTo(expected);
        var t = new ResetOffsetsCommand.Topic("t", idOf("t"), 0, List.of(10L, 10L));
        var u = new ResetOffsetsCommand.Topic("u", idOf("u"), 0, List.of(10L));
        assertThat(commands()).containsExactly(new ResetOffsetsCommand("g", false, List.of(t, u)));
        assertThat(audit()).containsOnlyOnce("reset offsets").contains("consumer group 'g' in 2 topics to earliest");
    }

    @Test
    void aSearchContinuesUntilItHasItsResultAndAnOffsetStaysWithinThePartition() throws Exception {
        assertThat(moves("", "{'id':'g','topic':'v','to':'1970-01-01T00:00:00.071Z'}"))
                .containsExactly("v0 null 70 30");
        assertThat(moves("", "{'id':'g','topic':'u','to':'3'}")).containsExactly("u0 4 10 90");
        assertThat(moves("", "{'id':'g','topic':'t','partition':1,'to':'500'}")).containsExactly("t1 null 100 0");
        assertThat(commands().getLast().topics())
                .containsExactly(new ResetOffsetsCommand.Topic("t", idOf("t"), 1, List.of(100L)));
    }

    private String preview(String body) throws Exception {
        return server.post(RESET + "?dryRun=true", body).json().encode();
    }

    @Test
    void anOffsetThatLooksLikeATimeGetsAWarning() throws Exception {
        assertThat(preview("{'id':'g','topic':'u','to':'1769846400000'}")).contains("write it as 2026-01-31T08:00:00Z");
        assertThat(preview("{'id':'g','topic':'u','to':'500'}")).doesNotContain("write it as");
        assertThat(preview("{'id':'g','topic':'u','to':'2026-01-31T08:00:00Z'}"))
                .doesNotContain("write it as");
    }

    @Test
    void theCommandThatUndoesAResetHasTheIdIfAShellCanTakeIt() throws Exception {
        assertThat(preview("{'id':'g','to':'latest'}")).contains("reset acme g --group kafka");
        server.shards.consumerGroups = ConsumerGroupPage.EMPTY;
        assertThat(preview("{'id':'%ROCKETMQ%g','topic':'u','to':'latest','create':true}"))
                .contains("reset acme %ROCKETMQ%g --group kafka");
        assertThat(preview("{'id':'a; b','topic':'u','to':'latest','create':true}"))
                .contains("reset acme ID --group kafka");
    }

    @Test
    void theRetryTopicOfARocketMqGroupIsResetOnlyIfItIsNamed() throws Exception {
        server.put("/tenants/acme/groups/kafka/queues/retry.g", "{'form':'stream'}");
        acme = server.manager.directory().tenant("acme");
        List<Commit> commits =
                List.of(new Commit("retry.g", 0, idOf("retry.g"), 20, 1), new Commit("v", 0, idOf("v"), 30, 1));
        server.shards.consumerGroups =
                new ConsumerGroupPage(List.of(new ConsumerGroupPage.Row("%ROCKETMQ%g", "rocketmq", 0, commits)), "");

        assertThat(moves("", "{'id':'%ROCKETMQ%g','to':'earliest'}")).containsExactly("v0 30 10 90");
        assertThat(moves("", "{'id':'%ROCKETMQ%g','to':'latest','topic':'retry.g'}"))
                .containsExactly("retry.g0 20 100 0");
    }

    @Test
    void keepMessagesRejectsOnlyAResetThatSkipsMessages() throws Exception {
        assertThat(server.post(RESET + "?keepMessages=true", "{'id':'g','to':'latest'}")
                        .toString())
                .contains("409", "skips up to " + (5 + 90 + 90) + " messages");
        assertThat(commands()).isEmpty();
        assertThat(moves("?keepMessages=true", "{'id':'g','to':'earliest'}")).hasSize(3);
    }

    @Test
    void anApiKeyMustManageEachTopicAlsoForADryRun() throws Exception {
        String secret = server.post("/tenants/acme/keys", "{'name':'k','permissions':['consume:*/*','manage:kafka/t']}")
                .json()
                .getString("key");
        String key = "Basic " + Base64.getEncoder().encodeToString(("acme:" + secret).getBytes(UTF_8));

        for (String query : List.of("", "?dryRun=true")) {
            assertThat(server.send("POST", RESET + query, "{'id':'g','to':'latest'}", key)
                            .toString())
                    .contains("403", "manage:kafka/u");
        }
        assertThat(commands()).isEmpty();
        assertThat(server.send("POST", RESET, "{'id':'g','topic':'t','to':'latest'}", key)
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aSilentShardPreventsTheResetAndMissingFloorsAreReported() throws Exception {
        server.shards.neededFloors = () -> Future.failedFuture("no leader");
        assertThat(server.post(RESET, "{'id':'g','topic':'u','to':'earliest'}")
                        .json()
                        .encode())
                .contains("keepUnacked does not protect the new offsets yet");

        server.shards.failing(acme.group("kafka~1").shard());
        assertThat(server.post(RESET, "{'id':'g','to':'earliest'}").status()).isEqualTo(503);
        assertThat(commands()).hasSize(1);
    }

    private String problem(String body) throws Exception {
        AdminServer.Answer answer = server.post(RESET, body);
        return answer.status() + " " + answer.json().getString("detail");
    }

    @Test
    void wrongRequestsNameTheirRemedy() throws Exception {
        assertThat(problem("{'id':'g','to':'yesterday'}")).contains("the new position must be earliest, latest");
        assertThat(problem("{'id':'g','to':'last'}")).contains("must be earliest, latest");
        assertThat(problem("{'id':'g','to':'5'}")).contains("name the topic");
        assertThat(problem("{'id':'g','to':'5','topic':'t'}")).contains("name one partition");
        assertThat(problem("{'id':'g','to':'5','topic':'t','partition':2}")).contains("partitions 0 to 1");
        assertThat(problem("{'id':'g','to':'latest','topic':'gone'}")).contains("404", "undelete the topic");
        assertThat(problem("{'id':'g','to':'latest','topic':'w'}")).contains("only a stream");
        server.shards.consumerGroups =
                new ConsumerGroupPage(List.of(new ConsumerGroupPage.Row("g", "consumer", 1, List.of())), "");
        assertThat(problem("{'id':'g','to':'latest','topic':'t'}")).contains("409", "stop its consumers");
        assertThat(problem("{'id':'g','to':'latest'}")).contains("409", "it has members");
        server.shards.consumerGroups = ConsumerGroupPage.EMPTY;
        assertThat(problem("{'id':'g','to':'latest','topic':'t'}")).contains("404", "%ROCKETMQ%", "--create");
        assertThat(problem("{'id':'g','to':'latest','create':true}")).contains("name the topic");
        assertThat(commands()).isEmpty();
    }
}
