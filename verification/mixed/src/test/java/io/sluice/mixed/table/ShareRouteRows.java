package io.sluice.mixed.table;

import static io.sluice.mixed.table.RouteCall.request;

import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.judge.PermissionRule;
import io.sluice.mixed.judge.ShareRule;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Function;

/** The routes for offers and links. The operation's queue is the source, also if its tenant is the reader. */
final class ShareRouteRows {
    private ShareRouteRows() {}

    static List<Row> rows() {
        Function<Dice, JsonObject> ending = dice -> request(dice.flags("dryRun", 5, "safe", 10), null);
        return List.of(
                RouteCall.row("putOffer", 4, 20, ShareRouteRows::terms, ShareRouteRows::changeOffer),
                RouteCall.row("revokeOffer", 2, 20, ending, ShareRouteRows::changeOffer),
                RouteCall.row("putLink", 3, 20, dice -> request(dice.flags("wait", 40), null), ShareRouteRows::accept),
                RouteCall.row(
                        "removeLink", 1, 20, ending, (stage, operation) -> changeLink(stage, operation, "manage")),
                RouteCall.row("skipLinkMessage", 1, 20, dice -> new JsonObject(), ShareRouteRows::skip),
                new Row(
                        "compareCopies",
                        6,
                        Judge.Effect.CLIENTS,
                        dice -> new JsonObject(),
                        (stage, operation) -> Result.doneIf(
                                stage.shares().get(operation.tenant()).compare(operation.node()))));
    }

    private static JsonObject terms(Dice dice) {
        return request(
                dice.flags("dryRun", 5),
                JsonObject.of("filter", dice.any("#", "#", "key0", "key1"), "history", dice.percent(50)));
    }

    private static Result changeOffer(Stage stage, Operation operation) {
        Result result =
                stage.shares().get(operation.tenant()).change(operation, () -> RouteCall.perform(stage, operation));
        if (result.done()) {
            stage.judge(operation).permissions().used(operation, "consume:" + operation.target());
        }
        return result;
    }

    private static ShareRule incoming(Stage stage, Operation operation) {
        return stage.shares().get(1 - operation.tenant());
    }

    private static Result accept(Stage stage, Operation operation) {
        JsonObject body =
                JsonObject.of("into", ShareRule.targetOf(operation.target()).toString());
        return changeLink(stage, operation.with("body", body), "manage", "publish");
    }

    private static Result skip(Stage stage, Operation operation) {
        JsonObject link = incoming(stage, operation).view(operation.node(), operation.target());
        JsonObject message = Reply.rows(link, "blocked").stream().findFirst().orElse(JsonObject.of("offset", 1));
        return changeLink(stage, operation.with("body", message), "manage");
    }

    /** @param actions those that the request needs on the link's target */
    private static Result changeLink(Stage stage, Operation operation, String... actions) {
        Result result = incoming(stage, operation).change(operation, () -> RouteCall.perform(stage, operation));
        PermissionRule rule = stage.judge(operation).permissions();
        Target target = ShareRule.targetOf(operation.target());
        if (result.done()) {
            List.of(actions).forEach(action -> rule.used(operation, action + ":" + target));
        }
        return result;
    }
}
