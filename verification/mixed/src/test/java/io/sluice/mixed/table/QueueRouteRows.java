package io.sluice.mixed.table;

import static io.sluice.mixed.table.RouteCall.body;
import static io.sluice.mixed.table.RouteCall.path;
import static io.sluice.mixed.table.RouteCall.picking;
import static io.sluice.mixed.table.RouteCall.request;

import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Result;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes for groups, queues, subscriptions and routing, and those of RabbitMQ's management API. */
final class QueueRouteRows {
    private QueueRouteRows() {}

    static List<Row> rows() {
        return Stream.of(definitions(), messages(), routing())
                .flatMap(List::stream)
                .toList();
    }

    private static Row row(String id, int weight, Function<Dice, JsonObject> arguments) {
        return row(id, weight, arguments, RouteCall::perform);
    }

    private static Row row(String id, int weight, Function<Dice, JsonObject> arguments, Row.Action action) {
        return RouteCall.row(id, weight, 35, arguments, action);
    }

    private static JsonObject changing(Dice dice, JsonObject body) {
        return request(dice.flags("dryRun", 5, "force", 45, "keepMessages", 30), body);
    }

    private static JsonObject dropping(Dice dice, @Nullable JsonObject body) {
        return request(dice.flags("dryRun", 5, "keepMessages", 20), body);
    }

    private static JsonObject deleting(Dice dice) {
        return request(dice.flags("dryRun", 5, "keepMessages", 15, "purge", 15, "safe", 10), null);
    }

    private static JsonObject undeleting(Dice dice, String otherName) {
        JsonObject query = dice.flags("holdExpiry", 10, "keepMessages", 15, "dryRun", 5);
        return request(dice.percent(35) ? query.put("as", otherName) : query, null);
    }

    private static List<Row> definitions() {
        return List.of(
                row("putGroup", 8, dice -> changing(dice, Definitions.group(dice))),
                row("patchGroup", 4, dice -> changing(dice, Definitions.group(dice))),
                row("deleteGroup", 2, QueueRouteRows::deleting),
                row("undeleteGroup", 3, dice -> undeleting(dice, dice.otherGroup())),
                RouteCall.row(
                        "moveGroup", 5, 90, dice -> body("shard", dice.below(Nodes.SHARD_COUNT)), RouteCall::perform),
                row("putQueue", 45, dice -> changing(dice, Definitions.queue(dice))),
                row("patchQueue", 40, dice -> changing(dice, Definitions.option(dice))),
                row("deleteQueue", 10, QueueRouteRows::deleting),
                row(
                        "undeleteQueue",
                        8,
                        dice -> dice.percent(25)
                                ? request(JsonObject.of("merge", true), null)
                                : undeleting(dice, dice.otherQueue())),
                row(
                        "eraseDeleted",
                        3,
                        dice -> dropping(dice, null).put("pick", dice.below(4)),
                        picking("id", "/deleted", "deleted")),
                row("deleteLocalQueue", 3, QueueRouteRows::deleting),
                row(
                        "deletePresence",
                        4,
                        dice -> changing(dice, null).put("pick", dice.below(4)),
                        picking("presence", "/groups/{group}/presences", "presences")));
    }

