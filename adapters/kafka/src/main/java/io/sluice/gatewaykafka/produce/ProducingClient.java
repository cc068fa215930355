package io.sluice.gatewaykafka.produce;

import io.sluice.config.OverdraftPurpose;
import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BatchThrottle.Claim;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.InputScheduler;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterAppender;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.RecordSender;
import io.sluice.gatewaykafka.records.RecordDecoder;
import io.sluice.gatewaykafka.topics.TopicConfigs;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.Stamp;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the produced batches of one connection. It sends the oldest batch that may be sent, and pauses the socket
 * while too many wait.
 *
 * <p>A client that times out resends every batch without a response, which duplicates records unless it is idempotent.
 * So shortly before the timeout, all batches that wait here or in the socket are <em>given back</em>: they are refused
 * with an error that clients retry. <em>Confined to:</em> the connection's event loop.
 */
final class ProducingClient implements AdapterAppender.Listener, RecordSender {
    private static final int CLIENT_BYTES = 1_200;
    private static final int LANE_BYTES = 500;
    private static final int HASH_BYTES = 36;
    /** librdkafka buffers 100,000 records by default. */
    private static final int MAX_HASHES = 250_000;

    /** A client that has logged in may write to this many partitions, even if its tenant lacks heap. */
    private static final int ASSURED_LANES = 64;

    /** Below the limit of a connection's open requests, so that this class causes, and can measure, each pause. */
    private static final int MAX_CALLS = 200;

    private static final int MAX_UNDER_WAY_BYTES = 4 << 20;
    private static final int MAX_WAITING_BYTES = 24 << 20;
    private static final int WATCH_MS = 200;
    private static final int IDLE_WATCH_MS = 5_000;

    /** For this time before its refusal, a request may get more credit. */
    private static final long RESCUE_NS = TimeUnit.SECONDS.toNanos(4);

    private static final long LANE_IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final String GIVEN_BACK = "batches were refused just before their request timeout, since"
            + " they still waited for a rate limit, for memory or"
            + " for a shard. Raise request.timeout.ms and delivery.timeout.ms, buffer fewer records, or have"
            + " the operator raise the tenant's publish rates";

    final AdapterAppender appender;

    /** The producer id for the stamps of batches that have none. */
    final long producerId;

    final KafkaClient client;
    final TransactionRecheck rechecks;
    private final RecordDecoder decoder;
    private final HashAllowance allowance;
    private final InputScheduler.Share share;
    private final RequestAges ages;
    private final HeapCharge heap;
    private final Map<ProduceLane.Key, ProduceLane> lanes = new HashMap<>(2);
    private final Set<ProduceLane> busy = new LinkedHashSet<>(2);

    /** The requests from the oldest open one on, since responses are written in order. */
    private final ArrayDeque<ProduceCall> calls = new ArrayDeque<>(2);

    private long lastNumber;
    private int lastEpoch;
    private int hashCount;

    private long waitingBytes;
    private long waitingRecordBytes;
    private long underWayBytes;
    private int inflatedBytes;
    private long refuseUntilNs;
    private long toldToWaitUntilNs;
    private long answeredNs;
    private boolean neverRepeats;
    private long pausedNs;
    private Claim.@Nullable Urgency hurry;
    private boolean paused;
    private boolean heldUp;
    private boolean sendScheduled;
    private boolean watching;

    ProducingClient(KafkaClient client, RecordDecoder decoder, HashAllowance allowance, long producerId) {
        this.allowance = allowance;
        this.client = client;
        this.rechecks = new TransactionRecheck(this, client);
        this.decoder = decoder;
        this.producerId = producerId;
        this.appender = client.gateway().appender(this);
        this.share = client.services().inputScheduler().share(client.peer().memory());
        this.heap = client.heap().part(CLIENT_BYTES);
        this.refuseUntilNs = client.services().timers().nowNs();
        this.ages = new RequestAges(refuseUntilNs);
        this.answeredNs = refuseUntilNs;
        this.toldToWaitUntilNs = refuseUntilNs;
        client.onClose(this::close);
        client.sendsRecords(this);
    }

    @Override
    public void heldUp(boolean now) {
        if (heldUp && !now) {
            ages.resumed(nowNs());
        }
        heldUp = now;
    }

    @Override
    public void hurry(boolean stops) {
        hurry = stops ? Claim.Urgency.LAST : Claim.Urgency.OVERDUE;
        sendSoon();
    }

    @Override
    public boolean neverRepeats() {
        return neverRepeats;
    }

