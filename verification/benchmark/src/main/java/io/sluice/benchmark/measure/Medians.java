package io.sluice.benchmark.measure;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Collects the figures of several runs and prints the median of each, with the least and the greatest. It marks the
 * figures of runs that the host of a virtual machine disturbed.
 */
public final class Medians {
    private static final double DISTURBING_PART = 0.1;

    private final String title;
    private final Supplier<StolenTime> host;
    private final Map<String, Series> all = new LinkedHashMap<>();
    private final Map<String, Integer> disturbedCounts = new HashMap<>();
    private StolenTime runBegan;

    private record Series(DoubleFunction<String> format, List<Double> values) {
        String least() {
            return format.apply(
                    values.stream().mapToDouble(Double::doubleValue).min().orElse(Double.NaN));
        }

        String greatest() {
            return format.apply(
                    values.stream().mapToDouble(Double::doubleValue).max().orElse(Double.NaN));
        }

        double median() {
            return values.stream().sorted().toList().get(values.size() / 2);
        }
    }

    public Medians(String title) {
        this(title, StolenTime::now);
    }

    Medians(String title, Supplier<StolenTime> host) {
        this.title = title;
        this.host = host;
        this.runBegan = host.get();
    }

    /** The host's share of the time counts from here for the figures that follow. */
    public void beginRun() {
        runBegan = host.get();
    }

    public void add(String name, double value, DoubleFunction<String> format) {
        all.computeIfAbsent(name, key -> new Series(format, new ArrayList<>()))
                .values()
                .add(value);
        if (runBegan.partUntil(host.get()) > DISTURBING_PART) {
            disturbedCounts.merge(name, 1, Integer::sum);
        }
    }

    public void add(String name, long value, DoubleFunction<String> format) {
        add(name, (double) value, format);
    }

    /** Adds the 50th, 99th and 99.9th percentile of latencies that were recorded in nanoseconds. */
    public void addPercentiles(String name, Histogram latencies) {
        add(name + " p50", latencies.getValueAtPercentile(50), Medians::millis);
        add(name + " p99", latencies.getValueAtPercentile(99), Medians::millis);
        add(name + " p99.9", latencies.getValueAtPercentile(99.9), Medians::millis);
    }

    /** The figure of the last run. @throws IllegalArgumentException where none was added */
    public double last(String name) {
        List<Double> values = series(name).values();
        return values.get(values.size() - 1);
    }

    /** The figure that counts. @throws IllegalArgumentException where none was added */
    public double median(String name) {
        return series(name).median();
    }

    private Series series(String name) {
        Series series = all.get(name);
        if (series == null) {
            throw new IllegalArgumentException("no result named " + name);
        }
        return series;
    }

    /** Lines of a Markdown table: figure, median, least to greatest. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("| " + title + " | median | minimum to maximum |");
        lines.add("|---|---|---|");
        all.forEach((name, series) -> lines.add("| " + name + " | "
                + series.format().apply(series.median()) + " | " + series.least() + " to " + series.greatest()
                + mark(name, series) + " |"));
        if (!disturbedCounts.isEmpty()) {
            lines.add("");
            lines.add("† runs in which the host took over " + StolenTime.percent(DISTURBING_PART) + " of the time");
        }
        return lines;
    }

    private String mark(String name, Series series) {
        Integer count = disturbedCounts.get(name);
        return count == null ? "" : " († " + count + " of " + series.values().size() + ")";
    }

    public static String rate(double perSecond) {
        return String.format(Locale.ROOT, "%,.0f/s", perSecond);
    }

    public static String megabytes(double bytesPerSecond) {
        return String.format(Locale.ROOT, "%.0f MB/s", bytesPerSecond / 1e6);
    }

    public static String micros(double ns) {
        return String.format(Locale.ROOT, "%.2f µs", ns / 1e3);
    }

    public static String millis(double ns) {
        return String.format(Locale.ROOT, "%.2f ms", ns / 1e6);
    }

    /** Of a part of 1. */
    public static String percent(double part) {
        return String.format(Locale.ROOT, "%.2f %%", 100 * part);
    }

    public static String plain(double number) {
        return String.format(Locale.ROOT, "%,.2f", number);
    }
}
