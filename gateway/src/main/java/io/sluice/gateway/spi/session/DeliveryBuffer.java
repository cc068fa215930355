package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.Peer;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Deliveries that the client's protocol does not let go yet, in their order. They count as unsent.
 *
 * @param <T> what the adapter keeps for a consumer
 */
public final class DeliveryBuffer<T> {
    private static final int RUN_BYTES = 160;

    private final Peer peer;
    /** The next message of each run. */
    private final ArrayDeque<Delivery<T>> runs = new ArrayDeque<>(1);
    /** So many of the first runs are copies, and charged. */
    private int copiedCount;

    /** One message. @param at its position in the buffer */
    public record Delivery<T>(T to, Run run, int at, long tag) {
        public ByteBuffer messages() {
            return run.messages();
        }

        public int sizeBytes() {
            return MessageFormat.sizeBytes(run.messages(), at);
        }

        /** Of its run. */
        public long lastTag() {
            return run.firstTag() + run.count() - 1;
        }
    }

    public DeliveryBuffer(Peer peer) {
        this.peer = peer;
    }

    /** @param pump takes what can go now. The rest is copied, since a run may be a view of a whole log entry. */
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

    /** The next message; there must be one. */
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

    /** Returns the last tag that it held, or 0. */
    public long clear() {
        long lastTag = 0;
        while (!runs.isEmpty()) {
            lastTag = takeRun().lastTag();
        }
        return lastTag;
    }
}
