package io.sluice.connect.compare;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.TimeSpellings;
import io.sluice.connect.jdbc.ValueKind;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.DateTimeException;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** A column of PostgreSQL and its copy. It spells the values of both so that equal ones have equal texts. Immutable. */
final class ColumnPair {
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .configure(JsonNodeFeature.WRITE_PROPERTIES_SORTED, true);

    private final SqlColumn source;
    private final SqlColumn copy;
    private final ValueKind kind;
    private final boolean sameType;
    private final boolean arrayAsJson;

    ColumnPair(SqlColumn source, SqlColumn copy, SqlDialect target) {
        this.source = source;
        this.copy = copy;
        ValueKind own = ValueKind.of(source);
        this.kind = own == ValueKind.TEXT || own == ValueKind.OTHER ? ValueKind.of(copy) : own;
        this.sameType = target == SqlDialect.POSTGRESQL
                && source.details().definition().equals(copy.details().definition());
        this.arrayAsJson =
                !sameType && source.type() == Types.ARRAY && !source.typeName().equals("_box");
    }

    SqlColumn source() {
        return source;
    }

    SqlColumn copy() {
        return copy;
    }

    /** What to select for one of the two columns. */
    String select(SqlColumn column, SqlDialect dialect) {
        ValueKind own = ValueKind.of(column);
        if (dialect == SqlDialect.MARIADB) {
            return switch (own) {
                case BITS ->
                    kind == ValueKind.BITS
                            ? "LPAD(BIN(" + column.sql() + "), "
                                    + column.details().size() + ", '0')"
                            : column.sql() + " + 0";
                case SINGLE -> "CAST(" + column.sql() + " AS DOUBLE)";
                case BINARY -> column.sql();
                default -> "CAST(" + column.sql() + " AS CHAR)";
            };
        }
        boolean array = column.type() == Types.ARRAY;
        String value = column.sql() + (own == ValueKind.MONEY ? "::numeric" + (array ? "[]" : "") : "");
        // An array with bounds of its own is copied as PostgreSQL's text.
        return array && arrayAsJson && dialect == SqlDialect.POSTGRESQL
                ? "CASE WHEN %1$s::text LIKE '[%%' THEN %1$s::text ELSE to_json(%1$s::text::text[])::text END"
                        .formatted(value)
                : value;
    }

    @Nullable
    String read(SqlColumn column, ResultSet row, int index) throws SQLException {
        if (column.isBinary()) {
            byte[] bytes = row.getBytes(index);
            return bytes == null ? null : Base64.getEncoder().encodeToString(bytes);
        }
        String text = row.getString(index);
        if (text == null || sameType) {
            return text;
        }
        try {
            if (arrayAsJson) {
                return elements(JSON.readTree(text)).toString();
            }
            return isJson(source) || isJson(copy) ? JSON.writeValueAsString(JSON.readTree(text)) : spell(text);
        } catch (IOException | NumberFormatException notJson) {
            return text;
        }
    }

    private static boolean isJson(SqlColumn column) {
        return column.details().definition().startsWith("json");
    }

    private JsonNode elements(JsonNode value) {
        if (value.isArray()) {
            return JSON.createArrayNode()
                    .addAll(value.valueStream().map(this::elements).toList());
        }
        return value.isNull() || value.isObject()
                ? value
                : JSON.getNodeFactory().textNode(spell(value.asText()));
    }

    /** A value such as infinity keeps its text. */
    private String spell(String text) {
        try {
            if (source.typeName().endsWith("timetz")) {
                return text.replaceFirst("Z$", "+00").replaceFirst("([+-]\\d\\d):00$", "$1");
            }
            return switch (kind) {
                case BINARY ->
                    text.startsWith("\\x")
                            ? Base64.getEncoder().encodeToString(HexFormat.of().parseHex(text.substring(2)))
                            : text;
                case INTEGER, DECIMAL, MONEY -> number(new BigDecimal(text).stripTrailingZeros());
                // The sums turn -0 into 0.
                case SINGLE -> String.valueOf(Float.parseFloat(text) + 0f);
                case DOUBLE -> String.valueOf(Double.parseDouble(text) + 0d);
                case TRUTH, BITS -> text.replaceFirst("(?i)^t(rue)?$", "1").replaceFirst("(?i)^f(alse)?$", "0");
                case DATE, TIMESTAMP, INSTANT ->
                    TimeSpellings.moment(text).toInstant().toString();
                case TIME -> text.replaceFirst("Z$", "").replaceFirst("\\.0*$|(\\.\\d*[1-9])0*$", "$1");
                case TEXT, OTHER ->
                    source.type() == Types.CHAR || copy.type() == Types.CHAR ? text.stripTrailing() : text;
            };
        } catch (IllegalArgumentException | DateTimeException e) {
            return text;
        }
    }

    /** A key is shown as 100, not as 1E+2. */
    private static String number(BigDecimal number) {
        return Math.abs((long) number.scale()) < 100 ? number.toPlainString() : number.toString();
    }
}
