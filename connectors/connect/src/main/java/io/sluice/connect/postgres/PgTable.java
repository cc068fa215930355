package io.sluice.connect.postgres;

import io.sluice.connect.change.TableDescription;
import io.sluice.connect.jdbc.SqlSession;
import java.sql.SQLException;
import java.util.List;

/**
 * A table as PostgreSQL's catalogue describes it.
 *
 * @param sql its quoted name
 * @param inherited whether it has children that are not partitions
 * @param filtered whether a policy may hide rows from this user
 * @param keyIndex the unique index that gives the key, or 0 for a primary key or none
 * @param indexes those that could give the key, oldest first
 * @param parents the tables that it or its partitions refer to
 * @param membership changes whenever the publication may have missed changes of the table
 * @param leaves the tables that store its rows, oldest first: itself, or its partitions
 */
public record PgTable(
        long oid,
        String schema,
        String name,
        String sql,
        String kind,
        boolean inherited,
        boolean readable,
        boolean owned,
        boolean filtered,
        boolean deferrable,
        String membership,
        List<Column> columns,
        List<String> key,
        long keyIndex,
        List<UniqueIndex> indexes,
        List<Long> parents,
        List<TableDescription.ForeignKey> foreignKeys,
        List<Leaf> leaves) {
    /**
     * @param collation its COLLATE clause, or empty
     * @param expression empty unless it is generated
     * @param backfilled whether it was added with a value for the existing rows
     * @param version changes with each ALTER of the column
     */
    public record Column(
            int number,
            String name,
            String sql,
            long typeOid,
            int modifier,
            String type,
            String collation,
            boolean nullable,
            String expression,
            boolean virtual,
            boolean backfilled,
            String version) {
        public boolean isGenerated() {
            return !expression.isEmpty();
        }
    }

    /**
     * @param file changes when the table is rewritten
     * @param attachment changes when the partition is attached again
     * @param full whether it has REPLICA IDENTITY FULL
     * @param identified whether it has any replica identity, without which it refuses updates while it is published
     * @param narrowed whether a publication lists its columns, so that it would refuse updates with a full identity
     * @param member its own entry in the connector's publication, or 0
     */
    public record Leaf(
            long oid,
            String fullName,
            String sql,
            long file,
            String attachment,
            boolean foreign,
            boolean logged,
            boolean full,
            boolean identified,
            boolean narrowed,
            long member,
            boolean owned) {}

    /** One of the {@link io.sluice.connect.jdbc.UniqueKeys}. */
    public record UniqueIndex(long oid, List<String> columns) {}

    public PgTable keyedBy(UniqueIndex index) {
        return new PgTable(
                oid,
                schema,
                name,
                sql,
                kind,
                inherited,
                readable,
                owned,
                filtered,
                /* deferrable= */ false,
                membership,
                columns,
                index.columns(),
                index.oid(),
                indexes,
                parents,
                foreignKeys,
                leaves);
    }

    /**
     * Whether its partitions are published one by one. Without a primary key, a new partition has no replica identity,
     * and would refuse updates if its root were published.
     */
    public boolean isPublishedByLeaves() {
        return kind.equals("p") && (keyIndex != 0 || key.isEmpty());
    }

    public String fullName() {
        return schema + "." + name;
    }

    /** Names its rows in a statement: with those of partitions, and without those of other children. */
    String rowsSql() {
        return (kind.equals("p") ? "" : "ONLY ") + sql;
    }

    /** Whether one of these partitions has or had a row. */
    public boolean hasRowsIn(SqlSession session, List<Leaf> some) throws SQLException {
        for (Leaf leaf : some) {
            if (PgQueries.holds(session, "pg_relation_size(?::oid) > 0", leaf.oid())) {
                return true;
            }
        }
        return false;
    }
}
