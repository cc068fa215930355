package io.sluice.gatewaymqtt;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.SessionState;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gateway.spi.session.SocketAdapterClient;
import io.sluice.gatewaymqtt.wire.MqttMessages;
import io.sluice.gatewaymqtt.wire.PacketCodec;
import io.sluice.gatewaymqtt.wire.PacketProperties;
import io.sluice.gatewaymqtt.wire.PacketRefused;
import io.sluice.gatewaymqtt.wire.PacketWriter;
import io.sluice.gatewaymqtt.wire.ReasonCode;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueAdmin;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One connection of a client: logs it in, claims its session, and passes packets on to that. */
final class MqttLink extends SocketAdapterClient {
    /** A small limit of messages must leave room for other packets. */
    private static final int MIN_PACKET_BYTES = 4096;

    /** How long the last publishes of a client that has gone may wait for their outcomes. */
    private static final int DRAIN_MS = 30_000;

    final MqttLoop loop;
    private PacketCodec codec;
    private PacketWriter writer;
    private @Nullable ConnectRequest request;
    private @Nullable SessionClaim claim;
    private @Nullable MqttSession session;

    /** Until the login; it tells whom a refusal concerns. */
    private Credential.@Nullable Key shown;
    /** Why the node takes no clients. It is told once the client's version is known. */
    private @Nullable String earlyRefusal;

    private int maxPacketBytes = Wire.MAX_BYTES_BEFORE_LOGIN;
    private boolean accepted;
    private boolean hungUp;

    MqttLink(MqttLoop loop, Wire wire, LinkMeters meters) {
        super(loop.services, wire, meters, traits(meters.link()));
        this.loop = loop;
        this.codec = loop.v3;
        this.writer = new PacketWriter(output, codec, MqttProperties.NO_PROPERTIES);
        // A bad network must not count as failures of messages.
        core.leaving();
    }

    private static LinkTraits traits(String link) {
        return LinkTraits.of(link, Trait.CLOSES_WHEN_SENT_AWAY, Trait.CHECKS_TOPICS)
                .withHeap(1_200, 450, 0);
    }

    @Override
    public int frameBytes(ByteBuf bytes) {
        try {
            PacketRefused.unless(
                    PacketCodec.isConnect(bytes) == (request == null),
                    "CONNECT must be the first packet, and only that");
            int size = PacketCodec.packetBytes(bytes);
            if (size == 0 || request == null && !chooseVersion(bytes, size)) {
                return 0;
            }
            if (size > maxPacketBytes) {
                core.countRejected(ErrorCode.TOO_LARGE, 1);
                throw new PacketRefused(
                        ReasonCode.TOO_LARGE, "the packet has " + size + " bytes; the maximum is " + maxPacketBytes);
            }
            return size;
        } catch (PacketRefused refused) {
            fail(refused.code(), String.valueOf(refused.getMessage()));
            return 0;
        }
    }

    /** @return false if more bytes are needed */
    private boolean chooseVersion(ByteBuf connect, int size) {
        int level = PacketCodec.level(connect);
        if (level < 0) {
            PacketRefused.unless(connect.readableBytes() < size, "the CONNECT is too short");
            return false;
        }
        if (level != 4 && level != 5) {
            throw new PacketRefused(ReasonCode.UNSUPPORTED_VERSION, "use MQTT 3.1.1 or 5");
        }
        codec = level == 5 ? loop.v5 : loop.v3;
        writer = new PacketWriter(output, codec, MqttProperties.NO_PROPERTIES);
        return true;
    }

    @Override
    public void frame(ByteBuf bytes) {
        MqttMessage packet = null;
        try {
            boolean bridge = session == null && PacketCodec.unmarkBridge(bytes);
            packet = codec.decode(bytes);
            if (session == null) {
                connect((MqttConnectMessage) packet, bridge);
            } else {
                session.serve(packet);
            }
        } catch (PacketRefused refused) {
            fail(refused.code(), String.valueOf(refused.getMessage()));
        } finally {
            if (packet instanceof MqttPublishMessage publish) {
                publish.release();
            }
        }
    }

    private void connect(MqttConnectMessage packet, boolean bridge) {
        shown = ConnectRequest.credential(packet);
        ConnectRequest checked = ConnectRequest.of(packet, bridge, loop.messages);
        request = checked;
        writer = new PacketWriter(output, codec, packet.variableHeader().properties());
        input.pause(true);
        if (earlyRefusal != null) {
            fail(ReasonCode.UNAVAILABLE, earlyRefusal);
        } else {
            gateway.logIn(checked.login(), loop.directory.version());
        }
    }

    @Override
    public void loggedIn() {
        ConnectRequest asked = Objects.requireNonNull(request);
        shown = null;
        wire.readToEnd();
        if (hungUp) {
            core.permitSilence(0);
        }
        core.heap().add(asked.sizeBytes());
        MqttAccess access = new MqttAccess(Objects.requireNonNull(core.principal()), asked.clientId());
        String problem = access.problem(asked);
        if (problem != null) {
            fail(ReasonCode.NOT_AUTHORIZED, problem);
            return;
        }
        QueueAdmin.Caller caller = gateway.caller();
        SessionClaim begun = new SessionClaim(this, asked, access.principal.tenantId());
        claim = begun;
        gateway.requests
                .administer(() -> loop.setup.ensure(caller))
                .compose(made -> begun.claim())
                .onComplete(response -> claimed(asked, access, response), this::fail);
    }

