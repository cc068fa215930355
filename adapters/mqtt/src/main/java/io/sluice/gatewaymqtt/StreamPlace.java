package io.sluice.gatewaymqtt;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueView;

/**
 * The subscription in which a session keeps its place in a stream that it reads as {@code $queue/GROUP/QUEUE}.
 *
 * <p>A session state cannot own subscriptions in other groups, so this one expires by itself. It is named after the
 * client, so that a client that often starts a new session leaves only one behind. Stateless.
 */
final class StreamPlace {
    private static final long MIN_EXPIRY_MS = 60_000;
    private static final long MAX_EXPIRY_MS = 30L * 24 * 3_600_000;

    private StreamPlace() {}

    /**
     * {@link SubscriptionSpec#NONE} for all but Kafka's topics, and for a session that lasts only as long as this
     * connection.
     *
     * @param resumed whether an earlier connection made the filter; a new filter begins with the next message
     */
    static SubscriptionSpec spec(SessionContext context, QueueAddress queue, boolean resumed) {
        if (!(context.isKept() || resumed) || !isReadAlone(context, queue)) {
            return SubscriptionSpec.NONE;
        }
        Principal principal = context.access().principal;
        String name = MappedNames.subscription(String.join(
                "\0", "mqtt." + context.request().clientId(), principal.keyName(), principal.subject(), queue.group()));
        long expiryMs = Math.max(
                MIN_EXPIRY_MS, Math.min(MAX_EXPIRY_MS, context.request().expiryMs()));
        return new SubscriptionSpec(name, "", true)
                .withExpireAfterMs(expiryMs)
                .withStart(StartPosition.LATEST)
                .withSeek(!resumed);
    }

    /** The consumers of a stream with a default subscription share that one. */
    private static boolean isReadAlone(SessionContext context, QueueAddress address) {
        QueueView queue =
                context.link().loop.directory.queue(context.access().principal.tenantId(), address);
        return queue != null
                && queue.labels().containsKey(KafkaNames.MARK)
                && queue.options().get(QueueOption.FORM) == GroupForm.STREAM
                && queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty();
    }
}
