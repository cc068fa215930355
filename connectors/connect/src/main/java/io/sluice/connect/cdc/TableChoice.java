package io.sluice.connect.cdc;

import io.sluice.connect.postgres.PgCatalog;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.postgres.TableChecks;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The tables of a capture, split into those that it captures and those that are paused.
 *
 * @param paused cause and remedy, by {@code schema.table}
 */
record TableChoice(PgCatalog all, Map<String, String> paused) {
    /** Also pauses the tables that refer to one with a problem, since their rows would lack parents in a copy. */
    static TableChoice of(PgCatalog all, Map<String, String> problems) {
        Map<String, String> paused = new LinkedHashMap<>();
        Map<Long, String> culprits = new HashMap<>();
        Queue<PgTable> parents = new ArrayDeque<>();
        for (PgTable table : all.tables()) {
            String problem = problems.get(table.fullName());
            if (problem != null) {
                paused.put(table.fullName(), problem);
                culprits.put(table.oid(), table.fullName());
                parents.add(table);
            }
        }
        for (PgTable parent = parents.poll(); parent != null; parent = parents.poll()) {
            String culprit = culprits.get(parent.oid());
            for (PgTable table : all.tables()) {
                if (table.parents().contains(parent.oid()) && culprits.putIfAbsent(table.oid(), culprit) == null) {
                    paused.put(
                            table.fullName(),
                            "its foreign keys lead to " + culprit + ", which is paused: correct or exclude that table");
                    parents.add(table);
                }
            }
        }
        return new TableChoice(all, paused);
    }

    PgCatalog captured() {
        return all.with(all.tables().stream()
                .filter(table -> !paused.containsKey(table.fullName()))
                .toList());
    }

    /** A paused table stays published if that does no harm, since the user may lack the right to add it again. */
    List<PgTable> published() {
        return all.tables().stream()
                .filter(table -> !paused.containsKey(table.fullName()) || TableChecks.mayStayPublished(table))
                .toList();
    }

    /** The paused tables, and the entries of the settings that match no table. */
    Map<String, String> problems() {
        Map<String, String> problems = new LinkedHashMap<>();
        all.unmatched().forEach(entry -> problems.put(entry, PgCatalog.noMatch(entry)));
        problems.putAll(paused);
        return problems;
    }
}
