package io.sluice.cli.demo;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Judges what the demonstration shows. A wrong count is a broken promise at once. A speed is one only if it is missed
 * in each of several measurements, since other work on the machine can spoil any single one.
 */
final class DemoChecks {
    private static final int MEASUREMENTS = 3;
    /** A promise about a machine on which the demonstration, its clients and the node compete for the same cores. */
    private static final double WORST_P99_MS = 100;
    /** On a machine that is busy with other work, acme alone may be slower than that. */
    private static final double MOST_TIMES_ALONE = 2;

    private static final long STALL_NS = 20_000_000_000L;

    private final Consumer<String> out;
    private boolean kept = true;

    record Finding(String text, boolean holds) {}

    interface Measurement {
        Finding take(boolean repeated) throws IOException, InterruptedException;
    }

    DemoChecks(Consumer<String> out) {
        this.out = out;
    }

    boolean kept() {
        return kept;
    }

    void check(String what, boolean holds) {
        kept &= holds;
        out.accept((holds ? "   ok      " : "   BROKEN  ") + what);
    }

    void measure(Measurement measurement) throws IOException, InterruptedException {
        Finding finding = measurement.take(false);
        for (int taken = 1; !finding.holds && taken < MEASUREMENTS; taken++) {
            out.accept("   again   " + finding.text + "; the machine may be busy, so this is measured again");
            finding = measurement.take(true);
        }
        check(finding.text, finding.holds);
    }

    /** Compares the median seconds of two acts. Each list has the p99 of each second; NaN if nothing arrived. */
    static Finding isolation(List<Double> aloneP99Ms, List<Double> besideP99Ms) {
        double aloneMs = median(aloneP99Ms);
        double besideMs = median(besideP99Ms);
        double promisedMs = Math.max(WORST_P99_MS, MOST_TIMES_ALONE * aloneMs);
        return new Finding(
                String.format(
                        Locale.ROOT,
                        "acme's p99 from publish to consume, in the median second: %.2f ms alone, %.2f ms beside the"
                                + " flood (promised: under %.0f ms here)",
                        aloneMs,
                        besideMs,
                        promisedMs),
                besideMs < promisedMs);
    }

    /** NaN sorts last, so a second without a message counts as the slowest. */
    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get((values.size() - 1) / 2);
    }

    /** Waits until nothing is missing, and returns false once the count has not fallen for 20 s. */
    static boolean drains(LongSupplier missing) throws InterruptedException {
        long least = missing.getAsLong();
        for (long fellNs = System.nanoTime(); least > 0 && System.nanoTime() - fellNs < STALL_NS; ) {
            Thread.sleep(10);
            long now = missing.getAsLong();
            fellNs = now < least ? System.nanoTime() : fellNs;
            least = Math.min(least, now);
        }
        return least <= 0;
    }
}
