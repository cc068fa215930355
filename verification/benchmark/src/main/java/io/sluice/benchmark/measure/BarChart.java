package io.sluice.benchmark.measure;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Panels of horizontal bars as SVG, two in a row. Each has a scale of its own from zero, and its first bar stands out.
 */
public final class BarChart {
    private static final int PANEL_WIDTH = 420;
    private static final int NAME_WIDTH = 80;
    private static final int BAR_WIDTH = 220;
    private static final int LINE = 22;
    private static final int MARGIN = 16;

    public record Bar(String name, double value, String label) {}

    private final Map<String, List<Bar>> panels = new LinkedHashMap<>();

    public void add(String panel, Bar bar) {
        panels.computeIfAbsent(panel, title -> new ArrayList<>()).add(bar);
    }

    public String svg(List<String> notes) {
        StringBuilder out = new StringBuilder();
        int panelHeight =
                LINE * (2 + panels.values().stream().mapToInt(List::size).max().orElse(0));
        int index = 0;
        for (Map.Entry<String, List<Bar>> panel : panels.entrySet()) {
            int x = MARGIN + index % 2 * PANEL_WIDTH;
            int y = 2 * MARGIN + index++ / 2 * panelHeight;
            out.append("<g font-weight='bold'>")
                    .append(text(x, y, panel.getKey()))
                    .append("</g>\n");
            bars(out, x, y, panel.getValue());
        }
        int y = 2 * MARGIN + (index + 1) / 2 * panelHeight;
        for (String note : notes) {
            out.append(text(MARGIN, y, note));
            y += LINE;
        }
        return "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 " + 2 * PANEL_WIDTH + " " + y
                + "' font-family='sans-serif' font-size='13' fill='#1f2328'>\n"
                + "<rect width='100%' height='100%' fill='#fff'/>\n" + out + "</svg>\n";
    }

    private static void bars(StringBuilder out, int x, int top, List<Bar> bars) {
        double most = bars.stream().mapToDouble(Bar::value).max().orElseThrow();
        for (int i = 0; i < bars.size(); i++) {
            Bar bar = bars.get(i);
            int y = top + (i + 1) * LINE;
            int width = (int) Math.round(BAR_WIDTH * bar.value / most);
            out.append(text(x, y, bar.name))
                    .append("<rect x='%s' y='%s' width='%s' height='16' fill='%s'/>"
                            .formatted(x + NAME_WIDTH, y - 13, width, i == 0 ? "#0969da" : "#8c959f"))
                    .append(text(x + NAME_WIDTH + width + 6, y, bar.label));
        }
    }

    private static String text(int x, int y, String text) {
        return "<text x='" + x + "' y='" + y + "'>" + text.replace("&", "&amp;").replace("<", "&lt;") + "</text>\n";
    }
}
