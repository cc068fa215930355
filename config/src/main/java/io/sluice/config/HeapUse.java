package io.sluice.config;

import java.util.Locale;

/** What a tenant holds heap for. Each use has an allowance, so that too much of one does not stop the others. */
public enum HeapUse {
    /** Definitions of the tenant, its groups and queues, exchanges and bindings. */
    QUEUES(25, "queue memory", "delete queues, labels or bindings"),
    /** With their filters and selectors, and the presences that own them. */
    SUBSCRIPTIONS(25, "subscription memory", "delete subscriptions or kept sessions"),
    /** References to waiting messages, keys of state queues, and ids that find repeats. */
    BACKLOG(50, "backlog memory", "consume messages, or shorten dedupeWindowMs or the retention of streams"),
    /** References to messages that are unacked, or wait for redelivery or for their key. */
    UNACKED(100, "memory for unacked messages", "ack messages, or lower the prefetch"),
    /** Bodies of messages in groups with the storage {@code memory}. */
    MEMORY_GROUPS(50, "group memory", "consume messages, or use storage 'disk'"),
    /** What shards remember of producers. */
    PRODUCERS(25, "producer memory", "close producers, or use their names again"),
    /** Connections, and what is open on them: channels, links, producers, consumers. */
    CLIENTS(100, "client memory", "close connections or consumers"),
    /** Bytes on their way from and to clients, and what a {@link HeapReservation} covers. */
    BUFFERS(100, "buffer memory", "send less at once, or read what was sent");

    private final int allowancePercent;
    private final String title;
    private final String remedy;

    HeapUse(int allowancePercent, String title, String remedy) {
        this.allowancePercent = allowancePercent;
        this.title = title;
        this.remedy = remedy;
    }

    /** As it appears in metrics and answers. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** What a client is told when its tenant may not have more of it. */
    public String refusal() {
        return title + ": this tenant holds too much of a node's heap; " + remedy
                + ", or have the operator raise SLUICE_HEAP";
    }

    /**
     * Returns a sentence to append to a refusal, which names the command that deletes stored state of this use. Empty
     * for the uses that have none. It is no part of {@link #refusal}, since that text is part of the released formats.
     */
    public String deletionAdvice() {
        return switch (this) {
            case SUBSCRIPTIONS ->
                ". Subscriptions and offsets are never evicted: delete them with 'sluice queue delete --subscription'"
                        + " or 'sluice presence delete'";
            case BACKLOG, MEMORY_GROUPS -> ". Messages are never evicted: delete them with 'sluice queue purge'";
            default -> "";
        };
    }

    /** What frees heap of this use, as an order in lower case. */
    public String remedy() {
        return remedy;
    }

    int allowancePercent() {
        return allowancePercent;
    }
}
