package io.sluice.mixed.table;

import io.sluice.mixed.clients.KafkaClient;
import io.sluice.mixed.clients.Protocol;
import io.sluice.mixed.judge.Judge.Effect;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** Kafka's transactions. Each group has two transactional ids, and a {@link Transactor} for each. */
final class KafkaTransactionRows {
    private static final int OUTLASTS_RUN_MS = 900_000;

    private KafkaTransactionRows() {}

    static List<Row> rows() {
        return List.of(
                new Row(
                        "kafkaWrite",
                        15,
                        Effect.TRAFFIC,
                        dice -> epoch(dice)
                                .mergeIn(dice.flags("repeated", 30, "offsets", 30))
                                .put("also", dice.otherQueue())
                                .put("count", 1 + dice.below(4)),
                        (stage, operation) -> transactor(stage, operation).write(operation)),
                new Row(
                        "kafkaEnd",
                        10,
                        Effect.TRAFFIC,
                        dice -> id(dice).mergeIn(dice.flags("commit", 60, "repeated", 30, "delayed", 20)),
                        (stage, operation) -> transactor(stage, operation).end(operation)),
                new Row(
                        "kafkaLateEnd",
                        3,
                        Effect.CLIENTS,
                        KafkaTransactionRows::id,
                        (stage, operation) -> transactor(stage, operation).deliverLateEnd()),
                new Row("kafkaFence", 3, Effect.TRAFFIC, KafkaTransactionRows::epoch, KafkaTransactionRows::fence));
    }

    private static JsonObject id(Dice dice) {
        return JsonObject.of("id", dice.any("p", "p", "q"));
    }

    private static JsonObject epoch(Dice dice) {
        return id(dice).put("timeoutMs", dice.percent(10) ? 200 : OUTLASTS_RUN_MS);
    }

    private static Transactor transactor(Stage stage, Operation operation) {
        return stage.transactors.computeIfAbsent(
                operation.tenant() + "/" + operation.text("group") + "/" + operation.text("id"),
                any -> new Transactor(stage, operation));
    }

    /** Another producer takes the id. The former one is not told, and goes on as a zombie. */
    private static Result fence(Stage stage, Operation operation) throws Exception {
        return stage.connected(
                operation,
                Protocol.KAFKA,
                (KafkaClient client) ->
                        Result.doneIf(Transactor.init(client, stage.judge(operation), operation) != null));
    }
}
