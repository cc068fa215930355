package io.sluice.gatewaykafka.fetch;

import io.netty.buffer.ByteBuf;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;

/**
 * One partition of a Fetch, from the request to the answer. Offsets are Kafka's. <em>Confined to:</em> one event loop.
 */
final class FetchedPartition {
    private static final int WITH_START_OFFSETS = 5;
    private static final int WITH_LEADER_EPOCHS = 9;
    private static final int WITH_RACKS = 11;

    final int index;
    final long offset;
    final int maxBytes;
    KafkaError error = KafkaError.NONE;
    long startOffset = -1;
    long endOffset = -1;
    /** Where the client goes on. */
    long nextOffset;
    /** In the buffer of {@link FetchedRecords}. */
    int recordsAt;

    int recordsBytes;

    FetchedPartition(KafkaReader in, int version) {
        index = in.int32();
        if (version >= WITH_LEADER_EPOCHS) {
            in.int32(); // The leader's epoch: any node serves any partition.
        }
        offset = in.int64();
        if (version >= WITH_START_OFFSETS) {
            in.int64(); // A follower's first offset.
        }
        maxBytes = in.int32();
        nextOffset = offset;
    }

    /** No transaction is ever open or aborted, so both isolation levels get the same. */
    void write(KafkaWriter out, int version, ByteBuf records) {
        out.int32(index).error(error).int64(endOffset).int64(endOffset);
        if (version >= WITH_START_OFFSETS) {
            out.int64(startOffset);
        }
        out.count(0);
        if (version >= WITH_RACKS) {
            out.int32(-1); // No preferred replica.
        }
        out.int32(recordsBytes).buffer().writeBytes(records, recordsAt, recordsBytes);
    }
}
