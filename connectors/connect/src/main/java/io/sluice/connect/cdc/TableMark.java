package io.sluice.connect.cdc;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.postgres.PgCatalog;
import io.sluice.connect.postgres.PgTable;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32;

/**
 * Checksums of a table's entries in the catalogue. They show the statements that change rows without an event, also
 * those that ran while the connector was down. Checkpoints store the components in this order.
 *
 * @param identity the table itself, its place in the publication, and the columns of its key
 * @param keyVersions those of the key's columns, and the unique index that stands in for a primary key
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
record TableMark(
        SnapshotNeed need,
        Sum identity,
        Sum keyVersions,
        Sum columns,
        Sum versions,
        Sum types,
        Sum leaves,
        Sum files,
        Sum description) {
    private static final Sum NO_LIST = new Sum(0, -1);

    /** Of a table whose changes are left out. No table matches it, so each release takes a snapshot next. */
    static final TableMark PAUSED =
            new TableMark(SnapshotNeed.ROWS, NO_LIST, NO_LIST, NO_LIST, NO_LIST, NO_LIST, NO_LIST, NO_LIST, NO_LIST);

    /** Stands for a list, and recognises one that has only grown. */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Sum(int count, long crc) {
        static Sum of(List<?> items) {
            CRC32 crc = new CRC32();
            items.forEach(item -> crc.update((item + "\0").getBytes(StandardCharsets.UTF_8)));
            return new Sum(items.size(), crc.getValue());
        }

        boolean begins(List<?> items) {
            return count <= items.size() && equals(of(items.subList(0, count)));
        }
    }

    static TableMark of(SnapshotNeed need, PgCatalog catalog, PgTable table) {
        String description =
                new String(ChangeMessages.describing(catalog.describe(table)).body(), StandardCharsets.UTF_8);
        return new TableMark(
                need,
                Sum.of(identityOf(table)),
                Sum.of(keyVersionsOf(table)),
                Sum.of(columnsOf(table)),
                Sum.of(versionsOf(table.columns())),
                Sum.of(catalog.typeDefinitions(table)),
                Sum.of(leavesOf(table)),
                Sum.of(filesOf(table)),
                Sum.of(List.of(description)));
    }

    TableMark with(SnapshotNeed next) {
        return new TableMark(next, identity, keyVersions, columns, versions, types, leaves, files, description);
    }

    /** Chooses among a table's unique indexes one with the key that this mark has. */
    PgTable withItsKey(PgTable table) {
        return table.indexes().stream()
                .filter(index -> table.keyIndex() != 0)
                .map(table::keyedBy)
                .filter(keyed -> identity.begins(identityOf(keyed)))
                .findFirst()
                .orElse(table);
    }

    /**
     * What the changes since this mark call for. New files alone mean TRUNCATE or VACUUM FULL, and call for nothing.
     *
     * @param many whether all messages have the present columns, so that older changes must fit those
     */
    SnapshotNeed compare(SqlSession session, PgCatalog catalog, PgTable table, boolean many) throws SQLException {
        boolean rewritten = !files.begins(filesOf(table));
        boolean relabelled = !types.begins(catalog.typeDefinitions(table));
        // Between an index and its successor, two rows may have shared a key.
        boolean byIndex =
                table.keyIndex() != 0 || keyVersions.count() > table.key().size();
        boolean keysChanged = ((rewritten || byIndex) && !keyVersions.equals(Sum.of(keyVersionsOf(table))))
                || (relabelled
                        && keyOf(table).stream()
                                .anyMatch(column ->
                                        !catalog.typeOf(column).baseType().equals(column.type())));
        if (keysChanged || !identity.begins(identityOf(table)) || !leaves.begins(leavesOf(table))) {
            return SnapshotNeed.ROWS;
        }
        boolean altered = !versions.equals(Sum.of(versionsOf(table.columns())));
        List<PgTable.Column> added = table.columns().stream()
                .filter(column -> column.number() > columns.count())
                .toList();
        // A column that was dropped and added again has lost its values.
        boolean reshaped = !columns.begins(columnsOf(table)) && (many || !added.isEmpty());
        boolean filled = added.stream().anyMatch(column -> column.backfilled() || (many && !column.nullable()));
        boolean attached = table.hasRowsIn(
                session, table.leaves().subList(leaves.count(), table.leaves().size()));
        return (rewritten && altered) || relabelled || reshaped || filled || attached
                ? SnapshotNeed.VALUES
                : SnapshotNeed.NONE;
    }

    private static List<PgTable.Column> keyOf(PgTable table) {
        return table.key().stream()
                .flatMap(name ->
                        table.columns().stream().filter(column -> column.name().equals(name)))
                .toList();
    }

    /** Once a key is no longer deferrable, nothing would look for shared keys in its older changes. */
    private static List<?> identityOf(PgTable table) {
        List<Object> parts = new ArrayList<>(List.of(
                table.oid(),
                table.membership(),
                keyOf(table).stream().map(PgTable.Column::number).toList()));
        if (table.deferrable()) {
            parts.add("deferrable");
        }
        return parts;
    }

    /** By their numbers, so a dropped one leaves a gap. */
    private static List<String> columnsOf(PgTable table) {
        List<String> all = new ArrayList<>();
        for (PgTable.Column column : table.columns()) {
            all.addAll(Collections.nCopies(column.number() - 1 - all.size(), ""));
            all.add(column.name() + " " + column.typeOid());
        }
        return all;
    }

    private static List<String> versionsOf(List<PgTable.Column> columns) {
        return columns.stream().map(PgTable.Column::version).toList();
    }

    private static List<String> keyVersionsOf(PgTable table) {
        List<String> all = new ArrayList<>(versionsOf(keyOf(table)));
        if (table.keyIndex() != 0) {
            all.add("index " + table.keyIndex());
        }
        return all;
    }

    private static List<String> leavesOf(PgTable table) {
        return table.leaves().stream()
                .map(leaf -> leaf.oid()
                        + leaf.fullName()
                        + leaf.attachment()
                        + (table.isPublishedByLeaves() ? " " + leaf.member() : ""))
                .toList();
    }

    private static List<Long> filesOf(PgTable table) {
        return table.leaves().stream().map(PgTable.Leaf::file).toList();
    }
}
