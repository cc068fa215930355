package io.sluice.tenantmanager.rest.monitoring;

import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects one tenant's series in any order for {@link TenantMetrics}, and writes them in the text format of
 * Prometheus, grouped by metric. Confined to one thread.
 */
final class PrometheusText {
    static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final Map<String, StringBuilder> families = new TreeMap<>();
    private final String tenant;

    PrometheusText(String tenant) {
        this.tenant = tenant;
    }

    /**
     * Adds one series with the tenant's label.
     *
     * @param name the metric's name without {@code sluice_}; a counter's name ends in {@code _total}
     * @param labels alternating names and values
     */
    void add(String name, Number value, String... labels) {
        StringBuilder text = families.computeIfAbsent(
                name,
                first -> new StringBuilder(
                        "# TYPE sluice_" + name + (name.endsWith("_total") ? " counter\n" : " gauge\n")));
        text.append("sluice_").append(name).append("{tenant=").append(quoted(tenant));
        for (int i = 0; i < labels.length; i += 2) {
            text.append(',').append(labels[i]).append('=').append(quoted(labels[i + 1]));
        }
        text.append("} ").append(value).append('\n');
    }

    private static String quoted(String value) {
        return "\"" + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + "\"";
    }

    Buffer toBuffer() {
        Buffer all = Buffer.buffer();
        families.values().forEach(text -> all.appendString(text.toString()));
        return all;
    }
}
