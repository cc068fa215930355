package io.sluice.gateway.shards;

/** A queue by its names and its ids. */
public record QueueRef(String group, String queue, int shard, long groupId, long queueId) {
    /** A shard's words for an id that it does not know. */
    public static final String MISSING = "the queue does not exist";

    /** A shard's refusal, with the name that the shard could not know. */
    public String explain(String refusal) {
        return refusal.equals(MISSING) ? "there is no queue " + address() : refusal;
    }

    public String address() {
        return group + "/" + queue;
    }
}
