package io.sluice.gatewayrocketmq;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.session.QueueCreation;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.MessageProperties;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds and creates the topics of one client, and serves its route requests. They are the streams in the queue group of
 * its key. Methods throw {@link Declined}. <em>Confined to:</em> the connection's event loop.
 */
final class Topics {
    static final String BROKER = "sluice";
    static final String RETRY_PREFIX = "%RETRY%";
    static final String DEAD_LETTER_PREFIX = "%DLQ%";

    /** What the option {@code alias} holds. */
    private static final int MAX_NAME_BYTES = 255;

    static final int NEW_PARTITIONS = 4;
    private static final long NEW_RETENTION_MS = TimeUnit.DAYS.toMillis(3);

    /** A topic has no limit on its number of messages, but a stream needs one. */
    private static final long ENDLESS_MESSAGES = 1_000_000_000_000L;

    static final int CREATE_WAIT_MS = 10_000;

    /** Clients wait three seconds for a route. */
    private static final int ROUTE_WAIT_MS = 2_000;

    /** The topic from whose route producers learn the broker's address before they have named a topic. */
    static final String TEMPLATE = "TBW102";

    /** The default name of a cluster, which applications pass to {@code createTopic} in place of the template. */
    private static final String DEFAULT_CLUSTER = "DefaultCluster";

    static final int READ_AND_WRITE = 6;

    private static final SettingScope OPTIONS = SettingTable.ROCKETMQ.scope("queue option");

    final String home;

    private final RocketLink link;
    private final Principal principal;

    /** The topics that are being created, by name. */
    private final Map<String, Future<Topic>> pending = new HashMap<>(2);

    Topics(RocketLink link, String home) {
        this.link = link;
        this.home = home;
        this.principal = Objects.requireNonNull(link.core.principal());
    }

    static boolean isRetry(String topic) {
        return topic.startsWith(RETRY_PREFIX);
    }

    /** Returns whether a topic has the retries or the dead letters of a consumer group. */
    static boolean isForFailures(String topic) {
        return isRetry(topic) || topic.startsWith(DEAD_LETTER_PREFIX);
    }

    /** Returns the name if it can be that of a topic, a group or a client. */
    static String valid(String what, String name) {
        if (name.isEmpty()
                || ByteBufUtil.utf8Bytes(name) > MAX_NAME_BYTES
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new Declined(
                    ResponseCode.SYSTEM_ERROR,
                    "the " + what + " is not valid: use 1 to " + MAX_NAME_BYTES + " bytes without control characters");
        }
        return name;
    }

    /** Returns the name by which other protocols know a topic. */
    private static String plainName(String topic) {
        if (isRetry(valid("topic's name", topic))) {
            return "retry." + topic.substring(RETRY_PREFIX.length());
        }
        return topic.startsWith(DEAD_LETTER_PREFIX) ? "dlq." + topic.substring(DEAD_LETTER_PREFIX.length()) : topic;
    }

    static String queueOf(String topic) {
        return MappedNames.queue(plainName(topic));
    }

    Permissions permissions() {
        return principal.permissions();
    }

    long tenantId() {
        return principal.tenantId();
    }

    void requirePublish(String topic) {
        require(permissions().mayPublish(home, queueOf(topic)), "publish", topic);
    }

    void requireConsume(String topic) {
        require(permissions().mayConsume(home, queueOf(topic)), "consume", topic);
    }

    void requireManage(String topic) {
        require(permissions().mayManage(home, queueOf(topic)), "manage", topic);
    }

    /** Returns whether the tenant is newer than the effect of the client settings that have a default. */
    boolean followsDefaults() {
        return link.loop.node.directory().wasCreatedWith(tenantId(), FormatFeature.ROCKETMQ_DEFAULTS);
    }

    /** Requires any permission for the topic. */
    void requireAny(String topic) {
        String queue = queueOf(topic);
        require(
                permissions().mayPublish(home, queue)
                        || permissions().mayManage(home, queue)
                        || permissions().mayConsume(home, queue),
                "publish or consume",
                topic);
    }

    private void require(boolean permitted, String verb, String topic) {
        if (!permitted) {
            throw Declined.of(
                    ErrorCode.FORBIDDEN,
                    "key " + principal.keyName() + " needs the permission to " + verb + " for " + home + "/"
                            + queueOf(topic));
        }
    }

