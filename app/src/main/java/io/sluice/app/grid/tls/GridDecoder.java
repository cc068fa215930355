package io.sluice.app.grid.tls;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts the bytes of one connection for Hazelcast's decoders.
 *
 * <p><em>Invariants:</em> no byte of a refused peer reaches them. <em>Confined to:</em> Hazelcast's input thread.
 */
final class GridDecoder extends InboundHandler<ByteBuffer, ByteBuffer> {
    private final GridChannel connection;
    /** The buffer of Hazelcast's first decoder has three bytes, which is too small for a record. */
    private final ByteBuffer decrypted =
            ByteBuffer.allocate(GridChannel.BUFFER_BYTES).flip();

    GridDecoder(GridChannel connection) {
        this.connection = connection;
    }

    @Override
    public void handlerAdded() {
        initSrcBuffer(GridChannel.BUFFER_BYTES);
    }

    @Override
    public HandlerStatus onRead() throws IOException {
        src.flip();
        try {
            HandlerStatus status = null;
            while (status == null) {
                status = step();
            }
            return status;
        } catch (SSLException e) {
            throw connection.failed(e);
        } finally {
            src.compact();
        }
    }

    /** Returns null if another step should follow. */
    private @Nullable HandlerStatus step() throws IOException {
        GridChannel.copy(decrypted, dst);
        if (decrypted.hasRemaining()) {
            return HandlerStatus.DIRTY;
        }
        if (!src.hasRemaining()) {
            return HandlerStatus.CLEAN;
        }
        connection.received(src.get(src.position()));
        SSLEngine engine = connection.engine();
        if (engine == null) {
            connection.prove();
            GridChannel.copy(src, dst);
            return src.hasRemaining() ? HandlerStatus.DIRTY : HandlerStatus.CLEAN;
        }
        return connection.isComputing() ? HandlerStatus.BLOCKED : unwrap(engine);
    }

    private @Nullable HandlerStatus unwrap(SSLEngine engine) throws IOException {
        SSLEngineResult result;
        try {
            result = engine.unwrap(src, decrypted.clear());
        } finally {
            decrypted.flip();
        }
        if (result.bytesProduced() > 0) {
            connection.prove();
        }
        if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
            throw new EOFException("the peer has closed its TLS session");
        }
        boolean incomplete = result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW;
        if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW
                || (incomplete && src.remaining() == src.capacity())) {
            throw new SSLException("it sent a TLS record that is too large");
        }
        if (result.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
            connection.compute(engine);
        } else if (result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
                || result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
            connection.wakeEncoder();
        }
        if (result.bytesConsumed() > 0) {
            return null;
        }
        // The tasks or the encoder have their turn, and wake this decoder afterwards.
        return incomplete ? HandlerStatus.CLEAN : HandlerStatus.BLOCKED;
    }
}
