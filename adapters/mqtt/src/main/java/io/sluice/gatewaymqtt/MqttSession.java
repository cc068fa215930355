package io.sluice.gatewaymqtt;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.sluice.gateway.spi.Operations.SessionStateChange;
import io.sluice.gatewaymqtt.wire.PacketRefused;
import io.sluice.gatewaymqtt.wire.ReasonCode;
import io.sluice.protocol.frame.ChangePresence;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A session while one connection has it: gives each packet to the part that it concerns. */
final class MqttSession {
    private final SessionContext context;
    private final SessionPublisher publisher;
    private final InboundMessages inbound;
    private final ExactDeliveries exact;
    private final OutboundMessages outbound;
    private final SessionFilters filters;

    MqttSession(SessionContext context) {
        this.context = context;
        this.publisher = new SessionPublisher(context);
        this.inbound = new InboundMessages(context, publisher);
        this.exact = new ExactDeliveries(context, publisher);
        FilterTable table = new FilterTable(context.link().core.heap());
        RemovedFilters removed = new RemovedFilters(context);
        this.outbound = new OutboundMessages(context, exact, table, removed);
        this.filters = new SessionFilters(context, outbound, table, removed);
    }

    /** Continues from the stored state. @param accept writes the CONNACK */
    void resume(Map<String, String> state, Runnable accept) {
        StoredMqttSession stored = new StoredMqttSession(state);
        inbound.restore(stored);
        outbound.hold(true);
        filters.restore(stored).onSuccess(done -> {
            accept.run();
            exact.restore(stored);
            outbound.restore(stored);
            outbound.hold(false);
        });
    }

    void serve(MqttMessage packet) {
        MqttMessageType type = packet.fixedHeader().messageType();
        switch (type) {
            case PUBLISH -> inbound.publish((MqttPublishMessage) packet);
            case PUBREL -> inbound.release(packetId(packet));
            case PUBACK -> {
                if (isFailure(packet)) {
                    PacketSettings.FAILED_ACK.report(context.link());
                }
                outbound.acknowledged(packetId(packet));
            }
            case PUBREC -> exact.received(packetId(packet), isFailure(packet), outbound::pump);
            case PUBCOMP -> {
                exact.completed(packetId(packet));
                outbound.pump();
            }
            case SUBSCRIBE -> {
                SessionFilters.check(
                        (MqttSubscribeMessage) packet, context.writer().isV5());
                inOrder(() -> filters.subscribe((MqttSubscribeMessage) packet));
            }
            case UNSUBSCRIBE -> {
                List<String> texts = ((MqttUnsubscribeMessage) packet).payload().topics();
                SessionFilters.checkCount(texts.size());
                inOrder(() -> filters.unsubscribe(packetId(packet), texts));
            }
            case PINGREQ -> context.writer().pong();
            case DISCONNECT -> disconnect((MqttReasonCodeAndPropertiesVariableHeader) packet.variableHeader());
            default -> throw new PacketRefused(ReasonCode.PROTOCOL_ERROR, "a client must not send " + type + " here");
        }
    }

    private static boolean isFailure(MqttMessage packet) {
        return packet.variableHeader() instanceof MqttPubReplyMessageVariableHeader reply && reply.reasonCode() < 0;
    }

    private static int packetId(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    /** In a shard, commands of consumers overtake publishes. Clients expect the order of their packets. */
    private void inOrder(Supplier<Future<?>> request) {
        context.link().input.pause(true);
        context.gateway().publisher.idle().onSuccess(idle -> {
            if (!context.link().isEnding()) {
                outbound.hold(true);
                request.get().onSuccess(done -> {
                    outbound.hold(false);
                    context.link().input.pause(false);
                });
            }
        });
    }

    private void disconnect(MqttReasonCodeAndPropertiesVariableHeader header) {
        long expiryMs = ConnectRequest.expiryMs(header.properties(), ChangePresence.SAME_EXPIRY);
        PacketRefused.unless(
                context.isKept() || expiryMs <= 0, "a session that began without an expiry cannot get one");
        boolean dropWill = header.reasonCode() == 0 && context.request().will() != null;
        SessionStateChange last = new SessionStateChange(Map.of(), dropWill, false, expiryMs);
        if (dropWill || expiryMs != ChangePresence.SAME_EXPIRY) {
            context.gateway().requests.askOnce(session -> session.changeSessionState(SessionContext.GROUP, last));
        }
        context.link().close();
    }

    /** While requests can still be made. */
    void saveLastAcks() {
        outbound.saveLastAcks();
    }

    /** Nothing more is read or written. */
    void stop() {
        outbound.clear();
    }

    /** Runs the task once all publishes have an outcome, or after that time. Other clients get the deliveries. */
    void drain(long maxMs, Runnable then) {
        if (context.gateway().publisher.openBytes() > 0) {
            context.gateway().consumers().stream()
                    .filter(consumer -> !exact.isAcking(consumer))
                    .forEach(consumer -> consumer.close(false));
        }
        publisher.close(maxMs, then);
    }
}