    /** Returns null if the topic does not exist. The caller checks the permission first. */
    @Nullable
    Topic find(String name) {
        String queue = queueOf(name);
        TenantView tenant = link.loop.node.directory().tenant(tenantId());
        QueueView first = tenant == null ? null : tenant.queuesOf(home).get(queue);
        if (tenant == null || first == null) {
            return null;
        } else if (first.options().get(QueueOption.FORM) != GroupForm.STREAM) {
            throw Declined.of(
                    ErrorCode.NOT_FOUND,
                    "queue " + home + "/" + queue + " is not a stream: change its form, or choose another topic");
        }
        return new Topic(name, tenant, home, queue, first, followsDefaults());
    }

    Topic get(String name) {
        Topic topic = find(name);
        if (topic == null) {
            throw Declined.of(
                    ErrorCode.NOT_FOUND,
                    "there is no stream " + home + "/" + queueOf(name)
                            + ": create it, or give the key the permission to manage it");
        }
        return topic;
    }

    /** Returns the queue with that {@link Topic#id}, or null. @param likelyQueue is tried first */
    @Nullable
    String queueWithId(long id, String likelyQueue) {
        Map<String, QueueView> queues = link.loop.node.directory().queuesOf(tenantId(), home);
        QueueView likely = queues.get(likelyQueue);
        return likely != null && likely.lastingId() == id
                ? likelyQueue
                : queues.entrySet().stream()
                        .filter(each -> each.getValue().lastingId() == id)
                        .map(Map.Entry::getKey)
                        .findAny()
                        .orElse(null);
    }

    /** Returns a queue under the name of its topic, or null if it is missing or is not a stream. */
    @Nullable
    Topic streamOf(String queue) {
        TenantView tenant = link.loop.node.directory().tenant(tenantId());
        QueueView first = tenant == null ? null : tenant.queuesOf(home).get(queue);
        if (tenant == null || first == null || first.options().get(QueueOption.FORM) != GroupForm.STREAM) {
            return null;
        }
        String alias = first.options().get(QueueOption.ALIAS);
        return new Topic(alias.isEmpty() ? queue : alias, tenant, home, queue, first, followsDefaults());
    }

    /** Creates a missing topic if the key may manage it. The futures for one name complete in order. */
    Future<Topic> getOrCreate(String name) {
        return getOrCreate(name, /* keepsUnacked= */ false);
    }

    /**
     * Returns the topic to which a message is sent, like {@link #getOrCreate(String)}. A retry replaces a message that
     * its group has passed, so a new retry topic takes {@code keepUnacked} from that message's topic. An existing one
     * without the option is reported.
     */
    Future<Topic> targetOf(RocketMessage message, String name) {
        QueueView origin = isRetry(name) ? originOf(message) : null;
        if (origin == null || !origin.options().get(QueueOption.KEEP_UNACKED)) {
            return getOrCreate(name);
        }
        return getOrCreate(name, /* keepsUnacked= */ true).onSuccess(retries -> {
            if (!retries.first().options().get(QueueOption.KEEP_UNACKED)) {
                link.core.reportIgnored(OPTIONS.ignored("keepUnacked for retries"), home + "/" + retries.queue());
            }
        });
    }

    private @Nullable QueueView originOf(RocketMessage retry) {
        return queueNamed(link.loop.node.directory(), tenantId(), home, retry.property(MessageProperties.RETRY_TOPIC));
    }

    /** Returns the queue of the topic that a message's property names, or null. */
    static @Nullable QueueView queueNamed(Directory directory, long tenantId, String home, String topic) {
        try {
            return topic.isEmpty() ? null : directory.queuesOf(tenantId, home).get(queueOf(topic));
        } catch (Declined invalidName) {
            // A client can set the property to any text.
            return null;
        }
    }

    private Future<Topic> getOrCreate(String name, boolean keepsUnacked) {
        Future<Topic> earlier = pending.get(name);
        if (earlier != null) {
            return earlier;
        }
        Topic topic = find(name);
        if (topic != null || name.equals(TEMPLATE) || !permissions().mayManage(home, queueOf(name))) {
            return Future.succeededFuture(topic == null ? get(name) : topic);
        }
        QueueCreation creation = creationOf(name, keepsUnacked, /* chosenQueues= */ 0);
        Future<Topic> created = link.loop
                .control
                .run(link.gateway, queueOf(name), CREATE_WAIT_MS, () -> create(name, creation))
                .map(verdict -> {
                    if (verdict instanceof Verdict.Refused refused) {
                        throw Declined.of(refused.code(), refused.message());
                    }
                    return get(name);
                });
        pending.put(name, created);
        created.onComplete(ended -> pending.remove(name));
        return created;
    }

