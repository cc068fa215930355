package io.sluice.tenantmanager.control.state;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.NamedQueues;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the objects that a tenant's clients have created directly in the data shards: temporary queues, and
 * subscriptions that no queue definition declares. They count towards the tenant's quotas, but the control state does
 * not contain them.
 *
 * <p>The node that appends a control command therefore reads the counts, and stores them in the log entry. All replicas
 * then {@link #check} the quotas with the same numbers, and in log order, so concurrent definitions cannot exceed a
 * quota together.
 *
 * @param localQueues the number of temporary queues
 * @param subscriptions the number of subscriptions that no definition declares
 * @param mostSubscriptions that node's setting {@code groups.maxSubscriptionsPerTenant}
 */
public record ClientMade(int localQueues, long subscriptions, int mostSubscriptions) {

    /** Returns the counts for a command, or null if it needs none or the cluster's format version cannot log them. */
    public static @Nullable ClientMade of(ControlCommand command, ControlState state, DataShards shards) {
        if (!state.has(FormatFeature.QUOTAS_ACROSS_SHARDS)
                || NamedQueues.of(command).findAny().isEmpty()
                        && !(command instanceof SoftDeleteCommand.UndeleteItem)) {
            return null;
        }
        TenantRecord tenant = state.tenant(command.target().split(":", 2)[0]);
        // The declared subscriptions are subtracted from the shards' count below. They are read first, so that the
        // shards' count includes all that is subtracted. Those not yet confirmed may briefly count twice.
        long confirmed = tenant == null ? 0 : confirmedSubscriptions(state, tenant);
        return shards.census(tenant == null ? 0 : tenant.id())
                .map(census -> new ClientMade(
                        census.counts().localQueues(),
                        Math.max(0, census.counts().subscriptions() - confirmed),
                        census.mostSubscriptions()))
                .orElse(null);
    }

    private static long confirmedSubscriptions(ControlState state, TenantRecord tenant) {
        Set<Long> unconfirmed =
                state.tasks().values().stream().map(ShardTask::queueId).collect(Collectors.toSet());
        return queues(tenant)
                .filter(queue -> queue.ready() && !unconfirmed.contains(queue.id()))
                .mapToLong(queue -> added(queue, null))
                .sum();
    }

    /**
     * Checks the quotas of queues and subscriptions. It refuses only additions, so a tenant over a quota can make any
     * other change.
     */
    public @Nullable Refused check(ControlState state, TenantRecord after) {
        TenantRecord before = state.tenant(after.name());
        Map<Long, QueueRecord> had =
                before == null ? Map.of() : queues(before).collect(Collectors.toMap(QueueRecord::id, queue -> queue));
        long maxQueues = state.effectiveLimits(after).quota(LimitName.QUEUES);
        int hadQueues = before == null ? 0 : before.queueCount();
        int moreQueues = after.queueCount() - hadQueues;
        if (moreQueues > 0 && maxQueues >= 0 && after.queueCount() + localQueues > maxQueues) {
            return Refused.quota(
                    "queues",
                    "quota 'queues' of tenant '" + after.name() + "' is " + maxQueues + ", "
                            + (hadQueues + localQueues) + " are in use (" + localQueues + " local) and " + moreQueues
                            + " more are asked for: raise the limit or delete some");
        }
        long more = queues(after)
                .mapToLong(queue -> added(queue, had.get(queue.id())))
                .sum();
        if (more == 0) {
            return null;
        }
        long used = subscriptions
                + had.values().stream().mapToLong(queue -> added(queue, null)).sum();
        return used + more <= mostSubscriptions
                ? null
                : Refused.quota(
                        "subscriptions",
                        "tenant '" + after.name() + "' may have " + mostSubscriptions
                                + " subscriptions (groups.maxSubscriptionsPerTenant), " + used + " are in use and "
                                + more + " more are asked for: delete some");
    }

    private static Stream<QueueRecord> queues(TenantRecord tenant) {
        return tenant.homeGroups().values().stream().flatMap(group -> group.queues().values().stream());
    }

    /**
     * Returns the number of subscriptions that a definition adds; one with a long selector counts as several. Nothing
     * is subtracted, because a subscription stays in its shard when it is removed from the definition.
     */
    private static long added(QueueRecord queue, @Nullable QueueRecord before) {
        if (queue.form() == GroupForm.WORK || queue.equals(before)) {
            return 0;
        }
        Set<String> names = declared(queue);
        if (before != null && before.form() != GroupForm.WORK) {
            names.removeAll(declared(before));
        }
        return names.stream()
                .map(queue::selector)
                .mapToLong(TenantCounts::weight)
                .sum();
    }

    private static Set<String> declared(QueueRecord queue) {
        Set<String> names = new HashSet<>(queue.declaredSubscriptions().keySet());
        names.add(queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION));
        names.remove("");
        return names;
    }
}
