package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.queues.FormRules;
import io.sluice.tenantmanager.control.queues.QueueRules;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Translates between stored definitions and declarations, in which a missing option has its default. Pure. */
public final class ExactDefinitions {
    private ExactDefinitions() {}

    /** The options that a declaration of the queue must name. A pause is no part of it. */
    public static Map<String, Object> options(GroupRecord group, QueueRecord queue) {
        Map<String, Object> named = new LinkedHashMap<>(
                Map.of(QueueOption.FORM.label(), queue.form().label()));
        QueueOptions defaults = defaults(group, new QueueSpec(queue.name(), named, Map.of()), Set.of());
        named.putAll(differences(defaults, queue.options()));
        named.remove(QueueOption.PAUSED.label());
        return named;
    }

    /**
     * A request that makes the group equal to its declaration, but deletes no queue.
     *
     * @param before null if it is new
     */
    public static GroupSpec complete(@Nullable GroupRecord before, GroupSpec declared) {
        if (before == null) {
            return declared;
        }
        GroupForm form = Objects.requireNonNullElse(declared.form(), GroupForm.WORK);
        GroupStorage storage = Objects.requireNonNullElse(declared.storage(), GroupStorage.DISK);
        GroupRecord after = new GroupRecord(
                before.id(), before.name(), form, storage.in(before.shard()), before.ready(), before.queues());
        List<QueueSpec> specs = declared.queues().stream()
                .map(spec -> withClientsPart(before, spec))
                .toList();
        Set<Object> deadLetterQueues = QueueRules.deadLetterQueues(specs);
        List<QueueSpec> queues = specs.stream()
                .map(spec -> complete(before.queues().get(spec.name()), spec, defaults(after, spec, deadLetterQueues)))
                .toList();
        return new GroupSpec(
                declared.name(),
                form,
                queues,
                storage == GroupStorage.of(before.shard()) ? declared.storage() : storage);
    }

    private static QueueSpec withClientsPart(GroupRecord group, QueueSpec declared) {
        QueueRecord before = group.queues().get(declared.name());
        if (before == null) {
            return declared;
        }
        ClientDeclaration kept = ClientDeclaration.kept(
                group.name() + "/" + before.name(),
                before.options(),
                before.labels(),
                declared.options(),
                declared.labels().keySet());
        // Only what an export names: an older format refuses even the default of a newer option.
        Map<String, Object> options = new TreeMap<>(options(group, before));
        options.keySet().retainAll(kept.options());
        options.putAll(declared.options());
        Map<String, @Nullable String> labels = new TreeMap<>();
        labels.putAll(before.labels());
        labels.keySet().retainAll(kept.labels());
        labels.putAll(declared.labels());
        return new QueueSpec(declared.name(), options, labels);
    }

    private static QueueSpec complete(@Nullable QueueRecord before, QueueSpec declared, QueueOptions defaults) {
        if (before == null) {
            return declared;
        }
        QueueOptions wanted = defaults.with(declared.options());
        Map<String, Object> named = new TreeMap<>(declared.options());
        named.put(QueueOption.FORM.label(), wanted.json(QueueOption.FORM));
        Map<String, Object> resets = differences(FormRules.changed(before.options(), named), wanted);
        resets.remove(QueueOption.PAUSED.label());
        // A change of form sets it. Without it, each of the former consumers would get every message.
        resets.remove(QueueOption.DEFAULT_SUBSCRIPTION.label());
        // Its default depends on the format under which the queue was made.
        resets.remove(QueueOption.ABSENT_SESSIONS.label());
        // Their number never falls.
        resets.remove(QueueOption.PARTITIONS.label());
        named.putAll(resets);
        Map<String, @Nullable String> labels = new TreeMap<>();
        before.labels().keySet().forEach(name -> labels.put(name, null));
        labels.putAll(declared.labels());
        return new QueueSpec(declared.name(), named, labels);
    }

    private static QueueOptions defaults(GroupRecord group, QueueSpec spec, Set<Object> deadLetterQueues) {
        return StorageRules.defaults(group, QueueRules.defaults(group, spec, deadLetterQueues));
    }

    private static Map<String, Object> differences(QueueOptions from, QueueOptions to) {
        Map<String, Object> changed = new LinkedHashMap<>();
        for (QueueOption<?> option : QueueOption.ALL) {
            if (!from.json(option).equals(to.json(option))) {
                changed.put(option.label(), to.json(option));
            }
        }
        return changed;
    }
}
