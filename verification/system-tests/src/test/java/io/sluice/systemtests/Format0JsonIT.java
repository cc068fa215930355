package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.JvmOptions;
import io.sluice.local.LocalNode;
import io.sluice.local.LocalNodeSpec;
import io.sluice.nodes.EmbeddedNodes;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * REST callers and JSON clients of format 0 get every field that they got from that release. Its OpenAPI document does
 * not describe the answers, so a node of the release is asked.
 */
@Timeout(900)
class Format0JsonIT {
    private static final String CALLS = """
        PUT /v1/plans/gold {"limits": {"connections": 5, "publish.messagesPerSecond": {"rate": 50, "burst": 60}}}
        GET /v1/plans
        GET /v1/plans/gold
        PUT /v1/tenants/rest {"plan": "gold", "limits": {"queues": 9}, "groups": [{"name": "g"}]}
        PATCH /v1/tenants/rest {"weight": 2}
        PUT /v1/tenants/rest/groups/h {"form": "work", "queues": [{"name": "dead"}]}
        PUT /v1/tenants/rest/groups/h/queues/q {"deadLetterQueue": "dead", "maxDeliveries": 3}
        PATCH /v1/tenants/rest/groups/h/queues/q {"ttlMs": 1000}
        POST /v1/tenants/rest/keys {"name": "app", "permissions": ["publish:*/*"]}
        GET /v1/tenants
        GET /v1/tenants/rest
        GET /v1/tenants/rest/usage
        GET /v1/tenants/rest/keys
        GET /v1/tenants/rest/groups
        GET /v1/tenants/rest/groups/h
        GET /v1/tenants/rest/groups/h/queues
        GET /v1/tenants/rest/groups/h/queues/q
        POST /v1/tenants/rest/groups/h/queues/q/purge
        POST /v1/tenants/rest/suspend
        POST /v1/tenants/rest/resume
        GET /v1/audit
        GET /v1/pending
        GET /v1/cluster
        DELETE /v1/tenants/rest/keys/app
        DELETE /v1/tenants/rest/groups/h/queues/q
        DELETE /v1/tenants/rest/groups/h
        DELETE /v1/tenants/rest
        """;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    @Test
    void answersHaveEveryFieldThatTheyHad(@TempDir Path folder) throws Exception {
        LocalNodeSpec spec = LocalNodeSpec.of(folder.resolve("data"), "512m").withJvmFlags(JvmOptions.forNodes(1));
        Vertx vertx = Vertx.vertx();
        try (LocalNode old = LocalNode.start(OldRelease.ofFormat(0).node(spec), Duration.ofSeconds(120))) {
            Set<String> before = fields(vertx, old);

            assertThat(before).hasSizeGreaterThan(200);
            before.removeAll(fields(vertx, sluice.cluster().node(0)));
            assertThat(before).as("fields that are gone").isEmpty();
        } finally {
            vertx.close().await();
        }
    }

    private static Set<String> fields(Vertx vertx, LocalNode node) throws Exception {
        Set<String> fields = new TreeSet<>();
        for (String call : CALLS.lines().toList()) {
            String[] words = (call + " ").split(" ", 3);
            String answer = node.admin(words[0], words[1], words[2].strip());
            collect(words[0] + " " + words[1] + " ", new JsonObject(answer), fields);
        }
        String key = TestNode.onboard(node, "json", new JsonObject(), "g/q");
        try (JsonClient client = new JsonClient(vertx, node.ws())) {
            Talk talk = new Talk(client, fields);
            talk.say("connect", "{'tenant': 'json', 'key': '" + key + "', 'client': 'old'}", "connected");
            talk.say("publish", "{'id': 1, 'queue': 'g/q', 'key': 'k', 'headers': {'a': 'b'}, 'body': 'x'}", "confirm");
            talk.say("publish", "{'id': 2, 'queue': 'g/none', 'bodyBase64': 'AA=='}", "reject");
            talk.say("subscribe", "{'id': 3, 'queue': 'g/none', 'prefetch': 1}", "error");
            JsonObject first = talk.say("subscribe", "{'id': 4, 'queue': 'g/q'}", "subscribed", "deliver");
            String consumer = "{'consumer': " + first.getInteger("consumer");
            talk.say("nack", consumer + ", 'tags': [1], 'requeue': true, 'delayMs': 0}", "deliver");
            talk.say("ack", consumer + ", 'tags': [2]}");
            talk.say("unsubscribe", consumer + "}", "unsubscribed");
            talk.say("publish", "{'id': 'a', 'queue': 'g/q', 'producer': 'p', 'seq': 1, 'body': 'x'}", "confirm");
            talk.say("close", "{}", "closed");
        }
        return fields;
    }

    private record Talk(JsonClient client, Set<String> fields) {
        /** Returns the last answer. */
        JsonObject say(String op, String json, String... answers) throws Exception {
            client.send(op, new JsonObject(json.replace('\'', '"')));
            JsonObject last = null;
            for (String answer : answers) {
                last = client.await();
                // An op that format 0 lacks: its clients skip it.
                last = last.getString("op").equals("producerOpened") ? client.await() : last;
                assertThat(last.getString("op")).as(last.encode()).isEqualTo(answer);
                collect(answer + " ", last, fields);
            }
            return last;
        }
    }

    private static void collect(String path, Object value, Set<String> fields) {
        if (value instanceof JsonObject object) {
            object.fieldNames().forEach(name -> collect(path + "." + name, object.getValue(name), fields));
        } else if (value instanceof JsonArray array) {
            array.forEach(item -> collect(path + "[]", item, fields));
        }
        if (value != null) {
            fields.add(path + ": "
                    + (value instanceof Number ? "Number" : value.getClass().getSimpleName()));
        }
    }
}
