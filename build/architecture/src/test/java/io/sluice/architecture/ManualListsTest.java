package io.sluice.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A table of the manual that mirrors an enum lists exactly the constants of that enum.
 *
 * <p>The line before such a table is an HTML comment with {@code enum: Name}, or {@code enum: Outer.Name} for a nested
 * enum. A row lists the backticked names of its first cell, if that cell begins with one. A constant may be spelt
 * {@code DISK_SLOW}, {@code disk-slow} or {@code diskSlow}, or as the string that is its first argument.
 */
final class ManualListsTest {
    private static final Pattern MARKED_TABLE = Pattern.compile("<!-- *enum: *(\\S+) *-->\n?((?:\\|.*\n)*)");

    /** A first cell that begins with a backticked name, in any row but the heading. */
    private static final Pattern LISTING_CELL = Pattern.compile("(?m)^(?!.*\n\\|-)\\| \\[?(`[^|]*)");

    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern TOKEN = Pattern.compile("\"(?:\\\\.|[^\"\\\\]++)*+\"|@?\\w+|\\S");
    private static final Pattern WORD_START = Pattern.compile("_(.)");

    @TempDir
    private Path root;

    @Test
    void closedListsHaveTheConstantsOfTheirEnums() throws IOException {
        MainSources sources = new MainSources(Manual.ROOT);
        Map<String, String> pages = Manual.pages();
        List<String> problems = new ArrayList<>();
        pages.forEach((name, page) -> problems(page, sources).forEach(problem -> problems.add(name + ": " + problem)));

        assertThat(pages.get("reference/errors.md")).containsPattern(MARKED_TABLE);
        assertThat(MARKED_TABLE.matcher(String.join("\n", pages.values())).results())
                .as("the marked tables, which a rewrite of a page must keep")
                .hasSizeGreaterThanOrEqualTo(25);
        assertThat(problems).isEmpty();
    }

    @Test
    void acceptsEachSpellingOfAConstant() throws IOException {
        assertThat(problems("""
                <!-- enum: Pot.Heat -->
                | `heat` | meaning |
                |---|---|
                | `OFF`, `very-low` | `cold` |
                | [`veryHigh`](a.md), the default | |
                | `full.power` | |
                | something else, such as `steam` | |
                """, sources())).isEmpty();
    }

    @Test
    void findsMissingAndUnknownRows() throws IOException {
        assertThat(problems("""
                <!-- enum: Pot.Heat -->
                | heat | meaning |
                |---|---|
                | `off`, `very-low`, `warm` | `very-high` |
                | `full.power` | |
                """, sources()))
                .containsExactly("Pot.Heat: add a row for VERY_HIGH", "Pot.Heat: `warm` is not a constant");
    }

    @Test
    void findsMarkersWithoutAnEnumOrATable() throws IOException {
        MainSources sources = sources();

        assertThat(problems("<!-- enum: Pan -->\n", sources))
                .containsExactly("Pan: there is no class Pan: correct the marker");
        assertThat(problems("<!-- enum: Pot -->\n", sources))
                .containsExactly("Pot: there is no such enum: correct the marker");
        assertThat(problems("<!-- enum: Pot.Heat -->\nText\n", sources)).hasSize(4);
    }

    private MainSources sources() throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("a/src/main/java")).resolve("Pot.java"), """
                class Pot {
                    enum Heat {
                        /** Not WARM; cold. */
                        OFF,
                        VERY_LOW(MIN, "a; b)"),
                        @Deprecated
                        VERY_HIGH { int watts() { return MAX; } },
                        FULL("full.power");
                        static final int MAX = 1;
                    }
                }
                """);
        return new MainSources(root);
    }

    /** Returns "enum: problem" for each difference between a marked table of the page and its enum. */
    private static List<String> problems(String page, MainSources sources) {
        List<String> problems = new ArrayList<>();
        MARKED_TABLE.matcher(page).results().forEach(table -> {
            try {
                differences(constants(table.group(1), sources), table.group(2))
                        .forEach(difference -> problems.add(table.group(1) + ": " + difference));
            } catch (IllegalArgumentException e) {
                problems.add(table.group(1) + ": " + e.getMessage());
            }
        });
        return problems;
    }

    private static List<String> differences(Map<String, List<String>> spellingsByConstant, String table) {
        List<String> listed = LISTING_CELL
                .matcher(table)
                .results()
                .flatMap(cell -> CODE.matcher(cell.group(1)).results())
                .map(code -> code.group(1))
                .toList();
        List<String> differences = new ArrayList<>();
        List<String> unknown = new ArrayList<>(listed);
        spellingsByConstant.forEach((constant, spellings) -> {
            unknown.removeAll(spellings);
            if (Collections.disjoint(listed, spellings)) {
                differences.add("add a row for " + constant);
            }
        });
        unknown.forEach(name -> differences.add("`" + name + "` is not a constant"));
        return differences;
    }

    /** Returns the accepted spellings of each constant of an enum. */
    private static Map<String, List<String>> constants(String name, MainSources sources) {
        String[] names = name.split("\\.", -1);
        String code = sources.code(names[0]);
        Matcher declaration = Pattern.compile("\\benum " + Pattern.quote(names[names.length - 1]) + "\\b[^{]*\\{")
                .matcher(code);
        if (!declaration.find()) {
            throw new IllegalArgumentException("there is no such enum: correct the marker");
        }
        List<String> tokens = TOKEN.matcher(code.substring(declaration.end()))
                .results()
                .map(token -> token.group())
                .toList();
        Map<String, List<String>> constants = new LinkedHashMap<>();
        int depth = 0;
        for (int i = 0; depth > 0 || !tokens.get(i).matches("[;}]"); i++) {
            String token = tokens.get(i);
            if (token.matches("[({]")) {
                depth++;
            } else if (token.matches("[)}]")) {
                depth--;
            } else if (depth == 0 && token.matches("\\w+")) {
                constants.put(token, spellings(token, tokens.get(i + 1).equals("(") ? tokens.get(i + 2) : ""));
            }
        }
        return constants;
    }

    private static List<String> spellings(String constant, String firstArgument) {
        String lowerCase = constant.toLowerCase(Locale.ROOT);
        return List.of(
                constant,
                lowerCase.replace('_', '-'),
                WORD_START.matcher(lowerCase).replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT)),
                firstArgument.startsWith("\"") ? firstArgument.replace("\"", "") : constant);
    }
}
