package io.sluice.tenantmanager.control.rules;

import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.PurgeReceipt;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that protect, soft-delete, undelete and purge tenants. A
 * <em>protected</em> tenant cannot be deleted. A <em>soft-deleted</em> tenant loses its name and its logins, but its
 * data on disk stays for a grace period, during which it can be undeleted. A <em>purge</em> erases that data, and
 * leaves a {@link PurgeReceipt}.
 */
public final class OffboardingRules {
    private OffboardingRules() {}

    public static @Nullable Refused decide(ChangeSet pending, OffboardingCommand command) {
        if (command instanceof OffboardingCommand.UndeleteTenant undelete) {
            DeletedTenant deleted = pending.state().offboarding().find(undelete.account());
            return deleted == null
                    ? notKept(undelete.account())
                    : TenantUndeleteRules.undelete(pending, deleted, undelete.tenant());
        } else if (command instanceof OffboardingCommand.PurgeTenant purge) {
            return purge(pending, purge);
        } else if (command instanceof OffboardingCommand.SealKeptSecret seal) {
            seal(pending, seal);
            return null;
        }
        TenantRecord tenant = pending.state().tenant(command.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(command.tenant());
        }
        if (command instanceof OffboardingCommand.ProtectTenant protect) {
            protect(pending, tenant, protect.on());
            return null;
        }
        return retire(pending, tenant, (OffboardingCommand.RetireTenant) command);
    }

    private static Refused notKept(long account) {
        return Refused.notFound("the tenant with account " + account + " was purged or undeleted meanwhile");
    }

    private static void protect(ChangeSet pending, TenantRecord tenant, boolean on) {
        if (pending.state().offboarding().isProtected(tenant) != on) {
            pending.offboarding.add(state -> state.protect(tenant.id(), on));
            pending.changes.add(Change.update("protected", String.valueOf(!on), String.valueOf(on)));
        }
    }

    private static @Nullable Refused retire(
            ChangeSet pending, TenantRecord tenant, OffboardingCommand.RetireTenant retire) {
        SignInProvider signIn = pending.identities.providers().signIn();
        int shard = pending.placements.dedicatedTo(tenant.name());
        DeletedTenant deleted = new DeletedTenant(
                tenant,
                pending.timeMs(),
                pending.who(),
                pending.timeMs() + retire.keepMs(),
                retire.contents(),
                pending.identities.trustOf(tenant.name()),
                signIn == null ? null : signIn.only(tenant.name()),
                shard,
                pending.placements.of(shard).pinned(),
                retire.terms());
        Refused refused = TenantRules.remove(pending, tenant);
        if (refused != null) {
            return refused;
        }
        // In-memory groups are deleted at once, because memory is scarce and a restart empties them anyway.
        groupsIn(tenant, GroupStorage.MEMORY).forEach(group -> pending.deleteGroup(tenant, group));
        ShortLivedMarks.deleted(pending, deleted);
        if (retire.keepMs() == 0) {
            destroy(pending, deleted, Objects.requireNonNullElse(retire.reason(), PurgeReceipt.REQUESTED), null);
        } else {
            pending.offboarding.add(state -> state.keep(deleted));
        }
        return null;
    }

    private static @Nullable Refused purge(ChangeSet pending, OffboardingCommand.PurgeTenant purge) {
        DeletedTenant deleted = pending.state().offboarding().find(purge.account());
        if (deleted == null || deleted.deletedMs() != purge.deletedMs()) {
            return notKept(purge.account());
        }
        destroy(pending, deleted, purge.reason(), purge.contents());
        ShortLivedMarks.purged(pending, deleted);
        pending.changes.add(Change.delete("data of account " + purge.account() + " (" + purge.reason() + ")"));
        return null;
    }

    private static void destroy(
            ChangeSet pending, DeletedTenant deleted, String reason, @Nullable TenantContents contents) {
        TenantRecord tenant = deleted.record();
        TenantRules.destroy(pending, tenant, groupsIn(tenant, GroupStorage.DISK));
        PurgeReceipt receipt = new PurgeReceipt(
                pending.index(),
                tenant.name(),
                tenant.account(),
                deleted.deletedMs(),
                deleted.deletedBy(),
                pending.timeMs(),
                pending.who(),
                reason,
                tenant.homeGroups().size(),
                tenant.queueCount(),
                tenant.keys().size(),
                contents == null ? deleted.contents() : contents,
                ShortLivedMarks.messages(pending.state(), deleted));
        pending.offboarding.add(state -> state.add(receipt));
    }

    private static List<GroupRecord> groupsIn(TenantRecord tenant, GroupStorage storage) {
        return tenant.groups().values().stream()
                .filter(group -> GroupStorage.of(group.shard()) == storage)
                .toList();
    }

    private static void seal(ChangeSet pending, OffboardingCommand.SealKeptSecret seal) {
        DeletedTenant deleted = pending.state().offboarding().find(seal.account());
        if (deleted != null) {
            TenantRecord tenant = deleted.record();
            TreeMap<String, Key> keys = new TreeMap<>(tenant.keys());
            keys.computeIfPresent(seal.key(), (name, key) -> key.sealedAs(seal.id(), seal.sealed()));
            pending.offboarding.add(state -> state.keep(deleted.with(tenant.withKeys(keys, tenant.changedMs()))));
            KeptKeyRules.seal(pending, tenant.id(), seal.key(), seal.id(), seal.sealed());
        }
    }
}
