package io.sluice.tenantmanager.service.permission;

import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.LimitRule;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which limit rules a tenant's API key may change. A limit rule limits the rate of one queue group, queue or
 * API key, which is its <em>scope</em>. The requesting key must be allowed to manage that scope, the rate must be
 * within the tenant's own limit, and rules that an operator has set must stay untouched.
 */
final class LimitRuleAccess {
    private LimitRuleAccess() {}

    /**
     * Returns the refusal if the API key may not make the change, or null.
     *
     * @param own the tenant's effective limits
     */
    static @Nullable Refused check(
            Principal key, TenantRecord tenant, LimitSettings own, LimitCommand.PatchRules patch) {
        Stream<@Nullable Refused> scopes = Stream.concat(patch.set().stream(), patch.remove().stream())
                .map(rule -> Refused.forbidden(denied(key, tenant, rule.scope())));
        return Stream.concat(scopes, patch.set().stream().map(rule -> checkAmount(rule, own)))
                .filter(Objects::nonNull)
                .findFirst()
                .or(() -> tenant.limits().allRules().stream()
                        .filter(rule -> rule.isOfOperator() && touches(patch, rule))
                        .map(rule -> new Refused(
                                ControlResult.Reason.FORBIDDEN,
                                "",
                                "the operator has set " + rule.name() + ": ask the operator to change it"))
                        .findFirst())
                .orElse(null);
    }

    private static boolean touches(LimitCommand.PatchRules patch, LimitRule rule) {
        return patch.set().stream().map(LimitRule::slot).anyMatch(rule.slot()::equals)
                || patch.remove().stream().map(LimitRule::name).anyMatch(rule.name()::equals);
    }

    private static @Nullable String denied(Principal key, TenantRecord tenant, String scope) {
        String name = LimitScopes.name(scope);
        if (scope.equals(LimitScopes.TENANT)) {
            return "only the operator sets limits of the whole tenant: name a group, queue or API key";
        } else if (scope.startsWith(LimitScopes.KEY)) {
            Key limited = tenant.keys().get(name);
            return ApiKeyAccess.denied(key, limited == null ? List.of() : limited.permissions());
        }
        String address = scope.startsWith(LimitScopes.GROUP) ? name + "/*" : name;
        int slash = address.indexOf('/');
        return ChangePermissions.deniedManage(key, address.substring(0, slash), address.substring(slash + 1));
    }

    private static @Nullable Refused checkAmount(LimitRule rule, LimitSettings own) {
        Amount max = own.amounts().getOrDefault(rule.limit(), Amount.UNLIMITED);
        Amount wanted = rule.amount();
        boolean within = wanted.value() <= max.value() && wanted.burst() <= Math.max(max.burst(), wanted.value());
        return max.unlimited() || within
                ? null
                : Refused.invalid(
                        "limitRules",
                        rule.name() + ": " + wanted + " is over the tenant's " + max
                                + ": choose a lower value, or ask the operator");
    }
}
