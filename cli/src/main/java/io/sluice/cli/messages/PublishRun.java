package io.sluice.cli.messages;

import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.FailureText;
import io.sluice.cli.terminal.NumberText;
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
 * One run of {@code sluice publish}: publishes the messages of an input, and tracks their outcomes. If the run stops
 * early, it cancels the messages that were not sent yet, so that it can report which messages are stored. Safe for any
 * thread.
 */
final class PublishRun {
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
    /** The time at which a rate limit first throttled this run, or 0. The next field has the outcomes until then. */
    private long throttledNs;

    private long answeredWhenThrottled;
    private @Nullable String problem;

    /** The input, which is read one message at a time. */
    interface Source {
        /**
         * Returns the next message, or null at the end of the input.
         * @throws CliException if the next message is invalid
         */
        @Nullable
        Message next() throws IOException;

        /** Returns the number of the message that was read last, counted from 1. */
        long number();
    }

    PublishRun(SluiceClient client, Publisher publisher, String queue, long skipped, ScheduleOptions schedule) {
        this.schedule = schedule;
        this.client = client;
        this.publisher = publisher;
        this.queue = queue;
        this.stored = new StoredMessages(skipped);
    }

    /**
     * Starts a daemon thread that reads and publishes the input. No caller waits for that thread, because a read may
     * block forever.
     */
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
            stop("message " + NumberText.count(source.number()) + ": " + e.getMessage());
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
            var unused = schedule.send(publisher, queue, message, deferral)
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
            // After a stop, every unsent message is rejected here. Describing each of them would take too long.
            if (problem != null) {
                return;
            }
        }
        stop("message " + NumberText.count(number) + " was refused: " + FailureText.describe(rejection));
    }

    /** Stops the run, and cancels the messages that were not sent yet. Only the first reason is kept. */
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

    /**
     * Waits for a limited time, and returns whether the run is over: every message has its outcome, or the run was
     * stopped.
     */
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
            stop("no response from the server for " + NumberText.duration(STALLED_MS));
        }
    }

    synchronized long storedCount() {
        return stored.count();
    }

    /** Returns the progress line, which names the rate limit that throttles the run, if there is one. */
    synchronized String progress(@Nullable Throttle throttle) {
        long left = taken - answered;
        boolean all = inputEnded.getCount() == 0;
        String rest = all ? ", " + NumberText.count(left) + " left" : "";
        if (throttle == null) {
            return "published " + NumberText.count(stored.count()) + rest;
        }
        long nowNs = System.nanoTime();
        if (throttledNs == 0) {
            throttledNs = nowNs;
            answeredWhenThrottled = answered;
        }
        String value = throttle.perSecond() > 0 ? " = " + NumberText.count(throttle.perSecond()) : "";
        String throttled = "throttled by " + throttle.limit() + value;
        long perSecond = speed(nowNs, throttle);
        return all && perSecond > 0
                ? throttled + rest + ", about " + NumberText.duration(Math.max(1_000, 1_000 * left / perSecond))
                : throttled + ", published " + NumberText.count(stored.count()) + rest;
    }

    /**
     * Returns the messages per second. The rate is measured, because other clients may share the limit. For the first 3
     * s, it is taken from the limit.
     */
    private long speed(long nowNs, Throttle throttle) {
        long throttledMs = (nowNs - throttledNs) / 1_000_000;
        if (throttledMs > 3_000) {
            return 1_000 * (answered - answeredWhenThrottled) / throttledMs;
        }
        return throttle.limit().contains("messages") ? throttle.perSecond() : 0;
    }

    /** Returns why the run stopped, which messages are stored, and how to continue. */
    synchronized String describeStop() {
        long open = taken - answered + unknown;
        return problem + "; " + stored.describe()
                + (open == 0 ? "" : "; of " + NumberText.count(open) + " more it is not known whether they are stored");
    }
}
