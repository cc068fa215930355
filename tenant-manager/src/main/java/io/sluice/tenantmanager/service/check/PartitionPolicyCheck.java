package io.sluice.tenantmanager.service.check;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.NamePattern;
import io.sluice.protocol.PolicyKey;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.GroupPolicies;
import io.sluice.tenantmanager.service.inspect.HomePolicies;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a RabbitMQ-style policy that matches a partitioned queue but cannot apply to it, whether the request changes
 * the policy or the queue. A partitioned queue cannot have a dead-letter exchange. Until the cluster has format version
 * 5, it takes no policy at all. Safe for any thread.
 */
public record PartitionPolicyCheck(ControlService control, DataShards shards) {
    /** Limits the pattern matching that one request causes in a group. */
    private static final long MAX_STEPS = 5_000_000;

    private static final String NO_EXCHANGE =
            ", which has partitions and so cannot have a dead-letter-exchange:" + " give the queue a deadLetterQueue";
    private static final String NOT_YET =
            ", and a queue with partitions takes no policy before format version 5: " + FormatVersion.REMEDY;

    /** Returns the reason why the group cannot have this valid policy, or null. */
    public static @Nullable String problem(ControlState state, GroupRecord group, PolicySpec policy) {
        return problem(
                group,
                group.queues().values().stream()
                        .filter(queue -> queue.partitions() > 1)
                        .toList(),
                List.of(policy),
                state.has(FormatFeature.PARTITION_POLICIES));
    }

    /** @param inherits whether partitions take policies in the cluster's format version */
    private static @Nullable String problem(
            GroupRecord group, List<QueueRecord> partitioned, List<PolicySpec> policies, boolean inherits) {
        long steps = 0;
        for (PolicySpec policy : policies) {
            if (inherits && !policy.definition().containsKey(PolicyKey.DEAD_LETTER_EXCHANGE.label())) {
                continue;
            }
            NamePattern pattern = NamePattern.compile(policy.pattern());
            for (QueueRecord queue : partitioned) {
                QueueOptions own = queue.options();
                String name = queue.role().policyName(queue.name(), own);
                // A merge source ignores a policy that does not fit.
                if (name == null || queue.role().hasOrigin()) {
                    continue;
                }
                steps += (pattern.stateCount() + 1L) * name.length();
                if (steps > MAX_STEPS) {
                    return "policies of group '" + group.name() + "' are too complex to compare with "
                            + partitioned.size() + " queues with partitions: shorten their patterns";
                }
                if (pattern.isFoundIn(name)
                        && policy.targets().contains(PolicyTarget.of(own))
                        && (inherits
                                ? !policy.fitsPartitions(own)
                                : !policy.over(own).equals(own))) {
                    return "policy '" + policy.name() + "' would change queue " + group.name() + "/" + name
                            + (inherits ? NO_EXCHANGE : NOT_YET)
                            + ", or exclude it from the pattern, as ^(?!NAME$) does";
                }
            }
        }
        return null;
    }

    /** Refuses a definition of a partitioned queue to which its matching policy cannot apply. */
    public Future<Optional<Refused>> check(ControlCommand command, Requester requester) {
        Future<Optional<Refused>> outcome = Future.succeededFuture(Optional.empty());
        boolean inherits = control.state().has(FormatFeature.PARTITION_POLICIES);
        boolean divides =
                NamedQueues.of(command).anyMatch(spec -> spec.options().containsKey(QueueOption.PARTITIONS.label()))
                        || inherits && concernsPartitions(command);
        TenantRecord after = divides && control.preview(command) instanceof Done done ? done.tenant() : null;
        TenantRecord before = after == null ? null : control.state().tenant(after.name());
        if (after == null || before == null) {
            return outcome;
        }
        for (GroupRecord group : before.homeGroups().values()) {
            List<QueueRecord> partitioned = after.groups().getOrDefault(group.name(), group).queues().values().stream()
                    .filter(queue -> queue.partitions() > 1
                            && needsCheck(queue, group.queues().get(queue.name()), inherits))
                    .toList();
            if (group.ready() && !partitioned.isEmpty()) {
                outcome = outcome.compose(earlier ->
                        earlier.isPresent() ? Future.succeededFuture(earlier) : check(group, partitioned, requester));
            }
        }
        return outcome;
    }

    private boolean concernsPartitions(ControlCommand command) {
        TenantRecord tenant = control.state().tenant(command.target().split(":", 2)[0]);
        boolean defines = NamedQueues.of(command).findAny().isPresent();
        return tenant != null
                && (defines || command instanceof SoftDeleteCommand.UndeleteItem)
                && tenant.groups().values().stream().anyMatch(GroupRecord::isSibling);
    }

    /**
     * Returns whether the queue needs the check: it gets partitions, or may now get another policy or need its policy's
     * dead-letter exchange.
     */
    private static boolean needsCheck(QueueRecord queue, @Nullable QueueRecord before, boolean inherits) {
        if (before == null || before.partitions() == 1) {
            return true;
        }
        return inherits
                && (PolicyTarget.of(before.options()) != PolicyTarget.of(queue.options())
                        || !before.deadLetterQueue().equals(queue.deadLetterQueue()));
    }

    private static @Nullable String problem(GroupRecord group, List<QueueRecord> partitioned, HomePolicies policies) {
        for (QueueRecord queue : partitioned) {
            // An undeleted queue is restored as it was, since putting the policy again could drop its messages.
            boolean returns = ControlState.indexOf(queue.id()) < queue.revision()
                    && !group.queues().containsKey(queue.name());
            PolicySpec older = returns ? null : policies.skippedOldPolicy(queue, queue.options());
            if (older != null && older.fitsPartitions(queue.options())) {
                return "policy '" + older.name() + "' would change queue " + group.name() + "/" + queue.name()
                        + ", but was put before format version 5, and so skips queues with partitions:"
                        + " put the policy again first";
            }
        }
        return problem(group, partitioned, policies.all(), /* inherits= */ true);
    }

    private Future<Optional<Refused>> check(GroupRecord group, List<QueueRecord> partitioned, Requester requester) {
        Future<Optional<String>> problem = control.state().has(FormatFeature.PARTITION_POLICIES)
                ? HomePolicies.read(
                        shards, group, policies -> Optional.ofNullable(problem(group, partitioned, policies)))
                : GroupPolicies.all(shards, group)
                        .map(policies ->
                                Optional.ofNullable(problem(group, partitioned, policies, /* inherits= */ false)));
        return problem.map(found -> found.map(why -> Refused.conflict("partitions", why)))
                .otherwise(failure -> Optional.of(requester.shardUnavailable(group, failure)));
    }
}
