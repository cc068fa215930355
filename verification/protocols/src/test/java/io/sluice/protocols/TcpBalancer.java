package io.sluice.protocols;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Gives each connection to the next of some ports that accepts it, and knows no protocol. It lasts for the JVM. */
public final class TcpBalancer {
    private final ServerSocket listener;
    private final AtomicInteger turn = new AtomicInteger();
    private volatile List<Integer> ports = List.of();

    TcpBalancer() {
        try {
            listener = new ServerSocket(0, 0, InetAddress.getByName(Account.HOST));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
    }

    public String address() {
        return Account.HOST + ":" + listener.getLocalPort();
    }

    /** For new connections. */
    public void balance(List<Integer> targets) {
        ports = targets;
    }

    private void accept() {
        try {
            while (true) {
                connect(listener.accept());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void connect(Socket client) throws IOException {
        List<Integer> targets = ports;
        for (int left = targets.size(); left > 0; left--) {
            try {
                Socket node = new Socket(Account.HOST, targets.get(turn.getAndIncrement() % targets.size()));
                start(() -> copy(client, node));
                start(() -> copy(node, client));
                return;
            } catch (IOException dead) {
                // The next node takes it.
            }
        }
        client.close();
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // The other direction has ended the connection.
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "tcp-balancer");
        thread.setDaemon(true);
        thread.start();
    }
}
