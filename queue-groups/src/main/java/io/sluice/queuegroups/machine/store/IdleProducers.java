package io.sluice.queuegroups.machine.store;

import java.util.stream.LongStream;

/**
 * One kind of producer state in one queue group that can be evicted, such as its idle producers or its producer stamps.
 * The groups of a tenant share one memory limit for each of those two. So a group that needs capacity uses this
 * interface, which it finds in the {@link TenantLedger}, to evict from another group. The shard's leader uses it to
 * choose what to evict when a node's heap is short.
 */
public interface IdleProducers {
    /** Returns the machine times of the last uses, in the order of eviction. The stream is lazy. */
    LongStream useTimesMs();

    /** Returns an estimate of the heap that evicting one item frees. */
    int bytesEach();

    int idleCount();

    /**
     * Returns when the longest-idle producer was last used, or {@link Run#NEVER} if there is none or the group is
     * stopped.
     */
    long oldestUseMs();

    /** Evicts the longest-idle producer. Returns false if there is none. */
    boolean evictLongestIdle();

    /**
     * Returns the group with the longest-idle producer. Returns {@code own} if no group has one that is idle for
     * longer.
     */
    static IdleProducers withLongestIdle(IdleProducers own, Iterable<IdleProducers> all) {
        IdleProducers longest = own;
        for (IdleProducers next : all) {
            if (next.oldestUseMs() < longest.oldestUseMs()) {
                longest = next;
            }
        }
        return longest;
    }
}
