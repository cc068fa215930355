package io.sluice.cli.messages;

import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.FailureText;
import io.sluice.cli.terminal.Figures;
import io.sluice.client.ClientListener.Throttle;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Publishes an input and keeps account of it, until all is stored or something stops it: then the messages that were
 * not sent yet are given up, so that it is known what is stored. Safe for any thread.
 */
final class Publishing {
    private static final long STALLED_MS = 60_000;

    private static final long LAST_ANSWERS_MS = 8_000;

    private final SluiceClient client;
    private final Publisher publisher;
    private final String queue;
    private final ScheduleOptions schedule;
    private final StoredMessages stored;
    private final CountDownLatch inputEnded = new CountDownLatch(1);
    private long taken;
    private long answered;
    private long unknown;
    /** The wait for the next outcome, if one has begun. */
    private @Nullable CompletableFuture<Void> nextAnswer;
    /** When and after how many answers a rate was first seen to hold this back. */
    private long heldNs;

    private long answeredWhenHeld;
    private @Nullable String problem;

    /** The input, message by message. */
    interface Source {
        /** Null at its end. @throws CliException that says what is wrong with the next message */
        @Nullable
        Message next() throws IOException;

        /** Of the message that came last, counted from 1. */
        long number();
    }

    Publishing(SluiceClient client, Publisher publisher, String queue, long skipped, ScheduleOptions schedule) {
        this.schedule = schedule;
        this.client = client;
        this.publisher = publisher;
        this.queue = queue;
        this.stored = new StoredMessages(skipped);
    }

    /** Does not wait for the reader, which may never return. */
    void start(Source source) {
        Thread reader = new Thread(() -> read(source), "sluice-input");
        reader.setDaemon(true);
        reader.start();
    }

    private void read(Source source) {
        try {
            for (Message message = source.next(); message != null; message = source.next()) {
                if (problem() != null) {
                    return;
                }
                publish(message, source.number());
            }
        } catch (CliException | IOException e) {
            stop("message " + Figures.count(source.number()) + ": " + e.getMessage());
        } finally {
            inputEnded.countDown();
        }
    }

    private void publish(Message message, long number) {
        Deferral deferral = schedule.isSet() ? schedule.forMessage(number) : null;
        synchronized (this) {
            taken++;
        }
        if (deferral == null) {
            publisher.publish(queue, message, (sequence, rejection) -> answered(number, rejection));
        } else {
            // The client fails the result only with a rejection, and wraps that.
            var unused = publisher
                    .defer(queue, message, deferral)
                    .whenComplete((id, failure) ->
                            answered(number, failure == null ? null : (PublishRejectedException) failure.getCause()));
        }
    }

    private void answered(long number, @Nullable PublishRejectedException rejection) {
        synchronized (this) {
            answered++;
            if (nextAnswer != null) {
                nextAnswer.complete(null);
                nextAnswer = null;
            }
            if (rejection == null) {
                stored.add(number);
                return;
            } else if (rejection.code() == ErrorCode.UNAVAILABLE || rejection.code() == ErrorCode.INTERNAL) {
                unknown++;
            }
            // All that were not sent yet come here when it stops: to describe each would take too long.
            if (problem != null) {
                return;
            }
        }
        stop("message " + Figures.count(number) + " was refused: " + FailureText.describe(rejection));
    }

    /** Gives up what was not sent yet. Only the first reason counts. */
    void stop(String reason) {
        synchronized (this) {
            if (problem != null) {
                return;
            }
            problem = reason;
        }
        publisher.cancelUnsent();
    }

    synchronized @Nullable String problem() {
        return problem;
    }

    /** Waits for so long at the most; answers whether all has its outcome, or will not get one. */
    boolean awaitEnd(long waitMs) throws InterruptedException {
        if (problem() != null) {
            var unused = publisher.awaitOutcomes(LAST_ANSWERS_MS);
            return true;
        }
        if (!inputEnded.await(waitMs, TimeUnit.MILLISECONDS)) {
            stopIfStalled();
            return false;
        }
        boolean done = publisher.awaitOutcomes(waitMs);
        stopIfStalled();
        return done && problem() == null;
    }

    private void stopIfStalled() {
        boolean stalled;
        synchronized (this) {
            stalled = nextAnswer != null && nextAnswer.isCompletedExceptionally();
            if (nextAnswer == null && taken > answered) {
                nextAnswer = client.orTimeoutUnlessHeld(new CompletableFuture<>(), STALLED_MS);
            }
        }
        if (stalled) {
            stop("no response from the server for " + Figures.duration(STALLED_MS));
        }
    }

    synchronized long storedCount() {
        return stored.count();
    }

    /** How far it is, and which rate holds it back. */
    synchronized String progress(@Nullable Throttle throttle) {
        long left = taken - answered;
        boolean all = inputEnded.getCount() == 0;
        String rest = all ? ", " + Figures.count(left) + " left" : "";
        if (throttle == null) {
            return "published " + Figures.count(stored.count()) + rest;
        }
        long nowNs = System.nanoTime();
        if (heldNs == 0) {
            heldNs = nowNs;
            answeredWhenHeld = answered;
        }
        String value = throttle.perSecond() > 0 ? " = " + Figures.count(throttle.perSecond()) : "";
        String held = "throttled by " + throttle.limit() + value;
        long perSecond = speed(nowNs, throttle);
        return all && perSecond > 0
                ? held + rest + ", about " + Figures.duration(Math.max(1_000, 1_000 * left / perSecond))
                : held + ", published " + Figures.count(stored.count()) + rest;
    }

    /** As measured, since others may share the rate; at first as the limit says. */
    private long speed(long nowNs, Throttle throttle) {
        long heldMs = (nowNs - heldNs) / 1_000_000;
        if (heldMs > 3_000) {
            return 1_000 * (answered - answeredWhenHeld) / heldMs;
        }
        return throttle.limit().contains("messages") ? throttle.perSecond() : 0;
    }

    /** Why it stopped and how to go on from there. */
    synchronized String describeStop() {
        long open = taken - answered + unknown;
        return problem + "; " + stored.describe()
                + (open == 0 ? "" : "; of " + Figures.count(open) + " more it is not known whether they are stored");
    }
}
