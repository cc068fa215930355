package io.sluice.connect.jdbc;

import io.sluice.connect.settings.ConnectorProblem;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes and deletes the rows of one table in the open transaction. It never takes one key for another, whatever the
 * collation says. <em>Confined to:</em> the session's thread.
 */
public final class RowStatements {
    private static final int ROWS_IN_A_STATEMENT = 50;
    private static final int MAX_PARAMETERS = 2_000;
    private static final int MARIADB_SEVERAL_ROWS = 1242;

    private final SqlSession session;
    private final SqlDialect dialect;
    private final SqlTable table;
    private final TableRules rules;
    private final String scope;

    /** @param withHeirs whether deletions and changes of keys reach the tables that inherit from this one */
    public RowStatements(SqlSession session, SqlTable table, boolean withHeirs) throws SQLException {
        this.session = session;
        this.dialect = session.dialect();
        this.table = table;
        this.rules = TableRules.read(session, table);
        this.scope = (rules.hasHeirs() && !withHeirs ? "ONLY " : "") + table.sql();
    }

    public TableRules rules() {
        return rules;
    }

    public void requireUpserts() {
        if (rules.defersKey()) {
            throw new ConnectorProblem("table " + table.name() + " has a deferrable primary key, by which PostgreSQL"
                    + " cannot upsert: drop that key, and add it without DEFERRABLE");
        }
    }

    /** Tries rights and policies, and changes nothing. @param commands of INSERT, UPDATE and DELETE */
    public void requireRights(List<SqlColumn> columns, String... commands) throws SQLException {
        for (String command : commands) {
            String sql = switch (command) {
                case "INSERT" -> head(columns) + "(" + list(columns, column -> "DEFAULT") + ")";
                case "UPDATE" ->
                    "UPDATE " + scope + " SET "
                            + list(
                                    columns,
                                    column -> column.sql() + " = " + (column.isIdentity() ? "DEFAULT" : column.sql()));
                default -> "DELETE FROM " + scope + " WHERE " + all(table.key(), column -> column.sql() + " IS NULL");
            };
            session.requireRight("EXPLAIN " + sql, "SELECT, " + String.join(", ", commands) + " ON " + table.sql());
            TableRules.requirePolicy(session, table, command);
        }
    }

    /** Puts several rows into a statement, which spares the database most of its work for each. */
    public void insert(List<SqlColumn> columns, List<List<@Nullable Object>> rows) throws SQLException {
        int width = Math.max(1, Math.min(ROWS_IN_A_STATEMENT, MAX_PARAMETERS / columns.size()));
        // MariaDB's driver sends a batch as one command by itself.
        int joinedCount = dialect == SqlDialect.POSTGRESQL ? rows.size() - rows.size() % width : 0;
        String marks = marks(columns);
        batch(
                head(columns) + String.join(", ", Collections.nCopies(width, marks)),
                width,
                rows.subList(0, joinedCount));
        batch(head(columns) + marks, 1, rows.subList(joinedCount, rows.size()));
    }

    /** Inserts each row, or updates the one with its primary key. */
    public void upsert(List<SqlColumn> columns, List<List<@Nullable Object>> rows) throws SQLException {
        switch (dialect) {
            case POSTGRESQL -> upsertInPostgres(columns, rows);
            case MARIADB -> upsertInMaria(columns, rows);
            case H2 -> upsertInH2(columns, rows);
        }
    }

    /** H2 would turn bytes without a cast into a text. */
    private void upsertInH2(List<SqlColumn> columns, List<List<@Nullable Object>> rows) throws SQLException {
        String marks =
                list(columns, column -> column.isBinary() || column.typeName().equals("JSON") ? "?::VARBINARY" : "?");
        List<SqlColumn> changing =
                columns.stream().filter(column -> !column.isIdentity()).toList();
        batch(
                "MERGE INTO " + table.sql() + " kept USING (VALUES (" + marks + ")) given"
                        + names(columns)
                        + " ON "
                        + all(table.key(), column -> "kept." + column.sql() + " = given." + column.sql())
                        + (changing.isEmpty()
                                ? ""
                                : " WHEN MATCHED THEN UPDATE SET "
                                        + list(changing, column -> column.sql() + " = given." + column.sql()))
                        + " WHEN NOT MATCHED THEN INSERT" + names(columns) + " OVERRIDING SYSTEM VALUE VALUES ("
                        + list(columns, column -> "given." + column.sql()) + ")",
                1,
                rows);
    }

    private void upsertInPostgres(List<SqlColumn> columns, List<List<@Nullable Object>> rows) throws SQLException {
        List<SqlColumn> changing =
                columns.stream().filter(column -> !column.isIdentity()).toList();
        List<SqlColumn> guarded = columns.stream()
                .filter(column ->
                        table.key().contains(column) ? column.details().foldsText() : column.isIdentity())
                .toList();
        String insert = head(columns) + marks(columns) + " ON CONFLICT" + names(table.key());
        if (changing.isEmpty()) {
            batch(insert + " DO NOTHING", 1, rows);
            return;
        }
        String guard = guarded.isEmpty()
                ? ""
                : " WHERE "
                        + all(
                                guarded,
                                column -> exact(column, "kept." + column.sql()) + " = "
                                        + exact(column, "EXCLUDED." + column.sql()));
        boolean eachWritten = batch(
                insert + " DO UPDATE SET " + list(changing, column -> column.sql() + " = EXCLUDED." + column.sql())
                        + guard,
                1,
                rows);
        if (!eachWritten && !guarded.isEmpty()) {
            throw new SQLException(
                    "the row with this primary key differs in" + names(guarded) + ": give the key a type and"
                            + " collation that tell the values apart, and make other"
                            + " identity columns GENERATED BY DEFAULT",
                    "23505");
        }
    }