    private void claimed(ConnectRequest asked, MqttAccess access, SessionState claimed) {
        session = new MqttSession(new SessionContext(this, writer, asked, access, claimed.id()));
        session.resume(claimed.state(), () -> accept(asked, claimed.resumed()));
    }

    private void accept(ConnectRequest asked, boolean sessionPresent) {
        maxPacketBytes = Math.max(MIN_PACKET_BYTES, core.maxMessageBytes() - MqttMessages.OVERHEAD_BYTES);
        MqttProperties properties = new MqttProperties();
        PacketProperties.set(properties, MqttProperties.RECEIVE_MAXIMUM, InboundMessages.RECEIVE_MAXIMUM);
        PacketProperties.set(properties, MqttProperties.TOPIC_ALIAS_MAXIMUM, InboundMessages.MAX_ALIASES);
        PacketProperties.set(properties, MqttProperties.MAXIMUM_PACKET_SIZE, maxPacketBytes);
        if (asked.assigned()) {
            PacketProperties.set(properties, MqttProperties.ASSIGNED_CLIENT_IDENTIFIER, asked.clientId());
        }
        accepted = true;
        writer.accept(
                sessionPresent, properties, PacketSettings.ofWill(asked.will()).report(this));
        if (isBehind()) {
            holdBackNewer();
        }
        Objects.requireNonNull(claim).endLogin();
        input.pause(false);
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        fail(code, reason);
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        fail(code, reason);
    }

    @Override
    public void sessionStateLost(ErrorCode code, String reason) {
        fail(
                code == ErrorCode.ALREADY_EXISTS
                        ? ReasonCode.TAKEN_OVER
                        : ReasonCode.of(code, ReasonCode.ADMINISTRATIVE),
                reason);
    }

    @Override
    public void publisherFull(boolean full) {
        input.pause(full);
        holdBackNewer();
    }

    /** @param cause of a failed request */
    void fail(Throwable cause) {
        fail(cause instanceof Refusal refusal ? refusal.code : ErrorCode.INTERNAL, String.valueOf(cause.getMessage()));
    }

    void fail(ErrorCode code, String why) {
        if (code == ErrorCode.UNAVAILABLE && !isEnding()) {
            core.sendingAway();
        }
        if (request == null) {
            earlyRefusal = why;
        } else {
            fail(ReasonCode.of(code, ReasonCode.ADMINISTRATIVE), why);
        }
    }

    /** Tells the client why, as far as its version can, and ends the connection. */
    void fail(ReasonCode code, String why) {
        if (isEnding()) {
            return;
        }
        if (!writer.isV5()) {
            report(code, accepted ? "a connection was closed" : "a connection was refused", why);
        }
        if (accepted) {
            writer.disconnect(code, why);
        } else {
            writer.refuse(code, why);
        }
        stop();
        gateway.linger(output::close);
    }

    /** Leaves an event for a refusal that no packet can explain. @param what happened, as a clause */
    void report(ReasonCode code, String what, String why) {
        // The client knows of a wrong key, and strangers must not fill the events.
        if (code == ReasonCode.BAD_LOGIN && !accepted) {
            return;
        }
        Principal who = core.principal();
        String tenant =
                who != null ? who.tenant() : shown != null && loop.directory.tenantOf(shown) != 0 ? shown.tenant() : "";
        loop.refusals.report(
                tenant, request == null || tenant.isEmpty() ? wire.remoteHost() : request.clientId(), code, what, why);
    }

    private void holdBackNewer() {
        if (claim != null && accepted && !isEnding()) {
            claim.holdBackNewer();
        }
    }

    /** Whether packets of the client, or its leaving, have yet to take effect. */
    boolean isBehind() {
        return hungUp || isEnding() || input.hasWaiting() || gateway.publisher.openBytes() > 0;
    }

    /** Whether the client has hung up, and sent nothing after its CONNECT. */
    boolean isAbandoned() {
        return hungUp && !accepted && !input.hasWaiting();
    }

    @Override
    public boolean hungUp() {
        hungUp = true;
        core.permitSilence(0);
        holdBackNewer();
        gateway.atEndOfTurn(this::stopConsumers);
        return true;
    }

    boolean hasHungUp() {
        return hungUp;
    }

    /** While the client's last packets wait. Its acks may be among them, so the consumers keep what they have. */
    private void stopConsumers() {
        if (!isEnding()) {
            gateway.consumers().forEach(AdapterConsumer::stop);
        }
    }

    @Override
    public boolean isDraining() {
        return gateway.publisher.isDrainHeld();
    }

    /** Whether nothing more may be written. */
    boolean isEnding() {
        return gateway.hasEnded();
    }

    private void stop() {
        if (!isEnding()) {
            if (session != null) {
                session.saveLastAcks();
            }
            gateway.end();
            input.stop();
            if (session != null) {
                session.stop();
            }
        }
    }

    @Override
    public void close() {
        holdBackNewer();
        stop();
        output.close();
    }

    @Override
    public void abort() {
        stop();
        output.abort();
    }

    /** The will follows the client's last publishes. */
    @Override
    public void ended() {
        if (!isEnding() && !accepted && request != null) {
            report(
                    ReasonCode.UNAVAILABLE,
                    "the packets of a client that disconnected were dropped",
                    "its login took too long");
        }
        stop();
        if (session == null) {
            leave();
        } else {
            session.drain(DRAIN_MS, this::leave);
        }
    }

    private void leave() {
        core.closed();
        if (claim != null) {
            claim.release();
        }
    }
}
