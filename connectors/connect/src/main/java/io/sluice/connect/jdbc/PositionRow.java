package io.sluice.connect.jdbc;

import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A connector's row in the table {@code sluice_positions} of its database.
 *
 * <p><em>Invariants:</em> only the instance that claimed the row last can commit through it. <em>Confined to:</em> the
 * connector's thread.
 */
public final class PositionRow {
    private final SqlSession session;
    private final String connector;
    private final String subject;
    private final String owner = UUID.randomUUID().toString();

    /** @param subject what the connector copies: a position is void for another table or queue */
    public PositionRow(SqlSession session, String connector, String subject) {
        this.session = session;
        this.connector = connector;
        this.subject = subject;
    }

    /** The id of the connector's checkpoint in Sluice, or null before its first run. Changes nothing. */
    public @Nullable String checkpointId() throws SQLException {
        List<String> row = hasTable()
                ? session.row("SELECT checkpoint_id, subject FROM sluice_positions WHERE connector = ?", connector)
                : List.of();
        if (!row.isEmpty() && !row.get(1).equals(subject)) {
            throw new ConnectorProblem("the connector's stored position is for '" + row.get(1) + "', not for '"
                    + subject + "': to start again, give the connector another name");
        }
        return row.isEmpty() ? null : row.get(0);
    }

    private boolean hasTable() throws SQLException {
        return SqlTable.find(session, "sluice_positions") != null;
    }

    /** Tries the rights that a connector needs for its row. Changes nothing. */
    public void checkRights() throws SQLException {
        if (hasTable()) {
            String rights = "SELECT, INSERT, UPDATE ON sluice_positions";
            session.requireRight("INSERT INTO sluice_positions SELECT * FROM sluice_positions WHERE 1 = 0", rights);
            session.requireRight("UPDATE sluice_positions SET holder = holder, reached = reached WHERE 1 = 0", rights);
        } else {
            session.requireCreate("", "sluice_positions");
        }
    }

    /** Makes the table if need be, and tries the right to insert. */
    public void prepare() throws SQLException {
        if (!hasTable()) {
            try {
                session.execute("CREATE TABLE sluice_positions (connector VARCHAR(40) PRIMARY KEY,"
                        + " subject VARCHAR(400), checkpoint_id VARCHAR(64), holder VARCHAR(36), reached VARCHAR(64))");
                session.commit();
            } catch (SQLException e) {
                // Another connector may have been faster.
                session.rollback();
                if (!hasTable()) {
                    throw e;
                }
            }
        }
        session.execute("INSERT INTO sluice_positions SELECT * FROM sluice_positions WHERE 1 = 0");
        session.commit();
    }

    /** Fails if another instance was faster, so all agree on one checkpoint. */
    public void create(String checkpointId) throws SQLException {
        session.execute("INSERT INTO sluice_positions VALUES (?, ?, ?, '', '')", connector, subject, checkpointId);
        session.commit();
    }

    /** Fences all earlier instances. */
    public void claim(String checkpointId) throws SQLException {
        session.dialect().evict(session, checkpointId);
        session.execute("UPDATE sluice_positions SET holder = ? WHERE connector = ?", owner, connector);
        session.commit();
    }

    /** The position that was committed last; empty at first. */
    public String read() throws SQLException {
        List<String> row = session.row(
                "SELECT reached FROM sluice_positions WHERE connector = ? AND holder = ?", connector, owner);
        session.commit();
        if (row.isEmpty()) {
            throw fenced();
        }
        return row.get(0);
    }

    /** Commits the open transaction together with a position. */
    public void commit(String position) throws SQLException {
        if (session.execute(
                        "UPDATE sluice_positions SET reached = ? WHERE connector = ? AND holder = ?",
                        position,
                        connector,
                        owner)
                != 1) {
            session.rollback();
            throw fenced();
        }
        session.commit();
    }

    private static SQLException fenced() {
        return new SQLException("another instance has taken over", "40000");
    }
}
