package io.sluice.cli.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.access.RetryOption;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.TableColumn;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Operators with names and roles. */
@Command(name = "operator", description = "Create, rotate and revoke the tokens of operators.")
public final class OperatorCommand extends CommandGroup {
    private static final String VALID = "lifetime of the token (default: ${DEFAULT-VALUE})";

    @Command(description = "Create an operator, whose token is shown once.")
    void create(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--role", required = true, description = "admin, operator, viewer or metrics") String role,
            @Option(names = "--valid", defaultValue = "90d", paramLabel = "TIME", description = VALID) String valid,
            @Mixin RetryOption retry) {
        ObjectNode body = AdminApi.JSON
                .createObjectNode()
                .put("name", name)
                .put("role", role)
                .put("validMs", Durations.toMs("--valid", valid));
        show(admin, retry.send(admin.api(), "POST", AdminApi.path("operators"), body));
    }

    @Command(description = "List the operators.")
    void list(@Mixin AdminOptions admin) {
        JsonNode answer = admin.api().get(AdminApi.path("operators"));
        admin.printer()
                .rows(
                        "operators",
                        answer.withArray("operators"),
                        List.of(
                                TableColumn.of("OPERATOR", "name"),
                                TableColumn.of("ROLE", "role"),
                                TableColumn.time("EXPIRES", "expires"),
                                TableColumn.time("OLD TOKEN ENDS", "oldTokenEnds")));
    }

    @Command(description = "Give an operator a new token, which is shown once.")
    void rotate(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--valid", defaultValue = "90d", paramLabel = "TIME", description = VALID) String valid,
            @Option(
                            names = "--old-valid",
                            defaultValue = "1h",
                            paramLabel = "TIME",
                            description = "how long the old token stays valid, at most 30d (default: ${DEFAULT-VALUE})")
                    String oldValid,
            @Mixin RetryOption retry) {
        ObjectNode body = AdminApi.JSON
                .createObjectNode()
                .put("validMs", Durations.toMs("--valid", valid))
                .put("oldValidMs", Durations.toMs("--old-valid", oldValid));
        show(admin, retry.postOnce(admin.api(), AdminApi.path("operators", name, "rotate"), body));
    }

    @Command(description = "Revoke an operator.")
    void revoke(@Mixin AdminOptions admin, @Parameters(paramLabel = "NAME") String name) {
        admin.done(admin.api().delete(AdminApi.path("operators", name)), "revoked operator " + name);
    }

    @Command(description = "Show the name and the role of the operator whose token is in use.")
    void whoami(@Mixin AdminOptions admin) {
        admin.printer().print(admin.api().get(AdminApi.path("session")));
    }

    private static void show(AdminOptions admin, JsonNode made) {
        admin.printer().print(made);
        if (!admin.printsJson()) {
            admin.say("the token is shown only now; commands take it as SLUICE_ADMIN_TOKEN");
        }
    }
}
