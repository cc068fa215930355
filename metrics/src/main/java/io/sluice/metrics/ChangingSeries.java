package io.sluice.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.sluice.metrics.Meters.Column;
import io.sluice.metrics.Meters.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Series whose labels are other ones each time that they are read. Safe for any thread. */
final class ChangingSeries implements MultiCollector {
    private static final String TOTAL = "_total";

    private final List<Column> columns;
    private final Supplier<List<Row>> rows;

    ChangingSeries(List<Column> columns, Supplier<List<Row>> rows) {
        this.columns = columns;
        this.rows = rows;
    }

    @Override
    public MetricSnapshots collect() {
        // While a group moves, two shards report its queues. A repeated series would fail the whole scrape.
        Set<List<String>> seen = new HashSet<>();
        List<Row> now = rows.get().stream().filter(row -> seen.add(row.tags())).toList();
        List<MetricSnapshot> snapshots = new ArrayList<>();
        for (int i = 0; i < columns.size() && !now.isEmpty(); i++) {
            snapshots.add(snapshot(columns.get(i), i, now));
        }
        return new MetricSnapshots(snapshots);
    }

    private static MetricSnapshot snapshot(Column column, int index, List<Row> rows) {
        if (column.name().endsWith(TOTAL)) {
            String name = column.name().substring(0, column.name().length() - TOTAL.length());
            return new CounterSnapshot(
                    new MetricMetadata(name, column.description()),
                    rows.stream()
                            .map(row ->
                                    new CounterDataPointSnapshot(row.values().get(index), labels(row), null, 0))
                            .toList());
        }
        return new GaugeSnapshot(
                new MetricMetadata(column.name(), column.description()),
                rows.stream()
                        .map(row -> new GaugeDataPointSnapshot(row.values().get(index), labels(row), null))
                        .toList());
    }

    private static Labels labels(Row row) {
        return Labels.of(row.tags().toArray(String[]::new));
    }
}
