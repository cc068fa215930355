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

/**
 * Translates between stored queue definitions and the <em>declarations</em> in the files that the CLI's {@code export}
 * writes and {@code apply} reads. An option that a declaration omits has its default, but an option that a control
 * command omits keeps its current value. To apply a declaration, the command must therefore name the options to reset.
 * The class changes no state.
 */
public final class ExactDefinitions {
    private ExactDefinitions() {}

    /**
     * Returns the options that a declaration of the queue must name: its type, and all others that differ from their
     * defaults, except {@code paused}.
     */
    public static Map<String, Object> options(GroupRecord group, QueueRecord queue) {
        Map<String, Object> named = new LinkedHashMap<>(
                Map.of(QueueOption.FORM.label(), queue.form().label()));
        QueueOptions defaults = defaults(group, new QueueSpec(queue.name(), named, Map.of()), Set.of());
        named.putAll(differences(defaults, queue.options()));
        named.remove(QueueOption.PAUSED.label());
        return named;
    }

    /**
     * Returns the request that makes a group equal to its declaration, by resetting omitted options and labels. It
     * deletes no queue. It does not reset {@code paused}, the partition count, the default subscription,
     * {@code absentSessions}, or the settings that a protocol client relies on ({@link ClientDeclaration}).
     *
     * @param before null for a new group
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
        // Name only the options that differ from their defaults, as an export does. An older format version refuses a
        // command that names a newer option, even with its default value.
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
        // A change of the queue type sets this option. Without it, each former consumer would get every message.
        resets.remove(QueueOption.DEFAULT_SUBSCRIPTION.label());
        // This option's default depends on the format version in which the queue was created.
        resets.remove(QueueOption.ABSENT_SESSIONS.label());
        // The number of partitions never decreases.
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
