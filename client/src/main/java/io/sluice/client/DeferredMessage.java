package io.sluice.client;

import java.util.List;
import java.util.Map;

/**
 * A scheduled or prepared message that waits outside its queue.
 *
 * @param queue {@code group/queue}
 * @param owner of a prepared message; otherwise empty
 * @param body decompressed
 * @param key an empty string if it has none
 * @param storedMs when it was scheduled or prepared, by the server's clock
 * @param dueMs when it enters its queue if it is scheduled; when its owner is asked if it is prepared
 * @param checkCount how often its owner was asked before
 * @param parked whether it is prepared, and no owner is asked any more. It can still be committed or rolled back
 */
public record DeferredMessage(
        String queue,
        String id,
        String owner,
        byte[] body,
        String key,
        Map<String, String> headers,
        long storedMs,
        long dueMs,
        int checkCount,
        boolean parked) {

    /**
     * A part of a list. It may have fewer messages than were requested, or none, and still not be the last.
     *
     * @param next requests the next page; empty after the last page
     */
    public record Page(List<DeferredMessage> messages, String next) {}
}
