package io.sluice.connect.sink;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.DeliveryBatch;
import io.sluice.client.SluiceException;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of a sink's queue, as changes of rows. They are mapped on the client's thread while the database works.
 *
 * <p><em>Invariants:</em> the offsets of a stream rise; the prefetch bounds what waits. <em>Confined to:</em> the
 * connector's thread.
 */
final class SinkFeed {
    private static final Logger LOG = LoggerFactory.getLogger(SinkFeed.class);
    private static final int BATCHES_AHEAD = 4;
    private static final int PREFETCH_BYTES = 2 << 20;
    private static final long POLL_MS = 500;

    private final ConnectorSpec spec;
    private final Reading reading;
    private final StreamMark start;
    private final BlockingQueue<Supplier<RowChange>> arrivals = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> ended;
    private final Queue<DeliveryBatch> unacked = new ConcurrentLinkedQueue<>();
    private long lastOffset;

    /** Messages of {@code unacked} that {@link #next} has passed. */
    private int takenCount;

    /** @param skipMissing whether to go on when a stream no longer has the next message */
    record Reading(String form, boolean skipMissing) {
        boolean isStream() {
            return form.equals("stream");
        }
    }

    /** Subscribes after the claim of the position, so that no delivery is older than a predecessor's last row. */
    SinkFeed(Tenure tenure, ConnectorSpec spec, Reading reading, RowMapping mapping) throws SQLException {
        this.spec = spec;
        this.reading = reading;
        this.start = StreamMark.parse(tenure.position().read());
        this.lastOffset = start.offset();
        ConsumerOptions options = ConsumerOptions.DEFAULT
                .withPrefetch(BATCHES_AHEAD * spec.batchSize(), PREFETCH_BYTES)
                .withExclusive(true);
        if (reading.isStream()) {
            options = options.withSubscription(spec.name())
                    .withSeek(lastOffset == 0 ? StartPosition.EARLIEST : StartPosition.offset(lastOffset));
        } else if (!reading.form().equals("work")) {
            options = options.withSubscription(spec.name()).withDurable(true);
        }
        this.ended = tenure.client()
                .batchConsumer(spec.queue(), options, batch -> {
                    List<Supplier<RowChange>> changes = new ArrayList<>(batch.count());
                    batch.forEach(delivery -> changes.add(prepare(mapping, delivery)));
                    unacked.add(batch);
                    arrivals.addAll(changes);
                })
                .ended();
    }

    /** A compressed message is mapped when its turn comes, since the prefetch does not bound its real size. */
    private static Supplier<RowChange> prepare(RowMapping mapping, Delivery delivery) {
        if (delivery.isCompressed()) {
            return () -> mapping.map(delivery);
        }
        try {
            RowChange change = mapping.map(delivery);
            return () -> change;
        } catch (RuntimeException e) {
            // The client would give the message back, and later ones would overtake it.
            return () -> {
                throw e;
            };
        }
    }

    /** Returns the changes that have gathered, or none after a short wait. */
    List<RowChange> next() throws InterruptedException, ExecutionException {
        if (ended.isDone()) {
            ended.get();
        }
        List<RowChange> batch = new ArrayList<>();
        long bytes = 0;
        Supplier<RowChange> next = arrivals.poll(POLL_MS, TimeUnit.MILLISECONDS);
        while (next != null) {
            RowChange change = next.get();
            if (isNew(change.delivery())) {
                batch.add(change);
                bytes += change.bodyBytes();
            }
            takenCount++;
            next = batch.size() < spec.batchSize() && bytes < spec.batchBytes() ? arrivals.poll() : null;
        }
        return batch;
    }

    /**
     * All changes that were returned are committed. Acks whole runs, since single acks would split later deliveries.
     */
    void ack() {
        while (takenCount > 0 && unacked.element().count() <= takenCount) {
            DeliveryBatch done = unacked.remove();
            takenCount -= done.count();
            done.ackAll();
        }
    }

    private boolean isNew(Delivery delivery) {
        long offset = delivery.offset();
        if (reading.isStream() != (offset > 0)) {
            throw new ConnectorProblem(
                    spec.queue() + " does not have the form " + reading.form() + ": correct the sink's form");
        } else if (offset == 0) {
            return true;
        } else if (offset == start.offset() && offset == lastOffset) {
            if (!StreamMark.of(delivery).equals(start)) {
                throw new ConnectorProblem(spec.queue() + " has another message at offset " + offset
                        + " than before: to read a new stream, delete the sink's row in sluice_positions");
            }
            return false;
        } else if (offset <= lastOffset) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, "the subscription began anew; seeking to the position");
        } else if (lastOffset > 0 && offset > lastOffset + 1) {
            String gap = spec.queue() + " no longer has the messages " + (lastOffset + 1) + " to " + (offset - 1);
            if (!reading.skipMissing()) {
                throw new ConnectorProblem(
                        gap + ": raise its retention, and set skipMissing: true to go on without them");
            }
            LOG.warn("{}: {}", spec.name(), gap);
        }
        lastOffset = offset;
        return true;
    }
}
