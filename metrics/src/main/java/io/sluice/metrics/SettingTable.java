package io.sluice.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The table that says what Sluice does with each setting that a client can send. The manual's table is generated from
 * it. Each protocol's part is a resource in the directory {@code settings}, with lines like these:
 *
 * <pre>
 * # A comment.
 * [queue argument]
 * effective | x-message-ttl, x-expires
 * harmless  | x-queue-mode | Messages are always on disk.
 * refused   | x-overflow=other
 * reported  | x-stream-filter* | The consumer gets all messages. Use a selector.
 * </pre>
 *
 * <p>A heading begins a {@link SettingScope}, and is a singular noun. A line that begins with a space continues the
 * previous line. A name that ends in {@code *} stands for all names with that prefix, and {@code name=value} stands for
 * one value of a setting. The text of a reported setting says what happens instead, and gives the remedy.
 */
public enum SettingTable {
    AMQP_0_9_1("AMQP 0-9-1"),
    RABBITMQ_MANAGEMENT("RabbitMQ's management API"),
    AMQP_1_0("AMQP 1.0"),
    MQTT("MQTT"),
    KAFKA("Kafka"),
    PULSAR("Pulsar"),
    ROCKETMQ("RocketMQ"),
    SQS("SQS"),
    EVENT_BUS("Event bus"),
    SLUICE("Sluice's protocols"),
    HTTP("HTTP and the JSON protocol"),
    ADMIN_API("Admin API");

    /** What Sluice does with a setting. */
    public enum Treatment {
        /** The setting does what its protocol describes. */
        EFFECTIVE,
        /** The request fails with an error. */
        REFUSED,
        /** The setting has no effect, but no application can observe a difference that matters. */
        HARMLESS,
        /** The setting has no effect, and the tenant gets a report. */
        REPORTED
    }

    /**
     * Settings that Sluice treats in the same way.
     *
     * @param text the reason or the remedy; may be empty unless the settings are reported
     */
    public record Row(Treatment treatment, List<String> names, String text) {}

    private final String title;

    SettingTable(String title) {
        this.title = title;
    }

    /** Returns the name of the protocol, as the manual writes it. */
    public String title() {
        return title;
    }

    /**
     * Reads the scope with this heading. Store the result in a constant.
     *
     * @throws IllegalArgumentException if the table has no such heading
     */
    public SettingScope scope(String heading) {
        return scopes().stream()
                .filter(scope -> scope.heading().equals(heading))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(resource() + " has no heading [" + heading + "]"));
    }

    /** Reads all scopes of this protocol, in the order of its resource. */
    public List<SettingScope> scopes() {
        try (InputStream input = Objects.requireNonNull(SettingTable.class.getResourceAsStream(resource()))) {
            return parse(title, new String(input.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String resource() {
        return "settings/" + name().toLowerCase(Locale.ROOT).replace('_', '-') + ".txt";
    }

    static List<SettingScope> parse(String protocol, String text) {
        List<SettingScope> scopes = new ArrayList<>();
        List<Row> rows = new ArrayList<>();
        String heading = "";
        for (String line : text.replaceAll("\r?\n +", " ").lines().toList()) {
            if (line.startsWith("[")) {
                if (!heading.isEmpty()) {
                    scopes.add(new SettingScope(protocol, heading, rows));
                }
                heading = line.substring(1, line.lastIndexOf(']'));
                rows.clear();
            } else if (!line.isBlank() && !line.startsWith("#")) {
                rows.add(row(line));
            }
        }
        if (!heading.isEmpty()) {
            scopes.add(new SettingScope(protocol, heading, rows));
        }
        return scopes;
    }

    private static Row row(String line) {
        String[] cells = line.split("\\|", 3);
        Treatment treatment = Treatment.valueOf(cells[0].strip().toUpperCase(Locale.ROOT));
        String text = cells.length < 3 ? "" : cells[2].strip();
        if (cells.length < 2 || (treatment == Treatment.REPORTED && text.isEmpty())) {
            throw new IllegalArgumentException("a row needs names, and a reported row needs a remedy: " + line);
        }
        return new Row(
                treatment, Arrays.stream(cells[1].split(",")).map(String::strip).toList(), text);
    }
}
