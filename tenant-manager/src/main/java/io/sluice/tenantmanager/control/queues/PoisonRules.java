package io.sluice.tenantmanager.control.queues;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.RabbitArguments;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a queue group needs a stored definition of its default dead-letter queue. That queue takes the poison
 * messages of queues that name no dead-letter queue. Usually it has no definition, and the data shard creates it as a
 * temporary queue.
 *
 * <p>A dead letter stays in its partition, and a temporary queue has no partitions. So if a queue with partitions uses
 * the default dead-letter queue, the group defines that queue with at least as many partitions.
 */
public final class PoisonRules {
    private static final String NAME = QueueOption.DEFAULT_DEAD_LETTER_QUEUE;

    private PoisonRules() {}

    /** Whether the queue needs a definition of the default dead-letter queue. */
    public static boolean needsDefinition(QueueRecord queue) {
        return queue.partitions() > 1
                && queue.options().get(QueueOption.POISON).equals("dead-letter")
                && queue.deadLetterQueue().isEmpty()
                && !queue.name().equals(NAME);
    }

    /**
     * Returns the specification that creates the default dead-letter queue or adds partitions to it; null if the group
     * needs neither.
     */
    public static @Nullable QueueSpec missing(GroupRecord group) {
        int needed = group.queues().values().stream()
                .filter(PoisonRules::needsDefinition)
                .mapToInt(QueueRecord::partitions)
                .max()
                .orElse(0);
        QueueRecord known = group.queues().get(NAME);
        if (needed <= (known == null ? 0 : known.partitions())) {
            return null;
        }
        Map<String, Object> options = new HashMap<>(Map.of(QueueOption.PARTITIONS.label(), (long) needed));
        if (known == null) {
            options.put(QueueOption.FORM.label(), GroupForm.WORK.label());
            options.put(QueueOption.MAX_DELIVERIES.label(), RabbitArguments.NO_DELIVERY_LIMIT);
        }
        return new QueueSpec(NAME, options, Map.of());
    }

    /** The dead-letter queue that must be defined for this queue; empty for none. */
    public static String deadLetterQueue(QueueRecord queue) {
        return needsDefinition(queue) ? NAME : queue.deadLetterQueue();
    }
}
