package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gateway.spi.session.QueueChangeScheduler;
import io.sluice.gateway.spi.session.QueueCreation;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Gives topics the number of queues that one connection's clients choose, by {@code createTopic} or with a topic's
 * first send. A stream never loses a partition, so a lower number only limits the partitions that producers write to.
 * Methods throw {@link Declined}. <em>Confined to:</em> the connection's event loop.
 */
final class QueueCounts {
    /** Clients wait six seconds for {@code createTopic}, and then repeat it. */
    private static final int RESPONSE_WAIT_MS = 5_000;

    private static final int MAX_REMEMBERED_TOPICS = 1_000;
    private static final int TOPIC_HEAP_BYTES = 150;

    private final RocketLink link;
    private final Topics topics;
    private final ClientSettings settings;
    private final HeapCharge heap;

    /** By topic id, the end of this connection's only attempt to apply the number of a send. None fails. */
    private final Map<Long, Future<Void>> attempts = new HashMap<>(2);

    QueueCounts(RocketLink link, Topics topics, ClientSettings settings) {
        this.link = link;
        this.topics = topics;
        this.settings = settings;
        this.heap = link.core.heap().part(0);
    }

    /** Serves UPDATE_AND_CREATE_TOPIC. */
    Future<Response> createTopic(Command request) {
        String name = request.text("topic");
        topics.requireManage(name);
        int count = request.integer("writeQueueNums", 0);
        if (count < 1 || count > Partitions.MAX_COUNT || count != request.integer("readQueueNums", count)) {
            throw invalid("choose one number of queues, from 1 to " + Partitions.MAX_COUNT + ", to read and write");
        } else if (request.integer("perm", Topics.READ_AND_WRITE) != Topics.READ_AND_WRITE) {
            throw invalid("a topic is always readable and writable: limit the permissions of API keys instead");
        } else if (name.equals(Topics.TEMPLATE)) {
            throw invalid("the name " + name + " is reserved: choose another one");
        }
        settings.checkHeader(request, name);
        QueueCreation creation = topics.creationOf(name, /* keepsUnacked= */ false, count);
        Future<Void> done = schedule(
                name,
                () -> topics.find(name) == null
                        ? creation.attempt()
                                .compose(verdict -> topics.find(name) == null
                                        ? Future.succeededFuture(verdict)
                                        : resize(name, count))
                        : resize(name, count));
        return link.loop.within(RESPONSE_WAIT_MS, done.map(Response.OK));
    }

    private static Declined invalid(String problem) {
        return new Declined(ResponseCode.INVALID_PARAMETER, "the topic cannot be created or changed, " + problem);
    }

    /**
     * Returns the topic for a send. A route request has created it with four queues, since only a send has the
     * producer's {@code defaultTopicQueueNums}. So that number applies to such a topic until it has had a message. The
     * futures for one topic and number complete in order.
     */
    Future<Topic> forSend(Topic topic, int count) {
        if (count == Topics.NEW_PARTITIONS || Topics.isForFailures(topic.name())) {
            return Future.succeededFuture(topic);
        }
        Future<Void> attempt = attempts.get(topic.id());
        if (attempt == null) {
            if (attempts.size() >= MAX_REMEMBERED_TOPICS) {
                attempts.values().removeIf(Future::isComplete);
            }
            attempt = applyIfUnused(topic, count).otherwiseEmpty();
            attempts.put(topic.id(), attempt);
            heap.set((long) TOPIC_HEAP_BYTES * attempts.size());
        }
        return attempt.map(ended -> {
            Topic now = topics.get(topic.name());
            settings.checkQueueCount(now);
            return now;
        });
    }

    private Future<Void> applyIfUnused(Topic topic, int count) {
        String name = topic.name();
        if (!isUndecided(topic)
                || count > Partitions.MAX_COUNT
                || !topics.followsDefaults()
                || !topics.permissions().mayManage(topics.home, topic.queue())) {
            return Future.succeededFuture();
        }
        Supplier<Future<Verdict>> change = () -> {
            Topic now = topics.get(name);
            // Another producer may have been first.
            boolean isOwn = now.id() == topic.id() && (isUndecided(now) || hasLabel(now, count));
            return isOwn ? resize(name, count) : Future.succeededFuture(Verdict.ADMITTED);
        };
        return link.loop
                .within(Groups.WAIT_MS, Offsets.findAll(link, topic))
                .compose(places ->
                        places.stream().mapToLong(OffsetInfo::endOffset).allMatch(end -> end <= 1)
                                ? schedule(name, change).onSuccess(done -> reportMovingKeys(name, count))
                                : Future.succeededFuture())
                .onFailure(cause -> {
                    if (cause instanceof Declined declined) {
                        link.report("topic " + name + " keeps four queues, since " + declined.remark);
                    }
                });
    }

    /** A selector's key keeps its queue through the change only if the new number divides the old one. */
    private void reportMovingKeys(String name, int count) {
        Topic topic = topics.find(name);
        if (Topics.NEW_PARTITIONS % count != 0 && topic != null && hasLabel(topic, count)) {
            link.report("topic " + name + " went from 4 to " + count + " queues at its first send, so keys can move to"
                    + " other queues within 30 s: for order by key, call createTopic before the first send");
        }
    }

    private static boolean isUndecided(Topic topic) {
        Map<String, String> labels = topic.first().labels();
        return topic.partitions() == Topics.NEW_PARTITIONS
                && labels.containsKey(ClientDeclaration.ROCKETMQ_MARK)
                && !labels.containsKey(ClientDeclaration.ROCKETMQ_QUEUES);
    }

    private static String labelFor(Topic topic, int count) {
        return Topic.queuesLabel(count, Math.max(count, topic.partitions()));
    }

    private static boolean hasLabel(Topic topic, int count) {
        return labelFor(topic, count).equals(topic.first().labels().get(ClientDeclaration.ROCKETMQ_QUEUES));
    }

    private Future<Void> schedule(String name, Supplier<Future<Verdict>> attempt) {
        return link.loop
                .control
                .run(link.gateway, Topics.queueOf(name), Topics.CREATE_WAIT_MS, attempt)
                .map(verdict -> {
                    if (verdict instanceof Verdict.Refused refused) {
                        throw Declined.of(refused.code(), refused.message());
                    }
                    return null;
                });
    }

    /** Performs one attempt. It succeeds once this node's routes show the number. */
    private Future<Verdict> resize(String name, int count) {
        Topic topic = topics.get(name);
        if (hasLabel(topic, count) && topic.partitions() >= count) {
            return Future.succeededFuture(Verdict.ADMITTED);
        }
        QueueAdmin.Settings change = new QueueAdmin.Settings(
                count > topic.partitions() ? Map.of(QueueOption.PARTITIONS.label(), (long) count) : Map.of(),
                Map.of(ClientDeclaration.ROCKETMQ_QUEUES, labelFor(topic, count)));
        return link.loop
                .node
                .admin()
                .changeIf(link.gateway.caller(), topic.address(), topic.first().version(), change)
                .map(verdict -> verdict instanceof Verdict.Refused && !verdict.isRefusal(ErrorCode.ALREADY_EXISTS)
                        ? verdict
                        : QueueChangeScheduler.NOT_READY);
    }
}
