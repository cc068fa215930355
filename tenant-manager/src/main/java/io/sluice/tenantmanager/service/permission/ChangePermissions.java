package io.sluice.tenantmanager.service.permission;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.QueueRole;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.api.FlowAccess;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.KeySpec;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.IdentityCommand;
import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.rules.SoftDeleteRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedItem;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a tenant's API key may request an administrative command, such as deleting a queue or creating
 * another API key. A command that is not named here is only for operators, who run the cluster. The private methods
 * return the reason for a denial, or null if the command is allowed. Safe for any thread.
 *
 * @param force whether the request has {@code --force}. A newly defined queue may then displace a client's temporary
 *     queue of the same name, which is renamed, and that needs further permissions
 */
public record ChangePermissions(ControlState state, boolean force) {
    private static final String ALL = "*";

    /**
     * Returns the refusal if the API key may not request the command, or null.
     *
     * @param key null for an operator
     */
    public @Nullable Refused refuse(ControlCommand command, @Nullable Principal key) {
        if (key == null) {
            return null;
        }
        String name = command.target().split(":", 2)[0];
        TenantRecord tenant = state.tenant(name);
        if (tenant == null || tenant.id() != key.tenantId()) {
            return Refused.notFound("there is no tenant '" + name + "'");
        } else if (command instanceof LimitCommand.PatchRules patch) {
            return LimitRuleAccess.check(key, tenant, state.effectiveLimits(tenant), patch);
        } else if (command instanceof SoftDeleteCommand.UndeleteItem undelete) {
            return ofItems(tenant, List.of(undelete.id()), item -> ofUndeletion(key, tenant, item, undelete));
        } else if (command instanceof SoftDeleteCommand.UndeleteSubscription undelete) {
            return Refused.forbidden(deniedManage(key, undelete.group(), undelete.queue()));
        } else if (command instanceof SoftDeleteCommand.EraseItems erase) {
            return ofItems(tenant, erase.ids(), item -> deniedItem(key, tenant, item));
        } else if (command instanceof KeptKeyCommand kept) {
            return ofSoftDeletedKeys(key, tenant, kept);
        } else if (command instanceof ShareCommand share) {
            return Refused.forbidden(ShareAccess.denied(key, state.shares().of(tenant.id()), share));
        }
        return Refused.forbidden(ofQueues(key, tenant, command));
    }

    private @Nullable String ofQueues(Principal key, TenantRecord tenant, ControlCommand command) {
        if (command instanceof ControlCommand.PutQueue put) {
            return ofQueue(key, tenant, put.group(), put.queue());
        } else if (command instanceof ControlCommand.PutGroup put) {
            return ofGroup(key, tenant, put.group());
        } else if (command instanceof ControlCommand.PutTenant put && namesNoSetting(put)) {
            String denied = firstDenial(Stream.of(
                    put.namesOwnership() ? deniedManage(key, ALL, ALL) : null,
                    firstDenial(put.groups().stream().map(group -> ofGroup(key, tenant, group)))));
            return denied != null ? denied : firstDenial(put.keys().stream().map(spec -> ofKey(key, tenant, spec)));
        } else if (command instanceof SoftDeleteCommand.RetireItem retire) {
            return ofQueues(key, tenant, retire.forGood());
        } else if (command instanceof SoftDeleteCommand.RetireSubscription retire) {
            return ofQueues(key, tenant, retire.forGood());
        } else if (command instanceof ControlCommand.DeleteGroup delete) {
            return deniedManage(key, delete.group(), ALL);
        } else if (command instanceof ControlCommand.DeleteQueue delete) {
            return deniedManage(key, delete.group(), delete.queue());
        } else if (command instanceof ControlCommand.PurgeQueue purge) {
            return deniedManage(key, purge.group(), purge.queue());
        } else if (command instanceof ControlCommand.DropSubscription drop) {
            return deniedManage(key, drop.group(), drop.queue());
        }
        return ofLogins(key, tenant, command);
    }

    private static boolean namesNoSetting(ControlCommand.PutTenant put) {
        return put.mustExist()
                && put.displayName() == null
                && put.plan() == null
                && put.weight() == null
                && put.limits().equals(LimitPatch.NOTHING);
    }

