package io.sluice.queuegroups.api;

/**
 * Requests messages of a queue for inspection, oldest first, without delivering them.
 *
 * @param after the {@link InspectedMessage#place} of the last message of the previous page; 0 for the first page
 * @param most the maximum number of messages
 * @param content whether to read the message keys, headers and bodies too
 * @param whole whether to return long bodies without truncating them; requires format version 3
 */
public record Peek(
        long tenantId, long groupId, long queueId, Part part, long after, int most, boolean content, boolean whole) {
    public Peek(long tenantId, long groupId, long queueId, Part part, long after, int max, boolean content) {
        this(tenantId, groupId, queueId, part, after, max, content, /* whole= */ false);
    }

    /** Selects which of a queue's messages are returned. */
    public enum Part {
        /** Messages that a consumer could receive, now or after the back-off that follows a failure. */
        READY,
        /** Messages that were published with a delay which has not ended. */
        DELAYED,
        /** Messages that are delivered, and not yet settled. */
        UNACKED,
        /** The oldest ready message of each lane, in a queue with {@code fairBy} or {@code priority}. */
        LANES,
        /** The retained messages of a topic with {@code keySyntax: mqtt}. */
        RETAINED,
        /**
         * The messages of a stream, newest first. The place of each is its offset, and a page has those before
         * {@code after}. From format version 7 on.
         */
        NEWEST
    }
}
