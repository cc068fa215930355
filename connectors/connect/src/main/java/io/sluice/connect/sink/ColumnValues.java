package io.sluice.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import io.sluice.connect.jdbc.SqlColumn;
import io.sluice.connect.jdbc.SqlColumn.Details;
import io.sluice.connect.jdbc.SqlDialect;
import io.sluice.connect.jdbc.TimeSpellings;
import io.sluice.connect.jdbc.ValueKind;
import io.sluice.connect.run.ConnectorStatus;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.Types;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of messages to the type of one column, and finds those that the database would change without an
 * error. Immutable.
 */
final class ColumnValues {
    /** PostgreSQL's numeric has up to 147,455. */
    private static final int MAX_DIGITS = 150_000;

    private static final int MAX_WRITTEN_DIGITS = 1_000;
    private static final int SHOWN_CHARS = 60;
    private static final int NAME_BYTES = 63;
    private static final int LONG_DIGITS = 18;
    private static final Pattern NOT_FINITE = Pattern.compile("(?i)nan|[+-]?inf(inity)?");
    private static final Pattern BEYOND_A_DAY =
            Pattern.compile("(-\\d{1,3}|2[4-9]|[3-9]\\d|\\d{3}):\\d\\d(:\\d\\d(\\.\\d+)?)?");
    private static final Pattern FRACTION = Pattern.compile("\\.(\\d*[1-9])");
    private static final Pattern BOUNDS = Pattern.compile("\\[-?\\d+:");
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d+(\\.\\d+)?([eE][+-]?\\d+)?");

    private final SqlDialect dialect;
    private final SqlColumn column;
    private final ValueKind kind;
    private final Rounding rounding;

    /** Learns that a column will not keep a value exactly. */
    @FunctionalInterface
    interface Rounding {
        Rounding REFUSE = (column, value) -> {
            throw new Misfit("column " + column.name() + ": " + column.details().definition() + " would change '"
                    + shown(value) + "'; widen the column, or set round: true");
        };

        void changes(SqlColumn column, String value) throws Misfit;

        static Rounding of(boolean allowed, ConnectorStatus status, String table) {
            return allowed
                    ? (column, value) -> status.warn("column " + table + "." + column.name() + " has rounded a value")
                    : REFUSE;
        }
    }

    ColumnValues(SqlDialect dialect, SqlColumn column, Rounding rounding) {
        this.dialect = dialect;
        this.column = column;
        this.kind = ValueKind.of(column);
        this.rounding = rounding;
    }

    /** @param value what a {@link ValuePath} has read */
    @Nullable
    Object convert(@Nullable Object value) throws Misfit {
        if (value == null) {
            return null;
        } else if (value instanceof byte[] bytes && column.isBinary()) {
            return unpadded(bytes);
        }
        String text = value instanceof byte[] bytes ? decode(bytes) : value.toString();
        try {
            if (column.type() != Types.ARRAY) {
                return parse(text);
            }
            return text.startsWith("[") && !BOUNDS.matcher(text).lookingAt()
                    ? array(BodyParser.json(whole(text).getBytes(StandardCharsets.UTF_8)))
                    : scaled(whole(text));
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw new Misfit("column " + column.name() + ": '" + shown(text) + "' is not a valid " + column.typeName());
        }
    }

    private Object parse(String text) throws Misfit {
        String word = text.strip();
        return switch (kind) {
            case BINARY ->
                unpadded(
                        word.startsWith("\\x")
                                ? HexFormat.of().parseHex(word.substring(2))
                                : Base64.getDecoder().decode(word));
            case INTEGER -> integer(word);
            case DECIMAL -> isNotFinite(word) ? word : fixed(word);
            // As a text, it would be read by the database's locale.
            case MONEY -> NUMBER.matcher(word).matches() ? fixed(word) : scaled(word);
            case SINGLE, DOUBLE -> isNotFinite(word) ? word : floating(word);
            case TRUTH -> truth(word);
            case BITS -> bits(word);
            case DATE -> isNotFinite(word) ? word : date(word);
            case TIME -> scaled(BEYOND_A_DAY.matcher(word).matches() ? word : time(word));
            case TIMESTAMP, INSTANT -> isNotFinite(word) ? word : scaled(timestamp(word));
            case TEXT -> bounded(whole(text));
            case OTHER -> other(whole(text));
        };
    }

