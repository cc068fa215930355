package io.sluice.tenantmanager.control.rules;

import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.identity.Identities;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.identity.SignInProvider;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the undelete of a soft-deleted tenant, whose data has stayed in the data shards. The tenant
 * gets back its id, groups, API keys and login settings, and its dedicated shard if that is still free. Its in-memory
 * groups start empty.
 */
final class TenantUndeleteRules {
    private TenantUndeleteRules() {}

    static @Nullable Refused undelete(ChangeSet pending, DeletedTenant deleted, String name) {
        Refused refused = check(pending.state(), deleted.record(), name);
        if (refused != null) {
            return refused;
        }
        TenantRecord named = deleted.record().withName(name);
        TreeMap<String, GroupRecord> groups = new TreeMap<>(named.groups());
        groups.replaceAll((same, group) ->
                GroupStorage.of(group.shard()) == GroupStorage.MEMORY ? recreate(pending, group) : group);
        TenantRecord tenant = named.withGroups(groups, pending.timeMs());
        groups.values().forEach(group -> define(pending, tenant, group));
        pending.tenant = tenant;
        pending.offboarding.add(state -> state.undelete(tenant.id(), pending.timeMs()));
        pending.changes.add(Change.create("tenant " + name + " from account " + tenant.account()));
        ShortLivedMarks.undeleted(pending, deleted);
        restoreLogins(pending, deleted, name);
        ShardRoleRules.reclaim(pending, tenant, deleted.dedicatedShard(), deleted.pinned());
        return null;
    }

    private static @Nullable Refused check(ControlState state, TenantRecord tenant, String name) {
        if (state.tenant(name) != null) {
            return Refused.conflict(
                    "", "another tenant has the name '" + name + "' now: choose a free one with --as or ?as=");
        }
        if (state.tenants().size() >= Bounds.TENANTS) {
            return Refused.quota("", "this cluster holds its " + Bounds.TENANTS + " tenants: delete one first");
        }
        // An imported copy of the tenant may have the same access key ids.
        Set<String> own = accessKeyIds(tenant).collect(Collectors.toSet());
        return own.isEmpty()
                ? null
                : state.tenants().values().stream()
                        .filter(other -> accessKeyIds(other).anyMatch(own::contains))
                        .findFirst()
                        .map(other -> Refused.conflict(
                                "", "tenant '" + other.name() + "' has the same signing keys: revoke them there first"))
                        .orElse(null);
    }

    private static Stream<String> accessKeyIds(TenantRecord tenant) {
        return tenant.keys().values().stream()
                .map(Key::signing)
                .filter(Objects::nonNull)
                .map(Key.Signing::accessKeyId);
    }

    /**
     * Recreates an in-memory group with new ids. Its shard has deleted the group, and never accepts the same ids again.
     */
    private static GroupRecord recreate(ChangeSet pending, GroupRecord group) {
        TreeMap<String, QueueRecord> queues = new TreeMap<>(group.queues());
        queues.replaceAll((name, queue) -> new QueueRecord(
                        pending.nextId(), name, queue.options(), queue.labels(), pending.index(), /* ready= */ false)
                .withMergesInto(queue.mergesInto()));
        return new GroupRecord(pending.nextId(), group.name(), group.form(), group.shard(), /* ready= */ false, queues);
    }

    /**
     * Sends the group's definition to its shard again, because the tenant may have a new name. It also sends the queues
     * that are not marked as ready, because confirmations that arrived while the tenant was deleted were ignored.
     */
    private static void define(ChangeSet pending, TenantRecord tenant, GroupRecord group) {
        pending.defineGroup(tenant, group);
        group.queues().values().stream()
                .filter(queue -> !queue.ready())
                .sorted(Comparator.comparing(queue -> !queue.deadLetterQueue().isEmpty()))
                .forEach(queue -> pending.defineQueue(tenant, group, queue));
    }

    private static void restoreLogins(ChangeSet pending, DeletedTenant deleted, String name) {
        pending.identities = pending.identities.withTrust(name, deleted.trust(), "");
        Identities.Providers providers = pending.identities.providers();
        SignInProvider now = providers.signIn();
        SignInProvider then = deleted.signIn();
        // At another provider, the same group names mean other people.
        if (now != null && then != null && now.issuer().equals(then.issuer())) {
            List<SignInProvider.Grant> grants = new ArrayList<>(now.grants());
            then.grants()
                    .forEach(grant ->
                            grants.add(new SignInProvider.Grant(grant.group(), null, name, grant.permissions())));
            pending.identities = pending.identities.withProviders(
                    new Identities.Providers(providers.origins(), now.withGrants(grants)), "");
        }
    }
}