    boolean isBeingCreated(String name) {
        return pending.containsKey(name);
    }

    /** Completes when this client's creation of the topic has ended, since its route may have been sent earlier. */
    Future<Void> afterCreation(String name) {
        Future<Topic> created = pending.get(name);
        return created == null ? Future.succeededFuture() : created.mapEmpty();
    }

    private static int newPartitions(String name) {
        return isForFailures(name) ? 1 : NEW_PARTITIONS;
    }

    /** @param chosenQueues 0 unless the client has chosen the number of queues */
    QueueCreation creationOf(String name, boolean keepsUnacked, int chosenQueues) {
        QueueAddress address = new QueueAddress(home, queueOf(name));
        Map<String, @Nullable String> labels = new HashMap<>(Map.of(ClientDeclaration.ROCKETMQ_MARK, "created"));
        if (isForFailures(name) && chosenQueues == 0) {
            labels.put(ClientDeclaration.RETRY_TOPIC, "created");
        }
        if (chosenQueues > 0) {
            labels.put(ClientDeclaration.ROCKETMQ_QUEUES, Topic.queuesLabel(chosenQueues, chosenQueues));
        }
        Map<String, Object> options = new HashMap<>();
        options.put(QueueOption.FORM.label(), GroupForm.STREAM.label());
        options.put(QueueOption.ALIAS.label(), MappedNames.alias(plainName(name)));
        options.put(QueueOption.PARTITIONS.label(), (long) (chosenQueues > 0 ? chosenQueues : newPartitions(name)));
        options.put(QueueOption.MAX_MESSAGES.label(), ENDLESS_MESSAGES);
        options.put(QueueOption.MAX_AGE_MS.label(), NEW_RETENTION_MS);
        if (keepsUnacked) {
            options.put(QueueOption.KEEP_UNACKED.label(), true);
        }
        QueueAdmin.Settings settings = new QueueAdmin.Settings(options, labels);
        RocketNode node = link.loop.node;
        return new QueueCreation(node.directory(), node.admin(), link.gateway.caller(), address, settings);
    }

    /** Performs one attempt. It succeeds as soon as the topic exists, whichever client has created it. */
    private Future<Verdict> create(String name, QueueCreation creation) {
        return creation.attempt().map(verdict -> find(name) == null ? verdict : Verdict.ADMITTED);
    }

    /**
     * Serves GET_ROUTEINFO_BY_TOPIC. A retry topic has a route before it exists, so only groups with failures use up
     * a queue. A topic whose creation is slow gets its route early, since sends and pulls wait for it.
     */
    Future<Response> route(String name) {
        if (name.equals(TEMPLATE) || (name.equals(DEFAULT_CLUSTER) && streamOf(name) == null)) {
            // It has no queues, so a producer does not take it for the route of a topic that is missing.
            return Future.succeededFuture(route(/* readQueues= */ 0, /* writeQueues= */ 0));
        } else if (isRetry(name)
                && !permissions().mayConsume(home, queueOf(name))
                && !permissions().mayPublish(home, queueOf(name))) {
            // Clients ask for this route by themselves, so the refusal is no event.
            return Future.succeededFuture(Response.of(ResponseCode.TOPIC_NOT_EXIST, "this key cannot use the topic"));
        }
        requireAny(name);
        Supplier<Future<Response>> early =
                () -> Future.succeededFuture(route(newPartitions(name), newPartitions(name)));
        if (isRetry(name) && find(name) == null) {
            return early.get();
        }
        return link.loop.within(
                ROUTE_WAIT_MS, getOrCreate(name).map(topic -> route(topic.partitions(), topic.writeQueues())), early);
    }

    private Response route(int readQueues, int writeQueues) {
        JsonObject broker = JsonObject.of(
                "brokerAddrs", JsonObject.of("0", link.address()), "brokerName", BROKER, "cluster", BROKER);
        JsonObject queues = JsonObject.of("brokerName", BROKER, "perm", READ_AND_WRITE)
                .put("readQueueNums", readQueues)
                .put("writeQueueNums", writeQueues)
                .put("topicSysFlag", 0);
        return Response.of(JsonObject.of("brokerDatas", JsonArray.of(broker))
                .put("filterServerTable", new JsonObject())
                .put("queueDatas", JsonArray.of(queues)));
    }
}
