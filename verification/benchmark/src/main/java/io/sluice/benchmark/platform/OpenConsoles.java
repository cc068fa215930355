package io.sluice.benchmark.platform;

import io.sluice.local.LocalNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Ask a node what the first page of the web console asks for, as often, each on a thread of its own. */
final class OpenConsoles implements AutoCloseable {
    private static final long EVERY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int EVENTS_EVERY = 5;

    private final List<Thread> threads = new ArrayList<>();
    private volatile @Nullable IOException failure;

    OpenConsoles(LocalNode node, int count) {
        for (int i = 0; i < count; i++) {
            // Spread over the second.
            long startNs = System.nanoTime() + i * EVERY_NS / count;
            Thread thread = new Thread(() -> ask(node, startNs), "console-" + i);
            threads.add(thread);
            thread.start();
        }
    }

    private void ask(LocalNode node, long startNs) {
        try {
            for (int second = 0; ; second++) {
                TimeUnit.NANOSECONDS.sleep(startNs + second * EVERY_NS - System.nanoTime());
                node.admin("GET", second == 0 ? "/v1/now?recent=true" : "/v1/now", "");
                if (second % EVENTS_EVERY == 0) {
                    node.admin("GET", "/v1/events?limit=6", "");
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted()) {
                failure = e;
            }
        }
    }

    /** @throws IOException if the node did not answer one of them */
    @Override
    public void close() throws IOException, InterruptedException {
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            thread.join();
        }
        if (failure != null) {
            throw failure;
        }
    }
}
