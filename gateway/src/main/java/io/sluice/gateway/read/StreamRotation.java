package io.sluice.gateway.read;

import io.sluice.gateway.flow.ReadScheduler;
import io.sluice.gateway.spi.HeapCharge;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The order in which a session's streams are served: first the one that has waited longest. It does not depend on the
 * order of the request, so no stream starves whatever the client does.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class StreamRotation {
    private static final int MAX_STREAMS = 16_384;
    private static final int STREAM_HEAP_BYTES = 100;

    /** The ticket with which each stream was last served, by queue id, the oldest first. */
    private final Map<Long, Long> servedAt = new LinkedHashMap<>();

    private final HeapCharge heap;
    private final ReadScheduler turns;
    private long ticket;

    StreamRotation(ReadScope scope, HeapCharge heap) {
        this.heap = heap;
        this.turns = scope.flow().reads;
        this.ticket = turns.ticket();
    }

    /** Returns the session's ticket among the readers of its tenant. */
    long ticket() {
        return ticket;
    }

    /** Returns the streams that have messages, in the order in which to serve them. The caller may modify the list. */
    List<PolledStream> order(List<PolledStream> streams) {
        return streams.stream()
                .filter(PolledStream::hasMessages)
                .sorted(Comparator.comparingLong(stream -> servedAt.getOrDefault(stream.from.queueId(), 0L)))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    void served(PolledStream stream) {
        if (servedAt.remove(stream.from.queueId()) == null) {
            if (servedAt.size() < MAX_STREAMS) {
                heap.add(STREAM_HEAP_BYTES);
            } else {
                servedAt.remove(servedAt.keySet().iterator().next());
            }
        }
        ticket = turns.ticket();
        servedAt.put(stream.from.queueId(), ticket);
    }
}
