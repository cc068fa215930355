package io.sluice.tenantmanager.rest.rabbit;

import static io.sluice.metrics.SettingTable.RABBITMQ_MANAGEMENT;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.IgnoredSettings;
import io.sluice.metrics.SettingScope;
import io.sluice.protocol.NamePattern;
import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.rest.request.PendingReports;
import io.sluice.tenantmanager.rest.request.Request;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports the settings without effect in requests of RabbitMQ's management API, and in policies from any route. Call
 * its methods off the event loop.
 */
public record ManagementSettings(IgnoredSettings reports) {
    private static final SettingScope KEY = RABBITMQ_MANAGEMENT.scope("policy key");
    private static final SettingScope WITHOUT_TARGETS = RABBITMQ_MANAGEMENT.scope("key of a policy without targets");
    private static final SettingScope FIELD = RABBITMQ_MANAGEMENT.scope("policy field");
    private static final SettingScope PARAMETER = RABBITMQ_MANAGEMENT.scope("query parameter");

    /** Limits the search for a queue that a policy matches. A step is one state of a pattern at one character. */
    private static final long MAX_SEARCH_STEPS = 5_000_000;

    /** Limits the work for a request with many unknown names. */
    private static final int MAX_NAMES = 32;

    /** @param queue as {@code group/name}, or empty */
    private record Finding(IgnoredSetting setting, String queue) {}

    /** Checks a policy's keys. The response gets warnings, and the tenant gets reports once the policy is stored. */
    public void checkPolicy(Request request, String tenant, GroupRecord group, PolicySpec policy) {
        if (policy.problem() != null) {
            return;
        }
        Set<PolicyTarget> targets = policy.targets();
        boolean coversQueues = targets.stream().anyMatch(target -> target != PolicyTarget.EXCHANGE);
        List<Finding> findings = new ArrayList<>();
        for (String key : policy.definition().keySet()) {
            boolean applies = key.equals(PolicyKey.ALTERNATE_EXCHANGE.label())
                    ? targets.contains(PolicyTarget.EXCHANGE)
                    : coversQueues;
            add(findings, (applies || WITHOUT_TARGETS.treatment(key) == null ? KEY : WITHOUT_TARGETS).ignored(key), "");
        }
        String lasting = policy.idleMs() > 0 ? findDefinedQueue(group, policy, targets) : null;
        if (lasting != null) {
            add(findings, KEY.ignored("expires for an existing queue"), group.name() + "/" + lasting);
        }
        Set<PolicyTarget> excluded = new PolicySpec(
                        policy.name(), policy.pattern(), policy.applyTo(), /* priority= */ 0, Map.of())
                .targets();
        excluded.removeAll(targets);
        String skipped = coversQueues && !excluded.isEmpty() ? findDefinedQueue(group, policy, excluded) : null;
        if (skipped != null) {
            add(findings, KEY.ignored("unsupported by a matching queue"), group.name() + "/" + skipped);
        }
        findings.forEach(each ->
                request.warn((each.queue.isEmpty() ? "" : "queue " + each.queue + ": ") + each.setting.warning()));
        reportOnSuccess(request, tenant, findings);
    }

    /** Returns the name of a defined queue of these types that matches the policy's pattern, or null. */
    private static @Nullable String findDefinedQueue(GroupRecord group, PolicySpec policy, Set<PolicyTarget> targets) {
        NamePattern pattern = NamePattern.compile(policy.pattern());
        long steps = 0;
        for (QueueRecord queue : group.queues().values()) {
            String name = RabbitQueue.of(group, queue).name();
            PolicyTarget target = PolicyTarget.of(queue.options());
            steps += (1L + pattern.stateCount()) * name.length();
            if (steps > MAX_SEARCH_STEPS) {
                return null;
            } else if (target != null && targets.contains(target) && pattern.isFoundIn(name)) {
                return queue.name();
            }
        }
        return null;
    }

    void checkPolicyFields(ManagementCall call) {
        JsonObject body = call.request().body();
        List<Finding> findings = new ArrayList<>();
        body.fieldNames().stream().limit(MAX_NAMES).forEach(name -> add(findings, FIELD.ignored(name), ""));
        reportOnSuccess(call.request(), call.tenant().name(), findings);
    }

    void checkParameters(ManagementCall call) {
        Request request = call.request();
        List<Finding> findings = new ArrayList<>();
        for (Map.Entry<String, String> parameter :
                request.ctx().queryParams().entries().stream().limit(MAX_NAMES).toList()) {
            boolean filtersInVain = parameter.getKey().equals("name")
                    && !parameter.getValue().isEmpty()
                    && request.parameter("page") == null;
            String name = filtersInVain ? "name without page" : parameter.getKey();
            add(findings, PARAMETER.ignored(name, parameter.getValue()), "");
        }
        reportOnSuccess(request, call.tenant().name(), findings);
    }

    private static void add(List<Finding> findings, @Nullable IgnoredSetting setting, String queue) {
        if (setting != null) {
            findings.add(new Finding(setting, queue));
        }
    }

    private void reportOnSuccess(Request request, String tenant, List<Finding> findings) {
        findings.forEach(each -> new PendingReports(reports).add(request, tenant, each.setting, each.queue));
    }
}
