package io.sluice.mixed.table;

import io.sluice.mixed.clients.Protocol;
import io.sluice.mixed.clients.PulsarJavaClient;
import io.sluice.mixed.clients.PulsarJavaClient.Outgoing;
import io.sluice.mixed.judge.DeferralRule;
import io.sluice.mixed.judge.Holder;
import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.judge.Judge.Effect;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.SubscriptionType;

/** What Pulsar's clients do beyond {@link TrafficRows}: batches, delays, readers, seeks and the admin API. */
final class PulsarRows {
    private static final Function<Dice, JsonObject> NONE = dice -> new JsonObject();

    /** Calls about a topic: the method, the rest of the path after a slash, and the body. */
    private static final List<String> POLICIES = List.of(
            "POST /deduplicationEnabled true",
            "POST /deduplicationEnabled true",
            "DELETE /deduplicationEnabled ",
            "POST /retention {\"retentionTimeInMinutes\":60,\"retentionSizeInMB\":-1}",
            "DELETE /retention ",
            "POST /messageTTL?messageTTL=3600 ",
            "DELETE /messageTTL ");

    private static final List<String> MANAGEMENT = List.of(
            "POST /subscription/s/skip_all ",
            "POST /subscription/s/resetcursor/1 ",
            "DELETE /subscription/s?force=true ",
            "DELETE ?force=true ",
            "DELETE /partitions ");

    private static final List<String> QUERIES =
            List.of("GET /stats ", "GET /partitioned-stats ", "GET /subscriptions ", "GET /retention ");

    private PulsarRows() {}

    private interface Call {
        Result on(PulsarJavaClient client, Judge judge, Operation operation) throws Exception;
    }

    static List<Row> rows() {
        Function<Dice, JsonObject> delay =
                dice -> JsonObject.of("afterMs", dice.any(20, 200, DeferralRows.OUTLASTS_RUN_MS));
        Function<Dice, JsonObject> change = dice -> consumer(dice).put("subscription", dice.any("s", "t"));
        return List.of(
                row("pulsarBatch", 6, Effect.TRAFFIC, PulsarRows::batch, PulsarRows::sendBatch),
                row("pulsarDelay", 4, Effect.TRAFFIC, delay, PulsarRows::sendDelayed),
                row("pulsarAckDelayed", 2, Effect.TRAFFIC, delay, PulsarRows::ackDelayed),
                row("pulsarRead", 3, Effect.CLIENTS, NONE, PulsarRows::read),
                row("pulsarSeek", 2, Effect.CHANGE, change, PulsarRows::changeSubscription),
                row("pulsarUnsubscribe", 2, Effect.CHANGE, change, PulsarRows::changeSubscription),
                row(
                        "pulsarOpenProducer",
                        4,
                        Effect.CHANGE,
                        NONE,
                        (client, judge, operation) -> used(
                                judge, operation, "publish", Result.doneIf(client.openProducer(operation.target())))),
                row("pulsarListTopics", 2, Effect.CLIENTS, NONE, PulsarRows::listTopics),
                row("pulsarCreateNamespace", 1, Effect.CHANGE, NONE, PulsarRows::createNamespace),
                row("pulsarCreateTopic", 3, Effect.CHANGE, dice -> partitions(dice.below(4)), PulsarRows::putTopic),
                row(
                        "pulsarAddPartitions",
                        2,
                        Effect.CHANGE,
                        dice -> partitions(2 + dice.below(3)),
                        PulsarRows::putTopic),
                row("pulsarPolicy", 5, Effect.CHANGE, dice -> call(dice.of(POLICIES)), PulsarRows::manage),
                row("pulsarManage", 4, Effect.CHANGE, dice -> call(dice.of(MANAGEMENT)), PulsarRows::manage),
                row("pulsarStats", 2, Effect.CLIENTS, dice -> call(dice.of(QUERIES)), PulsarRows::query));
    }

    private static Row row(String name, int weight, Effect effect, Function<Dice, JsonObject> arguments, Call call) {
        return new Row(
                name,
                weight,
                effect,
                arguments,
                (stage, operation) -> stage.connected(
                        operation,
                        Protocol.PULSAR,
                        (PulsarJavaClient client) -> call.on(client, stage.judge(operation), operation)));
    }

    /** The arguments that {@link #setType} reads. */
    static JsonObject consumer(Dice dice) {
        return dice.flags("cumulative", 60)
                .put("type", dice.of(List.of(SubscriptionType.values())).name());
    }

    static void setType(PulsarJavaClient client, Operation operation) {
        client.setType(SubscriptionType.valueOf(operation.text("type")), operation.flag("cumulative"));
    }

    private static JsonObject partitions(int count) {
        return JsonObject.of("partitions", count);
    }

    private static JsonObject batch(Dice dice) {
        return TrafficRows.messages(dice)
                .put("compression", dice.of(List.of(CompressionType.values())).name());
    }

