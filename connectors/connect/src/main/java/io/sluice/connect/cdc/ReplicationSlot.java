package io.sluice.connect.cdc;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;

/** A connector's publication and slot in PostgreSQL. Both have the same name. */
record ReplicationSlot(SqlSession database, String name) {
    static ReplicationSlot of(SqlSession database, String connector) {
        return new ReplicationSlot(database, "sluice_" + connector.replace('-', '_'));
    }

    void check(SqlTable table) throws SQLException {
        require(
                "wal_level is not logical: set it, and restart PostgreSQL",
                "SELECT current_setting('wal_level') = 'logical'");
        require(
                "the user may not replicate: ALTER ROLE ... REPLICATION",
                "SELECT bool_or(rolsuper OR rolreplication OR rolname = 'rds_replication') FROM pg_roles"
                        + " WHERE pg_has_role(oid, 'MEMBER')");
        require(
                table.name() + " is partitioned or a view: capture ordinary tables",
                "SELECT relkind = 'r' FROM pg_class WHERE oid = ?::regclass",
                table.sql());
        require(
                "updates would lack large values: ALTER TABLE " + table.sql() + " REPLICA IDENTITY FULL",
                "SELECT relreplident = 'f' FROM pg_class WHERE oid = ?::regclass",
                table.sql());
        require(
                "slot " + name + " belongs to another database: give the connector another name",
                "SELECT database = current_database() FROM pg_replication_slots WHERE slot_name = ?",
                name);
        require(
                "publication " + name + " lacks " + table.name() + ": if the table was made again, start anew",
                "SELECT pubname IN (SELECT pubname FROM pg_publication_tables WHERE schemaname = ? AND tablename = ?)"
                        + " FROM pg_publication WHERE pubname = ?",
                table.schema(),
                table.name(),
                name);
    }

    /** A query without a row passes. */
    private void require(String problem, String sql, Object... values) throws SQLException {
        if (!database.row("SELECT 1 FROM (" + sql + ") AS test (holds) WHERE holds IS NOT TRUE", values)
                .isEmpty()) {
            throw new ConnectorProblem(problem);
        }
    }

    /** From here on, PostgreSQL keeps all changes of the table. */
    void create(SqlTable table) throws SQLException {
        if (database.row("SELECT 1 FROM pg_publication WHERE pubname = ?", name).isEmpty()) {
            database.execute("CREATE PUBLICATION " + name + " FOR TABLE " + table.sql());
        }
        database.commit();
        database.execute(
                "SELECT pg_create_logical_replication_slot(?, 'pgoutput')"
                        + " WHERE NOT EXISTS (SELECT 1 FROM pg_replication_slots WHERE slot_name = ?)",
                name,
                name);
        database.commit();
    }

    /** Takes the slot from a frozen predecessor, and returns the LSN from which it has all changes. */
    long take() throws SQLException {
        List<String> slot = database.row(
                "SELECT confirmed_flush_lsn - '0/0', pg_terminate_backend(active_pid)"
                        + " FROM pg_replication_slots WHERE slot_name = ? AND wal_status <> 'lost'",
                name);
        database.commit();
        if (slot.isEmpty() || slot.get(0).isEmpty()) {
            throw lost();
        }
        return Long.parseLong(slot.get(0));
    }

    ConnectorProblem lost() {
        return new ConnectorProblem("slot " + name + " no longer has all changes: for a new snapshot, drop it and"
                + " delete the connector's row in sluice_positions");
    }

    /** Commits a transaction that the slot sees. Otherwise it would keep all WAL while the table is idle. */
    void nudge() throws SQLException {
        database.execute("SELECT pg_logical_emit_message(true, 'sluice', '')");
        database.commit();
    }
}
