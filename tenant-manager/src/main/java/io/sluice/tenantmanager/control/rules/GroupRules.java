package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeySyntax;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.PutQueue;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.queues.FormRules;
import io.sluice.tenantmanager.control.queues.PartitionRules;
import io.sluice.tenantmanager.control.queues.PoisonRules;
import io.sluice.tenantmanager.control.queues.QueueRules;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that create, change, purge and delete queue groups and queues. A queue
 * group is a named set of one tenant's queues that are stored in the same data shard. Each method records its changes
 * in the {@link ChangeSet} and returns null, or returns a refusal.
 */
public final class GroupRules {
    private GroupRules() {}

    public static @Nullable Refused put(ChangeSet pending, ControlCommand.PutGroup put) {
        TenantRecord tenant = pending.state().tenant(put.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(put.tenant());
        }
        boolean exists = tenant.groups().containsKey(put.group().name());
        if (!exists && put.mustExist()) {
            return noGroup(tenant, put.group().name());
        }
        pending.tenant = tenant;
        pending.created = !exists;
        return merge(pending, put.group(), put.shardCount(), "");
    }

    public static @Nullable Refused putQueue(ChangeSet pending, PutQueue put) {
        TenantRecord tenant = pending.state().tenant(put.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(put.tenant());
        }
        GroupRecord group = tenant.groups().get(put.group());
        if (group == null) {
            return noGroup(tenant, put.group());
        }
        QueueRecord before = group.queues().get(put.queue().name());
        if (before != null && put.ifVersion() != null && put.ifVersion() != before.version()) {
            return Refused.conflict("", "queue '" + before.name() + "' has changed meanwhile: send the request again");
        }
        boolean exists = before != null;
        if (!exists && put.mode() == PutQueue.Mode.PATCH) {
            return noQueue(group, put.queue().name());
        }
        pending.tenant = tenant;
        pending.created = !exists;
        Refused refused = merge(
                pending, new GroupSpec(group.name(), null, List.of(put.queue())), /* shardCount= */ 1, /* field= */ "");
        if (refused == null && exists && put.mode() == PutQueue.Mode.CREATE && !pending.changes.isEmpty()) {
            return Refused.conflict(
                    "", "there is a queue '" + put.queue().name() + "' already, and it is set in another way");
        }
        return refused == null
                ? null
                : new Refused(refused.reason(), refused.field().replace("queues[0].", ""), refused.message());
    }

    /**
     * Merges a group's specification into the change set's tenant.
     *
     * @param field the path of the group in the request
     */
    static @Nullable Refused merge(ChangeSet pending, GroupSpec spec, int shardCount, String field) {
        TenantRecord tenant = Objects.requireNonNull(pending.tenant);
        GroupRecord before = tenant.groups().get(spec.name());
        if (before != null
                && spec.form() != null
                && spec.form() != before.form()
                && !pending.state().has(FormatFeature.FORM_CHANGES)) {
            return Refused.conflict(
                    field + "form",
                    "group '" + spec.name() + "' has form '" + before.form().label()
                            + "', which cannot change: delete the group and make it anew");
        }
        Refused refused = SiblingRules.refuseDefinition(spec.name(), field + "name");
        refused = refused == null && before == null ? groupQuota(pending, tenant, field) : refused;
        if (refused != null) {
            return refused;
        }
        GroupRecord base =
                before != null ? withForm(pending, before, spec.form()) : blank(pending, tenant, spec, shardCount);
        Map<String, Integer> changed = new LinkedHashMap<>();
        GroupRecord group = mergeQueues(pending, base, spec.queues(), changed);
        group = withDefaultDeadLetters(pending, group, changed);
        refused = check(pending, tenant, group, changed, field);
        if (refused == null
                && spec.queues().stream().anyMatch(queue -> !queue.labels().isEmpty())) {
            refused = QueueRules.checkLabels(tenant, group, field);
        }
        if (refused != null) {
            return refused;
        }
        pending.touchedGroups.add(group.id());
        if (!group.equals(before)) {
            pending.tenant = tenant.withGroup(group, pending.timeMs());
        }
        define(pending, tenant, group, before == null, changed);
        PlacementRules.followStreams(pending, tenant, base, group);
        refused = StorageRules.apply(pending, tenant, group, spec.storage(), field);
        return refused == null ? SiblingRules.follow(pending, group.name(), field) : refused;
    }

