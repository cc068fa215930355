package io.sluice.client;

/**
 * The options of {@link ManagedQueue#redrive}: where it sends dead letters, how many, and how fast.
 *
 * @param to the name of a queue of the same group; empty for the queue that each message came from
 * @param count the maximum number of messages to move, oldest first
 * @param perSecond the number of messages to move per second; 0 for no limit
 */
public record RedriveOptions(String to, long count, int perSecond) {
    /** Moves all messages that are in the queue now, each to the queue that it came from, as fast as possible. */
    public static final RedriveOptions DEFAULT = new RedriveOptions("", Long.MAX_VALUE, 0);

    public RedriveOptions withTo(String queue) {
        return new RedriveOptions(queue, count, perSecond);
    }

    public RedriveOptions withCount(long maxCount) {
        return new RedriveOptions(to, maxCount, perSecond);
    }

    public RedriveOptions withPerSecond(int messages) {
        return new RedriveOptions(to, count, messages);
    }
}
