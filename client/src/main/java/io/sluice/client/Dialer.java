package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.GoAway;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens a client's connections to nodes, for {@link ClientSession}. It connects over TCP or TLS, sends CONNECT with the
 * credentials, and waits for the response. <em>Confined to:</em> the client's event loop.
 */
final class Dialer {
    private static final long FEATURES = Features.SETTLED
            | Features.LZ4
            | Features.WIDE_MESSAGES
            | Features.TRANSACTIONS
            | Features.REPLIES
            | Features.DURABILITY
            | Features.PARTITIONS
            | Features.OVERDUE_ACKS
            | Features.HOLDS
            | Features.DELAYED_ACKS
            | Features.DEFERRED_MESSAGES
            | Features.SCHEDULES
            | Features.ACTIVE_CONSUMER
            | Features.CONSUMER_PRIORITIES
            | Features.SUBSCRIPTION_OPTIONS
            | Features.WARNINGS;

    private final Vertx vertx;
    private final Context loop;
    private final ClientOptions options;
    private final NetClientOptions netOptions;
    /** Created on the event loop, because Vert.x would otherwise close it with the verticle that created the client. */
    private @Nullable NetClient net;

    /** A connection that the server accepted. */
    record Dialed(NodeAddress endpoint, Link link, Connected connected) {}

    Dialer(Vertx vertx, Context loop, ClientOptions options) {
        this.vertx = vertx;
        this.loop = loop;
        this.options = options;
        this.netOptions = netOptions(options);
    }

    private static NetClientOptions netOptions(ClientOptions options) {
        NetClientOptions net = new NetClientOptions()
                .setConnectTimeout((int) options.connectTimeoutMs())
                .setTcpNoDelay(true);
        if (options.tls()) {
            net.setSsl(true)
                    .setHostnameVerificationAlgorithm("HTTPS")
                    .setSslHandshakeTimeout(options.connectTimeoutMs())
                    .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
        }
        if (options.trustPem() != null) {
            net.setTrustOptions(trusted(options.trustPem()));
        }
        ClientOptions.Certificate own = options.certificate();
        if (own != null) {
            net.setKeyCertOptions(
                    new PemKeyCertOptions().addCertValue(pem(own.chain())).addKeyValue(pem(own.key())));
        }
        return net;
    }

    /** Reads a PEM file as ASCII. Dropping zeros and other bytes also converts UTF-16 and a byte order mark. */
    private static Buffer ascii(Path file) throws IOException {
        return Buffer.buffer(Files.readString(file, StandardCharsets.ISO_8859_1).replaceAll("[^\\x01-\\x7F]", ""));
    }

    private static Buffer pem(Path file) {
        try {
            return ascii(file);
        } catch (IOException e) {
            throw new IllegalArgumentException("certificate: " + file + " cannot be read: " + e, e);
        }
    }

    private static PemTrustOptions trusted(Path file) {
        try {
            return new PemTrustOptions().addCertValue(ascii(file));
        } catch (IOException unreadable) {
            // Vert.x also searches the class path, and otherwise reports the missing file when it connects.
            return new PemTrustOptions().addCertPath(file.toString());
        }
    }

    /**
     * Connects and logs in. The future fails with a {@link SluiceException}, whose code is the server's, or UNAVAILABLE
     * if no server responded.
     */
    Future<Dialed> dial(NodeAddress endpoint, String key, byte[] resumeToken) {
        return connect(endpoint)
                .recover(failure -> Future.failedFuture(new SluiceException(
                        ErrorCode.UNAVAILABLE, "no connection to " + endpoint + ": " + reason(failure))))
                .compose(socket -> greet(socket, endpoint, key, resumeToken));
    }

    private Future<NetSocket> connect(NodeAddress endpoint) {
        try {
            if (net == null) {
                net = vertx.createNetClient(netOptions);
            }
            return net.connect(endpoint.port(), endpoint.host());
        } catch (IllegalStateException e) {
            return Future.failedFuture(e);
        }
    }

    /** Describes a failure to connect. It includes the root cause, which alone explains a failed TLS handshake. */
    @SuppressWarnings("ReferenceEquality") // Compares identities.
    private String reason(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String mistake = WrongPort.mistake(root);
        if (mistake != null) {
            return mistake;
        }
        // A timeout of the operating system has the same type.
        if (root instanceof ConnectException
                && String.valueOf(root.getMessage()).contains("refused")) {
            return "nothing listens there: is the node running?";
        }
        String text = root == failure
                ? String.valueOf(failure.getMessage())
                : failure.getMessage() + " (" + root.getMessage() + ")";
        return text + tlsRemedy(root);
    }

    private String tlsRemedy(Throwable root) {
        Path trusted = options.trustPem();
        if (root instanceof CertPathBuilderException) {
            return trusted == null
                    ? ": the JVM does not trust the server's CA; give its PEM file to ClientOptions.Builder.tls"
                    : ": the server's certificate was not issued by a CA in " + trusted;
        }
        boolean noCertificate = String.valueOf(root.getMessage()).contains("BEGIN CERTIFICATE");
        ClientOptions.Certificate own = options.certificate();
        return noCertificate
                ? ": "
                        + Stream.of(trusted, own == null ? null : own.chain())
                                .filter(Objects::nonNull)
                                .map(String::valueOf)
                                .collect(Collectors.joining(" and "))
                        + " must have PEM certificates"
                : "";
    }

    private Future<Dialed> greet(NetSocket socket, NodeAddress endpoint, String key, byte[] resumeToken) {
        Promise<Dialed> promise = Promise.promise();
        Link link = new Link(socket, loop, options.maxFrameBytes());
        long timer = vertx.setTimer(options.connectTimeoutMs(), id -> {
            link.close();
            promise.tryFail(new SluiceException(
                    ErrorCode.UNAVAILABLE,
                    endpoint + " did not respond to CONNECT within " + options.connectTimeoutMs() + " ms"));
        });
        link.handlers(
                frame -> answer(frame, endpoint, link, promise),
                reason -> promise.tryFail(new SluiceException(ErrorCode.UNAVAILABLE, endpoint + ": " + reason)));
        link.send(new Connect(
                Connect.VERSION,
                Connect.VERSION,
                FEATURES | (options.followLeader() && options.seeds().size() > 1 ? Features.LEADER_HINTS : 0),
                options.heartbeatMs(),
                options.tenant(),
                key,
                options.name(),
                resumeToken));
        return promise.future().onComplete(result -> vertx.cancelTimer(timer));
    }

    private static void answer(Frame frame, NodeAddress endpoint, Link link, Promise<Dialed> promise) {
        if (frame instanceof Connected connected) {
            promise.tryComplete(new Dialed(endpoint, link, connected));
            return;
        }
        link.close();
        if (frame instanceof Failure failure) {
            promise.tryFail(new SluiceException(failure.code(), failure.message()));
        } else if (frame instanceof GoAway away) {
            promise.tryFail(new SluiceException(ErrorCode.UNAVAILABLE, away.message()));
        } else {
            promise.tryFail(
                    new SluiceException(ErrorCode.UNAVAILABLE, "the server responded to CONNECT with " + frame.type()));
        }
    }

    void close() {
        if (net != null) {
            net.close();
        }
    }
}
