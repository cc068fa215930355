package io.sluice.tenantmanager.rest.rabbit;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.RoutingChange;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.PerformOptions;
import io.sluice.tenantmanager.service.inspect.GroupPolicies;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * Serves the policy routes of RabbitMQ's management API, which Sluice imitates; a vhost is one of the tenant's queue
 * groups. Changes are checked and audited like those of Sluice's own admin API.
 */
record ManagedPolicies(DataShards shards, ChangeResponder changes, ManagementSettings settings) {

    Future<?> list(ManagementCall call) {
        return all(call)
                .compose(policies -> call.request()
                        .offLoop(() -> policies.stream()
                                .map(policy -> view(call, policy))
                                .toList()))
                .compose(call::answer);
    }

    Future<?> get(ManagementCall call) {
        return find(call).compose(found -> call.answer(view(call, found.orElseThrow(() -> call.missing("policy")))));
    }

    Future<?> put(ManagementCall call) {
        PolicySpec policy = read(call);
        settings.checkPolicyFields(call);
        settings.checkPolicy(call.request(), call.tenant().name(), call.group(), policy);
        RoutingChange change = new RoutingChange.PutPolicy(policy);
        return find(call).compose(earlier -> change(call, change, earlier.isPresent() ? 204 : 201));
    }

    Future<?> delete(ManagementCall call) {
        return find(call)
                .compose(found -> found.isEmpty()
                        ? Future.failedFuture(call.missing("policy"))
                        : change(call, new RoutingChange.DeletePolicy(call.name()), 204));
    }

    private Future<Void> change(ManagementCall call, RoutingChange change, int status) {
        ChangeOrder order = changes.inShards().routing().of(call.tenant(), call.group(), change);
        return changes.perform(call.request(), order, PerformOptions.UNREPORTED)
                .compose(outcome -> outcome.result() instanceof ControlResult.Refused refused
                        ? Future.failedFuture(new Declined(Problem.of(refused)))
                        : call.request().answer(status, Buffer.buffer()));
    }

    private Future<Optional<PolicySpec>> find(ManagementCall call) {
        return all(call)
                .map(policies -> policies.stream()
                        .filter(policy -> policy.name().equals(call.name()))
                        .findFirst());
    }

    private Future<List<PolicySpec>> all(ManagementCall call) {
        GroupRecord group = call.group();
        return call.state().has(FormatFeature.POLICIES)
                ? call.await(group, GroupPolicies.all(shards, group))
                : Future.succeededFuture(List.of());
    }

    private static PolicySpec read(ManagementCall call) {
        Buffer bytes = call.request().ctx().body().buffer();
        if (bytes != null
                && bytes.length() > 0
                && Json.decodeValue(bytes) instanceof JsonObject body
                && body.getValue("pattern") instanceof String pattern
                && body.getValue("definition") instanceof JsonObject definition
                && body.getValue("apply-to", "all") instanceof String applyTo
                && body.getValue("priority", 0) instanceof Integer priority) {
            return PolicySpec.of(call.name(), pattern, applyTo, priority, definition.getMap());
        }
        throw new Declined(Problem.invalid(
                "",
                "a policy is an object with the string 'pattern' and the object 'definition';"
                        + " it may have the string 'apply-to' and the whole number 'priority'"));
    }

    private static JsonObject view(ManagementCall call, PolicySpec policy) {
        return new JsonObject()
                .put("vhost", call.request().path("vhost"))
                .put("name", policy.name())
                .put("pattern", policy.pattern())
                .put("apply-to", policy.applyTo())
                .put("priority", policy.priority())
                .put("definition", policy.definitionJson());
    }
}
