package io.sluice.benchmark.messaging;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Round trips of bare bytes over loopback sockets, with one blocking thread for each party. */
final class LoopbackTrips implements AutoCloseable {
    private final List<Socket> sockets = new ArrayList<>();
    private final byte[] bytes;
    private final Socket asking;

    /** @param relayed whether a third party passes the bytes on in both directions, as a broker must */
    LoopbackTrips(int sizeBytes, boolean relayed) throws IOException {
        bytes = new byte[sizeBytes];
        Ends first = connect();
        Ends last = relayed ? connect() : first;
        asking = first.near;
        copy(last.far, last.far);
        if (relayed) {
            copy(first.far, last.near);
            copy(last.near, first.far);
        }
    }

    private record Ends(Socket near, Socket far) {}

    private Ends connect() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Ends ends = new Ends(new Socket(server.getInetAddress(), server.getLocalPort()), server.accept());
            for (Socket socket : List.of(ends.near, ends.far)) {
                socket.setTcpNoDelay(true);
                sockets.add(socket);
            }
            return ends;
        }
    }

    private static void copy(Socket from, Socket to) {
        Thread thread = new Thread(
                () -> {
                    try {
                        from.getInputStream().transferTo(to.getOutputStream());
                    } catch (IOException closed) {
                        // The measurement is over.
                    }
                },
                "loopback-trips");
        thread.setDaemon(true);
        thread.start();
    }

    /** The times of round trips, one after the other, in ns. */
    Histogram measure(long durationNs) throws IOException {
        Histogram times = new Histogram(3);
        long endNs = System.nanoTime() + durationNs;
        for (long startNs = System.nanoTime(); startNs < endNs; startNs = System.nanoTime()) {
            asking.getOutputStream().write(bytes);
            if (asking.getInputStream().readNBytes(bytes, 0, bytes.length) < bytes.length) {
                throw new EOFException("the echo ended early");
            }
            times.recordValue(System.nanoTime() - startNs);
        }
        return times;
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
