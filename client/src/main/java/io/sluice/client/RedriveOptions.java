package io.sluice.client;

/**
 * Where {@link ManagedQueue#redrive} sends dead letters, how many and how fast.
 *
 * @param to name of a queue of the same group; empty for the one that each message came from
 * @param count so many of the oldest at most
 * @param perSecond messages; 0 for as fast as possible
 */
public record RedriveOptions(String to, long count, int perSecond) {
    /** All that wait now, each to where it came from, as fast as possible. */
    public static final RedriveOptions DEFAULT = new RedriveOptions("", Long.MAX_VALUE, 0);

    public RedriveOptions withTo(String queue) {
        return new RedriveOptions(queue, count, perSecond);
    }

    public RedriveOptions withCount(long most) {
        return new RedriveOptions(to, most, perSecond);
    }

    public RedriveOptions withPerSecond(int messages) {
        return new RedriveOptions(to, count, messages);
    }
}
