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

    private final RocketLink link;
    private final Topics topics;

    // A client's library and hooks choose the names in its headers, so one send and one pull show them all.
    private boolean hasCheckedSend;
    private boolean hasCheckedPull;

    ClientSettings(RocketLink link, Topics topics) {
        this.link = link;
        this.topics = topics;
    }

    /** Checks one consumer of a heartbeat. Its own fields are reported for the first topic that it may consume. */
    void checkConsumer(JsonBody consumer) {
        boolean obeysStart = topics.followsDefaults() || GroupStart.broadcasts(consumer);
        boolean isFirst = true;
        for (JsonBody subscription : consumer.objects("subscriptionDataSet")) {
            String topic = subscription.text("topic");
            if (!Topics.isRetry(topic) && topics.permissions().mayConsume(topics.home, Topics.queueOf(topic))) {
                checkFields(subscription, topic, obeysStart);
                if (isFirst) {
                    checkFields(consumer, topic, obeysStart);
                }
                isFirst = false;
            }
        }
    }

    private void checkFields(JsonBody part, String topic, boolean obeysStart) {
        for (Map.Entry<String, Object> field : part.json()) {
            Object value = field.getValue();
            boolean isObeyed = obeysStart && field.getKey().equals("consumeFromWhere");
            if (value != null && !value.equals(false) && !isObeyed) {
                report(HEARTBEAT_FIELDS.ignored(field.getKey(), value), topic);
            }
        }
    }

    /** A new group of an older tenant has asked to begin at the end, but gets old messages. */
    void reportStartAtEnd(Topic topic) {
        report(HEARTBEAT_FIELDS.ignored("CONSUME_FROM_LAST_OFFSET with old messages"), topic.name());
    }

    /** Checks the topic of a send that asks for another number of queues than the default. */
    void checkQueueCount(Topic topic) {
        if (topic.writeQueues() == Topics.NEW_PARTITIONS) {
            report(REQUEST_FIELDS.ignored("defaultTopicQueueNums other than 4"), topic.name());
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
        if ((topic == null || topic.partitions() == Topics.NEW_PARTITIONS)
                && !request.templateTopic(Topics.TEMPLATE).equals(Topics.TEMPLATE)) {
            report(REQUEST_FIELDS.ignored("createTopicKey"), name);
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

    void checkHeader(Command request, String topic) {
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
