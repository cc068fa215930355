package io.sluice.gatewaypulsar;

import io.sluice.protocol.SubscriptionMode;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.SubscriptionAdmin.Partition;
import io.sluice.tenantmanager.api.SubscriptionAdmin.Subscription;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Writes the sums of some partitions as Pulsar's statistics of a topic. Stateless. */
final class TopicStats {
    /** Scripts count the consumers of a subscription, so each has an entry. */
    static final int MAX_LISTED_CONSUMERS = 1_000;

    private TopicStats() {}

    static JsonObject of(QueueView stream, List<Partition> partitions) {
        long backlogBytes = sum(
                partitions,
                partition -> partition.subscriptions().stream()
                        .filter(Subscription::durable)
                        .mapToLong(Subscription::backlogBytes)
                        .max()
                        .orElse(0));
        return JsonObject.of(
                "msgInCounter", sum(partitions, Partition::published),
                "storageSize", sum(partitions, Partition::bytes),
                "backlogSize", backlogBytes,
                "deduplicationStatus", Topics.deduplicationOf(stream).isEmpty() ? "Disabled" : "Enabled",
                "subscriptions", subscriptions(stream, partitions));
    }

    /** Returns the statistics of each subscription, by the name that its clients use. */
    static JsonObject subscriptions(QueueView stream, List<Partition> partitions) {
        Map<String, List<Subscription>> byName = new TreeMap<>();
        partitions.stream()
                .flatMap(partition -> partition.subscriptions().stream())
                .forEach(each -> byName.computeIfAbsent(each.name(), name -> new ArrayList<>())
                        .add(each));
        JsonObject all = new JsonObject();
        byName.forEach((name, parts) -> all.put(SubscriptionNames.of(stream, name), subscription(parts)));
        return all;
    }

    private static JsonObject subscription(List<Subscription> parts) {
        long backlog = sum(parts, Subscription::backlog);
        int consumers = (int) Math.min(MAX_LISTED_CONSUMERS, sum(parts, Subscription::consumers));
        return JsonObject.of(
                        "msgBacklog", backlog,
                        "msgBacklogNoDelayed", backlog,
                        "backlogSize", sum(parts, Subscription::backlogBytes),
                        "unackedMessages", sum(parts, Subscription::unacked),
                        "durable", parts.getFirst().durable(),
                        "isDurable", parts.getFirst().durable(),
                        "consumers", new JsonArray(Collections.nCopies(consumers, Map.of())))
                .put("type", typeOf(parts.getFirst().mode()));
    }

    /** A subscription does not record whether its single consumer is exclusive. */
    private static String typeOf(SubscriptionMode mode) {
        return switch (mode) {
            case SHARED -> "Shared";
            case KEYED -> "Key_Shared";
            case SINGLE -> "Failover";
            case DEFAULT -> "None";
        };
    }

    private static <T> long sum(List<T> all, ToLongFunction<T> value) {
        return all.stream().mapToLong(value).sum();
    }
}
