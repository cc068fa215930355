package io.sluice.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.client.Delivery;
import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.change.TableDescription;
import io.sluice.connect.jdbc.ForeignKey;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.run.ConnectorSpec;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.run.Tenure;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Carries out the changes of a {@link SchemaSink} in the open transaction. It holds at most one batch, whatever the
 * size of the transaction. <em>Confined to:</em> the connector's thread.
 */
final class SchemaWriter {
    private final Tenure tenure;
    private final SqlSession session;
    private final SchemaSettings settings;
    private final TableLedger ledger;
    private final CopyTables copies;
    private final PausedCopies paused;
    private final KeyChecks checks;
    private final RowRuns runs;
    private final OwnSource ownSource;

    /** Descriptions gather until another message comes, since the tables of a cycle can only be made together. */
    private final Map<String, TableDescription> described = new LinkedHashMap<>();

    private final Set<String> replaced = new LinkedHashSet<>();
    /** Tables with changes that lack the copy's key. Those are from before a new key, if a snapshot follows them. */
    private final Set<String> unkeyed = new LinkedHashSet<>();

    private boolean dirty;
    private int rowCount;

    SchemaWriter(Tenure tenure, ConnectorSpec spec, SchemaSettings settings, TableLedger ledger) throws SQLException {
        this.tenure = tenure;
        this.session = tenure.database();
        this.settings = settings;
        this.ledger = ledger;
        this.ownSource = new OwnSource(session, spec, settings);
        this.copies = new CopyTables(
                session, settings, table -> ColumnValues.Rounding.of(settings.round(), tenure.status(), table));
        this.paused = new PausedCopies(session, settings, copies, tenure.status());
        paused.set(ledger.paused());
        this.checks = new KeyChecks(session, copies.canSuspend(), paused);
        this.runs = new RowRuns(spec, checks);
    }

    /** Any thread may call this. */
    SchemaChange read(Delivery delivery) {
        SchemaChange change = SchemaChange.of(delivery);
        return change.convertedFor(copies.known(change.table()));
    }

    void begin() throws SQLException {
        copies.forgetIfOld();
        if (session.dialect() == SqlDialect.POSTGRESQL) {
            session.execute("SET CONSTRAINTS ALL DEFERRED");
        }
    }

    void apply(SchemaChange change) throws SQLException, Misfit {
        if (!change.describesTables() && !(described.isEmpty() && replaced.isEmpty())) {
            prepareTables();
        }
        String table = change.table();
        switch (change.op()) {
            case ChangeLayout.SNAPSHOT, ChangeLayout.INSERT, ChangeLayout.UPDATE, ChangeLayout.DELETE -> {
                if (ledger.takes(table)) {
                    add(copies.get(table), change);
                }
            }
            case ChangeLayout.BEGIN_SNAPSHOT -> {
                ledger.replacing(change.tables(), change.seq() == 1, change.pausedTables());
                change.tables().stream().filter(ledger::takes).forEach(replaced::add);
                ownSource.refuse(replaced);
                paused.set(ledger.paused());
                for (String each : change.tables()) {
                    unkeyed.remove(each);
                    paused.withdraw(each);
                    tenure.status().withdraw(forgotten(each));
                }
            }
            case ChangeLayout.TABLE -> {
                if (ledger.takes(table)) {
                    described.put(table, change.description());
                }
            }
            case ChangeLayout.TRUNCATE ->
                empty(change.tables().stream().filter(ledger::takes).toList());
            case ChangeLayout.FORGET -> forget(table, change.pausesTable());
            case ChangeLayout.END_SNAPSHOT, ChangeLayout.COMMIT -> {}
            default ->
                throw new ConnectorProblem(
                        "the operation '" + change.op() + "' is not known: upgrade the sink to the capture's version");
        }
    }

    private void add(CopyTable copy, SchemaChange change) throws SQLException, Misfit {
        JsonNode oldKey = change.oldKey();
        if (copy.hasKeyIn(change.body()) && (oldKey == null || copy.hasKeyIn(oldKey))) {
            runs.add(copy, change);
            dirty = true;
            rowCount++;
        } else {
            unkeyed.add(change.table());
        }
    }

