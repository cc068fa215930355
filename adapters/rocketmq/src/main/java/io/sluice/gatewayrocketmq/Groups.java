package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.session.GroupSessionState;
import io.sluice.gatewayrocketmq.groups.GroupChannel;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.JsonBody;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.TextHeap;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one connection about members and locks, and knows its subscriptions. Methods throw
 * {@link Declined}. <em>Confined to:</em> the connection's event loop.
 */
final class Groups {
    /** Clients wait three seconds for most responses. */
    static final int WAIT_MS = 2_500;

    /** Clients wait one second for a lock. */
    static final int LOCK_WAIT_MS = 800;

    private static final int MAX_GROUPS = 1_000;
    private static final int GROUP_HEAP_BYTES = 2_000;

    final ClientSettings settings;

    private final RocketLink link;
    private final Topics topics;
    private final Map<String, Use> uses = new HashMap<>(2);

    /** One consumer group that the connection uses. @param filters by topic */
    private record Use(GroupChannel channel, Map<String, MessageFilter> filters, HeapCharge heap, GroupStart start) {}

    Groups(RocketLink link, Topics topics) {
        this.link = link;
        this.topics = topics;
        this.settings = new ClientSettings(link, topics);
    }

    GroupChannel channel(String group) {
        return use(group).channel;
    }

    GroupStart start(String group) {
        return use(group).start;
    }

    private Use use(String group) {
        Use use = uses.get(group);
        if (use != null) {
            return use;
        } else if (!topics.permissions().mayConsumeIn(topics.home)) {
            throw Declined.of(
                    ErrorCode.FORBIDDEN, "the API key needs a permission to consume in queue group " + topics.home);
        }
        Topics.valid("consumer group's name", group);
        if (uses.size() >= MAX_GROUPS) {
            List.copyOf(uses.keySet()).forEach(this::forgetIfIdle);
        }
        String refusal = uses.size() >= MAX_GROUPS
                ? "the connection uses " + MAX_GROUPS + " consumer groups: give further consumers another instanceName"
                : uses.isEmpty() ? null : link.core.heap().refusal(GROUP_HEAP_BYTES);
        if (refusal != null) {
            throw Declined.unavailable(
                    uses.size() >= MAX_GROUPS ? refusal : GroupSessionState.withDeletionAdvice(refusal));
        }
        GroupChannel channel = new GroupChannel(
                link.loop.node.coordinators(),
                link.loop.services,
                new GroupChannel.Address(topics.tenantId(), topics.home, group, link.wire.remoteHost()),
                () -> link.tell(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, Map.of("consumerGroup", group), new byte[0]));
        use = new Use(
                channel,
                new HashMap<>(2),
                link.core.heap().part(GROUP_HEAP_BYTES),
                new GroupStart(link, topics, settings, group, channel));
        uses.put(group, use);
        return use;
    }

    private void forgetIfIdle(String group) {
        Use use = uses.get(group);
        if (use != null && use.channel.isIdle()) {
            uses.remove(group);
            use.heap.close();
            use.start.close();
        }
    }

    Future<Response> heartbeat(JsonBody body) {
        List<Future<Void>> joined = new ArrayList<>();
        for (JsonBody consumer : body.objects("consumerDataSet")) {
            String client = Topics.valid("client id", body.text("clientID"));
            String group = consumer.text("groupName");
            Use use = use(group);
            use.filters.clear();
            use.heap.set(GROUP_HEAP_BYTES);
            List<GroupChannel.SqlFilter> sql = new ArrayList<>();
            for (JsonBody subscription : consumer.objects("subscriptionDataSet")) {
                String topic = Topics.valid("topic's name", subscription.text("topic"));
                try {
                    MessageFilter filter = MessageFilter.of(subscription);
                    remember(group, topic, filter);
                    if (!filter.selector().isAll()) {
                        sql.add(new GroupChannel.SqlFilter(
                                topic, filter.version(), filter.selector().text()));
                    }
                } catch (Declined invalid) {
                    // The client's other subscriptions go on.
                    link.report(invalid.remark);
                }
            }
            settings.checkConsumer(consumer);
            joined.add(use.channel.join(client, sql, WAIT_MS));
            joined.add(use.start.heartbeat(consumer));
        }
        return link.loop.within(WAIT_MS, Future.all(joined).map(Response.OK));
    }

