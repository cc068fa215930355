package io.sluice.gatewaykafka.produce;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One Produce request, from its bytes to its answer. */
final class ProduceCall {
    private static final int WITH_LOG_START = 5;
    private static final int WITH_MESSAGES = 8;

    /** Beyond what the connection charges for each entry of a request. */
    private static final int BATCH_BYTES = 120;

    private static final int LEAST_PATIENCE_MS = 1_000;

    /** librdkafka waits for a minute, whatever its request says. */
    private static final int MOST_PATIENCE_MS = 48_000;

    /** Clients ask again after this time, and so notice a raised limit. */
    private static final int MOST_THROTTLE_MS = 10_000;

    final int version;
    final List<PendingBatch> batches = new ArrayList<>();

    private final KafkaClient client;
    private final boolean transactional;
    private final int acks;
    private final int timeoutMs;
    private final List<TopicBatches> topics;
    private final Promise<Void> done = Promise.promise();
    private int openCount;
    private long sentNs;

    private record TopicBatches(String name, List<PendingBatch> batches) {}

    ProduceCall(KafkaRequest request) {
        KafkaReader in = request.body();
        client = request.client();
        version = request.version();
        transactional = in.nullableString() != null;
        acks = in.int16();
        timeoutMs = in.int32();
        topics = in.array(() -> readTopic(in));
        topics.forEach(topic -> batches.addAll(topic.batches));
        openCount = batches.size();
        if (openCount == 0) {
            done.complete();
        }
    }

    private TopicBatches readTopic(KafkaReader in) {
        String name = in.string();
        return new TopicBatches(name, in.array(() -> {
            int partition = in.int32();
            ByteBuf records = in.nullableSlice();
            return new PendingBatch(
                    this,
                    new ProduceLane.Key(name, partition),
                    ByteBuffer.wrap(records == null ? new byte[0] : ByteBufUtil.getBytes(records)));
        }));
    }

    /** Without its records. */
    long heapBytes() {
        return (long) BATCH_BYTES * batches.size()
                + topics.stream().mapToLong(topic -> 2L * topic.name.length()).sum();
    }

    /** What refuses all its batches, or null. */
    @Nullable
    BatchRefusal problem() {
        if (acks < -1 || acks > 1) {
            return new BatchRefusal(KafkaError.INVALID_REQUIRED_ACKS, "acks is " + acks + ": use 0, 1 or all");
        }
        return transactional ? BatchRefusal.TRANSACTION : null;
    }

    /** Without an answer, the client never sends a batch again. */
    boolean wantsAnswer() {
        return acks != 0;
    }

    void sentAt(long earliestNs) {
        sentNs = earliestNs;
    }

    /** The client did not send it before this time. */
    long sentNs() {
        return sentNs;
    }

    /** Whether the client may soon stop waiting for the answer. */
    boolean isOverdue(long nowNs) {
        long patienceMs = Math.max(LEAST_PATIENCE_MS, Math.min(MOST_PATIENCE_MS, timeoutMs * 4L / 5));
        return wantsAnswer() && nowNs - sentNs >= TimeUnit.MILLISECONDS.toNanos(patienceMs);
    }

    void batchEnded() {
        if (--openCount == 0) {
            done.complete();
        }
    }

    boolean isDone() {
        return openCount == 0;
    }

    Future<KafkaAnswer> answer() {
        return done.future().map(all -> wantsAnswer() ? this::write : unanswered());
    }

    private KafkaAnswer unanswered() {
        for (PendingBatch batch : batches) {
            if (batch.refusal != null) {
                String text =
                        "records with acks=0 were dropped as " + batch.refusal.error() + ": use acks=all to see why";
                if (batch.refusal.error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
                    // Only this makes the client ask for its topics again.
                    client.disconnect(text);
                } else {
                    client.report(text);
                }
                break;
            }
        }
        return KafkaAnswer.NONE;
    }

    private void write(KafkaWriter out) {
        out.array(topics, topic -> out.string(topic.name).array(topic.batches, batch -> write(batch, out)));
        long waitMs = 0;
        for (PendingBatch batch : batches) {
            if (batch.lane != null) {
                batch.lane.answered(batch);
                waitMs = Math.max(waitMs, batch.lane.rateWaitMs());
            }
        }
        out.int32((int) Math.min(MOST_THROTTLE_MS, waitMs));
    }

    private void write(PendingBatch batch, KafkaWriter out) {
        BatchRefusal refusal = batch.refusal;
        out.int32(batch.key.partition()).error(refusal == null ? KafkaError.NONE : refusal.error());
        out.int64(batch.firstOffset - 1).int64(refusal == null ? batch.appendTimeMs : -1);
        if (version >= WITH_LOG_START) {
            // Clients use the log's start only with UNKNOWN_PRODUCER_ID, which is never answered.
            out.int64(-1);
        }
        if (version >= WITH_MESSAGES) {
            if (refusal == null || batch.blamed == null) {
                out.count(0);
            } else {
                out.count(batch.blamed.cardinality());
                batch.blamed.stream().forEach(index -> out.int32(index).string(refusal.message()));
            }
            out.string(refusal == null ? null : refusal.message());
        }
    }
}
