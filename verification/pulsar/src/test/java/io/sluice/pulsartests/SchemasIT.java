package io.sluice.pulsartests;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.local.LocalCluster;
import io.sluice.pulsartests.SchemaScripts.Payment;
import io.sluice.pulsartests.SchemaScripts.Remark;
import io.sluice.testkit.SluiceExtension;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.PulsarClientException.IncompatibleSchemaException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.schema.GenericRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Schemas follow their messages and their topics on a real node. */
@ExtendWith(SluiceExtension.class)
@Execution(ExecutionMode.CONCURRENT)
final class SchemasIT {
    private static final String ORDERS = "/groups/pulsar/queues/orders";

    private final String tenant = "schemas" + Long.toHexString(new Random().nextLong());
    private LocalCluster cluster;
    private PulsarAccess access;
    private PulsarClient client;

    @BeforeEach
    void sendAPayment(LocalCluster shared) throws Exception {
        cluster = shared;
        access = PulsarAccess.make(cluster, tenant);
        client = access.client().build();
        Payment payment = new Payment();
        payment.amount = 17;
        try (Producer<Payment> producer =
                client.newProducer(Schema.AVRO(Payment.class)).topic("orders").create()) {
            producer.send(payment);
        }
    }

    @AfterEach
    void close() throws IOException {
        client.close();
    }

    private JsonObject admin(String method, String path, String body) throws IOException {
        String response = cluster.node(0).admin(method, "/v1/tenants/" + path, body);
        return response.isEmpty() ? new JsonObject() : new JsonObject(response);
    }

    private static Consumer<GenericRecord> subscribe(PulsarClient reader, String topic) throws PulsarClientException {
        return reader.newConsumer(Schema.AUTO_CONSUME())
                .topic(topic)
                .subscriptionName("any")
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .subscribe();
    }

    /** A new client has no schema in its cache. */
    private static Object firstAmount(PulsarAccess reader, String topic) throws IOException {
        try (PulsarClient fresh = reader.client().build()) {
            return subscribe(fresh, topic).receive(30, SECONDS).getValue().getField("amount");
        }
    }

    private static void sendRemark(PulsarClient writer, String topic) throws PulsarClientException {
        try (Producer<Remark> producer =
                writer.newProducer(Schema.AVRO(Remark.class)).topic(topic).create()) {
            producer.send(new Remark());
        }
    }

    @Test
    void aLinksReaderKeepsTheSchemasOfItsCopiesAndGetsNoOthers() throws Exception {
        sendRemark(client, "secrets");
        String name = tenant + "-reader";
        PulsarAccess reader = PulsarAccess.make(cluster, name);
        admin("PUT", name + "/groups/inbox", "{\"queues\": [{\"name\": \"sales\", \"form\": \"stream\"}]}");
        admin("PUT", tenant + "/offers/pulsar/orders/" + name, "{\"history\": true}");
        admin("PUT", name + "/links/" + tenant + "/pulsar/orders", "{\"into\": \"inbox/sales\"}");
        assertThat(firstAmount(reader, "persistent://sluice/inbox/sales")).isEqualTo(17);

        admin("DELETE", tenant + "/offers/pulsar/orders/" + name, "");

        assertThat(firstAmount(reader, "persistent://sluice/inbox/sales")).isEqualTo(17);
        assertThat(admin("GET", name + "/groups/inbox/queues/pulsar.schemas/messages", "")
                        .getJsonArray("messages"))
                .hasSize(1);
    }

    @Test
    void aLinksReaderFindsTheSchemaOfAMessageThatFormat6HasCopied(@TempDir Path data) throws Exception {
        LocalCluster.Spec spec = LocalCluster.Spec.of(data, "256m", 1)
                .withFlags(List.of("--log-segment-bytes=16MB", "--log-tail-cache-bytes=8MB"))
                .withFlags(List.of("--pulsar-port=0", "--cluster-hold-format-version=6"));
        try (LocalCluster older = LocalCluster.start(spec, Duration.ofMinutes(2))) {
            String from = "/v1/tenants/shop";
            PulsarAccess owner = PulsarAccess.make(older, "shop");
            PulsarAccess reader = PulsarAccess.make(older, "billing");
            try (PulsarClient writer = owner.client().build();
                    PulsarClient plain = reader.client().build()) {
                sendRemark(writer, "orders");
                String to = "/v1/tenants/billing";
                older.node(0)
                        .admin(
                                "PUT",
                                to + "/groups/inbox",
                                "{\"queues\": [{\"name\": \"sales\", \"form\": \"stream\"}]}");
                older.node(0).admin("PUT", from + "/offers/pulsar/orders/billing", "{\"history\": true}");
                older.node(0).admin("PUT", to + "/links/shop/pulsar/orders", "{\"into\": \"inbox/sales\"}");
                Consumer<byte[]> bytes = plain.newConsumer()
                        .topic("persistent://sluice/inbox/sales")
                        .subscriptionName("bytes")
                        .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                        .subscribe();
                assertThat(bytes.receive(30, SECONDS)).isNotNull();
                assertThat(older.node(0).admin("GET", to + "/queues", "")).doesNotContain("pulsar.schemas");
            }

            older.node(0).admin("POST", "/v1/version/raise", "");

            assertThat(firstAmount(reader, "persistent://sluice/inbox/sales")).isEqualTo("many");
        }
    }

