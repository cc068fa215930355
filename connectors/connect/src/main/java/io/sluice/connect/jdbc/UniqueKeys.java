package io.sluice.connect.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the unique indexes that can stand in for a primary key: valid and immediate ones, without a condition or an
 * expression, over whole columns that are NOT NULL. Stateless.
 */
public final class UniqueKeys {
    /** A query for such indexes of {@code pg_class c}. The columns of INCLUDE follow those of the key. */
    public static final String OF_PG_CLASS = """
            SELECT indexrelid AS oid, ARRAY(SELECT attname FROM pg_attribute
                WHERE attrelid = c.oid AND attnum = ANY (numbers) ORDER BY array_position(numbers, attnum)) AS columns
              FROM pg_index, LATERAL (SELECT (indkey::int2[])[0:indnkeyatts - 1] AS numbers) keyed
             WHERE indrelid = c.oid AND indisunique AND indisvalid AND indimmediate
               AND indpred IS NULL AND indexprs IS NULL
               AND NOT EXISTS (SELECT FROM pg_attribute
                    WHERE attrelid = c.oid AND attnum = ANY (numbers) AND NOT attnotnull)
               AND NOT EXISTS (SELECT FROM pg_constraint
                    WHERE conrelid = c.oid AND contype = 'n' AND NOT convalidated AND conkey && numbers)""";

    // Each query gives index, column, and whether that column suits a key.
    private static final String OF_POSTGRESQL = """
            SELECT i.oid, name, 1 FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace,
                   LATERAL (%s) i, unnest(i.columns) WITH ORDINALITY part (name, place)
             WHERE nspname = ? AND relname = ? ORDER BY i.oid, place""".formatted(OF_PG_CLASS);

    private static final String OF_MARIADB = """
            SELECT index_name, column_name, nullable <> 'YES' AND sub_part IS NULL FROM information_schema.statistics
             WHERE table_schema = ? AND table_name = ? AND non_unique = 0""";

    private static final String OF_H2 = """
            SELECT i.index_name, i.column_name, CASE c.is_nullable WHEN 'NO' THEN 1 ELSE 0 END
              FROM information_schema.index_columns i JOIN information_schema.columns c
                ON c.table_schema = i.table_schema AND c.table_name = i.table_name AND c.column_name = i.column_name
             WHERE i.table_schema = ? AND i.table_name = ? AND i.is_unique ORDER BY 1, i.ordinal_position""";

    private UniqueKeys() {}

    /** Gives a table without a primary key its first such index as the key, if it has one. */
    public static SqlTable keyed(SqlSession session, SqlTable table) throws SQLException {
        return keyed(session, table, column -> true);
    }

    /** @param usable must hold for each column of the index */
    public static SqlTable keyed(SqlSession session, SqlTable table, Predicate<SqlColumn> usable) throws SQLException {
        if (!table.key().isEmpty()) {
            return table;
        }
        return read(session, table).stream()
                .filter(key -> key.stream().allMatch(usable))
                .findFirst()
                .map(key -> new SqlTable(table.schema(), table.name(), table.sql(), table.columns(), key))
                .orElse(table);
    }

    /** The columns of each such index. */
    public static List<List<SqlColumn>> read(SqlSession session, SqlTable table) throws SQLException {
        String query = switch (session.dialect()) {
            case POSTGRESQL -> OF_POSTGRESQL;
            case MARIADB -> OF_MARIADB;
            case H2 -> OF_H2;
        };
        List<List<String>> rows = session.rows(query, table.schema(), table.name());
        Map<String, List<SqlColumn>> keys = new LinkedHashMap<>();
        rows.forEach(row ->
                keys.computeIfAbsent(row.get(0), index -> new ArrayList<>()).add(table.column(row.get(1))));
        rows.stream().filter(row -> !row.get(2).equals("1")).forEach(row -> keys.remove(row.get(0)));
        return List.copyOf(keys.values());
    }
}
