package io.sluice.tenantmanager.control.queues;

import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import org.jspecify.annotations.Nullable;

/**
 * Validates the option {@code orderBy}, which makes a queue deliver in order the messages with the same value of a
 * header. That value is hashed once, when the message is published, and the hash is stored with the message. So the
 * option cannot change later, and a dead-letter queue that keeps order must use the same header as its source queues.
 */
final class OrderRules {
    private OrderRules() {}

    /** @param before the queue as it was, null for a new one */
    static @Nullable Refused check(GroupRecord group, QueueRecord queue, @Nullable QueueRecord before, String field) {
        String orderBy = orderBy(queue);
        String option = "orderBy of queue " + group.name() + "/" + queue.name();
        if (!orderBy.isEmpty() && !orderBy.matches("header:.+")) {
            return Refused.invalid(field + "orderBy", option + " must be 'header:NAME', is '" + orderBy + "'");
        }
        if (before != null && !orderBy(before).equals(orderBy)) {
            return Refused.conflict(field + "orderBy", option + " cannot change: make another queue");
        }
        if (before == null && !orderBy.isEmpty() && !orders(queue)) {
            return Refused.invalid(field + "orderBy", option + " needs orderByKey: set that to true");
        }
        Refused refused = checkDeadLetters(queue, group.queues().get(queue.deadLetterQueue()), field);
        if (before != null && !orders(before) && orders(queue)) {
            for (QueueRecord source : group.queues().values()) {
                if (refused == null && source.deadLetterQueue().equals(queue.name())) {
                    refused = checkDeadLetters(source, queue, field);
                }
            }
        }
        return refused;
    }

    private static @Nullable Refused checkDeadLetters(QueueRecord source, @Nullable QueueRecord dead, String field) {
        return dead == null || !orders(dead) || orderBy(dead).equals(orderBy(source))
                ? null
                : Refused.invalid(
                        field + "orderBy",
                        "queue '" + dead.name() + "' takes the dead letters of '" + source.name()
                                + "', so it needs the same orderBy, or no orderByKey");
    }

    private static boolean orders(QueueRecord queue) {
        return queue.options().get(QueueOption.ORDER_BY_KEY);
    }

    private static String orderBy(QueueRecord queue) {
        return queue.options().get(QueueOption.ORDER_BY);
    }
}
