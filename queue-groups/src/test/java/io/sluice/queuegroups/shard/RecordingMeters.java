package io.sluice.queuegroups.shard;

import io.sluice.metrics.Events;
import io.sluice.metrics.Meters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;

/**
 * Meters that can be read in a test: {@code tenant/name}, with {@code /value} of a first tag, or the bare name for the
 * node's own.
 */
public final class RecordingMeters implements Meters {
    private final Events events = new Events(() -> 0);
    private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();
    private final Map<String, DoubleSupplier> gauges = new ConcurrentHashMap<>();
    private final Map<String, IntFunction<Map<String, Double>>> byName = new ConcurrentHashMap<>();
    private volatile IntFunction<List<Row>> table = max -> List.of();

    public long count(String name) {
        return counts.getOrDefault(name, new LongAdder()).sum();
    }

    public double gauge(String name) {
        DoubleSupplier gauge = gauges.get(name);
        return gauge == null ? Double.NaN : gauge.getAsDouble();
    }

    @Override
    public Counter counter(String name, String description, String... tags) {
        return adder(name)::add;
    }

    @Override
    public void gauge(String name, String description, DoubleSupplier value, String... tags) {
        gauges.put(name, value);
    }

    @Override
    public Timer timer(String name, String description, String... tags) {
        return timer(name);
    }

    @Override
    public TenantMeters tenant(String tenant) {
        return new TenantMeters() {
            @Override
            public Counter counter(String name, String description, String... tags) {
                return adder(tenant + "/" + name + (tags.length > 1 ? "/" + tags[1] : ""))::add;
            }

            @Override
            public void gauge(String name, String description, DoubleSupplier value, String... tags) {
                gauges.put(tenant + "/" + name, value);
            }

            @Override
            public Timer timer(String name, String description, String... tags) {
                return RecordingMeters.this.timer(tenant + "/" + name);
            }
        };
    }

    @Override
    public void table(List<Column> columns, IntFunction<List<Row>> max) {
        table = max;
        for (int i = 0; i < columns.size(); i++) {
            int column = i;
            byName.put(columns.get(i).name(), limit -> {
                Map<String, Double> values = new LinkedHashMap<>();
                max.apply(limit)
                        .forEach(row -> values.put(
                                String.join(" ", row.tags()), row.values().get(column)));
                return values;
            });
        }
    }

    /** One column of a table, by its labels with spaces between them. */
    public Map<String, Double> series(String name, int max) {
        return Objects.requireNonNull(byName.get(name), name).apply(max);
    }

    /** What the last table shows. */
    public List<Row> rows(int max) {
        return table.apply(max);
    }

    @Override
    public void removeTenant(String tenant) {
        counts.keySet().removeIf(name -> name.startsWith(tenant + "/"));
    }

    private LongAdder adder(String name) {
        return counts.computeIfAbsent(name, key -> new LongAdder());
    }

    private Timer timer(String name) {
        LongAdder count = adder(name);
        return new Timer() {
            @Override
            public void record(long durationNs) {
                count.increment();
            }

            @Override
            public void record(long durationNs, long times) {
                count.add(times);
            }
        };
    }

    @Override
    public Events events() {
        return events;
    }
}
