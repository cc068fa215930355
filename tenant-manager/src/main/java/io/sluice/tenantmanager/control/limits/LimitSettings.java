package io.sluice.tenantmanager.control.limits;

import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.ScopedLimit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits that a plan or a tenant sets. A limit that a tenant does not set comes from its plan, and one that a plan
 * does not set is unlimited.
 *
 * @param rejectOverRate whether a publish over a rate is rejected instead of throttled; null if not set
 * @param rules a tenant's limit rules, sorted by name; null if there are none, as in earlier format versions
 * @param compression whether the tenant's messages are stored compressed; null if not set
 */
public record LimitSettings(
        SortedMap<LimitName, Amount> amounts,
        @Nullable Boolean rejectOverRate,
        @Nullable List<LimitRule> rules,
        @Nullable Boolean compression) {
    public static final LimitSettings NONE = new LimitSettings(new TreeMap<>(), null);

    public LimitSettings {
        amounts = Collections.unmodifiableSortedMap(new TreeMap<>(amounts));
        rules = rules == null || rules.isEmpty() ? null : List.copyOf(rules);
    }

    public LimitSettings(SortedMap<LimitName, Amount> amounts, @Nullable Boolean rejectOverRate) {
        this(amounts, rejectOverRate, null, null);
    }

    public List<LimitRule> allRules() {
        return rules == null ? List.of() : rules;
    }

    public LimitSettings withRules(List<LimitRule> replaced) {
        return new LimitSettings(amounts, rejectOverRate, replaced, compression);
    }

    public boolean compresses() {
        return Boolean.TRUE.equals(compression);
    }

    /** Returns the effective rules that apply in addition to {@link #toLimits}. */
    public List<ScopedLimit> toScopedLimits() {
        Map<String, LimitRule> shown = new TreeMap<>();
        allRules().forEach(rule -> shown.merge(rule.slot(), rule, LimitSettings::effective));
        return shown.values().stream()
                .filter(rule -> !rule.overridesTenant() && !rule.amount().unlimited())
                .map(rule -> new ScopedLimit(
                        rule.scope(),
                        rule.limit().label(),
                        rule.amount().value(),
                        rule.amount().burst(),
                        rule.observe()))
                .toList();
    }

    private static LimitRule effective(LimitRule permanent, LimitRule temporary) {
        return permanent.isOfOperator() && !temporary.isOfOperator() ? permanent : temporary;
    }

    /** Returns these settings, overridden by those that {@code over} sets. */
    public LimitSettings with(LimitSettings over) {
        TreeMap<LimitName, Amount> merged = new TreeMap<>(amounts);
        merged.putAll(over.amounts);
        over.allRules().stream()
                .filter(LimitRule::overridesTenant)
                .forEach(rule -> merged.put(rule.limit(), rule.amount()));
        return new LimitSettings(
                merged,
                over.rejectOverRate != null ? over.rejectOverRate : rejectOverRate,
                over.rules,
                over.compression != null ? over.compression : compression);
    }

    /** These settings after a patch. */
    public LimitSettings patched(LimitPatch patch) {
        TreeMap<LimitName, Amount> merged = patch.replace() ? new TreeMap<>() : new TreeMap<>(amounts);
        merged.putAll(patch.set());
        patch.remove().forEach(merged::remove);
        Boolean reject = patch.rejectOverRate() != null ? patch.rejectOverRate() : rejectOverRate;
        Boolean compresses =
                patch.compression() == null ? compression : patch.compression().stored();
        return new LimitSettings(merged, patch.resetOverRate() == null ? reject : null, rules, compresses);
    }

    /** The value of a quota, -1 where it is not limited. */
    public long quota(LimitName name) {
        Amount amount = amounts.get(name);
        return amount == null ? -1 : amount.value();
    }

    /** Converts these settings into the {@link Limits} that admission applies. */
    public Limits toLimits() {
        return new Limits(
                rateOf(LimitName.PUBLISH_MESSAGES),
                rateOf(LimitName.PUBLISH_BYTES),
                rateOf(LimitName.DELIVER_MESSAGES),
                rateOf(LimitName.DELIVER_BYTES),
                rateOf(LimitName.OPERATIONS),
                quota(LimitName.CONNECTIONS),
                quota(LimitName.QUEUES),
                quota(LimitName.GROUPS),
                quota(LimitName.STORAGE_BYTES),
                quota(LimitName.MESSAGE_BYTES),
                quota(LimitName.UNACKED_MESSAGES),
                Boolean.TRUE.equals(rejectOverRate),
                compresses());
    }

    private Limits.@Nullable Rate rateOf(LimitName name) {
        Amount amount = amounts.get(name);
        return amount == null || amount.unlimited() ? null : new Limits.Rate(amount.value(), amount.burst());
    }
}
