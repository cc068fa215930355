package io.sluice.connect.postgres;

import io.sluice.connect.change.TableDescription;
import io.sluice.connect.jdbc.SqlSession;
import io.sluice.connect.jdbc.SqlTable;
import io.sluice.connect.jdbc.TableRules;
import io.sluice.connect.jdbc.UniqueKeys;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.connect.settings.TablePatterns;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The captured tables and their types at one moment.
 *
 * @param tables each comes after those that it references, unless they form a cycle
 * @param unmatched the entries of the setting {@code tables} that match nothing
 */
public record PgCatalog(List<PgTable> tables, PgTypes types, List<String> unmatched) {
    private static final int MAX_TABLES = 1_000;

    private static final String CANDIDATES = """
            SELECT c.oid, nspname || '.' || relname AS name
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relkind IN ('r', 'p') AND NOT relispartition AND relname <> 'sluice_positions'
              AND nspname !~ '^(pg_|information_schema$)' AND NOT EXISTS (
                SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')""";

    private static final String TABLES = """
            SELECT c.oid, nspname AS schema, relname AS name, relkind AS kind,
              format('%%I.%%I', nspname, relname) AS sql,
              relkind = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid) AS inherited,
              has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS readable,
              pg_has_role(relowner, 'USAGE') AS owned, %1$s AS filtered,
              k.condeferrable IS TRUE AS deferrable,
              concat(p.xmin, ' ', (SELECT oid FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = c.oid))
                AS membership,
              ARRAY(SELECT json_build_object('number', attnum, 'name', attname, 'sql', quote_ident(attname),
                  'typeOid', atttypid, 'modifier', atttypmod, 'type', format_type(atttypid, atttypmod),
                  'collation', CASE WHEN attcollation = 0 THEN '' ELSE ' COLLATE ' || attcollation::regcollation END,
                  'nullable', NOT attnotnull, 'virtual', attgenerated = 'v', 'version', a.xmin::text,
                  'expression', coalesce((SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef
                     WHERE adrelid = c.oid AND adnum = attnum AND attgenerated <> ''), ''),
                  'backfilled', EXISTS (SELECT FROM pg_attribute l
                     WHERE l.attrelid = ANY (parts.oids) AND l.attname = a.attname AND l.atthasmissing))
                FROM pg_attribute a WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum)
                AS columns,
              ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (k.conkey)
                ORDER BY array_position(k.conkey, attnum)) AS key,
              0 AS "keyIndex", ARRAY(SELECT to_json(i) FROM (%2$s) i ORDER BY i.oid) AS indexes,
              ARRAY(SELECT DISTINCT coalesce(pg_partition_root(confrelid)::oid, confrelid) FROM pg_constraint
                WHERE conrelid = ANY (parts.oids || c.oid) AND contype = 'f' ORDER BY 1) AS parents,
              ARRAY(SELECT json_build_object('name', f.conname, 'table', rn.nspname || '.' || r.relname,
                  'columns', ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (f.conkey)
                     ORDER BY array_position(f.conkey, attnum)),
                  'references', ARRAY(SELECT attname FROM pg_attribute
                     WHERE attrelid = r.oid AND attnum = ANY (f.confkey) ORDER BY array_position(f.confkey, attnum)))
                FROM pg_constraint f JOIN pg_class r ON r.oid = f.confrelid
                  JOIN pg_namespace rn ON rn.oid = r.relnamespace
                WHERE f.conrelid = c.oid AND f.contype = 'f' AND f.conparentid = 0 AND f.convalidated
                ORDER BY f.conname) AS "foreignKeys",
              coalesce(parts.leaves, '[]') AS leaves
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
              LEFT JOIN pg_constraint k ON k.conrelid = c.oid AND k.contype = 'p'
              LEFT JOIN pg_publication p ON pubname = ?,
              LATERAL (WITH RECURSIVE tree (oid, attachment) AS (SELECT c.oid, '' UNION ALL
                  SELECT inhrelid, attachment || ' ' || i.xmin
                    FROM tree JOIN pg_inherits i ON inhparent = tree.oid WHERE c.relkind = 'p')
                SELECT array_agg(l.oid) AS oids, json_agg(json_build_object('oid', l.oid,
                    'fullName', (SELECT nspname FROM pg_namespace WHERE oid = l.relnamespace) || '.' || l.relname,
                    'sql', format('%%s.%%I', l.relnamespace::regnamespace, l.relname), 'file', l.relfilenode,
                    'attachment', attachment, 'foreign', l.relkind <> 'r', 'logged', l.relpersistence = 'p',
                    'identified', l.relreplident = 'f' OR EXISTS (SELECT FROM pg_index
                       WHERE indrelid = l.oid AND indisvalid AND indimmediate
                         AND CASE l.relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END),
                    'narrowed', EXISTS (SELECT FROM pg_publication_rel r JOIN pg_publication o ON o.oid = prpubid
                       WHERE prrelid IN (l.oid, c.oid) AND (o.pubupdate OR o.pubdelete)
                         AND to_json(r) ->> 'prattrs' IS NOT NULL),
                    'member', coalesce((SELECT oid FROM pg_publication_rel
                       WHERE prpubid = p.oid AND prrelid = l.oid), 0),
                    'full', l.relreplident = 'f', 'owned', pg_has_role(l.relowner, 'USAGE')) ORDER BY l.oid) AS leaves
                FROM tree JOIN pg_class l USING (oid) WHERE l.relkind <> 'p') parts
            WHERE c.oid = ANY (?::oid[])
            ORDER BY relkind DESC, nspname, relname""".formatted(TableRules.hides('r'), UniqueKeys.OF_PG_CLASS);

