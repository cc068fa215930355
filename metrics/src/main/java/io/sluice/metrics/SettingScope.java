package io.sluice.metrics;

import io.sluice.metrics.SettingTable.Row;
import io.sluice.metrics.SettingTable.Treatment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link SettingTable} for one place where a client can send settings, such as the arguments of a queue
 * in AMQP 0-9-1. Checking a setting that the table names allocates nothing, so it may be done for each message.
 * Immutable.
 */
public final class SettingScope {
    private static final String UNKNOWN_REMEDY = "Sluice does not know it. Correct its spelling, or remove it.";

    private final String protocol;
    private final String heading;
    private final List<Row> rows;
    private final Map<String, Entry> byName = new HashMap<>();
    /** The entries whose names end in a wildcard, with the longest prefix first. */
    private final List<Entry> prefixes = new ArrayList<>();
    /** The names of the settings that have entries for single values. */
    private final Set<String> namesWithValues = new HashSet<>();

    /** @param name without a wildcard */
    private record Entry(String name, Treatment treatment, IgnoredSetting report) {}

    SettingScope(String protocol, String heading, List<Row> rows) {
        this.protocol = protocol;
        this.heading = heading;
        this.rows = List.copyOf(rows);
        rows.forEach(row -> row.names().forEach(name -> add(name, row)));
        prefixes.sort(Comparator.comparingInt(entry -> -entry.name.length()));
    }

    private void add(String name, Row row) {
        IgnoredSetting report = new IgnoredSetting(protocol, heading, name, row.text(), /* known= */ true);
        if (name.endsWith("*")) {
            prefixes.add(new Entry(name.substring(0, name.length() - 1), row.treatment(), report));
        } else if (byName.put(name, new Entry(name, row.treatment(), report)) != null) {
            throw new IllegalArgumentException(name + " stands twice under [" + heading + "] of " + protocol);
        } else if (name.contains("=")) {
            namesWithValues.add(name.substring(0, name.indexOf('=')));
        }
    }

    public String heading() {
        return heading;
    }

    public List<Row> rows() {
        return rows;
    }

    /** Returns the report for a setting that is reported or unknown, or null for any other setting. */
    public @Nullable IgnoredSetting ignored(String name) {
        Entry entry = entry(name);
        if (entry == null) {
            return new IgnoredSetting(
                    protocol, heading, IgnoredSettings.printable(name), UNKNOWN_REMEDY, /* known= */ false);
        }
        return entry.treatment == Treatment.REPORTED ? entry.report : null;
    }

    /**
     * Like {@link #ignored(String)}, but an entry for this value takes precedence. Other values never get into a
     * report, because they may be secret.
     */
    public @Nullable IgnoredSetting ignored(String name, @Nullable Object value) {
        String withValue = namesWithValues.contains(name) ? name + "=" + value : name;
        return ignored(byName.containsKey(withValue) ? withValue : name);
    }

    /** Returns what Sluice does with the setting, or null if the table does not know it. */
    public @Nullable Treatment treatment(String name) {
        Entry entry = entry(name);
        return entry == null ? null : entry.treatment;
    }

    private @Nullable Entry entry(String name) {
        Entry exact = byName.get(name);
        for (int i = 0; exact == null && i < prefixes.size(); i++) {
            if (name.startsWith(prefixes.get(i).name)) {
                return prefixes.get(i);
            }
        }
        return exact;
    }
}
