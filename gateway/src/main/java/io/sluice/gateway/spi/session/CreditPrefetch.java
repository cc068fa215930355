package io.sluice.gateway.spi.session;

/**
 * Lets a consumer's prefetch follow the credit that its client grants, with one change under way at a time.
 *
 * <p>Credit counts messages that are yet to come, while prefetch counts unsettled ones. Each change is a log entry, so
 * the prefetch only rises, in large steps. It is <em>withdrawn</em> when messages wait for credit: set to 0, after
 * which they are released. A drain is complete when an unchanged prefetch has passed the log and no message came
 * meanwhile.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class CreditPrefetch {
    private static final int HOLD_MS = 200;
    private static final int EXACT_UP_TO = 16;
    public static final int FIRST_BYTES = 256 * 1024;
    private static final int MAX_BYTES = 1 << 30;

    /** From so many bytes on, acks may share a write of the log with publishes. A connection has room for a few. */
    private static final int AMPLE_BYTES = 1 << 20;

    private static final int AMPLE_CONSUMERS = 2;

    /** Time for the leader to search the backlog for a selector, before a drain finds nothing. */
    private static final int SCREENING_MS = 100;

    private final Receiver consumer;
    private final AdapterSession session;
    private final AdapterConsumer source;
    private final boolean selects;
    private final Runnable adjust = this::adjust;
    private int count;
    private int bytes;
    private int cancelCount;

    /** Rises with each flow and each delivery. */
    private long eventCount;

    private long emptyAtEvent = -1;
    private boolean pulls;
    private boolean busy;
    private boolean withdrawing;
    private boolean scheduled;
    private boolean watching;
    private boolean ended;

    /** The protocol's side of a consumer. It holds the messages that the shard gave out beyond the credit. */
    public interface Receiver {
        /** Returns how many more messages the client takes. */
        long credit();

        /** Returns how many messages the client was sent, and has not settled. */
        int unsettledCount();

        long unsettledBytes();

        /** Returns a number that changes with each message that the client is sent. */
        long sentCount();

        /** Returns the prefetch to ask for when so many messages are needed. A higher one needs fewer changes. */
        default long withHeadroom(long neededCount) {
            return 2 * neededCount;
        }

        boolean hasBuffered();

        /** The prefetch is being set to 0. That waits for the deliveries that are on their way. */
        default void withdrawing() {}

        /** The prefetch is 0, and no delivery is on its way. The held messages must go back to their queue. */
        void releaseBuffered();

        /** Returns whether the client waits to hear that no message is ready. */
        default boolean drains() {
            return false;
        }

        /** The credit is used up, or no message is ready. */
        default void drained() {}

        void prefetchFailed(Throwable cause);
    }

    /** @param selects whether the consumer has a selector */
    public CreditPrefetch(AdapterSession session, Receiver consumer, AdapterConsumer source, boolean selects) {
        this.consumer = consumer;
        this.session = session;
        this.source = source;
        this.selects = selects;
        this.bytes = session.consumerCount() <= AMPLE_CONSUMERS ? AMPLE_BYTES : FIRST_BYTES;
    }

    /** The client has set the credit. One that asks for single messages must not keep the next one from others. */
    public void granted() {
        pulls = consumer.credit() <= 1 && count <= EXACT_UP_TO;
        changed();
    }

    /** A delivery has come, or the credit has changed. */
    public void changed() {
        eventCount++;
        review();
    }

    /** Adjusts after the settlements of this turn have left. */
    public void review() {
        if (!scheduled) {
            scheduled = true;
            session.atEndOfTurn(() -> session.atEndOfTurn(adjust));
        }
    }

    public boolean isWithdrawing() {
        return withdrawing;
    }

    /** Does nothing if the prefetch is 0. */
    public void withdraw() {
        if (count > 0) {
            cancelCount++;
            withdrawing = true;
            count = 0;
            send(() -> {
                withdrawing = false;
                consumer.releaseBuffered();
            });
            consumer.withdrawing();
        }
    }

    private void adjust() {
        scheduled = false;
        if (ended) {
            return;
        }
        if (consumer.credit() == 0 || emptyAtEvent == eventCount && !consumer.hasBuffered() && !withdrawing) {
            consumer.drained();
        }
        if (consumer.credit() == 0 && pulls) {
            withdraw();
        }
        if (busy) {
            return;
        }
        if (consumer.credit() == 0) {
            watch();
        } else if (raise()) {
            send(() -> {});
        } else if (consumer.drains() && !consumer.hasBuffered() && emptyAtEvent != eventCount) {
            probe();
        }
    }

    private boolean raise() {
        long needed = Math.min(Integer.MAX_VALUE / 2, consumer.unsettledCount() + consumer.credit());
        boolean moreMessages = needed > count;
        boolean moreBytes = bytes < Math.min(MAX_BYTES, 2 * consumer.unsettledBytes());
        if (moreMessages) {
            count = (int) (needed <= EXACT_UP_TO ? needed : consumer.withHeadroom(needed));
        }
        if (moreBytes) {
            bytes = (int) Math.min(MAX_BYTES, 4 * consumer.unsettledBytes());
        }
        return moreMessages || moreBytes;
    }

    private void probe() {
        long asOf = eventCount;
        int cancelled = cancelCount;
        busy = true;
        session.after(selects ? SCREENING_MS : 0, () -> {
            if (cancelled == cancelCount) {
                send(() -> emptyAtEvent = asOf);
            }
        });
    }

    private void watch() {
        if (consumer.hasBuffered() && !watching) {
            watching = true;
            long sentCount = consumer.sentCount();
            session.after(HOLD_MS, () -> {
                watching = false;
                if (consumer.sentCount() == sentCount && consumer.credit() == 0) {
                    withdraw();
                }
                review();
            });
        }
    }

    private void send(Runnable inForce) {
        if (ended) {
            return;
        }
        busy = true;
        int cancelled = cancelCount;
        source.setPrefetch(count, bytes, count > EXACT_UP_TO).onComplete(response -> {
            if (cancelled != cancelCount) {
                return;
            }
            busy = false;
            if (response.failed()) {
                consumer.prefetchFailed(response.cause());
            } else {
                inForce.run();
                review();
            }
        });
    }

    public void end() {
        ended = true;
        cancelCount++;
    }
}
