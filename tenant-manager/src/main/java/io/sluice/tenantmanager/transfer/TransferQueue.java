package io.sluice.tenantmanager.transfer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Lets the exports, or the imports, of this node wait for memory in the order of their arrival (docs/adr/0230).
 * {@link TenantTransfers} has one queue for each kind.
 *
 * <p>An export may wait for memory on a shard's leader on another node, and gets no notice when that is released. So
 * the transfer that has waited longest retries periodically. Safe for any thread.
 */
final class TransferQueue {
    private final Queue<Object> waiting = new ConcurrentLinkedQueue<>();
    private final long pollMs;
    private final long maxWaitMs;

    TransferQueue(long pollMs, long maxWaitMs) {
        this.pollMs = pollMs;
        this.maxWaitMs = maxWaitMs;
    }

    /**
     * Returns the ticket for a new transfer. If others wait, it first sleeps for three poll intervals, so that a series
     * of new transfers cannot starve them.
     */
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

        /**
         * Retries the attempt while it is refused for lack of memory and the client is connected, for at most
         * {@code maxWaitMs}.
         */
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
                // Without jitter, exports on two nodes could keep taking the memory that the other one needs.
                Waits.pause(pollMs + ThreadLocalRandom.current().nextLong(pollMs));
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("the node is stopping");
                }
            } while (!equals(waiting.peek()));
        }
    }
}
