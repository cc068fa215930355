package io.sluice.queuegroups.machine.store;

/** The idle producers of one group, as another group of the tenant sees them when it needs their memory. */
public interface IdleProducers {
    /** When the one that is idle for longest was used last, {@link Run#NEVER} where none can be forgotten now. */
    long longestIdleMs();

    /** Forgets that one. @return false where there is none */
    boolean forgetLongestIdle();

    /** The group whose producer is idle for longest; {@code own} where there is none. */
    static IdleProducers longest(IdleProducers own, Iterable<IdleProducers> all) {
        IdleProducers longest = own;
        for (IdleProducers next : all) {
            if (next.longestIdleMs() < longest.longestIdleMs()) {
                longest = next;
            }
        }
        return longest;
    }
}
