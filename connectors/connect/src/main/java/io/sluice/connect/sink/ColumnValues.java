package io.sluice.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlDialect;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.Types;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Base64;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Converts the values of messages to the types of columns. Stateless. */
final class ColumnValues {
    private static final int MAX_DIGITS = 1_000;
    private static final int SHOWN_CHARS = 60;

    private ColumnValues() {}

    /** @param value what a {@link ValuePath} has read */
    static @Nullable Object convert(SqlDialect dialect, SqlColumn column, @Nullable Object value) throws Misfit {
        if (value == null || (value instanceof byte[] && column.isBinary())) {
            return value;
        }
        String text = value instanceof byte[] bytes ? decode(column, bytes) : value.toString();
        try {
            return parse(dialect, column, text);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw new Misfit("column " + column.name() + ": '" + text.substring(0, Math.min(SHOWN_CHARS, text.length()))
                    + "' is no " + column.typeName());
        }
    }

    private static Object parse(SqlDialect dialect, SqlColumn column, String text) throws Misfit {
        if (column.isBinary()) {
            return Base64.getDecoder().decode(text.strip());
        } else if (column.isInteger()) {
            return decimal(text).longValueExact();
        }
        return switch (column.type()) {
            case Types.DECIMAL, Types.NUMERIC -> decimal(text);
            case Types.DOUBLE, Types.FLOAT, Types.REAL ->
                dialect == SqlDialect.MARIADB ? decimal(text).toString() : text;
            case Types.BOOLEAN -> truth(text);
            case Types.BIT -> dialect == SqlDialect.MARIADB ? truth(text) : text;
            case Types.DATE ->
                column.typeName().equals("YEAR") ? text : LocalDate.parse(text.strip(), DateTimeFormatter.ISO_DATE);
            case Types.TIME ->
                column.typeName().equals("timetz") ? text : LocalTime.parse(text.strip(), DateTimeFormatter.ISO_TIME);
            case Types.TIMESTAMP ->
                column.typeName().equals("timestamptz")
                        ? time(text)
                        : time(text).toLocalDateTime();
            case Types.TIMESTAMP_WITH_TIMEZONE -> time(text);
            case Types.ARRAY ->
                text.startsWith("[") ? array(BodyParser.json(text.getBytes(StandardCharsets.UTF_8))) : text;
            // H2 takes a text for a JSON string, and bytes for a document.
            default ->
                dialect == SqlDialect.H2 && column.typeName().equals("JSON")
                        ? text.getBytes(StandardCharsets.UTF_8)
                        : text;
        };
    }

    /** Drivers write all digits of 1e999999999. */
    private static BigDecimal decimal(String text) {
        BigDecimal number = text.length() > MAX_DIGITS ? null : new BigDecimal(text.strip());
        if (number == null || Math.abs((long) number.scale()) > MAX_DIGITS) {
            throw new ArithmeticException();
        }
        return number;
    }

    private static boolean truth(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw new IllegalArgumentException();
        };
    }

    /** In UTC, which also holds for a time without a zone. */
    private static OffsetDateTime time(String text) {
        TemporalAccessor time = DateTimeFormatter.ISO_DATE_TIME.parseBest(
                text.strip().replace(' ', 'T'), OffsetDateTime::from, LocalDateTime::from);
        return time instanceof OffsetDateTime zoned
                ? zoned.withOffsetSameInstant(ZoneOffset.UTC)
                : LocalDateTime.from(time).atOffset(ZoneOffset.UTC);
    }

    /** As PostgreSQL writes an array. */
    private static String array(JsonNode value) {
        if (value.isArray()) {
            StringJoiner elements = new StringJoiner(",", "{", "}");
            value.forEach(element -> elements.add(array(element)));
            return elements.toString();
        }
        String text = value.isObject() ? value.toString() : value.asText();
        return value.isNull() ? "NULL" : "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    private static String decode(SqlColumn column, byte[] bytes) throws Misfit {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new Misfit("column " + column.name() + ": the body is not UTF-8");
        }
    }
}
