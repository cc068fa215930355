package io.sluice.gateway.spi;

import io.sluice.protocol.QueueAddress;
import org.jspecify.annotations.Nullable;

/**
 * Publishes for one client whose protocol knows no publish credit.
 *
 * <p>It opens a producer for each queue group when the client first publishes there, keeps to its credit, and holds
 * what may not go yet, in order. Beyond its {@link Bounds} a publish is rejected with a time to try again.
 * <em>Confined to:</em> the connection's event loop.
 */
public interface BufferedPublishers {
    /**
     * What may wait for credit.
     *
     * @param bytes of messages; one may always wait, whatever its size
     * @param ms for how long once the producer is open, 0 for any time; not for clients that name their producers,
     *     since it leaves gaps
     */
    public record Bounds(int bytes, int ms) {
        public static Bounds ofBytes(int bytes) {
            return new Bounds(bytes, 0);
        }
    }

    /** The way back to the client. Those about producers concern protocols whose clients name them. */
    public interface Callbacks {
        void confirmed(BufferedPublish publish);

        void rejected(BufferedPublish publish, Refusal refusal);

        /** @param id of the request to open it, or null @param lastSequence highest one that has an outcome */
        default void opened(ProducerName producer, @Nullable Object id, long lastSequence) {}

        /** Mandatory messages of a transaction have reached no queue; its confirm follows. */
        default void unrouted(BufferedPublish publish, int firstIndex, int count) {}

        /** A {@link BatchSender} became full, or has room again. It must not publish during this call. */
        default void full(boolean full) {}

        /** A request to open a producer was refused. */
        default void refused(@Nullable Object id, Refusal refusal) {}

        /** The node closed the producer. */
        default void closed(ProducerName producer, Refusal why) {}
    }

    /**
     * @param name that the client gave it, or empty
     * @param chosen whether the gateway chose this partition for publishes to a plain name
     */
    record ProducerName(String group, String name, boolean chosen) {
        public ProducerName(String group, String name) {
            this(group, name, false);
        }

        public boolean isNamed() {
            return !name.isEmpty();
        }
    }

    /** @param producerName empty for none */
    default void publish(QueueAddress queue, String producerName, BufferedPublish publish) {
        publish(new ProducerName(queue.group(), producerName), publish);
    }

    /** The same by its producer, for a transaction, which has no queue of its own. */
    void publish(ProducerName producer, BufferedPublish publish);

    /**
     * Opens a producer, again if need be: then the client learns where its sequences stand. Returns what is wrong, or
     * null.
     */
    @Nullable
    String open(ProducerName producer, @Nullable Object id);

    /** Returns what is wrong, or null. */
    @Nullable
    String close(ProducerName producer, boolean forget);

    /** Publishes in batches over these producers, without the {@link Bounds}. @param peer is charged for what waits */
    BatchSender sender(Peer peer, Callbacks responses);
}
