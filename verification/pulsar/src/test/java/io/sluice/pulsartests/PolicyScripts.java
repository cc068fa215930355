package io.sluice.pulsartests;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.sluice.testsupport.Eventually;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.TableView;

/** Scripts with the admin calls of start scripts, and with what they change for clients. */
final class PolicyScripts {
    private static final String EARLIEST = "{\"ledgerId\": -1, \"entryId\": -1}";

    private PolicyScripts() {}

    private static HttpResponse<String> call(Script script, String method, String path, String body) throws Exception {
        return script.admin.call(method, AdminCalls.TOPICS + "/" + script.topic + path, body);
    }

    private static void change(Script script, String method, String path, String body) throws Exception {
        script.note(
                method + " " + path + " " + body,
                call(script, method, path, body).statusCode());
    }

    /** Pulsar applies a policy a little after its response. */
    private static void await(Script script, String what, Object expected, Callable<Object> value) throws Exception {
        Eventually.holdsWithin(Duration.ofSeconds(150), () -> expected.equals(value.call()));
        script.note(what, value.call());
    }

    private static void set(Script script, String policy, String query, String body, String value) throws Exception {
        change(script, "POST", "/" + policy + query, body);
        awaitPolicy(script, policy, value);
    }

    private static void awaitPolicy(Script script, String policy, String expected) throws Exception {
        await(script, policy, expected, () -> {
            String body = call(script, "GET", "/" + policy, "").body();
            Object value = body.isEmpty() ? "none" : Json.decodeValue(body);
            return String.valueOf(value instanceof JsonObject object ? new TreeMap<>(object.getMap()) : value);
        });
    }

    private static void remove(Script script, String policy) throws Exception {
        change(script, "DELETE", "/" + policy, "");
        awaitPolicy(script, policy, "none");
    }

    static void policies(Script script) throws Exception {
        change(script, "POST", "/deduplicationEnabled", "true");
        script.createPartitions(script.topic, 2);
        awaitPolicy(script, "retention", "none");
        for (List<Integer> limits : List.of(List.of(90, 100), List.of(-1, -1), List.of(-1, 5), List.of(0, 0))) {
            JsonObject body =
                    JsonObject.of("retentionSizeInMB", limits.get(1), "retentionTimeInMinutes", limits.get(0));
            set(script, "retention", "", body.encode(), body.getMap().toString());
        }
        remove(script, "retention");
        change(script, "POST", "/messageTTL?messageTTL=-1", "");
        set(script, "messageTTL", "?messageTTL=3600", "", "3600");
        remove(script, "messageTTL");
        set(script, "deduplicationEnabled", "", "true", "true");
        set(script, "deduplicationEnabled", "", "false", "false");
        remove(script, "deduplicationEnabled");
        set(script, "compactionThreshold", "", "1000000", "1000000");
        remove(script, "compactionThreshold");
    }

    static void deduplication(Script script) throws Exception {
        change(script, "PUT", "", "");
        set(script, "deduplicationEnabled", "", "true", "true");
        await(script, "status", "Enabled", () -> stats(script, "/stats").getString("deduplicationStatus"));
        Consumer<String> consumer = script.consumer(SubscriptionType.Exclusive).subscribe();
        for (List<Long> ids : List.of(List.of(0L, 1L, 1L, 50L, 7L), List.of(50L, 51L))) {
            try (Producer<String> producer =
                    script.producer().producerName("orders").create()) {
                script.note("the last sequence id", producer.getLastSequenceId());
                for (long id : ids) {
                    MessageId receipt =
                            producer.newMessage().sequenceId(id).value("" + id).send();
                    script.note(id + " is a duplicate", ((MessageIdAdv) receipt).getLedgerId() < 0);
                }
                script.attempt(
                        "a second producer with deduplication",
                        () -> script.producer().producerName("orders").create());
            }
        }
        Producer<String> restarted = script.producer().producerName("orders").create();
        script.fill(restarted, 12);
        script.note("after a restart", restarted.getLastSequenceId());
        script.note("stored", Script.values(Script.rest(restarted, consumer)));
    }

    private static JsonObject stats(Script script, String path) throws Exception {
        return new JsonObject(call(script, "GET", path, "").body());
    }

    private static void awaitBacklog(Script script, String path, String subscription, long expected) throws Exception {
        await(
                script,
                "the backlog of " + subscription,
                expected,
                () -> stats(script, path)
                        .getJsonObject("subscriptions")
                        .getJsonObject(subscription)
                        .getLong("msgBacklog"));
    }

