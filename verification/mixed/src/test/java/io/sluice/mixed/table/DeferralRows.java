package io.sluice.mixed.table;

import io.sluice.mixed.clients.HttpMessagesClient;
import io.sluice.mixed.clients.Protocol;
import io.sluice.mixed.judge.DeferralRule;
import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.judge.Judge.Effect;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** Scheduled and prepared messages, over HTTP. */
final class DeferralRows {
    static final int OUTLASTS_RUN_MS = 86_400_000;

    private static final String OWNER = "shop";

    private DeferralRows() {}

    private interface Calls {
        Result perform(Judge judge, HttpMessagesClient client, Operation operation);
    }

    static List<Row> rows() {
        return List.of(
                new Row(
                        "schedule",
                        18,
                        Effect.TRAFFIC,
                        dice -> dice.flags("cancelled", 25).put("afterMs", dice.any(0, 20, 200, OUTLASTS_RUN_MS)),
                        overHttp(DeferralRows::defer)),
                new Row("prepare", 22, Effect.TRAFFIC, dice -> new JsonObject(), overHttp(DeferralRows::defer)),
                new Row("replace", 6, Effect.TRAFFIC, DeferralRows::outlasting, overHttp(DeferralRows::replace)),
                new Row(
                        "repeat",
                        6,
                        Effect.TRAFFIC,
                        dice -> outlasting(dice).mergeIn(dice.flags("paused", 50)),
                        overHttp(DeferralRows::repeat)),
                decision("cancel", 8),
                decision("commit", 10),
                decision("rollBack", 6),
                new Row(
                        "checkBack",
                        8,
                        Effect.TRAFFIC,
                        dice -> JsonObject.of("verdict", dice.any("commit", "commit", "rollBack", "")),
                        overHttp(DeferralRows::checkBack)));
    }

    private static Row.Action overHttp(Calls calls) {
        return (stage, operation) -> stage.connected(
                operation,
                Protocol.HTTP,
                (HttpMessagesClient client) -> calls.perform(stage.judge(operation), client, operation));
    }

    private static Row decision(String name, int weight) {
        return new Row(
                name,
                weight,
                Effect.TRAFFIC,
                dice -> JsonObject.of("age", dice.below(3)),
                overHttp((judge, client, operation) -> {
                    DeferralRule.Deferred message =
                            judge.deferrals().recent(!name.equals("cancel"), operation.number("age"));
                    return Result.doneIf(
                            message != null && decide(judge, client, operation, name, message, message.queue));
                }));
    }

    private static Result defer(Judge judge, HttpMessagesClient client, Operation operation) {
        DeferralRule.Deferred message = judge.deferrals().write(operation);
        JsonObject fields = JsonObject.of("queue", message.queue.toString(), "messageId", message.id())
                .put("key", "key" + operation.node())
                .put("body", message.body)
                .mergeIn(
                        operation.name().equals("prepare")
                                ? JsonObject.of("owner", OWNER, "checkAfterMs", 0)
                                : JsonObject.of("afterMs", operation.number("afterMs")));
        if (!client.post(operation.name(), fields).ok()) {
            return Result.doneIf(false);
        }
        judge.permissions().used(operation, "publish:" + message.queue);
        judge.deferrals().stored(message);
        return Result.doneIf(
                !operation.flag("cancelled") || decide(judge, client, operation, "cancel", message, message.queue));
    }

    private static JsonObject outlasting(Dice dice) {
        return dice.flags("madeDue", 70).put("afterMs", OUTLASTS_RUN_MS);
    }

    private static JsonObject named(DeferralRule.Deferred message) {
        return JsonObject.of("queue", message.queue.toString(), "messageId", message.id());
    }

    /** The first message is never due, so no reader may see it. */
    private static Result replace(Judge judge, HttpMessagesClient client, Operation operation) {
        DeferralRule.Deferred first = judge.deferrals().write(operation);
        DeferralRule.Deferred second = judge.deferrals().write(operation);
        JsonObject fields = named(second).put("key", "key" + operation.node()).put("afterMs", OUTLASTS_RUN_MS);
        for (DeferralRule.Deferred each : List.of(first, second)) {
            Reply reply = client.post("replace", fields.put("body", each.body));
            if (!reply.ok()) {
                return Result.doneIf(false);
            }
            judge.deferrals().replaced(each, each.equals(second), reply.json().getString("outcome"));
        }
        judge.permissions().used(operation, "publish:" + second.queue);
        judge.deferrals().stored(second);
        if (operation.flag("madeDue")) {
            judge.deferrals().makingDue(second);
            Reply reply = client.post("makeDue", named(second));
            if (reply.ok()) {
                judge.deferrals()
                        .decided(second, reply.json().getString("outcome").replace("made-due", "too-late"));
            }
        }
        return Result.doneIf(true);
    }

    /** The schedule has at most one occurrence in a run, so that it is judged like a single message. */
    private static Result repeat(Judge judge, HttpMessagesClient client, Operation operation) {
        DeferralRule.Deferred message = judge.deferrals().write(operation);
        JsonObject fields = named(message).put("key", "key" + operation.node()).put("body", message.body);
        if (!client.post("repeat", fields.put("everyMs", OUTLASTS_RUN_MS)).ok()) {
            return Result.doneIf(false);
        }
        judge.permissions().used(operation, "publish:" + message.queue);
        if (operation.flag("paused")) {
            client.post("pauseSchedule", named(message));
            client.post("resumeSchedule", named(message));
        }
        if (!operation.flag("madeDue")) {
            return Result.doneIf(client.post("cancel", named(message)).ok());
        }
        judge.deferrals().makingDue(message);
        return Result.doneIf(client.post("makeDue", named(message)).ok());
    }

    private static boolean decide(
            Judge judge,
            HttpMessagesClient client,
            Operation operation,
            String decision,
            DeferralRule.Deferred message,
            Target queue) {
        judge.deferrals().deciding(message, decision);
        Reply reply = client.post(decision, JsonObject.of("queue", queue.toString(), "messageId", message.id()));
        if (reply.ok()) {
            judge.permissions().used(operation, "publish:" + queue);
            judge.deferrals().decided(message, reply.json().getString("outcome"));
        } else if (reply.status() / 100 == 4 && decision.equals("commit")) {
            judge.deferrals().commitRefused(message);
        }
        return reply.ok();
    }

    private static Result checkBack(Judge judge, HttpMessagesClient client, Operation operation) {
        String group = operation.text("group");
        String verdict = operation.text("verdict");
        Reply reply = client.post("checkPrepared", JsonObject.of("group", group, "owner", OWNER));
        List<JsonObject> overdue = Reply.rows(reply.json(), "messages");
        for (JsonObject each : overdue) {
            DeferralRule.Deferred message = judge.deferrals().checked(operation, each.getString("messageId"));
            Target queue = new Target(group, each.getString("queue").substring(group.length() + 1));
            if (!verdict.isEmpty()) {
                decide(judge, client, operation, verdict, message, queue);
            }
        }
        return Result.doneIf(!overdue.isEmpty());
    }
}
