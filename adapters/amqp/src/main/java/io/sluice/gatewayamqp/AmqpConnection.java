package io.sluice.gatewayamqp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Timers;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.SocketAdapterClient;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.gatewayamqp.wire.AmqpWriter;
import io.sluice.gatewayamqp.wire.TypeCodec;
import io.sluice.protocol.ErrorCode;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.jspecify.annotations.Nullable;

/** One client from its protocol header to the end of its socket. Between open and close it has a {@link Container}. */
final class AmqpConnection extends SocketAdapterClient {
    static final int IDLE_TIMEOUT_MS = 30_000;

    private static final int MAX_OPEN_BYTES = 2 << 20;
    private static final int MIN_HEARTBEAT_MS = 50;
    private static final LinkTraits TRAITS = LinkTraits.of(
                    AmqpProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY, Trait.COMMITS_ANONYMOUSLY)
            .withHeap(3_000, 500, 0);

    /** RabbitMQ's clients need a version and a node. From 4.1 on they would use filters that are refused here. */
    private static final Map<Symbol, Object> PROPERTIES = Map.of(
            Symbol.valueOf("product"), "Sluice", Symbol.valueOf("version"), "4.0.0", Symbol.valueOf("node"), "sluice");

    private enum Phase {
        SASL_HEADER,
        SASL,
        AMQP_HEADER,
        OPENING,
        OPEN,
        CLOSED
    }

    final AmqpProtocol node;
    final TypeCodec codec = TypeCodec.amqp();
    final AmqpWriter writer;

    private final SaslLogin sasl;
    private final Timers timers;
    private final AtomicReference<@Nullable AmqpWriter> beating = new AtomicReference<>();
    private Phase phase = Phase.SASL_HEADER;
    private boolean pausedForPublishes;
    private @Nullable Container container;
    private @Nullable AmqpFault dismissal;
    private boolean unavailable;
    private boolean protonC;

    AmqpConnection(AmqpProtocol node, LoopServices services, Wire wire, LinkMeters meters) {
        super(services, wire, meters, TRAITS);
        this.node = node;
        this.timers = services.timers();
        this.writer = new AmqpWriter(output, codec);
        this.sasl = new SaslLogin(writer);
    }

    @Override
    protected void writable() {
        if (container != null) {
            container.writable();
        }
        super.writable();
    }

    @Override
    public int frameBytes(ByteBuf bytes) {
        if (phase == Phase.SASL_HEADER || phase == Phase.AMQP_HEADER) {
            return Long.BYTES;
        }
        if (bytes.readableBytes() < Integer.BYTES) {
            return 0;
        }
        long size = bytes.getUnsignedInt(bytes.readerIndex());
        if (size < AmqpWriter.HEAD_BYTES || size > AmqpWriter.MAX_FRAME_BYTES) {
            broken(new AmqpFault(
                    AmqpFault.FRAMING_ERROR,
                    "a frame has " + size + " bytes; allowed are 8 to " + AmqpWriter.MAX_FRAME_BYTES));
            return 0;
        }
        return (int) size;
    }

    @Override
    public void frame(ByteBuf frame) {
        try {
            if (phase == Phase.SASL_HEADER || phase == Phase.AMQP_HEADER) {
                greet(frame.readLong());
            } else {
                serve(ByteBuffer.wrap(ByteBufUtil.getBytes(frame)));
            }
        } catch (RuntimeException e) {
            broken(AmqpFault.of(e));
        }
    }

    private void greet(long header) {
        long expected = phase == Phase.SASL_HEADER ? AmqpWriter.SASL_HEADER : AmqpWriter.AMQP_HEADER;
        writer.header(expected);
        if (header != expected) {
            throw new AmqpFault(AmqpFault.NOT_ALLOWED, "the protocol header is not that of AMQP 1.0 with SASL");
        }
        if (phase == Phase.SASL_HEADER) {
            phase = Phase.SASL;
            sasl.offer(!wire.certificates().isEmpty());
        } else {
            phase = Phase.OPENING;
        }
    }

