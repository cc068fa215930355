package io.sluice.connect.sink;

import io.sluice.connect.jdbc.ForeignKey;
import io.sluice.connect.jdbc.RowStatements;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.SqlRefusal;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.settings.ConnectorProblem;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes foreign keys hold at each commit of a {@link SchemaSink}.
 *
 * <p>The database checks them as long as it can. But the rows of a cycle have no valid order, and cascades and triggers
 * would repeat what the source has done. Then the session suspends all three for the rest of the transaction, and this
 * class checks the keys before the commit. <em>Confined to:</em> the connector's thread.
 */
final class KeyChecks {
    /** Beyond so many rows, one query checks the whole table. */
    private static final int MAX_SUSPECTS = 2_000;

    private static final int SUSPECTS_IN_A_QUERY = 100;
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final SqlSession session;
    private final boolean allowed;
    private final PausedCopies paused;
    private final Set<ForeignKey> whole = new LinkedHashSet<>();
    private final Map<Lookup, List<List<@Nullable Object>>> suspects = new LinkedHashMap<>();
    private final List<ForeignKey> unmet = new ArrayList<>();
    private boolean suspended;
    private @Nullable ForeignKey awaited;
    private long verifiedNanos;
    private @Nullable ForeignKey leftWithOrphans;

    /** @param condition finds the children that one list of values names */
    private record Lookup(ForeignKey key, String condition) {}

    KeyChecks(SqlSession session, boolean allowed, PausedCopies paused) {
        this.session = session;
        this.allowed = allowed;
        this.paused = paused;
    }

    /** Ends the open transaction. */
    static boolean canSuspend(SqlSession session) throws SQLException {
        boolean can = false;
        try {
            suspend(session);
            can = true;
        } catch (SQLException e) {
            if (!session.dialect().isDenial(e)) {
                throw e;
            }
        }
        session.rollback();
        resume(session);
        return can;
    }

    static String grant(SqlSession session) throws SQLException {
        return session.connection().getMetaData().getDatabaseMajorVersion() < 15
                ? "connect as a superuser"
                : "GRANT SET ON PARAMETER session_replication_role TO " + session.user();
    }

    boolean isSuspended() {
        return suspended;
    }

    /** Does nothing if the user lacks the right. */
    void suspend() throws SQLException {
        if (allowed && !suspended) {
            suspend(session);
            suspended = true;
        }
    }

    private static void suspend(SqlSession session) throws SQLException {
        session.execute(
                session.dialect() == SqlDialect.MARIADB
                        ? "SET foreign_key_checks = 0"
                        : "SET LOCAL session_replication_role = replica");
    }

    private static void resume(SqlSession session) throws SQLException {
        if (session.dialect() == SqlDialect.MARIADB) {
            session.execute("SET foreign_key_checks = 1");
        }
    }

    /** Orphans that come from a pause must be found before a deferred check of the database would refuse them. */
    private boolean watches(ForeignKey key) {
        return suspended || paused.hasChildOf(key) || paused.hasOnlyParentOf(key);
    }

    /** Whether a paused copy keeps its orphans by this key. The database refuses new ones unless it is suspended. */
    boolean keepsOrphans(ForeignKey key) {
        return !key.valid() && paused.hasChildOf(key);
    }

    /** Returns if the refusal of a commit has nothing to do with a paused copy. */
    void explain(SQLException ofCommit) throws SQLException {
        ForeignKey key = leftWithOrphans;
        if (key != null && SqlRefusal.of(ofCommit).byForeignKey()) {
            session.rollback();
            throw new ConnectorProblem("the paused " + key.child().table() + " keeps rows whose parents are gone, since"
                    + " its foreign key is NOT VALID ("
                    + SqlRefusal.of(ofCommit).reason() + "): "
                    + (allowed ? "" : grant(session) + ", or ") + key.dropSql());
        }
    }

    /** The table may have got only a part of this transaction or snapshot. */
    void pausing(String table) throws SQLException {
        whole.addAll(paused.keysOf(table));
    }

    /** If the database refuses the statements for a foreign key, they are repeated with its checks suspended. */
    void inAnyOrder(SqlSession.Work statements) throws SQLException {
        Savepoint before = session.connection().setSavepoint();
        try {
            statements.run();
        } catch (SQLException e) {
            SqlRefusal refusal = SqlRefusal.of(e);
            if (!refusal.byForeignKey()) {
                throw e;
            }
            session.connection().rollback(before);
            if (!allowed) {
                throw cannotSuspend(refusal.reason());
            }
            suspend();
            statements.run();
        }
        session.connection().releaseSavepoint(before);
    }

    ConnectorProblem cannotSuspend(String cause) throws SQLException {
        return new ConnectorProblem("a foreign key must wait for the commit (" + cause
                + "): make it DEFERRABLE with NO ACTION, or " + grant(session));
    }

    /** The rows with these primary keys may lack their parents. */
    void written(CopyTable copy, List<List<@Nullable Object>> keys) {
        copy.toParents().forEach(key -> suspect(key, copy, SqlColumn::sql, keys));
    }

    /** The rows with these primary keys may have left children behind. */
    void removed(CopyTable copy, List<List<@Nullable Object>> keys) throws SQLException {
        updated(copy);
        for (ForeignKey key : copy.fromChildren()) {
            if (key.acts() && paused.hasChildOf(key)) {
                requireNoCascadeBelow(key);
            }
            suspect(
                    key,
                    copy,
                    column -> key.child().columns().get(key.parent().columns().indexOf(column.sql())),
                    keys);
        }
    }

