package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.ConnectionFactory;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.nodes.EmbeddedNodes;
import io.sluice.protocol.Message;
import io.sluice.testkit.Tenant;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A merge on a node that is held at format 5, and is then raised. */
@Timeout(180)
class HeldMergeIT {
    private static final String MERGE = "queues/q/undelete?merge=true";

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1, "--cluster-hold-format-version", "5", "--amqp-port", "0");

    private static final TestNode node = new TestNode(sluice);

    private static JsonObject admin(Tenant shop, String method, String path, String body) throws IOException {
        return new JsonObject(node.local()
                .admin(method, "/v1/tenants/" + shop.name() + "/groups/g/" + path, body.replace('\'', '"')));
    }

    private static void policy(Tenant shop, String definition) throws IOException {
        admin(shop, "POST", "policies", "{'name':'others','pattern':'^a','definition':" + definition + "}");
    }

    private static void assertThatAReplacementReportsItsLoss(Tenant shop) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(shop.amqpUrl());
        try (var connection = factory.newConnection()) {
            var channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("mail", false, false, true, null);
            channel.basicPublish("", "mail", null, new byte[1]);
            channel.waitForConfirmsOrDie();
            String group = "/v1/tenants/" + shop.name() + "/groups/amqp/";
            String policy = JsonObject.of("name", "p", "pattern", "^a", "definition", JsonObject.of("message-ttl", 1))
                    .encode();
            node.local().admin("POST", group + "policies", policy);
            assertThat(node.local().admin("PUT", group + "queues/mail?dryRun=true", "{\"form\":\"stream\"}"))
                    .contains("drops 1 of 1 message");
        }
    }

    @Test
    void aMergeOfFormat5LosesNothingSilentlyAndEndsAfterTheUpgrade(Tenant shop) throws Exception {
        shop.createQueue("g/q", "{}");
        try (SluiceClient client = shop.connect();
                Publisher publisher = client.publisher("g")) {
            for (int i = 0; i < 3; i++) {
                publisher.publish("q", Message.of("old")).join();
            }
        }
        admin(shop, "DELETE", "queues/q", "");
        admin(shop, "PUT", "queues/q", "{'maxMessages':1}");
        assertThatThrownBy(() -> admin(shop, "POST", "queues/q/undelete?as=amq.merging.q", ""))
                .hasMessageContaining("reserved");
        policy(shop, "{'max-length':1}");
        assertThatThrownBy(() -> admin(shop, "POST", MERGE, ""))
                .hasMessageContainingAll("policy 'others'", "drops up to 2 of 3 messages", "version raise");
        policy(shop, "{'message-ttl':3600000}");
        assertThat(admin(shop, "POST", MERGE, "").encode()).contains("waiting messages expire");

        assertThatAReplacementReportsItsLoss(shop);

        node.local().admin("POST", "/v1/version/raise", "");
        // Only a shard of format 6 takes this definition.
        assertThat(admin(shop, "PUT", "queues/amq.merging.mine", "{}").getString("mergesInto"))
                .isEmpty();
        TestNode.awaitInForce(node.local(), shop.name());
        policy(shop, "{'max-length':1}");
        admin(shop, "PATCH", "queues/q", "{'maxMessages':0}");
        try (SluiceClient client = shop.connect();
                Inbox inbox = Inbox.of(client, "g/q")) {
            assertThat(inbox.take(3)).containsOnly("old");
        }
        assertThat(admin(shop, "POST", MERGE, "").getJsonObject("merge").getBoolean("finished"))
                .isTrue();
    }
}
