package io.sluice.tenantmanager.control.limits;

import io.sluice.protocol.FormatFeature;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A requested change of the limits of a plan or a tenant. A tenant's limit that is removed falls back to the value in
 * its plan.
 *
 * @param replace whether all limits that {@code set} does not name are removed
 * @param set the new values
 * @param remove the limits to remove
 * @param rejectOverRate whether a publish over a rate is rejected instead of throttled; null leaves it unchanged
 * @param resetOverRate true to remove {@code rejectOverRate}; otherwise null, which is omitted from the log entry
 * @param rules the replacement for the tenant's permanent limit rules; null leaves them unchanged
 * @param compression null leaves it unchanged, also with {@code replace}, since older clients never send the setting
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
