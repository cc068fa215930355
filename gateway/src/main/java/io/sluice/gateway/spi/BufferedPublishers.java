package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;
import org.jspecify.annotations.Nullable;

/**
 * Publishes for one client whose protocol has no flow control for publishes. A {@link ClientProducer} may publish only
 * as much as its <em>credit</em> allows, but such a client sends regardless of that, so this class buffers the excess
 * in order.
 *
 * <p>It opens a producer for each queue group when the client first publishes there. When the buffer has reached its
 * {@link Bounds}, a publish is rejected with a time after which to retry. <em>Confined to:</em> the connection's event
 * loop.
 */
public interface BufferedPublishers {
    /**
     * The limits for publishes that wait for credit.
     *
     * @param bytes their total size; a single publish may always wait, whatever its size
     * @param ms how long a publish may wait once its producer is open, or 0 for no limit. Use 0 for clients that name
     *     their producers, because a timeout leaves gaps in the sequence numbers
     */
    public record Bounds(int bytes, int ms) {
        public static Bounds ofBytes(int bytes) {
            return new Bounds(bytes, 0);
        }
    }

    /**
     * Receives the outcomes for the client. The methods about producers matter only to protocols whose clients name
     * their producers.
     */
    public interface Callbacks {
        void confirmed(BufferedPublish publish);

        /** Confirms a message with a {@code ScheduleSection}, if it is known whether that has replaced another one. */
        default void scheduled(BufferedPublish publish, boolean replaced) {
            confirmed(publish);
        }

        void rejected(BufferedPublish publish, Refusal refusal);

        /**
         * Called when a named producer has been opened.
         *
         * @param id the id of the request to open it, or null
         * @param lastSequence the highest sequence number that has an outcome
         */
        default void opened(ProducerName producer, @Nullable Object id, long lastSequence) {}

        /** Called when mandatory messages of a transaction have reached no queue. The transaction's confirm follows. */
        default void unrouted(BufferedPublish publish, int firstIndex, int count) {}

        /** Called when a {@link BatchSender} becomes full, or stops being full. The callback must not publish. */
        default void full(boolean full) {}

        /** Called when a request to open a producer was refused. */
        default void refused(@Nullable Object id, Refusal refusal) {}

        /** Called when the node has closed a named producer. */
        default void closed(ProducerName producer, Refusal why) {}
    }

    /**
     * Identifies one of the client's producers.
     *
     * @param name the name that the client gave the producer, or empty
     * @param chosen whether {@code group} is a partition that the gateway has chosen, because the client named a
     *     partitioned queue without a partition
     */
    record ProducerName(String group, String name, boolean chosen) {
        public ProducerName(String group, String name) {
            this(group, name, false);
        }

        public boolean isNamed() {
            return !name.isEmpty();
        }
    }

    /**
     * Publishes to a queue.
     *
     * @param producerName empty for an anonymous producer
     */
    default void publish(QueueAddress queue, String producerName, BufferedPublish publish) {
        publish(new ProducerName(queue.group(), producerName), publish);
    }

    /** Publishes through the given producer. Use it for a transaction, which has no single queue. */
    void publish(ProducerName producer, BufferedPublish publish);

    /**
     * Opens a producer, or reopens it if it is open. {@link Callbacks#opened} then reports its last sequence number.
     * Returns an error text, or null.
     */
    @Nullable
    String open(ProducerName producer, @Nullable Object id);

    /**
     * Closes a producer after its buffered publishes have been sent. Returns an error text, or null.
     *
     * @param forget whether the shard deletes the producer's history of sequence numbers
     */
    @Nullable
    String close(ProducerName producer, boolean forget);

    /**
     * Creates a sender that publishes in batches through these producers. The {@link Bounds} do not apply to it.
     *
     * @param peer the client towards whose memory the buffered publishes count
     */
    BatchSender sender(Peer peer, Callbacks responses);
}
