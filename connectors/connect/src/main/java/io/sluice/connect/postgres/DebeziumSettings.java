package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.JdbcDatabase;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import org.postgresql.Driver;

/**
 * The properties of Debezium's engine.
 *
 * @param slot also the name of the publication
 * @param onlyTable {@code schema.table} if no other table or partition can join it, else empty
 */
public record DebeziumSettings(JdbcDatabase database, String slot, String onlyTable) {
    private static final int BATCH_RECORDS = 1_000;

    Properties changesFrom(long lsn) {
        Properties all = common();
        all.setProperty("snapshot.mode", "no_data");
        all.setProperty(SeededOffsets.START_LSN, String.valueOf(lsn));
        return all;
    }

    private Properties common() {
        Properties all = connection();
        all.setProperty("name", slot);
        all.setProperty("topic.prefix", slot);
        all.setProperty("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        all.setProperty("plugin.name", "pgoutput");
        all.setProperty("slot.name", slot);
        all.setProperty("publication.name", slot);
        all.setProperty("publication.autocreate.mode", "disabled");
        if (!onlyTable.isEmpty()) {
            all.setProperty("table.include.list", Pattern.quote(onlyTable));
        }
        all.setProperty("provide.transaction.metadata", "true");
        all.setProperty("converters", "texts");
        all.setProperty("texts.type", ValueTexts.class.getName());
        all.setProperty("offset.storage", SeededOffsets.class.getName());
        all.setProperty("offset.flush.interval.ms", "0");
        all.setProperty("heartbeat.interval.ms", "1000");
        // A retry within Debezium would replay records that were counted already.
        all.setProperty("errors.max.retries", "0");
        all.setProperty("slot.max.retries", "0");
        all.setProperty("skipped.operations", "none");
        all.setProperty("tombstones.on.delete", "false");
        all.setProperty("extended.headers.enabled", "false");
        // Only the default of a column can fail to convert, and none is used.
        all.setProperty("event.converting.failure.handling.mode", "skip");
        all.setProperty("include.unknown.datatypes", "true");
        all.setProperty("decimal.handling.mode", "string");
        all.setProperty("interval.handling.mode", "string");
        all.setProperty("time.precision.mode", "isostring");
        all.setProperty("poll.interval.ms", "50");
        all.setProperty("record.processing.threads", "1");
        all.setProperty("max.batch.size", String.valueOf(BATCH_RECORDS));
        all.setProperty("max.queue.size", String.valueOf(4 * BATCH_RECORDS));
        all.setProperty("max.queue.size.in.bytes", String.valueOf(16 << 20));
        return all;
    }

    private Properties connection() {
        Properties url = Objects.requireNonNull(Driver.parseURL(database.url(), database.credentials()));
        Map<String, String> renamed = Map.of("PGHOST", "hostname", "PGPORT", "port", "PGDBNAME", "dbname");
        Properties all = new Properties();
        for (String name : url.stringPropertyNames()) {
            all.setProperty("database." + renamed.getOrDefault(name, name), url.getProperty(name));
        }
        all.setProperty(
                "database.options",
                url.getProperty("options", "")
                        + " -c IntervalStyle=iso_8601 -c bytea_output=hex -c extra_float_digits=3");
        return all;
    }
}
