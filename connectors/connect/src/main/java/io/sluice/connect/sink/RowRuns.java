package io.sluice.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.connect.change.ChangeLayout;
import io.sluice.connect.jdbc.ForeignKey;
import io.sluice.connect.jdbc.RowStatements;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.run.ConnectorSpec;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gathers changes of rows into runs that one statement can write. A change overtakes those of other tables unless a
 * foreign key orders them, so that alternating tables still make large batches. <em>Confined to:</em> the connector's
 * thread.
 */
final class RowRuns {

    private final ConnectorSpec spec;
    private final KeyChecks checks;
    private final List<Run> runs = new ArrayList<>();
    private int count;
    private long bytes;

    private enum Verb {
        INSERT,
        UPSERT,
        DELETE,
        MOVE
    }

    /** @param keys the primary keys, where they are needed; a move has the old ones here, and the new ones as rows */
    private record Run(
            CopyTable copy,
            Verb verb,
            List<SqlColumn> columns,
            List<List<@Nullable Object>> rows,
            List<List<@Nullable Object>> keys) {
        boolean hasForeignKeys() {
            return !copy.toParents().isEmpty() || !copy.fromChildren().isEmpty();
        }

        boolean hasSideEffects() {
            return !copy.statements().rules().trigger().isEmpty()
                    || (removes(verb) && copy.fromChildren().stream().anyMatch(ForeignKey::acts));
        }
    }

    RowRuns(ConnectorSpec spec, KeyChecks checks) {
        this.spec = spec;
        this.checks = checks;
    }

    private static boolean removes(Verb verb) {
        return verb == Verb.DELETE || verb == Verb.MOVE;
    }

    void add(CopyTable copy, SchemaChange change) throws Misfit, SQLException {
        if (count >= spec.batchSize() || bytes >= spec.batchBytes()) {
            flush();
        }
        count++;
        bytes += change.bodyBytes();
        JsonNode body = change.body();
        if (change.op().equals(ChangeLayout.DELETE)) {
            run(copy, Verb.DELETE, List.of()).keys().add(copy.key(body));
            return;
        }
        if (change.oldKey() != null) {
            boolean fixed = copy.table().key().stream().anyMatch(column -> column.isIdentity() || column.isComputed());
            Run run = run(copy, fixed ? Verb.DELETE : Verb.MOVE, List.of());
            run.keys().add(copy.key(change.oldKey()));
            run.rows().add(copy.key(body));
        }
        CopyTable.Row row = change.row(copy);
        Run run = run(copy, change.op().equals(ChangeLayout.UPDATE) ? Verb.UPSERT : Verb.INSERT, row.columns());
        run.rows().add(row.values());
        if (!copy.toParents().isEmpty()) {
            run.keys().add(copy.key(body));
        }
    }

    private Run run(CopyTable copy, Verb verb, List<SqlColumn> columns) {
        for (int i = runs.size() - 1; i >= 0; i--) {
            Run earlier = runs.get(i);
            if (earlier.copy() == copy
                    && earlier.verb() == verb
                    && earlier.columns().equals(columns)) {
                return earlier;
            } else if (earlier.copy() == copy
                    || copy.refersTo(earlier.copy())
                    || (verb != Verb.INSERT && earlier.copy().refersTo(copy))) {
                break;
            }
        }
        Run run = new Run(copy, verb, columns, new ArrayList<>(), new ArrayList<>());
        runs.add(run);
        return run;
    }

    /** Writes all that has gathered. */
    void flush() throws SQLException {
        if (runs.stream().anyMatch(run -> run.hasSideEffects() || mayLeaveOrphans(run))) {
            checks.suspend();
        }
        for (Run run : runs) {
            if (!checks.isSuspended()
                    && run.verb() == Verb.DELETE
                    && !run.rows().isEmpty()
                    && run.hasSideEffects()) {
                throw checks.cannotSuspend("a new generated key needs a deletion from "
                        + run.copy().table().name() + ", which would cascade");
            }
        }
        if (checks.isSuspended() || runs.stream().noneMatch(Run::hasForeignKeys)) {
            write();
        } else {
            checks.inAnyOrder(this::write);
        }
        clear();
    }

    /** An update can change a unique column that children refer to. */
    private boolean mayLeaveOrphans(Run run) {
        return run.verb() != Verb.INSERT && run.copy().fromChildren().stream().anyMatch(checks::keepsOrphans);
    }

    void clear() {
        runs.clear();
        count = 0;
        bytes = 0;
    }

    private void write() throws SQLException {
        for (Run run : runs) {
            RowStatements statements = run.copy().statements();
            switch (run.verb()) {
                case INSERT -> statements.insert(run.columns(), run.rows());
                case UPSERT -> {
                    statements.upsert(run.columns(), run.rows());
                    checks.updated(run.copy());
                }
                case DELETE -> statements.delete(run.keys());
                case MOVE -> {
                    for (int i = 0; i < run.keys().size(); i++) {
                        statements.move(run.keys().get(i), run.rows().get(i));
                    }
                }
            }
            if (removes(run.verb())) {
                checks.removed(run.copy(), run.keys());
            } else {
                checks.written(run.copy(), run.keys());
            }
        }
    }
}
