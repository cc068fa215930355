package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.access.RetryOption;
import io.sluice.cli.access.StrictJson;
import io.sluice.cli.definitions.DefinitionFiles;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.ChangeOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.DropOptions;
import io.sluice.cli.options.GraceOptions;
import io.sluice.cli.options.HoldExpiryOption;
import io.sluice.cli.options.KeyValues;
import io.sluice.cli.options.SecretSources;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.queues.GroupCommand;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.TableColumn;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tenants: onboard, look, change, suspend, delete. */
@Command(
        name = "tenant",
        description = "Onboard and manage tenants.",
        subcommands = {PlaceCommand.class, TenantExportCommand.class, TenantImportCommand.class},
        subcommandsRepeatable = false)
public final class TenantCommand extends CommandGroup {
    static final String REPLACE = "remove the limits that are not named; by default, they stay";

    @Command(
            description = "Create a tenant, or change the given parts of a tenant. Repeating the command changes"
                    + " nothing.")
    void put(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "TENANT") String tenant,
            @Mixin TenantDefinition definition,
            @Option(names = "--replace", description = REPLACE) boolean replace,
            @Mixin ChangeOptions change,
            @Mixin RetryOption retry) {
        String path = AdminApi.path("tenants", tenant) + "?replace=" + replace + "&" + change.parameters();
        AdminApi api = admin.api();
        JsonNode body = definition.toJson(admin);
        Set<String> generated = new HashSet<>();
        for (JsonNode key : body.path("keys")) {
            if (!key.hasNonNull("secret")) {
                generated.add(key.path("name").asText());
            }
        }
        JsonNode answer = generated.isEmpty() ? api.put(path, body) : retry.send(api, "PUT", path, body);
        admin.onboarded(tenant, answer);
        for (JsonNode key : answer.path("keys")) {
            String name = key.path("name").asText();
            if (generated.contains(name) && !key.has("key") && !admin.printsJson()) {
                admin.say("key " + name + " existed, so its secret is not shown; if that is lost, run `sluice key"
                        + " rotate " + tenant + " " + name + "`");
            }
        }
    }

    @Command(description = "List tenants.")
    void list(@Mixin AdminOptions admin) {
        admin.printer()
                .rows(
                        "tenants",
                        admin.api().all("/v1/tenants", "tenants"),
                        List.of(
                                TableColumn.of("TENANT", "tenant"),
                                TableColumn.of("PLAN", "plan"),
                                TableColumn.of("WEIGHT", "weight"),
                                TableColumn.of("GROUPS", "groupCount"),
                                TableColumn.of("QUEUES", "queueCount"),
                                new TableColumn(
                                        "STATUS", row -> row.path("suspended").asBoolean() ? "suspended" : "active"),
                                TableColumn.time("CREATED", "created"),
                                TableColumn.of("NAME", "displayName"),
                                TableColumn.of("OWNER", "owner")));
    }

    @Command(description = "Show a tenant.")
    void get(@Mixin AdminOptions admin, @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant) {
        admin.printer().print(admin.api().get(AdminApi.path("tenants", admin.tenant(tenant))));
    }

    @Command(description = "Show how much of its limits and of the heap a tenant uses, and whether it is throttled.")
    void usage(@Mixin AdminOptions admin, @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant) {
        JsonNode answer = admin.api().get(AdminApi.path("tenants", admin.tenant(tenant), "usage"));
        admin.printer().rows(answer, LimitTables.usage(answer), LimitTables.USAGE);
    }

    @Command(description = "Close a tenant's connections and refuse new ones.")
    void suspend(@Mixin AdminOptions admin, @Parameters(paramLabel = "TENANT") String tenant) {
        admin.done(admin.api().post(AdminApi.path("tenants", tenant, "suspend"), null), "suspended " + tenant);
    }

    @Command(description = "Let a suspended tenant connect again.")
    void resume(
            @Mixin AdminOptions admin, @Parameters(paramLabel = "TENANT") String tenant, @Mixin HoldExpiryOption hold) {
        JsonNode answer = admin.api().post(hold.addTo(AdminApi.path("tenants", tenant, "resume")), null);
        admin.done(answer, "resumed " + tenant + HoldExpiryOption.describe(answer));
    }

    @Command(description = "Move a tenant's queue groups into one shard, one after the other, while they are in use.")
    void gather(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "TENANT") String tenant,
            @Option(
                            names = "--shard",
                            paramLabel = "NUMBER",
                            description = "the target shard (default: the shard that has most of the groups)")
                    @Nullable
                    Integer shard) {
        String path = AdminApi.path("tenants", tenant, "groups");
        Map<String, Integer> shards = new TreeMap<>();
        admin.api()
                .all(path, "groups")
                .forEach(group -> shards.put(
                        group.path("name").asText(), group.path("shard").asInt()));
        int target = shard != null ? shard : mostFrequent(shards.values());
        shards.values().removeIf(each -> each == target);
        for (String group : shards.keySet()) {
            JsonNode answer = GroupCommand.move(admin, new TenantItem(tenant, group), target, false);
            admin.done(answer, group + " goes to shard " + target);
        }
    }

    private static int mostFrequent(Collection<Integer> shards) {
        return shards.stream()
                .max(Comparator.comparing(shard -> Collections.frequency(shards, shard)))
                .orElse(0);
    }

    @Command(
            description = {
                "Delete a tenant. Its name is free at once, and you can undelete the tenant during a grace period.",
                "Without --keep, the tenant is erased early if disk space or memory runs short."
            })
    void delete(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "TENANT") String tenant,
            @Mixin GraceOptions grace,
            @Option(names = "--yes", description = DropOptions.YES) boolean yes,
            @Mixin DropOptions drop) {
        String path = drop.addTo(grace.addTo(AdminApi.path("tenants", tenant)), yes);
        JsonNode answer = admin.api().delete(path);
        admin.done(answer, DeletedTenantOptions.describe(answer));
    }

    @Command(description = "List the deleted tenants that can be undeleted.")
    void deleted(@Mixin AdminOptions admin) {
        List<TableColumn> columns = DeletedTenantOptions.columns(TableColumn.time("KEPT UNTIL", "keptUntil"));
        ArrayNode tenants = admin.api().all("/v1/deleted-tenants", "tenants");
        admin.printer().rows("tenants", tenants, columns);
        // Scripts parse the table, so it gets no further column.
        if (!admin.printsJson()) {
            DeletedTenantOptions.describeGuarantees(tenants).forEach(admin::say);
        }
    }

    @Command(description = "Undelete a tenant, with its API keys and messages.")
    void undelete(
            @Mixin AdminOptions admin,
            @Mixin DeletedTenantOptions which,
            @Option(names = "--as", paramLabel = "NAME", description = "a new name, if the original name is taken")
                    @Nullable
                    String as,
            @Mixin HoldExpiryOption hold) {
        JsonNode answer = admin.api().post(hold.addTo(which.path("undelete", as)), null);
        admin.done(answer, "undeleted " + answer.path("tenant").asText() + HoldExpiryOption.describe(answer));
    }

    @Command(description = "Erase the data of a deleted tenant now.")
    void purge(
            @Mixin AdminOptions admin,
            @Mixin DeletedTenantOptions which,
            @Option(names = "--yes", description = DropOptions.YES) boolean yes,
            @Mixin DropOptions drop) {
        String path = drop.addTo(which.path("purge", null), yes);
        JsonNode answer = admin.api().post(path, null);
        admin.done(answer, DeletedTenantOptions.describe(answer));
    }

    @Command(description = "List the receipts of purged tenants.")
    void receipts(@Mixin AdminOptions admin) {
        List<TableColumn> columns =
                DeletedTenantOptions.columns(TableColumn.time("PURGED", "purged"), TableColumn.of("REASON", "reason"));
        admin.printer().rows("receipts", admin.api().all("/v1/purge-receipts", "receipts"), columns);
    }

    @Command(description = "Protect a tenant from deletion.")
    void protect(@Mixin AdminOptions admin, @Parameters(paramLabel = "TENANT") String tenant) {
        admin.done(putProtection(admin, tenant, true), "protected " + tenant);
    }

    @Command(description = "Allow the deletion of a tenant again.")
    void unprotect(@Mixin AdminOptions admin, @Parameters(paramLabel = "TENANT") String tenant) {
        admin.done(putProtection(admin, tenant, false), tenant + " can be deleted");
    }

    private static JsonNode putProtection(AdminOptions admin, String tenant, boolean on) {
        ObjectNode body = AdminApi.JSON.createObjectNode().put("protected", on);
        return admin.api().put(AdminApi.path("tenants", tenant, "protection"), body);
    }

    /** The body of an onboarding, from a file or from options. */
    static final class TenantDefinition {
        @Option(
                names = "--file",
                paramLabel = "FILE",
                description = "a JSON file with the whole definition, to which the other options are added")
        private @Nullable Path file;

        @Option(names = "--display-name", paramLabel = "TEXT")
        private @Nullable String displayName;

        @Option(
                names = "--owner",
                paramLabel = "TEXT",
                description = "the team that is responsible for the tenant; '' for none")
        private @Nullable String owner;

        @Option(names = "--contact", paramLabel = "TEXT", description = "how to reach the owner; '' for none")
        private @Nullable String contact;

        @Option(names = "--plan", description = "free, standard, unlimited, or a plan that you created")
        private @Nullable String plan;

        @Option(names = "--weight", description = "the tenant's share of the log under load, from 1 to 100")
        private @Nullable Integer weight;

        @Mixin
        private CompressionOption compression = new CompressionOption();

        @Option(
                names = "--limit",
                paramLabel = "NAME=VALUE",
                description = "a limit that overrides the plan, for example publish.messagesPerSecond=1000, or"
                        + " =1000:2000 with a burst")
        private Map<String, String> limits = new LinkedHashMap<>();

        @Option(
                names = "--queue",
                paramLabel = "GROUP/QUEUE[:OPTION=VALUE,...]",
                description = "a queue, for example jobs/mail:delayMs=5000; its queue group is created too")
        private List<String> queues = List.of();

        @Option(
                names = "--key",
                paramLabel = "NAME=PERMISSION[,PERMISSION]",
                description = "an API key, for example app=publish:orders/*,consume:orders/*")
        private List<String> keys = List.of();

        @Option(
                names = "--secret-file",
                paramLabel = "KEY=FILE",
                description = "read the secret of that API key from a file, or - for standard input")
        private List<String> secretFiles = List.of();

        @Option(
                names = "--secret-env",
                paramLabel = "KEY=VARIABLE",
                description = "read the secret of that API key from an environment variable")
        private List<String> secretVariables = List.of();

        JsonNode toJson(AdminOptions admin) {
            ObjectNode body = file == null ? JsonNodeFactory.instance.objectNode() : StrictJson.file("--file", file);
            DefinitionFiles.withoutFigures(body);
            if (displayName != null) {
                body.put("displayName", displayName);
            }
            if (owner != null) {
                body.put("owner", owner);
            }
            if (contact != null) {
                body.put("contact", contact);
            }
            if (plan != null) {
                body.put("plan", plan);
            }
            if (weight != null) {
                body.put("weight", weight);
            }
            compression.addTo(body);
            if (!limits.isEmpty()) {
                body.withObject("/limits").setAll(KeyValues.limits(limits));
            }
            addQueues(body, admin);
            for (String key : keys) {
                addKey(body.withArray("keys"), key);
            }
            for (String pair : secretFiles) {
                addSecret(body, "--secret-file", pair, (field, path) -> SecretSources.file(field, Path.of(path)));
            }
            for (String pair : secretVariables) {
                addSecret(
                        body,
                        "--secret-env",
                        pair,
                        (field, name) -> SecretSources.variable(field, name, admin.environment()));
            }
            return body;
        }

        /**
         * No error repeats the argument: it may be the secret, given by mistake.
         *
         * @param read given the option for errors and the name of the source, returns the secret
         */
        private static void addSecret(ObjectNode body, String option, String pair, BinaryOperator<String> read) {
            String[] parts = pair.split("=", 2);
            if (parts.length < 2) {
                throw CliException.usage(
                        option + ": write the name of the API key, = and the name of its secret's source");
            }
            String name = parts[0];
            for (JsonNode key : body.path("keys")) {
                if (key instanceof ObjectNode named && key.path("name").asText().equals(name)) {
                    if (named.replace("secret", named.textNode(read.apply(option + " " + name, parts[1]))) != null) {
                        throw CliException.usage("key " + name + " gets two secrets: give it one");
                    }
                    return;
                }
            }
            throw CliException.usage(
                    option + ": a secret is given for an API key that is not named: add --key NAME=PERMISSION");
        }

        private void addQueues(ObjectNode body, AdminOptions admin) {
            Map<String, ArrayNode> byGroup = new LinkedHashMap<>();
            for (String queue : queues) {
                String[] words = queue.split(":", 2);
                String[] parts = Addresses.split(words[0]);
                ObjectNode definition = byGroup.computeIfAbsent(
                                parts[0],
                                group -> body.withArray("groups")
                                        .addObject()
                                        .put("name", group)
                                        .putArray("queues"))
                        .addObject()
                        .put("name", parts[1]);
                if (words.length == 2) {
                    definition.setAll(KeyValues.toJson(KeyValues.split(List.of(words[1].split(","))), admin::say));
                }
            }
        }

        private static void addKey(ArrayNode keys, String text) {
            int equals = text.indexOf('=');
            if (equals < 1 || equals == text.length() - 1) {
                throw CliException.usage("--key: '" + text + "' should be NAME=PERMISSION[,PERMISSION]");
            }
            ArrayNode permissions =
                    keys.addObject().put("name", text.substring(0, equals)).putArray("permissions");
            for (String permission : text.substring(equals + 1).split(",")) {
                permissions.add(permission);
            }
        }
    }
}