    /** Any unique index triggers the update. The subquery makes it fail for a row with another primary key. */
    private void upsertInMaria(List<SqlColumn> columns, List<List<@Nullable Object>> rows) throws SQLException {
        String updates = list(columns, column -> {
            String given = "VALUES(" + column.sql() + ")";
            return column.sql() + " = "
                    + (table.key().contains(column)
                            ? "IF(" + exact(column, column.sql()) + " = " + exact(column, given) + ", " + column.sql()
                                    + ", (SELECT NULL UNION ALL SELECT NULL))"
                            : given);
        });
        try {
            batch(head(columns) + marks(columns) + " ON DUPLICATE KEY UPDATE " + updates, 1, rows);
        } catch (SQLException e) {
            if (e.getErrorCode() != MARIADB_SEVERAL_ROWS) {
                throw e;
            }
            throw new SQLException(
                    "another row has the same unique value, or a key that the collation takes for the same;"
                            + " COLLATE utf8mb4_nopad_bin tells all texts apart",
                    e.getSQLState(),
                    e);
        }
    }

    public void delete(List<List<@Nullable Object>> keys) throws SQLException {
        boolean eachFound = batch(
                "DELETE FROM " + scope + byKey(),
                1,
                keys.stream().map(this::keyParameters).toList());
        if (!eachFound && rules.hidesRows()) {
            throw TableRules.hidden(session, table, "may hide a row that is to be deleted");
        }
    }

    /** Gives a row another primary key, if it exists. */
    public void move(List<@Nullable Object> from, List<@Nullable Object> to) throws SQLException {
        List<@Nullable Object> values = new ArrayList<>(to);
        values.addAll(keyParameters(from));
        boolean found = batch(
                "UPDATE " + scope + " SET " + list(table.key(), column -> column.sql() + " = " + mark(column))
                        + byKey(),
                1,
                List.of(values));
        if (!found && rules.hidesRows()) {
            throw TableRules.hidden(session, table, "may hide a row whose key changes");
        }
    }

    public boolean isEmpty() throws SQLException {
        return !rules.hidesRows()
                && session.row("SELECT 1 FROM " + scope + " LIMIT 1").isEmpty();
    }

    /** TRUNCATE would commit in MariaDB and H2, and lock readers out in PostgreSQL. */
    public void deleteAll() throws SQLException {
        if (rules.hidesRows()) {
            throw TableRules.hidden(session, table, "may hide rows that are to be deleted");
        }
        session.patiently(() -> session.execute(deleteAllSql()));
    }

    public String deleteAllSql() {
        return "DELETE FROM " + scope;
    }

    /** Returns whether each statement has changed a row, as far as the driver tells. */
    private boolean batch(String sql, int width, List<List<@Nullable Object>> rows) throws SQLException {
        if (rows.isEmpty()) {
            return true;
        }
        try (PreparedStatement statement = session.prepare(sql)) {
            for (int first = 0; first < rows.size(); first += width) {
                session.bind(statement, rows.subList(first, first + width));
                statement.addBatch();
            }
            return Arrays.stream(statement.executeBatch()).noneMatch(count -> count == 0);
        }
    }

    /** The first comparison of a folded text uses the index, and the second decides. */
    private String byKey() {
        return " WHERE "
                + all(
                        table.key(),
                        column -> column.sql() + " = " + mark(column)
                                + (column.details().foldsText() ? " AND " + exact(column, column.sql()) + " = ?" : ""));
    }

    private List<@Nullable Object> keyParameters(List<@Nullable Object> key) {
        List<@Nullable Object> values = new ArrayList<>();
        for (int i = 0; i < key.size(); i++) {
            values.add(key.get(i));
            if (table.key().get(i).details().foldsText()) {
                values.add(key.get(i));
            }
        }
        return values;
    }

    private String exact(SqlColumn column, String value) {
        if (!column.details().foldsText()) {
            return value;
        }
        return dialect == SqlDialect.POSTGRESQL
                ? value + "::text COLLATE \"C\""
                : "CONVERT(" + value + " USING utf8mb4) COLLATE utf8mb4_"
                        + (column.type() == Types.CHAR ? "bin" : "nopad_bin");
    }

    private String head(List<SqlColumn> columns) {
        return "INSERT INTO " + table.sql() + (dialect == SqlDialect.POSTGRESQL ? " AS kept" : "") + names(columns)
                + (columns.stream().anyMatch(SqlColumn::isIdentity) ? " OVERRIDING SYSTEM VALUE" : "") + " VALUES ";
    }

    /** The parameter for a column, with a cast where PostgreSQL would not find the type. */
    public static String mark(SqlColumn column) {
        return switch (column.typeName()) {
            case "money" -> "?::money";
            case "_money" -> "?::numeric[]::money[]";
            default -> column.type() == Types.STRUCT ? "?::" + column.details().definition() : "?";
        };
    }

    private static String marks(List<SqlColumn> columns) {
        return "(" + list(columns, RowStatements::mark) + ")";
    }

    private static String names(List<SqlColumn> columns) {
        return " (" + list(columns, SqlColumn::sql) + ")";
    }

    private static String list(List<SqlColumn> columns, Function<SqlColumn, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(", "));
    }

    private static String all(List<SqlColumn> columns, Function<SqlColumn, String> condition) {
        return columns.stream().map(condition).collect(Collectors.joining(" AND "));
    }
}
