package io.sluice.gatewayamqp091;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.SocketAdapterClient;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.FrameLayout;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.codec.ReplyException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.api.Principal;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client from its protocol header to the end of its socket. It serves channel 0, and the session the others. */
final class RabbitConnection extends SocketAdapterClient {
    private static final Logger LOG = LoggerFactory.getLogger(RabbitConnection.class);
    private static final LinkTraits TRAITS = LinkTraits.of(
                    RabbitProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY, Trait.NACKS_WITHOUT_DELAY, Trait.RENEWS_LEASES)
            .withHeap(2_500, 700, 0);

    final RabbitProtocol node;
    final LoopServices services;
    final RabbitWriter writer;
    final RabbitHandshake handshake;
    private boolean greeted;
    /** The next step of the handshake, if it is the client's. */
    private MethodId expected = MethodId.CONNECTION_START_OK;

    private @Nullable RabbitSession session;
    private @Nullable ReplyException dismissal;
    /** Nothing new is accepted from the client. */
    private boolean leaving;

    RabbitConnection(RabbitProtocol node, LoopServices services, Wire wire, LinkMeters meters) {
        super(services, wire, meters, TRAITS);
        this.node = node;
        this.services = services;
        this.writer = new RabbitWriter(output);
        this.handshake = new RabbitHandshake(writer);
    }

    @Override
    protected void writable() {
        if (session != null) {
            session.writable();
        }
        super.writable();
    }

    @Override
    public int frameBytes(ByteBuf bytes) {
        try {
            return greeted ? FrameLayout.sizeBytes(bytes, writer.maxFrameBytes()) : Long.BYTES;
        } catch (ReplyException tooLarge) {
            input.stop();
            fail(tooLarge, MethodId.NONE);
            return 0;
        }
    }

    @Override
    public void frame(ByteBuf frame) {
        if (!greeted) {
            greet(frame.readLong());
            return;
        }
        try {
            serve(FrameLayout.type(frame), FrameLayout.channel(frame), FrameLayout.payload(frame));
        } catch (RuntimeException e) {
            fail(replyTo(e), MethodId.NONE);
        }
    }

    private void greet(long header) {
        greeted = true;
        if (header == FrameLayout.PROTOCOL_HEADER) {
            handshake.start(!wire.certificates().isEmpty());
        } else {
            input.stop();
            writer.protocolHeader();
            core.broken("the protocol header is not that of AMQP 0-9-1");
        }
    }

    private void serve(int type, int channel, ByteBuf payload) {
        if (channel == 0 && type == FrameLayout.METHOD) {
            FieldReader in = new FieldReader(payload);
            MethodId method = MethodId.read(in);
            try {
                serve(method, in);
            } catch (ReplyException e) {
                fail(e, method);
            }
        } else if ((channel == 0) != (type == FrameLayout.HEARTBEAT)) {
            throw ReplyCode.UNEXPECTED_FRAME.because("a frame of type " + type + " came on channel " + channel);
        } else if (channel != 0 && !leaving) {
            if (session == null) {
                throw ReplyCode.CHANNEL_ERROR.because("channel " + channel + " is used before connection.open-ok");
            }
            session.frame(type, channel, payload);
        }
    }

    private void serve(MethodId method, FieldReader in) {
        if (method == MethodId.CONNECTION_CLOSE) {
            closedByClient();
        } else if (leaving) {
            if (gateway.hasEnded() && method == MethodId.CONNECTION_CLOSE_OK) {
                close();
            }
        } else if (method == MethodId.CONNECTION_UPDATE_SECRET && session != null) {
            updateSecret(in.longBytes().toString(StandardCharsets.UTF_8));
        } else if (method != expected) {
            throw ReplyCode.CHANNEL_ERROR.because("unexpected method " + method + " on channel 0");
        } else if (method == MethodId.CONNECTION_START_OK) {
            expected = MethodId.NONE;
            logIn(handshake.startOk(in));
        } else if (method == MethodId.CONNECTION_TUNE_OK) {
            handshake.tuneOk(in);
            expected = MethodId.CONNECTION_OPEN;
        } else {
            open(in.shortText());
        }
    }

    private void logIn(Login login) {
        if (dismissal == null) {
            gateway.logIn(login, node.directory().version());
        } else {
            tune();
        }
    }

    private void updateSecret(String secret) {
        input.pause(true);
        gateway.requests
                .administer(() -> Future.succeededFuture(core.renew(secret)))
                .onComplete(renewed -> {
                    input.pause(false);
                    if (renewed.failed()) {
                        fail(
                                refusalCode(renewed.cause())
                                        .because("the new secret is refused: "
                                                + renewed.cause().getMessage()),
                                MethodId.CONNECTION_UPDATE_SECRET);
                    } else if (!leaving) {
                        writer.method(0, MethodId.CONNECTION_UPDATE_SECRET_OK, RabbitWriter.NO_FIELDS);
                    }
                });
    }

    private static ReplyCode refusalCode(Throwable cause) {
        return Refusal.is(cause, ErrorCode.UNAVAILABLE) ? ReplyCode.CONNECTION_FORCED : ReplyCode.NOT_ALLOWED;
    }

    private void tune() {
        expected = MethodId.CONNECTION_TUNE_OK;
        handshake.tune();
    }

