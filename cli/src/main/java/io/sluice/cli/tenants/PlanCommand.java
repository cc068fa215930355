package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.KeyValues;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Plans: named sets of limits. */
@Command(name = "plan", description = "Show and edit plans.")
public final class PlanCommand extends CommandGroup {
    @Command(description = "List plans.")
    void list(@Mixin AdminOptions admin) {
        ArrayNode plans = admin.api().all("/v1/plans", "plans");
        JsonNode answer = plans.objectNode().set("plans", plans);
        admin.printer().rows(answer, LimitTables.limits(plans), LimitTables.plans(plans));
    }

    @Command(
            description = "Create a plan, or change its limits. The change applies to the plan's tenants at once."
                    + " NAME=none removes a limit.")
    void put(
            @Mixin AdminOptions admin,
            @Option(names = "--replace", description = TenantCommand.REPLACE) boolean replace,
            @Mixin CompressionOption compression,
            @Parameters(index = "0", paramLabel = "PLAN") String plan,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "NAME=VALUE") Map<String, String> limits) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.set("limits", limits == null ? JsonNodeFactory.instance.objectNode() : KeyValues.limits(limits));
        compression.addTo(body);
        admin.printer().print(admin.api().put(AdminApi.path("plans", plan) + "?replace=" + replace, body));
    }
}
