package io.sluice.connect.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * A foreign key of PostgreSQL or MariaDB. All names are quoted.
 *
 * @param acts whether a change of the parent changes the child, as CASCADE and SET NULL do
 * @param valid false if it was declared NOT VALID
 */
public record ForeignKey(String name, Side child, Side parent, boolean acts, boolean valid) {
    // Each query gives a row for each pair of columns.
    private static final String OF_POSTGRESQL = """
            WITH named AS NOT MATERIALIZED (
                SELECT c.oid, CASE relkind WHEN 'p' THEN '' ELSE 'ONLY ' END AS scope,
                       '"' || replace(nspname, '"', '""') || '"."' || replace(relname, '"', '""') || '"' AS name
                  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace)
            SELECT conname, (confupdtype NOT IN ('a', 'r') OR confdeltype NOT IN ('a', 'r'))::int, convalidated::int,
                   (SELECT scope || name FROM named WHERE oid = conrelid),
                   (SELECT name FROM named WHERE oid = coalesce(pg_partition_root(conrelid), conrelid)),
                   (SELECT attname FROM pg_attribute WHERE attrelid = conrelid AND attnum = pair.child),
                   (SELECT scope || name FROM named WHERE oid = confrelid),
                   (SELECT name FROM named WHERE oid = coalesce(pg_partition_root(confrelid), confrelid)),
                   (SELECT attname FROM pg_attribute WHERE attrelid = confrelid AND attnum = pair.parent)
              FROM pg_constraint, unnest(conkey, confkey) pair (child, parent)
             WHERE contype = 'f' AND conparentid = 0""";
    private static final String OF_MARIADB = """
            SELECT constraint_name, acts, 1, child, child, column_name, parent, parent, referenced_column_name FROM (
                SELECT constraint_name, column_name, referenced_column_name,
                       CONCAT(update_rule, delete_rule) RLIKE 'CASCADE|SET' AS acts,
                       CONCAT('`', REPLACE(table_schema, '`', '``'), '`.`', REPLACE(table_name, '`', '``'), '`') child,
                       CONCAT('`', REPLACE(referenced_table_schema, '`', '``'), '`.`',
                              REPLACE(referenced_table_name, '`', '``'), '`') parent
                  FROM information_schema.key_column_usage JOIN information_schema.referential_constraints
                       USING (constraint_schema, constraint_name, table_name, referenced_table_name)) pairs""";

    /**
     * @param rows what follows FROM: a table or one of its partitions
     * @param table as {@link SqlTable#sql}, and for a partition that of its root
     */
    public record Side(String rows, String table, List<String> columns) {}

    public static List<ForeignKey> readAll(SqlSession session) throws SQLException {
        if (session.dialect() == SqlDialect.H2) {
            return List.of();
        }
        Map<List<String>, ForeignKey> keys = new LinkedHashMap<>();
        for (List<String> row : session.rows(session.dialect() == SqlDialect.MARIADB ? OF_MARIADB : OF_POSTGRESQL)) {
            ForeignKey key = keys.computeIfAbsent(
                    List.of(row.get(0), row.get(3)),
                    id -> new ForeignKey(
                            session.dialect().quote(row.get(0)),
                            new Side(row.get(3), row.get(4), new ArrayList<>()),
                            new Side(row.get(6), row.get(7), new ArrayList<>()),
                            row.get(1).equals("1"),
                            row.get(2).equals("1")));
            key.child().columns().add(session.dialect().quote(row.get(5)));
            key.parent().columns().add(session.dialect().quote(row.get(8)));
        }
        return List.copyOf(keys.values());
    }

    /** A query for the rows of the child that have no parent. More conditions can follow. */
    public String orphans() {
        return "SELECT " + String.join(", ", child.columns()) + " FROM " + child.rows() + " c" + withoutParent("c");
    }

    /** Deletes the rows of {@link #orphans}. More conditions can follow. */
    public String orphansDeletion(SqlDialect dialect) {
        return "DELETE FROM " + child.rows()
                + (dialect == SqlDialect.MARIADB ? withoutParent(child.rows()) : " c" + withoutParent("c"));
    }

    private String withoutParent(String alias) {
        StringJoiner given = new StringJoiner(" AND ");
        StringJoiner joined = new StringJoiner(" AND ");
        for (int i = 0; i < child.columns().size(); i++) {
            given.add(alias + "." + child.columns().get(i) + " IS NOT NULL");
            joined.add("p." + parent.columns().get(i) + " = " + alias + "."
                    + child.columns().get(i));
        }
        return " WHERE " + given + " AND NOT EXISTS (SELECT 1 FROM " + parent.rows() + " p WHERE " + joined + ")";
    }

    public String dropSql() {
        return "ALTER TABLE " + child.rows() + " DROP CONSTRAINT " + name;
    }
}
