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
 * Numbers the producers and consumers of one event loop and brings them what the shards say. A number is never used
 * again in this boot.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class Senders {
    private static final Logger LOG = LoggerFactory.getLogger(Senders.class);

    private final Long2ObjectOpenHashMap<Consumer<ShardEvent>> byNumber = new Long2ObjectOpenHashMap<>();
    private final Long2ObjectOpenHashMap<Predicate<ShardEvent.Delivered>> askers = new Long2ObjectOpenHashMap<>();
    private final LongSupplier secretNumbers;
    private long last;

    /** @param secretNumbers random ones, positive and large, so that none comes twice in a boot */
    Senders(LongSupplier secretNumbers) {
        this.secretNumbers = secretNumbers;
    }

    public long add(Consumer<ShardEvent> sender) {
        byNumber.put(++last, sender);
        return last;
    }

    /** Under a number that cannot be guessed. */
    public long addSecretly(Consumer<ShardEvent> sender) {
        return addSecretly(sender, 0);
    }

    /** @param wanted taken if it is not 0, and free */
    public long addSecretly(Consumer<ShardEvent> sender, long wanted) {
        long number = wanted == 0 ? secretNumbers.getAsLong() : wanted;
        while (byNumber.containsKey(number)) {
            number = secretNumbers.getAsLong();
        }
        byNumber.put(number, sender);
        return number;
    }

    /** The same for a connection that takes replies. @param asker returns false if it has no room for one */
    public long addAsker(Predicate<ShardEvent.Delivered> asker) {
        long number = addSecretly(event -> {});
        askers.put(number, asker);
        return number;
    }

    /** Returns false if the asking connection is here, and has not taken the reply. */
    boolean offerReply(ShardEvent.Delivered reply) {
        Predicate<ShardEvent.Delivered> asker = askers.get(reply.sender());
        try {
            return asker == null || asker.test(reply);
        } catch (RuntimeException e) {
            LOG.error("a reply could not be delivered", e);
            return false;
        }
    }

    /** Someone else takes what the number is told from now on. */
    void replace(long number, Consumer<ShardEvent> sender) {
        byNumber.put(number, sender);
    }

    public void remove(long sender) {
        byNumber.remove(sender);
        askers.remove(sender);
    }

    public int size() {
        return byNumber.size();
    }

    /** Events for a sender that is gone are dropped. */
    void dispatch(List<ShardEvent> events) {
        for (ShardEvent event : events) {
            Consumer<ShardEvent> sender = byNumber.get(event.sender());
            if (sender != null) {
                dispatchOne(sender, event);
            }
        }
    }

    /** A bug in the service of one connection must not reach the others. */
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
