package io.sluice.connect.sink;

import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.TablePatterns;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The source's tables that a {@link SchemaSink} has met, kept in its checkpoint. It shows a table that the sink lists
 * only after it has skipped some of its changes, and the tables that the capture has paused. <em>Confined to:</em>
 * the connector's thread.
 */
final class TableLedger {
    private final Tenure tenure;
    private final SchemaSettings settings;
    private final Map<String, Boolean> skipped = new TreeMap<>();
    private final Map<String, Boolean> listed = new HashMap<>();
    private final Set<String> replaced = new HashSet<>();
    private final Set<String> paused = new TreeSet<>();
    private final Set<String> copied = new HashSet<>();
    private boolean changed;

    TableLedger(Tenure tenure, SchemaSettings settings) {
        this.tenure = tenure;
        this.settings = settings;
        tenure.checkpoint().value().lines().forEach(line -> {
            String table = URLDecoder.decode(line.substring(1), StandardCharsets.UTF_8);
            if (line.startsWith("~")) {
                paused.add(table);
            } else {
                skipped.put(table, line.startsWith("-"));
            }
        });
        skipped.forEach((table, skips) -> {
            if (!skips) {
                copied.add(table);
            }
        });
    }

    /** Whether an earlier transaction has brought this table. */
    boolean hasCopied(String table) {
        return copied.contains(table);
    }

    /** The listed tables whose copies get no changes until their next snapshot. */
    List<String> paused() {
        return paused.stream().filter(settings.tables()::matches).toList();
    }

    void pause(String table) {
        changed |= paused.add(table);
        skipped.remove(table, true);
        replaced.remove(table);
    }

    List<String> incomplete() {
        return skipped.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .filter(settings.tables()::matches)
                .toList();
    }

    /** An entry that matches nothing may be misspelled. It is no error, since its table may come later. */
    void warnOfUnmatched() {
        for (TablePatterns.Entry entry : settings.tables().included()) {
            if (!skipped.isEmpty() && skipped.keySet().stream().noneMatch(entry::matches)) {
                tenure.status().warn(unmatched(entry));
            } else {
                tenure.status().withdraw(unmatched(entry));
            }
        }
    }

    private static String unmatched(TablePatterns.Entry entry) {
        return "no captured table matches '" + entry.text() + "': name it as in the source, or add it to the capture";
    }

    /** Whether the sink applies a change of this table. If not, the table counts as skipped. */
    boolean takes(String table) {
        boolean takes = listed.computeIfAbsent(table, settings.tables()::matches);
        if (!takes && !Objects.equals(skipped.put(table, true), true)) {
            changed = true;
        }
        return takes;
    }

    /** A snapshot of these tables begins. @param all whether the source has no others but {@code leftOut} */
    void replacing(List<String> tables, boolean all, List<String> leftOut) throws SQLException {
        if (all) {
            skipped.keySet().removeIf(table -> !tables.contains(table) && !leftOut.contains(table));
            paused.clear();
            leftOut.forEach(this::pause);
            replaced.clear();
        }
        tables.forEach(paused::remove);
        tables.forEach(table -> skipped.putIfAbsent(table, false));
        tables.stream().filter(this::takes).forEach(replaced::add);
        changed = true;
        warnOfUnmatched();
        Map<String, String> sources = new HashMap<>();
        for (String table : skipped.keySet()) {
            String rival = settings.tables().matches(table)
                    ? sources.put(settings.copyOf(tenure.database(), table), table)
                    : null;
            if (rival != null) {
                throw new ConnectorProblem(rival + " and " + table
                        + " would share one copy: exclude one, and give it a sink with another schema");
            }
        }
    }

    void forget(String table) {
        changed |= skipped.remove(table) != null;
        changed |= paused.remove(table);
        listed.remove(table);
        replaced.remove(table);
    }

    /** The snapshots of the last transaction are in the database. */
    void committed() throws InterruptedException {
        replaced.forEach(table -> changed |= skipped.replace(table, true, false));
        copied.addAll(replaced);
        replaced.clear();
        store();
    }

    /** Call it before the position passes a skipped change. */
    void store() throws InterruptedException {
        if (changed) {
            StringJoiner lines = new StringJoiner("\n");
            // An earlier release reads each line as a table, and the last line of a table counts.
            paused.forEach(table -> lines.add("~" + URLEncoder.encode(table, StandardCharsets.UTF_8)));
            skipped.forEach((table, skips) ->
                    lines.add((skips ? "-" : "+") + URLEncoder.encode(table, StandardCharsets.UTF_8)));
            tenure.checkpoint().commit(tenure.client().transaction(), lines.toString());
            tenure.checkpoint().await();
            changed = false;
        }
    }
}
