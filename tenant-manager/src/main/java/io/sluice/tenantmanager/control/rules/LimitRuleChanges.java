package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitRule;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that change a tenant's {@link LimitRule}s, such as a rate limit for one
 * queue or API key. It also updates the rules when their group, queue or key is deleted: a tenant's own rule is
 * removed, and an operator's rule is <em>dormant</em> until an object of that name exists again.
 */
public final class LimitRuleChanges {
    /** The number of rules is limited, because each rule's token bucket is in Hazelcast, which all tenants share. */
    private static final int MAX_PER_TENANT = 100;

    private static final int MAX_WITH_DORMANT = 1_000;

    private static final String FIELD = "limitRules";
    private static final List<LimitName> BELOW_TENANT = List.of(
            LimitName.PUBLISH_MESSAGES, LimitName.PUBLISH_BYTES, LimitName.DELIVER_MESSAGES, LimitName.DELIVER_BYTES);

    private LimitRuleChanges() {}

    public static @Nullable Refused decide(ChangeSet pending, LimitCommand command) {
        TenantRecord tenant = pending.state().tenant(command.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(command.tenant());
        }
        pending.tenant = tenant;
        if (!(command instanceof LimitCommand.PatchRules patch)) {
            return change(pending, tenant, rule -> rule.hasEnded(pending.timeMs()), List.of());
        }
        for (LimitRule rule : patch.set()) {
            if (rule.hasEnded(pending.timeMs())) {
                return Refused.invalid(FIELD, rule.name() + ": " + text(rule) + " is in the past: name a later time");
            }
        }
        Set<String> removed = byName(patch.remove()).keySet();
        return change(pending, tenant, rule -> removed.contains(rule.name()), patch.set());
    }

    /**
     * Updates the rules after another kind of command on the tenant was accepted. It sets the rules that the command
     * declares, and removes the rules of deleted objects or makes them dormant.
     */
    public static @Nullable Refused follow(ChangeSet pending, ControlCommand command) {
        TenantRecord tenant = pending.tenant;
        if (tenant == null) {
            return null;
        }
        List<LimitRule> declared =
                command instanceof ControlCommand.PutTenant put ? put.limits().rules() : null;
        if (declared != null) {
            // Ended rules are skipped instead of refused, because the same tenant file may be applied again later.
            return change(
                    pending,
                    tenant,
                    rule -> !rule.isTemporary(),
                    declared.stream()
                            .filter(rule -> !rule.hasEnded(pending.timeMs()))
                            .toList());
        }
        return tenant.limits().rules() == null
                ? null
                : change(
                        pending,
                        tenant,
                        rule -> !exists(tenant, rule.scope()) && !mayBeDormant(pending, rule),
                        List.of());
    }

    /** Restores the rules of an undeleted API key, unless they have ended or other rules have replaced them. */
    static @Nullable Refused restore(ChangeSet pending, List<LimitRule> rules) {
        TenantRecord tenant = Objects.requireNonNull(pending.tenant);
        Map<String, LimitRule> present = byName(tenant.limits().allRules());
        List<LimitRule> missing = rules.stream()
                .filter(rule -> !rule.hasEnded(pending.timeMs()) && !present.containsKey(rule.name()))
                .filter(rule -> present.values().stream()
                        .noneMatch(other -> other.isOfOperator() && other.slot().equals(rule.slot())))
                .toList();
        return change(pending, tenant, rule -> false, missing);
    }

    /**
     * Returns whether a rule stays after its group, queue or API key is deleted. An operator's rule does, because a
     * tenant could otherwise escape it by deleting and recreating the queue.
     */
    private static boolean mayBeDormant(ChangeSet pending, LimitRule rule) {
        return rule.isOfOperator() && pending.state().has(FormatFeature.DORMANT_LIMIT_RULES);
    }

