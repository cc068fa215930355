package io.sluice.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;

/** Export and import through the admin API of a node. */
record Archives(LocalNode node) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(URI.create(node.http() + path))
                .header("Authorization", "Bearer " + node.adminToken());
    }

    /** Returns once the state is captured. */
    InputStream open(String tenant) throws Exception {
        HttpResponse<InputStream> answer = HTTP.send(
                request("/v1/tenants/" + tenant + "/archive").build(), HttpResponse.BodyHandlers.ofInputStream());
        if (answer.statusCode() != 200) {
            throw new IOException(new String(answer.body().readAllBytes(), StandardCharsets.UTF_8));
        }
        return answer.body();
    }

    byte[] export(String tenant) {
        return Eventually.gets(() -> {
            try (InputStream archive = open(tenant)) {
                return archive.readAllBytes();
            }
        });
    }

    JsonObject upload(byte[] archive, String name, int status) throws Exception {
        HttpResponse<String> answer = HTTP.send(
                request("/v1/imports?as=" + name)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(archive))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() == 503) {
            throw new IOException(answer.body());
        }
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        return new JsonObject(answer.body());
    }

    /** Sends all but the last byte, and waits until the import has begun. */
    Socket uploadMost(byte[] archive, String name) throws IOException {
        Socket socket = new Socket(Account.HOST, URI.create(node.http()).getPort());
        String head = "POST /v1/imports?as=" + name + " HTTP/1.1\r\nHost: sluice\r\nAuthorization: Bearer "
                + node.adminToken() + "\r\nContent-Length: " + archive.length + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().write(archive, 0, archive.length - 1);
        awaitAudit("begin import", name);
        return socket;
    }

    void awaitAudit(String action, String name) {
        String wanted = JsonObject.of("action", action, "target", name).encode().replaceAll("[{}]", "");
        Eventually.gets(() -> get("audit?limit=1000").encode().contains(wanted));
    }

    JsonObject get(String path) throws IOException {
        return new JsonObject(node.admin("GET", "/v1/" + path, ""));
    }
}
