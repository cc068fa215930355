package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.BatchThrottle.Claim;
import io.sluice.gateway.spi.ClientConnection.BatchLimit;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.api.command.SequenceStep;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Appends the messages of one client to streams in order and without duplicates, and reports their offsets. The Pulsar
 * and RocketMQ adapters use it. It acts as an idempotent Kafka producer on behalf of the client, with producer ids and
 * sequence numbers of its own.
 *
 * <p>Each partition has a <em>lane</em>: a queue of waiting appends, which are joined into batches. An append that
 * waits for too long fails, so that its client can retry. An append is <em>patient</em> if no client would receive that
 * failure, as with a one-way send. It may wait in its lane for up to {@link Hold#MAX_MS}.
 *
 * <p><em>Invariants:</em> a lane has at most one batch in flight, and retries it with the same producer id and sequence
 * number. So a retry neither duplicates nor reorders messages. <em>Confined to:</em> the connection's event loop.
 */
public final class AppendLanes implements AdapterAppender.Listener {
    /** How long an append may wait in its lane while a rate limit throttles the lane, unless it is patient. */
    public static final int MAX_THROTTLE_MS = 1_000;

    /**
     * How long a lane retries after its first temporary refusal, which is longer than a leader election takes. It is
     * also how long an append that is not patient may wait in a lane that is not throttled. For appends that are not
     * patient, {@link #clientLeft} shortens both times.
     */
    public static final int MAX_OUTAGE_MS = 10_000;

    /** Above this size of the waiting appends in all lanes, the caller must stop reading from its client. */
    private static final int MAX_WAITING_BYTES = 1 << 20;

    /**
     * The size up to which appends are joined into one batch, which is stored with one fsync. A single larger append is
     * sent alone. Three default batches of Pulsar's clients fit into it.
     */
    private static final int MAX_JOINED_BYTES = 512 << 10;

    private static final int APPEND_BYTES = 256;
    private static final int LANE_HEAP_BYTES = 600;

    /** The time between two attempts, and between two checks of the deadlines. */
    private static final int TICK_MS = 50;

    public static final String OVER_RATE =
            "the message waited a second for a publish rate: send more slowly, or raise the limit";
    private static final String NO_SHARD = "the partition's shard does not respond: send the message again";

    private final AdapterSession session;
    private final AdapterAppender appender;
    private final Consumer<Boolean> whenFull;
    private final Map<Target, Lane> lanes = new HashMap<>();

    /** The lanes that have appends, in the order in which they will be served. */
    private final Set<Lane> busy = new LinkedHashSet<>();

    private long waitingBytes;
    private long lastThrottledMs = Long.MIN_VALUE;
    private int outageMs = MAX_OUTAGE_MS;
    private boolean sendPlanned;
    private boolean ticking;

    /**
     * Names a lane.
     *
     * @param producer the name of the producer whose sequence number the lane's batches raise; empty for none
     * @param defers whether the messages are deferred, and so get no offsets. That needs a producer
     */
    public record Target(QueueAddress partition, String producer, boolean defers) {
        public static Target of(QueueAddress partition) {
            return new Target(partition, "", /* defers= */ false);
        }
    }

    /** Raises the last sequence number of a named producer from {@code expected} to {@code next}, if that producer is still open in its {@link ClientProducer#epoch}. */
    public record Step(int epoch, long expected, long next) {}

    private record Append(
            int count, ByteBuffer messages, @Nullable Step step, boolean patient, long sinceMs, Promise<Long> stored) {
        long heapBytes() {
            return (long) APPEND_BYTES + messages.remaining();
        }

        /** Returns whether their steps leave no gap. The gap of a refused append must reach the shard as a conflict. */
        boolean follows(Append earlier) {
            return step == null
                    || earlier.step == null
                    || (step.epoch() == earlier.step.epoch() && step.expected() == earlier.step.next());
        }
    }

    /**
     * @param whenFull receives true when the caller must stop reading messages from its client, and false when it may
     *     continue
     */
    public AppendLanes(AdapterSession session, Consumer<Boolean> whenFull) {
        this.session = session;
        this.appender = session.appender(this);
        this.whenFull = whenFull;
    }

    /**
     * Stores all of the messages or none. Completes with the offset of the first, or fails with a {@link Refusal}.
     * After {@code UNAVAILABLE} or {@code INTERNAL} the messages may be stored. Never completes once the session has
     * ended.
     *
     * @param messages in wire form; the caller must not modify them afterwards
     * @param patient whether they may wait in their lane for up to {@link Hold#MAX_MS}, because no client would receive
     *     a refusal. {@link #MAX_OUTAGE_MS} still limits their retries
     */
    public Future<Long> append(QueueAddress partition, int count, ByteBuffer messages, boolean patient) {
        return append(Target.of(partition), count, messages, /* step= */ null, patient);
    }

    /**
     * Appends as above. Deferred messages complete with 0. {@code CONFLICT} means that the step was not taken now, so
     * the caller must open its named producer again.
     *
     * @param step continues the last step of the same target; null if the target has no producer
     */
    public Future<Long> append(Target target, int count, ByteBuffer messages, @Nullable Step step, boolean patient) {
        Lane lane = lanes.get(target);
        if (lane == null) {
            HeapCharge heap = session.core.heap();
            String refusal = lanes.isEmpty() || patient ? null : heap.refusal(LANE_HEAP_BYTES);
            if (refusal != null) {
                return Future.failedFuture(Refusal.of(ErrorCode.QUOTA_EXCEEDED, refusal));
            }
            heap.add(LANE_HEAP_BYTES);
            lane = new Lane(target);
            lanes.put(target, lane);
        }
        Append append = new Append(count, messages, step, patient, session.nowMs(), Promise.promise());
        lane.waiting.add(append);
        busy.add(lane);
        charge(append, 1);
        sendSoon();
        planTick();
        return append.stored.future();
    }

    /**
     * Refuses the lane's appends that have not been sent yet, so that they do not overtake one that has failed.
     */
    public void refuseWaiting(Target target, Refusal refusal) {
        Lane lane = lanes.get(target);
        if (lane != null) {
            lane.refuseWaiting(refusal);
        }
    }

    /** Frees the lane, unless it has appends. */
    public void closeIfIdle(Target target) {
        Lane lane = lanes.get(target);
        if (lane != null && lane.waiting.isEmpty() && lane.batch.isEmpty()) {
            lanes.remove(target);
            busy.remove(lane);
            session.core.heap().add(-LANE_HEAP_BYTES);
        }
    }

    /** Returns whether a rate limit has delayed an append within the last second. */
    public boolean isThrottled() {
        return lastThrottledMs > session.nowMs() - MAX_THROTTLE_MS;
    }

    /**
     * Shortens the wait of the appends that are not patient, because the client has disconnected. It may have timed
     * out, and may send them again on another connection.
     */
    public void clientLeft() {
        outageMs = MAX_THROTTLE_MS;
    }

    @Override
    public void rateAllows() {
        send();
    }

    @Override
    public void creditChanged() {
        sendSoon();
    }

    @Override
    public void notOpened(String group, Refusal refusal) {
        for (Lane lane : List.copyOf(busy)) {
            if (lane.address.group().equals(group)) {
                lane.failed(refusal);
            }
        }
    }

    private void charge(Append append, int sign) {
        boolean wasFull = waitingBytes > MAX_WAITING_BYTES;
        long bytes = sign * append.heapBytes();
        waitingBytes += bytes;
        session.peer.inflow().charge(bytes);
        if (wasFull != (waitingBytes > MAX_WAITING_BYTES)) {
            whenFull.accept(!wasFull);
        }
    }

    private void sendSoon() {
        if (!sendPlanned && !busy.isEmpty()) {
            sendPlanned = true;
            session.atEndOfTurn(() -> {
                sendPlanned = false;
                send();
            });
        }
    }

    private void send() {
        for (Lane lane : List.copyOf(busy)) {
            if (lane.waiting.isEmpty() && lane.batch.isEmpty()) {
                busy.remove(lane);
            } else if (!session.hasEnded() && lane.send()) {
                busy.remove(lane);
                busy.add(lane);
            }
        }
    }

    private void planTick() {
        if (!ticking && !busy.isEmpty() && !session.hasEnded()) {
            ticking = true;
            session.after(TICK_MS, () -> {
                ticking = false;
                if (!session.hasEnded()) {
                    List.copyOf(busy).forEach(Lane::tick);
                    send();
                    planTick();
                }
            });
        }
    }

    private static long newProducerId() {
        return UUID.randomUUID().getLeastSignificantBits() & Long.MAX_VALUE;
    }

    private final class Lane implements AdapterAppender.Appended {
        final QueueAddress address;
        final String producer;
        final boolean defers;
        final ArrayDeque<Append> waiting = new ArrayDeque<>(2);

        /** The appends of the current batch. They have been sent at least once, and have no outcome yet. */
        List<Append> batch = List.of();

        private Claim claim = new Claim();
        private long producerId = newProducerId();
        private int sequence;
        private boolean inFlight;
        private boolean backsOff;
        /** Whether an attempt has failed in such a way that the stream may have stored the batch. */
        private boolean inDoubt;

        private long throttledMs = Long.MIN_VALUE;
        private long deadlineMs = Long.MAX_VALUE;
        private long refusedBytes;

        Lane(Target target) {
            this.address = target.partition;
            this.producer = target.producer;
            this.defers = target.defers;
        }

        /** Sends the lane's next batch, or retries its current one. Returns whether a batch was sent. */
        boolean send() {
            if (inFlight || backsOff) {
                return false;
            }
            List<Append> next = batch.isEmpty() ? nextBatch() : batch;
            int count = 0;
            int bytes = 0;
            for (Append append : next) {
                count += append.count;
                bytes += append.messages.remaining();
            }
            if (!appender.isReady(address, claim, count, bytes)) {
                throttledMs = appender.hasCredit(address) ? session.nowMs() : throttledMs;
                lastThrottledMs = Math.max(lastThrottledMs, throttledMs);
                return false;
            }
            if (batch.isEmpty()) {
                next.forEach(taken -> charge(waiting.remove(), -1));
            }
            batch = next;
            inFlight = true;
            chargeRefused(0);
            claim = new Claim();
            Stamp stamp = defers ? null : new Stamp(producerId, 0, sequence, true);
            appender.append(address, stamp, joinedStep(), count, joined(bytes), this);
            return true;
        }

        private @Nullable SequenceStep joinedStep() {
            Step first = batch.getFirst().step;
            Step last = batch.getLast().step;
            return first == null || last == null
                    ? null
                    : new SequenceStep(producer, first.epoch, first.expected, last.next);
        }

        /** Joins only as many appends as the rate limits admit now, but at least one. */
        private List<Append> nextBatch() {
            BatchLimit room = waiting.size() == 1 ? new BatchLimit(0, 0) : appender.batchLimit(address);
            long maxBytes = Math.min(room.bytes(), Math.min(MAX_JOINED_BYTES, session.maxPublishBytes()));
            List<Append> next = new ArrayList<>();
            long count = 0;
            long bytes = 0;
            for (Append append : waiting) {
                count += append.count;
                bytes += append.messages.remaining();
                if (!next.isEmpty() && (count > room.count() || bytes > maxBytes || !append.follows(next.getLast()))) {
                    break;
                }
                next.add(append);
            }
            return next;
        }

        private ByteBuffer joined(int bytes) {
            if (batch.size() == 1) {
                return batch.get(0).messages;
            }
            ByteBuffer all = ByteBuffer.allocate(bytes);
            batch.forEach(append -> all.put(append.messages.duplicate()));
            return all.flip();
        }

        @Override
        public void stored(long firstOffset) {
            long offset = firstOffset;
            for (Append append : endBatch()) {
                sequence = Stamp.next(sequence, append.count);
                append.stored.complete(offset);
                offset += append.count;
            }
        }

        @Override
        public void storedWithoutOffset() {
            if (defers) {
                endBatch().forEach(append -> append.stored.complete(0L));
            } else {
                AdapterAppender.Appended.super.storedWithoutOffset();
            }
        }

        @Override
        public void refused(Refusal refusal) {
            inFlight = false;
            inDoubt |= refusal.code == ErrorCode.UNAVAILABLE
                    || refusal.code == ErrorCode.INTERNAL
                    || refusal.code == ErrorCode.CONFLICT;
            chargeRefused(batch.stream().mapToLong(Append::heapBytes).sum());
            failed(refusal);
        }

        /**
         * Counts the memory of a refused batch until its next attempt. The gateway counts it only while it is in
         * flight.
         */
        private void chargeRefused(long bytes) {
            session.peer.inflow().charge(bytes - refusedBytes);
            refusedBytes = bytes;
        }

        /**
         * Retries the batch while the cause may be temporary, and otherwise fails it. {@code NOT_FOUND} may be
         * temporary, because a shard may learn of a new stream later than this node.
         */
        void failed(Refusal refusal) {
            backsOff = true;
            boolean patient = (batch.isEmpty() ? waiting : batch).stream().anyMatch(Append::patient);
            deadlineMs = Math.min(deadlineMs, session.nowMs() + (patient ? MAX_OUTAGE_MS : outageMs));
            if ((refusal.code.retryable() || refusal.code == ErrorCode.NOT_FOUND) && session.nowMs() < deadlineMs) {
                return;
            }
            if (inDoubt) {
                // The stream may have stored this batch, and would then treat a new batch with the same producer id and
                // sequence number as a duplicate.
                producerId = newProducerId();
                sequence = 0;
            }
            List<Append> refused = endBatch();
            refused.forEach(append -> append.stored.fail(refusal));
            if (refused.isEmpty()) {
                refuseWaiting(refusal);
            }
        }

        /**
         * Refuses the waiting appends. It empties the lane first, because a refusal's handler may call this method
         * again.
         */
        void refuseWaiting(Refusal refusal) {
            List<Append> refused = List.copyOf(waiting);
            waiting.clear();
            refused.forEach(append -> charge(append, -1));
            refused.forEach(append -> append.stored.fail(refusal));
        }

        private List<Append> endBatch() {
            List<Append> ended = batch;
            batch = List.of();
            chargeRefused(0);
            inFlight = false;
            backsOff = false;
            inDoubt = false;
            deadlineMs = Long.MAX_VALUE;
            sendSoon();
            return ended;
        }

        /** Ends the back-off, and refuses the appends that have waited for too long. */
        void tick() {
            backsOff = false;
            long nowMs = session.nowMs();
            boolean throttled = throttledMs > nowMs - MAX_THROTTLE_MS;
            int waitMs = throttled ? MAX_THROTTLE_MS : outageMs;
            Predicate<Append> isLate = each -> nowMs - each.sinceMs >= (each.patient ? Hold.MAX_MS : waitMs);
            List<Append> late = waiting.stream().filter(isLate).toList();
            waiting.removeIf(isLate);
            for (Append append : late) {
                Refusal refusal = throttled
                        ? Refusal.of(ErrorCode.THROTTLED, OVER_RATE)
                        : Refusal.of(ErrorCode.UNAVAILABLE, NO_SHARD);
                charge(append, -1);
                session.core.countRejected(refusal.code, append.count);
                append.stored.fail(refusal);
            }
        }
    }
}
