package io.sluice.connect.postgres;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sluice.connect.jdbc.SqlSession;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Settings and queries that all sessions of a capture share. Stateless. */
public final class PgQueries {
    /** Makes the text of each value complete, and the same in each session. */
    private static final String SETUP =
            "SET TimeZone = 'UTC'; SET IntervalStyle = 'iso_8601'; SET bytea_output = 'hex';"
                    + " SET extra_float_digits = 3; SET statement_timeout = 0;"
                    + " SET idle_in_transaction_session_timeout = 0;"
                    + " SET jit = off";

    private static final ObjectMapper JSON = new ObjectMapper();

    private PgQueries() {}

    public static void setUp(SqlSession session) throws SQLException {
        session.execute(SETUP);
        session.commit();
    }

    /** Returns each row as a record whose components have the names of its columns. */
    static <T> List<T> records(SqlSession session, Class<T> type, String sql, Object... values) throws SQLException {
        String json = session.row("SELECT coalesce(json_agg(found), '[]') FROM (" + sql + ") found", values)
                .get(0);
        try {
            return JSON.readerForListOf(type).readValue(json);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the first column. */
    static List<String> texts(SqlSession session, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = session.prepare(sql, values);
                ResultSet rows = statement.executeQuery()) {
            List<String> texts = new ArrayList<>();
            while (rows.next()) {
                texts.add(rows.getString(1));
            }
            return texts;
        }
    }

    static boolean holds(SqlSession session, String condition, Object... values) throws SQLException {
        return !session.row("SELECT 1 WHERE " + condition, values).isEmpty();
    }

    /** The value for a parameter {@code ?::oid[]}. */
    static String oids(Stream<Long> oids) {
        return oids.distinct().map(String::valueOf).collect(Collectors.joining(",", "{", "}"));
    }

    static String user(SqlSession session) throws SQLException {
        return session.row("SELECT quote_ident(current_user)").get(0);
    }

    /** Every transaction that is visible now has committed before this LSN. */
    public static long endOfWal(SqlSession session) throws SQLException {
        return Long.parseLong(
                session.row("SELECT pg_current_wal_insert_lsn() - '0/0'").get(0));
    }
}
