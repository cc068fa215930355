package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.CompressionChoice;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.Ownership;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that create, change, suspend and permanently delete tenants, and that
 * create and change plans (named sets of limits). Each public method records its changes in the {@link ChangeSet} and
 * returns null, or returns a refusal. Deletions that can be undone are in {@link OffboardingRules}.
 */
public final class TenantRules {
    private TenantRules() {}

    public static @Nullable Refused put(ChangeSet pending, ControlCommand.PutTenant put) {
        TenantRecord before = pending.state().tenant(put.tenant());
        if (before == null && put.mustExist()) {
            return noTenant(put.tenant());
        }
        if (before == null && pending.state().tenants().size() >= Bounds.TENANTS) {
            return Refused.quota(
                    "", "this cluster holds " + Bounds.TENANTS + " tenants, which is its bound: delete one first");
        }
        pending.created = before == null;
        TenantRecord base = before == null ? blank(pending, put) : before;
        Refused refused = settings(pending, base, put);
        if (refused == null) {
            refused = groups(pending, put);
        }
        return refused != null ? refused : KeyRules.put(pending, put.keys(), "keys");
    }

    private static TenantRecord blank(ChangeSet pending, ControlCommand.PutTenant put) {
        pending.changes.add(Change.create("tenant " + put.tenant()));
        int version = pending.state().cluster().version();
        return new TenantRecord(
                pending.nextId(),
                pending.state().freeAccount(put.account()),
                put.tenant(),
                "",
                Plan.DEFAULT,
                LimitSettings.NONE,
                /* weight= */ 1,
                /* suspended= */ false,
                new TreeMap<>(),
                new TreeMap<>(),
                pending.timeMs(),
                pending.timeMs(),
                /* ownership= */ null,
                FormatFeature.TENANT_FORMATS.isIn(version) ? version : null);
    }

    private static @Nullable Refused settings(ChangeSet pending, TenantRecord base, ControlCommand.PutTenant put) {
        String plan = put.plan() == null ? base.plan() : put.plan();
        if (pending.state().plan(plan) == null) {
            return Refused.invalid(
                    "plan",
                    "there is no plan '" + plan + "'; plans are "
                            + pending.state().plans().keySet().stream()
                                    .limit(20)
                                    .toList()
                            + ", PUT /v1/plans/{plan} makes another");
        }
        String displayName = put.displayName() == null ? base.displayName() : put.displayName();
        int weight = put.weight() == null ? base.weight() : put.weight();
        LimitSettings limits = base.limits().patched(put.limits());
        differ(pending, "displayName", base.displayName(), displayName);
        differ(pending, "plan", base.plan(), plan);
        differ(pending, "weight", base.weight(), weight);
        differ(pending, base.limits(), limits);
        boolean same = displayName.equals(base.displayName())
                && plan.equals(base.plan())
                && weight == base.weight()
                && limits.equals(base.limits());
        pending.tenant = same ? base : base.withSettings(displayName, plan, limits, weight, pending.timeMs());
        return ownership(pending, pending.tenant, put);
    }

    private static @Nullable Refused ownership(ChangeSet pending, TenantRecord base, ControlCommand.PutTenant put) {
        Ownership before = new Ownership(base.owner(), base.contact());
        Ownership after = before.with(put.owner(), put.contact());
        String problem = Ownership.problem(after.owner());
        if (problem != null) {
            return Refused.invalid("owner", "the owner " + problem);
        }
        problem = Ownership.problem(after.contact());
        if (problem != null) {
            return Refused.invalid("contact", "the contact " + problem);
        }
        differ(pending, "owner", before.owner(), after.owner());
        differ(pending, "contact", before.contact(), after.contact());
        pending.tenant = after.equals(before) ? base : base.withOwnership(after, pending.timeMs());
        return null;
    }

    private static @Nullable Refused groups(ChangeSet pending, ControlCommand.PutTenant put) {
        List<ControlCommand.GroupSpec> groups = put.groups();
        for (int i = 0; i < groups.size(); i++) {
            Refused refused = GroupRules.merge(pending, groups.get(i), put.shardCount(), "groups[" + i + "].");
            if (refused != null) {
                return refused;
            }
        }
        return null;
    }

