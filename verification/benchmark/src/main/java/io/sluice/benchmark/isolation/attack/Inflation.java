package io.sluice.benchmark.isolation.attack;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Keeps a hundred connections that make a node turn few bytes into many. Half of them read what they are sent, and are
 * replaced after a few seconds, so that their messages come again. The others never read. All log in first, and then
 * make their first requests at once.
 */
final class Inflation implements Attack {
    /** The largest body that a node decompresses. */
    static final int LARGEST_BYTES = 16_000_000;

    private static final int KEPT = 50;
    private static final int STORED_COUNT = 150;
    private static final int STORING_SECONDS = 10;
    private static final long ROUND_NS = 1_000_000_000;
    private static final int REPLACED_IN_ROUND = 10;

    private final Target target;
    private final Client client;
    private final Herd reading = new Herd(KEPT);
    private final Herd silent = new Herd(KEPT);
    private long roundNs = System.nanoTime() - ROUND_NS;
    private long readBytes;
    private int toReplace;
    private boolean begun;

    /** What one protocol says. */
    interface Client {
        /** A connection that has logged in, and holds its first request. */
        RawLink open() throws IOException;

        /** Called once a second. */
        default void askAgain(RawLink link) throws IOException {}
    }

    Inflation(Target target, Client client) {
        this.target = target;
        this.client = client;
    }

    /** Stores more messages than there are connections. */
    static void store(Target target, Load load) throws IOException, InterruptedException {
        Flood.fill(target, load, STORED_COUNT, STORING_SECONDS);
    }

    static void storeLargest(Target target) throws IOException, InterruptedException {
        store(target, Load.repeated('x', LARGEST_BYTES, true));
    }

    @Override
    public boolean strike() throws IOException {
        if (!begun) {
            begun = !open() || silent.isFull();
            return true;
        }
        long before = readBytes;
        int closed = reading.tend(
                KEPT, link -> readBytes += link.skim() ? target.scratch().position() : 0);
        target.tally().add("MB read", (readBytes >> 20) - (before >> 20));
        if (System.nanoTime() - roundNs > ROUND_NS) {
            roundNs = System.nanoTime();
            toReplace = REPLACED_IN_ROUND;
            closed += reading.tend(KEPT, this::askAgain) + silent.tend(KEPT, this::askAgain);
        }
        target.tally().add("closed by the node", closed);
        boolean opens = !reading.isFull() || !silent.isFull() || toReplace > 0;
        if (opens) {
            target.tally().add(open() ? "new connections" : "failed connections");
        }
        return opens || readBytes > before;
    }

    private void askAgain(RawLink link) throws IOException {
        if (link.flush()) {
            client.askAgain(link);
        }
    }

    /** One refused login must not end the connections that are open. */
    private boolean open() {
        Herd herd = reading.isFull() && !silent.isFull() ? silent : reading;
        toReplace -= herd.isFull() ? 1 : 0;
        try {
            herd.add(client.open());
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Sends each step when the one before has an answer, and holds the last. Closes a failed link. */
    static RawLink converse(RawLink link, ByteBuffer... steps) throws IOException {
        try {
            for (int i = 0; i < steps.length - 1; i++) {
                link.send(steps[i]);
                link.awaitAnswer();
            }
            link.hold(steps[steps.length - 1]);
            return link;
        } catch (IOException e) {
            link.close();
            throw e;
        }
    }

    @Override
    public void close() {
        reading.close();
        silent.close();
    }
}
