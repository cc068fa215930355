package io.sluice.gatewaykafka.records;

import java.nio.ByteBuffer;

/**
 * A producer's batch as messages.
 *
 * @param messages one for each record, in an array of their own
 * @param largestBytes size of the largest message
 * @param producerId negative unless the producer is idempotent
 * @param firstKeylessIndex of the first record whose key is null, or −1
 */
public record ProducedBatch(
        ByteBuffer messages,
        int count,
        int largestBytes,
        long producerId,
        short producerEpoch,
        int firstSequence,
        int firstKeylessIndex,
        long minTimestampMs,
        long maxTimestampMs) {}