    static void subscriptions(Script script, int partitions) throws Exception {
        String stats = partitions == 0 ? "/stats" : "/partitioned-stats";
        if (partitions > 0) {
            script.createPartitions(script.topic, partitions);
        }
        Producer<String> producer = script.producer().enableBatching(false).create();
        script.fill(producer, 6);
        change(script, "PUT", "/subscription/s", EARLIEST);
        change(script, "PUT", "/subscription/s", EARLIEST);
        change(script, "PUT", "/subscription/Late%2BOne%253A1", "");
        script.fill(producer, 4);
        script.note("subscriptions", listed(script));
        awaitBacklog(script, stats, "s", 10);
        awaitBacklog(script, stats, "Late One:1", 4);
        change(script, "POST", "/subscription/s/skip_all", "");
        awaitBacklog(script, stats, "s", 0);
        change(script, "POST", "/subscription/s/resetcursor/1", "");
        change(script, "POST", "/subscription/unknown/skip_all", "");
        try (Consumer<String> consumer =
                script.consumer(SubscriptionType.Shared).subscribe()) {
            script.note("after the reset", Script.ordered(SubscriptionType.Shared, Script.take(consumer, 10)));
            change(script, "DELETE", "/subscription/s", "");
        }
        change(script, "DELETE", "/subscription/s", "");
        change(script, "DELETE", "/subscription/s", "");
        script.note("subscriptions", listed(script));
        producer.close();
        change(script, "DELETE", partitions == 0 ? "" : "/partitions", "");
        change(script, "DELETE", partitions == 0 ? "" : "/partitions", "");
    }

    private static List<String> listed(Script script) throws Exception {
        return new JsonArray(call(script, "GET", "/subscriptions", "").body())
                .stream().map(String::valueOf).sorted().toList();
    }

    static void resetBesideAConsumer(Script script) throws Exception {
        Consumer<String> consumer = script.consumer(SubscriptionType.Exclusive)
                .isAckReceiptEnabled(true)
                .subscribe();
        List<MessageId> ids =
                script.fill(script.producer().enableBatching(false).create(), 5);
        for (Message<String> message : Script.take(consumer, 5)) {
            consumer.acknowledge(message);
        }
        MessageIdAdv third = (MessageIdAdv) ids.get(2);
        JsonObject id = JsonObject.of("ledgerId", third.getLedgerId(), "entryId", third.getEntryId());
        script.note(
                "reset",
                call(script, "POST", "/subscription/s/resetcursor", id.encode()).statusCode());
        script.note("replayed", Script.values(Script.take(consumer, 3)));
    }

    static void ttl(Script script) throws Exception {
        change(script, "PUT", "/subscription/s", EARLIEST);
        Producer<String> producer = script.producer().enableBatching(false).create();
        script.fill(producer, 5);
        set(script, "messageTTL", "?messageTTL=1", "", "1");
        awaitBacklog(script, "/stats", "s", 0);
        remove(script, "messageTTL");
        Consumer<String> consumer = script.consumer(SubscriptionType.Shared).subscribe();
        script.note("after the TTL", Script.values(Script.rest(producer, consumer)));
        script.note("retained", Script.readAll(script.reader(MessageId.earliest).create()));
    }

    static void compaction(Script script) throws Exception {
        Producer<String> producer = script.producer().enableBatching(false).create();
        for (String update : List.of("a1", "b1", "a2", "c1", "a3")) {
            producer.newMessage()
                    .key(update.substring(0, 1))
                    .orderingKey(new byte[] {1})
                    .value(update)
                    .send();
        }
        Callable<Object> status = () -> stats(script, "/compaction").getString("status");
        script.note("before", status.call());
        change(script, "PUT", "/compaction", "");
        await(script, "after", "SUCCESS", status);
        script.note(
                "compacted",
                Script.readAll(
                        script.reader(MessageId.earliest).readCompacted(true).create()));
        try (TableView<String> view = script.client
                .newTableView(Schema.STRING)
                .topic("persistent://public/default/" + script.topic)
                .create()) {
            script.note("the view", view.values().stream().sorted().toList());
        }
    }

    /** Without a watcher, the consumer would look for new topics only after an hour. */
    static void watchers(Script script) throws Exception {
        script.producer().topic(script.topic + "-a").create().close();
        Consumer<String> consumer = script.client
                .newConsumer(Schema.STRING)
                .topicsPattern("persistent://public/default/" + script.topic + "-.*")
                .patternAutoDiscoveryPeriod(3_600, SECONDS)
                .subscriptionName("s")
                .subscribe();
        script.createPartitions(script.topic + "-b", 2);
        Producer<String> producer = script.producer().topic(script.topic + "-b").create();
        Message<String> first = null;
        for (int left = 80; left > 0 && first == null; left--) {
            producer.send("new");
            first = consumer.receive(1, SECONDS);
        }
        script.note(
                "from the new topic", Objects.requireNonNull(first, "a message").getValue());
    }
}