    @Test
    void anUndeletedTopicKeepsItsSchemaAndItsSuccessorHasAnother() throws Exception {
        admin("DELETE", tenant + ORDERS, "");
        sendRemark(client, "orders");

        admin("POST", tenant + ORDERS + "/undelete?as=earlier", "");

        assertThat(firstAmount(access, "earlier")).isEqualTo(17);
        assertThat(firstAmount(access, "orders")).isEqualTo("many");
        assertThatThrownBy(() -> sendRemark(client, "earlier")).isInstanceOf(IncompatibleSchemaException.class);
    }

    @Test
    void anImportedTopicKeepsItsSchema() throws Exception {
        String copy = tenant + "-copy";
        try (HttpClient http = HttpClient.newHttpClient()) {
            byte[] archive = http.send(
                            request("tenants/" + tenant + "/archive").build(), HttpResponse.BodyHandlers.ofByteArray())
                    .body();
            HttpRequest upload = request("imports?as=" + copy)
                    .header("Content-Type", "application/octet-stream")
                    .POST(HttpRequest.BodyPublishers.ofByteArray(archive))
                    .build();
            HttpResponse<String> imported = http.send(upload, HttpResponse.BodyHandlers.ofString());
            assertThat(imported.statusCode()).as(imported.body()).isLessThan(300);
        }
        PulsarAccess inCopy = new PulsarAccess(access.url(), access.token().replace(tenant, copy));

        assertThat(firstAmount(inCopy, "orders")).isEqualTo(17);
        try (PulsarClient writer = inCopy.client().build()) {
            assertThatThrownBy(() -> sendRemark(writer, "orders")).isInstanceOf(IncompatibleSchemaException.class);
        }
    }

    private HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(URI.create(cluster.node(0).http() + "/v1/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Bearer " + cluster.node(0).adminToken());
    }

    @Test
    void aDefinitionNeitherHasNorResetsTheVersionsOfATopic() throws Exception {
        JsonObject definition = admin("GET", tenant + "/definition", "");
        assertThat(definition.encode()).contains("orders").doesNotContain("schemaVersions");

        admin("PUT", tenant + "/definition", definition.encode());

        assertThatThrownBy(() -> sendRemark(client, "orders")).isInstanceOf(IncompatibleSchemaException.class);
    }

    @Test
    void onlyAKeyThatManagesATopicAllowsAnIncompatibleChange() throws Exception {
        String strategy = AdminCalls.TOPICS + "/orders/schemaCompatibilityStrategy";
        String ofNamespace = "namespaces/public/default/schemaCompatibilityStrategy";
        AdminCalls owner = AdminCalls.of(cluster, "Bearer " + access.token());
        AdminCalls user = AdminCalls.of(
                cluster,
                "Bearer "
                        + PulsarAccess.addKey(cluster, tenant, "user", "publish:*/*", "consume:*/*")
                                .token());
        assertThat(user.status("PUT", strategy, "\"ALWAYS_COMPATIBLE\"")).isEqualTo(403);
        assertThat(user.status("PUT", ofNamespace, "\"ALWAYS_COMPATIBLE\"")).isEqualTo(403);
        assertThat(user.status("DELETE", "schemas/public/default/orders/schema", ""))
                .isEqualTo(403);
        assertThat(owner.call("PUT", strategy, "\"ANY\"").body()).contains("use one of [ALWAYS_COMPATIBLE");
        assertThat(owner.status("PUT", strategy.replace("orders", "missing"), "\"FULL\""))
                .isEqualTo(404);

        assertThat(owner.status("PUT", ofNamespace, "\"ALWAYS_INCOMPATIBLE\"")).isEqualTo(204);
        assertThat(owner.status("PUT", strategy, "\"ALWAYS_COMPATIBLE\"")).isEqualTo(204);
        assertThat(user.call("GET", strategy, "").body()).isEqualTo("\"ALWAYS_COMPATIBLE\"");
        sendRemark(client, "orders");

        assertThat(owner.status("DELETE", strategy, "")).isEqualTo(204);
        assertThatThrownBy(
                        () -> client.newProducer(Schema.STRING).topic("orders").create())
                .hasMessageContaining("ALWAYS_INCOMPATIBLE");
        assertThat(firstAmount(access, "orders")).isEqualTo(17);
    }
}
