package io.sluice.benchmark.isolation.attack;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.frame.BadFrame;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameDecoder;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.FrameType;
import io.sluice.protocol.frame.Heartbeat;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends whatever an attacker wants, valid or not; never blocks once it is open. Confined to one thread. */
public final class RawLink implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 3_000;
    private static final long ANSWER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);
    private static final int MAX_FRAME_BYTES = 256 << 20;
    private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long WAIT_NS = 200_000;

    private final SocketChannel channel;
    private final ByteBuffer scratch;
    private final FrameDecoder decoder = new FrameDecoder(FrameType.Sender.SERVER, MAX_FRAME_BYTES);
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();
    private @Nullable Connected session;
    private long heartbeatNs = System.nanoTime();

    private RawLink(SocketChannel channel, ByteBuffer scratch) {
        this.channel = channel;
        this.scratch = scratch;
    }

    public static RawLink open(InetSocketAddress to, InetSocketAddress from, ByteBuffer scratch) throws IOException {
        return open(to, from, scratch, 0);
    }

    static RawLink open(InetSocketAddress to, InetSocketAddress from, ByteBuffer scratch, int receiveBytes)
            throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            if (receiveBytes > 0) {
                channel.setOption(StandardSocketOptions.SO_RCVBUF, receiveBytes);
            }
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            // Closed by a reset: nothing is said, and no port is lost to TIME_WAIT.
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            channel.bind(from);
            channel.socket().connect(to, CONNECT_TIMEOUT_MS);
            channel.configureBlocking(false);
            return new RawLink(channel, scratch);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    static Connect hello(String tenant, String key) {
        return new Connect(Connect.VERSION, Connect.VERSION, 0, 0, tenant, key, "hostile", new byte[0]);
    }

    public RawLink login(String tenant, String key) throws IOException {
        try {
            send(hello(tenant, key));
            session = await(Connected.class);
            return this;
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** What the node said at login. */
    Connected session() {
        if (session == null) {
            throw new IllegalStateException("not logged in");
        }
        return session;
    }

    public void send(Frame frame) throws IOException {
        ByteBuf out = Unpooled.buffer();
        FrameEncoder.encode(frame, out);
        send(out.nioBuffer());
    }

    /** Sends what the socket takes, and keeps the rest. */
    void send(ByteBuffer bytes) throws IOException {
        unsent.add(bytes);
        flush();
    }

    /** Keeps the bytes for the next {@link #flush}. */
    void hold(ByteBuffer bytes) {
        unsent.add(bytes);
    }

    /** Sends what waits, and a heartbeat from time to time, so that a connection that does nothing else stays. */
    public void keepAlive() throws IOException {
        if (flush() && System.nanoTime() - heartbeatNs > HEARTBEAT_NS) {
            heartbeatNs = System.nanoTime();
            send(new Heartbeat());
        }
    }

    /** @return whether the socket has taken everything */
    boolean flush() throws IOException {
        while (!unsent.isEmpty()) {
            channel.write(unsent.element());
            if (unsent.element().hasRemaining()) {
                return false;
            }
            unsent.remove();
        }
        return true;
    }

    /**
     * Hands over the frames that have come. What they carry is valid only until the call returns.
     *
     * @return whether any bytes had come
     * @throws EOFException when the node has closed
     */
    public boolean receive(Consumer<Frame> frames) throws IOException {
        boolean came = skim();
        BadFrame bad = decoder.decode(Unpooled.wrappedBuffer(scratch.flip()), frames);
        if (bad != null) {
            throw new IOException("the node sent a broken frame: " + bad);
        }
        return came;
    }

    /** Takes what has come without a look at it. @return whether anything had */
    boolean skim() throws IOException {
        scratch.clear();
        int count = channel.read(scratch);
        if (count < 0) {
            throw new EOFException("closed by the node");
        }
        return count > 0;
    }

    /** Waits until the node says anything, which is dropped. */
    void awaitAnswer() throws IOException {
        long deadlineNs = System.nanoTime() + ANSWER_TIMEOUT_NS;
        while (!skim()) {
            LockSupport.parkNanos(WAIT_NS);
            if (System.nanoTime() > deadlineNs) {
                throw new SocketTimeoutException("no response");
            }
        }
    }

    /** Waits for the next frame of a type; others are dropped. */
    public <T extends Frame> T await(Class<T> type) throws IOException {
        long deadlineNs = System.nanoTime() + ANSWER_TIMEOUT_NS;
        Frame[] found = new Frame[1];
        while (found[0] == null) {
            flush();
            boolean came = receive(frame -> {
                if (type.isInstance(frame) || frame instanceof Failure) {
                    found[0] = frame;
                }
            });
            if (!came) {
                LockSupport.parkNanos(WAIT_NS);
            }
            if (System.nanoTime() > deadlineNs) {
                throw new SocketTimeoutException("no " + type.getSimpleName());
            }
        }
        if (!type.isInstance(found[0])) {
            throw new IOException("refused: " + found[0]);
        }
        return type.cast(found[0]);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
