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
import java.util.concurrent.TimeUnit;

/**
 * Sends signed JSON requests as SDKs of Amazon SQS do, with less work for each: the server is to be measured. Safe for
 * any thread.
 */
public final class SqsCaller {

    private static final int OK = 200;

    private final HttpClient client;
    private final SqsCredentials access;
    private final String host;

    /** @param connections that it may open, each for one request at a time */
    public SqsCaller(Vertx vertx, SqsCredentials access, int connections) {
        this.client = vertx.createHttpClient(
                new HttpClientOptions().setKeepAliveTimeout(0),
                new PoolOptions().setHttp1MaxSize(connections).setEventLoopSize(1));
        this.access = access;
        this.host = access.endpoint().getAuthority();
    }

    /** @return the answer; fails with the server's own words if it refuses */
    public Future<JsonObject> ask(String action, JsonObject parameters) {
        Buffer body = parameters.toBuffer();
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost(access.endpoint().getHost())
                .setPort(access.endpoint().getPort())
                .setURI("/")
                .putHeader("Host", host);
        access.jsonHeaders(action, body.getBytes()).forEach(options::putHeader);
        return send(action, options, body);
    }

    public void close() {
        client.close();
    }

    /** A request that a node answers without any work. */
    public Future<JsonObject> askHealth() {
        RequestOptions options = new RequestOptions()
                .setHost(access.endpoint().getHost())
                .setPort(access.endpoint().getPort())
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

    /** @return address of the new queue */
    public String createQueue(String name) throws Exception {
        return await(ask("CreateQueue", new JsonObject().put("QueueName", name)))
                .getString("QueueUrl");
    }

    public static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(10, TimeUnit.MINUTES);
    }
}
