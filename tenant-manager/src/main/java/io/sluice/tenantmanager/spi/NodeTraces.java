package io.sluice.tenantmanager.spi;

import java.util.List;

/**
 * Searches this node's recent trace events, for the admin API. A trace event records one thing that happened to a
 * message, such as its publish, delivery or ack. Safe for any thread.
 */
public interface NodeTraces {
    int MAX_FOUND = 500;

    /**
     * Returns the newest {@link #MAX_FOUND} matching events in a group. An empty id or message key matches any.
     *
     * @param id the id of a message or of its trace
     */
    Found find(long tenantId, String group, String id, String key);

    /** @param complete false if this node has skipped or evicted events of the tenant, or if more events match */
    record Found(List<Sighting> events, boolean complete) {}

    /**
     * One trace event of a message.
     *
     * @param fingerprint the same in all events of one message, on all nodes
     * @param id empty if unknown, as are {@code key} and {@code traceId}
     */
    record Sighting(long timeUs, int fingerprint, String id, String key, String traceId, TraceStep step) {}
}