    /** Keeps a filter for the pulls of this connection, if the tenant has the heap for it. */
    void remember(String group, String topic, MessageFilter filter) {
        Use use = use(group);
        long bytes = TextHeap.bytes(topic) + filter.heapBytes();
        if (use.heap.refusal(bytes) == null) {
            MessageFilter old = use.filters.put(topic, filter);
            use.heap.add(old == null ? bytes : filter.heapBytes() - old.heapBytes());
        }
    }

    /** Returns the latest filter that this connection knows, unless that is older than the version. */
    @Nullable
    MessageFilter filter(String group, String topic, long version) {
        Use use = uses.get(group);
        MessageFilter known = use == null ? null : use.filters.get(topic);
        return known != null && known.version() >= version ? known : null;
    }

    Future<Response> unregister(String group, String client) {
        Future<Void> left = channel(group).unregister(Topics.valid("client id", client));
        return link.loop.within(
                WAIT_MS, left.andThen(done -> forgetIfIdle(group)).map(Response.OK));
    }

    /** A consumer keeps its partitions after an error, but drops them if a list lacks it. */
    Future<Response> members(String group) {
        return link.loop
                .within(WAIT_MS, channel(group).members(WAIT_MS))
                .map(members -> members.isEmpty()
                        ? Response.of(
                                ResponseCode.SYSTEM_ERROR, "the consumer group has no members: send a heartbeat first")
                        : Response.of(JsonObject.of("consumerIdList", new JsonArray(members))));
    }

    Future<Response> lock(JsonBody body) {
        Map<String, JsonObject> wanted = partitions(body);
        Future<List<String>> granted = channel(body.text("consumerGroup"))
                .lock(Topics.valid("client id", body.text("clientId")), List.copyOf(wanted.keySet()), LOCK_WAIT_MS);
        return link.loop
                .within(LOCK_WAIT_MS, granted)
                .map(names -> Response.of(JsonObject.of(
                        "lockOKMQSet",
                        new JsonArray(names.stream().map(wanted::get).toList()))));
    }

    Future<Response> unlock(JsonBody body) {
        Future<Void> done = channel(body.text("consumerGroup"))
                .unlock(
                        Topics.valid("client id", body.text("clientId")),
                        List.copyOf(partitions(body).keySet()));
        return link.loop.within(LOCK_WAIT_MS, done.map(Response.OK));
    }

    /** Returns the partitions of the request that exist and that the key may consume, by the names of their locks. */
    private Map<String, JsonObject> partitions(JsonBody body) {
        Map<String, JsonObject> found = new LinkedHashMap<>();
        String ownRetries = Topics.RETRY_PREFIX + body.text("consumerGroup");
        for (JsonBody each : body.objects("mqSet")) {
            String name = each.text("topic");
            String queue = Topics.queueOf(name);
            long partition = each.number("queueId");
            if (topics.permissions().mayConsume(topics.home, queue)) {
                Topic topic = topics.find(name);
                int count = topic != null ? topic.partitions() : name.equals(ownRetries) ? 1 : 0;
                if (partition >= 0 && partition < count) {
                    found.put(
                            queue + ":" + partition,
                            JsonObject.of("brokerName", Topics.BROKER, "queueId", partition, "topic", name));
                }
            }
        }
        return found;
    }

    /** See {@link GroupChannel#end}. */
    void end(boolean leaves) {
        uses.values().forEach(use -> use.channel.end(leaves));
    }
}
