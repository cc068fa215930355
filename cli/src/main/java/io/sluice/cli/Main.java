package io.sluice.cli;

import io.sluice.cli.access.ContextOption;
import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.FailureText;
import io.sluice.client.SluiceUrl;
import io.sluice.config.MisspeltVariables;
import io.sluice.config.Variables;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import picocli.CommandLine;

/** The {@code sluice} command. Exit codes: 0 done, 1 refused or failed (stderr says why in one line), 2 usage. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        System.exit(execute(Arguments.whole(args)));
    }

    static int execute(String... args) {
        return execute(System.getenv(), utf8(FileDescriptor.out), utf8(FileDescriptor.err), args);
    }

    /**
     * Runs a command without ending this JVM, and returns its exit code. Messages are always read from and printed to
     * the standard streams of the process.
     *
     * @param environment the variables that say which server to connect to, and as whom
     */
    public static int execute(Map<String, String> environment, PrintWriter out, PrintWriter err, String... args) {
        MisspeltVariables.warnings(Variables.clean(environment).keySet())
                .forEach(warning -> err.println("sluice: warning: " + warning));
        return commandLine(environment, args).setOut(out).setErr(err).execute(args);
    }

    /** The commands that these arguments may need; all without arguments. */
    static CommandLine commandLine(String... args) {
        return commandLine(System.getenv(), args);
    }

    private static CommandLine commandLine(Map<String, String> environment, String... args) {
        CommandLine commands = SluiceCommand.with(args.length == 0 ? "" : args[0], ContextOption.factory(environment));
        ManualStyle.apply(commands);
        return commands.setExecutionExceptionHandler((failure, line, parsed) -> {
                    line.getErr().println("sluice: " + SluiceUrl.redact(FailureText.describe(failure)));
                    return failure instanceof CliException mistake && mistake.isUsage()
                            ? CommandLine.ExitCode.USAGE
                            : CommandLine.ExitCode.SOFTWARE;
                })
                .setParameterExceptionHandler((mistake, words) -> {
                    CommandLine line = mistake.getCommandLine();
                    line.getErr().println("sluice: " + SluiceUrl.redact(String.valueOf(mistake.getMessage())));
                    suggest(mistake);
                    line.getErr()
                            .println("`" + line.getCommandSpec().qualifiedName()
                                    + " --help` lists the commands and options");
                    return CommandLine.ExitCode.USAGE;
                })
                .setExecutionStrategy(parsed -> {
                    PrintWriter err = parsed.commandSpec().commandLine().getErr();
                    Durations.warnings(parsed).forEach(warning -> err.println("warning: " + warning));
                    return new CommandLine.RunLast().execute(parsed);
                })
                // A message may start with an @.
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true);
    }

    /** Picocli goes by spelling, and would suggest "resume" for "create". */
    private static void suggest(CommandLine.ParameterException mistake) {
        CommandLine line = mistake.getCommandLine();
        if (mistake instanceof CommandLine.UnmatchedArgumentException unknown
                && unknown.getUnmatched().stream().limit(1).anyMatch(word -> word.matches("create|add|new|update"))
                && line.getSubcommands().containsKey("put")) {
            line.getErr().println("Did you mean: " + line.getCommandName() + " put?");
        } else {
            CommandLine.UnmatchedArgumentException.printSuggestions(mistake, line.getErr());
        }
    }

    /** Whatever the locale says. */
    private static PrintWriter utf8(FileDescriptor file) {
        return new PrintWriter(new FileOutputStream(file), true, StandardCharsets.UTF_8);
    }
}
