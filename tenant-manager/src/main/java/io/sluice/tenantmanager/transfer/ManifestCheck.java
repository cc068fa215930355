package io.sluice.tenantmanager.transfer;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.Names;
import io.sluice.protocol.Partitions;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.Ownership;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantKeys;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.CompiledPermissions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates the {@link TenantManifest} of an archive that is being imported: names, limits, groups, partitions and API
 * keys. The archive is an uploaded file, and these definitions are appended to the control shard's Raft log, where
 * every node relies on them.
 */
final class ManifestCheck {
    private ManifestCheck() {}

    /** @throws RuntimeException that names the first field that is missing or wrong */
    static void run(TenantManifest manifest, int format) {
        TenantRecord tenant = manifest.tenant();
        require(Names.isValid(tenant.name()) && tenant.displayName() != null, "name");
        require(Ownership.problem(tenant.owner()) == null && Ownership.problem(tenant.contact()) == null, "owner");
        require(tenant.weight() >= 1 && tenant.weight() <= Bounds.MAX_WEIGHT, "weight");
        require(tenant.account() >= Bounds.FIRST_ACCOUNT && tenant.account() <= Bounds.LAST_ACCOUNT, "account");
        require(
                Names.isValid(tenant.plan())
                        && tenant.plan().equals(manifest.plan().name()),
                "plan");
        require(tenant.groups().size() <= Bounds.GROUPS_PER_TENANT, "number of groups");
        require(
                tenant.groups().values().stream()
                                .mapToLong(group -> group.queues().size())
                                .sum()
                        <= Bounds.QUEUES_PER_TENANT,
                "number of queues");
        require(isWithinBounds(tenant.keyTable().totals(), FormatFeature.DEVICE_KEYS.isIn(format)), "number of keys");
        tenant.limits().amounts().forEach(ManifestCheck::limit);
        manifest.plan().limits().amounts().forEach(ManifestCheck::limit);
        tenant.limits().allRules().forEach(rule -> {
            require(rule.scope() != null, "limit rule");
            limit(rule.limit(), rule.amount());
        });
        tenant.groups().forEach(ManifestCheck::group);
        tenant.groups().values().forEach(group -> partitions(tenant, group, format));
        tenant.keys().forEach(ManifestCheck::key);
        manifest.trust().rules().forEach(rule -> permissions(rule.permissions()));
        List<String> listed = manifest.contents().stream()
                .map(TenantManifest.GroupContent::group)
                .toList();
        require(
                listed.equals(TenantManifest.groupsOnDisk(tenant).stream()
                        .map(GroupRecord::name)
                        .toList()),
                "contents");
        manifest.contents()
                .forEach(content -> require(
                        content.format() >= 1 && content.format() <= format && content.localQueues() != null,
                        "content of " + content.group()));
    }

    private static boolean isWithinBounds(TenantKeys.Totals keys, boolean many) {
        return keys.permanent() <= (many ? Bounds.KEYS_PER_TENANT : Bounds.FEW_KEYS_PER_TENANT)
                && keys.devices() <= (many ? Bounds.DEVICE_KEYS_PER_TENANT : 0)
                && keys.expiring() <= Bounds.EXPIRING_KEYS_PER_TENANT
                && keys.signing() <= Bounds.SIGNING_KEYS_PER_TENANT;
    }

    private static void limit(LimitName name, Amount amount) {
        boolean isRate = amount.value() >= 1
                && amount.value() <= Bounds.MAX_RATE_PER_SECOND
                && amount.burst() >= 1
                && amount.burst() <= Bounds.MAX_BURST;
        require(amount.unlimited() || !name.isRate() || isRate, "limit " + name.label());
    }

    private static void group(String name, GroupRecord group) {
        require(
                Partitions.problem(name) == null
                        && Partitions.numberIn(name) != 0
                        && name.equals(group.name())
                        && group.form() != null,
                "group " + name);
        group.queues()
                .forEach((key, queue) -> require(
                        Names.isValidQueue(key)
                                && key.equals(queue.name())
                                && queue.options() != null
                                && !queue.labels().containsValue(null),
                        "queue " + key));
    }

    /**
     * Checks that a group's queues agree with their previous and next partitions. Partition N of each queue is stored
     * in the <em>sibling group</em> {@code GROUP~N}. A sibling group without queues is valid, because it contained a
     * partition of a deleted queue.
     */
    private static void partitions(TenantRecord tenant, GroupRecord group, int format) {
        String home = Partitions.home(group.name());
        int number = Math.max(0, Partitions.numberIn(group.name()));
        GroupRecord previous = number == 0 ? group : tenant.groups().get(Partitions.group(home, number - 1));
        GroupRecord next = tenant.groups().get(Partitions.group(home, number + 1));
        require(previous != null && (number == 0 || FormatFeature.PARTITIONS.isIn(format)), "group " + group.name());
        for (QueueRecord queue : group.queues().values()) {
            int count = queue.partitions();
            require(
                    number < count
                            && hasAlike(previous, queue)
                            && (number + 1 == count || hasAlike(next, queue))
                            && (count == 1 || GroupStorage.of(group.shard()) == GroupStorage.DISK),
                    "partitions of queue " + home + "/" + queue.name());
        }
    }

    private static boolean hasAlike(@Nullable GroupRecord group, QueueRecord queue) {
        QueueRecord other = group == null ? null : group.queues().get(queue.name());
        return other != null && other.options().equals(queue.options());
    }

    private static void key(String name, Key key) {
        require(Names.isValid(name) && name.equals(key.name()) && key.seed() != null, "key " + name);
        permissions(key.permissions());
        Key.Signing signing = key.signing();
        require(signing == null || (signing.accessKeyId() != null && Names.isValid(signing.group())), "key " + name);
        key.secrets().forEach(secret -> {
            require(secret.hash().matches("[0-9a-f]{64}") && secret.madeBy() != null, "secret of key " + name);
            require((signing == null) == (secret.sealed() == null), "secret of key " + name);
        });
    }

    private static void permissions(List<String> permissions) {
        permissions.forEach(each -> require(CompiledPermissions.problem(each) == null, "permission " + each));
    }

    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new IllegalArgumentException("wrong " + what);
        }
    }
}
