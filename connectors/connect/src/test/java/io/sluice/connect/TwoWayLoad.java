package io.sluice.connect;

import static io.sluice.connect.Rig.connector;
import static io.sluice.connect.Rig.eventually;
import static io.sluice.connect.Rig.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.testsupport.Sleep;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * An application on two databases. Its items go from PostgreSQL to MariaDB by capture, and its events the other way by
 * an outbox. The table of received events has no unique key, so it would show a repeat.
 */
final class TwoWayLoad implements AutoCloseable {
    private final String postgres;
    private final String maria;
    private final List<Thread> writers = new ArrayList<>();
    private volatile boolean stopped;

    TwoWayLoad(String postgres, String maria) throws SQLException {
        this.postgres = postgres;
        this.maria = maria;
        String items = "CREATE TABLE items (id INT PRIMARY KEY, version INT)";
        sql(
                postgres,
                items,
                "ALTER TABLE items REPLICA IDENTITY FULL",
                "CREATE TABLE events (arrival SERIAL, writer TEXT, n INT)");
        sql(
                maria,
                items,
                "CREATE TABLE events (writer TEXT, n INT)",
                "CREATE TABLE unsent (id BIGINT AUTO_INCREMENT PRIMARY KEY, message_key TEXT, body BLOB)");
    }

    String connectors() {
        return "connectors:\n" + connector("capture", "cdc", postgres, "table: items, queue: g/rows, batchSize: 50")
                + connector(
                        "mirror", "sink", maria, "table: items, queue: g/rows, columns: {id: $.id, version: $.version}")
                + connector("send", "outbox", maria, "table: unsent, queue: g/events, pollMs: 10")
                + connector(
                        "record",
                        "sink",
                        postgres,
                        "table: events, queue: g/events, mode: insert, columns: {writer: key, n: body}");
    }

    void start() {
        write(
                postgres,
                "INSERT INTO items VALUES (#, #)",
                "UPDATE items SET version = # WHERE id = # / 2",
                "DELETE FROM items WHERE id * 3 = #");
        for (String key : List.of("a", "b")) {
            write(
                    maria,
                    "INSERT INTO unsent VALUES (NULL, '" + key + "', '#')",
                    "INSERT INTO events VALUES ('" + key + "', #)");
        }
    }

    /** Repeats a transaction, with a rising number for #. */
    private void write(String jdbc, String... statements) {
        Thread writer = new Thread(() -> {
            Random random = new Random();
            int number = 0;
            while (!stopped) {
                try (Connection connection = DriverManager.getConnection(jdbc);
                        Statement statement = connection.createStatement()) {
                    connection.setAutoCommit(false);
                    while (!stopped) {
                        number++;
                        for (String each : statements) {
                            statement.execute(each.replace("#", String.valueOf(number)));
                        }
                        Sleep.ms(random.nextInt(60), "writers commit out of the order of ids");
                        connection.commit();
                    }
                } catch (SQLException away) {
                    Sleep.ms(200, "the database restarts");
                }
            }
        });
        writers.add(writer);
        writer.start();
    }

    /** Waits until rows that are written after this call have arrived in both directions. */
    void awaitProgress() throws Exception {
        long item = highest(postgres, "id", "items");
        long event = highest(maria, "n", "events");
        eventually(() -> assertThat(highest(maria, "id", "items")).as("items").isGreaterThan(item));
        eventually(
                () -> assertThat(highest(postgres, "n", "events")).as("events").isGreaterThan(event));
    }

    private static long highest(String jdbc, String column, String table) throws SQLException {
        return Long.parseLong(sql(jdbc, "SELECT COALESCE(MAX(" + column + "), 0) FROM " + table)
                .get(0));
    }

    void stopAndAwaitEqual() throws Exception {
        close();
        String items = "SELECT * FROM items ORDER BY id";
        eventually(() -> assertThat(sql(maria, items)).isEqualTo(sql(postgres, items)));
        eventually(() -> assertThat(sql(maria, "SELECT COUNT(*) FROM unsent")).containsExactly("0"));
        eventually(() -> assertThat(sql(postgres, "SELECT writer, n FROM events ORDER BY writer, arrival"))
                .isEqualTo(sql(maria, "SELECT writer, n FROM events ORDER BY writer, n")));
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        for (Thread writer : writers) {
            writer.join();
        }
    }
}