    @Override
    public boolean isToldToWait() {
        return nowNs() - toldToWaitUntilNs < 0;
    }

    /** Records that a response makes the client pause for that time. */
    void toldToWait(long ms) {
        long untilNs = nowNs() + TimeUnit.MILLISECONDS.toNanos(ms);
        toldToWaitUntilNs = untilNs - toldToWaitUntilNs > 0 ? untilNs : toldToWaitUntilNs;
    }

    @Override
    public boolean isHeld(long sinceNs) {
        return isToldToWait()
                || busy.stream().anyMatch(ProduceLane::wantsToSend)
                || calls.stream().anyMatch(call -> call.waitsSince(sinceNs));
    }

    private void watchTransaction(PendingBatch batch) {
        String name = batch.call.transactionalId;
        Writer writer = name == null ? null : batch.writer();
        if (name != null && writer != null) {
            client.transacts(name, writer);
        }
    }

    /** Visits all batches without an outcome, and some with one. */
    void forEachBatch(Consumer<PendingBatch> action) {
        calls.forEach(call -> call.forEachBatch(action));
    }

    /** Adds a request whose first fields have arrived. */
    void begin(ProduceCall call) {
        call.sentAt(ages.arrived(0, nowNs()));
        neverRepeats = !call.wantsAnswer();
        calls.add(call);
        watch();
    }

    void take(PendingBatch batch) {
        BatchRefusal problem = batch.call.problem(batch);
        ProduceLane lane = problem == null ? lane(batch.key) : null;
        batch.number = ++lastNumber;
        chargeWaiting(batch.call.add(batch));
        try {
            if (lane != null) {
                watchTransaction(batch);
                busy.add(lane);
                lane.add(batch);
                sendAtOnce(lane, batch);
            } else if (problem != null) {
                batch.refuse(problem);
            }
        } finally {
            // The request's buffer is used again after this call.
            batch.keep();
        }
        sendSoon();
    }

    /** Sends a batch that overtakes no other directly from its request's buffer, without a copy of its records. */
    private void sendAtOnce(ProduceLane lane, PendingBatch batch) {
        if (waitingRecordBytes == batch.bytes()
                && lane.wantsToSend()
                && hasRoom()
                && !client.gateway().hasEnded()
                && share.admits()) {
            lane.advance(client.topics());
            // The time counts as that of reading the request.
            client.worked(inflatedBytes);
            inflatedBytes = 0;
        }
    }

    /** Accounts for a piece of a request that was read. */
    void arrived(int bytes) {
        ages.arrived(bytes, nowNs());
        pauseIfFull();
    }

    /** Records that all batches of the request have arrived. */
    void ended(ProduceCall call) {
        call.arrived();
        pauseIfFull();
    }

    private ProduceLane lane(ProduceLane.Key key) {
        ProduceLane lane = lanes.get(key);
        if (lane == null) {
            String refusal = lanes.size() < ASSURED_LANES && (key.topicId() != null || KafkaNames.isTopic(key.topic()))
                    ? heap.overdraftRefusal(bytesOf(key), OverdraftPurpose.CONTINUE)
                    : heap.refusal(bytesOf(key));
            if (refusal != null) {
                throw new Refusal(ErrorCode.QUOTA_EXCEEDED, refusal, 0);
            }
            if (lanes.isEmpty()) {
                after(IDLE_WATCH_MS, this::forgetIdleLanes);
            }
            heap.add(bytesOf(key));
            lane = new ProduceLane(this, key);
            lanes.put(key, lane);
        }
        return lane;
    }

    private static long bytesOf(ProduceLane.Key key) {
        return LANE_BYTES + (long) TextHeap.bytes(key.topic());
    }

    private void forgetIdleLanes() {
        long sinceNs = nowNs() - LANE_IDLE_NS;
        lanes.entrySet().removeIf(each -> {
            boolean idle = each.getValue().isIdleSince(sinceNs);
            if (idle) {
                each.getValue().close();
                heap.add(-bytesOf(each.getKey()));
            }
            return idle;
        });
        if (!lanes.isEmpty()) {
            after(IDLE_WATCH_MS, this::forgetIdleLanes);
        }
    }

