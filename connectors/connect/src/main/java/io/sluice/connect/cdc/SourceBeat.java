package io.sluice.connect.cdc;

import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.List;

/**
 * A number in the connector's row of {@code sluice_positions} that rises before each batch, and that the batch's
 * checkpoint repeats. So a database that has lost a published change also has a smaller number than the checkpoint. A
 * person asks for a snapshot by overwriting it.
 */
record SourceBeat(Tenure tenure, String connector) {
    boolean asksForSnapshot() throws SQLException {
        return tenure.position().read().equals(ChangeLayout.SNAPSHOT);
    }

    /** Whether the connector has made its slot, and will not make a new one. */
    static boolean hasStarted(SqlSession session, String connector) throws SQLException {
        return !session.row("SELECT to_regclass('sluice_positions')").get(0).isEmpty()
                && !session.row("SELECT 1 FROM sluice_positions WHERE connector = ? AND reached ~ '^[0-9]'", connector)
                        .isEmpty();
    }

    /** Makes it smaller than that of any checkpoint. */
    void spoil() throws SQLException {
        set(-1);
    }

    void set(long beat) throws SQLException {
        tenure.position().commit(String.valueOf(beat));
    }

    /** Commits and returns the next number. @param least that of the checkpoint */
    long next(long least) throws SQLException {
        List<String> row =
                tenure.database().row("SELECT reached FROM sluice_positions WHERE connector = ? FOR UPDATE", connector);
        if (row.isEmpty() || row.get(0).equals(ChangeLayout.SNAPSHOT) || !tenure.lasts()) {
            throw new RunEnded();
        }
        long beat = row.get(0).matches("-?\\d{1,18}") ? Long.parseLong(row.get(0)) : 0;
        if (beat < least) {
            throw needsSnapshot(
                    connector, "the database went back in time, so its copies may have rows that it has lost");
        }
        set(beat + 1);
        return beat + 1;
    }

    static ConnectorProblem needsSnapshot(String connector, String cause) {
        return new ConnectorProblem(
                cause + ". To replace the copies by a new snapshot: " + ChangeLayout.askForSnapshot(connector));
    }
}
