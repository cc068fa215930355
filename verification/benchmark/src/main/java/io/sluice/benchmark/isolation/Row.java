package io.sluice.benchmark.isolation;

import io.sluice.benchmark.measure.StolenTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * What the victim noticed of one attack.
 *
 * @param name of the attack
 * @param figures of the measurement
 * @param got what the attackers got
 * @param refused what the victim was refused, from the preparation of the attack until all was calm again
 * @param ended why each node ended that did
 */
record Row(String name, Bystanders.Figures figures, String got, Refusals.Counts refused, List<String> ended) {
    static final List<String> HEAD = List.of(
            "| beside | p50 | p99 | p99.9 | × alone | × echo | confirm p99 | connect p50, max | echo p99 | stolen "
                    + "| refused | nodes | what the attackers got |",
            "|---|---|---|---|---|---|---|---|---|---|---|---|---|");
    private static final int LATENCIES = 8;

    boolean harmless() {
        return refused.publishes() + refused.logins() == 0 && ended.isEmpty();
    }

    /** A line of a Markdown table. @param alone the victim without attackers */
    String line(Row alone) {
        List<String> cells = new ArrayList<>(List.of(name));
        cells.addAll(figures.served() ? latencies(alone) : Collections.nCopies(LATENCIES, "–"));
        cells.add(StolenTime.percent(figures.stolen()));
        cells.add(refusals());
        cells.add(ended.isEmpty() ? "lived" : "**" + ended.size() + " ended**");
        cells.add(got.isEmpty() ? "–" : got);
        return "| " + String.join(" | ", cells) + " |";
    }

    private List<String> latencies(Row alone) {
        Histogram delivered = figures.delivered();
        Histogram connected = figures.connected();
        double p99 = delivered.getValueAtPercentile(99);
        return List.of(
                ms(delivered, 50),
                ms(delivered, 99),
                ms(delivered, 99.9),
                ratio(p99, alone.figures.delivered()),
                ratio(p99, figures.echoed()),
                ms(figures.confirmed(), 99),
                connected.getTotalCount() == 0 ? "never" : ms(connected, 50) + ", " + ms(connected, 100),
                ms(figures.echoed(), 99));
    }

    private String refusals() {
        return refused.publishes() + refused.logins() == 0
                ? "0"
                : "**" + refused.publishes() + " publishes, " + refused.logins() + " logins**";
    }

    /** Why the row is not harmless, for people. */
    List<String> reasons() {
        List<String> reasons = new ArrayList<>(ended);
        refused.reasons().forEach((reason, count) -> reasons.add(count + " × " + reason));
        return reasons;
    }

    private static String ms(Histogram histogram, double percentile) {
        double ms = histogram.getValueAtPercentile(percentile) / 1e6;
        // So late that some may not have come at all: what they count with is the least it can be.
        if (ms >= IsolationRun.LATE_MS) {
            return "over " + IsolationRun.LATE_MS / 1_000 + " s";
        }
        return String.format(Locale.ROOT, ms < 10 ? "%.2f ms" : "%,.0f ms", ms);
    }

    private static String ratio(double p99, Histogram to) {
        double ratio = p99 / Math.max(1, to.getValueAtPercentile(99));
        return String.format(Locale.ROOT, ratio < 10 ? "%.1f" : "%,.0f", ratio);
    }
}
