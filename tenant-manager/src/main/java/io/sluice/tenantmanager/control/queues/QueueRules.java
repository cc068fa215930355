package io.sluice.tenantmanager.control.queues;

import io.sluice.protocol.DeadLetterRoute;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.Names;
import io.sluice.protocol.OptionRules;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the default options of a new queue, and validates a queue's options and labels when a control command
 * creates or changes it. Each check returns a refusal or null. Its parameter {@code field} is the queue's path in the
 * request, with which the refusal names the offending field.
 */
public final class QueueRules {
    /** The default TTL of a topic, so that an unread topic does not fill the disk. */
    private static final long TOPIC_TTL_MS = 7 * 86_400_000L;

    private QueueRules() {}

    /** The names that these queues give as their dead-letter queues. */
    public static Set<Object> deadLetterQueues(List<QueueSpec> specs) {
        String label = QueueOption.DEAD_LETTER_QUEUE.label();
        return specs.stream().map(spec -> spec.options().get(label)).collect(Collectors.toSet());
    }

    /**
     * Returns the defaults of a new queue. It gets its group's queue type, except that a dead-letter queue is a work
     * queue.
     */
    public static QueueOptions defaults(GroupRecord group, QueueSpec spec, Set<Object> deadLetterQueues) {
        Object form = spec.options().get(QueueOption.FORM.label());
        GroupForm inherited = deadLetterQueues.contains(spec.name()) ? GroupForm.WORK : group.form();
        if (String.valueOf(form == null ? inherited : form).equals(GroupForm.STREAM.label())) {
            return FormRules.forCompaction(FormRules.adapted(QueueOptions.DEFAULT, GroupForm.STREAM), spec.options());
        }
        if (String.valueOf(form == null ? inherited : form).equals(GroupForm.STATE.label())) {
            return FormRules.adapted(QueueOptions.DEFAULT, GroupForm.STATE);
        }
        boolean topic = String.valueOf(form == null ? inherited : form).equals(GroupForm.TOPIC.label());
        return topic
                ? QueueOptions.DEFAULT
                        .with(QueueOption.FORM, GroupForm.TOPIC)
                        .with(QueueOption.OVERFLOW, OverflowPolicy.DROP_OLDEST)
                        .with(QueueOption.TTL_MS, TOPIC_TTL_MS)
                : QueueOptions.DEFAULT;
    }

    /**
     * Checks the limits on labels. Every node has all labels in memory, so there is also a limit for the whole tenant.
     */
    public static @Nullable Refused checkLabels(TenantRecord tenant, GroupRecord group, String field) {
        for (QueueRecord queue : group.queues().values()) {
            if (queue.labels().size() > Bounds.LABELS_PER_QUEUE || queue.labelChars() > Bounds.LABEL_CHARS_PER_QUEUE) {
                return Refused.quota(
                        field + "labels",
                        "queue " + group.name() + "/" + queue.name() + " would have "
                                + queue.labels().size()
                                + " labels of " + queue.labelChars() + " characters; at most "
                                + Bounds.LABELS_PER_QUEUE + " of " + Bounds.LABEL_CHARS_PER_QUEUE + " are allowed");
            }
        }
        long chars = Stream.concat(
                        tenant.groups().values().stream().filter(other -> other.id() != group.id()), Stream.of(group))
                .flatMap(each -> each.queues().values().stream())
                .mapToLong(QueueRecord::labelChars)
                .sum();
        return chars <= Bounds.LABEL_CHARS_PER_TENANT
                ? null
                : Refused.quota(
                        field + "labels",
                        "the labels of all queues of tenant '" + tenant.name() + "' would have " + chars
                                + " characters; at most " + Bounds.LABEL_CHARS_PER_TENANT + " are allowed");
    }

    /**
     * @param before the queue as it was, null for a new one
     * @param version the format version of the cluster
     */
    public static @Nullable Refused check(
            GroupRecord group, QueueRecord queue, @Nullable QueueRecord before, int version, String field) {
        QueueOptions options = queue.options();
        for (QueueOption<?> option : QueueOption.ALL) {
            if (options.get(option) instanceof Long value && (value < 0 || value > Bounds.MAX_OPTION)) {
                return Refused.invalid(
                        field + option.label(),
                        option.label() + " must be 0 to " + Bounds.MAX_OPTION + ", is " + value);
            }
        }
        String name = group.name() + "/" + queue.name();

        String alias = MappedNames.aliasProblem(queue.name(), options.get(QueueOption.ALIAS));
        if (alias != null) {
            return Refused.invalid(field + "alias", alias);
        }
        Refused refused = checkOptions(options, before, name, field);
        refused = refused == null ? checkHeldStream(options, version, name, field) : refused;
        refused = refused == null ? PartitionRules.check(group, queue, before, field) : refused;
        refused = refused == null ? OrderRules.check(group, queue, before, field) : refused;

        QueueRecord fixed = FormatFeature.CHANGED_MATCHES.isIn(version) ? null : before;
        refused = refused == null ? checkSubscriptions(queue, fixed, name, field) : refused;
        refused = refused == null ? SelectorRules.check(queue, fixed, name, field) : refused;
        refused = refused == null ? checkModes(queue, name, field) : refused;
        return refused == null ? checkDeadLetters(group, queue, field) : refused;
    }

