package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.KeySyntax;
import io.sluice.queuegroups.machine.context.ClientExpiry;

/**
 * Gives the operator's {@link ClientExpiry#subscriptionMs} to the durable subscriptions of one topic that have no
 * expiry of their own. Declared subscriptions never expire, and those of an MQTT topic end with their sessions.
 */
public record DefaultExpiry(TopicSubscriptions subscriptions, TopicParts parts) {
    /** Returns whether the subscription has got the default. The caller must start or stop its expiry. */
    boolean applyTo(TopicSubscription subscription) {
        long defaultMs = parts.context().limits().expiry().subscriptionMs();
        boolean applies = defaultMs > 0
                && subscription.expireAfterMs == 0
                && subscription.isDurable()
                && !subscription.isDeclared()
                && parts.topicTotals().definition().keySyntax() != KeySyntax.MQTT;
        if (applies) {
            subscription.expireAfterMs = defaultMs;
        }
        return applies;
    }

    /** Applies a new default. The expiry of an unused subscription starts now. */
    public void applyToAll() {
        for (TopicSubscription each : subscriptions.all()) {
            if (applyTo(each) && (each.isDormant() || each.subscription().userCount() == 0)) {
                each.restartExpiry();
                subscriptions.scheduleExpiry(each);
            }
        }
    }
}
