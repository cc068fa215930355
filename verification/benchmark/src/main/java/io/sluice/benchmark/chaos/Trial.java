package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Violation.Kind;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Makes one fault and watches until all clients go on. */
final class Trial {
    private static final int RECOVERY_MS = 90_000;

    private final Observations watch;
    private final Striker striker;
    private final int producers;
    private final boolean timed;
    private final LongSupplier clockUs;

    /** See {@link Faults#strike}. */
    interface Striker {
        String strike(ChaosFault fault) throws IOException, InterruptedException;
    }

    /** @param timed whether it is a violation when clients wait for too long */
    Trial(Observations watch, Striker striker, int producers, boolean timed, LongSupplier clockUs) {
        this.watch = watch;
        this.striker = striker;
        this.producers = producers;
        this.timed = timed;
        this.clockUs = clockUs;
    }

    /** Returns when the fault is undone and everybody went on, or did not. @param meanwhile runs beside it */
    Incident run(ChaosFault fault, Thread meanwhile) throws InterruptedException {
        Judge judge = watch.judge();
        Judge.Figures before = judge.figures();
        long doubledBefore = judge.count(Kind.DOUBLED);
        long fromUs = clockUs.getAsLong();
        watch.patience().struck(timed ? fault.boundUs() : ChaosFault.UNBOUNDED_US);
        watch.confirms().begin();
        watch.deliveries().begin();
        watch.protocols().begin();
        watch.commits().begin();
        meanwhile.start();
        String target = strike(fault);
        meanwhile.join();
        boolean recovered = !target.isEmpty() && awaitRecovery(clockUs.getAsLong());
        watch.patience().calm();
        Availability.Gaps confirms = watch.confirms().end();
        Availability.Gaps deliveries = watch.deliveries().end();
        judgePause(fault, "a producer had no confirm", confirms);
        judgePause(fault, "a queue had no delivery", deliveries);
        Availability.Gaps protocols = watch.protocols().end();
        // These clients wait 10 s for a silent node, which only the bound of a partial fault allows.
        if (fault.isPartial()) {
            judgePause(fault, "a producer of another protocol had no confirm", protocols);
        }
        Judge.Figures after = judge.figures();
        return new Incident(
                fault,
                target,
                fromUs,
                recovered,
                after.confirmed() - before.confirmed(),
                after.refused() + after.unknown() - before.refused() - before.unknown(),
                judge.count(Kind.DOUBLED) - doubledBefore,
                confirms,
                deliveries,
                protocols,
                watch.commits().end());
    }

    /** @return name of the target, empty if the cluster did not do its part */
    private String strike(ChaosFault fault) throws InterruptedException {
        try {
            return striker.strike(fault);
        } catch (IOException e) {
            watch.judge().violation(Kind.BROKEN, fault.label() + ": " + e.getMessage());
            return "";
        }
    }

    private void judgePause(ChaosFault fault, String what, Availability.Gaps gaps) {
        long boundUs = watch.patience().boundUs();
        if (gaps.blamedUs() > boundUs) {
            watch.judge()
                    .violation(
                            Kind.SLOW,
                            "%s for %.1f s in %s: %.0f s are allowed"
                                    .formatted(what, gaps.blamedUs() / 1e6, fault.label(), boundUs / 1e6));
        }
    }

    /** Waits until every kind of client, every protocol and every form has had another message. */
    boolean awaitAllTraffic(String when) throws InterruptedException {
        Map<String, Long> before = watch.turnout().messages();
        long deadlineUs = clockUs.getAsLong() + TimeUnit.MILLISECONDS.toMicros(RECOVERY_MS);
        while (!watch.turnout().idleSince(before).isEmpty()) {
            if (clockUs.getAsLong() > deadlineUs) {
                String text = "no message within " + RECOVERY_MS / 1_000 + " s " + when + " for ";
                watch.judge().violation(Kind.STUCK, text + watch.turnout().idleSince(before));
                return false;
            }
            Thread.sleep(20);
        }
        return true;
    }

    /** Waits until every producer has had a confirm since then. */
    boolean awaitRecovery(long sinceUs) throws InterruptedException {
        long deadlineUs = clockUs.getAsLong() + TimeUnit.MILLISECONDS.toMicros(RECOVERY_MS);
        while (watch.confirms().since(sinceUs) < producers) {
            if (clockUs.getAsLong() > deadlineUs) {
                watch.judge()
                        .violation(
                                Kind.STUCK,
                                "only %d of %d producers had a confirm within %d s after everything was healed"
                                        .formatted(watch.confirms().since(sinceUs), producers, RECOVERY_MS / 1_000));
                return false;
            }
            Thread.sleep(20);
        }
        return true;
    }
}
