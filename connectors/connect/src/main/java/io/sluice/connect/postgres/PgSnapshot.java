package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.JdbcDatabase;
import io.sluice.connect.jdbc.SqlSession;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;

/** A session that reads tables as they were at one moment, row by row. <em>Confined to:</em> one thread. */
public final class PgSnapshot implements AutoCloseable {
    private static final int SAMPLED_ROWS = 10_000;

    private final SqlSession session;

    /** A version of a row: its place, and its values as texts. */
    public record Row(String leaf, String ctid, List<@Nullable String> values) {
        /** Whether it was updated or deleted since the snapshot, which must still be open. */
        public boolean isOutdated(SqlSession other, PgTable table) throws SQLException {
            // An ALTER that waits for the snapshot would hold this query up for ever.
            other.execute("SET LOCAL lock_timeout = 1000");
            return !PgQueries.holds(
                    other,
                    "EXISTS (SELECT FROM " + table.rowsSql() + " WHERE tableoid = ?::oid AND ctid = ?::tid)",
                    leaf,
                    ctid);
        }
    }

    /** Returns null after the last row. */
    public interface Rows {
        @Nullable
        Row next() throws SQLException;
    }

    /**
     * Which transactions a snapshot shows.
     *
     * @param endLsn all of them have committed before it
     */
    public record Visibility(int nextXid, Set<Integer> running, long endLsn) {
        /** The difference holds also where the ids wrap around. */
        public boolean shows(int xid) {
            return xid - nextXid < 0 && !running.contains(xid);
        }
    }

    public PgSnapshot(JdbcDatabase database) throws SQLException {
        session = database.open();
    }

    static String label(String slot) {
        return slot + " snapshot";
    }

    /** The transactions that may have changed these tables, and have not ended. */
    public static Set<String> writers(SqlSession other, List<PgTable> tables) throws SQLException {
        return new HashSet<>(PgQueries.texts(
                other,
                "SELECT x.transactionid::text FROM pg_locks t JOIN pg_locks x USING (virtualtransaction)"
                        + " WHERE t.relation = ANY (?::oid[]) AND t.mode = 'RowExclusiveLock' AND t.granted"
                        + " AND t.database = (SELECT oid FROM pg_database WHERE datname = current_database())"
                        + " AND x.locktype = 'transactionid' AND x.granted",
                PgQueries.oids(tables.stream()
                        .flatMap(table -> table.leaves().stream())
                        .map(PgTable.Leaf::oid))));
    }

    /** Fixes the moment. It locks the tables first, since one that is rewritten later would look empty. */
    public Visibility begin(String slot, List<PgTable> tables) throws SQLException {
        // The timeout is shorter than the wait after which PostgreSQL ends a transaction in a deadlock.
        session.execute("SET lock_timeout = 500; SET application_name = '" + label(slot) + "'");
        PgQueries.setUp(session);
        session.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY");
        session.execute(tables.stream()
                .map(PgTable::rowsSql)
                .collect(Collectors.joining(", ", "LOCK ", " IN ACCESS SHARE MODE")));
        long nextXid = Long.parseLong(session.row("SELECT txid_snapshot_xmax(txid_current_snapshot())")
                .get(0));
        Set<Integer> running = PgQueries.texts(session, "SELECT txid_snapshot_xip(txid_current_snapshot())").stream()
                .map(xid -> (int) Long.parseLong(xid))
                .collect(Collectors.toSet());
        return new Visibility((int) nextXid, running, PgQueries.endOfWal(session));
    }

    public SqlSession session() {
        return session;
    }

    /** Whether a statement waits for its locks. */
    public boolean blocks(SqlSession other) throws SQLException {
        return PgQueries.holds(
                other,
                "EXISTS (SELECT FROM pg_locks WHERE NOT granted AND locktype = 'relation'"
                        + " AND ? = ANY (pg_blocking_pids(pid)))",
                session.connection().unwrap(PGConnection.class).getBackendPID());
    }

    public Rows rows(PgTable table) throws SQLException {
        return copy(session, select(table));
    }

    /** The longest of a table's first rows. */
    public static Rows longestRow(SqlSession session, PgTable table) throws SQLException {
        return copy(session, longest(select(table) + " LIMIT " + SAMPLED_ROWS));
    }

    /** The longest of all rows, or null if the table is empty. The server reads the whole table. */
    public @Nullable Row longestOfAll(PgTable table) throws SQLException {
        List<@Nullable Row> found = new ArrayList<>();
        session.patiently(() -> found.add(only(copy(session, longest(select(table))))));
        return found.get(0);
    }

    private static String longest(String query) {
        return "SELECT * FROM (" + query + ") sample ORDER BY octet_length(ROW(sample.*)::text) DESC LIMIT 1";
    }

    /** The row with these values of the key, or null. It waits only a moment for a lock. */
    public static @Nullable Row find(SqlSession session, PgTable table, List<String> key) throws SQLException {
        PGConnection connection = session.connection().unwrap(PGConnection.class);
        StringJoiner condition = new StringJoiner(" AND ", " WHERE ", "");
        for (int i = 0; i < key.size(); i++) {
            condition.add(
                    session.dialect().quote(table.key().get(i)) + " = '" + connection.escapeLiteral(key.get(i)) + "'");
        }
        session.execute("SET LOCAL lock_timeout = 100");
        return only(copy(session, select(table) + condition + " LIMIT 1"));
    }

    private static @Nullable Row only(Rows rows) throws SQLException {
        Row row = rows.next();
        if (row != null) {
            // The session is free once the end of the copy is read.
            var unused = rows.next();
        }
        return row;
    }

    private static String select(PgTable table) {
        return table.columns().stream()
                .map(PgTable.Column::sql)
                .collect(Collectors.joining(", ", "SELECT tableoid, ctid, ", " FROM " + table.rowsSql()));
    }

    private static Rows copy(SqlSession session, String query) throws SQLException {
        CopyOut copy =
                session.connection().unwrap(PGConnection.class).getCopyAPI().copyOut("COPY (" + query + ") TO STDOUT");
        return () -> {
            byte[] line = copy.readFromCopy();
            if (line == null) {
                return null;
            }
            String[] fields = new String(line, 0, line.length - 1, StandardCharsets.UTF_8).split("\t", -1);
            List<@Nullable String> values = new ArrayList<>(fields.length);
            for (int i = 2; i < fields.length; i++) {
                values.add(fields[i].equals("\\N") ? null : unescape(fields[i]));
            }
            return new Row(fields[0], fields[1], values);
        };
    }

    private static String unescape(String field) {
        if (field.indexOf('\\') < 0) {
            return field;
        }
        StringBuilder text = new StringBuilder(field.length());
        int at = 0;
        while (at < field.length()) {
            char next = field.charAt(at++);
            text.append(next == '\\' ? "\\\b\f\n\r\t\013".charAt("\\bfnrtv".indexOf(field.charAt(at++))) : next);
        }
        return text.toString();
    }

    @Override
    public void close() throws SQLException {
        session.connection().abort(Runnable::run);
    }
}