    private static @Nullable Refused change(
            ChangeSet pending, TenantRecord tenant, Predicate<LimitRule> remove, List<LimitRule> set) {
        for (LimitRule rule : set) {
            String problem = problem(pending, tenant, rule);
            if (problem != null) {
                return Refused.invalid(FIELD, rule.name() + ": " + problem);
            }
        }
        Map<String, LimitRule> before = byName(tenant.limits().allRules());
        Map<String, LimitRule> after = new TreeMap<>(before);
        after.values().removeIf(remove);
        after.putAll(byName(set));
        after.replaceAll(
                (name, rule) -> rule.withDormant(mayBeDormant(pending, rule) && !exists(tenant, rule.scope())));
        Refused full = checkCount(pending, before, after);
        if (full != null) {
            return full;
        }
        if (!after.equals(before)) {
            differ(pending, before, after);
            LimitSettings limits = tenant.limits().withRules(List.copyOf(after.values()));
            pending.tenant =
                    tenant.withSettings(tenant.displayName(), tenant.plan(), limits, tenant.weight(), pending.timeMs());
        }
        return null;
    }

    /**
     * Checks the number of rules. Rules for the whole tenant always fit, and so does a dormant rule that applies again.
     */
    private static @Nullable Refused checkCount(
            ChangeSet pending, Map<String, LimitRule> before, Map<String, LimitRule> after) {
        List<LimitRule> counted = after.values().stream()
                .filter(rule -> !rule.scope().equals(LimitScopes.TENANT))
                .toList();
        if (pending.state().has(FormatFeature.DORMANT_LIMIT_RULES)
                && counted.stream().map(LimitRule::name).allMatch(before::containsKey)) {
            return null;
        }
        if (counted.stream().filter(rule -> !rule.isDormant()).count() > MAX_PER_TENANT) {
            return Refused.quota(FIELD, "a tenant can have " + MAX_PER_TENANT + " limit rules: remove some first");
        }
        return counted.size() <= MAX_WITH_DORMANT
                ? null
                : Refused.quota(
                        FIELD,
                        "a tenant can have " + MAX_WITH_DORMANT
                                + " limit rules with the dormant ones: remove those of deleted groups, queues and keys");
    }

    private static @Nullable String problem(ChangeSet pending, TenantRecord tenant, LimitRule rule) {
        if (rule.overridesTenant() && !rule.isTemporary()) {
            return "a rule for the whole tenant needs 'observe' or 'until'; set a lasting limit in 'limits'";
        }
        if (!rule.scope().equals(LimitScopes.TENANT) && !BELOW_TENANT.contains(rule.limit())) {
            return "only a tenant has this limit; use one of "
                    + BELOW_TENANT.stream().map(LimitName::label).toList();
        }
        // A rule may name a missing object only if it is marked as dormant, or another rule names that object.
        // Otherwise the name is probably misspelt.
        boolean meant = rule.isDormant()
                || tenant.limits().allRules().stream().map(LimitRule::scope).anyMatch(rule.scope()::equals);
        return exists(tenant, rule.scope()) || meant && mayBeDormant(pending, rule)
                ? null
                : "there is no " + rule.scope().replace(':', ' ') + ": make it first";
    }

    private static boolean exists(TenantRecord tenant, String scope) {
        String name = LimitScopes.name(scope);
        if (scope.startsWith(LimitScopes.KEY)) {
            return tenant.keys().containsKey(name);
        } else if (scope.startsWith(LimitScopes.GROUP)) {
            return tenant.groups().containsKey(name);
        }
        QueueAddress address = QueueAddress.parse(name);
        if (address == null) {
            return scope.equals(LimitScopes.TENANT);
        }
        GroupRecord group = tenant.groups().get(address.group());
        return group != null && group.queues().containsKey(address.queue());
    }

    private static Map<String, LimitRule> byName(List<LimitRule> rules) {
        Map<String, LimitRule> named = new TreeMap<>();
        rules.forEach(rule -> named.put(rule.name(), rule));
        return named;
    }

    private static void differ(ChangeSet pending, Map<String, LimitRule> before, Map<String, LimitRule> after) {
        Map<String, LimitRule> all = new TreeMap<>(before);
        all.putAll(after);
        for (String name : all.keySet()) {
            if (!Objects.equals(before.get(name), after.get(name))) {
                pending.changes.add(Change.update("limit " + name, text(before.get(name)), text(after.get(name))));
            }
        }
    }

    private static String text(@Nullable LimitRule rule) {
        return rule == null
                ? "unset"
                : rule.amount()
                        + (rule.isTemporary() ? " until " + Instant.ofEpochMilli(rule.untilMs()) : "")
                        + (rule.isOfOperator() ? "" : " by the tenant")
                        + (rule.isDormant() ? ", dormant" : "");
    }
}
