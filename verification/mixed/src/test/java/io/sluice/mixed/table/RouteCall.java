package io.sluice.mixed.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.judge.PermissionRule;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Routes;
import io.sluice.mixed.run.Target;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Performs the route of {@code openapi.yaml} that has the operation's name. The arguments {@code query} and
 * {@code body} are sent as they are. A parameter of the path comes from {@code path}, or from the common arguments.
 */
final class RouteCall {
    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");

    private RouteCall() {}

    /** A row for a route. Routes of the operator get its token more often than others do. */
    static Row row(
            String id, int weight, int operatorPercent, Function<Dice, JsonObject> arguments, Row.Action action) {
        return new Row(
                id,
                weight,
                Judge.Effect.CHANGE,
                dice -> {
                    JsonObject drawn = arguments.apply(dice);
                    return dice.percent(operatorPercent) ? drawn.put("key", Operation.OPERATOR) : drawn;
                },
                action);
    }

    static JsonObject request(JsonObject query, @Nullable JsonObject body) {
        JsonObject request = query.isEmpty() ? new JsonObject() : JsonObject.of("query", query);
        return body == null ? request : request.put("body", body);
    }

    static JsonObject body(Object... namesAndValues) {
        JsonObject body = new JsonObject();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            body.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return JsonObject.of("body", body);
    }

    static JsonObject path(String parameter, Object value) {
        return JsonObject.of("path", JsonObject.of(parameter, value));
    }

    /** For a route whose path has the id of one row of a list below the tenant, such as a connection. */
    static Row.Action picking(String parameter, String listPath, String list) {
        return (stage, operation) -> {
            String path = stage.tenant(operation).path() + fill(listPath, stage, operation);
            List<JsonObject> rows = Reply.rows(stage.nodes.read(operation.node(), path), list);
            Object id = rows.isEmpty()
                    ? 1
                    : rows.get(operation.number("pick") % rows.size()).getValue("id");
            return perform(stage, operation.with("path", JsonObject.of(parameter, id)));
        };
    }

    static Result perform(Stage stage, Operation operation) {
        Routes.Route route = stage.routes.get(operation.name());
        Reply reply = stage.nodes.call(
                operation.node(),
                stage.authorization(operation),
                route.method(),
                address(stage, operation),
                operation.arguments().getJsonObject("body"));
        return judged(stage, operation, reply);
    }

    static String address(Stage stage, Operation operation) {
        String query = operation.object("query").stream()
                .map(parameter -> parameter.getKey() + "=" + parameter.getValue())
                .collect(Collectors.joining("&"));
        return fill(stage.routes.get(operation.name()).path(), stage, operation) + (query.isEmpty() ? "" : "?" + query);
    }

    private static String fill(String template, Stage stage, Operation operation) {
        return PARAMETER.matcher(template).replaceAll(found -> {
            String name = found.group(1);
            Object common = switch (name) {
                case "tenant" -> stage.tenant(operation).name();
                case "owner", "reader" -> stage.otherTenant(operation).name();
                default -> operation.text(name);
            };
            return URLEncoder.encode(
                    operation.object("path").getValue(name, common).toString(), UTF_8);
        });
    }

    static Result judged(Stage stage, Operation operation, Reply reply) {
        Result result = reply.result();
        if (reply.ok()) {
            checkPermission(stage, operation, result.answer());
            stage.tenant(operation).learn(result.answer());
        }
        if (reply.status() == 202
                && !Eventually.holdsWithin(
                        Nodes.PATIENCE,
                        () -> stage.nodes.read(operation.node(), "/v1/pending").getInteger("count") == 0)) {
            return Result.of(Result.Outcome.UNKNOWN);
        }
        if (result.done() && !operation.object("query").containsKey("dryRun")) {
            noteWays(stage.judge(operation).permissions(), operation);
        }
        return result;
    }

    private static void checkPermission(Stage stage, Operation operation, JsonObject answer) {
        Routes.Route route = stage.routes.get(operation.name());
        PermissionRule rule = stage.judge(operation).permissions();
        Target subject = route.path().contains("{queue}")
                ? operation.target()
                : operation.target().sibling("*");
        switch (route.permission()) {
            case "tenant" -> rule.usedAnyKey(operation);
            case "keys" -> rule.used(operation, "manage:keys");
            case "manage", "consume" -> rule.used(operation, route.permission() + ":" + subject);
            default -> rule.used(operation, "the operator's token");
        }
        if (answer.getValue("key") instanceof String) {
            // Whoever sees a key's secret has its permissions.
            answer.getJsonArray("permissions", new JsonArray())
                    .forEach(permission -> rule.used(operation, (String) permission));
            rule.learn(JsonObject.of("keys", JsonArray.of(answer)));
        }
    }

    /** Tells the judge from where to where the request leads messages. */
    private static void noteWays(PermissionRule rule, Operation operation) {
        Target queue = operation.target();
        JsonObject body = operation.object("body");
        Reply.rows(body, "groups")
                .forEach(group -> noteWays(
                        rule, operation.with("group", group.getString("name")).with("body", group)));
        Reply.rows(body, "queues")
                .forEach(options -> noteWays(
                        rule, operation.with("queue", options.getString("name")).with("body", options)));
        String renamed = operation.object("query").getString("as");
        if (operation.name().equals("undeleteGroup") && renamed != null) {
            Dice.QUEUES.forEach(name -> rule.leads(operation, queue.sibling(name), new Target(renamed, name)));
        } else if (operation.name().equals("bind")) {
            rule.leads(operation, queue.sibling("x"), queue);
        } else {
            Stream.of(renamed, body.getString("to"), body.getString("deadLetterQueue"))
                    .filter(Objects::nonNull)
                    .forEach(to -> rule.leads(operation, queue, queue.sibling(to)));
        }
    }
}
