package io.sluice.protocols.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Transactions as Kafka's tools and operators see them. */
@ExtendWith(SharedNodes.class)
class KafkaTransactionToolsIT {
    private static final String ODD = "a \"b\"\\/é+%&\n<i>";
    private static final TopicPartition FIRST = new TopicPartition("t", 0);
    private static final TopicPartition SECOND = new TopicPartition("t", 1);
    private static final TopicPartition OTHER = new TopicPartition("u", 0);

    @Test
    void theAdminClientListsDescribesAndTerminates(Account account) throws Exception {
        try (Admin admin = withTopics(account);
                var done = begin(account, "done", SECOND);
                var open = begin(account, ODD, SECOND, SECOND, OTHER)) {
            done.commitTransaction();
            var complete = new ListTransactionsOptions().filterStates(List.of(TransactionState.COMPLETE_COMMIT));
            Eventually.gets(() -> ids(admin, complete).equals(List.of("done")));

            var described = admin.describeTransactions(List.of(ODD, "none"));
            var shown = described.description(ODD).get();
            assertThat(shown.state()).isEqualTo(TransactionState.ONGOING);
            assertThat(shown.transactionTimeoutMs()).isEqualTo(600_000);
            assertThat(shown.topicPartitions()).containsOnly(SECOND, OTHER);
            assertThatThrownBy(described.description("none")::get).hasMessageContaining("TransactionalIdNotFound");
            assertFilters(admin, shown.producerId());

            var producers =
                    admin.describeProducers(List.of(FIRST, SECOND, OTHER)).all().get();
            assertThat(producers.get(FIRST).activeProducers()).isEmpty();
            assertThat(producers.get(OTHER).activeProducers()).hasSize(1);
            assertThat(producers.get(SECOND).activeProducers())
                    .extracting(each -> each.lastSequence() + " "
                            + each.currentTransactionStartOffset().orElse(-1))
                    .containsOnly("0 -1", "1 1");
            assertPermissions(account);

            admin.forceTerminateTransaction(ODD).result().get();
            assertThatThrownBy(open::commitTransaction).hasMessageContaining("fence");
            assertThat(admin.describeTransactions(List.of(ODD))
                            .description(ODD)
                            .get()
                            .topicPartitions())
                    .isEmpty();
        }
    }

    @Test
    void theListHasTheIdsOfSeveralPages(Account account) throws Exception {
        List<String> names =
                IntStream.range(0, 200).mapToObj(i -> i + "x".repeat(990)).toList();
        try (Admin admin = withTopics(account)) {
            for (String name : names) {
                admin.fenceProducers(List.of(name)).all().get();
            }
            assertThat(ids(admin, new ListTransactionsOptions())).containsExactlyInAnyOrderElementsOf(names);
        }
    }

    @Test
    void anOperatorFindsAndAbortsTheOldest(Account account) throws Exception {
        String list = "/groups/kafka/transactions";
        String stream = "/groups/kafka/queues/t";
        withTopics(account).close();
        try (var old = begin(account, ODD, SECOND);
                var young = begin(account, "young", SECOND)) {
            JsonObject page = account.admin("GET", list + "?limit=1", "");
            JsonObject row = page.getJsonArray("transactions").getJsonObject(0);
            assertThat(row.getString("id")).isEqualTo(ODD);
            assertThat(page.encode()).contains("\"state\":\"open\"", "\"partitions\":[1]", "\"total\":2");
            // A list ends although transactions begin between its pages.
            try (var later = begin(account, "later", SECOND)) {
                assertThat(account.admin("GET", list + "?limit=1&after=" + page.getString("next"), "")
                                .encode())
                        .contains("young", "\"next\":null")
                        .doesNotContain("<i>");
                later.abortTransaction();
            }
            assertThat(account.admin("GET", stream, "").encode()).containsOnlyOnce("\"stableOffset\":1");
            assertThatThrownBy(() -> account.admin("PATCH", stream, "{\"form\":\"topic\"}"))
                    .hasMessageContaining("is unfinished");
            String series = "sluice_transactions_open{tenant=\"" + account.name() + "\"} 2";
            Eventually.gets(() -> account.node().admin("GET", "/metrics", "").contains(series));

            JsonObject choice = JsonObject.of("id", ODD, "instance", "1-1-1");
            assertThatThrownBy(() -> account.admin("POST", list + "/abort", choice.encode()))
                    .hasMessageContaining("has ended");
            account.admin(
                    "POST",
                    list + "/abort",
                    choice.put("instance", row.getString("instance")).encode());
            assertThatThrownBy(old::commitTransaction).isInstanceOf(KafkaException.class);
            Eventually.passes(() ->
                    assertThat(account.admin("GET", "/audit", "").encode()).containsOnlyOnce("abort transaction"));

            young.commitTransaction();
            Eventually.gets(() -> account.admin("GET", list, "").getInteger("total") == 0);
            Eventually.gets(() -> !account.admin("GET", stream, "").encode().contains("stableOffset"));
            assertThat(account.admin("GET", stream, "").getInteger("depth")).isOne();
        }
    }

