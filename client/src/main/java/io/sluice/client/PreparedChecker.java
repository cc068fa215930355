package io.sluice.client;

import io.sluice.protocol.Decision;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Names;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Commits or rolls back the prepared messages that their producer has left undecided, for example because it crashed. A
 * {@linkplain Publisher#prepare prepared} message enters its queue only when it is committed, which the producer does
 * after its own database transaction. Each such message names an <em>owner</em>. The checker polls for the overdue
 * messages of one owner in one queue group, and calls a callback for each, one at a time.
 *
 * <p>It receives only messages that were prepared with the same API key. It continues after lost connections, refusals
 * and failures of the callback, which it reports to the {@link ClientListener}. Safe for any thread.
 */
public final class PreparedChecker implements AutoCloseable {
    private static final long POLL_MS = 2_000;

    /**
     * The number of messages that one poll requests. It is small, because other checkers receive the messages that this
     * checker has not decided within the check interval.
     */
    private static final int BATCH_COUNT = 10;

    /** The outcome of the local transaction that belongs to a prepared message. */
    public enum Verdict {
        /** The transaction has committed, so the message must be delivered. */
        COMMIT,
        /** The transaction has not committed, and can no longer commit. */
        ROLL_BACK,
        /** The outcome is not known yet. A checker is asked again later. */
        UNKNOWN
    }

    /** Looks up the outcome of a local transaction. It may block. An exception counts as {@link Verdict#UNKNOWN}. */
    @FunctionalInterface
    public interface Callback {
        Verdict check(DeferredMessage message) throws Exception;
    }

    private final ClientSession session;
    private final DeferralChannel channel;
    private final String group;
    private final String owner;
    private final Function<DeferredMessage, CompletableFuture<Verdict>> callback;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The latest request for overdue messages. <em>Confined to:</em> the event loop. */
    private CompletableFuture<List<DeferredMessage>> polling = new CompletableFuture<>();

    /** @param callback is called on the client's event loop, and must not block */
    PreparedChecker(
            ClientSession session,
            DeferralChannel channel,
            String group,
            String owner,
            Function<DeferredMessage, CompletableFuture<Verdict>> callback) {
        String problem = Names.problem("group", group);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        DeferralChannel.requireName("owner", owner);
        this.session = session;
        this.channel = channel;
        this.group = group;
        this.owner = owner;
        this.callback = callback;
    }

    /** Returns a function that runs the callback on one of the client's threads. */
    static Function<DeferredMessage, CompletableFuture<Verdict>> onThread(Callbacks threads, Callback callback) {
        Objects.requireNonNull(callback, "callback");
        SerialExecutor executor = threads.serial(false);
        return message -> {
            CompletableFuture<Verdict> verdict = new CompletableFuture<>();
            executor.execute(() -> {
                try {
                    verdict.complete(callback.check(message));
                } catch (Exception | Error e) {
                    verdict.completeExceptionally(e);
                }
            });
            return verdict;
        };
    }

    /**
     * Starts polling. The future completes after the first response. If that response is a refusal, the future fails
     * and the checker is closed.
     */
    CompletableFuture<Void> start() {
        session.onLoop(this::poll);
        return started;
    }

    private void poll() {
        if (closed.isDone()) {
            return;
        }
        polling = channel.check(group, owner, BATCH_COUNT);
        var unused = polling.whenComplete((overdue, failure) -> {
            if (failure == null) {
                started.complete(null);
                ask(overdue, 0);
            } else if (started.completeExceptionally(failure) || channel.hasEnded()) {
                close();
            } else if (!closed.isDone()) {
                session.callbacks().error(failure);
                session.later(POLL_MS, this::poll);
            }
        });
    }

    private void ask(List<DeferredMessage> overdue, int index) {
        if (closed.isDone()) {
            return;
        } else if (index == overdue.size()) {
            session.later(overdue.isEmpty() ? POLL_MS : 0, this::poll);
            return;
        }
        DeferredMessage message = overdue.get(index);
        var unused = CompletableFuture.completedFuture(message)
                .thenCompose(callback)
                .thenCompose(verdict -> decide(message, verdict))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        session.callbacks().error(CallerContext.cause(failure));
                    }
                    session.onLoop(() -> ask(overdue, index + 1));
                });
    }

    private CompletableFuture<Void> decide(DeferredMessage message, Verdict verdict) {
        if (Objects.requireNonNull(verdict, "the checker's callback returned null") == Verdict.UNKNOWN) {
            return CompletableFuture.completedFuture(null);
        }
        boolean commits = verdict == Verdict.COMMIT;
        return channel.decide(message.queue(), message.id(), commits ? Decision.COMMIT : Decision.ROLL_BACK)
                .thenAccept(outcome -> {
                    if (outcome == (commits ? DeferralOutcome.ROLLED_BACK : DeferralOutcome.COMMITTED)) {
                        throw new SluiceException(
                                ErrorCode.CONFLICT,
                                "the verdict on message " + message.id() + " of " + message.queue() + " is " + verdict
                                        + ", but the message is " + outcome + " already");
                    }
                });
    }

    /** Returns a future that completes when the checker is closed. */
    CompletableFuture<Void> closed() {
        return closed.copy();
    }

    OpenStreams.Closer closer() {
        return new OpenStreams.Closer(
                () -> {
                    close();
                    return closed();
                },
                closed);
    }

    /**
     * Stops polling, and starts no further callback. Never blocks. The verdict of a running callback is still sent, if
     * the client is still open.
     */
    @Override
    public void close() {
        closed.complete(null);
        started.completeExceptionally(ClientSession.closed());
        session.onLoop(() -> polling.cancel(false));
    }
}
