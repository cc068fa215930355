package io.sluice.gatewaymqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterPublisher;
import io.sluice.gatewaymqtt.wire.MqttMessages;
import io.sluice.gatewaymqtt.wire.PacketProperties;
import io.sluice.gatewaymqtt.wire.PacketRefused;
import io.sluice.gatewaymqtt.wire.ReasonCode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.TagSettlement;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.TopicRules;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores what a client publishes, and answers in the order of its packets.
 *
 * <p>In a session that is kept, a message of QoS 2 is stored in one transaction with a mark of its packet id. Any node
 * then knows a repeat by that mark, until PUBREL removes it.
 */
final class InboundMessages {
    static final int RECEIVE_MAXIMUM = 1024;
    static final int MAX_ALIASES = 16;
    /** Refusals and repeats use no credit, so only this bounds those that wait for an earlier answer. */
    private static final int MAX_UNANSWERED = 8192;

    private static final int ALIAS_BYTES = 85;
    private static final String DROPPED = "a publish was dropped";
    private static final Publish.Section TOPICS = BufferedPublish.to(TopicRules.QUEUE.queue());

    private final SessionContext context;
    private final SessionPublisher publisher;
    private final ArrayDeque<Incoming> unanswered = new ArrayDeque<>(1);
    private final Map<Long, String> aliases = new HashMap<>(2);
    /** Packet ids of QoS 2 that wait for PUBREL. */
    private final BitSet unreleased = new BitSet(0);

    /** The shard rejects what is sent through it after another connection has taken the session over. */
    private final Publish.Section fencedTopics;

    private int unreleasedCount;
    private String allowedTopic = "";

    InboundMessages(SessionContext context, SessionPublisher publisher) {
        this.context = context;
        this.publisher = publisher;
        long sessionState =
                context.link().loop.hasBarrier() ? context.link().core.sessionStateIn(SessionContext.GROUP) : 0;
        this.fencedTopics = new Publish.Section(TOPICS.queue(), /* count= */ 0, /* bytes= */ 0, null, sessionState);
    }

    private final class Incoming implements AdapterPublisher.Outcome {
        final int qos;
        final int packetId;

        @Nullable
        ReasonCode code;

        String text = "";
        PacketSettings settings = PacketSettings.NONE;

        Incoming(int qos, int packetId) {
            this.qos = qos;
            this.packetId = packetId;
        }

        @Override
        public void answered(@Nullable Refusal refusal) {
            if (refusal == null) {
                end(ReasonCode.SUCCESS, settings.report(context.link()));
            } else {
                end(ReasonCode.of(refusal.code, ReasonCode.BAD_TOPIC), refusal.reason);
            }
        }

        @Override
        public void refusedAfterEnd(Refusal refusal) {
            context.link().report(ReasonCode.of(refusal.code, ReasonCode.BAD_TOPIC), DROPPED, refusal.reason);
        }

        void end(ReasonCode reason, String message) {
            if (qos == 0 && reason.isRefusal()) {
                context.link().report(reason, DROPPED, message);
            }
            code = reason;
            text = message;
            answerInOrder();
        }
    }

    void restore(StoredMqttSession stored) {
        stored.readUnreleased(packetId -> note(packetId, true));
    }

    private void note(int packetId, boolean waits) {
        if (unreleased.get(packetId) != waits) {
            int bitsBefore = unreleased.size();
            unreleased.set(packetId, waits);
            context.link().core.heap().add((unreleased.size() - bitsBefore) / Byte.SIZE);
            unreleasedCount += waits ? 1 : -1;
        }
    }

    void publish(MqttPublishMessage packet) {
        String topic = topic(packet.variableHeader());
        Incoming incoming = new Incoming(
                packet.fixedHeader().qosLevel().value(), packet.variableHeader().packetId());
        unanswered.add(incoming);
        if (unanswered.size() == MAX_UNANSWERED) {
            context.link().input.pause(true);
        }
        if (incoming.qos == 2 && unreleased.get(incoming.packetId)) {
            incoming.end(ReasonCode.SUCCESS, "");
        } else if (incoming.qos == 2
                && unreleasedCount >= RECEIVE_MAXIMUM
                && (context.isKept() || context.writer().isV5())) {
            context.link().input.stop();
            incoming.end(
                    ReasonCode.RECEIVE_MAXIMUM,
                    RECEIVE_MAXIMUM + " messages of QoS 2 wait for PUBREL: send fewer at once");
        } else if (topic.equals(allowedTopic) || allows(topic, incoming)) {
            store(topic, packet, incoming);
        }
    }