    private boolean isNotFinite(String word) {
        return dialect != SqlDialect.MARIADB && NOT_FINITE.matcher(word).matches();
    }

    /** MariaDB's BOOLEAN is an integer, and its BIGINT UNSIGNED exceeds a long. */
    private Object integer(String word) {
        if (dialect == SqlDialect.MARIADB && !word.isEmpty() && Character.isLetter(word.charAt(0))) {
            return truth(word) ? 1L : 0L;
        }
        BigDecimal number = decimal(word, MAX_WRITTEN_DIGITS).setScale(0, RoundingMode.UNNECESSARY);
        return number.precision() <= LONG_DIGITS || number.unscaledValue().bitLength() < Long.SIZE
                ? (Object) number.longValue()
                : number;
    }

    private Object fixed(String word) throws Misfit {
        boolean asText = dialect == SqlDialect.POSTGRESQL && kind == ValueKind.DECIMAL;
        BigDecimal number = decimal(word, asText ? MAX_DIGITS : MAX_WRITTEN_DIGITS);
        changesIf(exceedsScale(number), word);
        return asText ? number.toString() : number;
    }

    private boolean exceedsScale(BigDecimal number) {
        int scale = column.details().scale();
        return number.scale() > scale
                && number.setScale(scale, RoundingMode.DOWN).compareTo(number) != 0;
    }

    /** A value is kept if the nearest binary number agrees with it in all digits that it names. */
    private String floating(String word) throws Misfit {
        BigDecimal number = decimal(word, MAX_WRITTEN_DIGITS).stripTrailingZeros();
        Number nearest = kind == ValueKind.SINGLE ? (Number) Float.valueOf(word) : (Number) Double.valueOf(word);
        boolean kept = new BigDecimal(nearest.toString()).compareTo(number) == 0
                || new BigDecimal(nearest.doubleValue()).subtract(number).abs().compareTo(number.ulp()) < 0;
        changesIf(!kept || (dialect == SqlDialect.MARIADB && exceedsScale(number)), word);
        return word;
    }

    /** Drivers write all digits of 1e999999999. */
    private static BigDecimal decimal(String word, int maxDigits) {
        BigDecimal number = word.length() > maxDigits ? null : new BigDecimal(word);
        if (number == null || Math.abs((long) number.scale()) > maxDigits) {
            throw new ArithmeticException();
        }
        return number;
    }

