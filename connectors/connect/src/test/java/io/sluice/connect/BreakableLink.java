package io.sluice.connect;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards a loopback port to another, until it is broken. */
final class BreakableLink implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final int to;
    private boolean broken;

    BreakableLink(int to) throws IOException {
        this.to = to;
        inBackground(
                () -> {
                    while (!server.isClosed()) {
                        forward(server.accept());
                    }
                },
                server);
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void inBackground(Transfer transfer, AutoCloseable afterwards) {
        Thread thread = new Thread(() -> {
            try (AutoCloseable unused = afterwards) {
                transfer.run();
            } catch (Exception expected) {
                // The link was broken or closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private synchronized void forward(Socket client) throws IOException {
        if (broken) {
            client.close();
            return;
        }
        sockets.add(client);
        inBackground(
                () -> {
                    try (Socket node = new Socket(InetAddress.getLoopbackAddress(), to)) {
                        inBackground(() -> client.getInputStream().transferTo(node.getOutputStream()), node);
                        node.getInputStream().transferTo(client.getOutputStream());
                    }
                },
                client);
    }

    int port() {
        return server.getLocalPort();
    }

    synchronized void setBroken(boolean value) throws IOException {
        broken = value;
        for (Socket socket : value ? sockets : List.<Socket>of()) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        setBroken(true);
        server.close();
    }
}
