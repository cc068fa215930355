package io.sluice.queuegroups.shard.leader;

import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.shard.append.Pending;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares one aspect of a shard's state with what its leader wants, and proposes the difference (docs/adr/0236).
 *
 * <p>A round runs on request, at the next poll after a failure, and every {@link #PERIOD_MS}. It derives its commands
 * from the current state, so it never repeats an outdated command, and logs nothing if nothing differs.
 *
 * <p><em>Invariants:</em> a round starts only when all earlier proposals have ended. <em>Confined to:</em> the shard's
 * context.
 */
final class Reconciliation<T> {
    static final long PERIOD_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(Reconciliation.class);

    private final String subject;
    private final Leader leader;
    private final LongSupplier steadyMs;
    private final Supplier<Future<T>> lookup;
    private final Function<T, List<ShardCommand>> difference;
    private long dueMs = Long.MIN_VALUE;
    private boolean requested;

    /** Lookups and proposals without an outcome. */
    private int openCount;

    /** Whether a command was proposed since the lookup began. The round could then propose it a second time. */
    private boolean overtaken;

    /** The shard's leader. */
    interface Leader {
        /** Returns whether the leader takes proposals now. This can be false for a while within a term. */
        boolean leads();

        long term();

        void propose(Pending pending);
    }

    /**
     * @param subject names the aspect in log lines
     * @param lookup reads the state on another thread, and completes on the shard's context
     * @param difference returns the missing commands; called only while the leader leads, in the lookup's term
     */
    Reconciliation(
            String subject,
            Leader leader,
            LongSupplier steadyMs,
            Supplier<Future<T>> lookup,
            Function<T, List<ShardCommand>> difference) {
        this.subject = subject;
        this.leader = leader;
        this.steadyMs = steadyMs;
        this.lookup = lookup;
        this.difference = difference;
    }

    /** Starts a round now, or after the current one. */
    void request() {
        requested = true;
        poll();
    }

    /** Makes the next poll start a round. */
    void markDue() {
        dueMs = Long.MIN_VALUE;
    }

    /** Starts a round if one is due. Call it about twice a second. */
    void poll() {
        long nowMs = steadyMs.getAsLong();
        if (openCount > 0 || !leader.leads() || (!requested && nowMs < dueMs)) {
            return;
        }
        openCount++;
        overtaken = false;
        requested = false;
        dueMs = nowMs + PERIOD_MS;
        long term = leader.term();
        Future.succeededFuture()
                .compose(started -> lookup.get())
                .map(found -> differenceIfCurrent(found, term))
                .onSuccess(commands -> commands.forEach(this::propose))
                .onFailure(failure -> LOG.error("reconciling a shard's {} failed, will try again", subject, failure))
                .onComplete(round -> ended(round.cause()));
    }

    private List<ShardCommand> differenceIfCurrent(T found, long term) {
        if (overtaken || !leader.leads() || leader.term() != term) {
            requested = true;
            return List.of();
        }
        return difference.apply(found);
    }

    /** Proposes a command, also outside a round. If the proposal fails, the next poll starts a round. */
    void propose(ShardCommand command) {
        openCount++;
        overtaken = true;
        leader.propose(new Pending(command, this::ended));
    }

    private void ended(@Nullable Throwable failure) {
        openCount--;
        if (failure != null) {
            markDue();
        }
        if (requested) {
            poll();
        }
    }
}
