package io.sluice.connect.jdbc;

import java.sql.Types;
import java.util.Arrays;
import java.util.regex.Pattern;

/** The kinds of types whose values have several spellings. An array has the kind of its elements. */
public enum ValueKind {
    BINARY("bytea|(tiny|medium|long)?blob|(var)?binary( .*)?"),
    INTEGER("(tiny|small|medium|big)?int( unsigned)?( zerofill)?|integer"),
    DECIMAL("numeric|decimal( .*)?|decfloat"),
    MONEY("money"),
    SINGLE("real|float( .*)?"),
    DOUBLE("double( .*)?"),
    TRUTH("boolean"),
    BITS("bit( varying)?"),
    DATE("date"),
    TIME("time( without time zone)?"),
    TIMESTAMP("datetime|timestamp( without time zone)?"),
    INSTANT("timestamp with time zone"),
    TEXT("(var)?char|character( varying)?"),
    OTHER("(?s).*");

    private final Pattern names;

    ValueKind(String names) {
        this.names = Pattern.compile(names);
    }

    public static ValueKind of(SqlColumn column) {
        String name = column.details().definition().replaceAll("\\(.*\\)|\\[]", "");
        // PostgreSQL's users name their own types freely.
        boolean own = column.type() == Types.STRUCT || (column.type() == Types.VARCHAR && !name.contains("char"));
        return own
                ? OTHER
                : Arrays.stream(values())
                        .filter(kind -> kind.names.matcher(name).matches())
                        .findFirst()
                        .orElseThrow();
    }
}
