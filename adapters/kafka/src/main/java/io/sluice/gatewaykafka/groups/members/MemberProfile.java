package io.sluice.gatewaykafka.groups.members;

import io.sluice.protocol.TextHeap;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * The properties that a member reports when it joins. Immutable, and the positions of its buffers must not be moved.
 *
 * @param protocols the opaque metadata for each protocol that it supports, the preferred one first
 */
public record MemberProfile(
        String clientId,
        String clientHost,
        int sessionTimeoutMs,
        int rebalanceTimeoutMs,
        Map<String, ByteBuffer> protocols) {
    static final int PROTOCOL_HEAP_BYTES = 160;

    private static final int MIN_SESSION_MS = 6_000;
    private static final int MAX_SESSION_MS = 1_800_000;

    public boolean hasValidSession() {
        return sessionTimeoutMs >= MIN_SESSION_MS && sessionTimeoutMs <= MAX_SESSION_MS;
    }

    /**
     * Returns the metadata of the preferred protocol, or an empty buffer. A consumer names the same topics and
     * partitions for each protocol.
     */
    public ByteBuffer metadata() {
        return protocols.values().stream()
                .findFirst()
                .orElse(ByteBuffer.allocate(0))
                .duplicate();
    }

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