    private void open(String vhost) {
        expected = MethodId.NONE;
        if (dismissal != null) {
            throw dismissal;
        }
        core.permitSilence(handshake.silenceMs());
        Principal principal = Objects.requireNonNull(core.principal());
        VirtualHost host = new VirtualHost(
                vhost, RabbitHandshake.groupOf(vhost, principal.tenant()), gateway.caller(), node.directory());
        input.pause(true);
        gateway.requests
                .administer(() -> node.admin().createGroup(host.caller(), host.group(), GroupForm.WORK))
                .onComplete(made -> {
                    input.pause(false);
                    if (made.failed()) {
                        ReplyCode code = refusalCode(made.cause());
                        fail(
                                code.because("the vhost needs the queue group " + host.group() + ": "
                                        + made.cause().getMessage()),
                                MethodId.CONNECTION_OPEN);
                    } else if (!leaving) {
                        session = new RabbitSession(this, host, gateway.maxPublishBytes());
                        writer.method(0, MethodId.CONNECTION_OPEN_OK, out -> out.shortText(""));
                    }
                });
    }

    @Override
    public long announcedBytes() {
        return session == null ? 0 : session.contents.announcedBytes();
    }

    @Override
    public long gatheredBytes() {
        return session == null ? 0 : session.contents.gatheredBytes();
    }

    @Override
    public void loggedIn() {
        tune();
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        dismiss(ReplyCode.CONNECTION_FORCED.because(reason));
    }

    @Override
    public void sessionStateLost(ErrorCode code, String reason) {
        core.sendingAway();
        sentAway(code, "the connection has lost its exclusive queues: " + reason);
    }

    @Override
    public void publisherFull(boolean full) {
        input.pause(full);
        Objects.requireNonNull(session).blocking.changed(full);
    }

    @Override
    public void replied(long number, ByteBuffer message) {
        Objects.requireNonNull(session).replies.received(new DirectReplies.Replied(number, message));
    }

    @Override
    public void heartbeatDue() {
        if (session != null) {
            writer.heartbeat();
        }
    }

    @Override
    public void refused(ErrorCode error, String reason) {
        ReplyCode code = switch (error) {
            case QUOTA_EXCEEDED -> ReplyCode.NOT_ALLOWED;
            case THROTTLED -> ReplyCode.RESOURCE_ERROR;
            default -> ReplyCode.of(error);
        };
        if (!gateway.isLoggedIn() && expected == MethodId.NONE && code != ReplyCode.ACCESS_REFUSED) {
            // Clients take any close before connection.tune for a wrong password.
            dismissal = code.because(reason);
            tune();
            return;
        }
        if (code != ReplyCode.ACCESS_REFUSED || handshake.supports("authentication_failure_close")) {
            writer.close(0, code.because(reason), MethodId.NONE);
        }
        abandon();
    }

    private void dismiss(ReplyException reason) {
        if (awaitsOpen()) {
            dismissal = reason;
        } else if (!leaving) {
            leaving = true;
            dismissal = reason;
            services.turn().atEnd(() -> finish(() -> fail(reason, MethodId.NONE)));
        }
    }

    private boolean awaitsOpen() {
        return !leaving && expected != MethodId.NONE;
    }

    /** Serves what the client has sent so far, for a limited time. The last step may run twice. */
    private void finish(Runnable last) {
        Future<?> served = session == null || gateway.hasEnded() ? Future.succeededFuture() : session.served();
        gateway.finish(served, last);
    }

    private void closedByClient() {
        leaving = true;
        core.leaving();
        Future<?> closed = session == null || gateway.hasEnded() ? Future.succeededFuture() : session.close();
        closed.onComplete(done -> {
            writer.method(0, MethodId.CONNECTION_CLOSE_OK, RabbitWriter.NO_FIELDS);
            if (!gateway.hasEnded()) {
                abandon();
                closeSoon();
            }
        });
    }

    static ReplyException replyTo(Throwable cause) {
        if (cause instanceof Refusal refusal) {
            // The adapter builds the gateway's requests, so a bad one means that the client gave a bad value.
            ReplyCode code =
                    refusal.code == ErrorCode.BAD_FRAME ? ReplyCode.PRECONDITION_FAILED : ReplyCode.of(refusal.code);
            return code.because(refusal.reason);
        }
        if (cause instanceof ReplyException reply) {
            return reply;
        }
        LOG.error("a method of an AMQP 0-9-1 client could not be served", cause);
        return ReplyCode.INTERNAL_ERROR.because("the node failed to serve the method; see its log");
    }

    /** Tells the client why, and ends the connection. */
    void fail(ReplyException reason, MethodId cause) {
        if (!gateway.hasEnded()) {
            writer.close(0, reason, cause);
            abandon();
            core.leaving();
            if (reason.code() == ReplyCode.FRAME_ERROR || !gateway.isLoggedIn()) {
                core.broken(String.valueOf(reason.getMessage()));
            } else {
                closeSoon();
            }
        }
    }

    private void closeSoon() {
        gateway.linger(core::logOut);
    }

    private void abandon() {
        leaving = true;
        RabbitSession ending = session;
        session = null;
        if (ending != null) {
            ending.abandon();
        }
        gateway.end();
        gateway.publisher.close();
    }

    boolean isLeaving() {
        return leaving;
    }

    @Override
    public void ended() {
        leaving = true;
        finish(() -> {
            abandon();
            core.closed();
        });
    }

    @Override
    public void close() {
        if (dismissal != null && awaitsOpen()) {
            // A refused client reads the reason only after it has sent its connection.open.
            gateway.atLatest(output::close);
            return;
        }
        if (dismissal != null) {
            writer.close(0, dismissal, MethodId.NONE);
        }
        abandon();
        input.stop();
        output.close();
    }

    @Override
    public void aborting() {
        abandon();
    }

    @Override
    public void abort() {
        writer.close(
                0,
                ReplyCode.CONNECTION_FORCED.because("the client has missed its heartbeats, or does not read"),
                MethodId.NONE);
        close();
        gateway.linger(output::abort);
    }
}
