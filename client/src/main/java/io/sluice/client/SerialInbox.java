package io.sluice.client;

import io.sluice.protocol.frame.Nack.Outcome;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Buffers the prefetched messages of an ordinary {@link Consumer}, and schedules their handling on the consumer's
 * serial executor. The messages are buffered as <em>runs</em>, each of which arrived in one frame.
 *
 * <p><em>Invariants:</em> a run stays here until the handler has finished all its messages. While the consumer has a
 * connection, the executor has at least one task for each run.
 */
final class SerialInbox implements Inbox {
    private final Consumer consumer;
    private final ClientSession session;
    private final HandlerRunner runner;
    private final Executor executor;
    private final Queue<DeliveredRun> runs = new ConcurrentLinkedQueue<>();
    private final Runnable dispatchFirst = this::dispatchFirst;
    /** Whether {@link #pauseIfBusy} has stopped the deliveries. Confined to the event loop. */
    private boolean paused;

    SerialInbox(Consumer consumer, ClientSession session, HandlerRunner runner, Executor executor) {
        this.consumer = consumer;
        this.session = session;
        this.runner = runner;
        this.executor = executor;
    }

    @Override
    public void add(DeliveredRun run) {
        runs.add(run);
        executor.execute(dispatchFirst);
    }

    private void dispatchFirst() {
        DeliveredRun run = runs.peek();
        boolean done = run != null;
        try {
            done = run != null && runner.dispatch(run);
        } finally {
            if (done) {
                runs.remove();
            }
        }
    }

    @Override
    public void attached() {
        unpause();
        for (int left = runs.size(); left > 0; left--) {
            executor.execute(dispatchFirst);
        }
    }

    @Override
    public void pauseIfBusy() {
        if (!runs.isEmpty()) {
            paused = true;
            consumer.channel().limit(0);
            executor.execute(() -> session.onLoop(this::unpause));
        }
    }

    private void unpause() {
        if (paused) {
            paused = false;
            consumer.channel().limit(Integer.MAX_VALUE);
        }
    }

    @Override
    public void releaseBuffered() {
        for (DeliveredRun rest : runner.withdraw(runs)) {
            consumer.nackUnsettled(new DeliveryBatch(consumer, rest), Outcome.RELEASE, 0);
        }
    }
}
