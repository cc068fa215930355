package io.sluice.cli;

import io.sluice.client.SluiceUrl;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;

/** The {@code sluice} command. Exit codes: 0 done, 1 refused or failed (stderr says why in one line), 2 usage. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        System.exit(execute(Arguments.whole(args)));
    }

    static int execute(String... args) {
        return commandLine(args)
                .setOut(utf8(FileDescriptor.out))
                .setErr(utf8(FileDescriptor.err))
                .execute(args);
    }

    /** The commands that these arguments may need; all without arguments. */
    static CommandLine commandLine(String... args) {
        CommandLine commands = SluiceCommand.with(args.length == 0 ? "" : args[0]);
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
                    line.getErr().println("`" + line.getCommandSpec().qualifiedName() + " --help` shows what there is");
                    return CommandLine.ExitCode.USAGE;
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