    private void forget(String table, boolean pauses) throws SQLException {
        if (pauses) {
            ledger.pause(table);
        } else {
            paused.withdraw(table);
            if (ledger.takes(table) && settings.findCopy(session, table) != null) {
                tenure.status().warn(forgotten(table));
            }
            ledger.forget(table);
        }
        paused.set(ledger.paused());
        checks.pausing(table);
    }

    private static String forgotten(String table) {
        return table + " is no longer captured, and its copy keeps the old rows";
    }

    /** MariaDB commits at each change of a table, and PostgreSQL refuses one while checks are deferred. */
    private void prepareTables() throws SQLException {
        runs.flush();
        List<String> statements =
                new TablePlan(session, settings, tenure.status(), described).statements(replaced, ledger::hasCopied);
        if (!statements.isEmpty()) {
            session.rollback();
            checks.reset();
            for (String statement : statements) {
                session.patiently(() -> define(statement));
            }
            session.commit();
            if (dirty) {
                throw new SQLException("a table was changed within a transaction, which the sink now repeats", "40000");
            }
            begin();
        }
        copies.forget();
        empty(List.copyOf(replaced));
        described.clear();
        replaced.clear();
    }

    private void define(String statement) throws SQLException {
        try {
            session.execute(statement);
        } catch (SQLException e) {
            throw new SQLException(
                    String.valueOf(e.getMessage()).lines().findFirst().orElse("")
                            + ". Correct this statement, or run it as the owner: " + statement,
                    e.getSQLState(),
                    e);
        }
    }

    private void empty(List<String> sources) throws SQLException {
        runs.flush();
        List<CopyTable> filled = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (String source : sources) {
            CopyTable copy = copies.get(source);
            names.add(copy.table().sql());
            if (!copy.statements().isEmpty()) {
                filled.add(0, copy);
            }
        }
        for (CopyTable copy : filled) {
            dirty = true;
            if (!copy.fromChildren().isEmpty()
                    || !copy.statements().rules().trigger().isEmpty()) {
                checks.suspend();
            }
            if (!checks.isSuspended()
                    && copy.fromChildren().stream()
                            .anyMatch(key ->
                                    key.acts() && !names.contains(key.child().table()))) {
                throw checks.cannotSuspend("emptying " + copy.table().name() + " would cascade to other tables");
            }
            checks.inAnyOrder(copy.statements()::deleteAll);
            checks.emptied(copy);
        }
    }

    /** Checks the transaction. Returns false if it must go on until the snapshot of a paused table brings parents. */
    boolean mayCommit() throws SQLException, Misfit {
        if (!unkeyed.isEmpty()) {
            throw new Misfit(
                    "a column of the copy's key is not in the source's primary key of " + String.join(", ", unkeyed));
        }
        runs.flush();
        session.patiently(checks::verify);
        ForeignKey awaited = checks.awaited();
        if (awaited != null) {
            tenure.status()
                    .enter(
                            ConnectorStatus.Phase.WAITING,
                            "a row of " + awaited.child().table()
                                    + " needs its parent in " + awaited.parent().table()
                                    + ", which the capture has paused: correct that table in the source,"
                                    + " or stop the sink and run " + awaited.dropSql());
        }
        return awaited == null;
    }

    /** Call it after {@link #mayCommit}. Returns the number of changed rows. */
    int commit(StreamMark position) throws SQLException, InterruptedException {
        ledger.store();
        try {
            session.patiently(() -> tenure.position().commit(position.toString()));
        } catch (SQLException e) {
            checks.explain(e);
            throw e;
        }
        int count = rowCount;
        reset();
        return count;
    }

    void rollback() throws SQLException {
        session.patiently(session::rollback);
        reset();
    }

    private void reset() throws SQLException {
        checks.reset();
        runs.clear();
        described.clear();
        replaced.clear();
        unkeyed.clear();
        dirty = false;
        rowCount = 0;
    }
}
