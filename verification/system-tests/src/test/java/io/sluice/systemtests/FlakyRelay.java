package io.sluice.systemtests;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** Relays HTTP to a port on loopback, with as many faults as a test asks for. */
final class FlakyRelay implements AutoCloseable {
    /** Stands in a body where its transfer may be cut. */
    static final String CUT_HERE = "cut here ";

    /** Transfers that are yet to be cut, in either direction. */
    final AtomicInteger cuts = new AtomicInteger();
    /** Reads that are yet to be answered with 503. */
    final AtomicInteger refusals = new AtomicInteger();

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final ExecutorService threads = Executors.newCachedThreadPool();

    FlakyRelay(int targetPort) throws IOException {
        threads.execute(() -> accept(targetPort));
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept(int targetPort) {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket("127.0.0.1", targetPort);
                threads.execute(() -> pump(client, server));
                threads.execute(() -> pump(server, client));
            }
        } catch (IOException closed) {
            threads.shutdown();
        }
    }

    private void pump(Socket from, Socket to) {
        byte[] bytes = new byte[16 << 10];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int count = in.read(bytes); count > 0; count = in.read(bytes)) {
                String text = new String(bytes, 0, count, StandardCharsets.ISO_8859_1);
                if (text.startsWith("GET /") && take(refusals)) {
                    from.getOutputStream()
                            .write("HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
                                    .getBytes(StandardCharsets.ISO_8859_1));
                    return;
                }
                to.getOutputStream().write(bytes, 0, count);
                if (text.contains(CUT_HERE) && take(cuts)) {
                    return;
                }
            }
        } catch (IOException ignored) {
            // The other direction has closed both sockets.
        }
    }

    private static boolean take(AtomicInteger faults) {
        return faults.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
