package io.sluice.local;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Free ports for nodes that will bind them later.
 *
 * <p>Tests that run side by side must not choose the same port meanwhile. So each process claims a block of ports by
 * binding its first one, and gives out the others in turn. Safe for any thread.
 */
public final class FreePorts {
    static final int BLOCK_SIZE = 250;

    /** Below those of outgoing connections, which could otherwise take a node's port while it restarts. */
    private static final int FIRST = 16_000;

    private static final int COUNT = 16_000;

    /** Earlier blocks stay claimed, because a node that restarts leaves its ports unbound for a while. */
    private static final int MAX_CLAIMS = 4;

    private static final FreePorts OF_THIS_PROCESS = new FreePorts();

    private final Queue<Socket> claims = new ArrayDeque<>();

    /** Counted from {@link #FIRST}. */
    private int next = BLOCK_SIZE * ThreadLocalRandom.current().nextInt(COUNT / BLOCK_SIZE);

    private FreePorts() {}

    /** Ports that differ from each other, and from those of earlier calls until all were used. */
    public static List<Integer> choose(int count) throws IOException {
        return OF_THIS_PROCESS.take(count);
    }

    private synchronized List<Integer> take(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int tries = 0; ports.size() < count; tries++) {
            if (tries == COUNT) {
                throw new BindException("fewer than %d ports from %d to %d are free; stop the processes that use them"
                        .formatted(count, FIRST, FIRST + COUNT - 1));
            }
            int port = FIRST + next;
            boolean beginsBlock = next % BLOCK_SIZE == 0;
            Socket socket = tryToBind(port);
            next = (next + (beginsBlock && socket == null ? BLOCK_SIZE : 1)) % COUNT;
            if (socket != null && beginsBlock) {
                addClaim(socket);
            } else if (socket != null) {
                socket.close();
                ports.add(port);
            }
        }
        return ports;
    }

    private void addClaim(Socket socket) throws IOException {
        claims.add(socket);
        if (claims.size() > MAX_CLAIMS) {
            claims.remove().close();
        }
    }

    private static @Nullable Socket tryToBind(int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return socket;
        } catch (BindException taken) {
            socket.close();
            return null;
        }
    }
}
