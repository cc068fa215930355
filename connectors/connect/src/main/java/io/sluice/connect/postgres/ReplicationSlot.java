package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;

/** A connector's slot, for which PostgreSQL keeps the changes that are not published yet. */
public record ReplicationSlot(SqlSession session, String name) {
    /** Stands for the LSN of a slot that is missing, or has lost its WAL. It is after every position. */
    public static final long LOST = Long.MAX_VALUE;

    private static final int RELEASE_POLLS = 250;
    private static final long POLL_MS = 20;
    private static final String THIS = " FROM pg_replication_slots WHERE slot_name = ?";

    public void check() throws SQLException {
        refuse("the database is a standby: connect to the primary", "pg_is_in_recovery()");
        refuse("wal_level is not logical: set it, and restart PostgreSQL", "current_setting('wal_level') <> 'logical'");
        refuse(
                "the user may not replicate: ALTER ROLE " + PgQueries.user(session) + " REPLICATION",
                "NOT EXISTS (SELECT FROM pg_roles WHERE rolname = current_user AND (rolsuper OR rolreplication)"
                        + " OR rolname = 'rds_replication' AND pg_has_role(oid, 'MEMBER'))");
        refuse(
                "slot " + name + " belongs to another database or plug-in: give the connector another name",
                "(SELECT (database = current_database() AND plugin = 'pgoutput') IS NOT TRUE" + THIS + ")",
                name);
        requireRoomFor(List.of(name));
    }

    /** Refuses a server that cannot have all these slots. */
    public void requireRoomFor(List<String> names) throws SQLException {
        refuse(
                "there is no free replication slot: drop an unused one with pg_drop_replication_slot, or raise"
                        + " max_replication_slots and restart PostgreSQL",
                "(SELECT count(*) FROM pg_replication_slots WHERE slot_name <> ALL (string_to_array(?, ' '))) + ?"
                        + " > current_setting('max_replication_slots')::int",
                String.join(" ", names),
                names.size());
    }

    private void refuse(String problem, String condition, Object... values) throws SQLException {
        if (PgQueries.holds(session, condition, values)) {
            throw new ConnectorProblem(problem);
        }
    }

    /** The LSN from which it has all changes, or {@link #LOST}. */
    public long start() throws SQLException {
        List<String> slot =
                session.row("SELECT confirmed_flush_lsn - '0/0'" + THIS + " AND wal_status <> 'lost'", name);
        return slot.isEmpty() || slot.get(0).isEmpty() ? LOST : Long.parseLong(slot.get(0));
    }

    public boolean exists() throws SQLException {
        return PgQueries.holds(session, "EXISTS (SELECT" + THIS + ")", name);
    }

    public boolean isActive() throws SQLException {
        return PgQueries.holds(session, "(SELECT active" + THIS + ")", name);
    }

    /** Ends the stream and the snapshot of a frozen predecessor. */
    public void take() throws SQLException, InterruptedException {
        session.execute(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database()"
                        + " AND (application_name = ? OR pid = (SELECT active_pid" + THIS + "))",
                PgSnapshot.label(name),
                name);
        for (int i = 0; i < RELEASE_POLLS && isActive(); i++) {
            Thread.sleep(POLL_MS);
        }
        session.commit();
    }

    /** Commits a transaction that the slot sees, so that its position advances also while the tables are idle. */
    public void nudge() throws SQLException {
        session.execute("SELECT pg_logical_emit_message(true, 'sluice', '')");
        session.commit();
    }

    /** Drops what it has kept, and keeps all changes from now on. Waits for the transactions that are writing. */
    public void renew() throws SQLException {
        session.execute("SELECT pg_drop_replication_slot(slot_name)" + THIS, name);
        session.commit();
        session.execute("SELECT pg_create_logical_replication_slot(?, 'pgoutput')", name);
        session.commit();
    }
}
