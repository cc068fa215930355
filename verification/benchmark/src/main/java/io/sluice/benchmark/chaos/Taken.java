package io.sluice.benchmark.chaos;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** A message in the hands of a consumer, whichever client it uses. */
interface Taken {
    /** The kind of consumer that has it. */
    Turnout.Role taker();

    ByteBuffer body();

    String key();

    int deliveryCount();

    /** Done when the server has applied the ack; fails as {@code Delivery.ackConfirmed} does. */
    CompletableFuture<Void> ack();

    /** Done when the server has applied it, where it says so. */
    CompletableFuture<Void> giveBack(int delayMs);

    /** For how long the server keeps the message for its consumer where {@link #giveBack} got lost. */
    default int keptMs() {
        return 0;
    }

    /** The least time for which its lease still lasts, if it has one. */
    default OptionalLong leaseLeftMs() {
        return OptionalLong.empty();
    }

    void discard();
}
