package io.sluice.tenantmanager.rest.queues;

import io.sluice.config.ShardNumbers;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangeRoutingCommand;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ChangeRequests;
import io.sluice.tenantmanager.service.PartitionPolicies;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Exchanges, bindings and policies. Their names may hold any character, so they travel in bodies, not in paths. */
public final class RoutingHandlers {
    private static final int DEFAULT_LIMIT = 100;

    private final ControlState state;
    private final ChangeResponder changes;
    private final DataShards shards;

    public RoutingHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
        this.state = state;
        this.changes = changes;
        this.shards = shards;
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("listExchanges", request -> list(request, "exchanges"));
        handlers.put("listBindings", request -> list(request, "bindings"));
        handlers.put("listPolicies", request -> list(request, "policies"));
        handlers.put(
                "putPolicy",
                request ->
                        change(request, "put policy", new RoutingChange.PutPolicy(PolicyViews.read(request.body()))));
        handlers.put(
                "deletePolicy",
                request -> change(
                        request,
                        "delete policy",
                        new RoutingChange.DeletePolicy(request.body().getString("name"))));
        handlers.put(
                "declareExchange",
                request -> change(
                        request, "declare exchange", new RoutingChange.DeclareExchange(exchange(request.body()))));
        handlers.put(
                "deleteExchange",
                request -> change(
                        request,
                        "delete exchange",
                        new RoutingChange.DeleteExchange(
                                request.body().getString("name"), request.body().getBoolean("ifUnused", false))));
        handlers.put("bind", request -> change(request, "bind", new RoutingChange.Bind(binding(request.body()))));
        handlers.put("unbind", request -> change(request, "unbind", new RoutingChange.Unbind(binding(request.body()))));
    }

    private Future<RoutingPage> page(GroupRecord group, String kind, long afterId, int most) {
        boolean ofPolicies = kind.equals("policies");
        if (!state.has(ofPolicies ? FormatFeature.POLICIES : FormatFeature.BROKER_PROTOCOLS)) {
            return Future.succeededFuture(new RoutingPage(List.of()));
        }
        return ofPolicies
                ? shards.policies(group.shard(), new PolicyQuery(group.id(), afterId, most, List.of()))
                : shards.routing(
                        group.shard(), new RoutingPage.Wanted(group.id(), kind.equals("bindings"), afterId, most));
    }

    /** The views of the items. A delayed exchange tells how many messages it holds. */
    private Future<List<JsonObject>> views(GroupRecord group, List<RoutingPage.Item> items) {
        List<JsonObject> views =
                items.stream().map(item -> view(item.decoded())).toList();
        Map<Long, JsonObject> delaying = new TreeMap<>();
        for (JsonObject view : views) {
            if (ExchangeType.X_DELAYED_MESSAGE.label().equals(view.getString("type"))) {
                delaying.put(LocalQueueIds.of(group.id(), DelayHeader.queueOf(view.getString("name"))), view);
            }
        }
        if (delaying.isEmpty()) {
            return Future.succeededFuture(views);
        }
        List<QueueId> queues = delaying.keySet().stream()
                .map(id -> new QueueId(group.id(), id))
                .toList();
        return shards.stats(group.shard(), queues).map(reports -> {
            reports.forEach((id, report) -> Objects.requireNonNull(delaying.get(id))
                    .put("delayed", report.details().stats().delayed()));
            return views;
        });
    }

    private void list(Request request, String kind) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = tenant == null ? null : QueuePath.group(tenant, request);
        if (group == null) {
            return;
        }
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        Future<JsonObject> listed = page(group, kind, request.longParameter("after", 0), limit + 1)
                .map(RoutingPage::items)
                .compose(items -> {
                    Long next = items.size() > limit ? items.get(limit - 1).id() : null;
                    return views(group, items.subList(0, Math.min(limit, items.size())))
                            .map(views ->
                                    JsonObject.of(kind, new JsonArray(views)).put("next", next));
                });
        await(listed, request, group).onSuccess(body -> request.answer(200, () -> body));
    }

    private static <T> Future<T> await(Future<T> answer, Request request, GroupRecord group) {
        return answer.timeout(ChangeRequests.CONFIRM_WAIT_MS, TimeUnit.MILLISECONDS)
                .onFailure(
                        failure -> request.refuse(Problem.of(request.requester().unanswered(group, failure))));
    }

    private void change(Request request, String action, RoutingChange change) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = tenant == null ? null : QueuePath.group(tenant, request);
        if (tenant == null || group == null) {
            return;
        }
        Problem problem = problem(request, group, change);
        if (problem != null) {
            request.refuse(problem);
            return;
        }
        changes.checked(
                request,
                changes.consequences().ofRouting(group, change, request.requester()),
                told -> send(
                        request,
                        tenant,
                        group,
                        change,
                        action,
                        told.apply(JsonObject.of("group", group.name(), "done", action))));
    }

    private void send(
            Request request,
            TenantRecord tenant,
            GroupRecord group,
            RoutingChange change,
            String action,
            JsonObject answer) {
        await(
                        shards.tell(group.shard(), new ChangeRoutingCommand(change).forGroup(tenant.id(), group.id())),
                        request,
                        group)
                .onSuccess(failed -> {
                    if (failed.isPresent()) {
                        request.refuse(problem(failed.get()));
                        return;
                    }
                    JsonObject details = request.body().copy();
                    details.remove("arguments");
                    changes.note(request, action, tenant.name() + ":" + group.name(), details.encode());
                    request.answer(200, answer);
                });
    }

    private @Nullable Problem problem(Request request, GroupRecord group, RoutingChange change) {
        Principal key = request.caller().tenant();
        String denied = key == null ? null : RoutingAccess.denied(key, request.path("group"), change);
        String invalid = invalid(state, group, change);
        if (denied != null) {
            return Problem.forbidden(denied);
        }
        if (invalid == null && change instanceof RoutingChange.PutPolicy put) {
            invalid = RejectingQueues.problem(group, put.policy());
        }
        return invalid == null ? null : Problem.invalid("", invalid);
    }

    /** Why the change must not be sent to the group's shard, for people, or null. */
    public static @Nullable String invalid(ControlState state, GroupRecord group, RoutingChange change) {
        if (!state.has(change.feature())) {
            return "this change needs format version " + change.feature().since() + ": finish the upgrade of all nodes";
        }
        if (change instanceof RoutingChange.PutPolicy && ShardNumbers.isMemoryShard(group.shard())) {
            return "group '" + group.name()
                    + "' is in memory, and would lose its policies: set the options of its queues";
        }
        String problem = change.problem();
        return problem == null && change instanceof RoutingChange.PutPolicy put
                ? PartitionPolicies.problem(group, put.policy())
                : problem;
    }

    /** The answer to a change that the shard has refused. */
    public static Problem problem(ShardEvent.Failed failed) {
        ControlResult.Reason reason = switch (failed.code()) {
            case NOT_FOUND -> ControlResult.Reason.NOT_FOUND;
            case CONFLICT -> ControlResult.Reason.CONFLICT;
            case QUOTA_EXCEEDED -> ControlResult.Reason.QUOTA_EXCEEDED;
            default -> ControlResult.Reason.INVALID;
        };
        return Problem.of(new ControlResult.Refused(reason, "", failed.message()));
    }

    private static ExchangeSpec exchange(JsonObject body) {
        return new ExchangeSpec(
                body.getString("name"),
                Objects.requireNonNull(ExchangeType.find(body.getString("type"))),
                body.getBoolean("durable", true),
                body.getBoolean("autoDelete", false),
                body.getBoolean("internal", false),
                body.getString("alternate", ""),
                arguments(body));
    }

    private static Map<String, String> arguments(JsonObject body) {
        Map<String, String> arguments = new TreeMap<>();
        body.getJsonObject("arguments", new JsonObject())
                .forEach(each -> arguments.put(each.getKey(), String.valueOf(each.getValue())));
        return arguments;
    }

    private static BindingSpec binding(JsonObject body) {
        return new BindingSpec(
                body.getString("source"),
                body.getString("destination"),
                body.getBoolean("toExchange", false),
                body.getString("key", ""),
                arguments(body));
    }

    private static JsonObject view(RoutingChange listed) {
        if (listed instanceof RoutingChange.PutPolicy put) {
            return PolicyViews.view(put.policy());
        }
        if (listed instanceof RoutingChange.Bind bind) {
            BindingSpec spec = bind.binding();
            return new JsonObject()
                    .put("source", spec.source())
                    .put("destination", spec.destination())
                    .put("toExchange", spec.toExchange())
                    .put("key", spec.key())
                    .put("arguments", new JsonObject(new TreeMap<String, Object>(spec.arguments())));
        }
        ExchangeSpec spec = ((RoutingChange.DeclareExchange) listed).exchange();
        JsonObject view = new JsonObject()
                .put("name", spec.name())
                .put("type", spec.type().label())
                .put("durable", spec.durable())
                .put("autoDelete", spec.autoDelete())
                .put("internal", spec.internal())
                .put("alternate", spec.alternate());
        return spec.arguments().isEmpty()
                ? view
                : view.put("arguments", new JsonObject(new TreeMap<String, Object>(spec.arguments())));
    }
}