    private static @Nullable Refused checkHeldStream(QueueOptions options, int version, String name, String field) {
        boolean expires = options.get(QueueOption.TTL_MS) > 0;
        QueueOption<?> other = expires ? QueueOption.TTL_MS : QueueOption.COMPACT;
        return options.get(QueueOption.KEEP_UNACKED)
                        && (expires || options.get(QueueOption.COMPACT))
                        && !FormatFeature.HELD_STREAM_OPTIONS.isIn(version)
                ? Refused.invalid(
                        field + QueueOption.KEEP_UNACKED,
                        "stream " + name + " cannot have both keepUnacked and " + other + " below format version "
                                + FormatFeature.HELD_STREAM_OPTIONS.since() + ": " + FormatVersion.REMEDY)
                : null;
    }

    private static @Nullable Refused checkOptions(
            QueueOptions options, @Nullable QueueRecord before, String name, String field) {
        String standard = options.get(QueueOption.DEFAULT_SUBSCRIPTION);
        String problem = standard.isEmpty() ? null : Names.problem("defaultSubscription", standard);
        if (problem != null) {
            return Refused.invalid(field + "defaultSubscription", problem);
        }
        if (before != null && before.options().get(QueueOption.KEY_SYNTAX) != options.get(QueueOption.KEY_SYNTAX)) {
            return Refused.conflict(
                    field + "keySyntax",
                    "keySyntax of queue " + name + " cannot change: delete the queue and make it anew");
        }
        String fairBy = options.get(QueueOption.FAIR_BY);
        if (!fairBy.matches("|key|header:.+")) {
            return Refused.invalid(
                    field + "fairBy",
                    "fairBy of queue " + name + " must be 'key' or 'header:NAME', is '" + fairBy + "'");
        }
        for (OptionRules.Misfit misfit : OptionRules.check(options, name)) {
            // Other problems of a dead-letter exchange are reported by checkDeadLetters, which adds the queue's name.
            if (misfit.field() != QueueOption.DEAD_LETTER_EXCHANGE || misfit.namesQueue()) {
                return Refused.invalid(field + misfit.field(), misfit.text());
            }
        }
        return null;
    }

    /** @param before the queue whose filters must stay, or null if they may change */
    private static @Nullable Refused checkSubscriptions(
            QueueRecord queue, @Nullable QueueRecord before, String name, String field) {
        SortedMap<String, String> declared = queue.declaredSubscriptions();

        for (Map.Entry<String, String> entry : declared.entrySet()) {
            String problem = new SubscriptionSpec(entry.getKey(), entry.getValue(), true)
                    .problem(queue.options().get(QueueOption.KEY_SYNTAX));
            String known =
                    before == null ? null : before.declaredSubscriptions().get(entry.getKey());
            if (problem != null) {
                return Refused.invalid(field + "subscriptions", problem);
            }
            if (known != null && !known.equals(entry.getValue())) {
                return Refused.conflict(
                        field + "subscriptions",
                        "subscription '" + entry.getKey() + "' of queue " + name + " has the filter '" + known
                                + "', which cannot change: take it out, delete it, and declare it anew");
            }
        }
        return null;
    }

    private static @Nullable Refused checkModes(QueueRecord queue, String name, String field) {
        for (Map.Entry<String, String> entry :
                queue.options().get(QueueOption.MODES).entries().entrySet()) {
            String subject = "subscription '" + entry.getKey() + "' of queue " + name;
            if (!SubscriptionMode.isText(entry.getValue())) {
                return Refused.invalid(
                        field + "modes",
                        "the mode of " + subject + " must be shared, single or keyed, is '" + entry.getValue() + "'");
            }
            if (!queue.declaredSubscriptions().containsKey(entry.getKey())
                    && (entry.getKey().isEmpty()
                            || !entry.getKey().equals(queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION)))) {
                return Refused.invalid(
                        field + "modes",
                        subject + " is not declared: add it to subscriptions, or take it out of modes");
            }
        }
        return null;
    }

    private static @Nullable Refused checkDeadLetters(GroupRecord group, QueueRecord queue, String field) {
        String target = queue.deadLetterQueue();
        String name = group.name() + "/" + queue.name();
        String problem = DeadLetterRoute.problem(queue.options());
        if (problem != null) {
            return Refused.invalid(field + "deadLetterExchange", "queue " + name + ": " + problem);
        }
        if (target.equals(queue.name())) {
            return Refused.invalid(field + "deadLetterQueue", "queue " + name + " cannot be its own dead-letter queue");
        }
        QueueRecord dead = group.queues().get(target);
        if (!target.isEmpty() && dead == null) {
            return Refused.invalid(
                    field + "deadLetterQueue",
                    "group '" + group.name() + "' has no queue '" + target + "': make it first or in the same request");
        }
        if (dead != null && dead.form() != GroupForm.WORK) {
            return Refused.invalid(
                    field + "deadLetterQueue",
                    "queue " + group.name() + "/" + target + " has form '" + dead.form()
                            + "': dead letters need a queue of form 'work'");
        }
        return null;
    }
}