    public static @Nullable Refused suspend(ChangeSet pending, ControlCommand.SuspendTenant suspend) {
        TenantRecord tenant = pending.state().tenant(suspend.tenant());
        if (tenant == null) {
            return noTenant(suspend.tenant());
        }
        pending.tenant = tenant;
        if (tenant.suspended() != suspend.suspended()) {
            pending.tenant = tenant.withSuspended(suspend.suspended(), pending.timeMs());
            differ(pending, "suspended", tenant.suspended(), suspend.suspended());
        }
        return null;
    }

    public static @Nullable Refused delete(ChangeSet pending, ControlCommand.DeleteTenant delete) {
        TenantRecord tenant = pending.state().tenant(delete.tenant());
        if (tenant == null) {
            return noTenant(delete.tenant());
        }
        Refused refused = remove(pending, tenant);
        if (refused == null) {
            destroy(pending, tenant, tenant.groups().values());
        }
        return refused;
    }

    /**
     * Erases a tenant's groups, soft-deleted items and storage key.
     *
     * @param groups the groups that are still in their shards
     */
    static void destroy(ChangeSet pending, TenantRecord tenant, Collection<GroupRecord> groups) {
        groups.forEach(group -> pending.deleteGroup(tenant, group));
        SoftDeleteRules.eraseGroups(pending, tenant);
        EncryptionRules.destroy(pending, tenant.id());
        pending.offboarding.add(state -> state.forget(tenant.id()));
    }

    /** Removes the tenant from the live tenants, which frees its name. Its data stays in the shards. */
    static @Nullable Refused remove(ChangeSet pending, TenantRecord tenant) {
        if (pending.state().offboarding().isProtected(tenant)) {
            return Refused.conflict(
                    "",
                    "tenant '" + tenant.name() + "' is protected from deletion: run `sluice tenant unprotect "
                            + tenant.name() + "` first");
        }
        Refused moving = MoveRules.refuseWhileMoving(pending.state(), tenant);
        if (moving != null) {
            return moving;
        }
        pending.removed = tenant;
        pending.identities = pending.identities.withoutTenant(tenant.name());
        ShardRoleRules.release(pending, tenant.name());
        pending.changes.add(Change.delete("tenant " + tenant.name()));
        return null;
    }

    public static @Nullable Refused putPlan(ChangeSet pending, ControlCommand.PutPlan put) {
        Plan before = pending.state().plan(put.plan());
        if (before == null && pending.state().plans().size() >= Bounds.PLANS) {
            return Refused.quota("", "this cluster holds " + Bounds.PLANS + " plans, which is its bound");
        }
        LimitSettings old = before == null ? LimitSettings.NONE : before.limits();
        LimitSettings limits = old.patched(put.limits());
        pending.created = before == null;
        if (before == null) {
            pending.changes.add(Change.create("plan " + put.plan()));
        }
        differ(pending, old, limits);
        pending.plan = new Plan(put.plan(), limits);
        return null;
    }

    static Refused noTenant(String name) {
        return Refused.notFound("there is no tenant '" + name + "'; PUT /v1/tenants/" + name + " makes it");
    }

    private static void differ(ChangeSet pending, LimitSettings before, LimitSettings after) {
        for (LimitName name : LimitName.values()) {
            differ(
                    pending,
                    "limit " + name.label(),
                    text(before.amounts().get(name)),
                    text(after.amounts().get(name)));
        }
        differ(pending, "overRate", text(before.rejectOverRate()), text(after.rejectOverRate()));
        differ(pending, CompressionChoice.FIELD, compression(before), compression(after));
    }

    private static String compression(LimitSettings settings) {
        return settings.compression() == null ? "unset" : CompressionChoice.label(settings.compresses());
    }

    private static String text(@Nullable Amount amount) {
        return amount == null ? "unset" : amount.toString();
    }

    private static String text(@Nullable Boolean reject) {
        return reject == null ? "unset" : reject ? "reject" : "pace";
    }

    private static void differ(ChangeSet pending, String what, Object before, Object after) {
        if (!Objects.equals(before, after)) {
            pending.changes.add(Change.update(what, before.toString(), after.toString()));
        }
    }
}
