package io.sluice.cli.identity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.access.StrictJson;
import io.sluice.cli.options.ChangeOptions;
import io.sluice.cli.options.CommandGroup;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The identity providers of the cluster. */
@Command(name = "identity", description = "The providers that nodes may call, and sign-in by OpenID Connect.")
public final class IdentityProviderCommand extends CommandGroup {
    @Command(description = "Show the origins and the sign-in.")
    void get(@Mixin AdminOptions admin) {
        admin.printer().print(admin.api().get(AdminApi.path("identity")));
    }

    @Command(description = "Replace the origins and the sign-in.")
    void put(
            @Mixin AdminOptions admin,
            @Option(names = "--file", required = true, description = "JSON, as `get --json` prints it") Path file,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        ObjectNode body = StrictJson.file("--file", file);
        admin.printer().print(admin.api().put(AdminApi.path("identity") + ChangeOptions.query(dryRun), body));
    }
}