    private @Nullable String ofGroup(Principal key, TenantRecord tenant, GroupSpec group) {
        String denied = deniedManage(key, group.name(), ALL);
        return denied != null
                ? denied
                : firstDenial(group.queues().stream().map(queue -> ofQueue(key, tenant, group.name(), queue)));
    }

    private @Nullable String ofQueue(Principal key, TenantRecord tenant, String group, QueueSpec spec) {
        GroupRecord home = tenant.groups().get(group);
        QueueRecord before = home == null ? null : home.queues().get(spec.name());
        QueueOptions options = before == null ? QueueOptions.DEFAULT : before.options();
        QueueOptions after = options.with(spec.options());
        return firstDenial(Stream.of(
                deniedManage(key, group, spec.name()),
                RoutingAccess.denied(key, group, spec.options()),
                RoutingAccess.deniedAnew(key, group, spec.name(), options, after),
                before == null
                        ? ofNamesake(key, group, spec.name())
                        : RoutingAccess.deniedPoison(key, group, spec.name(), options, after)));
    }

    private @Nullable String ofNamesake(Principal key, String group, String name) {
        if (isReservedForMerges(state, name)) {
            // The next merge would mistake this queue's messages for those of a deleted queue.
            return "the name '" + name + "' is reserved for `queue undelete --merge`: choose another one, or "
                    + FormatVersion.REMEDY;
        }
        return force ? FlowAccess.deniedRead(key, group, name, QueueSurvey.replacedName(name)) : null;
    }

    private @Nullable Refused ofItems(
            TenantRecord tenant, List<Long> ids, Function<DeletedItem, @Nullable String> denial) {
        Map<Long, DeletedItem> kept = state.offboarding().items().of(tenant.id());
        List<DeletedItem> items =
                ids.stream().map(kept::get).filter(Objects::nonNull).toList();
        return items.size() < ids.size()
                ? SoftDeleteRules.notKept()
                : Refused.forbidden(firstDenial(items.stream().map(denial)));
    }

    /** Returns why the API key may not manage the soft-deleted queue, group or subscription, or null. */
    public static @Nullable String deniedItem(Principal key, TenantRecord tenant, DeletedItem item) {
        return deniedManage(key, tenant.present(item.home()).name(), item.isGroup() ? ALL : permissionName(item));
    }

    private static String permissionName(DeletedItem item) {
        QueueRole role = item.queueIn(item.home()).role();
        return role.hasOrigin() ? role.origin() : item.queue();
    }

    /**
     * Returns why the API key may not undelete the soft-deleted queue or group, or null. Permissions go by name, so an
     * undeletion under another name must not give the key access to messages or routes that it lacked before.
     */
    private @Nullable String ofUndeletion(
            Principal key, TenantRecord tenant, DeletedItem item, SoftDeleteCommand.UndeleteItem to) {
        String group = tenant.present(item.home()).name();
        if (!item.isGroup()
                && group.equals(to.group())
                && state.has(FormatFeature.QUEUE_MERGES)
                && to.merges(item.queue())) {
            // Its messages and its routes end up under the name that they had.
            return firstDenial(Stream.of(
                    deniedItem(key, tenant, item),
                    to.merge() == null ? FlowAccess.deniedRead(key, group, item.queue(), to.queue()) : null));
        }
        String denied = firstDenial(Stream.of(
                deniedItem(key, tenant, item),
                deniedManage(key, to.group(), item.isGroup() ? ALL : to.queue()),
                item.isGroup() ? null : ofNamesake(key, group, to.queue())));
        if (denied != null || group.equals(to.group()) && item.queue().equals(to.queue())) {
            return denied;
        } else if (item.isGroup()) {
            return FlowAccess.deniedGroupMove(key, group, to.group());
        }
        QueueOptions options = item.queueIn(item.home()).options();
        return firstDenial(Stream.of(
                FlowAccess.deniedMove(key, group, permissionName(item), to.queue()),
                RoutingAccess.deniedAnew(key, group, to.queue(), QueueOptions.DEFAULT, options)));
    }

