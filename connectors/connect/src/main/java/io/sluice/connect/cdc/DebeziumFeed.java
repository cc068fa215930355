package io.sluice.connect.cdc;

import io.debezium.embedded.Connect;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.DebeziumEngine.RecordCommitter;
import io.sluice.connect.settings.ConnectorProblem;
import java.io.IOException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of Debezium's engine, whose batches the connector's thread pulls.
 *
 * <p><em>Invariants:</em> Debezium learns that a batch is done only when the next one is asked for.
 */
final class DebeziumFeed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DebeziumFeed.class);
    private static final long POLL_MS = 200;
    private static final long STOP_WAIT_MS = 30_000;

    private final BlockingQueue<Handover> batches = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> polling = new CompletableFuture<>();
    private final DebeziumEngine<ChangeEvent<SourceRecord, SourceRecord>> engine;
    private @Nullable Handover current;
    private volatile boolean closed;

    private record Handover(List<SourceRecord> records, CountDownLatch done) {}

    DebeziumFeed(Properties properties) {
        engine = DebeziumEngine.create(Connect.class)
                .using(properties)
                .using((success, message, error) -> ended.completeExceptionally(
                        error == null ? new ConnectorProblem("Debezium: " + message) : error))
                .using(new DebeziumEngine.ConnectorCallback() {
                    @Override
                    public void pollingStarted() {
                        polling.complete(null);
                    }
                })
                .notifying(this::handOver)
                .build();
        Thread thread = new Thread(engine, "debezium-" + properties.getProperty("name"));
        thread.setDaemon(true);
        thread.start();
    }

    private void handOver(
            List<ChangeEvent<SourceRecord, SourceRecord>> events,
            RecordCommitter<ChangeEvent<SourceRecord, SourceRecord>> committer)
            throws InterruptedException {
        if (events.isEmpty() || closed) {
            return;
        }
        Handover batch = new Handover(events.stream().map(ChangeEvent::value).toList(), new CountDownLatch(1));
        batches.add(batch);
        while (!batch.done().await(POLL_MS, TimeUnit.MILLISECONDS)) {
            if (closed) {
                return;
            }
        }
        committer.markProcessed(events.get(events.size() - 1));
        committer.markBatchFinished();
    }

    /** Declares the last batch confirmed. Returns the next one, or no records after a short wait. */
    List<SourceRecord> next() throws InterruptedException, ExecutionException {
        if (current != null) {
            current.done().countDown();
        }
        if (ended.isDone()) {
            ended.get();
        }
        current = batches.poll(POLL_MS, TimeUnit.MILLISECONDS);
        return current == null ? List.of() : current.records();
    }

    /** The engine cannot be closed while it starts. */
    @Override
    public void close() {
        closed = true;
        var unused = polling.thenRunAsync(
                () -> {
                    try {
                        engine.close();
                    } catch (IOException | IllegalStateException e) {
                        LOG.debug("Debezium has stopped by itself", e);
                    }
                },
                task -> new Thread(task, "debezium-stop").start());
        ended.exceptionally(reported -> null)
                .completeOnTimeout(null, STOP_WAIT_MS, TimeUnit.MILLISECONDS)
                .join();
    }
}
