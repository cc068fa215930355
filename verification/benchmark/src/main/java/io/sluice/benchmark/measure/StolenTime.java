package io.sluice.benchmark.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * Time in which the host of a virtual machine ran others on its cores, as Linux counts it. Above a few percent, a
 * measured latency says more about the host than about Sluice.
 */
public record StolenTime(long stolenTicks, long allTicks) {
    private static final Path COUNTERS = Path.of("/proc/stat");

    /** Of the line for all cores, the last that counts towards their time. */
    private static final int STOLEN_COLUMN = 8;

    /** Nothing where the system does not count it. */
    public static StolenTime now() {
        if (!Files.isReadable(COUNTERS)) {
            return new StolenTime(0, 0);
        }
        try {
            String[] columns = Files.readAllLines(COUNTERS).get(0).split(" +", -1);
            long all = Arrays.stream(columns, 1, STOLEN_COLUMN + 1)
                    .mapToLong(Long::parseLong)
                    .sum();
            return new StolenTime(Long.parseLong(columns[STOLEN_COLUMN]), all);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The stolen part of all cores' time since then, from 0 to 1. */
    public double partSince() {
        return partUntil(now());
    }

    double partUntil(StolenTime later) {
        return (later.stolenTicks - stolenTicks) / (double) Math.max(1, later.allTicks - allTicks);
    }

    public static String percent(double part) {
        return String.format(Locale.ROOT, "%.0f %%", 100 * part);
    }
}
