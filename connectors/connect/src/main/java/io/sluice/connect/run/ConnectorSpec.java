package io.sluice.connect.run;

import io.sluice.connect.jdbc.JdbcDatabase;
import io.sluice.connect.jdbc.PositionRow;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.settings.YamlSection;
import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that every connector has.
 *
 * @param positions address of the state queue for checkpoints, in the group of {@code queue}
 * @param batchSize most messages in one transaction
 * @param batchBytes a transaction ends when its messages have so many bytes
 */
public record ConnectorSpec(
        String name,
        String type,
        JdbcDatabase database,
        String table,
        String queue,
        String positions,
        int batchSize,
        int batchBytes) {
    private static final String MANY_TABLES = "*";
    private static final List<String> COMMON =
            List.of("type", "database", "table", "queue", "positions", "batchSize", "batchBytes");

    /** @param own the further settings of its type */
    public static ConnectorSpec of(String name, YamlSection settings, String... own) {
        settings.allow(Stream.concat(COMMON.stream(), Stream.of(own)).toList());
        return new ConnectorSpec(
                name,
                settings.text("type"),
                JdbcDatabase.of(settings.section("database")),
                table(settings),
                settings.checked("queue", () -> QueueAddress.of(settings.text("queue")))
                        .toString(),
                sibling(settings, "positions", "positions"),
                settings.number("batchSize", 1_000, 1_000),
                settings.number("batchBytes", 512 << 10, 1 << 20));
    }

    private static String table(YamlSection settings) {
        if (!settings.names().contains("tables")) {
            return settings.text("table");
        }
        if (settings.names().contains("table")) {
            throw settings.wrong("table", "give either table or tables");
        }
        return MANY_TABLES;
    }

    /** Whether it has the setting {@code tables}, whose list may change while its position holds. */
    public boolean hasManyTables() {
        return table.equals(MANY_TABLES);
    }

    /** Reads the name of another queue in the connector's group, and returns its address. */
    public static String sibling(YamlSection settings, String setting, String otherwise) {
        QueueAddress queue = QueueAddress.of(settings.text("queue"));
        String name = settings.text(setting, otherwise).replaceFirst("^" + Pattern.quote(queue.group() + "/"), "");
        if (!Names.isValidQueue(name) || name.equals(queue.queue())) {
            throw settings.wrong(setting, "'" + name + "' must name another queue of group " + queue.group());
        }
        return queue.group() + "/" + name;
    }

    PositionRow row(SqlSession session) {
        return new PositionRow(session, name, type + " " + table + " " + queue);
    }
}
