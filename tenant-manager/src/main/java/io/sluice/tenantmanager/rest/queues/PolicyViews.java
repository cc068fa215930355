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

/**
 * Looks up the policies that apply to queues, and adds them to the queues' JSON in the admin API. As in RabbitMQ, a
 * <em>policy</em> sets options for the queues whose names match its pattern. Policies are stored in the group's data
 * shard.
 */
final class PolicyViews {
    private PolicyViews() {}

    /** Returns the policies by queue id. The map is empty if the cluster's format version has no policies. */
    static Future<Map<Long, PolicySpec>> find(
            ControlState state, DataShards shards, GroupRecord group, List<Long> queueIds) {
        return state.has(FormatFeature.POLICIES) && !queueIds.isEmpty()
                ? shards.policiesOf(group.shard(), group.id(), queueIds)
                : Future.succeededFuture(Map.of());
    }

    /**
     * Returns a queue's JSON with its statistics, its effective values, its policy, and the options that the policy
     * changes.
     */
    static JsonObject queue(QueueRecord queue, Report stats, @Nullable PolicySpec policy) {
        return withPolicy(queue, policy, merged -> Views.withInForce(Views.queue(queue, stats), merged, stats));
    }

    /**
     * Adds the policy's name and the options that it changes to a view.
     *
     * @param viewer creates the view from the options that are effective under the policy
     */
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
