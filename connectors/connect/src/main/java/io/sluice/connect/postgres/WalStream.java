package io.sluice.connect.postgres;

import io.debezium.relational.RelationalChangeRecordEmitter;
import io.sluice.connect.jdbc.JdbcDatabase;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Turns Debezium's records into the events of a slot. Debezium splits the change of a primary key and the TRUNCATE of
 * several tables, and this joins them again. <em>Confined to:</em> one thread.
 */
public final class WalStream implements AutoCloseable {
    private final DebeziumFeed feed;
    private final Map<String, Schema> schemas = new HashMap<>();
    private final Set<String> truncated = new HashSet<>();
    private @Nullable Struct rekeyed;
    private boolean inTransaction;

    public WalStream(DebeziumSettings settings, long fromLsn) {
        feed = new DebeziumFeed(settings.changesFrom(fromLsn));
    }

    /** Fails if the server would refuse a stream, as when all its senders are in use. */
    public static void tryToConnect(JdbcDatabase database) throws SQLException {
        DriverManager.getConnection(
                        database.url() + (database.url().contains("?") ? "&" : "?")
                                + "replication=database&preferQueryMode=simple&assumeMinServerVersion=13",
                        database.credentials())
                .close();
    }

    /**
     * Passes on a batch of events. Returns false after a short wait if not even a heartbeat has come.
     *
     * @throws ExecutionException with the failure that has ended Debezium
     */
    public boolean read(WalListener listener) throws SQLException, InterruptedException, ExecutionException {
        List<SourceRecord> records = feed.next();
        for (SourceRecord record : records) {
            if (!(record.value() instanceof Struct value)) {
                continue;
            } else if (value.schema().field("after") != null) {
                change(record, value, listener);
            } else if (DebeziumFeed.commitLsn(record) > 0) {
                passTruncated(listener);
                inTransaction = false;
                listener.commit(DebeziumFeed.commitLsn(record));
            }
        }
        return !records.isEmpty();
    }

    /** Whether a transaction has had a change, but not its commit. */
    public boolean isInTransaction() {
        return inTransaction;
    }

    // Debezium makes a new schema after each ALTER, also an equal one.
    @SuppressWarnings("ReferenceEquality")
    private void change(SourceRecord record, Struct value, WalListener listener)
            throws SQLException, InterruptedException {
        Struct source = value.getStruct("source");
        String table = source.getString("schema") + "." + source.getString("table");
        if (!inTransaction) {
            inTransaction = true;
            listener.begin(source.getInt64("txId").intValue(), source.getInt64("ts_ms"));
        }
        Schema schema = value.schema().field("after").schema();
        if (schemas.put(table, schema) != schema) {
            listener.relation(new WalListener.Relation(
                    table, schema.fields().stream().map(ValueTexts::columnOf).toList()));
        }
        String operation = value.getString("op");
        if (operation.equals("t")) {
            truncated.add(table);
        } else if (record.headers().lastWithName(RelationalChangeRecordEmitter.PK_UPDATE_NEWKEY_FIELD) != null) {
            rekeyed = value.getStruct("before");
        } else {
            passTruncated(listener);
            List<@Nullable String> before = texts(rekeyed == null ? value.getStruct("before") : rekeyed);
            List<@Nullable String> after = texts(value.getStruct("after"));
            rekeyed = null;
            listener.change(new WalListener.Change(
                    table, operation.equals("u"), before, after, after == null || !after.contains(ValueTexts.UNKNOWN)));
        }
    }

    private void passTruncated(WalListener listener) throws SQLException, InterruptedException {
        if (!truncated.isEmpty()) {
            listener.truncate(Set.copyOf(truncated));
            truncated.clear();
        }
    }

    private static @Nullable List<@Nullable String> texts(@Nullable Struct row) {
        if (row == null) {
            return null;
        }
        List<@Nullable String> texts = new ArrayList<>();
        for (Field field : row.schema().fields()) {
            texts.add((String) row.getWithoutDefault(field.name()));
        }
        return texts;
    }

    /** Lets PostgreSQL drop the transactions up to this LSN. */
    public void confirm(long lsn) {
        feed.confirm(lsn);
    }

    @Override
    public void close() {
        feed.close();
    }
}
