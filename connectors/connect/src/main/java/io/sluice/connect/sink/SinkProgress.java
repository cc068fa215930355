package io.sluice.connect.sink;

import io.sluice.client.Delivery;
import io.sluice.client.Transaction;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.Message;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far a sink for one table has come, in its database and in Sluice. <em>Confined to:</em> the connector's thread.
 *
 * <p>The position in the database counts the sink's commits. The checkpoint in Sluice has the mark of the last dead
 * letter, which counts those, and then a recent count of commits. In a queue without offsets, only that count shows
 * that the database was restored.
 */
final class SinkProgress implements StreamWatch.Policy {
    private static final Logger LOG = LoggerFactory.getLogger(SinkProgress.class);
    private static final long WITNESS_NS = TimeUnit.SECONDS.toNanos(1);

    private final Tenure tenure;
    private final ConnectorSpec spec;
    private final SinkSettings settings;
    private final boolean inherited;
    private StreamMark lastDead;
    private long commitCount;
    private long witnessedCount;
    private long witnessAtNs = System.nanoTime();

    SinkProgress(Tenure tenure, ConnectorSpec spec, SinkSettings settings) throws SQLException {
        this.tenure = tenure;
        this.spec = spec;
        this.settings = settings;
        StreamMark position = StreamMark.parse(tenure.position().read());
        commitCount = position.count();
        inherited = position.offset() > 0 && commitCount == 0;
        lastDead = StreamMark.parse(tenure.checkpoint().value());
        witnessedCount = StreamMark.word(tenure.checkpoint().value(), 3, 0);
        tenure.status().setAside(lastDead.count());
        if (commitCount < witnessedCount) {
            throw new ConnectorProblem("the database went back in time, and lacks messages that " + spec.queue()
                    + " will not deliver again: "
                    + (settings.form().equals("state")
                            ? "stop the sink, empty the table, delete the subscription " + spec.name()
                            : "publish them again")
                    + ", and " + startAnew());
        }
    }

    /** Whether the position began in a release whose sinks never emptied a table. Its count stays 0. */
    boolean isInherited() {
        return inherited;
    }

    /** Commits the open transaction. */
    void commit(Delivery last) throws SQLException {
        long count = inherited ? 0 : commitCount + 1;
        tenure.position().commit(StreamMark.of(last, count).toString());
        commitCount = count;
    }

    /** An earlier run may have ended between a dead letter and the position behind it. */
    boolean isDead(Delivery delivery) {
        return lastDead.names(delivery);
    }

    void setAside(Delivery delivery, Message letter) throws InterruptedException {
        lastDead = StreamMark.of(delivery, lastDead.count() + 1);
        store(tenure.client().transaction().ack(delivery).publish(settings.deadLetters(), letter));
        tenure.status().deadLettered();
        tenure.status().setAside(lastDead.count());
    }

    void witnessIfDue() throws InterruptedException {
        if (System.nanoTime() - witnessAtNs >= 0) {
            witness();
        }
    }

    void witness() throws InterruptedException {
        if (!settings.readsStream() && witnessedCount < commitCount) {
            witnessedCount = commitCount;
            store(tenure.client().transaction());
            witnessAtNs = System.nanoTime() + WITNESS_NS;
        }
    }

    private void store(Transaction transaction) throws InterruptedException {
        tenure.checkpoint().commit(transaction, lastDead + " " + witnessedCount);
        tenure.checkpoint().await();
    }

    @Override
    public void missing(String cause) {
        if (!settings.skipMissing()) {
            throw new ConnectorProblem(cause + ": raise its retention, and set skipMissing: true"
                    + " to continue without the missing messages");
        }
        tenure.status().warn("skipped messages that " + spec.queue() + " no longer had");
        LOG.warn("{}: {}", spec.name(), cause);
    }

    @Override
    public String afterRestore() {
        return "if Sluice was restored, stop the sink and UPDATE sluice_positions"
                + " SET reached = 'OFFSET' WHERE connector = '"
                + spec.name() + "', with the offset of the last message from the backup. If it is a new stream, "
                + startAnew();
    }

    private String startAnew() {
        return "DELETE FROM sluice_positions WHERE connector = '" + spec.name() + "'";
    }
}
