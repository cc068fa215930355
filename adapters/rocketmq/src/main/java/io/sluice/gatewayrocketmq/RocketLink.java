package io.sluice.gatewayrocketmq;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.SocketAdapterClient;
import io.sluice.gatewayrocketmq.groups.GroupChannel;
import io.sluice.gatewayrocketmq.wire.Command;
import io.sluice.gatewayrocketmq.wire.CommandCodec;
import io.sluice.gatewayrocketmq.wire.Declined;
import io.sluice.gatewayrocketmq.wire.RequestCode;
import io.sluice.gatewayrocketmq.wire.Response;
import io.sluice.gatewayrocketmq.wire.ResponseCode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.api.KnownKey;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a RocketMQ client. It finds the frames, logs the client in by its first request, passes requests
 * to {@link Requests}, and ends the connection. Responses leave in any order.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class RocketLink extends SocketAdapterClient {
    /** How long a connection that the node ends waits for the outcomes of its messages. */
    private static final int MAX_DRAIN_MS = 30_000;

    private static final LinkTraits TRAITS =
            LinkTraits.of(RocketProtocol.NAME, Trait.CLOSES_WHEN_SENT_AWAY).withHeap(2_000, 0, 0);

    /** The first two bytes that a TLS client sends. */
    private static final int TLS_HANDSHAKE = 0x1603;

    /** The first four bytes that an HTTP/2 client sends: "PRI ". */
    private static final int HTTP2_PREFACE = 0x50524920;

    private static final String INSTEAD_OF_GRPC =
            "replace the gRPC client rocketmq-client-java by the Remoting client rocketmq-client";

    final RocketLoop loop;

    /** Null before the login. */
    private @Nullable Requests requests;

    /** The head of the first request, which also gives the node's own requests their version and encoding. */
    private @Nullable Command first;

    private String accessKeyId = "";
    private boolean expectsLargeLogin;
    private boolean awaitsReader;
    private boolean hungUp;
    private boolean sentAway;
    private long hungUpMs;

    RocketLink(RocketLoop loop, Wire wire) {
        super(loop.services, wire, loop.meters, TRAITS);
        this.loop = loop;
    }

    @Override
    public int frameBytes(ByteBuf bytes) {
        if (bytes.readableBytes() < CommandCodec.PREFIX_BYTES) {
            return 0;
        }
        int size = bytes.getInt(bytes.readerIndex());
        if (size >>> Short.SIZE == TLS_HANDSHAKE && requests == null) {
            // The gRPC clients use TLS by default.
            disconnect("the client began TLS at the plain port: connect to rocketmq.tlsPort, and if you use gRPC, "
                    + INSTEAD_OF_GRPC);
            return 0;
        } else if (size == HTTP2_PREFACE && requests == null) {
            disconnect("the client uses gRPC, which Sluice does not serve: " + INSTEAD_OF_GRPC);
            return 0;
        }
        long frameBytes = Integer.BYTES + (long) size;
        if (frameBytes < CommandCodec.headBytes(bytes) || frameBytes > Integer.MAX_VALUE) {
            disconnect("the client uses another protocol than Remoting: connect with rocketmq-client");
            return 0;
        } else if (requests == null) {
            return frameBytes <= Wire.MAX_BYTES_BEFORE_LOGIN || admitsLargeLogin(bytes, (int) frameBytes)
                    ? (int) frameBytes
                    : 0;
        } else if (frameBytes > (long) gateway.maxPublishBytes() + Wire.MAX_BYTES_BEFORE_LOGIN) {
            disconnect("a request is too large: send less at once, or raise gateway.maxFrameBytes");
            return 0;
        }
        return (int) frameBytes;
    }

    /** The first request may be a large send. Its body is read only if its header names a known key. */
    private boolean admitsLargeLogin(ByteBuf bytes, int frameBytes) {
        int headBytes = CommandCodec.headBytes(bytes);
        if (expectsLargeLogin || (headBytes <= Wire.MAX_BYTES_BEFORE_LOGIN && bytes.readableBytes() < headBytes)) {
            return expectsLargeLogin;
        } else if (headBytes > Wire.MAX_BYTES_BEFORE_LOGIN) {
            disconnect("the client uses another protocol than Remoting, or"
                    + " the header of its first request is too large");
            return false;
        }
        Command head = decode(bytes.slice(bytes.readerIndex(), headBytes));
        if (head != null && loop.node.directory().signingKey(RequestSignature.accessKeyId(head)) == null) {
            logIn(head);
        } else if (head != null) {
            expectsLargeLogin = core.expectLargeLogin(frameBytes);
            if (!expectsLargeLogin) {
                disconnect("the client's first request exceeds gateway.maxFrameBytes,"
                        + " or the memory for clients without a login");
            }
        }
        return expectsLargeLogin;
    }

    /** No request is read while the client does not read its responses. */
    @Override
    public boolean isDue(ByteBuf bytes) {
        if (!awaitsReader && !hungUp && !wire.writable()) {
            awaitsReader = true;
            input.pause(true);
        }
        return !awaitsReader;
    }

    @Override
    protected void writable() {
        super.writable();
        if (awaitsReader) {
            awaitsReader = false;
            input.pause(false);
        }
    }

    @Override
    public void frame(ByteBuf frame) {
        Command request = decode(frame);
        if (request == null || (request.isResponse() && requests != null)) {
            return;
        }
        boolean isFirst = requests == null;
        if (isFirst) {
            logIn(request);
        }
        if (requests != null) {
            requests.serve(request, isFirst || isSigned(request));
        }
    }

    private @Nullable Command decode(ByteBuf frame) {
        try {
            return CommandCodec.read(frame);
        } catch (Declined malformed) {
            disconnect(malformed.remark);
            return null;
        }
    }

    private boolean isSigned(Command request) {
        return RequestSignature.accessKeyId(request).equals(accessKeyId)
                && loop.node.directory().verifies(RequestSignature.of(request));
    }

    private void logIn(Command request) {
        first = request.head();
        accessKeyId = RequestSignature.accessKeyId(request);
        if (FormatFeature.ROCKETMQ.isIn(loop.node.directory().version())) {
            core.open(Login.of(RequestSignature.of(request), GroupChannel.MAX_SILENCE_MS));
        } else {
            refused(ErrorCode.UNAVAILABLE, "not all nodes allow RocketMQ's clients yet: " + FormatVersion.REMEDY);
            gateway.linger(this::close);
        }
        if (requests == null) {
            input.stop();
        }
    }

    @Override
    public void loggedIn() {
        KnownKey key = loop.node.directory().signingKey(accessKeyId);
        if (key == null) {
            disconnect("the client's API key was revoked");
        } else {
            wire.readToEnd();
            requests = new Requests(this, new Topics(this, key.group()));
        }
    }

    /** Java shows a refused route request as a missing route, so the cause is also an event. */
    @Override
    public void refused(ErrorCode code, String reason) {
        input.stop();
        String remark = code != ErrorCode.UNAUTHENTICATED
                ? reason
                : accessKeyId.isEmpty()
                        ? "the request is not signed: give the client an AclClientRPCHook with a signing key"
                        : "the access key id or the secret is wrong: use those of a signing key";
        report(remark);
        if (requests == null && first != null && first.code() != RequestCode.QUERY_CONSUMER_OFFSET) {
            respond(first, Response.of(ResponseCode.of(code), remark));
        }
    }

    /** Closes as soon as no message is being stored, since the client learns no outcome afterwards. */
    @Override
    public void sentAway(ErrorCode code, String reason) {
        sentAway = true;
        gateway.finish(requests == null ? Future.succeededFuture() : requests.stored(), this::close);
    }

    /** Reads no more requests, and closes when those that store messages have their outcomes. Members stay. */
    void closeWhenStored() {
        sentAway = true;
        input.stop();
        if (requests == null || !requests.isStoring()) {
            close();
        } else {
            requests.stored().onComplete(done -> gateway.atEndOfTurn(this::close));
            gateway.after(MAX_DRAIN_MS, this::close);
        }
    }

    @Override
    public void publisherFull(boolean full) {
        Objects.requireNonNull(requests).publisherFull(full);
    }

    @Override
    public boolean isStoring() {
        return requests != null && requests.isStoring();
    }

    /** A producer may close its socket right after a one-way request. */
    @Override
    public boolean hungUp() {
        hungUp = true;
        hungUpMs = loop.nowMs();
        core.permitSilence(0);
        if (requests != null) {
            requests.clientLeft();
            writable();
            leaveGroupsLater(requests);
        }
        return requests != null;
    }

    /** The last commits come first, but other members must not wait for minutes of one-way sends. */
    private void leaveGroupsLater(Requests served) {
        if (served.isStoring()) {
            gateway.after(MAX_DRAIN_MS, () -> served.endGroups(!sentAway));
        }
    }

    @Override
    public void ended() {
        if (requests == null || gateway.hasEnded() || !requests.isStoring()) {
            finish();
            return;
        }
        requests.endGroups(!sentAway);
        requests.stored().onComplete(done -> gateway.atEndOfTurn(this::finish));
        finishLater();
    }

    /** One-way sends wait for a rate also after their client has left. */
    @Override
    public boolean isDraining() {
        return isStoring() && !gateway.hasEnded() && loop.nowMs() - hungUpMs < Hold.MAX_MS;
    }

    /** In short steps, since a timer keeps the connection in memory. */
    private void finishLater() {
        gateway.after(MAX_DRAIN_MS, () -> {
            if (isDraining()) {
                finishLater();
            } else {
                finish();
            }
        });
    }

    private void finish() {
        end(!sentAway);
        core.closed();
    }

    /** @param leaves whether the client's members end now, and not with their leases */
    private void end(boolean leaves) {
        if (!gateway.hasEnded()) {
            if (isStoring()) {
                report("a connection ended while its messages waited, so they may be lost:"
                        + " raise the publish rate, or wait for responses");
            }
            gateway.end();
            if (requests != null) {
                requests.endGroups(leaves);
                loop.control.forget(gateway);
            }
        }
    }

    @Override
    public void close() {
        end(false);
        input.stop();
        output.close();
    }

    @Override
    public void abort() {
        end(true);
        input.stop();
        output.abort();
    }

    /** Ends the connection of a client that has sent what is not the protocol. */
    private void disconnect(String reason) {
        core.broken(reason);
        input.stop();
    }

    void respond(Command request, Response response) {
        if (!request.isOneWay()) {
            write(response.to(request), response.body().length > 0 && Requests.returnsMessages(request));
        }
        response.room().sent();
    }

    /** Sends the client a one-way request. */
    void tell(int code, Map<String, String> fields, byte[] body) {
        Command like = Objects.requireNonNull(first);
        write(
                new Command(code, like.version(), /* opaque= */ 0, Command.ONE_WAY, like.binary(), "", fields, body),
                body.length > 0);
    }

    private void write(Command command, boolean hasMessages) {
        CommandCodec.write(command, output.begin());
        output.end(hasMessages);
    }

    /** Leaves an event for a refusal that the client does not show its application. */
    void report(String text) {
        KnownKey key = loop.node.directory().signingKey(accessKeyId);
        loop.report(key == null ? "" : key.principal().tenant(), wire.remoteHost(), text);
    }

    String address() {
        return loop.node.cluster().address(wire.hasTls());
    }
}