    private void serve(ByteBuffer frame) {
        int size = frame.getInt();
        int bodyStart = 4 * Byte.toUnsignedInt(frame.get());
        int type = frame.get();
        int channel = Short.toUnsignedInt(frame.getShort());
        if (bodyStart < AmqpWriter.HEAD_BYTES
                || bodyStart > size
                || type != (phase == Phase.SASL ? AmqpWriter.SASL_TYPE : 0)) {
            throw new AmqpFault(AmqpFault.FRAMING_ERROR, "a frame has a wrong type or data offset");
        }
        frame.position(bodyStart);
        if (phase == Phase.SASL) {
            logIn(sasl.read(frame));
        } else if (frame.hasRemaining()) {
            serve(channel, codec.read(frame), frame);
        }
    }

    private void serve(int channel, @Nullable Object body, ByteBuffer payload) {
        if (container == null && body instanceof Open open) {
            open(open);
        } else if (container != null && body instanceof Close) {
            input.stop();
            core.leaving();
            container.close().onComplete(done -> end(null));
        } else if (container != null && body instanceof Performative performative) {
            container.serve(channel, performative, payload);
        } else {
            throw new AmqpFault(AmqpFault.DECODE_ERROR, "each frame needs a performative, and the first must be open");
        }
    }

    private void logIn(@Nullable Login login) {
        if (login != null && dismissal != null) {
            refuseAtOpen(dismissal);
        } else if (login != null) {
            input.pause(true);
            gateway.logIn(login, node.directory().version());
        }
    }

    private void open(Open open) {
        protonC = isProtonC(open);
        if (dismissal != null) {
            end(dismissal.error());
            return;
        }
        core.nameClient(Objects.toString(open.getContainerId(), ""));
        writer.limitFrames(open.getMaxFrameSize());
        container = new Container(this, open);
        await(container.claim(open).onComplete(claimed -> {
            if (claimed.failed()) {
                end(openError(claimed.cause()));
            } else if (phase == Phase.OPENING) {
                phase = Phase.OPEN;
                writer.write(0, ownOpen().setOfferedCapabilities(Capabilities.ofConnection(claimed.result())));
                if (open.getIdleTimeout() > 0) {
                    beating.set(writer);
                    beat(
                            timers,
                            beating,
                            Math.max(MIN_HEARTBEAT_MS, Math.min(IDLE_TIMEOUT_MS, open.getIdleTimeout()) / 2));
                }
            }
        }));
    }

    /** Proton for Python is built on it. It names no product, so this goes by its highest channel. */
    private static boolean isProtonC(Open open) {
        return open.getChannelMax() == Short.MAX_VALUE
                && (open.getProperties() == null
                        || !"QpidJMS".equals(open.getProperties().get(Symbol.valueOf("product"))));
    }

    private static ErrorCondition openError(Throwable cause) {
        return Refusal.is(cause, ErrorCode.ALREADY_EXISTS)
                ? new ErrorCondition(
                        AmqpFault.INVALID_FIELD,
                        "another connection of this tenant has the client"
                                + " id: close that connection, or choose another id",
                        Map.of(Symbol.valueOf("invalid-field"), Symbol.valueOf("container-id")))
                : AmqpFault.of(cause).error();
    }

    private static Open ownOpen() {
        return new Open()
                .setContainerId("sluice")
                .setMaxFrameSize(AmqpWriter.MAX_FRAME_BYTES)
                .setChannelMax(Container.MAX_SESSIONS - 1)
                .setIdleTimeout(IDLE_TIMEOUT_MS)
                .setProperties(PROPERTIES);
    }

    /** The timer must not keep a closed connection on the heap, where nobody is charged for it. */
    private static void beat(Timers timers, AtomicReference<@Nullable AmqpWriter> beating, long everyMs) {
        timers.after(everyMs, () -> {
            AmqpWriter open = beating.get();
            if (open != null) {
                open.heartbeat();
                beat(timers, beating, everyMs);
            }
        });
    }

    /** Serves the client's next frames only after this step, so that they never meet a link that is half open. */
    void await(Future<?> step) {
        input.pause(true);
        step.onComplete(done -> {
            if (done.failed() && phase != Phase.CLOSED) {
                end(AmqpFault.of(done.cause()).error());
            }
            input.pause(false);
        });
    }

