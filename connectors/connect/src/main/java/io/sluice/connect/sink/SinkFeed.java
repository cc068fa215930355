package io.sluice.connect.sink;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.DeliveryBatch;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.ErrorCode;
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
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The messages of a sink's queue, as changes of rows. They are mapped on the client's thread while the database works.
 *
 * <p><em>Invariants:</em> the offsets of a stream rise; the prefetch bounds what waits. <em>Confined to:</em> the
 * connector's thread.
 */
final class SinkFeed<T extends SinkFeed.Mapped> {
    private static final int BATCHES_AHEAD = 4;
    private static final int PREFETCH_BYTES = 2 << 20;
    private static final long POLL_MS = 500;

    private final ConnectorSpec spec;
    private final ConnectorStatus status;
    private final String form;
    private final boolean isStream;
    private final StreamWatch watch;
    private final BlockingQueue<Supplier<T>> arrivals = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> ended;
    private final Queue<DeliveryBatch> unacked = new ConcurrentLinkedQueue<>();

    /** Messages of {@code unacked} that {@link #next} has passed. */
    private int takenCount;

    /** A message as a sink has read it. */
    interface Mapped {
        Delivery delivery();

        /** After decompression. */
        int bodyBytes();
    }

    /** Subscribes after the claim of the position, so that no delivery is older than a predecessor's last row. */
    SinkFeed(Tenure tenure, ConnectorSpec spec, String form, StreamWatch.Policy policy, Function<Delivery, T> mapping)
            throws SQLException {
        this.spec = spec;
        this.status = tenure.status();
        this.form = form;
        this.isStream = form.equals("stream");
        this.watch = new StreamWatch(
                tenure, spec.queue(), StreamMark.parse(tenure.position().read()), policy);
        ConsumerOptions options = ConsumerOptions.DEFAULT
                .withPrefetch(BATCHES_AHEAD * spec.batchSize(), PREFETCH_BYTES)
                .withExclusive(true);
        if (isStream) {
            options = options.withSubscription(spec.name()).withSeek(watch.seek());
        } else if (!form.equals("work")) {
            options = options.withSubscription(spec.name()).withDurable(true);
        }
        this.ended = tenure.client()
                .batchConsumer(spec.queue(), options, batch -> {
                    List<Supplier<T>> changes = new ArrayList<>(batch.count());
                    batch.forEach(delivery -> changes.add(prepare(mapping, delivery)));
                    unacked.add(batch);
                    arrivals.addAll(changes);
                })
                .ended();
    }

    /** A compressed message is mapped when its turn comes, since the prefetch does not bound its real size. */
    private static <T> Supplier<T> prepare(Function<Delivery, T> mapping, Delivery delivery) {
        if (delivery.isCompressed()) {
            return () -> mapping.apply(delivery);
        }
        try {
            T change = mapping.apply(delivery);
            return () -> change;
        } catch (RuntimeException e) {
            // The client would give the message back, and later ones would overtake it.
            return () -> {
                throw e;
            };
        }
    }

    /** Returns the changes that have gathered, or none after a short wait. */
    List<T> next() throws InterruptedException, ExecutionException {
        if (ended.isDone()) {
            ended.get();
        }
        List<T> batch = new ArrayList<>();
        long bytes = 0;
        Supplier<T> next = arrivals.poll(POLL_MS, TimeUnit.MILLISECONDS);
        while (next != null) {
            T change = next.get();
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
     * Acks all changes that were returned. Acks whole runs, since single acks would split later deliveries.
     */
    void ack() {
        while (takenCount > 0 && unacked.element().count() <= takenCount) {
            DeliveryBatch done = unacked.remove();
            takenCount -= done.count();
            done.ackAll();
        }
    }

    private boolean isNew(Delivery delivery) {
        if (delivery.partition() != 0) {
            throw QueueProbes.divided(spec.queue());
        }
        long offset = delivery.offset();
        if (isStream != (offset > 0)) {
            throw new ConnectorProblem(
                    spec.queue() + " does not have the queue type " + form + ": correct the sink's setting form");
        }
        return !isStream || watch.isNew(delivery);
    }

    /** Call it when all that was returned is committed, and nothing more has come. */
    void reportIdle() {
        if (isAtTheEnd()) {
            status.behindSince(0);
            status.copied(0);
        }
    }

    boolean isAtTheEnd() {
        return arrivals.isEmpty() && (!isStream || watch.isAtTheEnd());
    }

    static void requirePrefetch(SluiceClient client, ConnectorSpec spec) {
        try {
            QueueProbes.requirePrefetch(client, spec.positions(), BATCHES_AHEAD * spec.batchSize());
        } catch (SluiceException e) {
            throw e.code() != ErrorCode.QUOTA_EXCEEDED
                    ? e
                    : new ConnectorProblem("the sink prefetches " + BATCHES_AHEAD
                            + " batches: lower batchSize, or raise the quota (" + e.getMessage() + ")");
        }
    }
}
