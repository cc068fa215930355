package io.sluice.tenantmanager.service;

import io.sluice.protocol.NamePattern;
import io.sluice.protocol.PolicySpec;
import io.sluice.protocol.PolicyTarget;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.queuegroups.api.PolicyQuery;
import io.sluice.queuegroups.api.RoutingPage;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps policies and partitions apart, whichever comes second. A policy is state of one group, so the other partitions
 * would not know it. Safe for any thread.
 */
public record PartitionPolicies(ControlService control, DataShards shards) {
    /** Bounds the work of one request in a group. */
    private static final long MOST_STEPS = 5_000_000;

    private static final int AT_ONCE = 200;

    /** Why the group cannot have this valid policy, for people, or null. */
    public static @Nullable String problem(GroupRecord group, PolicySpec policy) {
        return problem(
                group,
                group.queues().values().stream()
                        .filter(queue -> queue.partitions() > 1)
                        .toList(),
                List.of(policy));
    }

    private static @Nullable String problem(GroupRecord group, List<QueueRecord> divided, List<PolicySpec> policies) {
        long steps = 0;
        for (PolicySpec policy : policies) {
            NamePattern pattern = NamePattern.compile(policy.pattern());
            for (QueueRecord queue : divided) {
                QueueOptions own = queue.options();
                String name = own.get(QueueOption.ALIAS).isEmpty() ? queue.name() : own.get(QueueOption.ALIAS);
                steps += (pattern.stateCount() + 1L) * name.length();
                if (steps > MOST_STEPS) {
                    return "policies of group '" + group.name() + "' are too complex to compare with " + divided.size()
                            + " queues with partitions: shorten their patterns";
                }
                if (pattern.isFoundIn(name)
                        && policy.targets().contains(PolicyTarget.of(own))
                        && !policy.over(own).equals(own)) {
                    return "policy '" + policy.name() + "' would change queue " + group.name() + "/" + name
                            + ", and a queue with partitions takes no policy: set its own options,"
                            + " and first let the pattern pass over it, as ^(?!NAME$) does";
                }
            }
        }
        return null;
    }

    /** Refuses a definition with partitions that a policy would change. */
    Future<Optional<Refused>> check(ControlCommand command, Requester requester) {
        Future<Optional<Refused>> outcome = Future.succeededFuture(Optional.empty());
        boolean divides =
                NamedQueues.of(command).anyMatch(spec -> spec.options().containsKey(QueueOption.PARTITIONS.label()));
        TenantRecord after = divides && control.preview(command) instanceof Done done ? done.tenant() : null;
        TenantRecord before = after == null ? null : control.state().tenant(after.name());
        if (after == null || before == null) {
            return outcome;
        }
        for (GroupRecord group : before.homeGroups().values()) {
            List<QueueRecord> divided = after.groups().getOrDefault(group.name(), group).queues().values().stream()
                    .filter(queue ->
                            queue.partitions() > 1 && !isDivided(group.queues().get(queue.name())))
                    .toList();
            if (group.ready() && !divided.isEmpty()) {
                outcome = outcome.compose(earlier ->
                        earlier.isPresent() ? Future.succeededFuture(earlier) : check(group, divided, requester));
            }
        }
        return outcome;
    }

    private static boolean isDivided(@Nullable QueueRecord queue) {
        return queue != null && queue.partitions() > 1;
    }

    private Future<Optional<Refused>> check(GroupRecord group, List<QueueRecord> divided, Requester requester) {
        return all(shards, group)
                .map(policies -> Optional.ofNullable(problem(group, divided, policies))
                        .map(why -> Refused.conflict("partitions", why)))
                .otherwise(failure -> Optional.of(requester.unanswered(group, failure)));
    }

    /** The policies of a group. Only from format version 4 on. */
    public static Future<List<PolicySpec>> all(DataShards shards, GroupRecord group) {
        return pages(shards, group, 0, new ArrayList<>());
    }

    private static Future<List<PolicySpec>> pages(
            DataShards shards, GroupRecord group, long afterId, List<PolicySpec> found) {
        return PartitionCalls.inTime(
                        group,
                        shards.ask(
                                group.shard(),
                                ShardQuestion.POLICIES,
                                new PolicyQuery(group.id(), afterId, AT_ONCE, List.of())))
                .map(RoutingPage::items)
                .compose(items -> {
                    items.forEach(item -> found.add(((RoutingChange.PutPolicy) item.decoded()).policy()));
                    return items.size() < AT_ONCE
                            ? Future.succeededFuture(found)
                            : pages(shards, group, items.get(AT_ONCE - 1).id(), found);
                });
    }
}
