package io.sluice.gatewaypulsar;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gateway.spi.session.SocketAdapterClient;
import io.sluice.gatewaypulsar.wire.Command;
import io.sluice.gatewaypulsar.wire.CommandType;
import io.sluice.gatewaypulsar.wire.ConnectRequest;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Malformed;
import io.sluice.gatewaypulsar.wire.MessageFrame;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.ServerError;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Names;
import io.sluice.protocol.frame.Features;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a Pulsar client. It finds the frames, logs the client in, passes commands to {@link Commands}, and
 * ends the connection.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class PulsarLink extends SocketAdapterClient {
    /** A node sends five pings in this time. Clients respond at once, and give a node up after 30 s of silence. */
    private static final int SILENCE_MS = 60_000;

    /** From so long before its JWT expires, a client is asked for a newer one with each ping. */
    private static final int RENEWAL_MS = 60_000;

    /** The stored form of a message may be so much larger than what the client has measured. */
    private static final int STORED_MARGIN_BYTES = 512;

    /** Clients read frames that exceed the announced size by 10 KiB. This leaves a part of that for the command. */
    private static final int PADDING_BYTES = 10_000;

    /** No further frame is read while the commands without a response take more. */
    private static final int MAX_HELD_BYTES = 2 << 20;

    /** The first two bytes that a TLS client sends. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final LinkTraits TRAITS = LinkTraits.of(
                    PulsarProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY, Trait.NACKS_WITHOUT_DELAY)
            .withHeap(2_500, 1_900, 0);

    final PulsarLoop loop;

    ClientLibrary library = ClientLibrary.OTHER;

    /** Null before the login. */
    private @Nullable Commands commands;

    /** The settings of the CONNECT that have no effect, until the login names the tenant. */
    private List<IgnoredSetting> ignoredAtLogin = List.of();

    private boolean refreshes;
    private int announcedBytes;
    private long heldBytes;

    PulsarLink(PulsarLoop loop, Wire wire) {
        super(loop.services, wire, loop.meters, TRAITS);
        this.loop = loop;
    }

    @Override
    public int frameBytes(ByteBuf bytes) {
        if (bytes.readableBytes() < Integer.BYTES) {
            return 0;
        }
        long size = Integer.BYTES + bytes.getUnsignedInt(bytes.readerIndex());
        if (size <= (long) gateway.maxPublishBytes() + Wire.MAX_BYTES_BEFORE_LOGIN) {
            return (int) size;
        } else if (commands != null) {
            disconnect("a frame is too large: send less at once, or raise gateway.maxFrameBytes");
        } else if (bytes.getUnsignedShort(bytes.readerIndex()) == TLS_HANDSHAKE) {
            disconnect("the client began TLS at the plain port: connect to pulsar.tlsPort");
        } else {
            disconnect("the client uses another protocol than Pulsar's: use a service URL with pulsar://");
        }
        return 0;
    }

    @Override
    public void frame(ByteBuf frame) {
        try {
            Command command = Command.read(frame);
            if (commands != null) {
                commands.serve(command, frame);
            } else if (command.type() == CommandType.CONNECT) {
                ignoredAtLogin = FieldSettings.CONNECT.ignoredIn(command.fields());
                logIn(ConnectRequest.read(command.fields()));
            } else {
                disconnect("the client's first command is not CONNECT");
            }
        } catch (Malformed malformed) {
            disconnect(malformed.problem);
        }
    }

    private void logIn(ConnectRequest connect) {
        library = ClientLibrary.of(connect.clientVersion());
        refreshes = connect.refreshes();
        try {
            if (!FormatFeature.SUBSCRIPTION_MODES.isIn(loop.node.directory().version())) {
                throw new Declined(
                        ServerError.SERVICE_NOT_READY,
                        "not all nodes allow Pulsar's clients yet: " + FormatVersion.REMEDY);
            }
            String name = RefusalEventLimiter.printable(connect.clientVersion());
            core.open(new Login(
                    Tokens.of(connect, wire),
                    name.substring(0, Math.min(name.length(), Names.MAX_CHARS)),
                    SILENCE_MS,
                    Features.SETTLED | Features.ACTIVE_CONSUMER,
                    new byte[0]));
        } catch (Declined declined) {
            loop.report("", wire.remoteHost(), declined.reason);
            send(Reply.loginRefused(declined));
            gateway.linger(this::close);
        }
        if (commands == null) {
            input.stop();
        }
    }

    @Override
    public void loggedIn() {
        commands = new Commands(this);
        ignoredAtLogin.forEach(setting -> core.reportIgnored(setting, ""));
        ignoredAtLogin = List.of();
        int limit = sizeLimitBytes();
        announcedBytes = Math.max(
                Math.max(limit / 2, limit - STORED_MARGIN_BYTES),
                loop.node.largestDeliveries().getOrDefault(principal().tenantId(), 0));
        send(Reply.connected(announcedBytes));
    }

    /**
     * Clients apply the announced limit to a whole batch. The node can refuse a single send only to Java, so the others
     * must check the tenant's limit themselves. Java may fill a batch with values, so a quarter is left for metadata.
     */
    private int sizeLimitBytes() {
        return Math.max(core.maxMessageBytes(), library == ClientLibrary.JAVA ? gateway.maxPublishBytes() / 4 * 3 : 0);
    }

    Principal principal() {
        return Objects.requireNonNull(core.principal());
    }

    /** Returns whether the client takes a delivery. Java discards a body that exceeds the announced size. */
    boolean reads(MessageFrame message) {
        return message.bodyBytes() <= announcedBytes && reads(message.contentBytes());
    }

    /** Returns whether the client reads a frame with so many bytes after its command. */
    boolean reads(int bytes) {
        return bytes <= announcedBytes + PADDING_BYTES;
    }

    /**
     * Ends the connection, because the client would not read a delivery of that size. Its next connection to this node
     * is told a larger limit.
     */
    void reconnectFor(int bytes) {
        loop.node.largestDeliveries().merge(principal().tenantId(), bytes, Math::max);
        core.sendingAway();
        sentAway(ErrorCode.UNAVAILABLE, "");
    }

    @Override
    public void heartbeatDue() {
        long leftMs = commands == null ? 0 : core.loginLeftMs();
        send(refreshes && leftMs > 0 && leftMs <= RENEWAL_MS ? Reply.refreshChallenge() : Reply.ping());
    }

    /** A refusal changes nothing: the connection ends with its present token, and the client logs in again. */
    void renew(String token) {
        if (core.renew(token.substring(token.indexOf(':') + 1)) instanceof Verdict.Refused refused) {
            report("a renewed token was refused: " + refused.message());
        }
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        input.stop();
        if (commands == null) {
            // Java passes on only these two errors of a login. After any other, it tries again.
            ServerError error = code == ErrorCode.UNAUTHENTICATED
                    ? ServerError.AUTHENTICATION
                    : code.retryable() ? ServerError.SERVICE_NOT_READY : ServerError.NOT_ALLOWED;
            send(Reply.loginRefused(new Declined(error, reason)));
        }
    }

    /** Closes as soon as the messages that were read have their receipts. Until then, acks are still served. */
    @Override
    public void sentAway(ErrorCode code, String reason) {
        gateway.finish(commands == null ? Future.succeededFuture() : commands.stop(), this::close);
    }

    @Override
    public void publisherFull(boolean full) {
        input.pause(full);
    }

    @Override
    protected void writable() {
        if (commands != null) {
            commands.writable();
        }
        super.writable();
    }

    /** Charges what a command keeps until its response. Less than 0 gives back. */
    void hold(long bytes) {
        wire.inflow().charge(bytes);
        countHeld(bytes);
    }

    /** Like {@link #hold}, for a command that stops no ack timeout while it waits. */
    void retain(long bytes) {
        wire.inflow().retain(bytes);
        countHeld(bytes);
    }

    private void countHeld(long bytes) {
        boolean wasFull = heldBytes > MAX_HELD_BYTES;
        heldBytes += bytes;
        if (wasFull != heldBytes > MAX_HELD_BYTES) {
            input.pause(!wasFull);
        }
    }

    void send(Reply reply) {
        reply.write(output.begin());
        output.end(false);
    }

    void deliver(MessageFrame message) {
        message.write(output.begin());
        output.end(true);
    }

    void report(String text) {
        loop.report(principal().tenant(), wire.remoteHost(), text);
    }

    /** Ends the connection of a client that has sent what is not the protocol. */
    void disconnect(String reason) {
        loop.report(commands == null ? "" : principal().tenant(), wire.remoteHost(), reason);
        core.broken(reason);
        input.stop();
    }

    @Override
    public void ended() {
        end();
        core.closed();
    }

    /**
     * A lost connection counts as no failure of its messages. Clients move a message to their dead-letter topic by its
     * failures, even if their application has never got it.
     */
    private void end() {
        if (!gateway.hasEnded()) {
            gateway.end();
            if (commands != null) {
                core.leaving();
                commands.end();
                loop.control.forget(gateway);
            }
        }
    }

    @Override
    public void aborting() {
        end();
    }

    @Override
    public void close() {
        end();
        input.stop();
        output.close();
    }

    @Override
    public void abort() {
        end();
        input.stop();
        output.abort();
    }
}
