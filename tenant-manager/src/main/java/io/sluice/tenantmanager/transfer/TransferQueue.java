package io.sluice.tenantmanager.transfer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The exports, or the imports, of this node that wait for memory (docs/adr/0230).
 *
 * <p>The memory may be on another node, so the transfer that has waited longest polls for it. Safe for any thread.
 */
final class TransferQueue {
    private final Queue<Object> waiting = new ConcurrentLinkedQueue<>();
    private final long pollMs;
    private final long maxWaitMs;

    TransferQueue(long pollMs, long maxWaitMs) {
        this.pollMs = pollMs;
        this.maxWaitMs = maxWaitMs;
    }

    /** Begins a transfer. If others wait, it pauses first, so that a series of new transfers cannot starve them. */
    Ticket enter(TransferClient client) {
        if (!waiting.isEmpty()) {
            Waits.pause(3 * pollMs);
        }
        return new Ticket(client);
    }

    /** Lets one transfer wait. <em>Confined to:</em> the transfer's thread, which it blocks. */
    final class Ticket {
        private final TransferClient client;

        private Ticket(TransferClient client) {
            this.client = client;
        }

        /** Repeats the attempt while it is refused for lack of memory, and the client is connected. */
        <T> T awaitMemory(Waits.Attempt<T> attempt) throws IOException {
            long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
            try {
                while (true) {
                    try {
                        return attempt.run();
                    } catch (TransferRefused e) {
                        if (!e.lacksMemory() || System.nanoTime() - endNs >= 0) {
                            throw e;
                        }
                        awaitTurn();
                    }
                }
            } finally {
                waiting.remove(this);
            }
        }

        private void awaitTurn() throws IOException {
            if (!waiting.contains(this)) {
                waiting.add(this);
            }
            do {
                client.keepAlive();
                // The jitter separates two exports of different nodes that each take what the other one needs.
                Waits.pause(pollMs + ThreadLocalRandom.current().nextLong(pollMs));
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("the node is stopping");
                }
            } while (!equals(waiting.peek()));
        }
    }
}
