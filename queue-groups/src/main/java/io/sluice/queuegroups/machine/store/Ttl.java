package io.sluice.queuegroups.machine.store;

/**
 * The time to live of a queue. It is applied when a message is looked at, so a change holds for all messages at once.
 *
 * <p>Format version 1 gave each message a fixed expiry, and did not note whether that was its own. Such an expiry holds
 * until the queue's TTL changes. From then on it counts as the queue's if it is what the former TTL gives.
 *
 * @param ms 0 for no limit
 * @param formerMs the TTL before its first change under version 2 or later; {@link #UNCHANGED} until then
 */
public record Ttl(long ms, long formerMs, ExpiryPause pause) {

    public static final long UNCHANGED = -1;

    public Ttl(long ms, long formerMs) {
        this(ms, formerMs, ExpiryPause.NONE);
    }

    public Ttl with(ExpiryPause other) {
        return new Ttl(ms, formerMs, other);
    }

    /** By the original times of the messages. */
    public Ttl unpaused() {
        return with(ExpiryPause.NONE);
    }

    /** When messages with this expiry of their own end. See {@link ExpiryPause#postpone}. */
    public long ownEndMs(long expiryMs) {
        return pause.isInForce() ? Run.NEVER : pause.postpone(expiryMs);
    }

    /** A run leaves the delayed ones early if it expires first, and no pause may deliver it then. */
    public boolean expiredInDelay(Run run, long nowMs) {
        boolean postponed = ownEndMs(run.expiryMs()) > run.expiryMs();
        return postponed && run.expiryMs() <= run.readyMs() || expired(run, nowMs);
    }

    /** Machine time from which on the messages are expired; {@link Run#NEVER} for never. */
    public long expiryMs(Run run) {
        Run known = convert(run);
        return known.followsQueue() ? endMs(known.readyMs()) : ownEndMs(known.expiryMs());
    }

    public boolean expired(Run run, long nowMs) {
        return expiryMs(run) <= nowMs;
    }

    /** The end of a life that begins then. */
    public long endMs(long fromMs) {
        return ms == 0 || ms >= Run.NEVER - fromMs || pause.isInForce() ? Run.NEVER : pause.extend(fromMs, fromMs + ms);
    }

    /** Whether {@link #convert} changes the run. */
    public boolean converts(Run run) {
        return formerMs != UNCHANGED && run.isOfVersion1();
    }

    /** Decides for a run of version 1 whose expiry it has. */
    public Run convert(Run run) {
        return converts(run) ? convert(run, cameMs(run)) : run;
    }

    /** @param readyMs from when the queue's TTL counts for it */
    public Run convert(Run run, long readyMs) {
        if (!converts(run)) {
            return run;
        }
        boolean own = run.expiryMs() != Run.NEVER && run.expiryMs() - cameMs(run) != formerMs;
        return run.timed(readyMs, own ? run.expiryMs() : Run.NEVER);
    }

    private static long cameMs(Run run) {
        return run.origin() == null ? run.publishedMs() : run.origin().atMs();
    }
}
