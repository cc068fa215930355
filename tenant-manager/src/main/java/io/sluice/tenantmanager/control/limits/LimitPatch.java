package io.sluice.tenantmanager.control.limits;

import io.sluice.protocol.FormatFeature;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A requested change of the limits of a plan or a tenant.
 *
 * @param replace whether the limits that are not named are removed, and so fall back to the plan
 * @param set new values
 * @param remove limits that fall back to the plan
 * @param rejectOverRate null to leave it
 * @param resetOverRate true if {@code rejectOverRate} falls back to the plan; else null, which is not logged
 * @param rules replace the tenant's permanent limit rules; null to leave them
 * @param compression null to leave it, also with {@code replace}, since older clients do not know the setting
 */
public record LimitPatch(
        boolean replace,
        Map<LimitName, Amount> set,
        List<LimitName> remove,
        @Nullable Boolean rejectOverRate,
        @Nullable Boolean resetOverRate,
        @Nullable List<LimitRule> rules,
        @Nullable CompressionChoice compression) {
    public static final LimitPatch NOTHING = new LimitPatch(false, Map.of(), List.of(), null);

    public LimitPatch(
            boolean replace, Map<LimitName, Amount> set, List<LimitName> remove, @Nullable Boolean rejectOverRate) {
        this(replace, set, remove, rejectOverRate, null, null, null);
    }

    public LimitPatch withRules(@Nullable List<LimitRule> declared) {
        return new LimitPatch(replace, set, remove, rejectOverRate, resetOverRate, declared, compression);
    }

    public LimitPatch withCompression(CompressionChoice choice) {
        return new LimitPatch(replace, set, remove, rejectOverRate, resetOverRate, rules, choice);
    }

    /** Returns the first format version in which all nodes can read this patch. */
    public int since() {
        int ofLimits = Math.max(
                rules == null ? 1 : LimitRule.since(rules),
                resetOverRate == null ? 1 : FormatFeature.OVER_RATE_RESET.since());
        return Math.max(ofLimits, compression == null ? 1 : FormatFeature.COMPRESSION.since());
    }
}