    private static List<Row> messages() {
        Function<Dice, JsonObject> subscription = dice -> path("subscription", dice.any("s", "s", "t"));
        return List.of(
                new Row("peek", 4, Judge.Effect.CLIENTS, dice -> new JsonObject(), RouteCall::perform),
                new Row("peekNewest", 2, Judge.Effect.CLIENTS, dice -> new JsonObject(), RouteCall::perform),
                new Row(
                        "listScheduled",
                        2,
                        Judge.Effect.CLIENTS,
                        dice -> request(JsonObject.of("text", dice.any("1", "absent")), null),
                        RouteCall::perform),
                row("redrive", 12, dice -> dice.percent(70) ? body("to", dice.otherQueue()) : body()),
                row(
                        "redriveFailures",
                        5,
                        dice -> (dice.percent(50) ? body("to", dice.otherQueue()) : body()).put("pick", dice.below(4)),
                        QueueRouteRows::redriveFailures),
                row("stopRedrive", 2, dice -> new JsonObject()),
                row("abortTransaction", 2, dice -> body("id", dice.any("p", "p", "q"))),
                OffsetResetRow.row(),
                row("discardMessages", 3, dice -> body("positions", List.of(1 + dice.below(3), 4 + dice.below(5)))),
                row("purgeQueue", 4, dice -> dropping(dice, null)),
                row("purgeLocalQueue", 3, dice -> dropping(dice, null)),
                row("patchSubscription", 2, dice -> subscription.apply(dice).mergeIn(body("paused", dice.percent(50)))),
                row(
                        "putSubscriptionMode",
                        3,
                        dice -> subscription
                                .apply(dice)
                                .mergeIn(body("mode", dice.percent(20) ? "default" : Definitions.mode(dice)))),
                row("deleteSubscription", 3, dice -> subscription.apply(dice).mergeIn(deleting(dice))),
                row(
                        "undeleteSubscription",
                        3,
                        dice -> subscription
                                .apply(dice)
                                .mergeIn(
                                        request(dice.percent(35) ? JsonObject.of("as", "t") : new JsonObject(), null))),
                row("purgeSubscription", 3, dice -> subscription.apply(dice).mergeIn(dropping(dice, null))),
                row(
                        "seekSubscription",
                        3,
                        dice -> subscription
                                .apply(dice)
                                .mergeIn(dropping(dice, JsonObject.of("to", dice.any("earliest", "latest"))))));
    }

    private static List<Row> routing() {
        Function<Dice, JsonObject> binding =
                dice -> body("source", "x", "destination", dice.target().queue(), "key", "#");
        return List.of(
                row(
                        "putPolicy",
                        4,
                        dice -> dropping(dice, Definitions.policy(dice).put("name", "p"))),
                row("deletePolicy", 3, dice -> dropping(dice, JsonObject.of("name", "p"))),
                row(
                        "declareExchange",
                        4,
                        dice -> body("name", "x", "type", dice.any("fanout", "fanout", "topic"), "durable", true)),
                row("deleteExchange", 1, dice -> dropping(dice, JsonObject.of("name", "x"))),
                row("bind", 6, binding),
                row("unbind", 2, binding),
                new Row(
                        "rabbitPutPolicy",
                        3,
                        Judge.Effect.CHANGE,
                        dice -> request(new JsonObject(), Definitions.policy(dice)),
                        (stage, operation) -> rabbitPolicy(stage, operation, "PUT")),
                new Row(
                        "rabbitDeletePolicy",
                        2,
                        Judge.Effect.CHANGE,
                        dice -> new JsonObject(),
                        (stage, operation) -> rabbitPolicy(stage, operation, "DELETE")));
    }

    /** Sends back one of the groups that the caller sees, or a group that does not exist. */
    private static Result redriveFailures(Stage stage, Operation operation) {
        String path = RouteCall.address(stage, operation.with("path", JsonObject.of("id", "id")))
                .replace("/id/redrive", "");
        Reply listed = stage.nodes.call(operation.node(), stage.authorization(operation), "GET", path, null);
        List<JsonObject> groups = listed.ok() ? Reply.rows(listed.result().answer(), "groups") : List.of();
        if (listed.ok()) {
            stage.judge(operation).permissions().used(operation, "consume:" + operation.target());
        }
        String id = groups.isEmpty()
                ? "0".repeat(16)
                : groups.get(operation.number("pick") % groups.size()).getString("id");
        return RouteCall.perform(stage, operation.with("path", JsonObject.of("id", id)));
    }

    private static Result rabbitPolicy(Stage stage, Operation operation, String method) {
        String path = "/api/policies/" + stage.tenant(operation).name() + "%2F" + operation.text("group") + "/p";
        Reply reply = stage.nodes.call(
                operation.node(),
                stage.authorization(operation),
                method,
                path,
                operation.arguments().getJsonObject("body"));
        if (reply.ok()) {
            stage.judge(operation)
                    .permissions()
                    .used(operation, "manage:" + operation.target().sibling("*"));
        }
        return reply.result();
    }
}
