package io.sluice.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual, the README and the product's own texts use the common terms, and not the words that they replace. */
final class ManualWordingTest {
    /** These pages define the terms, and so they name the other words too. */
    private static final Set<String> EXEMPT = Set.of("reference/glossary.md", "internals/terms.md");

    /**
     * The texts of these classes are stored in audit records or compared with the recorded effects of releases, or they
     * name the released value {@code pace} or a directory of another program.
     */
    private static final Pattern FIXED_TEXTS = Pattern.compile(".*/(DeclareCommands|SessionStateCommands|FormRules"
            + "|QueueRules|SelectorRules|GroupRules|ShardChanges|Forecast"
            + "|JsonPublishes|LimitHarms|BackupFolder)\\.java");

    /** Only words that have no other use belong here. A page that explains a released name writes it in italics. */
    private static final List<Term> TERMS = List.of(
            new Term("alarms?(?!\\.yml)", "alert"),
            new Term("folders?", "directory"),
            new Term("anew", "again, or recreate"),
            new Term("forc(e|es|ed|ing) to (the )?disk", "fsync"),
            new Term("in force", "in effect"),
            new Term("(gives?|given|giving|gave) way", "is evicted, or is erased early"),
            new Term("pace[sd]?", "throttle"),
            new Term("sent away", "disconnected"),
            new Term("(?<!\\*)local queues?", "temporary queue"));

    /** Fenced code, indented code, inline code, link targets and comments. */
    private static final Pattern NOT_PROSE =
            Pattern.compile("(?ms)^ *```.*?^ *```|(?<=\n\n)(?: {4}[^\n]*\n)++|`[^`]+`|]\\([^)]*\\)|<!--.*?-->");

    @Test
    void proseUsesTheCommonTerms() throws IOException {
        Map<String, String> pages = Manual.pages();
        pages.put("../README.md", Files.readString(Manual.ROOT.resolve("README.md")));
        pages.keySet().removeAll(EXEMPT);
        List<String> problems = new ArrayList<>();
        pages.forEach((name, page) -> problems(page).forEach(problem -> problems.add(name + ": " + problem)));

        assertThat(problems).isEmpty();
    }

    @Test
    void errorsAndLogLinesUseTheCommonTerms() throws IOException {
        Map<String, List<String>> texts = new MainSources(Manual.ROOT).texts();
        texts.keySet().removeIf(FIXED_TEXTS.asMatchPredicate());
        List<String> problems = new ArrayList<>();
        texts.forEach((file, literals) ->
                problems(String.join(" | ", literals)).forEach(problem -> problems.add(file + ": " + problem)));

        assertThat(texts).hasSizeGreaterThan(1_000);
        assertThat(problems).isEmpty();
    }

    @Test
    void findsReplacedWords() {
        assertThat(problems("Alarms are in\nforce for a [local queue](a.md).\n\n1. A list\n    of folders\n"))
                .containsExactly(
                        "instead of 'Alarms', write: alert",
                        "instead of 'folders', write: directory",
                        "instead of 'in force', write: in effect",
                        "instead of 'local queue', write: temporary queue");
    }

    @Test
    void ignoresCodeLinkTargetsAndExplainedNames() {
        assertThat(problems("""
                The API calls it a *local queue*. It takes space, `folder`, [alarms.yml](a.md#alarm). <!-- anew -->

                    ls folder

                ```sh
                ls folder
                ```
                """)).isEmpty();
    }

    private static List<String> problems(String page) {
        String prose = NOT_PROSE.matcher(page).replaceAll("…").replaceAll("\\s+", " ");
        return TERMS.stream()
                .flatMap(term -> Pattern.compile("(?i)\\b(?:" + term.pattern() + ")\\b")
                        .matcher(prose)
                        .results()
                        .map(word -> "instead of '" + word.group() + "', write: " + term.replacement()))
                .distinct()
                .toList();
    }

    /** A word that the prose must not have, and the term to write instead. */
    private record Term(String pattern, String replacement) {}
}
