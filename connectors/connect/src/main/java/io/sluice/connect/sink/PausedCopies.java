package io.sluice.connect.sink;

import io.sluice.connect.jdbc.ForeignKey;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.run.ConnectorStatus;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The copies of the tables that the capture has paused. They get no changes, so their rows can lose their parents. The
 * sink deletes such rows, which the source no longer has in that form. <em>Confined to:</em> the connector's thread.
 */
final class PausedCopies {
    private final SqlSession session;
    private final SchemaSettings settings;
    private final CopyTables copies;
    private final ConnectorStatus status;
    /** The source's name by the copy's quoted one. */
    private final Map<String, String> sources = new HashMap<>();

    PausedCopies(SqlSession session, SchemaSettings settings, CopyTables copies, ConnectorStatus status) {
        this.session = session;
        this.settings = settings;
        this.copies = copies;
        this.status = status;
    }

    /** @param tables all that are paused now, by the source's {@code schema.table} */
    void set(List<String> tables) throws SQLException {
        sources.clear();
        for (String table : tables) {
            sources.put(settings.sqlOf(session, table), table);
            status.warn(warning(table));
        }
    }

    /** The table has a new snapshot, or has left the capture. */
    void withdraw(String table) {
        status.withdraw(warning(table));
    }

    private static String warning(String table) {
        return "the capture has paused " + table + ", so its copy is out of date";
    }

    boolean hasChildOf(ForeignKey key) {
        return sources.containsKey(key.child().table());
    }

    /** Whether only the parent is paused. The capture does not know a key that only the copy has, or still has. */
    boolean hasOnlyParentOf(ForeignKey key) {
        return sources.containsKey(key.parent().table()) && !hasChildOf(key);
    }

    /** The foreign keys from and to this table's copy. */
    List<ForeignKey> keysOf(String table) throws SQLException {
        return copies.foreignKeys().stream()
                .filter(key -> table.equals(sources.get(key.child().table()))
                        || table.equals(sources.get(key.parent().table())))
                .toList();
    }

    /** The foreign keys that refer to the child of this one. */
    List<ForeignKey> keysBelow(ForeignKey above) throws SQLException {
        return copies.foreignKeys().stream()
                .filter(key -> key.parent().table().equals(above.child().table()))
                .toList();
    }
}