    /**
     * Removes completed requests, and pauses or resumes the socket. Most clients have at most five requests open. Those
     * are normally all read, so that their ages are exact.
     */
    private void pauseIfFull() {
        while (!calls.isEmpty() && calls.element().isDone()) {
            chargeWaiting(-calls.remove().heapBytes());
            answeredNs = nowNs();
        }
        // A request that is still arriving frees its own bytes only if reading continues.
        boolean arriving = !calls.isEmpty() && calls.getLast().isArriving();
        long freedBytes = waitingBytes - (arriving ? calls.getLast().heapBytes() : 0);
        boolean full = calls.size() >= MAX_CALLS
                || freedBytes >= MAX_WAITING_BYTES
                || freedBytes >= BatchSender.MAX_BUFFERED_BYTES
                        && (calls.size() > Stamp.REMEMBERED_BATCHES
                                || !client.peer().inflow().hasRoomFor(BatchSender.MAX_BUFFERED_BYTES));
        if (full != paused) {
            paused = full;
            pausedNs = nowNs();
            client.pause(full);
            if (!full) {
                ages.resumed(nowNs());
            }
        }
    }

    void sendSoon() {
        if (!sendScheduled) {
            sendScheduled = true;
            client.gateway().atEndOfTurn(this::sendInTurn);
        }
    }

    private void sendInTurn() {
        if (busy.isEmpty() || share.admits()) {
            sendScheduled = false;
            send();
        } else {
            share.continueLater(this::sendInTurn);
        }
    }

    @Override
    public void rateAllows() {
        send();
    }

    void send() {
        if (client.gateway().hasEnded()) {
            return;
        }
        share.admitAnyway();
        busy.removeIf(ProduceLane::isIdle);
        PriorityQueue<ProduceLane> ready =
                new PriorityQueue<>(Comparator.comparing(ProduceLane::next, PendingBatch.OLDEST_FIRST));
        busy.stream().filter(ProduceLane::wantsToSend).forEach(ready::add);
        TopicLookup topics = client.topics();
        boolean hasTime = true;
        while (!ready.isEmpty() && hasTime && hasRoom()) {
            ProduceLane lane = ready.remove();
            if (lane.wantsToSend() && lane.advance(topics)) {
                hasTime = share.hasTime();
                if (lane.wantsToSend()) {
                    ready.add(lane);
                }
            }
        }
        share.served(0, inflatedBytes);
        inflatedBytes = 0;
        if (!hasTime && !ready.isEmpty() && !sendScheduled) {
            sendScheduled = true;
            share.continueLater(this::sendInTurn);
        }
        pauseIfFull();
    }

    private boolean hasRoom() {
        return underWayBytes < BatchSender.MAX_BUFFERED_BYTES
                || underWayBytes < MAX_UNDER_WAY_BYTES
                        && client.peer().inflow().hasRoomFor(BatchSender.MAX_BUFFERED_BYTES);
    }

    /** Whether credit and rates allow the batch now. */
    boolean isReady(QueueAddress partition, PendingBatch batch) {
        if (hurry != null) {
            batch.call.claim.urgency = hurry;
        }
        return appender.isReady(partition, batch.call.claim, batch.likelyCount(), batch.bytes());
    }

    boolean reserve(PendingBatch batch, Runnable retry) {
        return batch.reserve(client, client.gateway().maxPublishBytes(), retry);
    }

    @Nullable
    BatchRefusal decode(PendingBatch batch, TopicConfigs configs) {
        BatchRefusal refusal = batch.decode(
                decoder,
                configs,
                client.gateway().maxPublishBytes(),
                client.node().nowMs().getAsLong());
        inflatedBytes += batch.inflatedBytes();
        if (refusal != null) {
            countRejected(batch, refusal);
        }
        if (refusal != null && refusal.error() == KafkaError.MESSAGE_TOO_LARGE) {
            // Most clients drop the text of an error. The event has no size, so that its repeats merge.
            client.report("a batch was refused: " + refusal.message().replaceFirst("has \\d+ bytes", "is too large"));
        }
        return refusal;
    }

    /** Counts the records of a batch that is refused before it reaches the gateway's core. */
    void countRejected(PendingBatch batch, BatchRefusal refusal) {
        ErrorCode code = switch (refusal.error()) {
            case MESSAGE_TOO_LARGE -> ErrorCode.TOO_LARGE;
            case TOPIC_AUTHORIZATION_FAILED -> ErrorCode.FORBIDDEN;
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, INVALID_TOPIC_EXCEPTION -> ErrorCode.NOT_FOUND;
            default -> ErrorCode.BAD_FRAME;
        };
        // Only a decoded batch has a count that was checked.
        client.gateway().core.countRejected(code, Math.max(1, batch.count()));
    }

