package io.sluice.connect.postgres;

import io.debezium.embedded.Connect;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.DebeziumEngine.RecordCommitter;
import io.sluice.connect.settings.ConnectorProblem;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of Debezium's engine, whose batches the connector's thread pulls.
 *
 * <p><em>Invariants:</em> the slot advances only to commits that were confirmed. Other records may name an LSN
 * within a transaction.
 */
final class DebeziumFeed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DebeziumFeed.class);
    private static final long POLL_MS = 200;
    private static final long FIRST_POLL_MS = 2_000;
    private static final long STOP_WAIT_MS = 5_000;

    private final BlockingQueue<List<SourceRecord>> batches = new SynchronousQueue<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> polling = new CompletableFuture<>();
    private final DebeziumEngine<ChangeEvent<SourceRecord, SourceRecord>> engine;

    /** The last commit of each batch, until it is confirmed. Only Debezium's thread uses it. */
    private final Queue<ChangeEvent<SourceRecord, SourceRecord>> commits = new ArrayDeque<>();

    private volatile long confirmedLsn;
    private volatile boolean closed;

    DebeziumFeed(Properties properties) {
        engine = DebeziumEngine.create(Connect.class)
                .using(properties)
                .using((success, message, error) -> ended.completeExceptionally(
                        error == null ? new ConnectorProblem("Debezium: " + message) : error))
                .using(new DebeziumEngine.ConnectorCallback() {
                    @Override
                    public void pollingStarted() {
                        var unused = polling.completeOnTimeout(null, FIRST_POLL_MS, TimeUnit.MILLISECONDS);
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
        polling.complete(null);
        if (events.isEmpty() || closed) {
            return;
        }
        List<SourceRecord> records = events.stream().map(ChangeEvent::value).toList();
        while (!batches.offer(records, POLL_MS, TimeUnit.MILLISECONDS)) {
            if (closed) {
                return;
            }
        }
        events.stream()
                .filter(event -> commitLsn(event.value()) > 0)
                .reduce((earlier, later) -> later)
                .ifPresent(commits::add);
        while (!commits.isEmpty() && commitLsn(commits.element().value()) <= confirmedLsn) {
            committer.markProcessed(commits.remove());
        }
        committer.markBatchFinished();
    }

    /** The end of the transaction that this record closes, or 0. */
    static long commitLsn(SourceRecord record) {
        boolean closes = record.value() instanceof Struct value
                && value.schema().field("status") != null
                && value.getString("status").equals("END");
        return closes ? (Long) Objects.requireNonNull(record.sourceOffset().get("lsn_commit")) : 0;
    }

    /** Takes effect with the next batch, which is a heartbeat at the latest. */
    void confirm(long lsn) {
        confirmedLsn = lsn;
    }

    /** Returns the next batch, or no records after a short wait. */
    List<SourceRecord> next() throws InterruptedException, ExecutionException {
        if (ended.isDone()) {
            ended.get();
        }
        return Objects.requireNonNullElse(batches.poll(POLL_MS, TimeUnit.MILLISECONDS), List.of());
    }

    /** The engine cannot be closed while it starts, and may never end if it is closed before its first poll. */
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
