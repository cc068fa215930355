package io.sluice.tenantmanager.service.check;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.NamePattern;
import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.QueueRole;
import io.sluice.tenantmanager.api.FlowAccess;
import io.sluice.tenantmanager.api.PolicyAccess;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.GroupPolicies;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Prevents privilege escalation through policies. A policy that someone else has set may route messages to a
 * dead-letter or alternate exchange. This check refuses a change by which an API key would send messages along such a
 * route, and so gain access that its own permissions deny. Only the data shard stores the policies, so the check reads
 * them from there. Safe for any thread.
 */
public record PolicyRouteCheck(ControlService control, DataShards shards) {
    /**
     * Checks the change of one policy. Only one policy applies to a queue, so the change can make another take effect.
     */
    public static Future<Optional<Refused>> check(
            DataShards shards, GroupRecord group, RoutingChange change, Requester requester) {
        Principal key = requester.key();
        if (key == null || change.feature() != FormatFeature.POLICIES || !FlowAccess.canGain(key, group.name())) {
            return Future.succeededFuture(Optional.empty());
        }
        // An undeleted group that is not ready yet may get its policies back at any moment, so the check fails.
        Future<List<PolicySpec>> all =
                group.ready() ? GroupPolicies.all(shards, group) : Future.failedFuture("it is not ready");
        return all.map(policies -> Optional.ofNullable(
                        Refused.forbidden(PolicyAccess.deniedAmong(key, group.name(), change, policies))))
                .otherwise(failure -> Optional.of(requester.shardUnavailable(group, failure)));
    }

    /**
     * Checks new queue options, such as a shorter TTL, that would send more messages to a policy's dead-letter
     * exchange.
     */
    public Future<Optional<Refused>> check(ControlCommand command, Requester requester) {
        Future<Optional<Refused>> found = Future.succeededFuture(Optional.empty());
        Principal key = requester.key();
        TenantRecord tenant = key == null ? null : control.state().tenant(key.tenant());
        if (key == null || tenant == null || !control.state().has(FormatFeature.POLICIES)) {
            return found;
        }
        for (GroupSpec spec : NamedQueues.byGroup(command).toList()) {
            GroupRecord group = tenant.groups().get(spec.name());
            List<Pushed> pushed = group == null || !group.ready() ? List.of() : pushed(key, group, spec);
            if (group != null && !pushed.isEmpty()) {
                found = found.compose(earlier -> earlier.isPresent()
                        ? Future.succeededFuture(earlier)
                        : GroupPolicies.all(shards, group)
                                .map(policies -> refusal(pushed, policies))
                                .otherwise(failure -> Optional.of(requester.shardUnavailable(group, failure))));
            }
        }
        return found;
    }

    /**
     * A queue whose new options send more dead letters, which the API key may not cause.
     *
     * @param name the name that policies match
     */
    private record Pushed(String name, String denial) {}

    private static List<Pushed> pushed(Principal key, GroupRecord group, GroupSpec wanted) {
        List<Pushed> pushed = new ArrayList<>();
        for (QueueSpec spec : wanted.queues()) {
            String denial = FlowAccess.deniedPush(key, group.name(), spec.name());
            QueueRecord queue = group.queues().get(spec.name());
            QueueOptions before = queue == null ? QueueOptions.DEFAULT : queue.options();
            QueueRole role = queue == null ? QueueRole.initial(spec.name()) : queue.role();
            if (denial != null && RoutingAccess.sendsMore(before, before.with(spec.options()))) {
                Optional.ofNullable(role.policyName(spec.name(), before.with(spec.options())))
                        .ifPresent(name -> pushed.add(new Pushed(name, denial)));
            }
        }
        return pushed;
    }

    /**
     * Returns a refusal if a matching policy sets a dead-letter exchange. With several queues, any such policy counts
     * as matching, because comparing many queues with many patterns would take too long.
     */
    private static Optional<Refused> refusal(List<Pushed> pushed, List<PolicySpec> policies) {
        return policies.stream()
                .filter(policy -> policy.definition().containsKey(PolicyKey.DEAD_LETTER_EXCHANGE.label()))
                .filter(policy -> pushed.size() > 1
                        || NamePattern.compile(policy.pattern()).isFoundIn(pushed.get(0).name))
                .findFirst()
                .map(policy -> Refused.forbidden(
                        "policy '" + policy.name() + "' sets a dead-letter exchange, and " + pushed.get(0).denial));
    }
}
