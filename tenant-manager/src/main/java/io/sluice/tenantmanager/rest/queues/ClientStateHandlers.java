package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.PolicySpec;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Handles the requests that list and delete what clients have left in a queue group: session states and temporary
 * queues. It also purges such a queue. A <em>session state</em> is what the group stores for one client, such as an
 * MQTT session; the routes call it a presence. A <em>temporary queue</em> is one that a client has created; the routes
 * call it a local queue. Both are stored only in the group's data shard, not in the control state.
 */
public record ClientStateHandlers(ControlState state, ChangeResponder changes, DataShards shards) {
    private static final long SHARD_TIMEOUT_MS = 5_000;
    private static final int DEFAULT_LIMIT = 100;

    public void listSessionStates(Request request) {
        list(
                request,
                /* ofSessionStates= */ true,
                request.parameter("clientId", ""),
                request.longParameter("after", 0),
                found -> page(
                        request,
                        "presences",
                        "id",
                        found.total(),
                        found.presences().stream()
                                .map(ClientStateHandlers::view)
                                .toList()));
    }

    public void listQueues(Request request) {
        list(
                request,
                /* ofSessionStates= */ false,
                request.parameter("after", ""),
                /* afterId= */ 0,
                found -> page(
                        request,
                        "queues",
                        "name",
                        found.total(),
                        found.queues().stream().map(ClientStateHandlers::view).toList()));
    }

    private void list(
            Request request,
            boolean ofSessionStates,
            String name,
            long afterId,
            Function<LocalsPage, JsonObject> view) {
        GroupRecord group = request.group(request.tenant(state));
        LocalsPage.Query query = new LocalsPage.Query(
                group.id(), ofSessionStates, name, afterId, request.intParameter("limit", DEFAULT_LIMIT) + 1);
        Future<LocalsPage> found = !state.has(FormatFeature.LOCAL_QUEUES)
                ? Future.succeededFuture(LocalsPage.EMPTY)
                : shards.ask(group.shard(), ShardQuestion.LOCALS, query);
        await(request, group, found.map(view).compose(page -> withPolicies(group, page)))
                .onSuccess(page -> request.answer(200, page));
    }

    private Future<JsonObject> withPolicies(GroupRecord group, JsonObject page) {
        JsonArray rows = page.getJsonArray("queues", new JsonArray());
        List<Long> ids = rows.stream()
                .map(row -> LocalQueueIds.of(group.id(), ((JsonObject) row).getString("name")))
                .toList();
        return PolicyViews.find(state, shards, group, ids).map(policies -> {
            for (int i = 0; i < ids.size(); i++) {
                PolicySpec policy = policies.get(ids.get(i));
                if (policy != null) {
                    rows.getJsonObject(i).put("policy", policy.name());
                }
            }
            return page;
        });
    }

    private static <T> Future<T> await(Request request, GroupRecord group, Future<T> answer) {
        return answer.timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .onFailure(failure -> request.shardFailed(group, failure));
    }

    private static JsonObject page(Request request, String field, String cursor, int total, List<JsonObject> rows) {
        int limit = request.intParameter("limit", DEFAULT_LIMIT);
        return new JsonObject()
                .put(field, new JsonArray(rows.subList(0, Math.min(limit, rows.size()))))
                .put("total", total)
                .put(
                        "next",
                        rows.size() > limit ? String.valueOf(rows.get(limit - 1).getValue(cursor)) : null);
    }

    private static JsonObject view(LocalsPage.SessionStateRow row) {
        JsonObject view = new JsonObject()
                .put("id", row.id())
                .put("clientId", row.clientId())
                .put("key", row.keyName())
                .put("connected", row.connected())
                .put("since", Instant.ofEpochMilli(row.sinceMs()).toString())
                .put("subscriptions", row.subscriptions())
                .put("exclusiveQueues", row.queues())
                .put("will", row.hasWill());
        return row.endMs() == Long.MAX_VALUE
                ? view
                : view.put("expires", Instant.ofEpochMilli(row.endMs()).toString());
    }

    private static JsonObject view(LocalsPage.TemporaryQueueRow row) {
        JsonObject view = new JsonObject()
                .put("name", row.name())
                .put("alias", row.alias())
                .put("form", row.form())
                .put("autoDelete", row.autoDelete())
                .put("idleMs", row.idleMs())
                .put("depth", row.waiting())
                .put("unacked", row.unacked())
                .put("consumers", row.consumers())
                .put("bytes", row.bytes());
        return row.ownerId() == 0 ? view : view.put("exclusiveTo", row.ownerId());
    }

    public void deleteSessionState(Request request) {
        String id = request.path("presence");
        if (!id.matches("[0-9]{1,18}")) {
            throw Declined.invalid("presence", "must be the number that the list shows as id, not a client id");
        }
        drop(
                request,
                "deleted",
                (tenant, group) -> changes.inShards().endSessionState(tenant, group, Long.parseLong(id)));
    }

    public void deleteQueue(Request request) {
        drop(
                request,
                "deleted",
                (tenant, group) -> changes.inShards().deleteTemporary(tenant, group, request.path("queue")));
    }

    public void purgeQueue(Request request) {
        drop(
                request,
                "purged",
                (tenant, group) -> changes.inShards().purgeTemporary(tenant, group, request.path("queue")));
    }

    private void drop(Request request, String field, BiFunction<TenantRecord, GroupRecord, ChangeOrder> order) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = request.group(tenant);
        changes.run(request, order.apply(tenant, group), JsonObject.of(field, true));
    }
}
