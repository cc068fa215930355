package io.sluice.benchmark.isolation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.protocol.frame.Close;
import io.sluice.protocol.frame.Connect;
import io.sluice.protocol.frame.Connected;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.FrameDecoder;
import io.sluice.protocol.frame.FrameEncoder;
import io.sluice.protocol.frame.FrameType;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Connects as the victim twice a second, on each node in turn, and measures the time from the first packet to
 * CONNECTED.
 */
final class LoginProbe implements AutoCloseable {
    private static final double PER_SECOND = 2;
    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_FRAME_BYTES = 1 << 20;

    private final List<String> nodes;
    private final Connect hello;
    private final Refusals refusals;
    private final Latencies latencies = new Latencies();
    private final Schedule schedule;

    LoginProbe(List<String> nodes, String tenant, String key, Refusals refusals) {
        this.nodes = nodes;
        this.refusals = refusals;
        this.hello = new Connect(Connect.VERSION, Connect.VERSION, 0, 0, tenant, key, "new", new byte[0]);
        this.schedule =
                new Schedule("victim-logins", PER_SECOND, (number, dueNs) -> login((int) (number % nodes.size())));
    }

    private void login(int node) {
        long startNs = System.nanoTime();
        int colon = nodes.get(node).lastIndexOf(':');
        InetSocketAddress address = new InetSocketAddress(
                nodes.get(node).substring(0, colon),
                Integer.parseInt(nodes.get(node).substring(colon + 1)));
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            socket.connect(address, TIMEOUT_MS);
            send(socket, hello);
            Frame answer = read(socket);
            if (answer instanceof Connected) {
                latencies.record(startNs);
                send(socket, new Close());
            } else {
                refusals.login(
                        answer instanceof Failure failure ? failure.code() + ": " + failure.message() : "" + answer);
            }
        } catch (IOException e) {
            refusals.login(e.toString());
        }
    }

    private static void send(Socket socket, Frame frame) throws IOException {
        ByteBuf out = Unpooled.buffer();
        FrameEncoder.encode(frame, out);
        socket.getOutputStream().write(out.array(), out.readerIndex(), out.readableBytes());
    }

    private static Frame read(Socket socket) throws IOException {
        FrameDecoder decoder = new FrameDecoder(FrameType.Sender.SERVER, MAX_FRAME_BYTES);
        List<Frame> frames = new ArrayList<>();
        byte[] buffer = new byte[4_096];
        while (frames.isEmpty()) {
            int count = socket.getInputStream().read(buffer);
            if (count < 0) {
                throw new IOException("closed without a response");
            }
            if (decoder.decode(Unpooled.wrappedBuffer(buffer, 0, count), frames::add) != null) {
                throw new IOException("a broken frame");
            }
        }
        return frames.get(0);
    }

    void measure(long fromNs, long toNs) {
        latencies.measure(fromNs, toNs);
    }

    Histogram result() throws InterruptedException {
        return latencies.result(0, System.nanoTime());
    }

    @Override
    public void close() {
        schedule.close();
    }
}
