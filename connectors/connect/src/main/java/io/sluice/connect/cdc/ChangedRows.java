package io.sluice.connect.cdc;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.postgres.GeneratedValues;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.postgres.PgType;
import io.sluice.connect.postgres.PgTypes;
import io.sluice.connect.postgres.WalListener;
import io.sluice.protocol.Message;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the changes of one table or partition, whose columns may since have changed. <em>Confined to:</em> the
 * connector's thread.
 */
final class ChangedRows {
    private final TableWatch watch;
    private final PgTable table;
    private final GeneratedValues generated;
    private final RowLayout layout;
    private final ChangeMessages messages;
    private final boolean fits;
    private final boolean generatesKey;

    ChangedRows(
            SqlSession session, TableWatch watch, PgTable table, WalListener.Relation relation, ChangeMessages messages)
            throws SQLException {
        this.watch = watch;
        this.table = table;
        this.messages = messages;
        this.generated = new GeneratedValues(session, table, relation);
        this.generatesKey =
                generated.columns().stream().anyMatch(column -> table.key().contains(column.name()));
        List<String> names = Stream.concat(
                        relation.columns().stream().map(WalListener.Column::name),
                        generated.columns().stream().map(PgTable.Column::name))
                .toList();
        this.fits = table.columns().stream().map(PgTable.Column::name).toList().containsAll(names);
        this.layout =
                messages.many() || (fits && names.size() == table.columns().size())
                        ? RowLayout.of(watch.catalog(), table, names)
                        : formerLayout(session, relation);
    }

    private RowLayout formerLayout(SqlSession session, WalListener.Relation relation) throws SQLException {
        PgTypes types = new PgTypes(session, relation.columns().stream().map(WalListener.Column::typeOid));
        List<RowLayout.Field> fields = new ArrayList<>();
        for (WalListener.Column column : relation.columns()) {
            // Debezium decodes a column by its present type, if it still exists.
            PgType type = table.columns().stream()
                    .filter(present -> present.name().equals(column.name()))
                    .findFirst()
                    .map(watch.catalog()::typeOf)
                    .orElseGet(() -> types.resolve(column.typeOid(), -1, ""));
            fields.add(new RowLayout.Field(column.name(), type, fields.size()));
        }
        for (PgTable.Column column : generated.columns()) {
            fields.add(new RowLayout.Field(column.name(), watch.catalog().typeOf(column), fields.size()));
        }
        return RowLayout.of(table, fields);
    }

    boolean defersKey() {
        return table.deferrable();
    }

    RowLayout layout() {
        return layout;
    }

    /** Returns the messages of a change. If it lacks something, a snapshot takes their place. */
    List<Message> messagesOf(WalListener.Change change) throws SQLException {
        List<@Nullable String> after = change.after();
        List<@Nullable String> before = change.before();
        if ((fits || !messages.many())
                && change.whole()
                && (after == null || (generate(after) && hasKey(after)))
                && (before == null || ((!generatesKey || generate(before)) && hasKey(before)))) {
            return messages.change(layout, before == null && change.update() ? after : before, after);
        }
        watch.require(layout.table(), SnapshotNeed.ROWS, "has a change that lacks columns or values");
        return List.of();
    }

    /** Appends the generated values, and returns whether it could. */
    private boolean generate(List<@Nullable String> row) throws SQLException {
        if (generated.columns().isEmpty()) {
            return true;
        }
        List<@Nullable String> values = generated.of(row);
        return values != null && row.addAll(values);
    }

    private boolean hasKey(List<@Nullable String> row) {
        return layout.key().size() == table.key().size()
                && layout.key().stream().allMatch(field -> field.in(row) != null);
    }
}
