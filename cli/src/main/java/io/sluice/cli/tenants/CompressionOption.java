package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.terminal.CliException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that sets the compression of a tenant or a plan. */
final class CompressionOption {
    @Option(
            names = "--compression",
            paramLabel = "zstd|none|unset",
            description = "how new messages are stored; a tenant's value overrides its plan's, and unset removes it")
    private @Nullable String compression;

    /** Adds the field to the body of a request, if the option was given. */
    void addTo(ObjectNode body) {
        if (compression == null) {
            return;
        }
        switch (compression) {
            case "zstd", "none" -> body.put("compression", compression);
            case "unset" -> body.putNull("compression");
            default ->
                throw CliException.usage(
                        "--compression: '" + compression + "' is unknown; expected zstd, none or unset");
        }
    }
}
