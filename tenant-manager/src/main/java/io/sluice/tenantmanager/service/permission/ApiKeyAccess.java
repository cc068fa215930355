package io.sluice.tenantmanager.service.permission;

import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TopicRules;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prevents privilege escalation: a tenant's API key cannot create, change or revoke an API key that has more
 * permissions than itself.
 */
public final class ApiKeyAccess {
    private ApiKeyAccess() {}

    /** Returns why the API key may not create or change an API key or login with these permissions, or null. */
    public static @Nullable String denied(Principal key, List<String> permissions) {
        if (!key.permissions().mayManageKeys()) {
            return "API key '" + key.keyName() + "' needs the permission manage:keys for this";
        }
        return permissions.stream()
                .filter(permission -> !covers(key.permissions(), TopicRules.withoutFilter(permission)))
                .findFirst()
                .map(permission -> "API key '" + key.keyName() + "' cannot create or change an API key that has "
                        + permission + ", which it does not have itself")
                .orElse(null);
    }

    /**
     * Returns whether the permissions {@code own} include this one. Both may contain wildcards. One pattern includes
     * another exactly when it matches the other pattern as literal text.
     */
    public static boolean covers(Permissions own, String permission) {
        int colon = permission.indexOf(':');
        int slash = permission.indexOf('/');
        if (slash < 0) {
            return own.mayManageKeys();
        }
        String group = permission.substring(colon + 1, slash);
        String queue = permission.substring(slash + 1);
        return switch (permission.substring(0, colon)) {
            case "publish" -> own.mayPublish(group, queue);
            case "consume" -> own.mayConsume(group, queue);
            default -> own.mayManage(group, queue);
        };
    }
}