    private record Candidate(long oid, String name) {}

    /** @param given {@code table} or {@code schema.table} */
    public static PgCatalog of(SqlSession session, String publication, String given) throws SQLException {
        SqlTable table = SqlTable.read(session, given);
        return read(
                        session,
                        publication,
                        PgQueries.texts(
                                        session,
                                        "SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace"
                                                + " WHERE nspname = ? AND relname = ?",
                                        table.schema(),
                                        table.name())
                                .stream()
                                .map(Long::valueOf),
                        List.of())
                .keyed(found -> found.key().isEmpty());
    }

    public static PgCatalog of(SqlSession session, String publication, TablePatterns patterns) throws SQLException {
        List<Candidate> all = PgQueries.records(session, Candidate.class, CANDIDATES);
        List<String> unmatched = patterns.included().stream()
                .filter(entry -> all.stream().noneMatch(table -> entry.matches(table.name())))
                .map(TablePatterns.Entry::text)
                .toList();
        List<Long> oids = all.stream()
                .filter(table -> patterns.matches(table.name()))
                .map(Candidate::oid)
                .toList();
        if (oids.isEmpty() && !unmatched.isEmpty()) {
            throw new ConnectorProblem(noMatch(unmatched.get(0)));
        } else if (oids.isEmpty() || oids.size() > MAX_TABLES) {
            throw new ConnectorProblem(oids.size() + " tables match, but a connector has 1 to " + MAX_TABLES
                    + ": change tables or exclude");
        }
        return read(session, publication, oids.stream(), unmatched)
                .keyed(table -> table.key().isEmpty() || table.deferrable());
    }

    /** The problem of an entry that matches nothing. */
    public static String noMatch(String entry) {
        return "no table matches '" + entry + "' (views and partitions do not count): create it, name it as"
                + " SCHEMA.TABLE, or remove it from tables";
    }

    private PgCatalog keyed(Predicate<PgTable> needsIndex) {
        return with(tables.stream()
                .map(table -> needsIndex.test(table) && !table.indexes().isEmpty()
                        ? table.keyedBy(table.indexes().get(0))
                        : table)
                .toList());
    }

    /** @param others some of its tables, perhaps with other keys */
    public PgCatalog with(List<PgTable> others) {
        return new PgCatalog(others, types, unmatched);
    }

    private static PgCatalog read(SqlSession session, String publication, Stream<Long> oids, List<String> unmatched)
            throws SQLException {
        List<PgTable> tables = PgQueries.records(session, PgTable.class, TABLES, publication, PgQueries.oids(oids));
        if (tables.isEmpty()) {
            throw new SQLException("the tables were dropped while they were read", "40000");
        }
        Map<String, PgTable> left = new HashMap<>();
        for (PgTable table : tables) {
            if (left.put(table.fullName(), table) != null) {
                throw new ConnectorProblem("two tables have the name " + table.fullName() + ": rename one");
            }
        }
        List<PgTable> ordered = new ArrayList<>();
        tables.forEach(table -> addParentsFirst(table.fullName(), left, ordered));
        return new PgCatalog(ordered, new PgTypes(session, tables.stream().flatMap(PgCatalog::typeOids)), unmatched);
    }

    private static void addParentsFirst(String name, Map<String, PgTable> left, List<PgTable> ordered) {
        PgTable table = left.remove(name);
        if (table != null) {
            table.foreignKeys().forEach(key -> addParentsFirst(key.table(), left, ordered));
            ordered.add(table);
        }
    }

    private static Stream<Long> typeOids(PgTable table) {
        return table.columns().stream().map(PgTable.Column::typeOid);
    }

    /** The table that has this leaf, or null. */
    public @Nullable PgTable rootOf(String name) {
        return tables.stream()
                .filter(table ->
                        table.leaves().stream().anyMatch(leaf -> leaf.fullName().equals(name)))
                .findFirst()
                .orElse(null);
    }

    public PgType typeOf(PgTable.Column column) {
        return types.resolve(column.typeOid(), column.modifier(), column.type());
    }

    /** The labels of enums and the fields of composite types in a table, oldest first. */
    public List<String> typeDefinitions(PgTable table) {
        return types.definitions(typeOids(table));
    }

    public TableDescription describe(PgTable table) {
        List<TableDescription.Column> columns = new ArrayList<>();
        for (PgTable.Column column : table.columns()) {
            PgType type = typeOf(column);
            columns.add(new TableDescription.Column(
                    column.name(),
                    column.type(),
                    type.baseType(),
                    column.nullable(),
                    column.isGenerated(),
                    type.labels()));
        }
        return new TableDescription(table.schema(), table.name(), columns, table.key(), table.foreignKeys());
    }
}