    /**
     * Adds or grows the default dead-letter queue if the group needs it. Its errors are reported for the request's
     * first queue.
     */
    private static GroupRecord withDefaultDeadLetters(
            ChangeSet pending, GroupRecord group, Map<String, Integer> changed) {
        QueueSpec missing = pending.state().has(FormatFeature.MERGED_TRIALS) ? PoisonRules.missing(group) : null;
        return missing == null ? group : mergeQueues(pending, group, List.of(missing), changed);
    }

    /** Changes the group's queue type, which is only the default for its new queues. */
    private static GroupRecord withForm(ChangeSet pending, GroupRecord group, @Nullable GroupForm form) {
        if (form == null || form == group.form()) {
            return group;
        }
        pending.changes.add(Change.update(
                "form of new queues in group " + group.name(), group.form().label(), form.label()));
        return new GroupRecord(group.id(), group.name(), form, group.shard(), group.ready(), group.queues());
    }

    /** Makes a new MQTT topic limit the messages that wait for disconnected clients, unless its options set that. */
    private static QueueOptions limitAbsentSessions(ChangeSet pending, QueueOptions options) {
        boolean open = options.get(QueueOption.KEY_SYNTAX) == KeySyntax.MQTT
                && options.get(QueueOption.ABSENT_SESSIONS).isEmpty();
        return open && pending.state().has(FormatFeature.SESSION_LINES)
                ? options.with(QueueOption.ABSENT_SESSIONS, "bound")
                : options;
    }

    private static GroupRecord blank(ChangeSet pending, TenantRecord tenant, GroupSpec spec, int shardCount) {
        pending.changes.add(Change.create("group " + spec.name()));
        GroupForm form = spec.form() == null ? GroupForm.WORK : spec.form();
        int shard = PlacementRules.shardOfNew(pending, tenant, spec, shardCount);
        GroupStorage storage = spec.storage() == null ? GroupStorage.DISK : spec.storage();
        return new GroupRecord(
                pending.nextId(), spec.name(), form, storage.in(shard), /* ready= */ false, new TreeMap<>());
    }

    /**
     * Merges the queues into a group.
     *
     * @param changed receives the name of each new or changed queue, with its position in the request
     */
    private static GroupRecord mergeQueues(
            ChangeSet pending, GroupRecord base, List<QueueSpec> specs, Map<String, Integer> changed) {
        TreeMap<String, QueueRecord> queues = new TreeMap<>(base.queues());
        Set<Object> deadLetterQueues = QueueRules.deadLetterQueues(specs);
        for (int i = 0; i < specs.size(); i++) {
            QueueSpec spec = specs.get(i);
            String address = base.name() + "/" + spec.name();
            QueueRecord before = queues.get(spec.name());
            QueueOptions options = before == null
                    ? limitAbsentSessions(
                            pending,
                            StorageRules.defaults(base, QueueRules.defaults(base, spec, deadLetterQueues))
                                    .with(spec.options()))
                    : FormRules.changed(before.options(), spec.options());
            SortedMap<String, String> labels = labels(before, spec);
            if (before == null) {
                long id = pending.nextId();
                queues.put(
                        spec.name(),
                        new QueueRecord(id, spec.name(), options, labels, pending.index(), /* ready= */ false)
                                .withMergesInto(pending.ordinaryMergesInto(spec.name())));
                pending.changes.add(
                        Change.create("queue " + address, options.toMap().isEmpty() ? "" : options.toString()));
                changed.put(spec.name(), i);
                continue;
            }
            QueueRecord after = before.withLabels(labels);
            if (!after.equals(before)) {
                pending.changes.add(Change.update(
                        "labels of queue " + address, before.labels().toString(), labels.toString()));
            }
            if (!options.equals(before.options())) {
                after = after.withOptions(options, pending.index());
                pending.changes.add(
                        Change.update("queue " + address, before.options().toString(), options.toString()));
                changed.put(spec.name(), i);
            }
            queues.put(spec.name(), after);
        }
        return base.withQueues(queues);
    }