    long[] hashes(PendingBatch batch) {
        long tenantId = client.principal().tenantId();
        long spareBytes = allowance.leftBytes(tenantId, nowNs());
        long[] hashes = batch.hashes(decoder, client.gateway().maxPublishBytes(), spareBytes, producerId);
        allowance.use(tenantId, batch.inflatedBytes() - PendingBatch.MAX_HASHED_GROWTH * batch.bytes());
        client.worked(batch.inflatedBytes());
        return hashes;
    }

    /**
     * Charges the heap for {@code count} more hashes in {@link RefusedRecords}, and returns false if they do not fit. A
     * negative count releases heap.
     */
    boolean chargeHashes(int count) {
        long bytes = (long) HASH_BYTES * count;
        if (count > 0 && (hashCount + count > MAX_HASHES || heap.refusal(bytes) != null)) {
            return false;
        }
        hashCount += count;
        heap.add(bytes);
        return true;
    }

    private void watch() {
        if (!watching && !calls.isEmpty()) {
            watching = true;
            after(WATCH_MS, this::giveBackIfOverdue);
        }
    }

    private void giveBackIfOverdue() {
        long nowNs = nowNs();
        pauseIfFull();
        // A request that is still arriving may wait for memory, or behind a batch that is not overdue itself.
        ProduceCall last = calls.peekLast();
        boolean unread = last != null && last.isArriving() && !client.peer().isReading();
        if (busy.stream().anyMatch(lane -> mustGiveBack(lane.awaited(), nowNs))
                || unread && mustGiveBack(last, nowNs)) {
            refuseUntilNs = paused || heldUp ? nowNs + RetryBarrier.RETRY_NS : nowNs;
            calls.getLast().givenBack = calls.getLast().wantsAnswer();
            List.copyOf(busy).forEach(ProduceLane::giveBack);
            client.reportTimeout(GIVEN_BACK);
        }
        pauseIfFull();
        watching = false;
        watch();
    }

    /**
     * Returns whether the request is overdue. If a refusal could make its client drop records, the request first gets
     * more credit.
     */
    private boolean mustGiveBack(@Nullable ProduceCall call, long nowNs) {
        if (call == null) {
            return false;
        }
        boolean writing = paused || heldUp || calls.getLast().isArriving();
        // A response restarts the client's wait for the next one, but does not end a write that is blocked.
        long sinceNs = calls.getLast().isArriving() ? calls.getLast().sentNs() : paused ? pausedNs : answeredNs;
        sinceNs = sinceNs - answeredNs < 0 ? sinceNs : answeredNs;
        if (call.fearsRefusal() && call.isOverdue(nowNs + RESCUE_NS, sinceNs, writing)) {
            call.claim.urgency = Claim.Urgency.OVERDUE;
            sendSoon();
        }
        return call.isOverdue(nowNs, sinceNs, writing);
    }

    /** Whether the requests that arrive now are as overdue as those that were given back. */
    boolean refusesBacklog() {
        return nowNs() - refuseUntilNs < 0;
    }

    /** Stops refusing the backlog, since a retry shows that the socket contains no older request. */
    void retried(ProduceCall call) {
        if (refusesBacklog()) {
            refuseUntilNs = nowNs();
            ages.caughtUp(refuseUntilNs);
            call.sentAt(refuseUntilNs);
        }
    }

    @Override
    public void creditChanged() {
        sendSoon();
    }

    @Override
    public void notOpened(String group, Refusal refusal) {
        busy.forEach(lane -> lane.notOpened(group, refusal.reason));
    }

    /** Charges the memory for the records of a waiting batch. A negative value releases it. */
    void chargeRecords(long bytes) {
        waitingRecordBytes += bytes;
        chargeWaiting(bytes);
    }

    private void chargeWaiting(long bytes) {
        if (!client.gateway().hasEnded()) {
            waitingBytes += bytes;
            client.peer().inflow().charge(bytes);
        }
    }

    /** Counts the bytes in flight, which the gateway's core charges. */
    void underWay(long moreBytes) {
        underWayBytes += moreBytes;
    }

    int nextEpoch() {
        return ++lastEpoch;
    }

    long nowNs() {
        return client.services().timers().nowNs();
    }

    void after(long delayMs, Runnable task) {
        if (!client.gateway().hasEnded()) {
            client.gateway().after(delayMs, task);
        }
    }

    private void close() {
        client.peer().inflow().charge(-waitingBytes);
        waitingBytes = 0;
        calls.clear();
        busy.clear();
        lanes.clear();
    }
}
