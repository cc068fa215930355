package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.sluice.local.LocalNode;
import io.sluice.testsupport.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Types the {@code sh} blocks of the manual into one shell, as a reader does.
 *
 * <ul>
 *   <li>An indented line continues its command. {@code slk_…} and {@code SLQ…} stand for the last ones printed.
 *   <li>A {@code text} block right behind shows all the standard output of the last command, and then some lines of its
 *       standard error. There {@code …} stands for any text, and alone on a line for any lines.
 *   <li>A command must fail if its text begins with {@code sluice: }, and succeed otherwise.
 *   <li>What a node reports of itself lags, so a command that shows it is repeated until its text is right.
 * </ul>
 */
final class ManualReader implements AutoCloseable {
    static final Path DOCS = Path.of("..", "..", "docs");

    private static final Pattern EXAMPLE = Pattern.compile("```sh\n(.*?)```\n(?:```text\n(.*?)```)?", Pattern.DOTALL);
    private static final Pattern SECRET = Pattern.compile("(slk_|SLQ)[\\w-]+");
    private static final Pattern REPORT = Pattern.compile("\\./sluice (node status|events \\w+)");
    private static final Pattern NO_TOOL = Pattern.compile(" (aws|curl|kcat|mosquitto_.ub): command not found");
    private static final String ANY = "…";
    private static final int WAIT_S = 90;

    private final Map<String, String> replacements = new LinkedHashMap<>();
    private final Map<String, String> secrets = new HashMap<>();
    private final Path out;
    private final Path err;
    private final Process shell;
    private final Writer keyboard;
    private final BufferedReader exitCodes;

    /** @param http with {@code tcp}, the node that has the default ports in the manual */
    ManualReader(WarmCommands commands, String http, String tcp) throws IOException {
        Path folder = commands.folder().toAbsolutePath();
        out = Files.createTempFile(folder, ".out", "");
        err = Files.createTempFile(folder, ".err", "");
        ProcessBuilder builder = new ProcessBuilder("bash", "-o", "pipefail")
                .directory(folder.toFile())
                .redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("SLUICE_") || name.startsWith("AWS_"));
        environment.keySet().removeIf(name -> name.toLowerCase(Locale.ROOT).endsWith("_proxy"));
        environment.put("AWS_CONFIG_FILE", "/dev/null");
        environment.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        environment.put("SLUICE_CONTEXTS", folder.resolve("contexts.json").toString());
        environment.put("NODE_HTTP", http);
        environment.put("NODE_TCP", tcp);
        shell = builder.start();
        keyboard = shell.outputWriter(StandardCharsets.UTF_8);
        exitCodes = shell.inputReader(StandardCharsets.UTF_8);
    }

    /** In the folder of a reader who has started this node with {@code ./sluice up}. */
    static ManualReader beside(WarmCommands commands, LocalNode node) throws IOException {
        Path data = Files.createDirectories(commands.folder().resolve("data"));
        Files.writeString(data.resolve("admin.token"), node.adminToken());
        return new ManualReader(commands, node.http(), node.tcp())
                .replacing("http://127.0.0.1:7611", node.http())
                .replacing("127.0.0.1:7610", node.tcp());
    }

    static String page(String name) throws IOException {
        return Files.readString(DOCS.resolve(name));
    }

    /** Applies to commands and their texts, in the order of the calls. */
    ManualReader replacing(String written, String real) {
        replacements.put(written, real);
        return this;
    }

    /** For a command that the test has run already, since it stays in the foreground. */
    ManualReader started(String command, List<String> printed) {
        return replacing(command + "\n", "printf '%s\\n' '" + String.join("' '", printed) + "'\n");
    }

    void follow(String markdown) throws Exception {
        String text = replaced(markdown, replacements);
        assertThat(text).containsPattern(EXAMPLE);
        for (Matcher example = EXAMPLE.matcher(text); example.find(); ) {
            String[] commands = example.group(1).stripIndent().strip().split("\n(?! )", -1);
            for (int i = 0; i < commands.length; i++) {
                check(commands[i], i == commands.length - 1 ? example.group(2) : null);
            }
        }
    }

    private static String replaced(String written, Map<String, String> values) {
        String text = written;
        for (Map.Entry<String, String> each : values.entrySet()) {
            text = text.replace(each.getKey(), each.getValue());
        }
        return text;
    }

    private void check(String command, String shown) throws Exception {
        if (REPORT.matcher(command).matches()) {
            Eventually.passes(() -> assertShows(command, shown));
        } else {
            assertShows(command, shown);
        }
    }

    private void assertShows(String command, String shown) throws Exception {
        Cli.Ended ended = run(command);
        assumeFalse(
                NO_TOOL.matcher(ended.err()).find(),
                "not tested: install the program, as .ci/run does: " + ended.err());
        assertThat(isAsShown(ended, shown))
                .withFailMessage(
                        "$ %s\n%s%s\nended with %d, but the page shows\n%s",
                        command, ended.out(), ended.err(), ended.exitCode(), shown)
                .isTrue();
    }

    private Cli.Ended run(String command) throws Exception {
        int outChars = Files.readString(out).length();
        int errChars = Files.readString(err).length();
        int exitCode = Integer.parseInt(type(replaced(command, secrets)));
        String printed = Files.readString(out).substring(outChars);
        SECRET.matcher(printed).results().forEach(found -> secrets.put(found.group(1) + ANY, found.group()));
        return new Cli.Ended(exitCode, printed, Files.readString(err).substring(errChars));
    }

    private static boolean isAsShown(Cli.Ended ended, String shown) {
        return shown == null
                ? ended.exitCode() == 0
                : ended.exitCode() == (shown.startsWith("sluice: ") ? 1 : 0) && shows(shown, ended.out(), ended.err());
    }

    private String type(String command) throws Exception {
        keyboard.write("{ %s\n} </dev/null >>'%s' 2>>'%s'; echo $?\n".formatted(command, out, err));
        keyboard.flush();
        FutureTask<String> exitCode = new FutureTask<>(exitCodes::readLine);
        new Thread(exitCode).start();
        try {
            return exitCode.get(WAIT_S, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError(command + " does not end", e);
        }
    }

    private static boolean shows(String shown, String printed, String said) {
        String output = printed.lines().map(line -> line.stripTrailing() + "\n").collect(Collectors.joining());
        String notes = shown.lines()
                .filter(line -> !line.equals(ANY))
                .flatMap(line -> said.lines()
                        .map(note -> note + "\n")
                        .filter(note -> note.matches(pattern(line)))
                        .limit(1))
                .collect(Collectors.joining());
        return (output + notes).matches(shown.lines().map(ManualReader::pattern).collect(Collectors.joining()));
    }

    /** The width of a table's columns does not count. */
    private static String pattern(String line) {
        if (line.equals(ANY)) {
            return "(?:.*\n)*";
        }
        return Arrays.stream(line.split(" +", -1))
                .map(word -> Pattern.quote(word).replace(ANY, "\\E.*\\Q"))
                .collect(Collectors.joining(" +", "", "\n"));
    }

    @Override
    public void close() {
        shell.descendants().forEach(ProcessHandle::destroyForcibly);
        shell.destroyForcibly();
    }
}