    private static boolean truth(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "on", "1" -> true;
            case "false", "f", "no", "n", "off", "0" -> false;
            default -> throw new IllegalArgumentException();
        };
    }

    /** MariaDB's BIT(n) takes n binary digits, or else a number. */
    private Object bits(String word) {
        if (dialect == SqlDialect.MARIADB) {
            return integer(
                    word.length() == column.details().size() && word.matches("[01]+")
                            ? new BigInteger(word, 2).toString()
                            : word);
        }
        return word.replace("true", "1").replace("false", "0");
    }

    private String date(String word) {
        OffsetDateTime moment = TimeSpellings.moment(word);
        if (!moment.toLocalTime().equals(LocalTime.MIDNIGHT)) {
            throw new DateTimeException(word);
        }
        return day(moment.toLocalDate(), "");
    }

    private String time(String word) throws Misfit {
        OffsetTime time = TimeSpellings.time(word);
        changesIf(!time.getOffset().equals(ZoneOffset.UTC), word);
        return DateTimeFormatter.ISO_LOCAL_TIME.format(time);
    }

    private String timestamp(String word) {
        OffsetDateTime utc = TimeSpellings.moment(word).withOffsetSameInstant(ZoneOffset.UTC);
        return day(
                utc.toLocalDate(),
                " " + DateTimeFormatter.ISO_LOCAL_TIME.format(utc) + (kind == ValueKind.INSTANT ? "+00" : ""));
    }

    private String day(LocalDate date, String rest) {
        if (dialect == SqlDialect.MARIADB && (date.getYear() < 1 || date.getYear() > 9_999)) {
            throw new DateTimeException(date.toString());
        }
        return dialect == SqlDialect.POSTGRESQL ? TimeSpellings.sql(date, rest) : date + rest;
    }

    /** For a text whose numbers the database rounds to the column's scale. */
    private String scaled(String text) throws Misfit {
        int scale = column.details().scale();
        changesIf(
                scale != Details.UNBOUNDED
                        && FRACTION.matcher(text)
                                .results()
                                .anyMatch(each -> each.group(1).length() > scale),
                text);
        return text;
    }

    /** The database refuses a text that is too long, unless it can cut spaces. */
    private String bounded(String text) throws Misfit {
        int size = column.details().size();
        changesIf(
                column.type() != Types.CHAR
                        && text.endsWith(" ")
                        && text.codePointCount(0, text.length()) > size
                        && text.substring(text.offsetByCodePoints(0, size)).isBlank(),
                text);
        return text;
    }

    private byte[] unpadded(byte[] bytes) throws Misfit {
        if (column.details().definition().startsWith("binary(")
                && bytes.length < column.details().size()) {
            rounding.changes(column, Base64.getEncoder().encodeToString(bytes));
        }
        return bytes;
    }

    private Object other(String text) throws Misfit {
        boolean changes = switch (column.typeName()) {
            case "name", "_name" -> text.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES;
            case "char", "_char" -> !text.matches("\\p{ASCII}?|\\\\[0-7]{3}");
            case "YEAR" -> text.strip().length() < 4;
            // MariaDB also takes a label's number, and a label in another case.
            case "ENUM" ->
                dialect == SqlDialect.MARIADB
                        && !column.details()
                                .definition()
                                .contains("'" + text.replace("\\", "\\\\").replace("'", "''") + "'");
            default -> false;
        };
        changesIf(changes, text);
        // H2 takes a text for a JSON string, and bytes for a document.
        return dialect == SqlDialect.H2 && column.typeName().equals("JSON")
                ? text.getBytes(StandardCharsets.UTF_8)
                : scaled(text);
    }

    private void changesIf(boolean changes, String value) throws Misfit {
        if (changes) {
            rounding.changes(column, value);
        }
    }

    /** As PostgreSQL writes an array. */
    private String array(JsonNode value) throws Misfit {
        if (value.isNull()) {
            return "NULL";
        } else if (value.isArray()) {
            StringJoiner elements = new StringJoiner(column.typeName().equals("_box") ? ";" : ",", "{", "}");
            for (JsonNode element : value) {
                elements.add(array(element));
            }
            return elements.toString();
        }
        Object element = parse(value.isObject() ? value.toString() : value.asText());
        String text = element instanceof byte[] bytes ? "\\x" + HexFormat.of().formatHex(bytes) : element.toString();
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    /** Drivers write a question mark for half a surrogate pair. */
    private String whole(String text) throws Misfit {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && Character.isBmpCodePoint(text.codePointAt(i++))) {
                throw new Misfit("column " + column.name() + ": the text has half a surrogate pair");
            }
        }
        return text;
    }

    private String decode(byte[] bytes) throws Misfit {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new Misfit("column " + column.name() + ": the body is not UTF-8");
        }
    }

    private static String shown(String text) {
        return text.substring(0, Math.min(SHOWN_CHARS, text.length()));
    }
}
