package io.sluice.benchmark.measure;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Panels with one line over time as SVG, two in a row. Each has a scale of its own from zero. */
public final class LineChart {
    private static final int PANEL_WIDTH = 420;
    private static final int PANEL_HEIGHT = 150;
    private static final int PLOT_WIDTH = 330;
    private static final int PLOT_HEIGHT = 90;
    private static final int AXIS_WIDTH = 60;

    private LineChart() {}

    /** @param panels the values of each title, one for each of the minutes */
    public static String svg(List<Double> minutes, Map<String, List<Double>> panels, String note) {
        StringBuilder out = new StringBuilder();
        int index = 0;
        for (Map.Entry<String, List<Double>> panel : panels.entrySet()) {
            out.append("<g transform='translate(%s %s)'>\n"
                    .formatted(index % 2 * PANEL_WIDTH + AXIS_WIDTH, index / 2 * PANEL_HEIGHT + 34));
            panel(out, panel.getKey(), minutes, panel.getValue());
            out.append("</g>\n");
            index++;
        }
        int y = (index + 1) / 2 * PANEL_HEIGHT + 20;
        return "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 " + 2 * PANEL_WIDTH + " " + (y + 14)
                + "' font-family='sans-serif' font-size='13' fill='#1f2328'>\n"
                + "<rect width='100%' height='100%' fill='#fff'/>\n" + out + text(AXIS_WIDTH, y, "start", note)
                + "</svg>\n";
    }

    private static void panel(StringBuilder out, String title, List<Double> minutes, List<Double> values) {
        double top =
                Math.max(1e-9, values.stream().mapToDouble(value -> value).max().orElseThrow());
        double lastMinute = minutes.get(minutes.size() - 1);
        out.append("<g font-weight='bold'>")
                .append(text(0, -12, "start", title))
                .append("</g>");
        out.append("<path d='M0 0V%sH%s' fill='none' stroke='#8c959f'/>".formatted(PLOT_HEIGHT, PLOT_WIDTH));
        out.append(text(-6, 5, "end", number(top))).append(text(-6, PLOT_HEIGHT, "end", "0"));
        out.append(text(PLOT_WIDTH, PLOT_HEIGHT + 16, "end", Math.round(lastMinute) + " min"));
        out.append("<polyline fill='none' stroke='#0969da' stroke-width='2' points='");
        for (int i = 0; i < values.size(); i++) {
            out.append(Math.round(PLOT_WIDTH * minutes.get(i) / lastMinute))
                    .append(',')
                    .append(Math.round(PLOT_HEIGHT * (1 - values.get(i) / top)))
                    .append(' ');
        }
        out.append("'/>\n");
    }

    public static String number(double value) {
        return String.format(Locale.ROOT, value >= 100 ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f", value);
    }

    private static String text(int x, int y, String anchor, String text) {
        return "<text x='%s' y='%s' text-anchor='%s'>%s</text>\n"
                .formatted(x, y, anchor, text.replace("&", "&amp;").replace("<", "&lt;"));
    }
}
