package io.sluice.gatewaymqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.IgnoredSettings;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.frame.Claim;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TopicRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one packet, or of one filter, that have no effect.
 *
 * @param queue the queue that they concern, or null
 */
record PacketSettings(
        List<IgnoredSetting> ignored, @Nullable QueueAddress queue) {
    static final PacketSettings NONE = new PacketSettings(List.of(), null);

    private static final SettingScope PUBLISH = SettingTable.MQTT.scope("PUBLISH option");
    private static final SettingScope SUBSCRIBE = SettingTable.MQTT.scope("SUBSCRIBE option");
    private static final SettingScope OTHER = SettingTable.MQTT.scope("option of another packet");
    private static final SettingScope TOPICS = SettingTable.MQTT.scope("topic prefix");
    private static final SettingScope FILTERS = SettingTable.MQTT.scope("filter prefix");
    private static final String OTHER_PREFIXES = "$*";

    /** A PUBACK with which the client says that it has not taken the message. */
    static final PacketSettings FAILED_ACK = of(null, OTHER.ignored("failure code in PUBACK"));

    private static PacketSettings of(@Nullable QueueAddress queue, @Nullable IgnoredSetting... found) {
        List<IgnoredSetting> ignored = new ArrayList<>(0);
        for (IgnoredSetting each : found) {
            if (each != null) {
                ignored.add(each);
            }
        }
        return new PacketSettings(ignored, queue);
    }

    static PacketSettings ofWill(Claim.@Nullable Will will) {
        return will == null ? NONE : ofTopic(MessageFormat.key(will.message(), 0));
    }

    private static PacketSettings ofTopic(String topic) {
        IgnoredSetting prefix = prefix(TOPICS, topic);
        return prefix == null ? NONE : of(TopicRules.QUEUE, prefix);
    }

    /** MQTT reserves the topics that begin with {@code $} for the server. All others are the application's data. */
    private static @Nullable IgnoredSetting prefix(SettingScope scope, String topic) {
        IgnoredSetting found = topic.startsWith("$") ? scope.ignored(topic) : null;
        if (found == null || !found.name().equals(OTHER_PREFIXES)) {
            return found;
        }
        int slash = topic.indexOf('/');
        String name = IgnoredSettings.printable(slash < 0 ? topic : topic.substring(0, slash) + "/*");
        return new IgnoredSetting(found.protocol(), found.scope(), name, found.remedy(), /* known= */ false);
    }

    /** @param queue the queue that the topic names, or null */
    static PacketSettings ofPublish(String topic, @Nullable QueueAddress queue, boolean retain) {
        if (queue == null) {
            return ofTopic(topic);
        }
        return retain ? of(queue, PUBLISH.ignored("Retain with $queue/")) : NONE;
    }

    /** @param properties those of the SUBSCRIBE packet */
    static PacketSettings ofFilter(
            SessionContext context, SessionFilter filter, MqttSubscriptionOption option, MqttProperties properties) {
        QueueView queue = filter.isQueue() && context.isKept() ? view(context, filter.queue) : null;
        boolean losesPosition = queue != null
                && queue.options().get(QueueOption.FORM) == GroupForm.STREAM
                && queue.options().get(QueueOption.DEFAULT_SUBSCRIPTION).isEmpty()
                && filter.spec(false).name().isEmpty();
        boolean hasUserProperty = properties.getProperty(MqttProperties.USER_PROPERTY) != null;
        return of(
                filter.queue,
                prefix(FILTERS, filter.keys),
                filter.isQueue() && option.isNoLocal() ? SUBSCRIBE.ignored("No Local with $queue/") : null,
                losesPosition ? SUBSCRIBE.ignored("persistent session with a stream") : null,
                hasUserProperty ? SUBSCRIBE.ignored("User Property") : null);
    }

    private static @Nullable QueueView view(SessionContext context, QueueAddress queue) {
        return context.link().loop.directory.queue(context.access().principal.tenantId(), queue);
    }

    /** Reports the settings to the tenant. Returns the warning for the response, or an empty string. */
    String report(MqttLink link) {
        if (ignored.isEmpty()) {
            return "";
        }
        ignored.forEach(setting -> link.core.reportIgnored(setting, Objects.toString(queue, "")));
        return ignored.stream().map(IgnoredSetting::warning).collect(Collectors.joining(" "));
    }
}
