package io.sluice.cli.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Function;

/** A column of a table: its heading and what it shows of a row. */
public record TableColumn(String heading, Function<JsonNode, String> cell) {
    public static TableColumn of(String heading, String field) {
        return new TableColumn(heading, row -> Printer.text(row.path(field)));
    }

    /** Of a field in milliseconds, where 0 is none. */
    public static TableColumn age(String heading, String field) {
        return new TableColumn(
                heading,
                row -> row.path(field).asLong() > 0
                        ? NumberText.age(row.path(field).asLong())
                        : "-");
    }

    /** Of a point in time, to the second. */
    public static TableColumn time(String heading, String field) {
        return new TableColumn(heading, row -> Printer.text(row.path(field)).replaceFirst("\\.\\d+Z$", "Z"));
    }
}
