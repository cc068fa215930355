package io.sluice.connect.postgres;

import com.fasterxml.jackson.core.io.NumberOutput;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.connection.DateTimeFormat;
import io.debezium.data.SpecialValueDecimal;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import java.math.BigDecimal;
import java.sql.Array;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.Temporal;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.postgresql.util.PGInterval;
import org.postgresql.util.PGobject;

/**
 * Turns what Debezium has decoded back into PostgreSQL's text, as a snapshot has it. It takes the place of Debezium's
 * converters, which change or drop some values. Debezium makes it by name. Stateless.
 */
public final class ValueTexts implements CustomConverter<SchemaBuilder, RelationalColumn> {
    /** Stands for a value that the stream does not have. No text of PostgreSQL has this character. */
    static final String UNKNOWN = "\0";

    private static final String TYPE = "type";
    private static final int FLOAT_DIGITS = 6;
    private static final int DOUBLE_DIGITS = 15;
    private static final Pattern COORDINATE = Pattern.compile("-?\\d[\\d.E-]*");
    private static final Pattern ZONED = Pattern.compile("\\d[\\d-]+ [\\d:.]+[+-][\\d:]+( BC)?");
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("yyyy-MM-dd", Locale.ROOT);
    private static final Map<Temporal, String> INFINITIES = Map.of(
            PostgresValueConverter.POSITIVE_INFINITY_LOCAL_DATE,
            "infinity",
            PostgresValueConverter.NEGATIVE_INFINITY_LOCAL_DATE,
            "-infinity",
            PostgresValueConverter.POSITIVE_INFINITY_INSTANT,
            "infinity",
            PostgresValueConverter.NEGATIVE_INFINITY_INSTANT,
            "-infinity",
            PostgresValueConverter.POSITIVE_INFINITY_OFFSET_DATE_TIME,
            "infinity",
            PostgresValueConverter.NEGATIVE_INFINITY_OFFSET_DATE_TIME,
            "-infinity");

    @Override
    public void configure(Properties settings) {}

    @Override
    public void converterFor(RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
        registration.register(
                SchemaBuilder.string().optional().parameter(TYPE, Integer.toUnsignedString(column.nativeType())),
                value -> value == null ? null : text(value));
    }

    static WalListener.Column columnOf(Field field) {
        return new WalListener.Column(
                field.name(),
                Long.parseLong(
                        Objects.requireNonNull(field.schema().parameters().get(TYPE))));
    }

    /** Debezium's session has the JVM's time zone, which shows in arrays and ranges. */
    public static String inUtc(String text) {
        return text.endsWith("+00")
                ? text
                : ZONED.matcher(text)
                        .replaceAll(found ->
                                time(DateTimeFormat.get().timestampWithTimeZoneToOffsetDateTime(found.group())));
    }

    private static String text(Object value) {
        if (value instanceof String || value instanceof Integer || value instanceof Long || value instanceof Array) {
            return value.toString();
        } else if (value instanceof Boolean truth) {
            return truth ? "t" : "f";
        } else if (value instanceof Float number) {
            return floating(NumberOutput.toString(number, true), FLOAT_DIGITS);
        } else if (value instanceof Double number) {
            return floating(NumberOutput.toString(number, true), DOUBLE_DIGITS);
        } else if (value instanceof SpecialValueDecimal number) {
            return number.getDecimalValue()
                    .map(BigDecimal::toPlainString)
                    .orElseGet(() -> String.valueOf(number.toDouble()));
        } else if (value instanceof BigDecimal money) {
            return money.toPlainString();
        } else if (value instanceof byte[] bytes) {
            return "\\x" + HexFormat.of().formatHex(bytes);
        } else if (value instanceof Temporal time) {
            return Objects.requireNonNullElseGet(INFINITIES.get(time), () -> time(time));
        } else if (value instanceof PGInterval interval) {
            return interval(interval);
        } else if (value instanceof PGobject shape
                && shape.getClass().getPackageName().endsWith(".geometric")) {
            return COORDINATE.matcher(shape.toString()).replaceAll(number -> text(Double.valueOf(number.group())));
        }
        return UNKNOWN;
    }

    /** @param digits from so many on, PostgreSQL writes an exponent */
    private static String floating(String shortest, int digits) {
        if (!Character.isDigit(shortest.charAt(shortest.length() - 1)) || shortest.equals("-0.0")) {
            return shortest.replace(".0", "");
        }
        BigDecimal number = new BigDecimal(shortest).stripTrailingZeros();
        int exponent = number.precision() - number.scale() - 1;
        return exponent >= -4 && exponent < digits
                ? number.toPlainString()
                : number.scaleByPowerOfTen(-exponent).toPlainString() + String.format(Locale.ROOT, "e%+03d", exponent);
    }

    private static String time(Temporal value) {
        if (value instanceof LocalDate day) {
            return dated(day, "");
        } else if (!(value instanceof Instant || value instanceof OffsetDateTime)) {
            return UNKNOWN;
        }
        OffsetDateTime utc = Instant.from(value).atOffset(ZoneOffset.UTC);
        return dated(
                utc.toLocalDate(),
                " " + DateTimeFormatter.ISO_LOCAL_TIME.format(utc) + (value instanceof Instant ? "" : "+00"));
    }

    private static String dated(LocalDate day, String time) {
        return DAY.format(day).replace("+", "") + time + (day.getYear() < 1 ? " BC" : "");
    }

    private static String interval(PGInterval value) {
        BigDecimal seconds = BigDecimal.valueOf(value.getWholeSeconds() * 1_000_000L + value.getMicroSeconds(), 6);
        String days = part(value.getYears(), "Y") + part(value.getMonths(), "M") + part(value.getDays(), "D");
        String time = part(value.getHours(), "H")
                + part(value.getMinutes(), "M")
                + (seconds.signum() == 0 ? "" : seconds.stripTrailingZeros().toPlainString() + "S");
        return (days + time).isEmpty() ? "PT0S" : "P" + days + (time.isEmpty() ? "" : "T" + time);
    }

    private static String part(int count, String unit) {
        return count == 0 ? "" : count + unit;
    }
}
