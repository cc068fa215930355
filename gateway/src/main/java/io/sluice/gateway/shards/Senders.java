package io.sluice.gateway.shards;

import io.sluice.queuegroups.api.ShardEvent;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches the shards' events to the producers, consumers and requests of one event loop. Each of these
 * <em>senders</em> registers here and gets a <em>sender number</em>, which works like a correlation id: its commands
 * carry the number, and the shard's events for it carry the same number. A number is not reused until the node
 * restarts, except by a resumed consumer that had it before.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class Senders {
    private static final Logger LOG = LoggerFactory.getLogger(Senders.class);

    private final Long2ObjectOpenHashMap<Consumer<ShardEvent>> byNumber = new Long2ObjectOpenHashMap<>();
    private final Long2ObjectOpenHashMap<Predicate<ShardEvent.Delivered>> replyReceivers =
            new Long2ObjectOpenHashMap<>();
    private final LongSupplier secretNumbers;
    private long last;

    /**
     * @param secretNumbers supplies random numbers that are positive and large, so that none repeats before a restart
     */
    Senders(LongSupplier secretNumbers) {
        this.secretNumbers = secretNumbers;
    }

    /** Registers a receiver of events under the next number, and returns that number. */
    public long add(Consumer<ShardEvent> sender) {
        byNumber.put(++last, sender);
        return last;
    }

    /** Registers a receiver of events under a number that cannot be guessed, and returns that number. */
    public long addSecretly(Consumer<ShardEvent> sender) {
        return addSecretly(sender, 0);
    }

    /**
     * Like {@link #addSecretly(Consumer)}, but prefers a given number.
     *
     * @param wanted the number to use if it is not 0 and not in use
     */
    public long addSecretly(Consumer<ShardEvent> sender, long wanted) {
        long number = wanted == 0 ? secretNumbers.getAsLong() : wanted;
        while (byNumber.containsKey(number)) {
            number = secretNumbers.getAsLong();
        }
        byNumber.put(number, sender);
        return number;
    }

    /**
     * Registers a connection that receives direct replies from other clients, as with RabbitMQ's direct reply-to.
     * Returns its number, which cannot be guessed.
     *
     * @param receiver receives each reply, and returns false if it has no memory for it
     */
    public long addReplyReceiver(Predicate<ShardEvent.Delivered> receiver) {
        long number = addSecretly(event -> {});
        replyReceivers.put(number, receiver);
        return number;
    }

    /**
     * Passes a reply to its connection. Returns false only if that connection exists and has not accepted the reply.
     */
    boolean offerReply(ShardEvent.Delivered reply) {
        Predicate<ShardEvent.Delivered> receiver = replyReceivers.get(reply.sender());
        try {
            return receiver == null || receiver.test(reply);
        } catch (RuntimeException e) {
            LOG.error("a reply could not be delivered", e);
            return false;
        }
    }

    /** Replaces the receiver of the events for this number. */
    void replace(long number, Consumer<ShardEvent> sender) {
        byNumber.put(number, sender);
    }

    public void remove(long sender) {
        byNumber.remove(sender);
        replyReceivers.remove(sender);
    }

    public int size() {
        return byNumber.size();
    }

    /** Passes each event to the receiver for its sender number. Events for a removed number are dropped. */
    void dispatch(List<ShardEvent> events) {
        for (ShardEvent event : events) {
            Consumer<ShardEvent> sender = byNumber.get(event.sender());
            if (sender != null) {
                dispatchOne(sender, event);
            }
        }
    }

    /** Passes one event on, and catches exceptions, so that a bug in one connection does not affect the others. */
    private static void dispatchOne(Consumer<ShardEvent> sender, ShardEvent event) {
        try {
            sender.accept(event);
        } catch (RuntimeException e) {
            LOG.error(
                    "an event of type {} could not be processed",
                    event.getClass().getSimpleName(),
                    e);
        }
    }
}