    /**
     * Checks a command on soft-deleted API keys. To undelete or erase a key, the requester must be allowed to create
     * it, and to revoke the key that it replaces.
     */
    private @Nullable Refused ofSoftDeletedKeys(Principal key, TenantRecord tenant, KeptKeyCommand command) {
        List<Long> ids = List.of();
        List<String> permissions = new ArrayList<>();
        if (command instanceof KeptKeyCommand.RetireKey retire) {
            permissions.addAll(permissionsOf(tenant, retire.key()));
        } else if (command instanceof KeptKeyCommand.RevokeSparing revoke) {
            permissions.addAll(permissionsEnded(tenant, revoke.revocation(), revoke.sparedIds()));
        } else if (command instanceof KeptKeyCommand.UndeleteKey undelete) {
            ids = List.of(undelete.id());
            permissions.addAll(undelete.replace() ? permissionsOf(tenant, undelete.key()) : List.of());
        } else {
            ids = ((KeptKeyCommand.EraseKeys) command).ids();
        }
        for (long id : ids) {
            KeptKey kept = state.offboarding().keys().of(tenant.id()).get(id);
            if (kept == null) {
                return SoftDeleteRules.notKept();
            }
            permissions.addAll(kept.key().permissions());
        }
        return Refused.forbidden(ApiKeyAccess.denied(key, permissions));
    }

    private @Nullable String ofLogins(Principal key, TenantRecord tenant, ControlCommand command) {
        ClientTrust trust = state.identities().trustOf(tenant.name());
        if (command instanceof ControlCommand.AddKey add) {
            return ApiKeyAccess.denied(key, add.key().permissions());
        } else if (command instanceof ControlCommand.AddDeviceKeys add) {
            return ApiKeyAccess.denied(key, add.permissions());
        } else if (command instanceof ControlCommand.RotateKey rotate) {
            return ApiKeyAccess.denied(key, permissionsOf(tenant, rotate.key()));
        } else if (command instanceof ControlCommand.EndSecret end) {
            return ApiKeyAccess.denied(key, permissionsOf(tenant, end.key()));
        } else if (command instanceof ControlCommand.RevokeKey revoke) {
            return ApiKeyAccess.denied(key, permissionsEnded(tenant, revoke, List.of()));
        } else if (command instanceof IdentityCommand.PutTrust put) {
            return firstDenial(
                    Stream.of(trust, put.trust()).map(each -> ApiKeyAccess.denied(key, permissionsOf(each))));
        } else if (command instanceof IdentityCommand.RevokeLogin) {
            return ApiKeyAccess.denied(key, permissionsOf(trust));
        }
        return operatorsOnly(key);
    }

    private List<String> permissionsEnded(TenantRecord tenant, ControlCommand.RevokeKey revoke, List<Long> sparedIds) {
        return state.offboarding().keys().endedBy(tenant, revoke.key(), revoke.made(), sparedIds).stream()
                .flatMap(each -> each.permissions().stream())
                .toList();
    }

    private static @Nullable String ofKey(Principal key, TenantRecord tenant, KeySpec spec) {
        return firstDenial(Stream.of(spec.permissions(), permissionsOf(tenant, spec.name()))
                .map(permissions -> ApiKeyAccess.denied(key, permissions)));
    }

    private static List<String> permissionsOf(TenantRecord tenant, String name) {
        return Stream.ofNullable(tenant.keys().get(name))
                .flatMap(each -> each.permissions().stream())
                .toList();
    }

    private static List<String> permissionsOf(ClientTrust trust) {
        return trust.rules().stream()
                .flatMap(rule -> rule.permissions().stream())
                .toList();
    }

    /**
     * Returns whether the name is reserved for the source of a merge, which is a soft-deleted queue whose messages move
     * into its successor. That is so only in format version 5, which recognizes such a source by its name.
     */
    public static boolean isReservedForMerges(ControlState state, String name) {
        return QueueSurvey.isMergeName(name)
                && state.has(FormatFeature.QUEUE_MERGES)
                && !state.has(FormatFeature.QUEUE_ROLES);
    }

    public static String operatorsOnly(Principal key) {
        return "only the operator may do this, and API key '" + key.keyName()
                + "' belongs to a tenant: send the admin token";
    }

    /** Returns why the API key may not change that queue, or null. */
    public static @Nullable String deniedManage(Principal key, String group, String queue) {
        return key.permissions().mayManage(group, queue)
                ? null
                : "API key '" + key.keyName() + "' needs the permission manage:" + Partitions.home(group) + "/" + queue
                        + " for this";
    }

    public static @Nullable String firstDenial(Stream<@Nullable String> denials) {
        return denials.filter(Objects::nonNull).findFirst().orElse(null);
    }
}
