package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.terminal.CliException;
import java.io.PrintWriter;
import java.util.List;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the definitions that {@link ApplyCommand} reads. */
@Command(
        name = "export",
        description = "Print plans and tenants as YAML for `sluice apply`, without secrets and messages.")
public final class ExportCommand implements Runnable {
    @Mixin
    private AdminOptions admin;

    @Option(
            names = "--definitions",
            required = true,
            description = "export limits, queues, exchanges, offers, links, permissions and logins")
    boolean definitions;

    @Parameters(paramLabel = "TENANT", description = "export only these tenants, and no plans")
    private List<String> tenants = List.of();

    @Spec
    private CommandSpec spec;

    /** Prints nothing before it has all: with a part, {@code apply --prune} would delete the rest. */
    @Override
    public void run() {
        AdminApi api = admin.api();
        String own = admin.ownTenant();
        List<String> named = own != null && tenants.isEmpty() ? List.of(own) : tenants;
        ArrayNode documents = named.isEmpty() ? api.all("/v1/plans", "plans") : AdminApi.JSON.createArrayNode();
        boolean canShare = new Assumptions(api).areSupported();
        for (String name : named.isEmpty() ? api.all("/v1/tenants", "tenants").findValuesAsText("tenant") : named) {
            ObjectNode tenant = (ObjectNode) TenantPartsPlanner.fetch(api, name);
            tenant.path("groups")
                    .forEach(group -> GroupRouting.fetch(api, name, group).addTo((ObjectNode) group));
            if (canShare) {
                DeclaredShares.export(api, name, tenant);
            }
            documents.addObject().put("tenant", name).setAll(tenant);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(admin.printsJson() ? documents.toPrettyString() + "\n" : yaml(documents));
        if (out.checkError()) {
            throw new CliException("the definitions could not be written completely: do not apply this output");
        }
    }

    static String yaml(ArrayNode documents) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setSchema(new CoreSchema())
                .build();
        List<?> plain = AdminApi.JSON.convertValue(documents, List.class);
        return new Dump(settings).dumpAllToString(plain.iterator());
    }
}
