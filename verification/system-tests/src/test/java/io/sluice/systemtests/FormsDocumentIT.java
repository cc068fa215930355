package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.nodes.EmbeddedNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the examples of these pages. A text block is what the last command of the block before it prints. */
@Tag("long")
@Timeout(180)
class FormsDocumentIT {
    private static final List<String> PAGES = List.of(
            "concepts/queues.md",
            "concepts/topics.md",
            "concepts/streams.md",
            "concepts/selectors.md",
            "concepts/transactions.md",
            "concepts/state.md",
            "operations/redeploy.md",
            "operations/undo.md");
    private static final Pattern EXAMPLE = Pattern.compile("```sh\n(.*?)```\n(?:```text\n(.*?)```)?", Pattern.DOTALL);
    /** Needs no pipe and no standard stream, and so no process of its own. */
    private static final Pattern PLAIN = Pattern.compile("\\./sluice ((?:queue|group|publish) [^|<>&;]*)");

    @TempDir
    static Path dir;

    @RegisterExtension
    static final EmbeddedNodes sluice = new EmbeddedNodes(1);

    private static final TestNode node = new TestNode(sluice);

    /** Titles of the sections with an example. */
    static Stream<String> titles() throws IOException {
        return sections()
                .filter(section -> section.contains("```sh"))
                .map(section -> section.lines().findFirst().orElseThrow());
    }

    private static Stream<String> sections() throws IOException {
        Stream.Builder<String> sections = Stream.builder();
        for (String page : PAGES) {
            Stream.of(Files.readString(Path.of("..", "..", "docs", page)).split("\n## "))
                    .skip(1)
                    .forEach(sections);
        }
        return sections.build();
    }

    @ParameterizedTest
    @MethodSource("titles")
    void examplesDoWhatTheySay(String title) throws Exception {
        String tenant = title.toLowerCase(Locale.ROOT).replaceAll("[^a-z]+", "-");
        Cli cli = new Cli(dir, node, tenant, node.onboard(tenant, new JsonObject(), "jobs/mail", "jobs/dead"));
        String section =
                sections().filter(text -> text.startsWith(title)).findFirst().orElseThrow();
        for (Matcher example = EXAMPLE.matcher(section); example.find(); ) {
            String printed = "";
            for (String command : example.group(1).replace("\\\n", " ").split("\n")) {
                Matcher plain = PLAIN.matcher(command);
                Cli.Ended ended = plain.matches()
                        ? cli.call(plain.group(1))
                        : cli.run(command.replace("./sluice", Cli.command("")));
                assertThat(ended.exitCode()).as("%s: %s", command, ended.err()).isZero();
                printed = ended.out();
            }
            if (example.group(2) != null) {
                assertThat(printed).as(example.group(1)).isEqualTo(example.group(2));
            }
        }
    }
}
