package io.sluice.engines;

import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Feeds an engine up to 500 lines a second, on a thread of its own. Each round has one line for each word. */
final class SteadyFeed implements AutoCloseable {
    private static final int WORD_COUNT = 50;
    private static final long PAUSE_MS = 100;

    private final AtomicInteger roundCount = new AtomicInteger();
    private final FutureTask<Void> task;
    private volatile boolean finishing;

    SteadyFeed(OnceEngine engine) {
        task = new FutureTask<>(() -> {
            while (!finishing) {
                int round = roundCount.incrementAndGet();
                engine.feed(IntStream.range(0, WORD_COUNT)
                        .mapToObj(word -> "w" + word + " " + round)
                        .toList());
                Thread.sleep(PAUSE_MS);
            }
            return null;
        });
        new Thread(task, "feed").start();
    }

    /** Includes the round that is under way. Throws the feed's failure, if any. */
    int lineCount() throws Exception {
        if (task.isDone()) {
            task.get();
        }
        return roundCount.get() * WORD_COUNT;
    }

    /** Completes the present round, and returns the number of all lines. */
    int finish() throws Exception {
        finishing = true;
        task.get();
        return lineCount();
    }

    @Override
    public void close() {
        task.cancel(true);
    }
}
