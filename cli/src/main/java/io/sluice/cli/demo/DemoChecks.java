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

    /** @param unsure whether a miss may be the machine's */
    record Finding(String text, boolean holds, boolean unsure) {}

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
        report(new Finding(what, holds, false));
    }

    private void report(Finding finding) {
        kept &= finding.holds;
        out.accept((finding.holds ? "   ok      " : finding.unsure ? "   unsure  " : "   BROKEN  ") + finding.text);
    }

    void measure(Measurement measurement) throws IOException, InterruptedException {
        Finding finding = measurement.take(false);
        for (int taken = 1; !finding.holds && taken < MEASUREMENTS; taken++) {
            out.accept("   again   " + finding.text + "; the machine may be busy, so this is measured again");
            finding = measurement.take(true);
        }
        report(finding);
    }

    /**
     * Judges an act beside the flood. Each list has the p99 of each second; NaN if nothing arrived. Only the act before
     * the flood sets the bound, since the flood itself may have spoilt a later one.
     *
     * @param latestP99Ms of acme's latest act alone
     */
    static Finding isolation(List<Double> beforeP99Ms, List<Double> latestP99Ms, List<Double> besideP99Ms) {
        double beforeMs = secondWorst(beforeP99Ms);
        double latestMs = secondWorst(latestP99Ms);
        double besideMs = secondWorst(besideP99Ms);
        double promisedMs = Double.isNaN(beforeMs) ? WORST_P99_MS : Math.max(WORST_P99_MS, MOST_TIMES_ALONE * beforeMs);
        boolean holds = besideMs < promisedMs;
        boolean unsure = !holds && (Double.isNaN(latestMs) || besideMs < MOST_TIMES_ALONE * latestMs);
        String text = "acme's p99 from publish to consume, without its worst second: " + shown(beforeMs) + " alone, "
                + shown(besideMs) + " beside the flood (promised: under " + Math.round(promisedMs) + " ms here)";
        String doubt = "; too busy to judge, with " + shown(latestMs) + " in acme's latest act alone";
        return new Finding(unsure ? text + doubt : text, holds, unsure);
    }

    /** NaN sorts last, so a second without a message counts as the worst. */
    private static double secondWorst(List<Double> values) {
        return values.stream().sorted().toList().get(Math.max(0, values.size() - 2));
    }

    private static String shown(double ms) {
        return Double.isNaN(ms) ? "no message" : String.format(Locale.ROOT, "%.2f ms", ms);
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