    private String topic(MqttPublishVariableHeader header) {
        PacketRefused.unless(
                header.properties().getProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER) == null,
                "a client's PUBLISH must have no Subscription Identifier");
        String topic = header.topicName();
        long alias = PacketProperties.number(header.properties(), MqttProperties.TOPIC_ALIAS, -1);
        if (alias == 0 || alias > MAX_ALIASES) {
            throw new PacketRefused(
                    ReasonCode.BAD_ALIAS, "a topic alias must be 1 to " + MAX_ALIASES + ", is " + alias);
        }
        if (alias > 0 && topic.isEmpty()) {
            topic = aliases.getOrDefault(alias, "");
        } else if (alias > 0) {
            String kept = MqttAccess.isValid(topic) ? topic : "";
            context.link().core.heap().add(aliasBytes(kept) - aliasBytes(aliases.put(alias, kept)));
        }
        PacketRefused.unless(!topic.isEmpty(), "a PUBLISH needs a topic, or an alias that was set on this connection");
        return topic;
    }

    private static long aliasBytes(@Nullable String topic) {
        return topic == null ? 0 : ALIAS_BYTES + TextHeap.bytes(topic);
    }

    private boolean allows(String topic, Incoming incoming) {
        QueueAddress queue = MqttAccess.queueOf(topic);
        if (!MqttAccess.isValid(topic)) {
            context.link().core.countRejected(ErrorCode.NOT_FOUND, 1);
            incoming.end(ReasonCode.BAD_TOPIC, MqttAccess.RULE);
        } else if (!context.access().mayPublish(topic)) {
            context.link().core.countRejected(ErrorCode.FORBIDDEN, 1);
            incoming.end(
                    ReasonCode.NOT_AUTHORIZED,
                    context.access()
                            .denial(
                                    "publish to",
                                    topic.substring(0, Math.min(topic.length(), QueueAddress.MAX_CHARS))));
        } else if (queue != null && !hasGroup(queue.group())) {
            context.link().core.countRejected(ErrorCode.NOT_FOUND, 1);
            incoming.end(ReasonCode.BAD_TOPIC, "there is no queue " + queue);
        } else {
            allowedTopic = topic;
        }
        return incoming.code == null;
    }

    private boolean hasGroup(String name) {
        TenantView tenant =
                context.link().loop.directory.tenant(context.access().principal.tenantId());
        return tenant != null && tenant.group(name) != null;
    }

    private void store(String topic, MqttPublishMessage packet, Incoming incoming) {
        QueueAddress queue = MqttAccess.queueOf(topic);
        int maxBytes = context.link().core.maxMessageBytes();
        ByteBuffer message = context.link()
                .loop
                .messages
                .store(
                        queue == null ? topic : "",
                        new MqttMessages.Envelope(
                                incoming.qos, packet.fixedHeader().isRetain(), context.id()),
                        packet.variableHeader().properties(),
                        ByteBufUtil.getBytes(packet.payload()),
                        maxBytes);
        if (message.remaining() > maxBytes) {
            context.link().core.countRejected(ErrorCode.TOO_LARGE, 1);
            throw new PacketRefused(
                    ReasonCode.TOO_LARGE,
                    "the message takes " + message.remaining() + " bytes; the maximum is " + maxBytes);
        }
        incoming.settings =
                PacketSettings.ofPublish(topic, queue, packet.fixedHeader().isRetain());
        if (incoming.qos == 2) {
            note(incoming.packetId, true);
        }
        if (incoming.qos == 2 && context.isKept()) {
            BufferedPublish publish =
                    BufferedPublish.of(null, queue == null ? TOPICS : BufferedPublish.to(queue.toString()), 0, message);
            publisher.publish(
                    SessionContext.GROUP,
                    BufferedPublish.atomic(
                            incoming, List.of(publish), List.of(), List.of(TagSettlement.mark(incoming.packetId))));
        } else if (queue == null) {
            publisher.publish(SessionContext.GROUP, BufferedPublish.of(incoming, fencedTopics, 0, message));
        } else {
            long sessionState = queue.group().equals(SessionContext.GROUP) ? fencedTopics.presence() : 0;
            publisher.publish(
                    queue.group(),
                    BufferedPublish.of(
                            incoming,
                            new Publish.Section(queue.queue(), /* count= */ 0, /* bytes= */ 0, null, sessionState),
                            0,
                            message));
        }
    }

    private void answerInOrder() {
        for (Incoming first = unanswered.peek();
                first != null && first.code != null && !context.link().isEnding();
                first = unanswered.peek()) {
            if (unanswered.size() == MAX_UNANSWERED) {
                context.link().input.pause(false);
            }
            answer(unanswered.remove(), first.code);
        }
    }

    private void answer(Incoming incoming, ReasonCode code) {
        MqttMessageType type = incoming.qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC;
        if (incoming.qos == 0 && (code == ReasonCode.SUCCESS || code.isRefusal())) {
            return;
        }
        if (code == ReasonCode.SUCCESS
                && (incoming.text.isEmpty() || !context.writer().isV5())) {
            context.writer().reply(type, incoming.packetId);
        } else if (code == ReasonCode.SUCCESS) {
            context.writer().reply(type, incoming.packetId, code, incoming.text);
        } else if (code.isRefusal() && context.writer().isV5()) {
            if (incoming.qos == 2) {
                note(incoming.packetId, false);
            }
            context.writer().reply(type, incoming.packetId, code, incoming.text);
        } else {
            context.link().fail(code, incoming.text);
        }
    }

    /** PUBREL. After PUBCOMP the client uses the id again, so the mark must be gone by then. */
    void release(int packetId) {
        Map<String, String> removal = unreleased.get(packetId) ? StoredMqttSession.release(packetId) : Map.of();
        note(packetId, false);
        context.save(removal, () -> context.writer().reply(MqttMessageType.PUBCOMP, packetId));
    }
}
