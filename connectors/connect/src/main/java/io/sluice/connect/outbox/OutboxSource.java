package io.sluice.connect.outbox;

import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.client.Transaction;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.outbox.OutboxTable.Row;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.PublishProbe;
import io.sluice.connect.run.QueueProbes;
import io.sluice.connect.run.TableConnector;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.YamlSection;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes each row of an outbox table once, and deletes it.
 *
 * <p><em>Invariants:</em> the checkpoint names the last published batch, and the database the last deleted one. They
 * differ by one batch at most, whose rows the next run deletes first. A batch has a token, which the database commits
 * after the rows were read and before they are published. So a database that has the token has these very rows, and
 * one that went back to an earlier time has another token.
 */
public final class OutboxSource implements TableConnector {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxSource.class);

    private final ConnectorSpec spec;
    private final OutboxTable.Layout layout;
    private final int pollMs;

    public OutboxSource(String name, YamlSection settings) {
        spec = ConnectorSpec.of(name, settings, "id", "key", "body", "headers", "order", "pollMs");
        layout = new OutboxTable.Layout(
                settings.text("id", "id"),
                settings.text("key", "message_key"),
                settings.text("body", "body"),
                settings.texts("headers"),
                settings.text("order", ""));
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
    public void checkRights(SqlSession database, SluiceClient client) {
        PublishProbe.require(
                client, spec.positions(), spec.queue(), Message.of("check").withKey("check"), "a row");
    }

    @Override
    public void run(Tenure tenure) throws SQLException, InterruptedException {
        OutboxTable table = new OutboxTable(tenure.database(), spec.table(), layout);
        if (!table.knowsOrder()) {
            LOG.warn(
                    "{}: rows are published in the order of their ids, which may be random:"
                            + " set order to a column that rises",
                    spec.name());
        }
        long number = recover(tenure, table);
        // Batches start small and double. So retries narrow a refusal down to one row, and fill a small queue.
        List<Row> rows = table.oldest(1, spec.batchBytes());
        OutboxMark position = announce(tenure, number);
        while (tenure.lasts()) {
            int count = rows.size();
            if (count == 0) {
                tenure.database().commit();
                Thread.sleep(pollMs);
                rows = table.oldest(spec.batchSize(), spec.batchBytes());
            } else {
                rows = move(tenure, table, rows, position.next(rows));
                number++;
            }
            if (count > 0 || !rows.isEmpty()) {
                position = announce(tenure, number);
            }
            tenure.status().copied(count);
        }
    }

    /** Commits the deletions so far, and the token for the rows that were just read. */
    private static OutboxMark announce(Tenure tenure, long deletedNumber) throws SQLException {
        OutboxMark position = OutboxMark.after(deletedNumber);
        tenure.position().commit(position.toString());
        return position;
    }

    private long recover(Tenure tenure, OutboxTable table) throws SQLException, InterruptedException {
        // Fails if the checkpoint became outdated before this instance claimed the database, as during a freeze.
        store(tenure, tenure.checkpoint().value());
        OutboxMark published = OutboxMark.parse(tenure.checkpoint().value());
        OutboxMark deleted = OutboxMark.parse(tenure.position().read());
        if (deleted.announces(published)) {
            List<String> ids = new ArrayList<>();
            for (String id : published.rows().keySet()) {
                table.find(id).filter(published::covers).ifPresent(row -> ids.add(id));
            }
            delete(tenure, table, ids);
        } else if (published.number() != deleted.number()) {
            LOG.warn(
                    "{}: Sluice has batch {} and the database batch {}, as after a restore from a backup: {}",
                    spec.name(),
                    published.number(),
                    deleted.number(),
                    published.number() > deleted.number()
                            ? "all rows in the table are published, and some may be repeats"
                            : "Sluice has lost the batches in between, and their rows are deleted");
        }
        OutboxMark position = announce(tenure, published.number());
        if (published.token().isEmpty() && !published.rows().isEmpty()) {
            // Without a token, these ids would pass for those of a database that is restored later.
            store(tenure, position.toString());
        }
        return published.number();
    }

    private static void store(Tenure tenure, String value) throws InterruptedException {
        tenure.checkpoint().commit(tenure.client().transaction(), value);
        tenure.checkpoint().await();
    }

    private void delete(Tenure tenure, OutboxTable table, Collection<String> ids)
            throws SQLException, InterruptedException {
        Optional<String> stays = table.delete(ids);
        if (stays.isPresent()) {
            // The advice holds only once the row is confirmed.
            tenure.checkpoint().await();
            throw new ConnectorProblem("row " + stays.get() + " is published, but DELETE leaves it in " + spec.table()
                    + ", and later rows wait: change the policy, trigger or rule that keeps it, or delete the row");
        }
    }

    /** Deletes the rows and reads the next ones while Sluice stores them. The caller commits the deletion. */
    private List<Row> move(Tenure tenure, OutboxTable table, List<Row> rows, OutboxMark mark)
            throws SQLException, InterruptedException {
        try {
            Transaction transaction = tenure.client().transaction();
            rows.forEach(row -> transaction.publish(spec.queue(), row.message()));
            tenure.checkpoint().commit(transaction, mark.toString());
            delete(tenure, table, mark.rows().keySet());
            List<Row> next = table.oldest(Math.min(spec.batchSize(), 2 * rows.size()), spec.batchBytes());
            tenure.checkpoint().await();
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
