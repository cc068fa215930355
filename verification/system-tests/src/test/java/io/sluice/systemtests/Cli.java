package io.sluice.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.cli.Main;
import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The command line for people, as a shell runs it for one tenant. */
final class Cli {
    private static final int WAIT_S = 90;
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|[^\\s']+)+");

    private final Map<String, String> environment = new HashMap<>();
    private final Path errors;

    Cli(Path dir, TestNode node, String tenant, String key) throws IOException {
        this(dir, node.local(), tenant, key);
    }

    Cli(Path dir, LocalNode node, String tenant, String key) throws IOException {
        this.errors = Files.createTempFile(dir, tenant, ".errors");
        environment.put("SLUICE_SERVER", node.http());
        environment.put("SLUICE_ADMIN_TOKEN", node.adminToken());
        environment.put("SLUICE_TCP", node.tcp());
        environment.put("SLUICE_TENANT", tenant);
        environment.put("SLUICE_KEY", key);
        environment.put("SLUICE_CONTEXTS", dir.resolve("contexts.json").toString());
    }

    /** As a team runs it: with its key alone. */
    Cli withoutAdminToken() {
        environment.remove("SLUICE_ADMIN_TOKEN");
        return this;
    }

    /** How a command ended, and what it said. */
    record Ended(int exitCode, String out, String err) {
        JsonObject json() {
            return new JsonObject(out);
        }
    }

    /** A command as words of a shell. */
    static String command(String words) {
        return "'" + String.join("' '", NodeProcess.jvm("64m")) + "' io.sluice.cli.Main " + words;
    }

    /**
     * Runs one command in this JVM, which saves seconds. Not for {@code context}, nor for commands that read standard
     * input or print messages.
     *
     * @param words as for {@link #words}
     */
    Ended call(String words) throws Exception {
        String[] arguments = words(words).toArray(String[]::new);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.execute(environment, new PrintWriter(out), new PrintWriter(err), arguments);
        return new Ended(exitCode, out.toString(), err.toString());
    }

    /** Splits a command at white space, except within single quotes. */
    static List<String> words(String command) {
        return WORD.matcher(command)
                .results()
                .map(word -> word.group().replace("'", ""))
                .toList();
    }

    /** Applies a definition file with this text, checks the exit code, and returns all output. */
    String apply(int exitCode, String text, String flags) throws Exception {
        Path file = Files.writeString(errors.resolveSibling("shop.yaml"), text);
        Ended ended = call("apply --confine -f " + file + " " + flags);
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isEqualTo(exitCode);
        return ended.out() + ended.err();
    }

    Process start(String shellLine) throws IOException {
        // From a file: as an argument it would lose its letters where this JVM's locale is C.
        Path script = Files.writeString(Files.createTempFile(errors.getParent(), "line", ".sh"), shellLine);
        ProcessBuilder builder = new ProcessBuilder("sh", script.toString()).redirectError(errors.toFile());
        builder.environment().putAll(environment);
        return builder.start();
    }

    String errors() throws IOException {
        return Files.readString(errors);
    }

    Ended run(String shellLine) throws Exception {
        Process process = start(shellLine);
        process.getOutputStream().close();
        try {
            String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(WAIT_S, TimeUnit.SECONDS)) {
                throw new AssertionError(shellLine + " does not end; it said " + errors());
            }
            return new Ended(process.exitValue(), out, errors());
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
