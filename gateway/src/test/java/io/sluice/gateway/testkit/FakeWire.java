package io.sluice.gateway.testkit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gateway.link.ChargedInflow;
import io.sluice.gateway.link.ChargedOutflow;
import io.sluice.gateway.memory.ClientMemory;
import io.sluice.gateway.memory.ConnectionMemory;
import io.sluice.gateway.memory.MemoryWaiters;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Outflow;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.WireReceiver;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A socket whose client reads when a test tells it to. */
public final class FakeWire implements Wire {
    public final ArrayDeque<Promise<Void>> unread = new ArrayDeque<>();
    /** What was written last. */
    public ByteBuf written = Unpooled.EMPTY_BUFFER;

    /** Set once a protocol has opened the wire. */
    @Nullable
    WireReceiver receiver;

    /** If set, the client reads all that is written into it at once. */
    @Nullable
    ByteBuf inbox;

    /** If set, it gets each buffer that is handed out, and what the client has read is released. */
    @Nullable
    List<ByteBuf> buffers;

    String uri = "";

    public boolean reads = true;
    public boolean aborted;

    /** Changes when the client reads a part of a write. */
    public long progress;

    private final ConnectionMemory memory;
    private final Inflow inflow;
    private final Outflow outflow;
    private Runnable readingChanged = () -> {};
    private int stopCount;

    public FakeWire() {
        this(new ConnectionMemory(ClientMemory.of(64 << 20), new MemoryWaiters((delayMs, task) -> {})), () -> 0);
    }

    public FakeWire(ConnectionMemory memory, LongSupplier nowNs) {
        this.memory = memory;
        this.inflow = new ChargedInflow(memory, this::read, nowNs, 1_000);
        this.outflow = new ChargedOutflow(memory.unsent(), this::abort);
    }

    @Override
    public String subprotocol() {
        return "";
    }

    @Override
    public String uri() {
        return uri;
    }

    @Override
    public void open(ClientConnection connection, WireReceiver receiver) {
        this.receiver = receiver;
        outflow.whenWritable(connection::writable);
    }

    @Override
    public ConnectionMemory memory() {
        return memory;
    }

    @Override
    public Inflow inflow() {
        return inflow;
    }

    @Override
    public Outflow outflow() {
        return outflow;
    }

    @Override
    public long outputProgress() {
        return outflow.deliveredBytes() + progress;
    }

    @Override
    public boolean login(long tenantId, int weight) {
        return true;
    }

    @Override
    public String remoteHost() {
        return "10.0.0.1";
    }

    @Override
    public ByteBuf buffer(int bytes) {
        ByteBuf buffer = Unpooled.buffer(bytes);
        if (buffers != null) {
            buffers.add(buffer);
        }
        return buffer;
    }

    @Override
    public Future<Void> write(ByteBuf bytes) {
        written = bytes;
        if (inbox != null) {
            inbox.writeBytes(bytes);
            if (buffers != null) {
                bytes.release();
            }
            return Future.succeededFuture();
        }
        Promise<Void> taken = Promise.promise();
        unread.add(taken);
        return taken.future();
    }

    @Override
    public Future<Void> write(String text) {
        return write(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    @Override
    public void read(boolean on) {
        stopCount += on ? -1 : 1;
        reads = stopCount == 0;
        readingChanged.run();
    }

    @Override
    public void whenReadingChanges(Runnable listener) {
        readingChanged = listener;
    }

    @Override
    public boolean isReading() {
        return reads;
    }

    @Override
    public void close(String reason) {
        aborted = true;
    }

    @Override
    public void abort() {
        aborted = true;
    }
}
