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
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routes for tenants, their keys, and the cluster. Those that lock a tenant out are drawn in {@link Scenes}. */
final class TenantRouteRows {
    private static final Function<Dice, JsonObject> NONE = dice -> new JsonObject();

    private TenantRouteRows() {}

    static List<Row> rows() {
        return Stream.of(tenants(), keys(), cluster()).flatMap(List::stream).toList();
    }

    private static Row operators(String id, int weight, Function<Dice, JsonObject> arguments) {
        return RouteCall.row(id, weight, 85, arguments, RouteCall::perform);
    }

    private static Row anyones(String id, int weight, Function<Dice, JsonObject> arguments) {
        return RouteCall.row(id, weight, 35, arguments, RouteCall::perform);
    }

    private static List<Row> tenants() {
        return List.of(
                operators(
                        "putTenant",
                        4,
                        dice -> request(dice.flags("force", 40, "keepMessages", 30), Definitions.tenant(dice))),
                operators("patchTenant", 7, dice -> request(dice.flags("dryRun", 5), Definitions.limits(dice))),
                anyones(
                        "putDefinition",
                        5,
                        dice -> request(dice.flags("force", 40, "keepMessages", 30), Definitions.tenant(dice))),
                operators("putProtection", 1, dice -> body("protected", dice.percent(40))),
                anyones("patchLimitRules", 2, TenantRouteRows::limitRule),
                operators("deleteTenant", 0, dice -> request(dice.flags("keepMessages", 10), null)),
                operators("undeleteTenant", 1, dice -> request(dice.flags("holdExpiry", 20), null)),
                operators("purgeTenant", 1, dice -> request(dice.flags("keepMessages", 10), null)),
                new Row(
                        "exportTenant",
                        0,
                        Judge.Effect.CLIENTS,
                        dice -> JsonObject.of("key", Operation.OPERATOR),
                        TenantRouteRows::export),
                RouteCall.row("importTenant", 1, 85, NONE, TenantRouteRows::importArchive),
                operators("suspendTenant", 0, NONE),
                operators("resumeTenant", 1, dice -> request(dice.flags("holdExpiry", 20), null)),
                operators("holdExpiry", 1, NONE),
                operators("releaseExpiry", 2, NONE),
                operators("putPlacement", 1, dice -> body("role", dice.any("dedicated", "general"))),
                operators(
                        "putPlan",
                        1,
                        dice -> path("plan", "mixed").mergeIn(request(new JsonObject(), Definitions.limits(dice)))));
    }

    private static JsonObject limitRule(Dice dice) {
        JsonObject rule =
                JsonObject.of("scope", "queue:" + dice.target(), "limit", "publish.messagesPerSecond", "value", 200);
        return body("limitRules", List.of(rule));
    }

    private static Result export(Stage stage, Operation operation) {
        Reply reply = stage.nodes.call(
                operation.node(), stage.authorization(operation), "GET", RouteCall.address(stage, operation), null);
        if (reply.ok()) {
            stage.archives.put(operation.tenant(), reply.body());
        }
        return Result.doneIf(reply.ok());
    }

    private static Result importArchive(Stage stage, Operation operation) {
        byte[] archive = stage.archives.getOrDefault(operation.tenant(), new byte[0]);
        Map<String, String> head =
                Map.of("Authorization", stage.authorization(operation), "Content-Type", "application/octet-stream");
        Reply reply = stage.nodes.send(operation.node(), "POST", RouteCall.address(stage, operation), head, archive);
        return RouteCall.judged(stage, operation, reply);
    }

    private static List<Row> keys() {
        Function<Dice, JsonObject> key = dice -> path("key", dice.of(Dice.RANDOM_KEYS));
        return List.of(
                anyones(
                        "makeKey",
                        3,
                        dice -> request(
                                new JsonObject(), Definitions.key(dice.of(Dice.RANDOM_KEYS), dice.permissions()))),
                anyones(
                        "makeDeviceKeys",
                        1,
                        dice -> body("names", List.of("device" + dice.below(3)), "permissions", dice.permissions())),
                anyones("revokeKey", 2, dice -> key.apply(dice).mergeIn(request(dice.flags("keep", 70), null), true)),
                anyones(
                        "undeleteKey",
                        2,
                        dice -> key.apply(dice).mergeIn(request(dice.flags("replace", 50), null), true)),
                anyones(
                        "rotateKey",
                        3,
                        dice -> path("key", dice.any("k1", "k2", Dice.FULL_KEY))
                                .mergeIn(body("oldValidMs", dice.any(0, 60_000)))),
                anyones("endSecret", 2, dice -> key.apply(dice).mergeIn(path("secret", "old"), true)),
                RouteCall.row(
                        "closeConnection",
                        4,
                        35,
                        dice -> JsonObject.of("pick", dice.below(8)),
                        picking("connection", "/connections", "connections")),
                anyones("putLogins", 1, dice -> body("rules", List.of())),
                anyones("revokeLogin", 1, dice -> body("claim", "sub=somebody")));
    }

    private static List<Row> cluster() {
        return List.of(
                operators("addShard", 1, dice -> body("shard", Nodes.SHARD_COUNT)),
                operators("rebalance", 1, dice -> request(dice.flags("splitTenants", 50), null)),
                operators("stopRebalance", 1, NONE),
                operators(
                        "setShardRole",
                        1,
                        dice -> body("shard", 1 + dice.below(2), "role", dice.any("general", "keep", "spare"))),
                operators("beginBackup", 1, dice -> path("id", Cleanup.BACKUP)),
                operators("cancelBackup", 1, dice -> path("id", Cleanup.BACKUP)),
                operators(
                        "finishBackup", 1, dice -> path("id", Cleanup.BACKUP).mergeIn(body("takenMs", 1, "bytes", 1))),
                operators("revokeCertificate", 1, dice -> body("fingerprint", "%064x".formatted(dice.below(4)))),
                operators("raiseVersion", 1, NONE),
                operators("makeOperator", 1, dice -> body("name", "ann", "role", dice.any("admin", "viewer"))),
                operators("rotateOperator", 1, dice -> path("operator", "ann").mergeIn(body("oldValidMs", 0))),
                operators("revokeOperator", 1, dice -> path("operator", "ann")),
                operators("putEncryption", 2, dice -> body("enabled", dice.percent(60))),
                operators("putIdentity", 1, dice -> body("origins", List.of())));
    }
}
