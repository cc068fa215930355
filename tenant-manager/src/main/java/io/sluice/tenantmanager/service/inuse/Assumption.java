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
 * The changes that a dry run treats as made, because they precede its own change in a run of {@code apply}. Immutable.
 *
 * @param plan the limits of the tenant's plan, or null for those that the plan has now
 * @param groups the assumed changes of each home group, by its name
 * @param unshared the removed offers as {@code GROUP/QUEUE/READER}, and the removed links by their names
 */
public record Assumption(@Nullable LimitSettings plan, Map<String, InGroup> groups, Set<String> unshared) {
    public static final Assumption NONE = new Assumption(null, Map.of(), Set.of());

    private static final InGroup NOTHING = new InGroup(Map.of(), List.of());

    /**
     * The assumed changes of one group.
     *
     * @param queues the own options of queues, by name
     * @param routing valid changes, in their order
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
