package io.sluice.connect.outbox;

import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.client.Transaction;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.outbox.OutboxTable.Row;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.YamlSection;
import io.sluice.protocol.ErrorCode;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes each row of an outbox table once, and deletes it.
 *
 * <p><em>Invariants:</em> the checkpoint names the last published batch, and the database the last deleted one. They
 * differ by one batch at most, whose rows the next run deletes first.
 */
public final class OutboxSource implements TableConnector {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxSource.class);

    private final ConnectorSpec spec;
    private final OutboxTable.Layout layout;
    private final int pollMs;

    public OutboxSource(String name, YamlSection settings) {
        spec = ConnectorSpec.of(name, settings, "id", "key", "body", "headers", "pollMs");
        layout = new OutboxTable.Layout(
                settings.text("id", "id"),
                settings.text("key", "message_key"),
                settings.text("body", "body"),
                settings.texts("headers"));
        pollMs = settings.number("pollMs", 100, 5_000);
    }

    @Override
    public ConnectorSpec spec() {
        return spec;
    }

    @Override
    public void check(SqlSession database, SluiceClient client) throws SQLException {
        new OutboxTable(database, spec.table(), layout).check();
        QueueProbes.requireQueue(client, spec.queue());
    }

    @Override
    public void run(Tenure tenure) throws SQLException, InterruptedException {
        OutboxTable table = new OutboxTable(tenure.database(), spec.table(), layout);
        long number = recover(tenure, table);
        // Batches start small and double. So retries narrow a refusal down to one row, and fill a small queue.
        List<Row> rows = table.oldest(1, spec.batchBytes());
        while (tenure.lasts()) {
            int count = rows.size();
            if (count == 0) {
                tenure.database().commit();
                Thread.sleep(pollMs);
                rows = table.oldest(spec.batchSize(), spec.batchBytes());
            } else {
                rows = move(tenure, table, rows, ++number);
            }
            tenure.status().copied(count);
        }
    }

    private long recover(Tenure tenure, OutboxTable table) throws SQLException, InterruptedException {
        // Fails if the checkpoint became outdated before this instance claimed the database, as during a freeze.
        tenure.checkpoint()
                .commit(tenure.client().transaction(), tenure.checkpoint().value());
        tenure.checkpoint().await();
        OutboxMark published = OutboxMark.parse(tenure.checkpoint().value());
        long deleted = OutboxMark.parse(tenure.position().read()).number();
        if (published.number() == deleted + 1) {
            table.delete(published.ids());
        } else if (published.number() != deleted) {
            LOG.warn(
                    "{}: Sluice has batch {} and the database batch {}, as after a restore from a backup;"
                            + " all rows that are in the table now are published",
                    spec.name(),
                    published.number(),
                    deleted);
        }
        tenure.position().commit(String.valueOf(published.number()));
        return published.number();
    }

    /** Deletes the rows and reads the next ones while Sluice stores them. The deletion commits after the confirm. */
    private List<Row> move(Tenure tenure, OutboxTable table, List<Row> rows, long number)
            throws SQLException, InterruptedException {
        OutboxMark mark = new OutboxMark(number, rows.stream().map(Row::id).toList());
        try {
            Transaction transaction = tenure.client().transaction();
            rows.forEach(row -> transaction.publish(spec.queue(), row.message()));
            tenure.checkpoint().commit(transaction, mark.toString());
            table.delete(mark.ids());
            List<Row> next = table.oldest(Math.min(spec.batchSize(), 2 * rows.size()), spec.batchBytes());
            tenure.checkpoint().await();
            tenure.position().commit(String.valueOf(number));
            return next;
        } catch (IllegalArgumentException | SluiceException e) {
            if (e instanceof SluiceException refusal
                    && (refusal.code().retryable() || refusal.code() == ErrorCode.CONFLICT)) {
                throw e;
            }
            throw new ConnectorProblem((rows.size() == 1 ? "row " : "the batch from row ")
                    + rows.get(0).id() + " cannot be published, and later rows wait: " + e.getMessage());
        }
    }
}
