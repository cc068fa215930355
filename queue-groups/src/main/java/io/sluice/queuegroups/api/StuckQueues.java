package io.sluice.queuegroups.api;

import java.util.List;

/**
 * The queues that the last search of a node's shards found stuck, for the operator's overview. Immutable.
 *
 * @param named some of each shard, with a fair share for each tenant; a queue with partitions can occur once per shard
 * @param omittedCount the number of further stuck queues
 */
public record StuckQueues(List<Item> named, long omittedCount) {
    /**
     * @param address {@code GROUP/QUEUE}, without the number of a partition
     * @param subscription the first stuck subscription, or empty if the queue itself is stuck
     * @param ageMs how long a hung consumer has been without progress, or else the age of the oldest message
     */
    public record Item(String tenant, String address, String subscription, Cause cause, long ageMs) {}

    /** Why a queue is stuck. */
    public enum Cause {
        /** Messages wait, and no client consumes or receives them. */
        UNATTENDED,
        /** A consumer does not ack its oldest message. */
        HUNG,
        /** The oldest message has waited for a minute. */
        OLD
    }
}
