package io.sluice.cli;

import java.nio.file.Path;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Prints a script that completes the command line in bash and zsh. */
@Command(name = "completion", description = "Print a script that completes commands and options in bash and zsh.")
final class CompletionCommand implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().getOut().print(script());
        spec.commandLine().getOut().flush();
    }

    static String script() {
        return AutoComplete.bash("sluice", allCommands());
    }

    /** Every command of an installation. */
    static CommandLine allCommands() {
        CommandLine line = new CommandLine(CommandSpec.create().name("sluice").mixinStandardHelpOptions(true));
        Main.commandLine().getSubcommands().forEach(line::addSubcommand);
        // The launcher hands these to other programs than this one. Under this root they inherit no options.
        line.addSubcommand(
                "up",
                command(
                        "--data",
                        "--config",
                        "--tcp-port",
                        "--http-port",
                        "--log-level",
                        "--log-format",
                        "--replace",
                        "--new-secret"));
        line.addSubcommand("config", command().addSubcommand("print", command("--config")));
        line.addSubcommand("log", command().addSubcommand("verify", command()));
        line.addSubcommand("migrate", command("--release"));
        line.addSubcommand("restore", command("--secret", "--nodes"));
        line.addSubcommand("recover", command("--secret", "--nodes"));
        line.addSubcommand("connect", command("--check", "--http"));
        line.addSubcommand("jvm-options", command());
        return line;
    }

    private static CommandSpec command(String... options) {
        CommandSpec command = CommandSpec.create();
        for (String option : List.of(options)) {
            Class<?> type =
                    List.of("--data", "--config", "--release", "--secret").contains(option) ? Path.class : String.class;
            boolean isFlag = List.of("--replace", "--new-secret", "--check").contains(option);
            command.addOption(OptionSpec.builder(option)
                    .arity(isFlag ? "0" : "1")
                    .type(isFlag ? boolean.class : type)
                    .build());
        }
        return command;
    }
}
