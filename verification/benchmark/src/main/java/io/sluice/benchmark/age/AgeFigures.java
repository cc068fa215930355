package io.sluice.benchmark.age;

import io.sluice.benchmark.measure.LineChart;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The samples of {@link AgeBench}, and whether each figure levels off. */
final class AgeFigures {
    private final List<Double> minutes = new ArrayList<>();
    private final BitSet restarts = new BitSet();
    private final Map<String, List<Double>> series = new LinkedHashMap<>();
    private final Map<String, Double> allowedGrowth = new LinkedHashMap<>();
    private final Set<String> limits = new HashSet<>();

    /** @param restarted whether a node was down or settling since the last sample */
    void begin(double minute, boolean restarted) {
        restarts.set(minutes.size(), restarted);
        minutes.add(minute);
    }

    /** @param maxGrowth the factor by which the last quarter of the run may exceed the quarter before it */
    void add(String title, double value, double maxGrowth) {
        series.computeIfAbsent(title, first -> new ArrayList<>()).add(value);
        allowedGrowth.put(title, maxGrowth);
    }

    /** As {@link #add}, for a value that must not fall by more than the factor. */
    void addLimit(String title, double value, double maxFall) {
        add(title, value, maxFall);
        limits.add(title);
    }

    String lastSample() {
        StringBuilder line = new StringBuilder("minute " + LineChart.number(minutes.get(minutes.size() - 1)));
        series.forEach((title, values) ->
                line.append("; ").append(title).append(' ').append(LineChart.number(values.get(values.size() - 1))));
        return line.toString();
    }

    /** The median of each quarter of the run. */
    List<String> table() {
        List<String> lines = new ArrayList<>(
                List.of("| median of the | first quarter | second | third | last |", "|---|---|---|---|---|"));
        series.forEach((title, values) -> {
            StringBuilder line = new StringBuilder("| " + title + " |");
            for (int quarter = 0; quarter < 4; quarter++) {
                line.append(' ')
                        .append(LineChart.number(median(values, quarter, new BitSet())))
                        .append(" |");
            }
            lines.add(line.toString());
        });
        return lines;
    }

    /** Returns the titles of the values that still grow, and of the limits that still fall. */
    List<String> drifting() {
        return series.entrySet().stream()
                .filter(each -> drifts(each.getKey(), each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Restarts fall unevenly on quarters, and do not count. */
    private boolean drifts(String title, List<Double> values) {
        double third = median(values, 2, restarts);
        double last = median(values, 3, restarts);
        double factor = allowedGrowth.getOrDefault(title, 1.0);
        return limits.contains(title) ? third > factor * last : last > factor * third;
    }

    /** @param ignored samples that count only if the quarter has no others */
    private static double median(List<Double> values, int quarter, BitSet ignored) {
        int from = values.size() * quarter / 4;
        int to = Math.max(from + 1, values.size() * (quarter + 1) / 4);
        boolean hasOthers = ignored.nextClearBit(from) < to;
        List<Double> sorted = IntStream.range(from, to)
                .filter(i -> !hasOthers || !ignored.get(i))
                .mapToObj(values::get)
                .sorted()
                .toList();
        return sorted.get(sorted.size() / 2);
    }

    String svg(String note) {
        return LineChart.svg(minutes, series, note);
    }
}
