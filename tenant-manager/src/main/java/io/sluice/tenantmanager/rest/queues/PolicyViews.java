package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Policies as the admin API shows them. */
final class PolicyViews {
    private PolicyViews() {}

    /** By queue id. Nodes of an older format are not asked. */
    static Future<Map<Long, PolicySpec>> find(
            ControlState state, DataShards shards, GroupRecord group, List<Long> queueIds) {
        return state.has(FormatFeature.POLICIES) && !queueIds.isEmpty()
                ? shards.policiesOf(group.shard(), group.id(), queueIds)
                : Future.succeededFuture(Map.of());
    }

    /** A queue with its figures, its values in force, its policy, and the options that this changes. */
    static JsonObject queue(QueueRecord queue, Report stats, @Nullable PolicySpec policy) {
        return withPolicy(queue, policy, merged -> Views.withInForce(Views.queue(queue, stats), merged, stats));
    }

    /** @param viewer gets the options that hold under the policy */
    static JsonObject withPolicy(
            QueueRecord queue, @Nullable PolicySpec policy, Function<QueueOptions, JsonObject> viewer) {
        QueueOptions own = queue.options();
        QueueOptions merged = policy == null ? own : policy.over(own);
        JsonObject view = viewer.apply(merged);
        if (policy == null) {
            return view;
        }
        JsonObject changed = new JsonObject();
        QueueOption.ALL.stream()
                .filter(option -> !merged.get(option).equals(own.get(option)))
                .forEach(option -> changed.put(option.label(), merged.json(option)));
        return view.put("policy", policy.name()).put("policyOptions", changed);
    }
}
