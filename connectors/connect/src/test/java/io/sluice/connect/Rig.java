package io.sluice.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.testkit.Tenant;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;

/** A tenant with the queues that connectors need, and ways to start them and to look at their results. */
record Rig(Tenant tenant, SluiceClient client) {
    static Rig of(Tenant tenant) throws IOException {
        tenant.createQueue("g/rows", "{\"form\": \"stream\"}");
        tenant.createQueue("g/positions", "{\"form\": \"state\"}");
        tenant.createQueue("g/dead");
        return new Rig(tenant, tenant.connect());
    }

    static String connector(String name, String type, String jdbc, String settings) {
        return "  %s: {type: %s, database: {url: '%s'}, %s}\n".formatted(name, type, jdbc, settings);
    }

    ConnectorSet parse(String connectors) {
        return ConnectorSet.parse("connectors:\n" + connectors, Map.of("SLUICE_URL", tenant.url()));
    }

    ConnectorSet start(String connectors) {
        return parse(connectors).start();
    }

    void publish(String queue, Message... messages) {
        Transaction transaction = client.transaction();
        Stream.of(messages).forEach(message -> transaction.publish(queue, message));
        transaction.commit().join();
    }

    /** A view of all that the stream has and gets. */
    Queue<String> watch(String queue, Function<Delivery, String> text) {
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        client.consumer(
                queue,
                ConsumerOptions.DEFAULT.withAutoAck(true).withStart(StartPosition.EARLIEST),
                delivery -> seen.add(text.apply(delivery)));
        return seen;
    }

    static String body(Delivery delivery) {
        return new String(delivery.body(), StandardCharsets.UTF_8);
    }

    /** Takes all dead letters, up to a marker. */
    List<String> reasons() {
        publish("g/dead", Message.of("end"));
        List<String> reasons = new ArrayList<>();
        while (true) {
            for (ReceivedMessage letter : client.receiver("g/dead").receive(100, 10_000)) {
                letter.receipt().ack().join();
                if (letter.headers().isEmpty()) {
                    return reasons;
                }
                reasons.add(letter.headers().get("sink-reason"));
            }
        }
    }

    /** Returns the rows of the last statement, with "|" between columns. */
    static List<String> sql(String jdbc, String... statements) throws SQLException {
        List<String> found = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(jdbc);
                Statement statement = connection.createStatement()) {
            for (String each : statements) {
                statement.execute(each);
            }
            ResultSet rows = statement.getResultSet();
            while (rows != null && rows.next()) {
                StringJoiner row = new StringJoiner("|");
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    row.add(rows.getString(i));
                }
                found.add(row.toString());
            }
        }
        return found;
    }

    static void awaitStatus(ConnectorSet connectors, String text) {
        eventually(() -> assertThat(connectors.statuses().toString()).contains(text));
    }

    /** A table may not exist yet, or its database may be restarting. */
    static void eventually(Callable<?> assertion) {
        Eventually.despite(failure -> failure instanceof AssertionError || failure instanceof SQLException, assertion);
    }
}
