package io.sluice.cli.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The format version in which a cluster writes. */
@Command(name = "version", description = "Show and raise the format version of the data.")
public final class VersionCommand extends CommandGroup {
    @Command(description = "The version in force, and what each node knows and allows.")
    void status(@Mixin AdminOptions admin) {
        admin.printer().print(admin.api().get("/v1/version"));
    }

    @Command(description = "Use the newest version, which cluster.holdFormatVersion held back. It cannot be undone.")
    void raise(@Mixin AdminOptions admin) {
        admin.printer().print(admin.api().post("/v1/version/raise", JsonNodeFactory.instance.objectNode()));
    }
}
