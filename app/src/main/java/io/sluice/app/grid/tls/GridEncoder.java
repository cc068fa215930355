package io.sluice.app.grid.tls;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.OutboundHandler;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Encrypts what Hazelcast's encoders write on one connection, and sends this side's part of the handshake.
 *
 * <p><em>Confined to:</em> the one thread that runs the connection's outbound pipeline at a time.
 */
final class GridEncoder extends OutboundHandler<ByteBuffer, ByteBuffer> {
    private final GridChannel connection;

    GridEncoder(GridChannel connection) {
        this.connection = connection;
    }

    @Override
    public void handlerAdded() {
        initDstBuffer(2 * GridChannel.BUFFER_BYTES);
    }

    @Override
    public HandlerStatus onWrite() throws IOException {
        dst.compact();
        try {
            SSLEngine engine = connection.engine();
            return engine == null ? copy() : wrap(engine);
        } catch (SSLException e) {
            throw connection.failed(e);
        } finally {
            dst.flip();
        }
    }

    private HandlerStatus copy() {
        if (connection.isPlain()) {
            GridChannel.copy(src, dst);
            return src.hasRemaining() ? HandlerStatus.DIRTY : HandlerStatus.CLEAN;
        }
        return HandlerStatus.BLOCKED;
    }

    private HandlerStatus wrap(SSLEngine engine) throws IOException {
        while (!connection.isComputing()) {
            boolean handshakes = engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
            if (!handshakes && !src.hasRemaining()) {
                return HandlerStatus.CLEAN;
            }
            SSLEngineResult result = engine.wrap(src, dst);
            if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
                return HandlerStatus.DIRTY;
            }
            if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
                throw new EOFException("the TLS session is closed");
            }
            if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
                connection.compute(engine);
            } else if (handshakes || result.bytesConsumed() == 0) {
                connection.wakeDecoder();
            }
            if (result.bytesProduced() == 0 && result.bytesConsumed() == 0) {
                break;
            }
        }
        return HandlerStatus.BLOCKED;
    }
}
