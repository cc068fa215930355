package io.sluice.connect.bench;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** What a program without a queue does to the benchmark's table, in transactions as large as the connectors'. */
record PlainJdbc(SqlSession session, int rowCount) {
    static final String TABLE = "sluice_bench";
    static final int BATCH = 1_000;
    private static final String NOTE = "x".repeat(200);

    void create() throws SQLException {
        session.execute(
                "CREATE TABLE " + TABLE + " (id BIGINT PRIMARY KEY, message_key VARCHAR(40), body VARCHAR(400))");
        session.commit();
    }

    void execute(String statement) throws SQLException {
        session.execute(statement + " TABLE " + TABLE);
        session.commit();
    }

    static String key(long id) {
        return "customer-" + id % 1_000;
    }

    static String body(long id) {
        return "{\"id\":" + id + ",\"customer\":\"" + key(id) + "\",\"note\":\"" + NOTE + "\"}";
    }

    /** The same rows that the sink writes. */
    void insert(int rowsInATransaction) throws SQLException {
        try (PreparedStatement insert = session.prepare("INSERT INTO " + TABLE + " VALUES (?, ?, ?)")) {
            for (long id = 1; id <= rowCount; id++) {

                insert.setLong(1, id);
                insert.setString(2, key(id));
                insert.setString(3, body(id));
                insert.addBatch();
                if (id % BATCH == 0 || id == rowCount) {
                    insert.executeBatch();
                }
                if (id % rowsInATransaction == 0 || id == rowCount) {
                    session.commit();
                }
            }
        }
    }

    void readAndDelete() throws SQLException {
        SqlTable table = SqlTable.read(session, TABLE);
        for (int done = 0; done < rowCount; done += BATCH) {
            List<Long> ids = new ArrayList<>();
            try (PreparedStatement select = session.prepare("SELECT * FROM " + TABLE + " ORDER BY id LIMIT " + BATCH);
                    ResultSet rows = select.executeQuery()) {
                while (rows.next() && rows.getString(2) != null && rows.getString(3) != null) {
                    ids.add(rows.getLong(1));
                }
            }
            session.delete(table, table.column("id"), ids);
            session.commit();
        }
    }

    /** Checks the result of a step, and empties the table for the next one. */
    void expect(int count) throws SQLException {
        String found = session.row("SELECT COUNT(*) FROM " + TABLE).get(0);
        if (Integer.parseInt(found) != count) {
            throw new IllegalStateException("the table has " + found + " rows, expected " + count);
        }
        execute("TRUNCATE");
    }
}
