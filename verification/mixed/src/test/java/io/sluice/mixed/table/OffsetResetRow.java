package io.sluice.mixed.table;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** Resets a consumer group that the clients of Kafka or RocketMQ use. */
final class OffsetResetRow {
    private OffsetResetRow() {}

    static Row row() {
        return RouteCall.row("resetOffsets", 5, 35, OffsetResetRow::arguments, OffsetResetRow::perform);
    }

    private static JsonObject arguments(Dice dice) {
        JsonObject body = JsonObject.of(
                "id", dice.any("readers", "members", "%ROCKETMQ%readers"),
                "to", dice.any("earliest", "latest", "2020-01-31T08:00:00Z"),
                "create", dice.percent(70));
        return RouteCall.request(
                dice.flags("dryRun", 15, "keepMessages", 15),
                dice.percent(70) ? body.put("topic", dice.target().queue()) : body);
    }

    /** The offsets of a RocketMQ group are not checked, since the commit of an earlier pull may still arrive. */
    private static Result perform(Stage stage, Operation operation) {
        Result result = RouteCall.perform(stage, operation);
        for (JsonObject move : Reply.rows(result.answer(), "partitions")) {
            Target topic = operation.target().sibling(move.getString("queue"));
            stage.judge(operation).permissions().used(operation, "manage:" + topic);
        }
        String id = operation.object("body").getString("id");
        if (!result.done() || id.startsWith("%")) {
            return result;
        }
        String path =
                stage.tenant(operation).path() + "/groups/" + operation.text("group") + "/consumer-groups?id=" + id;
        List<JsonObject> groups = Reply.rows(stage.nodes.read(operation.node(), path), "consumerGroups");
        String field = operation.object("query").containsKey("dryRun") ? "oldOffset" : "offset";
        for (JsonObject move : Reply.rows(result.answer(), "partitions")) {
            List<Long> stored = groups.stream()
                    .flatMap(group -> Reply.rows(group, "topics").stream())
                    .filter(topic -> topic.getString("queue").equals(move.getString("queue")))
                    .flatMap(topic -> Reply.rows(topic, "partitions").stream())
                    .filter(row -> row.getLong("partition").equals(move.getLong("partition")))
                    .map(row -> row.getLong("offset"))
                    .toList();
            if (!stored.equals(move.containsKey(field) ? List.of(move.getLong(field)) : List.of())) {
                throw Finding.suspected(Finding.Rule.MESSAGES, "group " + id + " has " + stored + " after " + move);
            }
        }
        return result;
    }
}
