package io.sluice.mixed.table;

import io.sluice.mixed.clients.Client;
import io.sluice.mixed.clients.HttpMessagesClient;
import io.sluice.mixed.clients.Protocol;
import io.sluice.mixed.clients.RabbitClient;
import io.sluice.mixed.judge.IdleRule;
import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.judge.Judge.Effect;
import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;

/** Publishing, consuming and reconnecting, in every {@link Protocol}; and restarts. */
final class TrafficRows {
    private static final List<Protocol> PROTOCOLS = List.of(Protocol.values());

    private TrafficRows() {}

    static List<Row> rows() {
        return List.of(
                new Row(
                        "publish",
                        150,
                        Effect.TRAFFIC,
                        dice -> messages(dice)
                                .put("protocol", dice.of(PROTOCOLS).name()),
                        TrafficRows::publish),
                new Row("route", 15, Effect.TRAFFIC, TrafficRows::messages, TrafficRows::route),
                new Row(
                        "transact",
                        20,
                        Effect.TRAFFIC,
                        dice -> slot(dice).mergeIn(messages(dice)).put("from", dice.otherGroup()),
                        TrafficRows::transact),
                new Row("consume", 70, Effect.CLIENTS, TrafficRows::consumer, TrafficRows::consume),
                new Row(
                        "take",
                        20,
                        Effect.CLIENTS,
                        TrafficRows::slot,
                        (stage, operation) -> work(stage, operation, worker -> Result.doneIf(worker.take() > 0))),
                new Row("settle", 70, Effect.TRAFFIC, TrafficRows::settlement, TrafficRows::settle),
                new Row("setPrefetch", 5, Effect.CLIENTS, TrafficRows::prefetch, TrafficRows::setPrefetch),
                new Row(
                        "reconnect",
                        25,
                        Effect.CLIENTS,
                        dice -> slot(dice).put("abruptly", dice.percent(50)),
                        TrafficRows::reconnect),
                new Row("disconnect", 6, Effect.CLIENTS, dice -> dice.flags("abruptly", 50), TrafficRows::disconnect),
                new Row("awaitReport", 4, Effect.CLIENTS, dice -> new JsonObject(), TrafficRows::awaitReport),
                new Row("idle", 1, Effect.CLIENTS, dice -> new JsonObject(), TrafficRows::idle),
                new Row("restart", 5, Effect.RESTART, dice -> dice.flags("kill", 50), TrafficRows::restart));
    }

    static JsonObject messages(Dice dice) {
        return JsonObject.of(
                "count", 1 + dice.below(6), "keys", 1 + dice.below(4), "bytes", dice.any(0, 0, 0, 100, 3_000));
    }

    private static JsonObject slot(Dice dice) {
        return JsonObject.of("slot", dice.below(3));
    }

    private static JsonObject consumer(Dice dice) {
        return slot(dice)
                .mergeIn(PulsarRows.consumer(dice))
                .put("protocol", dice.of(PROTOCOLS).name())
                .put("priority", dice.any(0, 0, 0, 5, -1))
                .put("subscription", dice.any("s", "s", "t", ""))
                .put("mode", dice.percent(40) ? Definitions.mode(dice) : "");
    }

    private static JsonObject settlement(Dice dice) {
        return slot(dice)
                .put("how", dice.any("ACK", "ACK", "REQUEUE", "DISCARD"))
                .put("count", 1 + dice.below(3));
    }

    private static JsonObject prefetch(Dice dice) {
        return slot(dice).put("count", dice.any(0, 0, 1, 2, 8)).put("bytes", dice.any(0, 0, 1, 4_000));
    }

    private interface Sender {
        boolean send(String key, String body) throws Exception;
    }

    private static Result send(Stage stage, Operation operation, Target target, Sender sender) throws Exception {
        Judge judge = stage.judge(operation);
        boolean any = false;
        for (int i = 0; i < operation.number("count"); i++) {
            String body = judge.ledger().write(target, operation.number("bytes"));
            if (sender.send("key" + i % operation.number("keys"), body)) {
                judge.confirmed(operation, target, body, operation.name().equals("transact"));
                any = true;
            }
        }
        return Result.doneIf(any);
    }

