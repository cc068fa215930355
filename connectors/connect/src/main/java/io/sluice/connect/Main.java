package io.sluice.connect;

import io.sluice.client.SluiceUrl;
import io.sluice.config.TextFiles;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.connect.settings.ConnectorProblem;
import io.sluice.protocol.ReleaseVersion;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sluice connect}. Exit codes: 0 done, 1 a mistake in the file, a failed check or a difference, 2 usage. */
@Command(
        name = "sluice connect",
        mixinStandardHelpOptions = true,
        version = ReleaseVersion.LINE,
        description = "Copy between databases and queues, or between clusters (see docs/connectors/overview.md).")
public final class Main implements Callable<Integer> {
    private static final long REPORT_MS = 2_000;

    @Parameters(index = "0", paramLabel = "FILE", description = "a YAML file that defines the connectors")
    private Path file;

    @Option(names = "--check", description = "check the settings and exit, without changing anything")
    private boolean check;

    @Option(names = "--http", paramLabel = "[HOST:]PORT", description = "serve /health and /metrics at this address")
    private @Nullable String http;

    @Option(
            names = "--compare",
            description = "list where each sink's tables and each mirror's streams differ from their source, and exit")
    private boolean compare;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "OTHER",
            description = "with --compare, the connector file of the other side")
    private @Nullable Path other;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    public static void main(String[] args) {
        System.setProperty(
                "logback.configurationFile", System.getProperty("logback.configurationFile", "connect-logback.xml"));
        // PostgreSQL's driver logs a malformed URL there, with its password.
        java.util.logging.LogManager.getLogManager().reset();
        System.exit(new CommandLine(new Main())
                .setExecutionExceptionHandler(
                        (failure, line, parsed) -> refuse(line, failure, CommandLine.ExitCode.SOFTWARE))
                .setParameterExceptionHandler(
                        (mistake, words) -> refuse(mistake.getCommandLine(), mistake, CommandLine.ExitCode.USAGE))
                .execute(args));
    }

    private static int refuse(CommandLine line, Exception failure, int exitCode) {
        line.getErr().println("sluice: " + SluiceUrl.redact(String.valueOf(failure.getMessage())));
        return exitCode;
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        if (compare ? check || http != null : other != null) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "only --compare takes a second file, and it takes no other option");
        }
        ConnectorSet connectors = read(file);
        if (compare) {
            List<ConnectorSet> files = other == null ? List.of(connectors) : List.of(connectors, read(other));
            return Comparisons.of(files, spec.commandLine().getOut()::println).allAreEqual()
                    ? CommandLine.ExitCode.OK
                    : CommandLine.ExitCode.SOFTWARE;
        }
        if (check) {
            return check(connectors);
        }
        if (http != null) {
            String address = new StatusPages(connectors.statuses()).listen(http);
            spec.commandLine().getOut().println("health and metrics: " + address + "/health, /metrics");
        }
        Runtime.getRuntime().addShutdownHook(new Thread(connectors::close, "stop"));
        connectors.start();
        while (true) {
            Thread.sleep(REPORT_MS);
            connectors.statuses().forEach(ConnectorStatus::report);
        }
    }

    private ConnectorSet read(Path file) {
        if (compare) {
            // Only the comparison of a mirror connects to a node.
            Map<String, String> environment = new HashMap<>(System.getenv());
            environment.putIfAbsent("SLUICE_URL", "sluice://unused:unused@127.0.0.1");
            ConnectorSet connectors = read(file, environment);
            if (connectors.mirrors().isEmpty()) {
                return connectors;
            }
        }
        return read(file, System.getenv());
    }

    private static ConnectorSet read(Path file, Map<String, String> environment) {
        try {
            return ConnectorSet.parse(TextFiles.read(file), environment);
        } catch (NoSuchFileException e) {
            throw new ConnectorProblem(file + ": there is no such file");
        } catch (IOException e) {
            throw new ConnectorProblem(file + " cannot be read: " + e.getMessage());
        } catch (ConnectorProblem e) {
            throw new ConnectorProblem(file + ": " + e.getMessage());
        }
    }

    private int check(ConnectorSet connectors) {
        int exitCode = CommandLine.ExitCode.OK;
        for (Map.Entry<String, String> each : connectors.check().entrySet()) {
            String problem = each.getValue();
            if (problem.isEmpty()) {
                spec.commandLine().getOut().println(each.getKey() + ": ok");
            } else {
                spec.commandLine().getErr().println("sluice: " + each.getKey() + ": " + problem);
                exitCode = CommandLine.ExitCode.SOFTWARE;
            }
        }
        return exitCode;
    }
}
