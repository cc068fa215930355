package io.sluice.benchmark.measure;

/** Finds the highest rate that passes a trial, to within a twelfth. */
public final class RateSearch {
    static final int MIN_RATE = 200;

    private static final double PRECISION = 13 / 12.0;

    private RateSearch() {}

    /** One trial of a rate. */
    public interface Trial {
        boolean passes(int perSecond) throws Exception;
    }

    /**
     * Returns the highest rate that passed, or 0 if {@link #MIN_RATE} failed. The steps from the first rate grow until
     * the outcome changes, and then the search bisects.
     */
    public static int highest(int firstRate, Trial trial) throws Exception {
        int passed = 0;
        int failed = Integer.MAX_VALUE;
        int rate = Math.max(MIN_RATE, firstRate);
        for (double step = PRECISION * PRECISION; ; step = Math.min(2, step * step)) {
            if (trial.passes(rate)) {
                passed = rate;
            } else {
                failed = rate;
            }
            if (failed <= MIN_RATE || failed <= passed * PRECISION + 1) {
                return passed;
            } else if (failed == Integer.MAX_VALUE) {
                rate = (int) (rate * step);
            } else if (passed == 0) {
                rate = Math.max(MIN_RATE, (int) (rate / step));
            } else {
                rate = (int) Math.sqrt((double) passed * failed);
            }
        }
    }
}
