package io.sluice.benchmark.age;

import io.sluice.benchmark.drivers.SqsCaller;
import io.sluice.benchmark.drivers.SqsCredentials;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Signed requests of SQS, with a long poll for each queue. SQS promises no order, so only losses and damage count. */
final class AgeSqs implements AgeProtocol {
    private static final int BATCH = 10;
    private static final int WAIT_SECONDS = 20;
    private static final int PUBLISHER_CONNECTIONS = 4;
    private static final long CLOSE_AFTER_MS = 5_000;

    private static SqsCaller connect(Login login, int connections) {
        URI endpoint = URI.create(login.nodes().get(0).http());
        return new SqsCaller(
                login.vertx(), new SqsCredentials(endpoint, login.accessKeyId(), login.key()), connections);
    }

    private static JsonObject parameters(Login login, AgeQueue queue) {
        return JsonObject.of("QueueUrl", login.nodes().get(0).http() + "/000000000000/" + queue.name);
    }

    @Override
    public String name() {
        return "SQS";
    }

    @Override
    public Publishing publisher(Login login, List<AgeQueue> queues) {
        SqsCaller caller = connect(login, PUBLISHER_CONNECTIONS);
        // The open requests, and one for the publisher until it is closed.
        AtomicInteger users = new AtomicInteger(1);
        return new Publishing() {
            @Override
            public void publish(AgeQueue queue, byte[] body, Consumer<@Nullable Throwable> outcome) {
                users.incrementAndGet();
                caller.ask(
                                "SendMessage",
                                parameters(login, queue)
                                        .put("MessageBody", Base64.getEncoder().encodeToString(body)))
                        .onComplete(sent -> outcome.accept(sent.cause()))
                        // As behind a load balancer, the next requests go to a node that runs.
                        .onFailure(failure -> login.lost().run())
                        .onComplete(sent -> close());
            }

            @Override
            public void close() {
                if (users.decrementAndGet() == 0) {
                    caller.close();
                }
            }
        };
    }

    @Override
    public AutoCloseable consumer(Login login, List<AgeQueue> queues) {
        SqsCaller caller = connect(login, queues.size());
        AtomicBoolean closed = new AtomicBoolean();
        queues.forEach(queue -> poll(login, caller, queue, closed));
        return () -> {
            closed.set(true);
            // A poll that is cut would hide its messages for their visibility timeout.
            login.vertx().setTimer(WAIT_SECONDS * 1_000L + CLOSE_AFTER_MS, over -> caller.close());
        };
    }

    private static void poll(Login login, SqsCaller caller, AgeQueue queue, AtomicBoolean closed) {
        JsonObject wish =
                parameters(login, queue).put("MaxNumberOfMessages", BATCH).put("WaitTimeSeconds", WAIT_SECONDS);
        caller.ask("ReceiveMessage", wish)
                .compose(answer -> delete(login, caller, queue, answer.getJsonArray("Messages", new JsonArray())))
                .onFailure(failure -> login.lost().run())
                .onSuccess(done -> {
                    if (!closed.get()) {
                        poll(login, caller, queue, closed);
                    }
                });
    }

    private static Future<JsonObject> delete(Login login, SqsCaller caller, AgeQueue queue, JsonArray messages) {
        JsonArray entries = new JsonArray();
        for (int i = 0; i < messages.size(); i++) {
            JsonObject message = messages.getJsonObject(i);
            queue.received(Base64.getDecoder().decode(message.getString("Body")), true);
            entries.add(JsonObject.of("Id", "m" + i, "ReceiptHandle", message.getString("ReceiptHandle")));
        }
        return entries.isEmpty()
                ? Future.succeededFuture(new JsonObject())
                : caller.ask("DeleteMessageBatch", parameters(login, queue).put("Entries", entries));
    }
}
