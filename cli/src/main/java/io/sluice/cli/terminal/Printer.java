package io.sluice.cli.terminal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Prints an answer: as JSON for scripts, else as indented fields and, for lists of objects, as a table. */
public final class Printer {
    /** An object with more fields than this is shown in a cell by its first one alone. */
    private static final int MAX_CELL_FIELDS = 4;

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}\\x80-\\x9f]");

    private final PrintWriter out;
    private final boolean json;

    public Printer(PrintWriter out, boolean json) {
        this.out = out;
        this.json = json;
    }

    public void print(JsonNode node) {
        if (json) {
            out.println(node);
        } else if (node.path("consequences").isArray()) {
            block(node.<ObjectNode>deepCopy().without(List.of("consequences", "inUse")), "");
            consequences(node).forEach(out::println);
        } else {
            block(node, "");
        }
        out.flush();
    }

    /** What a change does to messages, a line for each. {@code !} marks what drops some, or is in use. */
    public static List<String> consequences(JsonNode answer) {
        List<String> lines = new ArrayList<>();
        for (JsonNode each : answer.path("consequences")) {
            boolean drops = each.path("drops").asBoolean();
            String none = drops ? "; only a backup can undo that" : "";
            lines.add(plain((drops ? "! " : "  ")
                    + each.path("what").asText()
                    + (each.has("wayBack")
                            ? "; to undo: " + each.path("wayBack").asText()
                            : none)));
        }
        answer.path("inUse")
                .forEach(each -> lines.add(plain("! " + each.path("what").asText())));
        return lines;
    }

    /** One of many results, on one line in either form. */
    public void line(JsonNode node, String text) {
        out.println(json ? node.toString() : text);
        out.flush();
    }

    /** A list as a table with these columns; as JSON with all that is known of each row. */
    public void rows(String name, ArrayNode rows, List<TableColumn> columns) {
        rows(rows.objectNode().set(name, rows), rows, columns);
    }

    /** @param answer what scripts get */
    public void rows(JsonNode answer, ArrayNode rows, List<TableColumn> columns) {
        if (json) {
            out.println(answer);
        } else {
            List<List<String>> cells = new ArrayList<>();
            cells.add(columns.stream().map(TableColumn::heading).toList());
            rows.forEach(row -> cells.add(
                    columns.stream().map(column -> column.cell().apply(row)).toList()));
            align(cells, "");
        }
        out.flush();
    }

    /** Prints a further table of the same answer below a title. Scripts already have its rows in that answer. */
    public void appendTable(String title, ArrayNode rows, List<TableColumn> columns) {
        if (!json) {
            out.println();
            out.println(plain(title));
            rows(rows, rows, columns);
        }
    }

    private void block(JsonNode node, String indent) {
        if (node.isObject()) {
            node.fields().forEachRemaining(field -> field(field.getKey(), field.getValue(), indent));
        } else if (isTable(node)) {
            table(node, indent);
        } else if (node.isArray()) {
            node.forEach(element -> out.println(indent + "- " + text(element)));
        } else {
            out.println(indent + text(node));
        }
    }

    /** @param name of a label perhaps, which a tenant chose */
    private void field(String name, JsonNode value, String indent) {
        if (value.isContainerNode() && !value.isEmpty() && !isFlat(value)) {
            out.println(indent + plain(name) + ":");
            block(value, indent + "  ");
        } else {
            out.println(indent + plain(name) + ": " + text(value));
        }
    }

    private static boolean isTable(JsonNode node) {
        return node.isArray() && !node.isEmpty() && node.get(0).isObject();
    }

    private static boolean isFlat(JsonNode node) {
        return node.isArray() && !isTable(node);
    }

    public static String text(JsonNode value) {
        if (value.isNull() || value.isMissingNode() || (value.isContainerNode() && value.isEmpty())) {
            return "-";
        }
        if (value.isValueNode()) {
            return plain(value.asText());
        }
        List<String> parts = new ArrayList<>();
        value.forEach(element -> parts.add(text(element)));
        if (value.isArray()) {
            return String.join(", ", parts);
        }
        return parts.size() > MAX_CELL_FIELDS ? parts.get(0) : String.join(" ", parts);
    }

    /** On one line, and without what steers a terminal: anybody may have published it. */
    public static String plain(String text) {
        return CONTROL.matcher(text).replaceAll(" ");
    }

    private void table(JsonNode rows, String indent) {
        Set<String> columns = new LinkedHashSet<>();
        rows.forEach(row -> row.fieldNames().forEachRemaining(columns::add));
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.copyOf(columns));
        rows.forEach(row ->
                cells.add(columns.stream().map(column -> text(row.path(column))).toList()));
        align(cells, indent);
    }

    /** Numbers to the right, below a heading in the first line. */
    private void align(List<List<String>> cells, String indent) {
        int count = cells.get(0).size();
        String[] forms = new String[count];
        for (int i = 0; i < count; i++) {
            int column = i;
            int width = cells.stream()
                    .mapToInt(line -> line.get(column).length())
                    .max()
                    .orElse(0);
            boolean numbers = cells.size() > 1 && cells.stream().skip(1).allMatch(line -> isNumber(line.get(column)));
            forms[i] = "%" + (numbers ? "" : "-") + Math.max(1, width) + "s";
        }
        for (List<String> line : cells) {
            StringBuilder text = new StringBuilder(indent);
            for (int i = 0; i < count; i++) {
                text.append(String.format(forms[i], line.get(i))).append("  ");
            }
            out.println(text.toString().stripTrailing());
        }
    }

    private static boolean isNumber(String cell) {
        return !cell.isEmpty() && cell.chars().allMatch(Character::isDigit);
    }
}