    private static SortedMap<String, String> labels(@Nullable QueueRecord before, QueueSpec spec) {
        TreeMap<String, String> labels = new TreeMap<>(before == null ? Map.of() : before.labels());
        spec.labels().forEach((name, value) -> {
            if (value == null) {
                labels.remove(name);
            } else {
                labels.put(name, value);
            }
        });
        return labels;
    }

    static @Nullable Refused check(
            ChangeSet pending, TenantRecord tenant, GroupRecord group, Map<String, Integer> changed, String field) {
        for (Map.Entry<String, Integer> entry : changed.entrySet()) {
            QueueRecord queue = Objects.requireNonNull(group.queues().get(entry.getKey()));
            GroupRecord before = tenant.groups().get(group.name());
            QueueRecord same = before == null ? null : before.queues().get(queue.name());
            String at = field + "queues[" + entry.getValue() + "].";
            int version = pending.state().cluster().version();
            Refused refused = FormRules.checkChange(group, queue, same, version, at);
            refused = refused == null ? QueueRules.check(group, queue, same, version, at) : refused;
            refused = refused == null ? PartitionRules.checkVersion(group, queue, same, version, at) : refused;
            if (refused != null) {
                return refused;
            }
        }
        GroupRecord before = tenant.groups().get(group.name());
        int had = before == null ? 0 : before.queues().size();
        int added = group.queues().size() - had;
        return added == 0
                ? null
                : quota(pending, tenant, LimitName.QUEUES, tenant.queueCount(), added, field + "queues");
    }

    static @Nullable Refused groupQuota(ChangeSet pending, TenantRecord tenant, String field) {
        return quota(pending, tenant, LimitName.GROUPS, tenant.homeGroups().size(), /* added= */ 1, field + "name");
    }

    private static @Nullable Refused quota(
            ChangeSet pending, TenantRecord tenant, LimitName limit, int used, int added, String field) {
        int bound = limit == LimitName.GROUPS ? Bounds.GROUPS_PER_TENANT : Bounds.QUEUES_PER_TENANT;
        long set = pending.state().effectiveLimits(tenant).quota(limit);
        long max = set < 0 || pending.beyondQuotas ? bound : Math.min(set, bound);
        if (used + added <= max) {
            return null;
        }
        return Refused.quota(
                field,
                "quota '" + limit.label() + "' of tenant '" + tenant.name() + "' is " + max + ", " + used
                        + " are in use and " + added + " more are asked for"
                        + (max < bound ? ": raise the limit or delete some" : ": delete some"));
    }

    private static void define(
            ChangeSet pending, TenantRecord tenant, GroupRecord group, boolean isNew, Map<String, Integer> changed) {
        if (isNew) {
            pending.defineGroup(tenant, group);
        }
        pending.defineQueues(
                tenant,
                group,
                changed.keySet().stream()
                        .map(name -> Objects.requireNonNull(group.queues().get(name)))
                        .toList());
    }

    public static @Nullable Refused delete(ChangeSet pending, ControlCommand.DeleteGroup delete) {
        TenantRecord tenant = pending.state().tenant(delete.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(delete.tenant());
        }
        TreeMap<String, GroupRecord> groups = new TreeMap<>(tenant.groups());
        GroupRecord group = groups.remove(delete.group());
        if (group == null) {
            return noGroup(tenant, delete.group());
        }
        Refused moving = MoveRules.refuseWhileMoving(pending.state(), group);
        if (moving != null) {
            return moving;
        }
        pending.deleteGroup(tenant, group);
        pending.tenant = tenant.withGroups(groups, pending.timeMs());
        pending.changes.add(Change.delete("group " + group.name()));
        return SiblingRules.follow(pending, group.name(), "");
    }

