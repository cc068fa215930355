package io.sluice.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import org.jspecify.annotations.Nullable;

/** Connects an address of the event bus with a queue, in one direction, until it is closed. Safe for any thread. */
public final class DurableAddress {
    /** The header of the event bus that has the key of a message. */
    public static final String KEY = "sluice-key";

    /** The header of the event bus that says how often a message was delivered, from 1 on. */
    public static final String DELIVERY_COUNT = "sluice-delivery-count";

    private final CallerContext owner;
    private final OpenStreams.Closer closer;
    private volatile @Nullable Handler<Throwable> exceptionHandler;

    DurableAddress(CallerContext owner, OpenStreams.Closer closer) {
        this.owner = owner;
        this.closer = closer;
    }

    /**
     * Told of failures that no sender hears of: a message without a reply address was not stored, a handler failed a
     * message or did not reply, or the queue is gone. Runs on the context that opened the address. Without this
     * handler, the context's exception handler is told. This handler also hears, with {@code ALREADY_EXISTS}, that the
     * address waits for an exclusive consumer to end.
     */
    public DurableAddress exceptionHandler(@Nullable Handler<Throwable> handler) {
        exceptionHandler = handler;
        return this;
    }

    /** Takes no further message, and finishes those under way as a publisher or consumer does. */
    public Future<Void> close() {
        return CallerContext.of(owner.context().owner()).call(closer.close());
    }

    OpenStreams.Closer closer() {
        return closer;
    }

    /** For what is no failure of the application: only its own handler is told. */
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
