package io.sluice.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import org.jspecify.annotations.Nullable;

/**
 * Forwards messages from an event bus address to a queue, or from a queue to an address, until it is closed. Safe for
 * any thread.
 */
public final class DurableAddress {
    /** The event bus header that contains the message key. */
    public static final String KEY = "sluice-key";

    /** The event bus header that contains the delivery count of a message, starting at 1. */
    public static final String DELIVERY_COUNT = "sluice-delivery-count";

    private final CallerContext owner;
    private final OpenStreams.Closer closer;
    private volatile @Nullable Handler<Throwable> exceptionHandler;

    DurableAddress(CallerContext owner, OpenStreams.Closer closer) {
        this.owner = owner;
        this.closer = closer;
    }

    /**
     * Sets the handler for failures that no sender receives: a message without a reply address was not stored, the
     * address's handler failed a message or did not reply, or the queue was deleted. The handler runs on the context
     * that opened the address. Without it, these failures go to the context's exception handler.
     *
     * <p>This handler also receives {@code ALREADY_EXISTS} when the address waits for an exclusive consumer to end.
     */
    public DurableAddress exceptionHandler(@Nullable Handler<Throwable> handler) {
        exceptionHandler = handler;
        return this;
    }

    /** Stops accepting messages, and finishes those in flight, as closing a publisher or consumer does. */
    public Future<Void> close() {
        return CallerContext.of(owner.context().owner()).call(closer.close());
    }

    OpenStreams.Closer closer() {
        return closer;
    }

    /** Passes a notice that is not a failure to the address's exception handler, but never to the context's. */
    void inform(Throwable notice) {
        if (exceptionHandler != null) {
            report(notice);
        }
    }

    void report(Throwable failure) {
        Handler<Throwable> handler = exceptionHandler;
        if (handler == null) {
            owner.report(failure);
        } else {
            owner.run(() -> handler.handle(failure));
        }
    }
}
