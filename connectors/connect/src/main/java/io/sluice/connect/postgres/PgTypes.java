package io.sluice.connect.postgres;

import io.sluice.connect.jdbc.SqlSession;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Some types and all that they are made of, as the catalogue had them at one moment. */
public final class PgTypes {
    private static final String QUERY = """
            WITH RECURSIVE used (oid, parts) AS (
              SELECT 0::oid, ?::oid[]
              UNION SELECT t.oid, ARRAY[typbasetype, typelem]
                  || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0)
                  || ARRAY(SELECT rngsubtype FROM pg_range WHERE rngtypid = t.oid)
                FROM used JOIN pg_type t ON t.oid = ANY (parts))
            SELECT oid, parts, typname AS name, typtype AS kind, typdelim AS delimiter,
              typnamespace = 'pg_catalog'::regnamespace AS "builtIn", typbasetype AS base,
              CASE WHEN oid = 'money'::regtype THEN scale(0::money::numeric) ELSE typtypmod END AS modifier,
              format_type(typbasetype, typtypmod) AS "baseType",
              CASE WHEN typinput = 'array_in'::regproc THEN typelem ELSE 0 END AS element,
              (SELECT coalesce(json_object_agg(e.oid, enumlabel ORDER BY enumsortorder), '{}')
                 FROM pg_enum e WHERE enumtypid = t.oid) AS labels,
              ARRAY(SELECT attnum FROM pg_attribute
                     WHERE attrelid = typrelid AND attnum > 0 AND NOT attisdropped ORDER BY 1) AS fields
            FROM used JOIN pg_type t USING (oid)""";

    private final Map<Long, Entry> entries = new HashMap<>();

    private record Entry(
            long oid,
            List<Long> parts,
            String name,
            String kind,
            String delimiter,
            boolean builtIn,
            long base,
            int modifier,
            String baseType,
            long element,
            Map<Long, String> labels,
            List<Integer> fields) {}

    public PgTypes(SqlSession session, Stream<Long> oids) throws SQLException {
        PgQueries.records(session, Entry.class, QUERY, PgQueries.oids(oids))
                .forEach(entry -> entries.put(entry.oid(), entry));
    }

    /** A type that was dropped counts as text. */
    public PgType resolve(long oid, int modifier, String declared) {
        Entry type = entries.get(oid);
        if (type == null || type.kind().equals("e")) {
            return new PgType(
                    "text",
                    /* modifier= */ -1,
                    "text",
                    null,
                    ",",
                    type == null ? List.of() : List.copyOf(type.labels().values()));
        } else if (type.base() != 0) {
            return resolve(type.base(), type.modifier(), type.baseType());
        } else if (type.element() != 0) {
            PgType element = resolve(type.element(), modifier, declared.replaceFirst("\\[]$", ""));
            String baseType = (element.element() == null ? element.baseType() : "text") + "[]";
            return new PgType("", /* modifier= */ -1, baseType, element, type.delimiter(), List.of());
        }
        return new PgType(
                type.builtIn() || type.kind().equals("b") ? type.name() : "",
                Math.max(modifier, type.modifier()),
                type.builtIn() ? declared : "text",
                null,
                type.delimiter(),
                List.of());
    }

    /** The labels and fields that the text of such values depends on, oldest first. */
    List<String> definitions(Stream<Long> oids) {
        Map<Long, String> found = new TreeMap<>();
        oids.distinct().forEach(oid -> collect(oid, found));
        return List.copyOf(found.values());
    }

    private void collect(long oid, Map<Long, String> found) {
        Entry type = entries.get(oid);
        if (type != null) {
            found.putAll(type.labels());
            if (!type.fields().isEmpty()) {
                found.put(oid, type.fields().toString());
            }
            type.parts().forEach(part -> collect(part, found));
        }
    }
}
