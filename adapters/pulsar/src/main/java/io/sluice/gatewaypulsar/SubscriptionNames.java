package io.sluice.gatewaypulsar;

import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.MappedNames;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.vertx.core.Future;
import java.util.Map;

/**
 * Keeps the clients' own names of durable subscriptions whose names are mapped, so that the admin API can list them.
 * They are labels of the topics that clients have created. A name that cannot be kept is listed as it is mapped.
 * <em>Confined to:</em> the client's event loop.
 */
record SubscriptionNames(Topics topics, QueueChanges changes) {
    /** Half of the labels that a queue may have. */
    static final int MAX_NAMES = 50;

    private static final String PREFIX = ClientDeclaration.PULSAR_PREFIX + "subscription.";

    /** Returns the client's name for a subscription of the stream. */
    static String of(QueueView stream, String mapped) {
        String name = stream.labels().getOrDefault(PREFIX + mapped, mapped);
        return MappedNames.subscription(name).equals(mapped) ? name : mapped;
    }

    /** Never fails. A client subscribes to all partitions, so only the first one keeps the name. */
    Future<?> keep(TopicName topic, String name) {
        String mapped = MappedNames.subscription(name);
        QueueView stream = mapped.equals(name) || topic.partition() > 0 ? null : topics.queue(topic.address());
        boolean isNeeded = stream != null
                && topics.mayManage(topic.address())
                && stream.labels().containsKey(ClientDeclaration.PULSAR_MARK)
                && !stream.labels().containsKey(PREFIX + mapped)
                && stream.labels().size() < MAX_NAMES;
        var label = new QueueAdmin.Settings(Map.of(), Map.of(PREFIX + mapped, name));
        return isNeeded ? changes.change(topic.address(), now -> label).otherwiseEmpty() : Future.succeededFuture();
    }
}
