package io.sluice.gateway.spi.session;

/**
 * Translates the <em>credit</em> that a client grants, such as AMQP 1.0 link credit or Pulsar permits, into the
 * <em>prefetch</em> of its consumer. Credit counts the messages that may yet be sent, while a prefetch limits the
 * unsettled ones.
 *
 * <p>Each change of the prefetch is appended to the Raft log. To keep changes rare, the prefetch is raised in large
 * steps, and is not lowered as credit is used. So the shard may deliver more messages than the client has credit for,
 * and the adapter buffers them. If they stay buffered, the prefetch is <em>withdrawn</em>: it is set to 0, and then
 * those messages are released to their queue.
 *
 * <p>A <em>drain</em> is a client's request to be notified when no message is ready. To find that out, this class sends
 * the current prefetch to the shard again. If no message arrives before the response, the drain is complete.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class CreditPrefetch {
    private static final int WITHDRAW_AFTER_MS = 200;
    private static final int EXACT_UP_TO = 16;
    public static final int FIRST_BYTES = 256 * 1024;
    private static final int MAX_BYTES = 1 << 30;

    /**
     * With a prefetch of at least this size, acks may wait to share a Raft log write with publishes. Only the first few
     * consumers of a connection start with it.
     */
    private static final int AMPLE_BYTES = 1 << 20;

    private static final int AMPLE_CONSUMERS = 2;

    /** How long a drain waits for the shard's leader to test messages against the consumer's selector. */
    private static final int SELECTOR_SCAN_MS = 100;

    private final Receiver consumer;
    private final AdapterSession session;
    private final AdapterConsumer source;
    private final boolean selects;
    private final Runnable adjust = this::adjust;
    private int count;
    private int bytes;
    private int cancelCount;

    /** Rises with each change of credit and each delivery. */
    private long eventCount;

    private long emptyAtEvent = -1;
    private boolean pulls;
    private boolean busy;
    private boolean withdrawing;
    private boolean scheduled;
    private boolean watching;
    private boolean ended;

    /** The protocol's side of a consumer. It buffers the messages that the shard has delivered beyond the credit. */
    public interface Receiver {
        /** Returns how many more messages the client accepts. */
        long credit();

        /** Returns how many messages the client was sent, and has not settled. */
        int unsettledCount();

        long unsettledBytes();

        /** Returns a number that changes with each message that the client is sent. */
        long sentCount();

        /** Returns the prefetch to request when this many messages are needed. A higher one needs fewer changes. */
        default long withHeadroom(long neededCount) {
            return 2 * neededCount;
        }

        /** Returns whether any delivered message waits for credit. */
        boolean hasBuffered();

        /** Called when the prefetch is being set to 0. That change waits for the deliveries in flight. */
        default void withdrawing() {}

        /**
         * Releases the buffered messages to their queue. Called when the prefetch is 0 and no delivery is in flight.
         */
        void releaseBuffered();

        /** Returns whether the client waits for a drain to complete. */
        default boolean drains() {
            return false;
        }

        /** Called when the credit is used up, or when no message is ready. */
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

    /**
     * Reports that the client has set its credit. If it requests single messages, the prefetch is withdrawn after each,
     * so that other consumers can get the next one.
     */
    public void granted() {
        pulls = consumer.credit() <= 1 && count <= EXACT_UP_TO;
        changed();
    }

    /** Reports that a delivery has arrived, or that the credit has changed. */
    public void changed() {
        eventCount++;
        review();
    }

    /** Schedules an adjustment of the prefetch, after the settlements of this event loop iteration have been sent. */
    public void review() {
        if (!scheduled) {
            scheduled = true;
            session.atEndOfTurn(() -> session.atEndOfTurn(adjust));
        }
    }

    public boolean isWithdrawing() {
        return withdrawing;
    }

    /** Sets the prefetch to 0, and then releases the buffered messages. Does nothing if the prefetch is already 0. */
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
        session.after(selects ? SELECTOR_SCAN_MS : 0, () -> {
            if (cancelled == cancelCount) {
                send(() -> emptyAtEvent = asOf);
            }
        });
    }

    private void watch() {
        if (consumer.hasBuffered() && !watching) {
            watching = true;
            long sentCount = consumer.sentCount();
            session.after(WITHDRAW_AFTER_MS, () -> {
                watching = false;
                if (consumer.sentCount() == sentCount && consumer.credit() == 0) {
                    withdraw();
                }
                review();
            });
        }
    }

    private void send(Runnable whenEffective) {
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
                whenEffective.run();
                review();
            }
        });
    }

    public void end() {
        ended = true;
        cancelCount++;
    }
}
