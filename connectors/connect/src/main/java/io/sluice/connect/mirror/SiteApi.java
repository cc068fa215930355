package io.sluice.connect.mirror;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.client.SluiceException;
import io.sluice.client.SluiceUrl;
import io.sluice.connect.settings.ClusterAddress;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The admin API of one queue group at the source or the target, with the tenant's API key. Safe for any thread. */
final class SiteApi {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int NOT_FOUND = 404;

    /** A node takes 8 requests of a tenant at a time, and the tenant's other programs need some too. */
    private static final int MAX_OPEN_REQUESTS = 3;

    private static final int MAX_THROTTLED_TRIES = 20;
    private static final long THROTTLED_PAUSE_MS = 200;

    private final Semaphore turns = new Semaphore(MAX_OPEN_REQUESTS, true);
    private final String side;
    private final String group;
    private final ClusterAddress address;
    private final SluiceUrl url;
    private @Nullable HttpClient http;

    /** The index of the node that responded last. */
    private volatile int node;

    /** @param side {@code source} or {@code target}, for errors */
    SiteApi(String side, ClusterAddress address, String group) {
        this.side = side;
        this.group = group;
        this.address = address;
        this.url = SluiceUrl.parse(address.url());
    }

    /** Returns {@code group/queue}. */
    String address(String queue) {
        return group + "/" + queue;
    }

    /** Returns the address of only that partition, also for partition 0. */
    String address(String queue, int partition) {
        return Partitions.address(group, partition) + "/" + queue;
    }

    /** Returns the number of partitions of each stream, by name. */
    Map<String, Integer> streams() {
        Map<String, Integer> streams = new TreeMap<>();
        String after = "";
        do {
            JsonNode page = send("GET", after.isEmpty() ? "" : "?after=" + after, null);
            if (page == null) {
                throw new ConnectorProblem(
                        "the " + side + " has no queue group " + group + ": correct the mirror's setting group");
            }
            for (JsonNode queue : page.path("queues")) {
                if (queue.path("form").asText().equals("stream")) {
                    streams.put(
                            queue.path("name").asText(),
                            queue.path("partitions").asInt(1));
                }
            }
            after = page.path("next").asText("");
        } while (!after.isEmpty());
        return streams;
    }

    /** Returns null if there is no such queue. */
    @Nullable
    StreamInfo describe(String queue) {
        JsonNode view = send("GET", "/" + queue, null);
        if (view == null) {
            return null;
        }
        if (!view.path("form").asText().equals("stream")) {
            throw new ConnectorProblem("the " + side + "'s " + address(queue)
                    + " is not a stream: set its option form to stream, or exclude it");
        }
        return StreamInfo.of(view, side + "'s " + address(queue));
    }

    /** Creates a queue, or changes the given options. @param force whether the change may break the order of keys */
    void put(String queue, ObjectNode options, boolean force) {
        if (send(force ? "PATCH" : "PUT", "/" + queue + (force ? "?force=true" : ""), options) == null) {
            throw new SluiceException(
                    ErrorCode.UNAVAILABLE, "the " + side + "'s " + address(queue) + " was just deleted");
        }
    }

    private @Nullable JsonNode send(String method, String path, @Nullable JsonNode body) {
        try {
            for (int tries = 1; ; tries++) {
                turns.acquire();
                try {
                    return sendToAnyNode(method, path, body);
                } catch (SluiceException e) {
                    if (e.code() != ErrorCode.THROTTLED || tries == MAX_THROTTLED_TRIES) {
                        throw e;
                    }
                    Thread.sleep(THROTTLED_PAUSE_MS);
                } finally {
                    turns.release();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SluiceException(ErrorCode.UNAVAILABLE, "interrupted");
        }
    }

    private @Nullable JsonNode sendToAnyNode(String method, String path, @Nullable JsonNode body)
            throws InterruptedException {
        List<String> servers = url.servers();
        String failure = "";
        for (int tried = 0, first = node; tried < servers.size(); tried++) {
            int index = (first + tried) % servers.size();
            String server = address.trust().isEmpty()
                    ? servers.get(index)
                    : servers.get(index).replaceFirst("^http:", "https:");
            try {
                HttpResponse<String> response =
                        http().send(request(method, server, path, body), HttpResponse.BodyHandlers.ofString());
                JsonNode answer = JSON.readTree(response.body());
                if (response.statusCode() < 500 || tried == servers.size() - 1) {
                    node = index;
                    return result(response.statusCode(), answer);
                }
            } catch (JsonProcessingException e) {
                failure = server + " responds without JSON";
            } catch (IOException e) {
                failure = server + ": " + e;
            }
        }
        throw new SluiceException(
                ErrorCode.UNAVAILABLE,
                "the " + side + "'s HTTP port is not reachable (" + failure
                        + "): if it does not follow the TCP port, add ?http=PORT to the URL");
    }

    private HttpRequest request(String method, String server, String path, @Nullable JsonNode body) {
        byte[] login = (url.tenant() + ":" + url.key()).getBytes(StandardCharsets.UTF_8);
        return HttpRequest.newBuilder(
                        URI.create(server + "/v1/tenants/" + url.tenant() + "/groups/" + group + "/queues" + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                .header("Content-Type", "application/json")
                .method(
                        method,
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
    }

    private @Nullable JsonNode result(int status, JsonNode answer) {
        if (status == NOT_FOUND && answer.path("code").asText().equals(ErrorCode.NOT_FOUND.name())) {
            return null;
        } else if (status / 100 == 2) {
            return answer;
        }
        ErrorCode code = Stream.of(ErrorCode.values())
                .filter(each -> each.name().equals(answer.path("code").asText()))
                .findFirst()
                .orElse(status < 500 ? ErrorCode.FORBIDDEN : ErrorCode.UNAVAILABLE);
        throw new SluiceException(
                code, "the " + side + " responds: " + answer.path("detail").asText("status " + status));
    }

    private synchronized HttpClient http() {
        if (http == null) {
            HttpClient.Builder builder =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
            http = (address.trust().isEmpty() ? builder : builder.sslContext(trusting())).build();
        }
        return http;
    }

    private SSLContext trusting() {
        try (InputStream pem = Files.newInputStream(Path.of(address.trust()))) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("trusted-" + store.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new ConnectorProblem("tlsTrust of the " + side + ": " + address.trust()
                    + " is not a readable PEM file with certificates");
        }
    }
}
