package io.sluice.tenantmanager.service.inuse;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.samples.Peak;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A limit that a change introduces or lowers. It is either a limit of the whole tenant, or a <em>limit rule</em>, which
 * limits the rate of one queue group, queue or API key. {@link #between} finds such changes for {@link LimitHarms}, and
 * the {@code judge} methods compare one with the recent use. It has no side effects.
 *
 * @param scope what the limit applies to; see {@link LimitScopes}
 */
record LimitChange(String scope, LimitName limit, Amount before, Amount after) {
    /** Opening a producer or consumer counts as this many operations. */
    private static final int OPERATIONS_TO_OPEN = 2;

    /** A byte rate below this value was probably meant in a larger unit, such as MB. */
    private static final long MIN_BYTES_PER_SECOND = 1_024;

    private record Slot(String scope, LimitName limit) {}

    /**
     * Returns the limits that are stricter after the change. It compares them twice, with and without the temporary
     * rules, since a temporary rule overrides a permanent limit only for a while. Rules that only observe, and do not
     * throttle, are left out.
     */
    static List<LimitChange> between(LimitSettings oldPlan, LimitSettings old, LimitSettings plan, LimitSettings own) {
        Map<Slot, LimitChange> found = new LinkedHashMap<>();
        for (boolean permanent : List.of(false, true)) {
            Map<Slot, Amount> before = amounts(oldPlan, old, permanent);
            amounts(plan, own, permanent).forEach((slot, after) -> {
                Amount was = before.getOrDefault(slot, Amount.UNLIMITED);
                if (!after.unlimited()
                        && (was.unlimited() || after.value() < was.value() || after.burst() < was.burst())) {
                    found.putIfAbsent(slot, new LimitChange(slot.scope, slot.limit, was, after));
                }
            });
        }
        return List.copyOf(found.values());
    }

    /** Returns a tenant's effective limit. */
    static Amount effective(LimitSettings plan, LimitSettings own, LimitName limit) {
        return amounts(plan, own, false).getOrDefault(new Slot(LimitScopes.TENANT, limit), Amount.UNLIMITED);
    }

    /**
     * Returns the effective amounts. A later entry replaces an earlier one, and a permanent rule sorts before the
     * temporary rule that hides it.
     */
    private static Map<Slot, Amount> amounts(LimitSettings plan, LimitSettings own, boolean permanent) {
        Map<Slot, Amount> amounts = new LinkedHashMap<>();
        for (LimitSettings each : List.of(plan, own)) {
            each.amounts().forEach((limit, amount) -> amounts.put(new Slot(LimitScopes.TENANT, limit), amount));
        }
        own.allRules().stream()
                .filter(rule -> !rule.observe() && !rule.isDormant() && !(permanent && rule.isTemporary()))
                .forEach(rule -> amounts.put(new Slot(rule.scope(), rule.limit()), rule.amount()));
        return amounts;
    }

    boolean isOfTenant() {
        return scope.equals(LimitScopes.TENANT);
    }

    boolean countsPublishes() {
        return limit == LimitName.PUBLISH_MESSAGES || limit == LimitName.PUBLISH_BYTES;
    }

    boolean countsBytes() {
        return limit == LimitName.PUBLISH_BYTES || limit == LimitName.DELIVER_BYTES;
    }

    boolean lacksUnit() {
        return countsBytes() && after.value() < MIN_BYTES_PER_SECOND;
    }

    /**
     * Judges whether a byte rate is so low that its unit was probably forgotten. Call it only if the scope is in use.
     */
    HarmVerdict judgeUnit() {
        return lacksUnit()
                ? HarmVerdict.harmful("a rate below 1 KiB/s probably lacks its unit, and its scope is in use")
                : HarmVerdict.HARMLESS;
    }

    HarmRule rule() {
        return HarmTable.of(Scope.LIMIT, limit.label());
    }

    String describe() {
        return (isOfTenant() ? "" : scope.replace(':', ' ') + ": ") + "limit " + limit.label() + " from " + before
                + " to " + after;
    }

    /**
     * Compares the limit with the whole tenant's use.
     *
     * @param current the use of a quota at this moment
     */
    HarmVerdict judge(Peak peak, long current) {
        long used = Math.max(current, peak.of(limit));
        String reached = "the tenant's use reached " + used + " within the last hour";
        return switch (limit) {
            case PUBLISH_MESSAGES, PUBLISH_BYTES, DELIVER_MESSAGES, DELIVER_BYTES -> judgeRate(peak, 1, "the tenant's");
            case OPERATIONS -> judgeOperations(peak);
            case QUEUES, GROUPS ->
                after.value() < used ? HarmVerdict.harmful("the tenant has " + used) : HarmVerdict.HARMLESS;
            case CONNECTIONS, STORAGE_BYTES -> HarmVerdict.of(after.value(), used, reached);
            case UNACKED_MESSAGES ->
                HarmVerdict.of(after.value(), used, reached)
                        .or(warnIf(
                                peak.delivered() > 0,
                                "a greater prefetch is rejected, and prefetches are not checked"));
            case MESSAGE_BYTES ->
                HarmVerdict.of(
                                after.value(),
                                peak.averageBytes(),
                                "the tenant's messages had an average of " + peak.averageBytes() + " bytes")
                        .or(warnIf(peak.published() > 0, "the size of the tenant's largest message is not recorded"));
        };
    }

    /**
     * Compares a rate limit with the peak rates of one second and of ten seconds.
     *
     * @param share the part of the tenant's traffic that the limit counts
     */
    HarmVerdict judgeRate(Peak peak, double share, String whose) {
        long second = Math.round(share * peak.of(limit));
        long sustained = Math.round(share * peak.sustained(limit));
        String reached = whose + " rate reached ";
        return HarmVerdict.of(
                        Math.max(after.value(), after.burst()), second, reached + second + "/s within the last hour")
                .or(HarmVerdict.of(
                        after.value(), sustained, reached + sustained + "/s over 10 s within the last hour"));
    }

    private HarmVerdict judgeOperations(Peak peak) {
        long connections = peak.of(LimitName.CONNECTIONS);
        return after.burst() < OPERATIONS_TO_OPEN * connections
                ? HarmVerdict.harmful("the tenant's " + plural(connections, "connection") + " would need "
                        + OPERATIONS_TO_OPEN * connections + " operations at once to reconnect")
                : warnIf(peak.isActive(), "the rate of operations is not recorded");
    }

    private static HarmVerdict warnIf(boolean condition, String reason) {
        return condition ? HarmVerdict.warning(reason) : HarmVerdict.HARMLESS;
    }
}
