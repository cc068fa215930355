package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.service.inspect.HomePolicies;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a dry run treats as already made. {@code sluice apply} makes several changes in order, but first
 * checks each with a dry run, so each dry run must assume the changes before it. Immutable.
 *
 * @param plan the limits of the tenant's plan, or null for those that the plan has now
 * @param groups the assumed changes of each queue group, by its name
 * @param unshared the removed offers as {@code GROUP/QUEUE/READER}, and the removed links by their names. An offer lets
 *     another tenant copy a stream, and a link does the copying
 */
public record Assumption(@Nullable LimitSettings plan, Map<String, InGroup> groups, Set<String> unshared) {
    public static final Assumption NONE = new Assumption(null, Map.of(), Set.of());

    private static final InGroup NOTHING = new InGroup(Map.of(), List.of());

    /**
     * The assumed changes of one queue group.
     *
     * @param queues the options of queues without those from a policy, by queue name
     * @param routing valid changes of exchanges, bindings and policies, in their order
     */
    public record InGroup(Map<String, QueueOptions> queues, List<RoutingChange> routing) {
        HomePolicies applyTo(HomePolicies policies) {
            HomePolicies changed = policies;
            for (RoutingChange change : routing) {
                changed = change.feature() == FormatFeature.POLICIES ? changed.after(change) : changed;
            }
            return changed;
        }
    }

    InGroup in(GroupRecord group) {
        return groups.getOrDefault(group.name(), NOTHING);
    }
}
