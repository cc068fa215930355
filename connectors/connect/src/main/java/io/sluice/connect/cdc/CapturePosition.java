package io.sluice.connect.cdc;

import io.sluice.connect.postgres.PgSnapshot;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a capture has published.
 *
 * @param tables by {@code schema.table}
 * @param overlaps snapshots that are ahead of {@code wal}, or unfinished
 */
record CapturePosition(WalMark wal, Map<String, TableMark> tables, List<Overlap> overlaps) {
    /** The snapshot of these tables includes the changes that it shows, so those are not published again. */
    record Overlap(Set<String> tables, PgSnapshot.Visibility visibility) {}

    CapturePosition at(WalMark next) {
        return new CapturePosition(
                next,
                tables,
                overlaps.isEmpty()
                        ? overlaps
                        : overlaps.stream()
                                .filter(overlap -> overlap.visibility().endLsn() > next.lsn()
                                        || overlap.tables().stream().anyMatch(this::isDue))
                                .toList());
    }

    /** @param mark null to forget the table */
    CapturePosition with(String table, @Nullable TableMark mark) {
        Map<String, TableMark> next = new LinkedHashMap<>(tables);
        if (mark == null) {
            next.remove(table);
        } else {
            next.put(table, mark);
        }
        return new CapturePosition(wal, next, overlaps);
    }

    CapturePosition needing(String table, SnapshotNeed need) {
        return with(table, Objects.requireNonNull(tables.get(table)).with(need));
    }

    /** A newer snapshot shows all that an older one of the same tables did. */
    CapturePosition overlapping(Overlap added) {
        return new CapturePosition(
                wal,
                tables,
                Stream.concat(
                                overlaps.stream()
                                        .filter(older -> !added.tables().containsAll(older.tables())),
                                Stream.of(added))
                        .toList());
    }

    SnapshotNeed needOf(String table) {
        return Objects.requireNonNull(tables.get(table)).need();
    }

    private boolean isDue(String table) {
        TableMark mark = tables.getOrDefault(table, TableMark.PAUSED);
        return !mark.equals(TableMark.PAUSED) && mark.need() != SnapshotNeed.NONE;
    }

    /** Whether a snapshot may have emptied the table's copies without filling them. No commit may follow yet. */
    boolean isUnfinished(String table) {
        return isDue(table)
                && overlaps.stream().anyMatch(overlap -> overlap.tables().contains(table));
    }

    SnapshotNeed greatestNeed() {
        return tables.values().stream()
                .filter(mark -> !mark.equals(TableMark.PAUSED))
                .map(TableMark::need)
                .reduce(SnapshotNeed.NONE, SnapshotNeed::or);
    }

    List<String> paused() {
        return tables.keySet().stream()
                .filter(table -> TableMark.PAUSED.equals(tables.get(table)))
                .toList();
    }

    /** Whether a past or a coming snapshot has the changes of this transaction to this table. */
    boolean snapshotCovers(String table, int xid) {
        for (Overlap overlap : overlaps) {
            if (overlap.tables().contains(table) && overlap.visibility().shows(xid)) {
                return true;
            }
        }
        return needOf(table) != SnapshotNeed.NONE;
    }
}
