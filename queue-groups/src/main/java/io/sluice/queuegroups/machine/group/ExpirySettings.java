package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.machine.context.ClientExpiry;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;

/**
 * Applies the shard's {@link ClientExpiry} to existing state. A sweep does so when the settings change. State that the
 * sweep could not reach gets them when it enters service: after a move, an import or an undeletion.
 */
public final class ExpirySettings {
    private ExpirySettings() {}

    static void applyTo(GroupMachine group) {
        if (group.context().shard().has(FormatFeature.CLIENT_EXPIRY)) {
            group.sessionStates().applyExpiryLimits();
            if (group.context().limits().expiry().subscriptionMs() > 0) {
                group.queues().all().forEach(queue -> applyTo(group.context(), group.queues(), queue));
            }
        }
    }

    /** Applies the settings to the subscriptions of one queue, unless it is soft-deleted. */
    public static void applyTo(GroupMachine group, Queue queue) {
        applyTo(group.context(), group.queues(), queue);
    }

    static void applyTo(GroupContext context, Queues queues, Queue queue) {
        NamedSubscriptions named = queue.namedSubscriptions();
        if (named == null
                || context.limits().expiry().subscriptionMs() == 0
                || queues.softDeleted().isFrozen(queue.definition().queueId())) {
            return;
        }
        queues.scheduler().touch(queue);
        named.topicSubscriptions().defaultExpiry().applyToAll();
    }
}
