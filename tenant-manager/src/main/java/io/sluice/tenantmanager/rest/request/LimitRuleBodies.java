package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.Times;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitRule;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts a tenant's limit rules from and to JSON, and makes the checks that the OpenAPI schema cannot express. A
 * <em>limit rule</em> adds to the tenant's own limits: it limits one queue group, queue or API key, or only reports
 * when a value is exceeded.
 */
public final class LimitRuleBodies {
    public static final String FIELD = "limitRules";

    private LimitRuleBodies() {}

    /** Adds the tenant's rules, if it has any. */
    public static JsonObject addTo(JsonObject json, TenantRecord tenant) {
        List<LimitRule> rules = tenant.limits().allRules();
        return rules.isEmpty() ? json : json.put(FIELD, Views.array(rules, LimitRuleBodies::view));
    }

    private static JsonObject view(LimitRule rule) {
        JsonObject json = JsonObject.of(
                "scope",
                rule.scope(),
                "limit",
                rule.limit().label(),
                "value",
                Views.amount(rule.limit(), rule.amount()));
        if (rule.observe()) {
            json.put("observe", true);
        }
        if (!rule.isOfOperator()) {
            json.put("byTenant", true);
        }
        if (rule.isDormant()) {
            json.put("dormant", true);
        }
        return rule.isTemporary() ? json.put("until", Views.time(rule.untilMs())) : json;
    }

    /**
     * Returns the rules in the body of a tenant's PUT. Returns null if the body neither sets nor removes rules, so that
     * the request also works in a cluster that has not enabled limit rules yet.
     *
     * @param exact whether the body is the whole definition, so that rules that it omits are removed
     */
    public static @Nullable List<LimitRule> declared(JsonObject body, @Nullable TenantRecord before, boolean exact) {
        List<LimitRule> rules = patch("", body, false).set();
        boolean removes = (exact || body.containsKey(FIELD))
                && before != null
                && before.limits().rules() != null;
        return rules.isEmpty() && !removes ? null : rules;
    }

    /** Returns whether the body lists exactly the tenant's current rules. Expired rules are ignored. */
    public static boolean repeats(JsonObject body, TenantRecord tenant, long nowMs) {
        return running(patch("", body, false).set(), nowMs)
                .equals(running(tenant.limits().allRules(), nowMs));
    }

    private static Set<LimitRule> running(List<LimitRule> rules, long nowMs) {
        return rules.stream().filter(rule -> !rule.hasEnded(nowMs)).collect(Collectors.toSet());
    }

    /** Returns the command that sets the body's rules that have a value, and removes those that have none. */
    public static LimitCommand.PatchRules patch(String tenant, JsonObject body, boolean byTenant) {
        List<LimitRule> set = new ArrayList<>();
        List<LimitRule> remove = new ArrayList<>();
        Set<String> names = new HashSet<>();
        JsonArray array = body.getJsonArray(FIELD, new JsonArray());
        for (int i = 0; i < array.size(); i++) {
            JsonObject json = array.getJsonObject(i);
            String field = FIELD + "[" + i + "]";
            LimitRule rule = rule(json, field, byTenant || json.getBoolean("byTenant", false));
            RequestReader.unique(names, rule.name(), field);
            (json.getValue("value") == null ? remove : set).add(rule);
        }
        return new LimitCommand.PatchRules(tenant, set, remove);
    }

    private static LimitRule rule(JsonObject json, String field, boolean byTenant) {
        LimitName limit = Objects.requireNonNull(LimitName.ofLabel(json.getString("limit")));
        Object value = json.getValue("value");
        Amount amount = value == null ? Amount.UNLIMITED : RequestReader.amount(limit, value);
        if (limit.isRate() && (amount.value() == 0 || amount.value() > Bounds.MAX_RATE_PER_SECOND)) {
            throw Declined.invalid(
                    field + ".value", "a rate must be 1 to " + Bounds.MAX_RATE_PER_SECOND + ", is " + amount.value());
        } else if (!limit.isRate() && amount.burst() != 0) {
            throw Declined.invalid(field + ".value", limit.label() + " is a quota: give one number");
        }
        String until = json.getString("until");
        return new LimitRule(
                json.getString("scope"),
                limit,
                amount,
                json.getBoolean("observe", false),
                until == null ? 0 : timeMs(until, field + ".until"),
                byTenant ? Boolean.TRUE : null,
                json.getBoolean("dormant", false) ? Boolean.TRUE : null);
    }

    private static long timeMs(String text, String field) {
        try {
            return Math.max(1, Times.parseMs(text));
        } catch (DateTimeException e) {
            throw Declined.invalid(field, String.valueOf(e.getMessage()));
        }
    }
}
