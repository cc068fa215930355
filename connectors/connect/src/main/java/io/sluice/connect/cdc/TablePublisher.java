package io.sluice.connect.cdc;

import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.postgres.PgTable;
import io.sluice.connect.postgres.Publication;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.Tenure;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Keeps a capture's publication equal to its tables. A table whose statement fails, as for a lock, is paused until the
 * next attempt. <em>Confined to:</em> the connector's thread.
 */
final class TablePublisher {
    private static final long MIN_RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RETRY_NS = TimeUnit.MINUTES.toNanos(5);
    /** An attempt holds up the stream and the table's users, so attempts take a small part of the time. */
    private static final int RETRY_SHARE = 5;

    private final SqlSession session;
    private final ConnectorStatus status;
    private final SourceTables source;
    private final Publication publication;
    /** By the table's name, or by the statement of a removal. */
    private final Map<String, SQLException> failures = new LinkedHashMap<>();

    private long failedNs;
    private long retryAtNs = System.nanoTime();

    TablePublisher(Tenure tenure, SourceTables source) {
        this.session = tenure.database();
        this.status = tenure.status();
        this.source = source;
        this.publication = source.publication(session);
    }

    /** Returns the tables once all captured ones are published. Throws if all are paused. */
    TableChoice publish(Map<String, TableMark> marks, Map<String, String> known) throws SQLException {
        if (System.nanoTime() - retryAtNs >= 0) {
            failures.clear();
            failedNs = 0;
        }
        TableChoice choice = choose(marks, known);
        while (align(choice)) {
            choice = choose(marks, known);
        }
        status.pause(choice.problems());
        if (choice.captured().tables().isEmpty() && !failures.isEmpty()) {
            throw failures.values().iterator().next();
        }
        source.requireSome(session, choice);
        publication.create();
        return choice;
    }

    private TableChoice choose(Map<String, TableMark> marks, Map<String, String> known) throws SQLException {
        Map<String, String> problems = new LinkedHashMap<>(known);
        failures.forEach((table, failure) -> problems.put(
                table,
                firstLine(failure) + ": end the transactions that use the table, or run this statement as its owner"));
        return source.choose(session, marks, problems);
    }

    /** Returns whether it has tried anything. */
    private boolean align(TableChoice choice) throws SQLException {
        boolean tried = false;
        List<PgTable> tables = choice.captured().tables();
        List<PgTable> missing = publication.missing(tables);
        for (String removal : publication.removals(choice.published())) {
            if (!failures.containsKey(removal)) {
                attempt(removal, () -> publication.run(removal));
                tried = true;
            }
        }
        for (PgTable table : tables) {
            boolean isMissing = missing.contains(table);
            if (isMissing || !table.leaves().stream().allMatch(PgTable.Leaf::full)) {
                attempt(table.fullName(), () -> publication.add(table, isMissing));
                tried = true;
            }
        }
        return tried;
    }

    private void attempt(String subject, SqlSession.Work statements) throws SQLException {
        long startNs = System.nanoTime();
        try {
            statements.run();
        } catch (SQLException e) {
            if (!source.pauses() || session.connection().isClosed()) {
                throw e;
            }
            session.rollback();
            LoggerFactory.getLogger(TablePublisher.class)
                    .warn("{}: {}", source.spec().name(), firstLine(e));
            failures.put(subject, e);
            failedNs += System.nanoTime() - startNs;
            retryAtNs = System.nanoTime() + Math.min(MAX_RETRY_NS, MIN_RETRY_NS + RETRY_SHARE * failedNs);
        }
    }

    private static String firstLine(SQLException failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
}
