package io.sluice.connect.compare;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.jdbc.TableRules;
import io.sluice.connect.settings.ConnectorProblem;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table and its copy from their databases, and prints a line for each row that differs. <em>Confined to:</em>
 * one thread.
 */
public final class TableComparison {
    private static final long PART_BYTES = 32 << 20;
    private static final int ENTRY_BYTES = 200;
    private static final int FETCHED_ROWS = 50;

    private final SqlSession from;
    private final SqlSession to;
    private final SqlTable source;
    private final Consumer<String> out;
    private final List<ColumnPair> pairs = new ArrayList<>();
    private long differenceCount;

    /** Both sessions must be {@link #prepare prepared}. */
    public TableComparison(SqlSession from, SqlSession to, SqlTable source, Consumer<String> out) {
        this.from = from;
        this.to = to;
        this.source = source;
        this.out = line -> out.accept(source.schema() + "." + source.name() + ": " + line);
    }

    /** From now on a new session sees one state of all tables. */
    public static void prepare(SqlSession session) throws SQLException {
        session.connection().setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        session.connection().setNetworkTimeout(Runnable::run, 0);
        if (session.dialect() == SqlDialect.POSTGRESQL) {
            session.execute("SET TimeZone = UTC; SET IntervalStyle = iso_8601; SET bytea_output = hex;"
                    + " SET extra_float_digits = 3; SELECT 1");
        } else if (session.dialect() == SqlDialect.MARIADB) {
            session.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
        }
    }

    public boolean isEqualTo(CopyTarget.Copy copy) throws SQLException, IOException {
        SqlTable table = copy.table();
        if (table == null) {
            differs("the copy has no such table");
            return false;
        }
        copy.columns().forEach((inCopy, inSource) -> {
            try {
                pairs.add(new ColumnPair(source.column(inSource), table.column(inCopy), to.dialect()));
            } catch (ConnectorProblem missingColumn) {
                differs(String.valueOf(missingColumn.getMessage()));
            }
        });
        if (source.key().isEmpty()
                || !pairs.stream().map(ColumnPair::source).toList().containsAll(source.key())) {
            differs("cannot be compared, since the sink does not copy its primary key as $.COLUMN");
            return false;
        }
        long rowCount = Long.parseLong(
                from.row("SELECT COUNT(*) FROM " + scope(from, source)).get(0));
        int partCount = (int) (rowCount * (ENTRY_BYTES + (long) Long.BYTES * pairs.size()) / PART_BYTES + 1);
        try (RowDigests expected = new RowDigests(partCount, pairs.size());
                RowDigests found = new RowDigests(partCount, pairs.size())) {
            scan(from, source, ColumnPair::source, expected);
            scan(to, table, ColumnPair::copy, found);
            for (int part = 0; part < partCount; part++) {
                Map<String, long[]> unmatched = new LinkedHashMap<>();
                expected.read(part, (key, digests) -> {
                    if (unmatched.put(key, digests) != null) {
                        differs(key + " stands for several rows of the source");
                    }
                });
                found.read(part, (key, digests) -> match(key, unmatched.remove(key), digests));
                unmatched.keySet().forEach(key -> differs(key + " is missing in the copy"));
            }
        }
        out.accept(rowCount + " rows, " + pairs.size() + " columns, "
                + (differenceCount == 0 ? "equal" : "differences: " + differenceCount));
        return differenceCount == 0;
    }

    private void match(String key, long @Nullable [] expected, long[] found) {
        if (expected == null) {
            differs(key + " is only in the copy");
        } else if (!Arrays.equals(expected, found)) {
            differs(key + " differs in "
                    + IntStream.range(0, found.length)
                            .filter(i -> expected[i] != found[i])
                            .mapToObj(i -> pairs.get(i).copy().name())
                            .collect(Collectors.joining(", ")));
        }
    }

    private void differs(String line) {
        differenceCount++;
        out.accept(line);
    }

    private void scan(SqlSession session, SqlTable table, Function<ColumnPair, SqlColumn> side, RowDigests digests)
            throws SQLException, IOException {
        String columns = pairs.stream()
                .map(pair -> pair.select(side.apply(pair), session.dialect()))
                .collect(Collectors.joining(", "));
        try (Statement query = session.connection().createStatement()) {
            query.setFetchSize(FETCHED_ROWS);
            ResultSet rows = query.executeQuery("SELECT " + columns + " FROM " + scope(session, table));
            while (rows.next()) {
                ObjectNode key = JsonNodeFactory.instance.objectNode();
                List<@Nullable String> values = new ArrayList<>();
                for (ColumnPair pair : pairs) {
                    String value = pair.read(side.apply(pair), rows, values.size() + 1);
                    values.add(value);
                    if (source.key().contains(pair.source())) {
                        key.put(pair.source().name(), value);
                    }
                }
                digests.add(key.toString(), values);
            }
        }
    }

    private static String scope(SqlSession session, SqlTable table) throws SQLException {
        TableRules.requireAllRows(session, table);
        return (TableRules.read(session, table).hasHeirs() ? "ONLY " : "") + table.sql();
    }
}
