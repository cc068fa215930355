package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.SqlSession;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Lets PostgreSQL compute the generated columns of a changed row, which its stream leaves out. Their expressions depend
 * on that row alone. <em>Confined to:</em> the thread of its session.
 */
public final class GeneratedValues {
    private final SqlSession session;
    private final Map<Integer, PgTable.Column> inputs = new TreeMap<>();
    private final List<PgTable.Column> columns;
    private final String query;

    public GeneratedValues(SqlSession session, PgTable table, WalListener.Relation relation) {
        this.session = session;
        long leafOid = table.leaves().stream()
                .filter(leaf -> leaf.fullName().equals(relation.table()))
                .findFirst()
                .orElseThrow()
                .oid();
        List<String> names =
                relation.columns().stream().map(WalListener.Column::name).toList();
        columns = table.columns().stream()
                .filter(column -> column.isGenerated() && !names.contains(column.name()))
                .toList();
        // A cast to text would spell some types in another way than format does.
        query = columns.stream()
                .map(column -> "CAST(" + column.expression() + " AS " + column.type() + ")")
                .map(value -> "CASE WHEN num_nulls(" + value + ") = 0 THEN format('%s', " + value + ") END")
                .collect(Collectors.joining(", ", "SELECT ", " FROM (SELECT " + leafOid + "::oid AS tableoid"));
        table.columns().stream()
                .filter(column -> names.contains(column.name()))
                .filter(input ->
                        columns.stream().anyMatch(column -> column.expression().contains(input.sql())))
                .forEach(input -> inputs.put(names.indexOf(input.name()), input));
    }

    public List<PgTable.Column> columns() {
        return columns;
    }

    /** Returns their values, or null if the row is from before a change of the schema and does not fit. */
    public @Nullable List<@Nullable String> of(List<@Nullable String> row) throws SQLException {
        StringBuilder sql = new StringBuilder(query);
        for (Map.Entry<Integer, PgTable.Column> input : inputs.entrySet()) {
            PgTable.Column column = input.getValue();
            sql.append(", CAST(" + literal(row.get(input.getKey())) + " AS " + column.type() + ")" + column.collation()
                    + " AS " + column.sql());
        }
        // In a prepared statement, the driver would take the operator ? for a parameter.
        try (Statement statement = session.connection().createStatement()) {
            statement.setEscapeProcessing(false);
            ResultSet result = statement.executeQuery(sql + ") changed");
            result.next();
            List<@Nullable String> values = new ArrayList<>();
            for (int i = 1; i <= columns.size(); i++) {
                values.add(result.getString(i));
            }
            return values;
        } catch (SQLException e) {
            // Bad data, a domain's constraint, an exception of a function, and a missing column.
            if (!String.valueOf(e.getSQLState()).matches("(22|23|P0).*|42703")) {
                throw e;
            }
            session.rollback();
            return null;
        }
    }

    private String literal(@Nullable String value) throws SQLException {
        return value == null
                ? "NULL"
                : "'" + session.connection().unwrap(PGConnection.class).escapeLiteral(value) + "'";
    }
}
