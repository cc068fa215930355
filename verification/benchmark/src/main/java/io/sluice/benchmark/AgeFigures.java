package io.sluice.benchmark;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The samples of {@link AgeBench}, and whether each figure levels off. */
final class AgeFigures {
    private final List<Double> minutes = new ArrayList<>();
    private final Map<String, List<Double>> series = new LinkedHashMap<>();
    private final Map<String, Double> allowedGrowth = new LinkedHashMap<>();

    void begin(double minute) {
        minutes.add(minute);
    }

    /** @param maxGrowth the factor by which the last quarter of the run may exceed the quarter before it */
    void add(String title, double value, double maxGrowth) {
        series.computeIfAbsent(title, first -> new ArrayList<>()).add(value);
        allowedGrowth.put(title, maxGrowth);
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
                        .append(LineChart.number(median(values, quarter)))
                        .append(" |");
            }
            lines.add(line.toString());
        });
        return lines;
    }

    /** Returns the titles of the figures that still grow. */
    List<String> growing() {
        return series.entrySet().stream()
                .filter(each -> median(each.getValue(), 3)
                        > allowedGrowth.getOrDefault(each.getKey(), 1.0) * median(each.getValue(), 2))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static double median(List<Double> values, int quarter) {
        int from = values.size() * quarter / 4;
        int to = Math.max(from + 1, values.size() * (quarter + 1) / 4);
        List<Double> sorted = values.subList(from, to).stream().sorted().toList();
        return sorted.get(sorted.size() / 2);
    }

    String svg(String note) {
        return LineChart.svg(minutes, series, note);
    }
}
