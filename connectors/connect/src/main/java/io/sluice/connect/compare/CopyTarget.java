package io.sluice.connect.compare;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import java.sql.SQLException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A sink, which knows where the rows of a source table go. */
public interface CopyTarget {
    /**
     * @param table null if the target lacks it
     * @param columns for each name of a column of the copy, that of the source
     */
    record Copy(@Nullable SqlTable table, Map<String, String> columns) {}

    /** Returns null if the sink leaves this table out. */
    @Nullable
    Copy copyOf(SqlSession target, SqlTable source) throws SQLException;
}
