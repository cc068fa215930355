package io.sluice.tenantmanager.fakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapAccount;
import io.sluice.log.api.LogNode;
import io.sluice.metrics.ReadableMeters;
import io.sluice.tenantmanager.TenantManager;
import io.sluice.tenantmanager.api.AdminSettings;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.rest.AdminDescription;
import io.sluice.tenantmanager.spi.TenantManagerEnvironment;
import io.sluice.testsupport.Eventually;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A tenant manager behind a real HTTP port, and a client for it. */
public final class AdminServer implements AutoCloseable {
    public static final String TOKEN = "the-operators-token";
    public static final int MAX_BODY_BYTES = 65_536;
    /** The only one in the cluster's secret, unless told otherwise. */
    public static final String KEY = "k".repeat(43);

    private static final int WAIT_S = 60;

    private static @Nullable AdminDescription description;

    private final LogNode log;
    public final OneNode cluster;
    public final RecordingShards shards = new RecordingShards();
    public final SomeClients clients = new SomeClients();
    public final CountingMeters meters = new CountingMeters();
    public final TenantManager manager;
    public final HeapAccount heap;
    public final DescribedAnswers described = new DescribedAnswers();

    private final HttpServer server;
    private volatile boolean asynchronous;
    private volatile @Nullable String retryToken;
    private volatile byte[] lastDownload = new byte[0];
    private final HttpClient client = HttpClient.newHttpClient();

    public AdminServer(Vertx vertx, LogNode log) throws Exception {
        this(vertx, log, 0, KEY);
    }

    /** @param aheadMs what its clock is off by @param secret of the cluster */
    public AdminServer(Vertx vertx, LogNode log, long aheadMs, String secret) throws Exception {

        this.log = log;
        cluster = new OneNode(aheadMs);
        TenantManagerEnvironment environment = environment(log, vertx, shards, cluster, meters, secret);
        heap = environment.heap();
        manager = TenantManager.start(environment, new AdminSettings(TOKEN, MAX_BODY_BYTES));
        cluster.beginTime();
        manager.showClients(clients);
        Router router = manager.adminRoutes(description(vertx));
        server = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .await(WAIT_S, TimeUnit.SECONDS);
    }

    /** Read once, since that takes longer than most tests. */
    private static synchronized AdminDescription description(Vertx vertx) throws TimeoutException {
        if (description == null) {
            description = AdminDescription.read(vertx).await(WAIT_S, TimeUnit.SECONDS);
        }
        return description;
    }

    /** What a control service on its own works with. */
    public static TenantManagerEnvironment environment(LogNode log, Vertx vertx) {
        return environment(log, vertx, new RecordingShards(), new OneNode(0), new CountingMeters(), KEY);
    }

    private static TenantManagerEnvironment environment(
            LogNode log, Vertx vertx, RecordingShards shards, OneNode cluster, CountingMeters meters, String secret) {
        return new TenantManagerEnvironment(
                log,
                vertx,
                shards,
                cluster,
                new ReadableMeters(meters),
                TenantManager.localTokens(),
                ClusterKeys.parse(secret),
                HeapAccount.unlimited());
    }

    /** From now on requests do not wait for data shards. */
    public void asynchronous() {
        asynchronous = true;
    }

    /** From now on requests have this retry token, or none. */
    public void retryToken(@Nullable String token) {
        retryToken = token;
    }

    /** Sends a request as it stands, which no client library would; the answer is there to be read. */
    public Socket raw(String request) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress("127.0.0.1", server.actualPort()));
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    public String url() {
        return "http://127.0.0.1:" + server.actualPort() + "/v1";
    }

    /** An answer; {@code json} is empty where the body is none. */
    public record Answer(int status, JsonObject json, HttpResponse<String> raw) {}

    public Answer get(String path) throws IOException, InterruptedException {
        return send("GET", path, null, "Bearer " + TOKEN);
    }

    public Answer put(String path, String body) throws IOException, InterruptedException {
        return send("PUT", path, body, "Bearer " + TOKEN);
    }

    public Answer patch(String path, String body) throws IOException, InterruptedException {
        return send("PATCH", path, body, "Bearer " + TOKEN);
    }

    public Answer post(String path, @Nullable String body) throws IOException, InterruptedException {
        return send("POST", path, body, "Bearer " + TOKEN);
    }

    public Answer delete(String path) throws IOException, InterruptedException {
        return send("DELETE", path, null, "Bearer " + TOKEN);
    }

    /** Bodies may be written with {@code '} for {@code "}. The body {@code DOWNLOAD} is the last binary answer,
     * and the id {@code NEWEST} is that of the last deleted queue or group. */
    public Answer send(String method, String path, @Nullable String body, @Nullable String authorization)
            throws IOException, InterruptedException {
        if (path.endsWith("/deleted/NEWEST")) {
            String id = get(path.replace("/NEWEST", ""))
                    .json()
                    .getJsonArray("deleted")
                    .getJsonObject(0)
                    .getString("id");
            return send(method, path.replace("NEWEST", id), body, authorization);
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url() + path))
                .method(
                        method,
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : body.equals("DOWNLOAD")
                                        ? HttpRequest.BodyPublishers.ofByteArray(lastDownload)
                                        : HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        if (retryToken != null) {
            request.header("Sluice-Retry-Token", retryToken);
        }
        if (asynchronous) {
            request.header("Prefer", "respond-async");
        }
        if (body != null) {
            request.header("Content-Type", "application/json");
        }
        if (authorization != null) {
            request.header("Authorization", authorization);
        }
        HttpResponse<String> response = client.send(request.build(), this::text);
        boolean json = response.headers().firstValue("Content-Type").orElse("").contains("json");
        JsonObject answer = json ? new JsonObject(response.body()) : new JsonObject();
        if (json) {
            described.check(method, "/v1" + path, response.statusCode(), answer);
        } else if (response.headers().allValues("Content-Type").contains("application/octet-stream")) {
            described.checkType(method, "/v1" + path, response.statusCode(), "application/octet-stream");
        } else if (path.endsWith("/metrics")) {
            described.checkType(method, "/v1" + path, response.statusCode(), "text/plain");
        }
        return new Answer(response.statusCode(), answer, response);
    }

    @Override
    public void close() throws Exception {
        server.close().await(WAIT_S, TimeUnit.SECONDS);
        manager.close();
        log.close();
    }

    private HttpResponse.BodySubscriber<String> text(HttpResponse.ResponseInfo head) {
        return HttpResponse.BodySubscribers.mapping(HttpResponse.BodySubscribers.ofByteArray(), bytes -> {
            if (head.headers().allValues("Content-Type").contains("application/octet-stream")) {
                lastDownload = bytes;
            }
            return new String(bytes, StandardCharsets.UTF_8);
        });
    }

    /** Returns when that list of pending tasks has at most so many. */
    public void awaitPending(String path, int max) {
        Eventually.passes(() -> {
            JsonObject pending = get(path).json();
            assertThat(pending.getInteger("count")).as("%s", pending).isLessThanOrEqualTo(max);
        });
    }
}
