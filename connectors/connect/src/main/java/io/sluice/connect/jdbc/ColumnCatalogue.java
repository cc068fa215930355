package io.sluice.connect.jdbc;

import io.sluice.connect.jdbc.SqlColumn.Details;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.core.BaseConnection;

/** Reads what JDBC's metadata does not say about the columns of one table. */
final class ColumnCatalogue {
    // Each query gives name, definition, origin, whether texts are folded, and the name of the base type.
    // PostgreSQL's descends through domains and arrays.
    private static final String OF_POSTGRESQL = """
            WITH RECURSIVE base AS (
                SELECT attname, attgenerated, attidentity, attcollation, atttypid AS id, atttypmod AS modifier,
                       false AS listed, 0 AS depth
                  FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
                 WHERE nspname = ? AND relname = ? AND attnum > 0 AND NOT attisdropped
              UNION ALL
                SELECT attname, attgenerated, attidentity, attcollation,
                       CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END,
                       greatest(modifier, typtypmod), listed OR typtype <> 'd', depth + 1
                  FROM base JOIN pg_type t ON t.oid = id
                 WHERE typtype = 'd' OR EXISTS (SELECT FROM pg_type e WHERE e.oid = t.typelem AND e.typarray = id))
            SELECT DISTINCT ON (attname) attname, format_type(id, modifier) || CASE WHEN listed THEN '[]' ELSE '' END,
                   CASE WHEN attgenerated <> '' THEN 'COMPUTED' WHEN attidentity = 'a' THEN 'IDENTITY'
                        ELSE 'WRITTEN' END,
                   (typname = 'citext' OR collisdeterministic IS FALSE)::int,
                   CASE WHEN listed THEN '_' ELSE '' END || typname
              FROM base JOIN pg_type t ON t.oid = id LEFT JOIN pg_collation c ON c.oid = attcollation
             ORDER BY attname, depth DESC""";
    private static final String OF_MARIADB = """
            SELECT column_name, column_type, IF(is_generated = 'ALWAYS', 'COMPUTED', 'WRITTEN'),
                   collation_name NOT LIKE '%nopad_bin', data_type
              FROM information_schema.columns WHERE table_schema = ? AND table_name = ?""";
    private static final String OF_H2 = """
            SELECT column_name, LOWER(data_type) || COALESCE('(' || COALESCE(character_maximum_length || '',
                       datetime_precision || '', numeric_precision || ',' || numeric_scale) || ')', ''),
                   CASE WHEN is_generated = 'ALWAYS' THEN 'COMPUTED' WHEN identity_generation = 'ALWAYS' THEN 'IDENTITY'
                        ELSE 'WRITTEN' END, 0, data_type
              FROM information_schema.columns WHERE table_schema = ? AND table_name = ?""";
    private static final Pattern MODIFIERS = Pattern.compile("\\((\\d{1,9})(?:,(-?\\d{1,9}))?\\)");
    private static final Pattern WITH_SECONDS =
            Pattern.compile("_?(time(stamp)?(tz| .*)?|datetime|interval)", Pattern.CASE_INSENSITIVE);

    private final SqlSession session;
    private final Map<String, List<String>> byName = new HashMap<>();

    ColumnCatalogue(SqlSession session, String schema, String table) throws SQLException {
        this.session = session;
        String query = switch (session.dialect()) {
            case POSTGRESQL -> OF_POSTGRESQL;
            case MARIADB -> OF_MARIADB;
            case H2 -> OF_H2;
        };
        session.rows(query, schema, table).forEach(row -> byName.put(row.get(0), row));
    }

    /** @param row of {@link java.sql.DatabaseMetaData#getColumns} */
    SqlColumn column(ResultSet row) throws SQLException {
        String name = row.getString("COLUMN_NAME");
        List<String> facts = byName.get(name);
        if (facts == null) {
            throw new SQLException("column " + name + " was added while its table was read", "40000");
        }
        boolean required = "NO".equals(row.getString("IS_NULLABLE"))
                && row.getString("COLUMN_DEF") == null
                && !"YES".equals(row.getString("IS_AUTOINCREMENT"))
                && !"YES".equals(row.getString("IS_GENERATEDCOLUMN"));
        int type = row.getInt("DATA_TYPE");
        String typeName = row.getString("TYPE_NAME");
        if (session.dialect() == SqlDialect.POSTGRESQL && (type == Types.DISTINCT || type == Types.ARRAY)) {
            typeName = facts.get(4);
            type = facts.get(1).endsWith("[]")
                    ? Types.ARRAY
                    : session.connection()
                            .unwrap(BaseConnection.class)
                            .getTypeInfo()
                            .getSQLType(typeName);
        }
        return new SqlColumn(name, session.dialect().quote(name), type, typeName, required, details(facts));
    }

    private Details details(List<String> facts) {
        Matcher modifiers = MODIFIERS.matcher(facts.get(1));
        boolean bounded = modifiers.find();
        int size = bounded ? Integer.parseInt(modifiers.group(1)) : Details.UNBOUNDED;
        int scale = bounded && modifiers.group(2) != null ? Integer.parseInt(modifiers.group(2)) : Details.UNBOUNDED;
        if (WITH_SECONDS.matcher(facts.get(4)).matches()) {
            int usual = session.dialect() == SqlDialect.MARIADB ? 0 : 6;
            scale = bounded ? size : usual;
        } else if (facts.get(4).matches("_?money")) {
            scale = 2;
        }
        return new Details(
                facts.get(1),
                size,
                scale,
                SqlColumn.Origin.valueOf(facts.get(2)),
                facts.get(3).equals("1"));
    }
}
