package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.offline.MigrateCommand;
import io.sluice.app.offline.RebuildOptions;
import io.sluice.benchmark.chaos.Chaos;
import io.sluice.cli.Main;
import io.sluice.config.ConfigException;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Gives the manual's indented commands, which {@link ManualIT} does not run, to the parsers of their programs. */
class IndentedCommandsTest {
    /** The connectors are not on this class path, and {@code dist} is a script. */
    private static final Pattern COMMAND = Pattern.compile("(?m)^ {4,}(?:sudo |\\w+=\\S+ )*(?:\\./)?sluice "
            + "(?!(?:bench )?connect(?:ors)?\\b|dist\\b)((?:.*\\\\\n)*.*)");

    /** What the node takes out before it reads settings, and the marks for "and so on". */
    private static final String NO_SETTING = "^up|^config print|--config \\S+|--replace|--new-secret|…|\\.{3}";

    private static final Map<String, CommandLine> PARSERS = new HashMap<>(
            Map.of("bench", new CommandLine(new io.sluice.benchmark.Main()), "chaos", new CommandLine(new Chaos())));

    static List<String> commands() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : List.of("README", "CONTRIBUTING", "examples/README", "verification/benchmark/README")) {
            text.append(ManualReader.page("../" + name + ".md"));
        }
        try (Stream<Path> files = Files.walk(ManualReader.DOCS)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".md")).toList()) {
                text.append(Files.readString(file));
            }
        }
        return commandsIn(text.toString());
    }

    private static List<String> commandsIn(String markdown) {
        return COMMAND.matcher(markdown)
                .results()
                .map(found -> found.group(1).replaceAll("\\\\\n +", "").split(" +[#<>|]| {3}", -1)[0])
                .distinct()
                .sorted()
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("commands")
    void aCommandIsUnderstood(String command) {
        assertThatCode(() -> parse(command)).as("./sluice " + command).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tenant lsit",
                "node add n4 --hots a",
                "up --mqtt-prot 1883",
                "restore a b --node n1",
                "migrate a b --relaese c",
                "bench throughput --sise 1",
                "chaos --minuts 1"
            })
    void aWrongCommandIsNoticed(String command) {
        assertThatThrownBy(() -> parse(command))
                .isInstanceOfAny(
                        CommandLine.ParameterException.class,
                        ConfigException.class,
                        IllegalArgumentException.class,
                        AssertionError.class);
    }

    @Test
    void aCommandGoesOnInTheNextLineAndEndsAtAComment() {
        assertThat(commandsIn("Text\n\n    HEAP=1g ./sluice up \\\n        --data 'a b/#'   # why\n    ls\n"))
                .map(Cli::words)
                .containsExactly(List.of("up", "--data", "a b/#"));
    }

    /** Chooses the program as the launcher does. */
    private static void parse(String command) throws Exception {
        List<String> words = Cli.words(command);
        List<String> rest = words.subList(1, words.size());
        switch (words.get(0)) {
            case "up", "config" -> {
                // A file that a setting names must exist.
                String flags = command.replaceAll(NO_SETTING, "").replaceAll("/etc/\\S+", "pom.xml");
                new ConfigLoader().load(null, Map.of(), Cli.words(flags), ProcessResources.ofHeap(2L << 30));
            }
            case "restore", "recover" -> RebuildOptions.parse(words.get(0), rest);
            case "migrate" -> assertThat(MigrateCommand.parse(rest)).isNotNull();
            case "bench", "chaos" -> parser(words.get(0)).parseArgs(rest.toArray(String[]::new));
            default -> parser(words.get(0)).parseArgs(words.toArray(String[]::new));
        }
    }

    private static CommandLine parser(String name) throws ReflectiveOperationException {
        if (!PARSERS.containsKey(name)) {
            // The public methods of the command line would run the command.
            Method commandLine = Main.class.getDeclaredMethod("commandLine", String[].class);
            commandLine.setAccessible(true);
            PARSERS.put(name, (CommandLine) commandLine.invoke(null, (Object) new String[] {name}));
        }
        return PARSERS.get(name);
    }
}