    private static Result publish(Stage stage, Operation operation) throws Exception {
        Target target = operation.target();
        return stage.connected(
                operation,
                Protocol.valueOf(operation.text("protocol")),
                (Client client) -> send(stage, operation, target, (key, body) -> client.publish(target, key, body)));
    }

    private static Result route(Stage stage, Operation operation) throws Exception {
        return stage.connected(
                operation,
                Protocol.AMQP_091,
                (RabbitClient client) -> send(
                        stage,
                        operation,
                        operation.target().sibling("x"),
                        (key, body) -> client.route("x", key, body)));
    }

    /** Commits in the group {@code from}, with an ack if the slot's worker has leased a message there. */
    private static Result transact(Stage stage, Operation operation) throws Exception {
        Worker worker = stage.workers.get(slotOf(operation));
        boolean acks = worker != null && worker.origin.text("group").equals(operation.text("from"));
        return stage.connected(
                operation.with("group", operation.text("from")),
                Protocol.HTTP,
                (HttpMessagesClient client) -> send(
                        stage,
                        operation,
                        operation.target(),
                        (key, body) ->
                                client.commit(acks ? worker.receipts() : List.of(), operation.target(), key, body)));
    }

    private static String slotOf(Operation operation) {
        return operation.tenant() + "/" + operation.number("slot");
    }

    private static Result consume(Stage stage, Operation operation) throws Exception {
        leave(stage, operation);
        stage.workers.put(slotOf(operation), new Worker(stage, operation));
        return work(stage, operation, worker -> Result.doneIf(worker.take() > 0));
    }

    private static void leave(Stage stage, Operation operation) {
        Worker former = stage.workers.remove(slotOf(operation));
        if (former != null) {
            former.close(operation.flag("abruptly"));
        }
    }

    private static Result work(Stage stage, Operation operation, Stage.Use<Worker> use) throws Exception {
        Worker worker = stage.workers.get(slotOf(operation));
        try {
            return worker == null ? Result.doneIf(false) : use.on(worker);
        } catch (Exception e) {
            leave(stage, operation);
            throw e;
        }
    }

    private static Result idle(Stage stage, Operation operation) {
        new IdleRule(stage.nodes).check();
        return Result.doneIf(true);
    }

    private static Result settle(Stage stage, Operation operation) throws Exception {
        return work(stage, operation, worker -> {
            worker.take();
            return Result.doneIf(
                    worker.settle(Client.Settlement.valueOf(operation.text("how")), operation.number("count")) > 0);
        });
    }

    private static Result setPrefetch(Stage stage, Operation operation) throws Exception {
        return work(stage, operation, worker -> {
            boolean changed = worker.setPrefetch(operation.number("count"), operation.number("bytes"));
            worker.take();
            return Result.doneIf(changed);
        });
    }

    private static Result reconnect(Stage stage, Operation operation) throws Exception {
        return work(
                stage,
                operation,
                worker -> operation.flag("abruptly") && worker.resume()
                        ? Result.doneIf(true)
                        : consume(
                                stage,
                                worker.origin
                                        .with("node", operation.node())
                                        .with("abruptly", operation.flag("abruptly"))));
    }

    /** Ends the connections of publishers, with their exclusive queues. The next operation connects again. */
    private static Result disconnect(Stage stage, Operation operation) {
        stage.judges().forEach(judge -> judge.before(operation, Effect.CLIENTS));
        stage.closeConnections(operation.flag("abruptly"));
        return Result.doneIf(true);
    }

    private static Result awaitReport(Stage stage, Operation operation) {
        stage.judge(operation).awaitReport();
        return Result.doneIf(true);
    }

    private static Result restart(Stage stage, Operation operation) {
        try {
            stage.nodes.restart(operation.node(), operation.flag("kill"));
        } catch (IOException e) {
            throw new Finding(Finding.Rule.NODES, "a node does not start again: " + e.getMessage());
        }
        stage.closeConnections(true);
        return Result.doneIf(true);
    }
}
