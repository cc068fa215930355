package io.sluice.gatewaykafka.produce;

import io.netty.buffer.ByteBuf;
import io.sluice.gatewaykafka.link.BodyPieces;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.MalformedRequest;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads a Produce request batch by batch. A piece is one batch with the fields before it, or the fields after the last
 * one. A batch that will be refused unseen is skipped but for its beginning, and so takes
 * neither memory nor time.
 */
final class ProduceBody implements BodyPieces {
    private static final int WITH_TOPIC_IDS = 13;

    /**
     * The size limit of the fields before a batch, in a request that arrives in pieces. They are buffered without a
     * charge.
     */
    private static final int MAX_HEAD_BYTES = 4 * 1024;

    /** Enough to recognize a batch. */
    private static final int KEPT_BYTES = 128;

    private final ProducingClient owner;
    private final ProduceCall call;
    private final int maxBatchBytes;
    private final boolean flexible;
    private Head last = new Head();
    private int skipBytes;

    /** The place in the request's arrays, and the fields that were read on the way there. */
    private static final class Head {

        @Nullable
        String transactionalId;

        int acks;
        int timeoutMs;

        /** Negative before the first field. */
        int topicsLeft = -1;

        int partitionsLeft;
        int entryCount;
        String topic = "";

        @Nullable
        UUID topicId;

        int partition;

        /** Negative at the end of the request. */
        int batchBytes;

        Head copy() {
            Head next = new Head();
            next.topicsLeft = topicsLeft;
            next.partitionsLeft = partitionsLeft;
            next.entryCount = entryCount;
            next.topic = topic;
            next.topicId = topicId;
            return next;
        }
    }

    ProduceBody(ProducingClient owner, ProduceCall call, int maxBatchBytes) {
        this.owner = owner;
        this.call = call;
        this.maxBatchBytes = maxBatchBytes;
        this.flexible = KafkaApi.PRODUCE.layout.isFlexible(call.version);
    }

    @Override
    public int pieceBytes(ByteBuf bytes, int leftBytes) {
        int hereBytes = Math.min(bytes.readableBytes(), leftBytes);
        if (skipBytes > 0) {
            return Math.min(skipBytes, hereBytes);
        }
        ByteBuf view = bytes.slice(bytes.readerIndex(), Math.min(hereBytes, MAX_HEAD_BYTES));
        try {
            Head head = next(view, leftBytes);
            // What follows the last field is skipped, and no piece may be empty.
            return Math.max(1, view.readerIndex() + keptBytes(head));
        } catch (MalformedRequest e) {
            if (hereBytes < Math.min(leftBytes, MAX_HEAD_BYTES)) {
                return 0;
            }
            throw e;
        }
    }

    private int keptBytes(Head head) {
        boolean skipped = head.batchBytes > maxBatchBytes || call.givenBack;
        return Math.max(0, skipped ? Math.min(KEPT_BYTES, head.batchBytes) : head.batchBytes);
    }

    /** Reads up to the records of the next batch. */
    private Head next(ByteBuf bytes, int leftBytes) {
        int from = bytes.readerIndex();
        KafkaReader in = new KafkaReader(bytes, flexible);
        Head head = last.copy();
        boolean inTopic = head.topicsLeft >= 0;
        if (inTopic) {
            in.tags();
        } else {
            head.transactionalId = in.nullableString();
            head.acks = in.int16();
            head.timeoutMs = in.int32();
            head.topicsLeft = counted(in, head);
        }
        for (; head.partitionsLeft == 0; inTopic = true) {
            if (inTopic) {
                in.tags();
            }
            if (head.topicsLeft-- == 0) {
                in.tags();
                head.batchBytes = -1;
                return head;
            }
            head.topicId = call.version < WITH_TOPIC_IDS ? null : new UUID(in.int64(), in.int64());
            head.topic = head.topicId == null ? in.string() : "";
            head.partitionsLeft = counted(in, head);
        }
        head.partitionsLeft--;
        head.partition = in.int32();
        head.batchBytes = Math.max(0, in.length());
        if (head.batchBytes > leftBytes - (bytes.readerIndex() - from)) {
            throw new MalformedRequest("a batch does not fit into the request");
        }
        return head;
    }

    private static int counted(KafkaReader in, Head head) {
        int count = in.length();
        if (count < 0 || count > KafkaReader.MAX_ENTRIES - head.entryCount) {
            throw new MalformedRequest(
                    "it has more than " + KafkaReader.MAX_ENTRIES + " entries: name fewer at a time");
        }
        head.entryCount += count;
        return count;
    }

    @Override
    public void read(ByteBuf bytes, int leftBytes) {
        int from = bytes.readerIndex();
        if (skipBytes == 0) {
            take(bytes, leftBytes);
        }
        int skipped = Math.min(skipBytes, bytes.readableBytes());
        bytes.skipBytes(skipped);
        skipBytes -= skipped;
        int pieceBytes = bytes.readerIndex() - from;
        call.unreadBytes = leftBytes - pieceBytes;
        owner.arrived(pieceBytes);
        if (pieceBytes == leftBytes) {
            if (last.batchBytes >= 0 && next(bytes.slice(0, 0), 0).batchBytes >= 0) {
                throw new MalformedRequest("a batch is missing");
            }
            owner.ended(call);
        }
    }

    private void take(ByteBuf bytes, int leftBytes) {
        int from = bytes.readerIndex();
        Head head = next(bytes, leftBytes);
        if (last.topicsLeft < 0) {
            call.begin(head.transactionalId, head.acks, head.timeoutMs);
            owner.begin(call);
        }
        last = head;
        if (head.batchBytes < 0) {
            skipBytes = leftBytes - (bytes.readerIndex() - from);
            return;
        }
        ByteBuffer records = bytes.readSlice(keptBytes(head)).nioBuffer().slice();
        skipBytes = head.batchBytes - records.remaining();
        ProduceLane.Key key = new ProduceLane.Key(head.topic, head.topicId, head.partition);
        owner.take(new PendingBatch(call, key, records, head.batchBytes));
    }

    @Override
    public void cutOff() {
        call.cutOff();
        owner.ended(call);
    }

    @Override
    public void failed(RuntimeException cause) {
        call.fail(cause);
        owner.ended(call);
    }
}
