package io.sluice.benchmark.measure;

/** One scenario of a benchmark. */
public interface Measurement {
    /** Performs all runs of the scenario, and adds the results of each to {@code medians}. */
    void run(Options options, Warmup warmup, Medians medians) throws Exception;
}
