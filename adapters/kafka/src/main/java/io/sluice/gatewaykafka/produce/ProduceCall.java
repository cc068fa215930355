package io.sluice.gatewaykafka.produce;

import io.sluice.gateway.spi.BatchThrottle.Claim;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One Produce request, from its first batch to its response. */
final class ProduceCall {
    /** The heap of a batch without its records, but with its part of the response. */
    private static final int BATCH_BYTES = 220;

    /** Clients ask again after this time, and so notice a raised limit. */
    private static final int MAX_THROTTLE_MS = 10_000;

    /** The greatest default pause of Java and librdkafka before they send a refused batch again. */
    private static final int RETRY_BACKOFF_MS = 1_000;

    /**
     * The speed at which a busy node is expected to skip the rest of a request, which must be read before its refusal.
     */
    private static final int SKIPPED_BYTES_PER_MS = 8_000;

    final int version;
    final Claim claim = new Claim();

    /** Whether the request became overdue while it was still arriving. Its remaining batches are then refused. */
    boolean givenBack;

    /** The bytes of the body that are still to be read. */
    int unreadBytes;

    /** Null if the request has no valid transactional id, or the cluster cannot extend transactions yet. */
    @Nullable
    String transactionalId;

    private final ProducingClient owner;
    private final KafkaClient client;
    private final List<List<PendingBatch>> topics = new ArrayList<>(1);
    private final Promise<Void> done = Promise.promise();
    private ClientPatience patience = ClientPatience.USUAL;

    private int acks;
    private int timeoutMs;
    private int openCount;
    private long heapBytes;
    private long sentNs;
    private boolean arriving = true;
    private boolean cutOff;

    ProduceCall(ProducingClient owner, int version) {
        this.owner = owner;
        this.client = owner.client;
        this.version = version;
    }

    void begin(@Nullable String name, int askedAcks, int askedTimeoutMs) {
        if (name != null && TransactionStep.isName(name) && client.clusterHas(FormatFeature.TRANSACTION_EXTENSIONS)) {
            transactionalId = name;
        }
        acks = askedAcks;
        timeoutMs = askedTimeoutMs;
        patience = ClientPatience.of(client, timeoutMs);
    }

    /** Returns by how much {@link #heapBytes} has grown. */
    long add(PendingBatch batch) {
        long bytes = BATCH_BYTES + (topics.isEmpty() && transactionalId != null ? 2L * transactionalId.length() : 0);
        if (topics.isEmpty() || !topics.get(topics.size() - 1).get(0).key.sameTopic(batch.key)) {
            topics.add(new ArrayList<>(1));
            bytes += 2L * batch.key.topic().length();
        }
        topics.get(topics.size() - 1).add(batch);
        openCount++;
        heapBytes += bytes;
        return bytes;
    }

    void forEachBatch(Consumer<PendingBatch> action) {
        topics.forEach(batches -> batches.forEach(action));
    }

    /** Returns the heap of the request without its records. */
    long heapBytes() {
        return heapBytes;
    }

    /** Returns why the batch must be refused without being decoded, or null. */
    @Nullable
    BatchRefusal problem(PendingBatch batch) {
        if (acks < -1 || acks > 1) {
            return new BatchRefusal(KafkaError.INVALID_REQUIRED_ACKS, "acks is " + acks + ": use 0, 1 or all");
        }
        return batch.stamp != null
                        && batch.stamp.transactional()
                        && !client.clusterHas(FormatFeature.KAFKA_TRANSACTIONS)
                ? BatchRefusal.TRANSACTION
                : null;
    }

    /** Returns whether the client expects a response. If not, it never resends a batch. */
    boolean wantsAnswer() {
        return acks != 0;
    }

    void sentAt(long earliestNs) {
        sentNs = earliestNs;
    }

    /** Returns the earliest time at which the client may have sent the request. */
    long sentNs() {
        return sentNs;
    }

    /** Returns whether a refusal that other clients retry may make this client drop its records. */
    boolean fearsRefusal() {
        return patience == ClientPatience.SARAMA;
    }