    /** A message does not tell its size, so the largest one is charged while any is incomplete. */
    @Override
    public long announcedBytes() {
        return gatheredBytes() == 0 ? 0 : Math.max(gatheredBytes(), core.maxMessageBytes());
    }

    @Override
    public long gatheredBytes() {
        return container == null ? 0 : container.gatheredBytes;
    }

    void publish(String group, BufferedPublish publish) {
        gateway.publisher.publish(group, publish);
        pauseIfFull();
    }

    /** Link credit slows a client down. It counts messages and not bytes, so reading pauses too when much waits. */
    void pauseIfFull() {
        if (pausedForPublishes != (gateway.publisher.openBytes() > MAX_OPEN_BYTES && gateway.publisher.isFull())) {
            pausedForPublishes = !pausedForPublishes;
            input.pause(pausedForPublishes);
        }
    }

    @Override
    public void loggedIn() {
        phase = Phase.AMQP_HEADER;
        sasl.finish(SaslCode.OK);
        input.pause(false);
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        unavailable = code == ErrorCode.UNAVAILABLE;
        dismiss(reason);
    }

    @Override
    public void sessionStateLost(ErrorCode code, String reason) {
        dismiss("the connection has lost its client id and its temporary queues: " + reason);
    }

    @Override
    public void refused(ErrorCode code, String message) {
        unavailable = code == ErrorCode.UNAVAILABLE;
        AmqpFault fault = unavailable ? new AmqpFault(AmqpFault.FORCED, message) : AmqpFault.of(code, message);
        if (phase != Phase.SASL || code == ErrorCode.BAD_FRAME || !sasl.hasBegun()) {
            end(fault.error());
        } else if (code == ErrorCode.UNAUTHENTICATED || code == ErrorCode.FORBIDDEN) {
            sasl.finish(SaslCode.AUTH);
            end(fault.error());
        } else {
            refuseAtOpen(fault);
        }
    }

    /** Clients take every SASL failure for a wrong password, and only a close can carry the reason. */
    private void refuseAtOpen(AmqpFault fault) {
        sasl.finish(SaslCode.OK);
        phase = Phase.AMQP_HEADER;
        dismissal = fault;
        input.pause(false);
    }

    /** Asks the client to connect again, after the outcomes of its publishes. */
    void dismiss(String reason) {
        core.sendingAway();
        AmqpFault fault = new AmqpFault(AmqpFault.FORCED, reason);
        dismissal = fault;
        if (container != null) {
            input.stop();
            gateway.finish(gateway.publisher.idle(), () -> end(fault.error()));
        }
    }

    private void broken(AmqpFault fault) {
        if (phase == Phase.SASL) {
            sasl.finish(SaslCode.AUTH);
        }
        end(fault.error());
        core.broken(String.valueOf(fault.getMessage()));
    }

    /** Writes the close frame, if the client can read one, and ends the connection. */
    private void end(@Nullable ErrorCondition error) {
        if (phase == Phase.CLOSED) {
            return;
        }
        // Proton for Python goes on only if the socket just ends. After an open it starts its list of nodes again,
        // and after a forced close it no longer reads the socket.
        Phase before = unavailable && protonC ? Phase.CLOSED : phase;
        abandon();
        if (before == Phase.OPENING) {
            writer.write(
                    0, ownOpen().setProperties(Map.of(Symbol.valueOf("amqp:connection-establishment-failed"), true)));
        }
        if (before == Phase.OPENING || before == Phase.OPEN) {
            writer.write(0, new Close().setError(error));
        }
        core.leaving();
        gateway.linger(output::close);
    }

    private void abandon() {
        phase = Phase.CLOSED;
        beating.set(null);
        input.stop();
        gateway.end();
        gateway.publisher.close();
        if (container != null) {
            container.abandon();
            container = null;
        }
    }

    @Override
    public void ended() {
        gateway.finish(gateway.publisher.idle(), () -> {
            abandon();
            core.closed();
        });
    }

    @Override
    public void close() {
        if (dismissal != null && container == null && phase != Phase.CLOSED) {
            // A refused client reads the reason only after it has sent its open.
            gateway.atLatest(output::close);
            return;
        }
        end(dismissal == null ? null : dismissal.error());
        output.close();
    }

    @Override
    public void abort() {
        abandon();
        output.abort();
    }
}