    @Test
    void abortedRecordsMakeRoomInATenantThatFillsUp(Account account) throws Exception {
        String stream = "/groups/kafka/queues/t";
        withTopics(account).close();
        try (var producer = begin(account, "filler", SECOND)) {
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("t", 1, null, "x".repeat(60_000)))
                    .get();
            producer.abortTransaction();
        }
        Eventually.gets(() -> account.admin("GET", stream, "").getLong("abortedBytes", 0L) > 60_000);

        account.admin("PATCH", "", "{\"limits\":{\"storageBytes\":100000}}");
        Eventually.gets(() -> !account.admin("GET", stream, "").containsKey("abortedBytes"));
        assertThat(account.admin("GET", stream, "").getInteger("depth")).isOne();
    }

    private static void assertFilters(Admin admin, long openId) throws Exception {
        assertThat(ids(admin, new ListTransactionsOptions())).containsExactlyInAnyOrder("done", ODD);
        assertThat(ids(admin, new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING))))
                .containsExactly(ODD);
        assertThat(ids(admin, new ListTransactionsOptions().filterStates(List.of(TransactionState.UNKNOWN))))
                .isEmpty();
        assertThat(ids(admin, new ListTransactionsOptions().filterProducerIds(List.of(openId))))
                .containsExactly(ODD);
        assertThat(ids(admin, new ListTransactionsOptions().filterOnDuration(3_600_000)))
                .isEmpty();
        assertThat(ids(admin, new ListTransactionsOptions().filterOnTransactionalIdPattern("do.*|a")))
                .containsExactly("done");
        assertThatThrownBy(() -> ids(admin, new ListTransactionsOptions().filterOnTransactionalIdPattern("(")))
                .hasMessageContaining("InvalidRegularExpression");
    }

    private static void assertPermissions(Account account) throws Exception {
        try (Admin writer = KafkaClients.admin(
                        account, KafkaClients.login(account.name(), account.newKey("writer", "publish:kafka/t")));
                Admin reader = KafkaClients.admin(
                        account, KafkaClients.login(account.name(), account.newKey("reader", "consume:kafka/t")))) {
            assertThat(writer.describeTransactions(List.of(ODD))
                            .description(ODD)
                            .get()
                            .topicPartitions())
                    .containsOnly(SECOND);
            assertThat(ids(reader, new ListTransactionsOptions())).isEmpty();
            assertThatThrownBy(reader.describeTransactions(List.of(ODD)).all()::get)
                    .hasMessageContaining("Authorization");
            assertThatThrownBy(reader.describeProducers(List.of(SECOND)).all()::get)
                    .hasMessageContaining("Authorization");
        }
    }

    private static List<String> ids(Admin admin, ListTransactionsOptions options) throws Exception {
        return admin.listTransactions(options).all().get().stream()
                .map(TransactionListing::transactionalId)
                .toList();
    }

    private static Admin withTopics(Account account) throws Exception {
        Admin admin = KafkaClients.admin(account);
        admin.createTopics(List.of(new NewTopic("t", 2, (short) 1), new NewTopic("u", 1, (short) 1)))
                .all()
                .get();
        return admin;
    }

    private static KafkaProducer<String, String> begin(Account account, String id, TopicPartition... partitions)
            throws Exception {
        var producer = KafkaClients.producer(
                account, "transactional.id=" + id, "client.id=" + id.length(), "transaction.timeout.ms=600000");
        producer.initTransactions();
        producer.beginTransaction();
        for (TopicPartition each : partitions) {
            producer.send(new ProducerRecord<>(each.topic(), each.partition(), null, "v"))
                    .get();
        }
        return producer;
    }
}
