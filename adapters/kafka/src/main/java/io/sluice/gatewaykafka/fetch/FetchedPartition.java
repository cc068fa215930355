package io.sluice.gatewaykafka.fetch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;

/**
 * One partition of a Fetch, from the request to the response. Offsets are Kafka's. <em>Confined to:</em> one event
 * loop.
 */
final class FetchedPartition {
    final int index;
    final long offset;
    final int maxBytes;
    KafkaError error = KafkaError.NONE;
    long startOffset = -1;
    long endOffset = -1;
    long stableOffset = -1;
    /** Where the client continues. */
    long nextOffset;
    /** Whether the response only moves the client over a gap. */
    boolean skipped;
    /** A view of the buffer of {@link FetchedRecords}. */
    ByteBuf records = Unpooled.EMPTY_BUFFER;

    /** The epochs of leaders are ignored: any node serves any partition, and no confirmed record is taken back. */
    FetchedPartition(RequestFields in) {
        index = in.int32("partition");
        offset = in.int64("fetchOffset");
        maxBytes = in.int32("partitionMaxBytes");
        nextOffset = offset;
    }

    /** All but the records. Readers of committed records get no aborted ones, so they need no list of those. */
    ResponseWriter write(ResponseWriter out) {
        return out.put("partitionIndex", index)
                .put("errorCode", error)
                .put("highWatermark", endOffset)
                .put("lastStableOffset", stableOffset)
                .put("logStartOffset", startOffset);
    }
}
