package io.sluice.gatewaykafka.groups.members;

import io.sluice.protocol.TextHeap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * What a member says of itself when it joins. Immutable, and nobody moves the positions of its buffers.
 *
 * @param protocols the opaque metadata for each protocol that it supports, the preferred one first
 */
public record MemberProfile(
        String clientId,
        String clientHost,
        int sessionTimeoutMs,
        int rebalanceTimeoutMs,
        Map<String, ByteBuffer> protocols) {
    private static final int PROTOCOL_HEAP_BYTES = 160;

    boolean hasProtocolsOf(MemberProfile other) {
        return List.copyOf(protocols.entrySet()).equals(List.copyOf(other.protocols.entrySet()));
    }

    long heapBytes() {
        long bytes = TextHeap.bytes(clientId);
        for (Map.Entry<String, ByteBuffer> each : protocols.entrySet()) {
            bytes += PROTOCOL_HEAP_BYTES
                    + TextHeap.bytes(each.getKey())
                    + each.getValue().remaining();
        }
        return bytes;
    }
}
