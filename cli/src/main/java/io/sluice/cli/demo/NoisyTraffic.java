package io.sluice.cli.demo;

import io.sluice.client.ClientListener;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** The traffic of the demo's noisy tenant, which publishes as fast as the node allows, and consumes nothing. */
final class NoisyTraffic implements AutoCloseable {
    private static final int BODY_BYTES = 1024;

    private final SluiceClient client;
    private final Publisher publisher;
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicLong unanswered = new AtomicLong();
    private final AtomicLong confirmed = new AtomicLong();
    private final AtomicReference<String> throttled = new AtomicReference<>("");
    private Thread sender;
    private long startedNs;
    private long confirmedAtStart;

    NoisyTraffic(DemoTenant tenant) {
        client = tenant.connect(new ClientListener() {
            @Override
            public void onThrottled(Throttle throttle) {
                throttled.set(throttle.limit());
            }
        });
        publisher = client.publisher(DemoTenant.GROUP);
        start();
    }

    /** Starts publishing, or resumes it after {@link #settle}. */
    void start() {
        startedNs = System.nanoTime();
        confirmedAtStart = confirmed.get();
        running.set(true);
        sender = new Thread(this::send, "demo-flood");
        sender.start();
    }

    private void send() {
        Message message = Message.of(new byte[BODY_BYTES]);
        while (running.get()) {
            unanswered.incrementAndGet();
            publisher.publish(DemoTenant.QUEUE, message, (sequence, rejection) -> {
                if (rejection == null) {
                    confirmed.incrementAndGet();
                }
                unanswered.decrementAndGet();
            });
        }
    }

    long confirmed() {
        return confirmed.get();
    }

    /** Returns the confirmed messages per second since the last start. */
    long perSecond() {
        return Math.round((confirmed.get() - confirmedAtStart) * 1e9 / (System.nanoTime() - startedNs));
    }

    /** Returns the name of the limit that last throttled the tenant, or an empty string. */
    String throttled() {
        return String.valueOf(throttled.get());
    }

    /** Stops sending and waits for the outcomes. */
    void settle() throws InterruptedException {
        running.set(false);
        sender.join();
        DemoChecks.drains(unanswered::get);
    }

    @Override
    public void close() {
        running.set(false);
        publisher.cancelUnsent();
        client.close();
    }
}
