package io.sluice.cli.definitions;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.access.StrictJson;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes over the definitions of another broker. */
@Command(name = "import", description = "Create tenants and queues from the definitions of another broker.")
public final class ImportCommand extends CommandGroup {
    @Command(
            description = {
                "Create tenants, queues, exchanges, bindings and policies from the definitions that RabbitMQ exports.",
                "The command lists the definitions that have no counterpart in Sluice. It replaces nothing that"
                        + " exists, so you can repeat it."
            })
    void rabbitmq(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "FILE", description = "a file that rabbitmqctl export_definitions wrote")
                    Path file,
            @Option(
                            names = "--vhost",
                            paramLabel = "VHOST=TENANT[/GROUP]",
                            description = "the target of a vhost; by default, a vhost maps to the tenant of the same"
                                    + " name, and / maps to 'default'")
                    @Nullable
                    Map<String, String> places,
            @Option(names = "--plan", description = "plan of the new tenants") @Nullable String plan,
            @Option(names = "--dry-run", description = "only list what the import would create; needs no running node")
                    boolean dryRun) {
        RabbitDefinitions definitions = read(file, places == null ? Map.of() : places);
        Maker maker = dryRun ? null : new Maker(admin.api(), plan, admin.ownTenant());
        ObjectNode answer = AdminApi.JSON.createObjectNode().put("dryRun", dryRun);
        ArrayNode rows = answer.putArray("definitions");
        try {
            for (RabbitDefinitions.Step step : definitions.steps()) {
                String outcome = maker == null ? "planned" : maker.make(step);
                rows.addObject()
                        .put("tenant", step.group().tenant())
                        .put("group", step.group().name())
                        .put("kind", step.kind())
                        .put("name", step.name())
                        .put("outcome", outcome);
            }
        } finally {
            admin.printer().print(answer.set("withoutCounterpart", AdminApi.JSON.valueToTree(definitions.gaps())));
        }
    }

    private static RabbitDefinitions read(Path file, Map<String, String> places) {
        JsonNode export = StrictJson.file("FILE", file);
        try {
            return new RabbitDefinitions(export, places);
        } catch (CliException e) {
            throw new CliException(Printer.plain(file + ": " + e.getMessage()));
        }
    }

    /** Makes what is missing. */
    private static final class Maker {
        private final AdminApi api;
        private final ObjectNode tenant = AdminApi.JSON.createObjectNode();
        private final Map<String, Set<String>> namesByList = new HashMap<>();

        Maker(AdminApi api, @Nullable String plan, @Nullable String ownTenant) {
            this.api = api;
            if (ownTenant != null) {
                namesByList.put(AdminApi.path("tenants"), new HashSet<>(Set.of(ownTenant)));
            }
            if (plan != null) {
                tenant.put("plan", plan);
            }
        }

        String make(RabbitDefinitions.Step step) {
            String owner = AdminApi.path("tenants", step.group().tenant());
            String group = owner + "/groups/" + step.group().name();
            try {
                return switch (step.kind()) {
                    case "vhost" ->
                        "tenant " + put(AdminApi.path(), "tenants", step.group().tenant(), tenant) + ", group "
                                + put(owner, "groups", step.group().name(), step.body());
                    case "queue" -> put(group, "queues", MappedNames.queue(step.name()), known(step.body()));
                    case "policy" -> {
                        if (!names(group, "policies").add(step.name())) {
                            yield "exists";
                        }
                        api.post(group + "/policies", step.body());
                        yield "made";
                    }
                    default -> {
                        api.post(group + "/" + step.kind() + "s", step.body());
                        yield "declared";
                    }
                };
            } catch (CliException e) {
                throw new CliException(Printer.plain("stopped at " + step.kind() + " '" + step.name() + "' of "
                        + step.group() + ": " + e.getMessage() + "; then run the import again"));
            }
        }

        /** A cluster that is not upgraded yet would refuse some options, and misread a consumer timeout. */
        private ObjectNode known(ObjectNode queue) {
            if (!queue.has(QueueOption.PRIORITY_RULE.label()) && !queue.has(QueueOption.ACK_TIMEOUT_MS.label())) {
                return queue;
            }
            Map<String, Object> given = AdminApi.JSON.convertValue(queue, new TypeReference<>() {});
            given.remove("labels");
            QueueOptions wanted = QueueOptions.DEFAULT.with(given);
            int version = api.get("/v1/version").path("inForce").asInt();
            Set<String> unknown = new HashSet<>(wanted.toMap().keySet());
            unknown.removeAll(RabbitArguments.inVersion(wanted, version).toMap().keySet());
            ObjectNode accepted = queue.deepCopy().without(unknown);
            String note = queue.path("labels").path(RabbitArguments.LABEL).asText();
            accepted.putObject("labels").put(RabbitArguments.LABEL, RabbitArguments.noteInVersion(note, version));
            return accepted;
        }

        private Set<String> names(String parent, String list) {
            return namesByList.computeIfAbsent(parent + "/" + list, path -> {
                Set<String> found = new HashSet<>();
                api.all(path, list)
                        .forEach(item -> found.add(item.path(list.equals("tenants") ? "tenant" : "name")
                                .asText()));
                return found;
            });
        }

        private String put(String parent, String list, String name, JsonNode body) {
            if (!names(parent, list).add(name)) {
                return "exists";
            }
            api.put(parent + "/" + list + "/" + name, body);
            return "made";
        }
    }
}
