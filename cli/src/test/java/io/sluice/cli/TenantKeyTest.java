package io.sluice.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.cli.access.AdminOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Every command of the admin API, with a tenant's key and no admin token. */
@Timeout(120)
class TenantKeyTest {
    private static final String OF_OPERATORS =
            "(group move|operator|identity|encryption|plan|backup|version|node(?! audit)|tenant(?! get| usage)).*";

    /** Where made-up arguments do not do. */
    private static final Map<String, String> ARGUMENTS = Map.ofEntries(
            Map.entry("apply", "-f FILE"),
            Map.entry("queue trace", "g/q --id 1"),
            Map.entry("exchange bind", "g/x --queue q"),
            Map.entry("exchange unbind", "g/x --queue q"),
            Map.entry("key create-devices", "--names FILE.txt -p publish:g/q"),
            Map.entry("import rabbitmq", "FILE"),
            Map.entry("share accept", "shop:g/q --into g/q"),
            Map.entry("share remove", "shop:g/q"),
            Map.entry("share skip", "shop:g/q --offset 1"),
            Map.entry("limits set", "--queue g/q publish.messagesPerSecond=1"),
            Map.entry("schedules put", "g/q --id 1 --every 1h"));

    @TempDir
    Path dir;

    private static Stream<CommandSpec> commands(CommandLine line) {
        return Stream.concat(
                Stream.of(line.getCommandSpec()),
                line.getSubcommands().values().stream().flatMap(TenantKeyTest::commands));
    }

    private static String argument(ArgSpec argument) {
        String value = argument.type() == Path.class
                ? "FILE"
                : argument.type() == Map.class ? "a=1" : argument.paramLabel().contains("/") ? "g/q" : "1";
        if (argument instanceof OptionSpec option) {
            return option.longestName() + (option.arity().max() == 0 ? "" : " " + value);
        }
        return value;
    }

    private static String line(String name, CommandSpec command) {
        return name + " "
                + ARGUMENTS.getOrDefault(
                        name,
                        command.args().stream()
                                .filter(each -> each.required() || each.equals(command.findOption("--yes")))
                                .map(TenantKeyTest::argument)
                                .collect(Collectors.joining(" ")));
    }

    @Test
    void asksOnlyAboutItsTenant() throws IOException {
        Path file = Files.writeString(
                dir.resolve("a.json"), "{\"tenant\":\"acme\",\"vhosts\":[{\"name\":\"acme\"}],\"queues\":[]}");
        Files.writeString(Path.of(file + ".txt"), "meter-1");
        List<String> requests = new CopyOnWriteArrayList<>();
        List<String> failures = new ArrayList<>();
        try (ScriptedAdminServer server = new ScriptedAdminServer(request -> {
            requests.add(request);
            return "{}";
        })) {
            Map<String, String> environment = Map.of(
                    "SLUICE_SERVER",
                    server.url(),
                    "SLUICE_TENANT",
                    "acme",
                    "SLUICE_KEY",
                    "k",
                    "SLUICE_CONTEXTS",
                    dir.resolve("contexts").toString());
            for (CommandSpec command : commands(Main.commandLine()).toList()) {
                String name = command.qualifiedName().replace("sluice ", "");
                if (name.matches(OF_OPERATORS)
                        || command.mixins().values().stream()
                                .noneMatch(mixin -> mixin.userObject() instanceof AdminOptions)) {
                    continue;
                }
                String line = line(name, command);
                int before = requests.size();
                StringWriter said = new StringWriter();
                Main.execute(
                        environment,
                        new PrintWriter(said),
                        new PrintWriter(said),
                        Stream.of(line.split(" "))
                                .map(word -> word.replace("FILE", file.toString()))
                                .toArray(String[]::new));
                if (requests.size() == before) {
                    failures.add(line + ": " + said);
                }
            }
        }
        assertThat(failures)
                .as("commands that sent nothing; some need a line in ARGUMENTS")
                .isEmpty();
        assertThat(requests)
                .hasSizeGreaterThan(50)
                .allMatch(request -> request.matches("\\w+ /v1/(session|tenants/acme).*"));
    }
}
