package io.sluice.protocols.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.sluice.protocols.Account;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;

/** An empty vhost of RabbitMQ or of Sluice, with a login for AMQP and for the management API. */
record Vhost(String name, String user, String password, int amqpPort, int httpPort) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Gives the tenant the default plan, since {@code unlimited} hides faults. */
    static Vhost of(Account account, String group) throws IOException {
        account.admin("PATCH", "", "{\"plan\":\"standard\"}");
        account.admin("PUT", "/groups/" + group, "{}");
        String name = group.equals("amqp") ? "/" : account.name() + "/" + group;
        return new Vhost(name, account.name(), account.key(), account.port("amqp"), account.httpPort());
    }

    Vhost as(String otherUser, String otherPassword) {
        return new Vhost(name, otherUser, otherPassword, amqpPort, httpPort);
    }

    static String escaped(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    ConnectionFactory factory() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(Account.HOST);
        factory.setPort(amqpPort);
        factory.setUsername(user);
        factory.setPassword(password);
        factory.setVirtualHost(name);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setChannelRpcTimeout(60_000);
        return factory;
    }

    Connection connect() {
        return Eventually.gets(factory()::newConnection);
    }

    /** @param path below {@code /api/}; {@code VHOST} stands for this one */
    URI uri(String path) {
        return URI.create("http://" + Account.HOST + ":" + httpPort + "/api/" + path.replace("VHOST", escaped(name)));
    }

    HttpResponse<String> call(String method, String path, String body) throws Exception {
        String login = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
        HttpRequest request = HttpRequest.newBuilder(uri(path))
                .header("Authorization", "Basic " + login)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }

    void put(String path, JsonObject body) throws Exception {
        HttpResponse<String> answer = call("PUT", path, body.encode());
        if (answer.statusCode() >= 300) {
            throw new IOException(answer + ": " + answer.body());
        }
    }
}
