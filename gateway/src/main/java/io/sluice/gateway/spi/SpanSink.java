package io.sluice.gateway.spi;

import io.sluice.tenantmanager.spi.TraceStep;

/** Receives the finished spans of traced messages. It never blocks, and is safe for any thread. */
@FunctionalInterface
public interface SpanSink {
    void add(MessageSpan span);

    /**
     * One step of a traced message. Times are in µs since 1970.
     *
     * @param traceId in hex, as in the message's {@code traceparent}
     * @param parentId in hex, as in the message's {@code traceparent}
     * @param operation {@code publish}, {@code wait}, {@code deliver}, {@code settle} or {@code remove}
     */
    record MessageSpan(
            String traceId,
            String parentId,
            String operation,
            long startUs,
            long endUs,
            String tenant,
            TraceStep step) {}
}
