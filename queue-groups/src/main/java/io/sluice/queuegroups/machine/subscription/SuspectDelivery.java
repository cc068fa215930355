package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers suspects, which are messages whose consumer was lost while it had them (ADR 0040, 0129). Each suspect goes
 * to an <em>idle</em> consumer: one without unacked messages, apart from those that it has
 * {@linkplain Subscriber#markSurvived survived}. That consumer gets nothing else until it settles the suspect or the
 * {@linkplain SuspectTimeouts suspect timeout} ends. So a further loss shows which message caused it. Pull receives,
 * clients with selectors and the owners of sticky keys get suspects without this class.
 *
 * <p>If no consumer is idle, one is <em>drained</em>: it gets no more messages until it has settled its present ones.
 * If that takes too long, the consumer counts as having <em>survived</em> them: they stay checked out, but no longer
 * keep it from being idle. If its prefetch is still full then, or if the queue has no suspect timeouts, another
 * consumer is drained instead, for twice the time. If no other consumer has credit, or after about 85 minutes, the
 * suspects are delivered like other messages.
 *
 * <p><em>Invariants:</em> after {@link #serve}, no suspect is deliverable while an idle consumer has credit.
 */
public final class SuspectDelivery {
    /** How long the first drained consumer has to settle its messages. */
    public static final long FIRST_DRAIN_MS = 10_000;

    private static final long MAX_DRAIN_MS = FIRST_DRAIN_MS << 8;

    private final GroupContext context;
    private final RedeliveryQueue redeliveries;
    private final CheckedOutMessages checkedOut;
    private final ReadyConsumers readyConsumers;
    private final Consumer<Subscriber> markReady;
    /** The consumer that is being drained, or null. */
    private @Nullable Subscriber drained;
    /** When the time of the drained consumer ends; {@link Run#NEVER} while none is drained. */
    private long drainEndMs = Run.NEVER;

    /** The length of the present period of draining. It doubles each time that another consumer must be tried. */
    private long drainMs = FIRST_DRAIN_MS;
    /** Whether consumers other than {@link #lastIdle} may be idle, so that all ready consumers must be searched. */
    private boolean mustSearch = true;

    /** The consumer that most recently became idle, or null. */
    private @Nullable Subscriber lastIdle;

    /**
     * Creates an instance that shares the dispatcher's ready consumers.
     *
     * @param readyConsumers the consumers that may have credit
     * @param markReady adds a consumer to them that may have credit again
     */
    SuspectDelivery(
            GroupContext context,
            RedeliveryQueue redeliveries,
            CheckedOutMessages checkedOut,
            ReadyConsumers readyConsumers,
            Consumer<Subscriber> markReady) {
        this.context = context;
        this.redeliveries = redeliveries;
        this.checkedOut = checkedOut;
        this.readyConsumers = readyConsumers;
        this.markReady = markReady;
    }

    /** Stores the consumer as {@link #lastIdle} if it is idle. Call it whenever its credit may have grown. */
    void creditChanged(Subscriber subscriber) {
        if (subscriber != lastIdle && subscriber.isIdle()) {
            mustSearch |= lastIdle != null;
            lastIdle = subscriber;
        }
    }

    void removeConsumer(Subscriber subscriber) {
        if (subscriber == drained) {
            stopDraining();
        }
        if (subscriber == lastIdle) {
            lastIdle = null;
        }
    }

    /** Delivers suspects to idle consumers. If a suspect remains, drains a consumer for it. */
    void serve() {
        for (WaitingRun suspect = redeliveries.firstSuspect(); suspect != null; suspect = redeliveries.firstSuspect()) {
            Subscriber idle = pickIdle();
            if (idle == null) {
                drainOne();
                return;
            }
            checkedOut.deliver(idle, redeliveries.takeFirst(suspect), suspect.attempts());
            if (idle == drained) {
                stopDraining();
            }
        }
        stopDraining();
    }

    /**
     * Returns the idle consumer that gets the next suspect, preferably the drained one, or null if there is none. If
     * the drained consumer's time is over and the queue has suspect timeouts, first marks its messages as survived.
     * Also resets {@link #lastIdle}.
     */
    private @Nullable Subscriber pickIdle() {
        if (drained != null
                && context.nowMs() >= drainEndMs
                && drained.isActive()
                && checkedOut.suspectTimeouts.areEnabled()) {
            drained.markSurvived();
        }
        if (drained != null && drained.isIdle()) {
            return drained;
        }
        Subscriber found = mustSearch ? firstIdle() : lastIdle;
        mustSearch &= found != null;
        lastIdle = null;
        return found == null || !found.isIdle() ? null : found;
    }

    private @Nullable Subscriber firstIdle() {
        for (Subscriber subscriber : readyConsumers) {
            if (subscriber.isIdle()) {
                return subscriber;
            }
        }
        return null;
    }

    /**
     * Starts to drain the first ready consumer with credit. If a consumer is being drained already, replaces that one
     * only if its time is over, or if it is detached, stands by or has a prefetch of 0. If the time is over and no
     * other consumer has credit, or the time cannot be doubled again, turns the suspects into ordinary messages
     * instead.
     */
    private void drainOne() {
        Subscriber before = drained;
        boolean tooLate = context.nowMs() >= drainEndMs;
        if (before != null && before.isActive() && !tooLate) {
            return;
        }
        Subscriber next = readyConsumers.skipToFirstWithCredit();
        boolean onlyOne = next == null && before != null && before.isActive();
        if (tooLate && (onlyOne || drainMs >= MAX_DRAIN_MS)) {
            unmarkSuspects();
        } else if (next != null) {
            drained = next;
            next.draining = true;
            resumeDeliveries(before);
            drainMs = tooLate ? 2 * drainMs : drainMs;
            // If the drained consumer can no longer be served, its successor gets only the rest of the time. Otherwise
            // a series of such consumers could delay the suspect without end.
            drainEndMs = before == null || tooLate ? context.nowMs() + drainMs : drainEndMs;
        } else if (tooLate) {
            // No consumer could take a message now.
            drainEndMs = context.nowMs() + drainMs;
        }
    }

    /** Clears the suspect mark of all deliverable suspects, because no consumer will be idle soon. */
    private void unmarkSuspects() {
        for (WaitingRun suspect = redeliveries.firstSuspect(); suspect != null; suspect = redeliveries.firstSuspect()) {
            redeliveries.remove(suspect);
            redeliveries.add(suspect.notSuspect());
        }
        stopDraining();
    }

    /** Lets a drained consumer get messages again. */
    private void resumeDeliveries(@Nullable Subscriber subscriber) {
        if (subscriber != null) {
            subscriber.draining = false;
            markReady.accept(subscriber);
        }
    }

    /** Stops draining, and resets the time that the next drained consumer gets. */
    private void stopDraining() {
        Subscriber before = drained;
        drained = null;
        drainEndMs = Run.NEVER;
        drainMs = FIRST_DRAIN_MS;
        resumeDeliveries(before);
    }

    boolean isDraining() {
        return drained != null;
    }

    /** Returns when the time of the drained consumer ends, or {@link Run#NEVER}. */
    long nextDueMs() {
        return drainEndMs;
    }

    void verify(Iterable<Subscriber> subscribers) {
        boolean waits = redeliveries.firstSuspect() != null;
        Check.that(drained == null || waits, "a consumer is drained although no suspect waits");
        for (Subscriber subscriber : subscribers) {
            Check.that(subscriber.draining == (subscriber == drained), "a consumer's draining flag is wrong");
            Check.that(!waits || !subscriber.isIdle(), "a suspect waits although a consumer is idle");
            Check.that(!waits || drained != null || !subscriber.hasCredit(), "no consumer is drained");
        }
    }

    void write(StateWriter out) {
        out.bool(drained != null);
        if (drained != null) {
            drained.client().write(out);
        }
        out.i64(drainEndMs);
        out.i64(drainMs);
    }

    void read(StateReader in, Map<ClientKey, Subscriber> subscribers) {
        drained = in.bool() ? subscribers.get(ClientKey.read(in)) : null;
        if (drained != null) {
            drained.draining = true;
        }
        drainEndMs = in.i64();
        drainMs = in.i64();
    }
}
