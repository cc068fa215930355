package io.sluice.client;

import java.util.List;
import java.util.Map;

/**
 * A message that is stored but has not entered its queue yet. A <em>scheduled</em> message waits for its time. A
 * <em>prepared</em> message waits for a commit, by its publisher or by a {@link PreparedChecker}.
 *
 * @param queue {@code group/queue}
 * @param owner the name of the checkers that are responsible for a prepared message; empty for a scheduled message
 * @param body the decompressed body
 * @param key the message key, or an empty string
 * @param storedMs when the message was scheduled or prepared, by the server's clock
 * @param dueMs when a scheduled message enters its queue, or when the owner's checker is asked about a prepared message
 * @param checkCount how often a checker has been asked about the message
 * @param parked whether this is a prepared message about which checkers are no longer asked. It can still be committed
 *     or rolled back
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
     * One page of a list of deferred messages. A page may have fewer messages than were requested, or none, and still
     * not be the last.
     *
     * @param next the value with which to request the next page; empty after the last page
     */
    public record Page(List<DeferredMessage> messages, String next) {}
}
