package io.sluice.benchmark.drivers;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Sends signed JSON requests as SDKs of Amazon SQS do, with less work for each: the server is to be measured. Safe for
 * any thread.
 */
public final class SqsCaller {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");

    private static final int OK = 200;

    private final HttpClient client;
    private final Access access;
    private final String host;

    /** @param endpoint without a path */
    public record Access(URI endpoint, String accessKeyId, String secret) {}

    /** @param connections that it may open, each for one request at a time */
    public SqsCaller(Vertx vertx, Access access, int connections) {
        this.client = vertx.createHttpClient(
                new HttpClientOptions().setKeepAliveTimeout(0),
                new PoolOptions().setHttp1MaxSize(connections).setEventLoopSize(1));
        this.access = access;
        this.host = access.endpoint.getAuthority();
    }

    /** @return the answer; fails with the server's own words if it refuses */
    public Future<JsonObject> ask(String action, JsonObject parameters) {
        Buffer body = parameters.toBuffer();
        String target = "AmazonSQS." + action;
        String time = now();
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost(access.endpoint.getHost())
                .setPort(access.endpoint.getPort())
                .setURI("/")
                .putHeader("Host", host)
                .putHeader("Content-Type", "application/x-amz-json-1.0")
                .putHeader("X-Amz-Date", time)
                .putHeader("X-Amz-Target", target)
                .putHeader(
                        "Authorization", authorization(access, time, Map.of("x-amz-target", target), body.getBytes()));
        return send(action, options, body);
    }

    public void close() {
        client.close();
    }

    /** A request that a node answers without any work. */
    public Future<JsonObject> askHealth() {
        RequestOptions options = new RequestOptions()
                .setHost(access.endpoint.getHost())
                .setPort(access.endpoint.getPort())
                .setURI("/healthz");
        return send("health", options, Buffer.buffer());
    }

    private Future<JsonObject> send(String action, RequestOptions options, Buffer body) {
        return client.request(options)
                .compose(request -> request.send(body))
                .compose(response -> response.body()
                        .compose(answer -> response.statusCode() == OK
                                ? Future.succeededFuture(
                                        answer.length() == 0 ? new JsonObject() : answer.toJsonObject())
                                : Future.failedFuture(action + ": " + response.statusCode() + " " + answer)));
    }

    /** Signs a POST to the root. @param more headers to sign beside the host and the date, in lower case */
    public static String authorization(Access access, String time, Map<String, String> more, byte[] body) {
        Map<String, String> headers = new TreeMap<>(more);
        headers.put("host", access.endpoint.getAuthority());
        headers.put("x-amz-date", time);
        String signed = String.join(";", headers.keySet());
        StringBuilder lines = new StringBuilder();
        headers.forEach((name, value) -> lines.append(name + ":" + value + "\n"));
        String scope = time.substring(0, 8) + "/eu-west-1/sqs/aws4_request";
        String request = "POST\n/\n\n" + lines + "\n" + signed + "\n" + hash(body);
        String text =
                "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + hash(request.getBytes(StandardCharsets.UTF_8));
        byte[] key = ("AWS4" + access.secret).getBytes(StandardCharsets.UTF_8);
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        return "AWS4-HMAC-SHA256 Credential=" + access.accessKeyId + "/" + scope + ", SignedHeaders=" + signed
                + ", Signature=" + HexFormat.of().formatHex(hmac(key, text));
    }

    private static String hash(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @return address of the new queue */
    public String createQueue(String name) throws Exception {
        return await(ask("CreateQueue", new JsonObject().put("QueueName", name)))
                .getString("QueueUrl");
    }

    public static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(10, TimeUnit.MINUTES);
    }

    /** As the header {@code X-Amz-Date} has it. */
    public static String now() {
        return TIME.format(Instant.now().atOffset(ZoneOffset.UTC));
    }
}
