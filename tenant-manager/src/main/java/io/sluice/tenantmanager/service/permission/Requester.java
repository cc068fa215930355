package io.sluice.tenantmanager.service.permission;

import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import org.jspecify.annotations.Nullable;

/**
 * The operator or API key that requests a change.
 *
 * @param key the tenant's API key; null for an operator, who has all permissions
 * @param from the remote address
 * @param force whether the request allows consequences that need {@code force}, such as messages that a change of the
 *     queue type drops
 * @param operator the name of the operator in the audit log
 */
public record Requester(@Nullable Principal key, String from, boolean force, String operator) {
    /** The name in the audit log of a caller with the admin token. */
    public static final String ADMIN = "admin";

    public Requester(@Nullable Principal key, String from) {
        this(key, from, false, ADMIN);
    }

    /** Returns a copy with {@code force}, for a request that cannot set that flag but clearly intends the effects. */
    public Requester forcing() {
        return new Requester(key, from, /* force= */ true, operator);
    }

    /**
     * Returns a copy without permission checks, for a step that an earlier step of the same request has allowed. The
     * audit log still names the API key.
     */
    public Requester preauthorized() {
        return new Requester(null, from, force, auditName());
    }

    /** Returns the requester's name in the audit log. */
    public String auditName() {
        return key == null ? operator : AuditRecord.KEY + key.label();
    }

    /** Returns the refusal if the requester may not change that queue, or null. */
    public @Nullable Refused refusalToManage(String group, String queue) {
        return key == null ? null : Refused.forbidden(ChangePermissions.deniedManage(key, group, queue));
    }

    /** Returns the refusal for a group whose shard did not respond. Only an operator gets the number of the shard. */
    public Refused shardUnavailable(GroupRecord asked, Throwable failure) {
        GroupRecord group = failure instanceof PartitionCalls.NoResponse partition ? partition.group : asked;
        return new Refused(
                Reason.UNAVAILABLE,
                "",
                key == null
                        ? "data shard " + group.shard() + ", which has group '" + group.name() + "', did not respond ("
                                + failure.getMessage() + "): send the request again"
                        : "group '" + group.name() + "' did not respond: send the request again");
    }
}