    /** Messages do not have the old values of unique columns other than the primary key. */
    void updated(CopyTable copy) {
        Set<String> primary = copy.table().key().stream().map(SqlColumn::sql).collect(Collectors.toSet());
        copy.fromChildren().stream()
                .filter(key ->
                        watches(key) && !primary.equals(Set.copyOf(key.parent().columns())))
                .forEach(whole::add);
    }

    void emptied(CopyTable copy) {
        copy.fromChildren().stream().filter(this::watches).forEach(whole::add);
    }

    private void suspect(
            ForeignKey key, CopyTable copy, Function<SqlColumn, String> inChild, List<List<@Nullable Object>> values) {
        if (!watches(key) || whole.contains(key)) {
            return;
        }
        // A child's integer may be too narrow for the parent's value.
        Function<SqlColumn, String> mark = column -> column.isInteger() && session.dialect() == SqlDialect.POSTGRESQL
                ? "?::bigint"
                : RowStatements.mark(column);
        Lookup lookup = new Lookup(
                key,
                copy.table().key().stream()
                        .map(column -> inChild.apply(column) + " = " + mark.apply(column))
                        .collect(Collectors.joining(" AND ")));
        List<List<@Nullable Object>> known = suspects.computeIfAbsent(lookup, unused -> new ArrayList<>());
        known.addAll(values);
        if (known.size() > MAX_SUSPECTS) {
            suspects.remove(lookup);
            whole.add(key);
        }
    }

    /** A key whose child has a row that lacks its parent in a paused copy, as of the last {@link #verify}. */
    @Nullable
    ForeignKey awaited() {
        return awaited;
    }

    /** Call it before each commit, and commit only if no key is {@link #awaited}. */
    void verify() throws SQLException {
        if (awaited != null && paused.hasOnlyParentOf(awaited) && System.nanoTime() - verifiedNanos < RECHECK_NANOS) {
            return;
        }
        suspects.keySet().removeIf(lookup -> whole.contains(lookup.key()));
        for (Map.Entry<Lookup, List<List<@Nullable Object>>> each : suspects.entrySet()) {
            List<List<@Nullable Object>> all = each.getValue();
            for (int first = 0; first < all.size(); first += SUSPECTS_IN_A_QUERY) {
                List<List<@Nullable Object>> some =
                        all.subList(first, Math.min(all.size(), first + SUSPECTS_IN_A_QUERY));
                requireNoOrphan(
                        each.getKey().key(),
                        " AND ("
                                + String.join(
                                        " OR ",
                                        Collections.nCopies(
                                                some.size(), each.getKey().condition())) + ")",
                        some);
            }
        }
        // A deletion from a paused copy adds more keys.
        while (!whole.isEmpty()) {
            ForeignKey key = whole.iterator().next();
            whole.remove(key);
            requireNoOrphan(key, "", List.of());
        }
        whole.addAll(unmet);
        awaited = unmet.isEmpty() ? null : unmet.get(0);
        verifiedNanos = System.nanoTime();
        unmet.clear();
    }

    private void requireNoOrphan(ForeignKey key, String condition, List<List<@Nullable Object>> values)
            throws SQLException {
        boolean mayWait = paused.hasOnlyParentOf(key);
        // The source may have orphans of a key that is NOT VALID, but the database refuses new ones.
        if (keepsOrphans(key)) {
            leftWithOrphans = key;
            return;
        } else if (!key.valid() && (suspended || !mayWait)) {
            return;
        } else if (paused.hasChildOf(key)) {
            deleteOrphans(key, condition, values);
            return;
        }
        try (PreparedStatement query = session.prepare(key.orphans() + condition)) {
            session.bind(query, values);
            query.setMaxRows(1);
            try (ResultSet orphan = query.executeQuery()) {
                boolean found = orphan.next();
                if (found && mayWait) {
                    unmet.add(key);
                } else if (found) {
                    throw new ConnectorProblem(
                            "a transaction would leave a row of " + key.child().table() + " with "
                                    + key.child().columns().get(0)
                                    + " = " + orphan.getString(1) + " without its parent in "
                                    + key.parent().table()
                                    + ": add the parent or delete the child, whichever the sink does not write, or "
                                    + key.dropSql());
                }
            }
        }
    }

    private void deleteOrphans(ForeignKey key, String condition, List<List<@Nullable Object>> values)
            throws SQLException {
        suspend();
        try (PreparedStatement deletion = session.prepare(key.orphansDeletion(session.dialect()) + condition)) {
            session.bind(deletion, values);
            if (deletion.executeUpdate() > 0) {
                requireNoCascadeBelow(key);
                whole.addAll(paused.keysBelow(key));
            }
        }
    }

    /** The source may only have given a row of a paused copy another parent, so its own children must stay. */
    private void requireNoCascadeBelow(ForeignKey key) throws SQLException {
        if (!suspended && paused.keysBelow(key).stream().anyMatch(ForeignKey::acts)) {
            throw cannotSuspend("a deletion from the paused " + key.child().table() + " would cascade to other tables");
        }
    }

    /** Call it after each commit and rollback. */
    void reset() throws SQLException {
        if (suspended) {
            resume(session);
        }
        suspended = false;
        awaited = null;
        leftWithOrphans = null;
        unmet.clear();
        whole.clear();
        suspects.clear();
    }
}
