package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ImportStep;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.queues.QueueRules;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.StagedTenant;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that import an exported tenant into a running cluster. The first command
 * <em>stages</em> the tenant: it gets ids and shards, but clients cannot see it. Its messages are then copied into the
 * data shards, and a last command makes it visible or cancels the import. The tenant's quotas are not checked, so that
 * it arrives unchanged.
 */
public final class ImportRules {
    private static final int MAX_STAGED = 16;

    private ImportRules() {}

    public static @Nullable Refused decide(ChangeSet pending, ImportStep step) {
        if (step instanceof ImportStep.CancelImport cancel) {
            cancel(pending, tenant -> tenant.id() == cancel.tenantId());
            return null;
        }
        if (pending.state().tenant(step.target()) != null) {
            return Refused.conflict(
                    "",
                    "there is a tenant '" + step.target() + "' already: import under another name, or delete it first");
        }
        if (pending.state().tenants().size() >= Bounds.TENANTS) {
            return Refused.quota("", "this cluster holds " + Bounds.TENANTS + " tenants: delete one first");
        }
        if (step instanceof ImportStep.ImportKeys more) {
            return addKeys(pending, more);
        }
        return step instanceof ImportStep.BeginImport begin
                ? begin(pending, begin)
                : finish(pending, (ImportStep.FinishImport) step);
    }

    private static @Nullable Refused begin(ChangeSet pending, ImportStep.BeginImport begin) {
        cancel(pending, tenant -> tenant.name().equals(begin.target()));
        if (pending.imports.size() >= MAX_STAGED) {
            return Refused.quota("", MAX_STAGED + " imports are under way: wait for one to end");
        }
        TenantRecord tenant = begin.tenant()
                .withIdentity(pending.nextId(), begin.tenant().account(), begin.target())
                .withGroups(new TreeMap<>(), pending.timeMs());
        for (GroupRecord group : begin.tenant().groups().values()) {
            for (QueueRecord queue : group.queues().values()) {
                Refused refused = QueueRules.check(
                        group, queue, queue, FormatVersion.NEWEST, group.name() + "/" + queue.name() + ".");
                if (refused != null) {
                    return refused;
                }
            }
            tenant = tenant.withGroup(placed(pending, tenant, group, begin.shardCount()), pending.timeMs());
        }
        pending.imports = Stream.concat(
                        pending.imports.stream(), Stream.of(new StagedTenant(tenant, begin.node(), pending.timeMs())))
                .toList();
        pending.changes.add(Change.create("import of tenant " + begin.tenant().name()));
        return null;
    }

    private static GroupRecord placed(ChangeSet pending, TenantRecord tenant, GroupRecord group, int shardCount) {
        GroupForm form = PlacementRules.hasStream(group) ? GroupForm.STREAM : group.form();
        int shard = PlacementRules.shardOfNew(
                pending, tenant, new ControlCommand.GroupSpec(group.name(), form, List.of()), shardCount);
        TreeMap<String, QueueRecord> queues = new TreeMap<>(group.queues());
        queues.replaceAll((name, queue) -> new QueueRecord(
                pending.nextId(),
                name,
                queue.options(),
                queue.labels(),
                pending.index(),
                /* ready= */ false,
                queue.importedId(),
                queue.mergesInto()));
        return new GroupRecord(
                pending.nextId(),
                group.name(),
                group.form(),
                GroupStorage.of(group.shard()).in(shard),
                /* ready= */ false,
                queues);
    }

    private static Refused notStaged() {
        return Refused.conflict("", "the import timed out, or a later one under the same name replaced it");
    }

    private static @Nullable Refused addKeys(ChangeSet pending, ImportStep.ImportKeys more) {
        List<Key> keys =
                more.keys().stream().map(key -> renumbered(pending, key)).toList();
        pending.imports = pending.imports.stream()
                .map(staged -> staged.tenant().id() == more.tenantId() ? staged.withKeys(keys) : staged)
                .toList();
        return pending.imports.stream().anyMatch(staged -> staged.tenant().id() == more.tenantId())
                ? null
                : notStaged();
    }

    private static @Nullable Refused finish(ChangeSet pending, ImportStep.FinishImport finish) {
        List<TenantRecord> staged = unstage(pending, tenant -> tenant.id() == finish.tenantId());
        if (staged.isEmpty()) {
            return notStaged();
        }
        TreeMap<String, Key> keys = new TreeMap<>();
        for (Key key : finish.keys()) {
            if (key.signing() != null
                    && pending.state().hasAccessKeyId(key.signing().accessKeyId())) {
                return Refused.conflict("", "another import took the id of key '" + key.name() + "': import again");
            }
            keys.put(key.name(), renumbered(pending, key));
        }
        if (pending.state().plan(finish.plan().name()) == null) {
            if (pending.state().plans().size() >= Bounds.PLANS) {
                return Refused.quota("", "this cluster holds " + Bounds.PLANS + " plans, which is its bound");
            }
            pending.plan = finish.plan();
            pending.changes.add(Change.create("plan " + finish.plan().name()));
        }
        if (!finish.trust().equals(ClientTrust.NONE)) {
            pending.identities = pending.identities.withTrust(finish.target(), finish.trust(), finish.seed());
        }
        TenantRecord tenant = staged.get(0).withKeys(staged.get(0).keyTable().with(keys.values()), pending.timeMs());
        define(pending, tenant.withIdentity(tenant.id(), pending.state().freeAccount(tenant.account()), tenant.name()));
        return null;
    }

    /**
     * Makes the tenant visible, and sends its definitions to the shards. That gives the groups that were copied from
     * the archive the tenant's new name, and creates the in-memory groups.
     */
    private static void define(ChangeSet pending, TenantRecord tenant) {
        pending.tenant = tenant;
        pending.created = true;
        pending.changes.add(Change.create("tenant " + tenant.name()));
        for (GroupRecord group : tenant.groups().values()) {
            pending.defineGroup(tenant, group);
            group.queues().values().forEach(queue -> pending.defineQueue(tenant, group, queue));
        }
    }

    private static Key renumbered(ChangeSet pending, Key key) {
        return key.withSecrets(
                renumbered(pending, key.secret()), key.old() == null ? null : renumbered(pending, key.old()));
    }

    private static Key.Secret renumbered(ChangeSet pending, Key.Secret secret) {
        return new Key.Secret(
                pending.nextId(), secret.hash(), secret.createdMs(), secret.endsMs(), secret.madeBy(), secret.sealed());
    }

    private static void cancel(ChangeSet pending, Predicate<TenantRecord> which) {
        for (TenantRecord tenant : unstage(pending, which)) {
            tenant.groups().values().forEach(group -> pending.dropImport(tenant, group));
            EncryptionRules.destroy(pending, tenant.id());
            pending.changes.add(Change.delete("unfinished import of tenant " + tenant.name()));
        }
    }

    private static List<TenantRecord> unstage(ChangeSet pending, Predicate<TenantRecord> which) {
        List<StagedTenant> before = pending.imports;
        pending.imports =
                before.stream().filter(staged -> !which.test(staged.tenant())).toList();
        return before.stream().map(StagedTenant::tenant).filter(which).toList();
    }
}
