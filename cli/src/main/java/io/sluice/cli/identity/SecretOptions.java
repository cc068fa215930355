package io.sluice.cli.identity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.RetryOption;
import io.sluice.cli.options.SecretSources;
import io.sluice.cli.terminal.CliException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where a command finds the secret of one key, or the retry token if the server generates it. */
final class SecretOptions {
    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "read the secret from this file, or - for standard input; the command is then safe to repeat")
    private @Nullable Path file;

    @Option(
            names = "--secret-env",
            paramLabel = "VARIABLE",
            description = "read the secret from this environment variable")
    private @Nullable String variable;

    @Mixin
    RetryOption retry = new RetryOption();

    void addTo(ObjectNode body, Map<String, String> environment) {
        if (file != null && variable != null) {
            throw CliException.usage("--secret-file and --secret-env exclude each other: give one of them");
        } else if (file != null) {
            body.put("secret", SecretSources.file("--secret-file", file));
        } else if (variable != null) {
            body.put("secret", SecretSources.variable("--secret-env", variable, environment));
        }
    }
}
