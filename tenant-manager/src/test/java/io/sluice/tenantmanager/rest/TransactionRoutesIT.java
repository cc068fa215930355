package io.sluice.tenantmanager.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.queuegroups.api.transaction.TransactionPhase;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxTest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What follows from the transactions that the shards report. */
@VertxTest
class TransactionRoutesIT {
    private static final String GROUP = "/tenants/acme/groups/kafka";

    /** Each has been open in stream {@code t} for 400 s. */
    static TransactionPage open(String... ids) {
        var topics = List.of(new TransactionPage.Topic("t", ByteBuffer.wrap(new byte[] {1})));
        var writer = new TransactionStep.Writer(7, 0);
        return new TransactionPage(
                Stream.of(ids)
                        .map(id -> new TransactionPage.Row(
                                id, writer, 1, TransactionPhase.OPEN, true, 1, 400_000, 900_000, topics))
                        .toList(),
                TransactionPage.Cursor.NONE,
                ids.length);
    }

    private static AdminServer start(Vertx vertx) throws Exception {
        AdminServer server = new AdminServer(vertx, new MemoryLogNode());
        server.post("/version/raise", null);
        server.manager.enter("n1", List.of("n1"), 4, 1, false).await(60, TimeUnit.SECONDS);
        server.put(
                "/tenants/acme", "{'groups':[{'name':'kafka','form':'stream','queues':[{'name':'t'},{'name':'u'}]}]}");
        server.shards.transactions = open("a\nb", "x".repeat(1_000), "c", "d");
        return server;
    }

    @Test
    void aStreamKeepsItsFormAndItsDiskWhileATransactionIsUnfinished(Vertx vertx) throws Exception {
        try (AdminServer server = start(vertx)) {
            String queues = "'queues':[{'name':'t','form':'topic'}]";
            assertThat(List.of(
                            server.put(GROUP + "/queues/t?force=true", "{'form':'topic'}"),
                            server.put(GROUP + "?dryRun=true", "{" + queues + "}"),
                            server.put("/tenants/acme", "{'groups':[{'name':'kafka'," + queues + "}]}")))
                    .allSatisfy(answer -> assertThat(answer.toString())
                            .contains("409", "kafka/t cannot change its queue type", "'a b'", "transaction abort"));
            server.put(GROUP + "-bare", "{}");
            assertThat(server.put(GROUP + "-bare", "{'storage':'memory'}").toString())
                    .contains("409", "cannot move to memory");
            assertThat(server.put(GROUP + "/queues/t", "{'maxMessages':9000}").status())
                    .isEqualTo(200);
            assertThat(server.put(GROUP + "/queues/u", "{'form':'topic'}").status())
                    .isEqualTo(200);

            server.shards.transactions = TransactionPage.EMPTY;
            assertThat(server.put(GROUP + "/queues/t", "{'form':'topic'}").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void metricsNameFewTransactionsWithShortLabels(Vertx vertx) throws Exception {
        try (AdminServer server = start(vertx)) {
            assertThat(server.get("/tenants/acme/metrics")
                            .raw()
                            .body()
                            .lines()
                            .filter(line -> line.startsWith("sluice_transaction")))
                    .hasSize(2 + 3)
                    .allMatch(line -> line.length() < 400)
                    .contains(
                            "sluice_transactions_open{tenant=\"acme\"} 4",
                            "sluice_transactions_oldest_age_seconds{tenant=\"acme\"} 400.0",
                            "sluice_transaction_age_seconds{tenant=\"acme\",group=\"kafka\","
                                    + "transactional_id=\"a\\nb\"} 400.0");
        }
    }

    @Test
    void aSilentShardIsNotTakenForOneWithoutTransactions(Vertx vertx) throws Exception {
        try (AdminServer server = start(vertx)) {
            server.shards.failing(
                    server.manager.directory().tenant("acme").group("kafka").shard());
            assertThat(server.get(GROUP + "/transactions").status()).isEqualTo(503);
            assertThat(server.post(GROUP + "/transactions/abort", "{'id':'c'}").status())
                    .isEqualTo(503);
            assertThat(server.put(GROUP + "/queues/t", "{'form':'topic'}").status())
                    .isEqualTo(503);
        }
    }
}
