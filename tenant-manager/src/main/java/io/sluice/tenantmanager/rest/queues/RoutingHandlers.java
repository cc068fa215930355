package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.ExchangeRates;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.rabbit.ManagementSettings;
import io.sluice.tenantmanager.rest.request.AssumptionBodies;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.RoutingBodies;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.change.ChangeRequests;
import io.sluice.tenantmanager.service.change.RoutingChanges;
import io.sluice.tenantmanager.service.change.RoutingViews;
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
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Handles the requests that list and change exchanges, bindings and policies. Their names may contain any character, so
 * they are sent in bodies, not in paths.
 */
public final class RoutingHandlers {
    private static final int DEFAULT_LIMIT = 100;

    private final ControlState state;
    private final ChangeResponder changes;
    private final DataShards shards;
    private final ManagementSettings settings;

    public RoutingHandlers(
            ControlState state, ChangeResponder changes, DataShards shards, ManagementSettings settings) {
        this.state = state;
        this.changes = changes;
        this.shards = shards;
        this.settings = settings;
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("listExchanges", request -> list(request, "exchanges"));
        handlers.put("listBindings", request -> list(request, "bindings"));
        handlers.put("listPolicies", request -> list(request, "policies"));
        add(handlers, "putPolicy", body -> new RoutingChange.PutPolicy(RoutingBodies.policy(body)));
        add(handlers, "deletePolicy", body -> new RoutingChange.DeletePolicy(body.getString("name")));
        add(handlers, "declareExchange", body -> new RoutingChange.DeclareExchange(RoutingBodies.exchange(body)));
        add(
                handlers,
                "deleteExchange",
                body -> new RoutingChange.DeleteExchange(body.getString("name"), body.getBoolean("ifUnused", false)));
        add(handlers, "bind", body -> new RoutingChange.Bind(RoutingBodies.binding(body)));
        add(handlers, "unbind", body -> new RoutingChange.Unbind(RoutingBodies.binding(body)));
    }

    private void add(
            Map<String, Consumer<Request>> handlers, String operation, Function<JsonObject, RoutingChange> read) {
        handlers.put(operation, request -> change(request, read.apply(request.body())));
    }

    private Future<RoutingPage> page(GroupRecord group, String kind, long afterId, int max) {
        boolean ofPolicies = kind.equals("policies");
        if (!state.has(ofPolicies ? FormatFeature.POLICIES : FormatFeature.BROKER_PROTOCOLS)) {
            return Future.succeededFuture(new RoutingPage(List.of()));
        }
        return ofPolicies
                ? shards.ask(
                        group.shard(), ShardQuestion.POLICIES, new PolicyQuery(group.id(), afterId, max, List.of()))
                : shards.ask(
                        group.shard(),
                        ShardQuestion.ROUTING,
                        new RoutingPage.Wanted(group.id(), kind.equals("bindings"), afterId, max));
    }

    /** Returns the JSON of the items. A delayed exchange also gets the number of its delayed messages. */
    private Future<List<JsonObject>> views(GroupRecord group, List<RoutingPage.Item> items) {
        List<JsonObject> views =
                items.stream().map(item -> RoutingViews.of(item.decoded())).toList();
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
        GroupRecord group = request.group(request.tenant(state));
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        Future<JsonObject> listed = page(group, kind, request.longParameter("after", 0), limit + 1)
                .map(RoutingPage::items)
                .compose(items -> {
                    Long next = items.size() > limit ? items.get(limit - 1).id() : null;
                    return views(group, items.subList(0, Math.min(limit, items.size())))
                            .map(views ->
                                    JsonObject.of(kind, new JsonArray(views)).put("next", next))
                            .compose(page -> kind.equals("exchanges") && request.isTrue("rates")
                                    ? withRates(group, page)
                                    : Future.succeededFuture(page));
                });
        await(listed, request, group).onSuccess(body -> request.answer(200, () -> body));
    }

    /** Adds the rates of the page's exchanges and of the built-in ones, if the format version supports that query. */
    private Future<JsonObject> withRates(GroupRecord group, JsonObject page) {
        if (!state.has(FormatFeature.QUEUE_INSIGHTS)) {
            return Future.succeededFuture(page);
        }
        List<String> names = Stream.concat(
                        page.getJsonArray("exchanges").stream().map(view -> ((JsonObject) view).getString("name")),
                        ExchangeSpec.BUILT_IN.stream().map(ExchangeSpec::name))
                .toList();
        return shards.ask(group.shard(), ShardQuestion.EXCHANGE_RATES, new ExchangeRates.Query(group.id(), names))
                .map(rates -> page.put("rates", Views.array(rates.rows(), RoutingHandlers::rates)));
    }

    private static JsonObject rates(ExchangeRates.Row row) {
        double seconds = row.spanMs() / 1_000.0;
        return new JsonObject()
                .put("exchange", row.exchange())
                .put("inPerSecond", Views.rounded(row.in() / seconds))
                .put("routedPerSecond", Views.rounded(row.routed() / seconds))
                .put("unroutablePerSecond", Views.rounded(row.unroutable() / seconds));
    }

    private static <T> Future<T> await(Future<T> answer, Request request, GroupRecord group) {
        return answer.timeout(ChangeRequests.CONFIRM_WAIT_MS, TimeUnit.MILLISECONDS)
                .onFailure(failure -> request.shardFailed(group, failure));
    }

    private void change(Request request, RoutingChange change) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = request.group(tenant);
        if (change instanceof RoutingChange.PutPolicy put) {
            settings.checkPolicy(request, tenant.name(), group, put.policy());
        }
        changes.run(
                request,
                changes.inShards().routing().of(tenant, group, change, AssumptionBodies.read(request, state, tenant)),
                JsonObject.of("group", group.name(), "done", RoutingChanges.action(change)));
    }
}
