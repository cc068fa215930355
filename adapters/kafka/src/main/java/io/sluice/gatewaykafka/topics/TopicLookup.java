package io.sluice.gatewaykafka.topics;

import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the topics of one client in one view of its tenant. Create one for each request. */
public final class TopicLookup {
    /** The queue whose labels store the broker configs of its group. It is not a topic. */
    public static final String BROKER_CONFIGS = "__broker_configs";

    private final @Nullable TenantView tenant;
    private final @Nullable GroupView home;
    private final String group;
    private final Permissions permissions;

    /** Filled at its first use. */
    private @Nullable Map<Long, String> namesById;

    /** A topic, or else Kafka's error with its cause. */
    public record Found(@Nullable KafkaTopic topic, KafkaError error, String message) {
        /** Returns a partition's error for a request to a coordinator, in which an invalid topic counts as missing. */
        public KafkaError errorOf(int partition) {
            boolean missing = topic == null
                    ? error == KafkaError.INVALID_TOPIC_EXCEPTION
                    : partition < 0 || partition >= topic.partitions();
            return missing ? KafkaError.UNKNOWN_TOPIC_OR_PARTITION : error;
        }
    }

    /** @param tenant null once it is deleted @param group the queue group of the login */
    public TopicLookup(@Nullable TenantView tenant, String group, Permissions permissions) {
        this.tenant = tenant;
        this.home = tenant == null ? null : tenant.groups().get(group);
        this.group = group;
        this.permissions = permissions;
    }

    /** The tenant's quota {@code messageBytes}, or the largest number if it has none. */
    public long maxRecordBytes() {
        return tenant == null || tenant.limits().messageBytes() < 0
                ? Long.MAX_VALUE
                : tenant.limits().messageBytes();
    }

    /** Finds a topic. The result does not reveal whether it exists to a client without the permission. */
    public Found find(String name, TopicAccess access) {
        if (!KafkaNames.isTopic(name)) {
            return invalid("the topic's name is not valid: use 1 to 249 of A-Z a-z 0-9 . _ -, but not '.' or '..'");
        } else if (name.equals(BROKER_CONFIGS)) {
            return invalid("the name " + name + " is reserved: choose another one");
        }
        String queue = MappedNames.queue(name);
        if (!allows(queue, access)) {
            return new Found(
                    null,
                    KafkaError.TOPIC_AUTHORIZATION_FAILED,
                    "the API key needs the permission " + verb(access, ":" + group + "/" + queue));
        }
        QueueView first = queue(queue);
        if (tenant == null || home == null || first == null) {
            return new Found(
                    null, KafkaError.UNKNOWN_TOPIC_OR_PARTITION, "group '" + group + "' has no topic '" + name + "'");
        } else if (!isStream(first)) {
            return invalid("queue " + group + "/" + queue + " has the queue type '"
                    + first.options().get(QueueOption.FORM)
                    + "': set its option form to 'stream', or choose another name");
        }
        KafkaTopic topic = new KafkaTopic(tenant, home, queue, first);
        return topic.name().equals(name)
                ? new Found(topic, KafkaError.NONE, "")
                : invalid("queue " + group + "/" + queue + " is the topic '" + topic.name() + "': use that name");
    }

    /** The refusal does not name the topic. */
    public Found find(UUID id, TopicAccess access) {
        String name = nameOf(id);
        if (name == null) {
            return new Found(null, KafkaError.UNKNOWN_TOPIC_ID, "group '" + group + "' has no topic with that id");
        }
        return may(name, access)
                ? find(name, access)
                : new Found(
                        null,
                        KafkaError.TOPIC_AUTHORIZATION_FAILED,
                        "the API key needs the permission " + verb(access, "") + " for the topic with that id");
    }

    public Found find(String name, int partition, TopicAccess access) {
        Found found = find(name, access);
        KafkaTopic topic = found.topic();
        return topic == null || partition >= 0 && partition < topic.partitions()
                ? found
                : new Found(
                        null,
                        KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                        "topic '" + name + "' has the partitions 0 to " + (topic.partitions() - 1) + ", not "
                                + partition);
    }

    /** The topics to which the client has that access. */
    public List<KafkaTopic> all(TopicAccess access) {
        return each(access).toList();
    }

    /** The same, found as they are asked for. */
    public Stream<KafkaTopic> each(TopicAccess access) {
        TenantView owner = tenant;
        GroupView view = home;
        return owner == null || view == null
                ? Stream.of()
                : view.queues().entrySet().stream()
                        .filter(each -> isStream(each.getValue())
                                && !each.getKey().equals(BROKER_CONFIGS)
                                && allows(each.getKey(), access))
                        .map(each -> new KafkaTopic(owner, view, each.getKey(), each.getValue()));
    }

    /**
     * The name of the topic with that id, whatever the client may do with it. Null calls for
     * {@link KafkaError#UNKNOWN_TOPIC_ID}.
     */
    public @Nullable String nameOf(UUID id) {
        namesById = namesById == null ? namesById(home) : namesById;
        return id.getMostSignificantBits() == KafkaTopic.ID_PREFIX ? namesById.get(id.getLeastSignificantBits()) : null;
    }

    /** Returns the names of all topics of a queue group by their lasting ids. */
    public static Map<Long, String> namesById(@Nullable GroupView home) {
        Map<Long, String> names = new HashMap<>();
        if (home != null) {
            home.queues().forEach((queue, view) -> {
                if (isStream(view) && !queue.equals(BROKER_CONFIGS)) {
                    names.put(view.lastingId(), KafkaNames.topicOf(queue, view.options()));
                }
            });
        }
        return names;
    }

    /** The topic need not exist. */
    public boolean may(String name, TopicAccess access) {
        return allows(MappedNames.queue(name), access);
    }

    /** Whether the client's API key may publish to any topic name. */
    public boolean mayPublishAnywhere() {
        return permissions.mayPublishIn(group);
    }

    /** A queue of any form, whatever the client may do with it. */
    public @Nullable QueueView queue(String queue) {
        return home == null ? null : home.queues().get(queue);
    }

    private boolean allows(String queue, TopicAccess access) {
        return switch (access) {
            case PUBLISH -> permissions.mayPublish(group, queue);
            case CONSUME -> permissions.mayConsume(group, queue);
            case MANAGE -> permissions.mayManage(group, queue);
            case DESCRIBE ->
                permissions.mayPublish(group, queue)
                        || permissions.mayConsume(group, queue)
                        || permissions.mayManage(group, queue);
        };
    }

    private static String verb(TopicAccess access, String scope) {
        return access == TopicAccess.DESCRIBE
                ? "publish" + scope + " or consume" + scope
                : access.name().toLowerCase(Locale.ROOT) + scope;
    }

    private static boolean isStream(QueueView queue) {
        return queue.options().get(QueueOption.FORM) == GroupForm.STREAM;
    }

    private static Found invalid(String message) {
        return new Found(null, KafkaError.INVALID_TOPIC_EXCEPTION, message);
    }
}
