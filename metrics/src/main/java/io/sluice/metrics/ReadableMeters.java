package io.sluice.metrics;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/**
 * Delegates to other {@link Meters}, and also lets callers read the counters and gauges of every tenant.
 * <p>The Prometheus registry merges the tenants beyond its limit, and is slow to read. So this class also stores the
 * plain numbers. Safe for any thread.
 */
public final class ReadableMeters implements Meters {
    private static final String TOTAL = "_total";

    private final Meters meters;
    private final Map<String, TenantValues> tenants = new ConcurrentHashMap<>();
    private final Events events = new Events(System::currentTimeMillis);

    /** @param meters the delegate, which receives all values too */
    public ReadableMeters(Meters meters) {
        this.meters = meters;
    }

    /**
     * Reads the counters and gauges of each tenant.
     *
     * @param reader gets the tenant's name, and a function from a series to its value now, 0 where there is none. A
     *     series is named as in {@code /metrics}, with the value of its tag where it has one:
     *     {@code sluice_refused_total/storageBytes}
     */
    public void read(BiConsumer<String, ToLongFunction<String>> reader) {
        tenants.forEach(reader::accept);
    }

    @Override
    public Counter counter(String name, String description, String... tags) {
        return meters.counter(name, description, tags);
    }

    @Override
    public void gauge(String name, String description, DoubleSupplier value, String... tags) {
        meters.gauge(name, description, value, tags);
    }

    @Override
    public Timer timer(String name, String description, String... tags) {
        return meters.timer(name, description, tags);
    }

    @Override
    public void table(List<Column> columns, IntFunction<List<Row>> most) {
        meters.table(columns, most);
    }

    @Override
    public TenantMeters tenant(String tenant) {
        return tenants.computeIfAbsent(tenant, name -> new TenantValues(meters.tenant(name)));
    }

    @Override
    public void removeTenant(String tenant) {
        tenants.remove(tenant);
        events.forget(tenant);
        meters.removeTenant(tenant);
    }

    @Override
    public Events events() {
        return events;
    }

    private static final class TenantValues implements TenantMeters, ToLongFunction<String> {
        private final TenantMeters meters;
        private final Map<String, LongAdder> counters = new ConcurrentHashMap<>();
        private final Map<String, DoubleSupplier> gauges = new ConcurrentHashMap<>();

        TenantValues(TenantMeters meters) {
            this.meters = meters;
        }

        @Override
        public long applyAsLong(String series) {
            LongAdder counter = counters.get(series);
            if (counter != null) {
                return counter.sum();
            }
            DoubleSupplier gauge = gauges.get(series);
            return gauge == null ? 0 : (long) gauge.getAsDouble();
        }

        @Override
        public Counter counter(String name, String description, String... tags) {
            Counter passedOn = meters.counter(name, description, tags);
            Lazy<LongAdder> total = new Lazy<>(() ->
                    counters.computeIfAbsent(key(Series.fullName(name, TOTAL) + TOTAL, tags), made -> new LongAdder()));
            return amount -> {
                if (amount != 0) {
                    total.get().add(amount);
                    passedOn.add(amount);
                }
            };
        }

        @Override
        public void gauge(String name, String description, DoubleSupplier value, String... tags) {
            gauges.put(key(Series.fullName(name, ""), tags), value);
            meters.gauge(name, description, value, tags);
        }

        @Override
        public Timer timer(String name, String description, String... tags) {
            return meters.timer(name, description, tags);
        }

        private static String key(String name, String... tags) {
            return tags.length == 0 ? name : name + "/" + tags[1];
        }
    }
}
