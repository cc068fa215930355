package io.sluice.app.grid.tls;

import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.server.ServerConnection;
import io.netty.handler.ssl.NotSslRecordException;
import io.sluice.app.tls.ClusterTls;
import io.sluice.log.api.HandshakeFailure;
import io.sluice.vertxaccess.TlsConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * What the decoder and the encoder of one connection of the grid share. The side that dials decides whether it has TLS,
 * and the other side tells that from the first byte. Safe for any thread.
 */
final class GridChannel {
    /** Holds the largest TLS record, and leaves the JDK room to spare. */
    static final int BUFFER_BYTES = 20 << 10;

    private static final byte HANDSHAKE_RECORD = 22;

    private final Channel channel;
    private final ClusterTls tls;
    private final Executor handshakes;
    private final long openedNs = System.nanoTime();
    private final AtomicBoolean computing = new AtomicBoolean();
    private final AtomicBoolean refused = new AtomicBoolean();
    private volatile @Nullable SSLEngine engine;
    private volatile boolean plain;
    private volatile boolean proven;
    private volatile long peerNotAfterMs = Long.MAX_VALUE;

    GridChannel(Channel channel, ClusterTls tls, Executor handshakes) {
        this.channel = channel;
        this.tls = tls;
        this.handshakes = handshakes;
        if (channel.isClientMode()) {
            plain = tls.dialsPlainGrid();
            engine = plain ? null : tls.gridEngine(true);
        }
    }

    /** Null without TLS, and before the first byte of a caller. */
    @Nullable
    SSLEngine engine() {
        return engine;
    }

    /** @throws SSLException when a caller comes without TLS, and that is not allowed */
    void received(byte next) throws SSLException {
        if (plain || engine != null) {
            return;
        }
        if (next == HANDSHAKE_RECORD) {
            engine = tls.gridEngine(false);
        } else if (tls.allowsPlainGrid()) {
            plain = true;
        } else {
            throw new NotSslRecordException();
        }
    }

    boolean isPlain() {
        return plain;
    }

    /** Whether the peer has sent bytes for Hazelcast. With TLS, both sides have accepted each other by then. */
    boolean isProven() {
        return proven;
    }

    void prove() throws SSLException {
        if (!proven) {
            SSLEngine established = engine;
            if (established != null
                    && established.getSession().getPeerCertificates()[0] instanceof X509Certificate peer) {
                peerNotAfterMs = peer.getNotAfter().toInstant().toEpochMilli();
            }
            proven = true;
            wakeEncoder();
        }
    }

    boolean hasExpiredPeer() {
        return System.currentTimeMillis() > peerNotAfterMs;
    }

    boolean isClosed() {
        return channel.isClosed();
    }

    long openedNs() {
        return openedNs;
    }

    /** While this is true, a call of the engine would wait for its lock. Both handlers are woken afterwards. */
    boolean isComputing() {
        return computing.get();
    }

    /** Runs the engine's tasks on another thread. */
    void compute(SSLEngine busy) {
        if (!computing.compareAndSet(false, true)) {
            return;
        }
        try {
            handshakes.execute(() -> {
                try {
                    Runnable task;
                    while (!isClosed() && (task = busy.getDelegatedTask()) != null) {
                        task.run();
                    }
                } finally {
                    computing.set(false);
                    wakeEncoder();
                    wakeDecoder();
                }
            });
        } catch (RejectedExecutionException full) {
            refuse("too many handshakes are waiting");
        }
    }

    void wakeEncoder() {
        channel.outboundPipeline().wakeup();
    }

    void wakeDecoder() {
        channel.inboundPipeline().wakeup();
    }

    /** Logs the cause, and returns the failure for a handler to throw. Hazelcast then closes the connection. */
    SSLException failed(SSLException failure) {
        if (!isClosed() && refused.compareAndSet(false, true)) {
            tls.gridRefusals().refused(channel.remoteSocketAddress(), HandshakeFailure.describe(failure));
            sendAlert();
        }
        return failure;
    }

    /** Without the alert, the peer's log could not tell a refusal from a node that stops. */
    private void sendAlert() {
        SSLEngine failed = engine;
        if (failed != null && !proven) {
            try {
                ByteBuffer alert = ByteBuffer.allocate(BUFFER_BYTES);
                failed.wrap(ByteBuffer.allocate(0), alert);
                channel.socket().getChannel().write(alert.flip());
            } catch (IOException gone) {
                close("the peer has disconnected");
            }
        }
    }

    void refuse(String why) {
        if (refused.compareAndSet(false, true)) {
            tls.gridRefusals().refused(channel.remoteSocketAddress(), why);
        }
        close(why);
    }

    /** Closes Hazelcast's connection too. With the channel alone closed, it would keep using the connection. */
    void close(String why) {
        if (channel.attributeMap().get(ServerConnection.class) instanceof ServerConnection connection) {
            connection.close(why, null);
        }
    }

    @Nullable
    TlsConnection asTlsConnection() {
        SSLEngine established = engine;
        return established == null || !proven
                ? null
                : new TlsConnection(established.getSession(), () -> close("a certificate has changed"));
    }

    /** Moves as many bytes as fit. */
    static void copy(ByteBuffer from, ByteBuffer to) {
        int count = Math.min(from.remaining(), to.remaining());
        to.put(from.slice(from.position(), count));
        from.position(from.position() + count);
    }
}
