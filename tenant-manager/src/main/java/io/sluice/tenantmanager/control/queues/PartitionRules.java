package io.sluice.tenantmanager.control.queues;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates the number of a queue's partitions, and changes of that number: it never decreases, and that of a state
 * queue never changes. Each method returns a refusal or null.
 */
public final class PartitionRules {
    private PartitionRules() {}

    /** @param before the queue as it was, null for a new one */
    static @Nullable Refused check(GroupRecord group, QueueRecord queue, @Nullable QueueRecord before, String field) {
        String name = "queue " + group.name() + "/" + queue.name();
        long count = queue.options().get(QueueOption.PARTITIONS);
        if (count < 1 || count > Partitions.MAX_COUNT) {
            return Refused.invalid(
                    field + "partitions",
                    "partitions of " + name + " must be 1 to " + Partitions.MAX_COUNT + ", is " + count);
        }
        Refused refused = before == null ? null : checkChange(name, before, queue, field);
        QueueRecord dead = group.queues().get(PoisonRules.deadLetterQueue(queue));
        if (refused == null && dead != null && dead.options().get(QueueOption.PARTITIONS) < count) {
            return Refused.invalid(
                    field + "partitions",
                    "dead letters of " + name + " stay in their partition: set partitions of '" + dead.name() + "' to "
                            + count + " first, or in the same request");
        }
        return refused;
    }

    /** Refuses the uses of partitions that need a later format version. */
    public static @Nullable Refused checkVersion(
            GroupRecord group, QueueRecord queue, @Nullable QueueRecord before, int version, String field) {
        boolean topicGrows = before != null
                && queue.partitions() > before.partitions()
                && (before.form() == GroupForm.TOPIC || queue.form() == GroupForm.TOPIC);
        if (topicGrows && !FormatFeature.TOPIC_GROWTH.isIn(version)) {
            return Refused.conflict(
                    field + "partitions",
                    "topic " + group.name() + "/" + queue.name() + " can get more partitions only from format version "
                            + FormatFeature.TOPIC_GROWTH.since() + " on, since its subscriptions would miss messages: "
                            + FormatVersion.REMEDY);
        }
        if (queue.partitions() == 1 || FormatFeature.PARTITION_OPTIONS.isIn(version)) {
            return null;
        }
        for (QueueOption<?> option : List.of(QueueOption.ACK_TIMEOUT_MS, QueueOption.POISON)) {
            Object standard = QueueOptions.DEFAULT.get(option);
            if (!queue.options().get(option).equals(standard)) {
                return Refused.invalid(
                        field + option.label(),
                        "queue " + group.name() + "/" + queue.name() + " can have both partitions and " + option
                                + " only from format version " + FormatFeature.PARTITION_OPTIONS.since()
                                + " on: " + FormatVersion.REMEDY + ", or set " + option + " to '" + standard + "'");
            }
        }
        return null;
    }

    private static @Nullable Refused checkChange(String name, QueueRecord before, QueueRecord after, String field) {
        if (after.partitions() < before.partitions()) {
            return Refused.conflict(
                    field + "partitions",
                    name + " has " + before.partitions() + " partitions, and no message changes its partition:"
                            + " keep that number, or make another queue");
        }
        boolean state = before.form() == GroupForm.STATE || after.form() == GroupForm.STATE;
        if (after.partitions() > before.partitions() && state) {
            return Refused.conflict(
                    field + "partitions",
                    name + " cannot get more partitions, since old values would stay in their partition:"
                            + " make another state queue, and copy the values");
        }
        return state && before.form() != after.form() && after.partitions() > 1
                ? Refused.conflict(
                        field + "form",
                        name + " has partitions, so it cannot change to or from form 'state': make another queue")
                : null;
    }
}