    private static Result used(Judge judge, Operation operation, String action, Result result) {
        if (result.done()) {
            judge.permissions().used(operation, action + ":" + operation.target());
        }
        return result;
    }

    private static Result sendBatch(PulsarJavaClient client, Judge judge, Operation operation) throws Exception {
        Target target = operation.target();
        List<Outgoing> messages = new ArrayList<>();
        for (int i = 0; i < operation.number("count"); i++) {
            String body = judge.ledger().write(target, operation.number("bytes"));
            messages.add(new Outgoing("key" + i % operation.number("keys"), body, 0));
        }
        List<Outgoing> confirmed =
                client.send(target, CompressionType.valueOf(operation.text("compression")), messages);
        confirmed.forEach(message -> judge.confirmed(operation, target, message.body(), false));
        return Result.doneIf(!confirmed.isEmpty());
    }

    private static Result sendDelayed(PulsarJavaClient client, Judge judge, Operation operation) throws Exception {
        DeferralRule.Deferred deferred = judge.deferrals().write(operation);
        Outgoing message = new Outgoing("key" + operation.node(), deferred.body, operation.number("afterMs"));
        boolean confirmed = !client.send(deferred.queue, CompressionType.NONE, List.of(message))
                .isEmpty();
        if (confirmed) {
            judge.deferrals().storedWithoutId(deferred);
        }
        return used(judge, operation, "publish", Result.doneIf(confirmed));
    }

    private static Result ackDelayed(PulsarJavaClient client, Judge judge, Operation operation) throws Exception {
        DeferralRule.Deferred deferred = judge.deferrals().write(operation);
        Outgoing message = new Outgoing("key" + operation.node(), deferred.body, operation.number("afterMs"));
        PulsarJavaClient.SentAndAcked outcome = client.sendAndAck(deferred.queue, message);
        if (outcome.confirmed()) {
            judge.deferrals().storedWithoutId(deferred);
        }
        used(judge, operation, "publish", Result.doneIf(outcome.confirmed()));
        return used(judge, operation, "consume", Result.doneIf(outcome.acked()));
    }

    private static Result read(PulsarJavaClient client, Judge judge, Operation operation) throws Exception {
        Holder reader = judge.subscribed(operation.with("protocol", Protocol.PULSAR.name()), "");
        reader.ended();
        List<String> bodies = client.readAll(operation.target());
        bodies.forEach(body -> judge.delivered(operation, reader, body));
        return Result.doneIf(!bodies.isEmpty());
    }

    private static Result changeSubscription(PulsarJavaClient client, Judge judge, Operation operation)
            throws Exception {
        setType(client, operation);
        boolean delete = operation.name().equals("pulsarUnsubscribe");
        boolean done = client.change(operation.target(), operation.text("subscription"), delete);
        return used(judge, operation, "consume", Result.doneIf(done));
    }

    private static Result listTopics(PulsarJavaClient client, Judge judge, Operation operation) {
        Reply reply = client.admin("GET", "persistent/" + PulsarJavaClient.namespace(operation.target()), "");
        if (reply.ok()) {
            judge.permissions().usedAnyKey(operation);
            for (Object topic : new JsonArray(reply.text())) {
                String queue = topic.toString().replaceAll(".*/|-partition-\\d+$", "");
                judge.permissions()
                        .usedOneOf(operation, operation.target().sibling(queue), "consume", "publish", "manage");
            }
        }
        return reply.result();
    }

    private static Result createNamespace(PulsarJavaClient client, Judge judge, Operation operation) {
        Reply reply = client.admin("PUT", "namespaces/" + PulsarJavaClient.namespace(operation.target()), "");
        if (reply.ok()) {
            judge.permissions().usedAnyKey(operation);
        }
        return reply.result();
    }

    private static JsonObject call(String words) {
        return JsonObject.of("call", words);
    }

    private static Reply call(PulsarJavaClient client, Operation operation) {
        String[] words = operation.text("call").split(" ", 3);
        String path = "persistent/" + PulsarJavaClient.namespace(operation.target()) + "/" + operation.text("queue");
        return client.admin(words[0], path + words[1], words[2]);
    }

    private static Result manage(PulsarJavaClient client, Judge judge, Operation operation) {
        return used(judge, operation, "manage", call(client, operation).result());
    }

    private static Result query(PulsarJavaClient client, Judge judge, Operation operation) {
        Reply reply = call(client, operation);
        if (reply.ok()) {
            judge.permissions().usedOneOf(operation, operation.target(), "consume", "publish", "manage");
        }
        return reply.result();
    }

    private static Result putTopic(PulsarJavaClient client, Judge judge, Operation operation) {
        String path = "persistent/" + PulsarJavaClient.namespace(operation.target()) + "/" + operation.text("queue");
        String method = operation.name().equals("pulsarAddPartitions") ? "POST" : "PUT";
        Reply reply = operation.number("partitions") == 0
                ? client.admin(method, path, "")
                : client.admin(method, path + "/partitions", operation.text("partitions"));
        return used(judge, operation, "manage", reply.result());
    }
}