    public static @Nullable Refused deleteQueue(ChangeSet pending, ControlCommand.DeleteQueue delete) {
        TenantRecord tenant = pending.state().tenant(delete.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(delete.tenant());
        }
        GroupRecord group = tenant.groups().get(delete.group());
        if (group == null) {
            return noGroup(tenant, delete.group());
        }
        QueueRecord queue = group.queues().get(delete.queue());
        if (queue == null) {
            return noQueue(group, delete.queue());
        }
        for (QueueRecord other : group.queues().values()) {
            if (PoisonRules.deadLetterQueue(other).equals(queue.name())) {
                return Refused.conflict(
                        "",
                        "queue '" + other.name() + "' uses '" + queue.name()
                                + "' as its dead-letter queue: change or delete that one first");
            }
        }
        pending.deleteQueue(tenant, group, queue);
        pending.tenant = tenant.withGroup(group.withoutQueue(queue.name()), pending.timeMs());
        pending.changes.add(Change.delete("queue " + group.name() + "/" + queue.name()));
        return SiblingRules.follow(pending, group.name(), "");
    }

    public static @Nullable Refused purge(ChangeSet pending, ControlCommand.PurgeQueue purge) {
        return require(pending, purge.tenant(), purge.group(), purge.queue());
    }

    public static @Nullable Refused dropSubscription(ChangeSet pending, ControlCommand.DropSubscription drop) {
        Refused refused = require(pending, drop.tenant(), drop.group(), drop.queue());
        GroupRecord group =
                pending.tenant == null ? null : pending.tenant.groups().get(drop.group());
        QueueRecord queue = group == null ? null : group.queues().get(drop.queue());
        if (refused != null || queue == null || !drop.delete()) {
            return refused;
        }
        if (queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION).equals(drop.subscription())) {
            return Refused.conflict(
                    "",
                    "subscription '" + drop.subscription() + "' is the defaultSubscription of queue " + drop.group()
                            + "/" + drop.queue() + ": change that option first");
        }
        return queue.declaredSubscriptions().containsKey(drop.subscription())
                ? Refused.conflict(
                        "",
                        "subscription '" + drop.subscription() + "' belongs to the definition of queue " + drop.group()
                                + "/" + drop.queue() + ": take it out of its 'subscriptions' first")
                : null;
    }

    /** Refuses the command unless the queue exists. Changes nothing. */
    private static @Nullable Refused require(ChangeSet pending, String tenantName, String groupName, String queue) {
        TenantRecord tenant = pending.state().tenant(tenantName);
        if (tenant == null) {
            return TenantRules.noTenant(tenantName);
        }
        // Until the cluster enables SOLE_PARTITION_ADDRESS, NAME~0 is valid only if the group has more partitions.
        boolean takesZero = pending.state().has(FormatFeature.SOLE_PARTITION_ADDRESS)
                || tenant.groups().containsKey(Partitions.group(Partitions.home(groupName), 1));
        GroupRecord group =
                takesZero ? tenant.group(groupName) : tenant.groups().get(groupName);
        if (group == null) {
            return noGroup(tenant, groupName);
        }
        if (!group.queues().containsKey(queue)) {
            return noQueue(group, queue);
        }
        pending.tenant = tenant;
        return null;
    }

    static Refused noGroup(TenantRecord tenant, String name) {
        if (Partitions.numberIn(name) != Partitions.ALL
                && tenant.groups().containsKey(Partitions.group(Partitions.home(name), 1))) {
            return Refused.notFound("no queue of group '" + Partitions.home(name) + "' has a partition "
                    + Partitions.numberIn(name) + ": `queue get` lists those of a queue");
        }
        return Refused.notFound("tenant '" + tenant.name() + "' has no group '" + name + "'; PUT /v1/tenants/"
                + tenant.name() + "/groups/" + name + " makes it");
    }

    private static Refused noQueue(GroupRecord group, String name) {
        return Refused.notFound("group '" + group.name() + "' has no queue '" + name + "'");
    }
}
