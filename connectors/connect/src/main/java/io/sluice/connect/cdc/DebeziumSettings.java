package io.sluice.connect.cdc;

import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.run.ConnectorSpec;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import org.postgresql.Driver;

/** The properties of Debezium's engine for one table. */
record DebeziumSettings(ConnectorSpec spec, SqlTable table, String slot) {
    Properties snapshot() {
        Properties all = common();
        all.setProperty("snapshot.mode", "initial_only");
        all.setProperty("snapshot.fetch.size", String.valueOf(Math.min(100, spec.batchSize())));
        return all;
    }

    Properties changesFrom(long lsn) {
        Properties all = common();
        all.setProperty("snapshot.mode", "no_data");
        all.setProperty(SeededOffsets.START_LSN, String.valueOf(lsn));
        return all;
    }

    private Properties common() {
        Properties all = connection();
        all.setProperty("name", spec.name());
        all.setProperty("topic.prefix", spec.name());
        all.setProperty("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        all.setProperty("plugin.name", "pgoutput");
        all.setProperty("slot.name", slot);
        all.setProperty("publication.name", slot);
        all.setProperty("publication.autocreate.mode", "disabled");
        all.setProperty("table.include.list", Pattern.quote(table.schema() + "." + table.name()));
        all.setProperty("offset.storage", SeededOffsets.class.getName());
        all.setProperty("offset.flush.interval.ms", "0");
        all.setProperty("heartbeat.interval.ms", "1000");
        // A retry within Debezium would replay records that were counted already.
        all.setProperty("errors.max.retries", "0");
        all.setProperty("slot.max.retries", "0");
        all.setProperty("skipped.operations", "none");
        all.setProperty("tombstones.on.delete", "false");
        all.setProperty("extended.headers.enabled", "false");
        all.setProperty("event.converting.failure.handling.mode", "fail");
        all.setProperty("include.unknown.datatypes", "true");
        all.setProperty("decimal.handling.mode", "string");
        all.setProperty("interval.handling.mode", "string");
        all.setProperty("time.precision.mode", "isostring");
        all.setProperty("poll.interval.ms", "50");
        all.setProperty("record.processing.threads", "1");
        all.setProperty("max.batch.size", String.valueOf(spec.batchSize()));
        all.setProperty("max.queue.size", String.valueOf(4 * spec.batchSize()));
        all.setProperty("max.queue.size.in.bytes", String.valueOf(16 << 20));
        return all;
    }

    private Properties connection() {
        Properties url = Objects.requireNonNull(
                Driver.parseURL(spec.database().url(), spec.database().credentials()));
        Map<String, String> renamed = Map.of("PGHOST", "hostname", "PGPORT", "port", "PGDBNAME", "dbname");
        Properties all = new Properties();
        for (String name : url.stringPropertyNames()) {
            all.setProperty("database." + renamed.getOrDefault(name, name), url.getProperty(name));
        }
        return all;
    }
}
