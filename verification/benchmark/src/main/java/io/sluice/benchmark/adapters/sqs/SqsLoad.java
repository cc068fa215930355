package io.sluice.benchmark.adapters.sqs;

import io.sluice.benchmark.drivers.SqsCaller;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Sends, receives and deletes messages of one queue, with so many requests at a time. */
final class SqsLoad {
    private static final int BATCH = 10;

    private final SqsCaller caller;
    private final String queueUrl;
    private final int requests;
    private final String body;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong deleted = new AtomicLong();

    SqsLoad(SqsCaller caller, String queueUrl, int requests, int sizeBytes) {
        this.caller = caller;
        this.queueUrl = queueUrl;
        this.requests = requests;
        this.body = "x".repeat(sizeBytes);
    }

    /** @return messages a second */
    double send(long forNs) throws Exception {
        JsonObject message = parameters().put("MessageBody", body);
        return measure(forNs, () -> caller.ask("SendMessage", message).onSuccess(answer -> sent.incrementAndGet()));
    }

    /** The same, ten messages in a request. */
    double sendBatches(long forNs) throws Exception {
        JsonArray entries = new JsonArray();
        for (int i = 0; i < BATCH; i++) {
            entries.add(new JsonObject().put("Id", "m" + i).put("MessageBody", body));
        }
        JsonObject batch = parameters().put("Entries", entries);
        return measure(
                forNs,
                () -> caller.ask("SendMessageBatch", batch)
                        .onSuccess(answer ->
                                sent.addAndGet(answer.getJsonArray("Successful").size())));
    }

    /** @return how many plain HTTP requests were answered */
    long askHealth(long forNs) throws Exception {
        AtomicLong answered = new AtomicLong();
        long startNs = System.nanoTime();
        atOnce(
                () -> caller.askHealth().onSuccess(answer -> answered.incrementAndGet()),
                () -> System.nanoTime() - startNs >= forNs);
        return answered.get();
    }

    private double measure(long forNs, Supplier<Future<JsonObject>> request) throws Exception {
        long before = sent.get();
        long startNs = System.nanoTime();
        atOnce(request, () -> System.nanoTime() - startNs >= forNs);
        return (sent.get() - before) * 1e9 / (System.nanoTime() - startNs);
    }

    /** Receives and deletes all that was sent. @return messages a second */
    double drain() throws Exception {
        long left = sent.get() - deleted.get();
        long startNs = System.nanoTime();
        AtomicLong endNs = new AtomicLong(startNs);
        atOnce(
                () -> receive().onSuccess(any -> endNs.accumulateAndGet(System.nanoTime(), Math::max)),
                () -> deleted.get() >= sent.get());
        if (deleted.get() > sent.get()) {
            throw new IllegalStateException(deleted + " messages were received, but only " + sent + " sent");
        }
        return left * 1e9 / (endNs.get() - startNs);
    }

    private Future<JsonObject> receive() {
        JsonObject wish = parameters().put("MaxNumberOfMessages", BATCH).put("WaitTimeSeconds", 0);
        return caller.ask("ReceiveMessage", wish).compose(answer -> {
            JsonArray messages = answer.getJsonArray("Messages", new JsonArray());
            if (messages.isEmpty()) {
                return Future.succeededFuture(answer);
            }
            JsonArray entries = new JsonArray();
            for (int i = 0; i < messages.size(); i++) {
                entries.add(new JsonObject()
                        .put("Id", "m" + i)
                        .put("ReceiptHandle", messages.getJsonObject(i).getString("ReceiptHandle")));
            }
            return caller.ask("DeleteMessageBatch", parameters().put("Entries", entries))
                    .onSuccess(done ->
                            deleted.addAndGet(done.getJsonArray("Successful").size()));
        });
    }

    private JsonObject parameters() {
        return new JsonObject().put("QueueUrl", queueUrl);
    }

    private void atOnce(Supplier<Future<JsonObject>> request, BooleanSupplier over) throws Exception {
        List<Future<Void>> all = new ArrayList<>();
        for (int i = 0; i < requests; i++) {
            Promise<Void> done = Promise.promise();
            repeat(request, over, done);
            all.add(done.future());
        }
        SqsCaller.await(Future.all(all));
    }

    static void repeat(Supplier<Future<JsonObject>> request, BooleanSupplier over, Promise<Void> done) {
        request.get().onFailure(done::fail).onSuccess(answer -> {
            if (over.getAsBoolean()) {
                done.complete();
            } else {
                repeat(request, over, done);
            }
        });
    }
}
