package io.sluice.protocols.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The requests of KEDA, Flower and NServiceBus, with the answers that both brokers must give. */
record ManagementScript(Vhost vhost) {
    void run() throws Exception {
        try (Connection connection = vhost.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("Sales.Orders", true, false, false, Map.of("x-queue-type", "quorum"));
            channel.queueDeclare(
                    "jobs@a/é+1", true, false, false, Map.of("x-max-length", 50, "x-dead-letter-exchange", "7"));
            channel.queueDeclare("jobs-b", true, false, false, Map.of("x-expires", 3_600_000));
            for (int i = 0; i < 5; i++) {
                channel.basicPublish("", "jobs@a/é+1", null, new byte[1]);
            }
            channel.basicQos(2);
            channel.basicConsume("jobs@a/é+1", (tag, held) -> {}, tag -> {});
            keda(channel);
            flower();
            serviceBus();
            policies();
        }
        expect("health/checks/alarms", "{'status':'ok'}");
        expect("aliveness-test/VHOST", "{'status':'ok'}");
        refusals();
    }

    private void keda(Channel channel) throws Exception {
        expect("queues/VHOST/" + Vhost.escaped("jobs@a/é+1"), """
                {'name':'jobs@a/é+1', 'messages':5, 'messages_ready':3, 'messages_unacknowledged':2, 'consumers':1,
                 'type':'classic', 'durable':true, 'arguments':{'x-max-length':50, 'x-dead-letter-exchange':'7'}}""");
        String search = "queues/VHOST?page=1&use_regex=true&pagination=false&name=";
        expect(search + "%5EJOBS.%2A%24&page_size=100", """
                {'page_count':1, 'total_count':3, 'filtered_count':2, 'item_count':2,
                 'items':[{'name':'jobs-b', 'messages':0, 'arguments':{'x-expires':3600000}}, {'messages':5}]}""");
        expect(search + "jobs&page_size=1", "{'page_count':2, 'items':[{'name':'jobs-b'}]}");
        expect(search + "nothing", "{'page_count':0, 'items':[]}");
        Eventually.gets(() -> {
            channel.basicPublish("", "jobs-b", null, new byte[1]);
            channel.basicGet("jobs-b", true);
            JsonObject stats = ((JsonObject) get("queues/VHOST/jobs-b")).getJsonObject("message_stats");
            return Stream.of("publish_details", "deliver_get_details")
                    .allMatch(name -> stats.getJsonObject(name).getDouble("rate") > 0);
        });
    }

    private void flower() throws Exception {
        expect("queues/VHOST", "[{'name':'Sales.Orders'}, {'name':'jobs-b'}, {'messages':5, 'consumers':1}]");
        // Flower asks so if its broker's URL names no vhost.
        assertThat((JsonArray) get("queues/"))
                .anyMatch(queue -> has(queue, JsonObject.of("name", "jobs-b", "vhost", vhost.name())));
    }

    private void serviceBus() throws Exception {
        HttpResponse<Void> challenge = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(vhost.uri("overview"))
                                .version(HttpClient.Version.HTTP_1_1)
                                .build(),
                        HttpResponse.BodyHandlers.discarding());
        assertThat(challenge.statusCode()).isEqualTo(401);
        assertThat(challenge.headers().firstValue("WWW-Authenticate").orElseThrow())
                .startsWith("Basic ");
        expect("overview", "{'disable_stats':false}");
        assertThat(((JsonObject) get("overview")).getString("rabbitmq_version")).matches("4\\.2\\.\\d+");
        assertThat((JsonArray) get("feature-flags"))
                .anyMatch(flag -> has(flag, json("{'name':'stream_queue', 'state':'enabled'}")));
        expect("queues/VHOST/?page=2&page_size=2", "{'page':2, 'page_count':2, 'items':[{'messages':5}]}");
        expect("queues/VHOST/Sales.Orders", """
                {'type':'quorum', 'delivery_limit':20, 'arguments':{'x-delivery-limit':null}, 'policy':null,
                 'effective_policy_definition':{'delivery-limit':null}}""");
    }

    private void policies() throws Exception {
        String path = "policies/VHOST/nsb.Sales.Orders.delivery-limit";
        String policy = """
                {'pattern':'^Sales\\\\.Orders$', 'apply-to':'quorum_queues', 'priority':0,
                 'definition':{'delivery-limit':100000}}""";
        assertThat(status("PUT", path, policy)).isEqualTo(201);
        assertThat(status("PUT", path, policy)).isEqualTo(204);
        expect("queues/VHOST/Sales.Orders", """
                {'delivery_limit':100000, 'policy':'nsb.Sales.Orders.delivery-limit',
                 'effective_policy_definition':{'delivery-limit':100000}}""");
        expect(path, policy);
        expect("policies/VHOST", "[" + policy + "]");
        assertThat(status("DELETE", path, "")).isEqualTo(204);
        assertThat(status("DELETE", path, "")).isEqualTo(404);
        expect("policies/VHOST", "[]");
    }

    private void refusals() throws Exception {
        for (String path : List.of("queues/VHOST/jobs-a", "queues/nowhere", "policies/VHOST/none")) {
            assertThat(status("GET", path, "")).as(path).isEqualTo(404);
        }
        for (String query : List.of("page=0", "page=9", "page=1&page_size=501")) {
            assertThat(status("GET", "queues/VHOST?" + query, "")).as(query).isEqualTo(400);
        }
        for (String body : List.of(
                "{",
                "{}",
                "{'pattern':'(', 'definition':{'max-length':1}}",
                "{'pattern':'a', 'definition':{'max-length':'many'}}")) {
            assertThat(status("PUT", "policies/VHOST/wrong", body)).as(body).isEqualTo(400);
        }
        assertThat(vhost.as(vhost.user(), "wrong").call("GET", "overview", "").statusCode())
                .isEqualTo(401);
    }

    int status(String method, String path, String body) throws Exception {
        return vhost.call(method, path, body.replace('\'', '"')).statusCode();
    }

    Object get(String path) throws Exception {
        return Json.decodeValue(vhost.call("GET", path, "").body());
    }

    /** Waits, since RabbitMQ gathers its figures at intervals. */
    private void expect(String path, String fields) {
        Eventually.gets(() -> {
            Object answer = get(path);
            if (!has(answer, json(fields))) {
                throw new IOException(vhost.uri(path) + " lacks " + fields + ": " + answer);
            }
            return true;
        });
    }

    private static Object json(String text) {
        return Json.decodeValue(text.replace('\'', '"'));
    }

    /** Objects may have further fields. */
    private static boolean has(Object actual, Object wanted) {
        if (wanted instanceof JsonObject fields && actual instanceof JsonObject object) {
            return fields.fieldNames().stream().allMatch(name -> has(object.getValue(name), fields.getValue(name)));
        } else if (wanted instanceof JsonArray items && actual instanceof JsonArray array) {
            return items.size() == array.size()
                    && IntStream.range(0, items.size()).allMatch(i -> has(array.getValue(i), items.getValue(i)));
        }
        return Objects.equals(actual, wanted);
    }
}
