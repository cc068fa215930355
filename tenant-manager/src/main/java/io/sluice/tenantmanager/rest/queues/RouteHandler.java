package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Message;
import io.sluice.protocol.MessageWriter;
import io.sluice.queuegroups.api.RouteProbe;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Handles the request that tests an exchange's routing: it responds with the queues that a message with the given
 * routing key and headers would reach. It publishes nothing.
 */
public record RouteHandler(ControlState state, AdmissionControl admission, DataShards shards) {
    private static final long SHARD_TIMEOUT_MS = 5_000;
    private static final int VISITS_PER_OPERATION = 20;

    public void route(Request request) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = request.group(tenant);
        JsonObject body = request.body();
        Map<String, String> headers = new LinkedHashMap<>();
        body.getJsonObject("headers", new JsonObject())
                .forEach(each -> headers.put(each.getKey(), String.valueOf(each.getValue())));
        Message message = Message.of("").withKey(body.getString("key", "")).withHeaders(headers);
        String invalid = state.has(FormatFeature.ROUTE_PROBES)
                ? MessageWriter.problem(message)
                : "this needs format version " + FormatFeature.ROUTE_PROBES.since() + ": " + FormatVersion.REMEDY;
        if (invalid != null) {
            request.refuse(Problem.invalid("", invalid));
            return;
        }
        shards.ask(
                        group.shard(),
                        ShardQuestion.ROUTE,
                        new RouteProbe(group.id(), body.getString("exchange"), MessageWriter.toBuffer(message)))
                .timeout(SHARD_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .onFailure(failure -> request.shardFailed(group, failure))
                .onSuccess(found -> {
                    if (!request.caller().isOperator()) {
                        admission.gate(tenant.id()).chargeOperations(1 + found.visitCount() / VISITS_PER_OPERATION);
                    }
                    request.answer(200, () -> view(found));
                });
    }

    private static JsonObject view(RouteProbe.Result found) {
        JsonObject view =
                JsonObject.of("queues", found.queues().stream().sorted().toList(), "delayedBy", found.delayedBy());
        return found.refusal().isEmpty() ? view : view.put("refusal", found.refusal());
    }
}
