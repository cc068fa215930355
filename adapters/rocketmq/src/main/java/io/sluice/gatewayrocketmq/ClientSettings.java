package io.sluice.gatewayrocketmq;

import io.sluice.gateway.spi.session.GroupOptions;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.JsonBody;
import io.sluice.gatewayrocketmq.wire.RocketMessage;
import io.sluice.gatewayrocketmq.wire.SendRequest;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports the settings without effect in the permitted requests of one connection. <em>Confined to:</em> the
 * connection's event loop.
 */
final class ClientSettings {
    private static final SettingScope HEARTBEAT_FIELDS = SettingTable.ROCKETMQ.scope("heartbeat field");
    private static final SettingScope REQUEST_FIELDS = SettingTable.ROCKETMQ.scope("request field");
    private static final SettingScope PROPERTIES = SettingTable.ROCKETMQ.scope("message property");
    private static final GroupOptions OPTIONS = new GroupOptions(SettingTable.ROCKETMQ);

    private static final String DEFAULT_QUEUES = Integer.toString(Topics.NEW_PARTITIONS);

    /** RocketMQ too gives a new consumer group the messages that were sent just before it joined. */
    private static final long RECENT_MS = TimeUnit.MINUTES.toMillis(1);

    private final RocketLink link;
    private final Topics topics;

    // A client's library and hooks choose the names in its headers, so one send and one pull show them all.
    private boolean hasCheckedSend;
    private boolean hasCheckedPull;

    ClientSettings(RocketLink link, Topics topics) {
        this.link = link;
        this.topics = topics;
    }

    /** Returns whether a consumer of a heartbeat wants a new group to skip the existing messages. */
    static boolean startsAtEnd(JsonBody consumer) {
        return "CONSUME_FROM_LAST_OFFSET".equals(consumer.json().getValue("consumeFromWhere"));
    }

    /** Checks one consumer of a heartbeat. Its own fields are reported for the first topic that it may consume. */
    void checkConsumer(JsonBody consumer) {
        // A broadcasting consumer stores its own offsets, and so chooses its start itself.
        boolean broadcasts = "BROADCASTING".equals(consumer.json().getValue("messageModel"));
        boolean isFirst = true;
        for (JsonBody subscription : consumer.objects("subscriptionDataSet")) {
            String topic = subscription.text("topic");
            if (!Topics.isRetry(topic) && topics.permissions().mayConsume(topics.home, Topics.queueOf(topic))) {
                checkFields(subscription, topic, broadcasts);
                if (isFirst) {
                    checkFields(consumer, topic, broadcasts);
                }
                isFirst = false;
            }
        }
    }

    private void checkFields(JsonBody part, String topic, boolean broadcasts) {
        for (Map.Entry<String, Object> field : part.json()) {
            Object value = field.getValue();
            boolean isOwnStart = broadcasts && field.getKey().equals("consumeFromWhere");
            if (value != null && !value.equals(false) && !isOwnStart) {
                report(HEARTBEAT_FIELDS.ignored(field.getKey(), value), topic);
            }
        }
    }

    /** Checks the time of the message at which a new group begins, although it has asked to begin at the end. */
    void checkStart(Topic topic, long firstMessageMs) {
        if (firstMessageMs >= 0 && link.loop.node.nowMs().getAsLong() - firstMessageMs > RECENT_MS) {
            report(HEARTBEAT_FIELDS.ignored("CONSUME_FROM_LAST_OFFSET with old messages"), topic.name());
        }
    }

    /** @param topic null while the send creates it */
    void checkSend(SendRequest request, List<RocketMessage> messages, @Nullable Topic topic) {
        String name = request.topic();
        if (Topics.isForFailures(name)) {
            // The consumer has sent a copy of a message that was checked at its first send.
            return;
        } else if (!hasCheckedSend) {
            hasCheckedSend = true;
            checkHeader(request.command(), name);
        }
        if (topic == null || topic.partitions() == Topics.NEW_PARTITIONS) {
            // Older releases of the Go client send 0 with every batch.
            String queues = request.queuesOfNewTopic(DEFAULT_QUEUES);
            if (!queues.equals(DEFAULT_QUEUES) && !queues.equals("0")) {
                report(REQUEST_FIELDS.ignored("defaultTopicQueueNums other than 4"), name);
            }
            if (!request.templateTopic(Topics.TEMPLATE).equals(Topics.TEMPLATE)) {
                report(REQUEST_FIELDS.ignored("createTopicKey"), name);
            }
        }
        for (RocketMessage message : messages) {
            for (String property : message.properties().keySet()) {
                report(PROPERTIES.ignored(property), name);
            }
        }
    }

    void checkPull(Command request) {
        if (!hasCheckedPull && !Topics.isRetry(request.text("topic"))) {
            hasCheckedPull = true;
            checkHeader(request, request.text("topic"));
        }
    }

    /** Checks the options of a topic in which a consumer group commits an offset. */
    void checkCommit(Topic topic) {
        OPTIONS.report(link.core, topic.home(), topic.queue(), topic.first().options());
    }

    private void checkHeader(Command request, String topic) {
        request.fields().forEach((name, value) -> {
            if (value != null && !value.isEmpty() && !SendRequest.isShortName(name)) {
                report(REQUEST_FIELDS.ignored(name), topic);
            }
        });
    }

    private void report(@Nullable IgnoredSetting setting, String topic) {
        if (setting != null) {
            link.core.reportIgnored(setting, topics.home + "/" + Topics.queueOf(topic));
        }
    }
}
