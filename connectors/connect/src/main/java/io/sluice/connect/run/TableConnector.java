package io.sluice.connect.run;

import io.sluice.client.SluiceClient;
import io.sluice.connect.jdbc.SqlSession;
import java.sql.SQLException;
import java.util.List;

/** Copies between one table and one queue. It relies on nothing from one run to the next. */
public interface TableConnector {
    ConnectorSpec spec();

    /** Tries the settings, changes nothing, and throws the first problem. */
    void check(SqlSession database, SluiceClient client) throws SQLException;

    /** What only {@code --check} tries: rights and quotas that a run may need late, or never. */
    default void checkRights(SqlSession database, SluiceClient client) throws SQLException {}

    /** Tries for {@code --check} whether the database has room for all these connectors at once. */
    default void checkRoom(SqlSession database, List<ConnectorSpec> together) throws SQLException {}

    /** Copies while {@link Tenure#lasts}. After any exception it is run again, from the stored positions. */
    void run(Tenure tenure) throws Exception;
}
