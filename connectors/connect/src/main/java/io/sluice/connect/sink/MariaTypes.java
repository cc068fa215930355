package io.sluice.connect.sink;

import io.sluice.connect.change.TableDescription;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the type in MariaDB for a column of PostgreSQL. Stateless. */
final class MariaTypes {
    static final String EXACT = " CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin";
    private static final Pattern DECIMAL = Pattern.compile("numeric\\((\\d{1,2}),(\\d{1,2})\\)");

    /** An index of InnoDB has up to 3,072 bytes. */
    private static final int INDEX_CHARS = 768;

    private static final int MAX_PRECISION = 65;
    private static final int MAX_SCALE = 38;

    private MariaTypes() {}

    /** Both sides of a foreign key must have the same type, so all integers of keys are BIGINT. */
    static String of(TableDescription table, TableDescription.Column column) {
        int keyWidth = Stream.concat(
                        Stream.of(table.key()), table.foreignKeys().stream().map(TableDescription.ForeignKey::columns))
                .filter(key -> key.contains(column.name()))
                .mapToInt(List::size)
                .max()
                .orElse(0);
        boolean indexed = keyWidth > 0;
        return switch (column.baseType().replaceAll("\\(.*\\)", "")) {
            case "boolean" -> "BOOLEAN";
            case "smallint", "integer" -> indexed ? "BIGINT" : "INT";
            case "bigint", "oid" -> "BIGINT";
            case "real", "double precision" -> "DOUBLE";
            case "numeric" -> decimal(column.baseType());
            case "money" -> "DECIMAL(23,4)";
            case "date" -> "DATE";
            case "time without time zone" -> "TIME(6)";
            case "timestamp without time zone", "timestamp with time zone" -> "DATETIME(6)";
            case "uuid" -> "VARCHAR(36)" + EXACT;
            case "bytea" -> indexed ? "VARBINARY(" + INDEX_CHARS / keyWidth + ")" : "LONGBLOB";
            default -> (indexed ? "VARCHAR(" + INDEX_CHARS / keyWidth + ")" : "LONGTEXT") + EXACT;
        };
    }

    private static String decimal(String type) {
        Matcher digits = DECIMAL.matcher(type);
        if (digits.matches()) {
            int scale = Integer.parseInt(digits.group(2));
            int precision = Math.max(scale, Integer.parseInt(digits.group(1)));
            if (precision <= MAX_PRECISION && scale <= MAX_SCALE) {
                return "DECIMAL(" + precision + "," + scale + ")";
            }
        }
        return "DECIMAL(65,30)";
    }
}
