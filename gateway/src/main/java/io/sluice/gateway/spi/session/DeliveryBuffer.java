package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.Peer;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Buffers, in order, the deliveries that the protocol's flow control does not yet allow to be sent to the client. They
 * count towards the tenant's memory as unsent output. Deliveries arrive in <em>runs</em>, which are messages with
 * consecutive tags in one buffer, and can be taken out one message at a time.
 *
 * @param <T> the adapter's object for a consumer
 */
public final class DeliveryBuffer<T> {
    private static final int RUN_BYTES = 160;

    private final Peer peer;
    /** The next message of each run. */
    private final ArrayDeque<Delivery<T>> runs = new ArrayDeque<>(1);
    /** How many runs at the head of the buffer have been copied, and counted towards the tenant's memory. */
    private int copiedCount;

    /**
     * One buffered message.
     *
     * @param to the consumer that receives it
     * @param at its position in the run's buffer
     */
    public record Delivery<T>(T to, Run run, int at, long tag) {
        public ByteBuffer messages() {
            return run.messages();
        }

        public int sizeBytes() {
            return MessageFormat.sizeBytes(run.messages(), at);
        }

        /** Returns the last tag of this message's run. */
        public long lastTag() {
            return run.firstTag() + run.count() - 1;
        }
    }

    public DeliveryBuffer(Peer peer) {
        this.peer = peer;
    }

    /**
     * Adds a run, and calls {@code pump}, which takes the messages that can be sent now. The rest is copied, because a
     * run may be a slice of a large Raft log entry, and would keep all of it in memory.
     */
    public void add(T to, Run run, Runnable pump) {
        runs.add(new Delivery<>(to, run, run.messages().position(), run.firstTag()));
        pump.run();
        copyRest();
    }

    private void copyRest() {
        if (copiedCount == runs.size()) {
            return;
        }
        Delivery<T> last = runs.removeLast();
        copyRest();
        Run run = last.run;
        int bytes = run.messages().limit() - last.at;
        ByteBuffer rest = ByteBuffer.allocate(bytes).put(0, run.messages(), last.at, bytes);
        Run copy = run.as(run.handle(), run.firstTag(), run.settledCount(), rest);
        runs.add(new Delivery<>(last.to, copy, 0, last.tag));
        copiedCount++;
        peer.chargeUnsent(RUN_BYTES + bytes);
    }

    public boolean isEmpty() {
        return runs.isEmpty();
    }

    /** Returns the next message without removing it. The buffer must not be empty. */
    public Delivery<T> first() {
        return runs.element();
    }

    /** Removes the next message. */
    public Delivery<T> take() {
        if (first().tag == first().lastTag()) {
            return takeRun();
        }
        Delivery<T> next = runs.remove();
        runs.addFirst(new Delivery<>(next.to, next.run, next.at + next.sizeBytes(), next.tag + 1));
        return next;
    }

    /** Removes the next message, and the rest of its run. */
    public Delivery<T> takeRun() {
        Delivery<T> next = runs.remove();
        if (copiedCount > 0) {
            copiedCount--;
            peer.chargeUnsent(-RUN_BYTES - next.messages().limit());
        }
        return next;
    }

    /** Drops all messages. Returns the tag of the last one, or 0 if the buffer was empty. */
    public long clear() {
        long lastTag = 0;
        while (!runs.isEmpty()) {
            lastTag = takeRun().lastTag();
        }
        return lastTag;
    }
}