    /**
     * Returns whether the client may soon time out.
     *
     * @param progressNs when the client last made progress
     * @param writing whether the client may be blocked in a write
     */
    boolean isOverdue(long nowNs, long progressNs, boolean writing) {
        long sinceNs = patience == ClientPatience.SARAMA && progressNs - sentNs > 0 ? progressNs : sentNs;
        long waitMs = patience.waitMs(timeoutMs, writing);
        waitMs -= Math.min(waitMs / 2, unreadBytes / SKIPPED_BYTES_PER_MS);
        return wantsAnswer() && nowNs - sinceNs >= TimeUnit.MILLISECONDS.toNanos(waitMs);
    }

    /** Whether some of its batches have no outcome yet, although it was sent before that time. */
    boolean waitsSince(long ns) {
        return openCount > 0 && sentNs - ns <= 0;
    }

    boolean isArriving() {
        return arriving;
    }

    /** Records that all batches of the request have arrived. */
    void arrived() {
        arriving = false;
        completeIfDone();
    }

    void cutOff() {
        cutOff = true;
    }

    void fail(RuntimeException cause) {
        done.tryFail(cause);
    }

    void batchEnded() {
        openCount--;
        completeIfDone();
    }

    private void completeIfDone() {
        if (isDone()) {
            done.tryComplete();
        }
    }

    boolean isDone() {
        return openCount == 0 && !arriving;
    }

    Future<KafkaResponse> answer() {
        return done.future().map(all -> cutOff ? KafkaResponse.NONE : wantsAnswer() ? this::write : unanswered());
    }

    private KafkaResponse unanswered() {
        for (List<PendingBatch> batches : topics) {
            for (PendingBatch batch : batches) {
                if (batch.refusal != null) {
                    reportDropped(batch.refusal);
                    return KafkaResponse.NONE;
                }
            }
        }
        return KafkaResponse.NONE;
    }

    private void reportDropped(BatchRefusal refusal) {
        String text = "records with acks=0 were dropped as " + refusal.error() + ": use acks=all to see why";
        if (refusal.lacksTopic()) {
            // Only a disconnect makes the client refresh its metadata.
            client.disconnect(text);
        } else {
            client.report(text);
        }
    }

    private void write(ResponseWriter out) {
        out.list("responses", topics, batches -> {
            ProduceLane.Key key = batches.get(0).key;
            out.put("name", key.topic());
            if (key.topicId() != null) {
                out.put("topicId", key.topicId());
            }
            out.list("partitionResponses", batches, batch -> write(batch, out));
        });
        long waitMs = 0;
        boolean retries = false;
        for (List<PendingBatch> batches : topics) {
            for (PendingBatch batch : batches) {
                if (batch.lane != null) {
                    batch.lane.answered(batch);
                    waitMs = Math.max(waitMs, batch.lane.rateWaitMs(claim));
                    retries |= batch.refusal != null && !batch.refusal.isFinal() && !batch.refusal.lacksTopic();
                }
            }
        }
        // Time that sarama waits by itself does not count for its timeouts.
        long throttleMs = Math.min(fearsRefusal() ? Claim.Urgency.OVERDUE.maxDebtMs : MAX_THROTTLE_MS, waitMs);
        out.put("throttleTimeMs", throttleMs);
        owner.toldToWait(Math.max(throttleMs, retries ? RETRY_BACKOFF_MS : 0));
    }

    /**
     * Writes the outcome of one batch. It omits the log start offset, so that no client blames
     * {@code UNKNOWN_PRODUCER_ID} on retention.
     */
    private static void write(PendingBatch batch, ResponseWriter out) {
        BatchRefusal refusal = batch.refusal;
        out.put("index", batch.key.partition())
                .put("errorCode", refusal == null ? KafkaError.NONE : refusal.error())
                .put("baseOffset", batch.firstOffset - 1)
                .put("logAppendTimeMs", refusal == null ? batch.appendTimeMs : -1);
        if (refusal != null) {
            List<Integer> blamed = batch.blamed == null
                    ? List.of()
                    : batch.blamed.stream().boxed().toList();
            out.list(
                    "recordErrors",
                    blamed,
                    index -> out.put("batchIndex", index).put("batchIndexErrorMessage", refusal.message()));
            out.put("errorMessage", refusal.message());
        }
    }
}
