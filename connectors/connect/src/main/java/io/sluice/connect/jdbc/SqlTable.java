package io.sluice.connect.jdbc;

import io.sluice.connect.settings.ConnectorProblem;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table as the database describes it. Statements use only these names, never those of the settings.
 *
 * @param sql its quoted name, with the schema
 * @param key the columns of its primary key, perhaps none
 */
public record SqlTable(String schema, String name, String sql, List<SqlColumn> columns, List<SqlColumn> key) {
    /** @param given {@code table} or {@code schema.table} */
    public static SqlTable read(SqlSession session, String given) throws SQLException {
        SqlTable table = find(session, given);
        if (table == null) {
            throw new ConnectorProblem("there is no table '" + given + "': create it, or name it as SCHEMA.TABLE");
        }
        return table;
    }

    /** Tries the name as it is, then as the database stores a name without quotes. */
    static @Nullable SqlTable find(SqlSession session, String given) throws SQLException {
        SqlTable exact = describe(session, given);
        boolean upper = session.dialect() == SqlDialect.H2;
        return exact != null
                ? exact
                : describe(session, upper ? given.toUpperCase(Locale.ROOT) : given.toLowerCase(Locale.ROOT));
    }

    /** The table of exactly this name, or null. */
    public static @Nullable SqlTable describe(SqlSession session, String given) throws SQLException {
        Connection connection = session.connection();
        SqlDialect dialect = session.dialect();
        boolean maria = dialect == SqlDialect.MARIADB;
        int dot = given.indexOf('.');
        String current = Objects.requireNonNullElse(maria ? connection.getCatalog() : connection.getSchema(), "");
        String schema = dot < 0 ? current : given.substring(0, dot);
        String name = given.substring(dot + 1);
        ColumnCatalogue catalogue = new ColumnCatalogue(session, schema, name);
        DatabaseMetaData meta = connection.getMetaData();
        Map<String, SqlColumn> columns = new LinkedHashMap<>();
        try (ResultSet rows = meta.getColumns(maria ? schema : null, schema, name, "%")) {
            while (rows.next()) {
                // The driver takes the names for patterns.
                if (name.equals(rows.getString("TABLE_NAME"))
                        && schema.equals(rows.getString(maria ? "TABLE_CAT" : "TABLE_SCHEM"))) {
                    columns.put(rows.getString("COLUMN_NAME"), catalogue.column(rows));
                }
            }
        }
        if (columns.isEmpty()) {
            return null;
        }
        if (maria
                && session.row(
                                "SELECT 1 FROM information_schema.tables JOIN information_schema.engines USING (engine)"
                                        + " WHERE table_schema = ? AND table_name = ? AND transactions = 'YES'",
                                schema,
                                name)
                        .isEmpty()) {
            throw new ConnectorProblem("table " + given + " has no transactions: use ENGINE=InnoDB");
        }
        List<SqlColumn> key = new ArrayList<>();
        try (ResultSet rows = meta.getPrimaryKeys(maria ? schema : null, schema, name)) {
            while (rows.next()) {
                key.add(Objects.requireNonNull(columns.get(rows.getString("COLUMN_NAME"))));
            }
        }
        return new SqlTable(
                schema, name, dialect.quote(schema) + "." + dialect.quote(name), List.copyOf(columns.values()), key);
    }

    /** The column of this name, or else of this name in another case. */
    public SqlColumn column(String given) {
        return Stream.concat(
                        columns.stream().filter(column -> column.name().equals(given)),
                        columns.stream().filter(column -> column.name().equalsIgnoreCase(given)))
                .findFirst()
                .orElseThrow(() -> new ConnectorProblem("table " + name + " has no column '" + given + "'; it has "
                        + columns.stream().map(SqlColumn::name).collect(Collectors.joining(", "))));
    }
}
