package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.DropOptions;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.cli.terminal.TableColumn;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The policies of a queue group. */
@Command(
        name = "policy",
        description = "Manage policies, which give options to all queues and exchanges whose names match a pattern.")
public final class PolicyCommand extends CommandGroup {
    private static final String POLICY = "[TENANT] GROUP/POLICY";

    @Command(description = "List the policies of a group.")
    void list(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = "[TENANT] GROUP", hideParamSyntax = true)
                    List<String> words) {
        ExchangeCommand.print(
                admin,
                admin.item(words),
                "policies",
                List.of(
                        TableColumn.of("POLICY", "name"),
                        TableColumn.of("PATTERN", "pattern"),
                        TableColumn.of("APPLY-TO", "applyTo"),
                        TableColumn.of("PRIORITY", "priority"),
                        new TableColumn(
                                "DEFINITION",
                                row -> Printer.plain(row.path("definition").toString()))));
    }

    @Command(
            description = "Create or replace a policy. A lower length limit or time to live drops waiting messages at"
                    + " once.")
    void put(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = POLICY, hideParamSyntax = true) List<String> words,
            @Mixin PolicyOptions policy,
            @Mixin DropOptions drop) {
        admin.done(
                post(admin, words, drop.addTo("/policies"), policy.body()), "policy " + admin.item(words) + " is set");
    }

    @Command(description = "Delete a policy. The next matching policy then applies to its queues.")
    void delete(
            @Mixin AdminOptions admin,
            @Mixin DropOptions drop,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = POLICY, hideParamSyntax = true)
                    List<String> words) {
        admin.done(
                post(admin, words, drop.addTo("/policies/delete"), AdminApi.JSON.createObjectNode()),
                "policy " + admin.item(words) + " is deleted");
    }

    private static JsonNode post(AdminOptions admin, List<String> words, String path, ObjectNode body) {
        TenantItem item = admin.item(words);
        String[] names = item.name().split("/", 2);
        if (names.length < 2) {
            throw CliException.usage("'" + item.name() + "' should be GROUP/POLICY");
        }
        return admin.api().post(AdminApi.groupPath(item.tenant(), names[0]) + path, body.put("name", names[1]));
    }

    /** A policy without its name. */
    static final class PolicyOptions {
        @Option(
                names = "--pattern",
                required = true,
                description = "a regular expression that is searched for in names")
        private String pattern;

        @Option(
                names = "--set",
                required = true,
                paramLabel = "KEY=VALUE",
                description = "message-ttl (ms), max-length, max-length-bytes, expires, overflow, dead-letter-exchange,"
                        + " dead-letter-routing-key, delivery-limit, max-age, consumer-timeout (ms)"
                        + " or alternate-exchange")
        private Map<String, String> definition;

        @Option(
                names = "--apply-to",
                defaultValue = "all",
                description = "all, queues, exchanges, classic_queues, quorum_queues or streams (default: all)")
        private String applyTo;

        @Option(
                names = "--priority",
                description = "the matching policy with the highest priority applies (default: 0)")
        private int priority;

        ObjectNode body() {
            ObjectNode body = AdminApi.JSON
                    .createObjectNode()
                    .put("pattern", pattern)
                    .put("applyTo", applyTo)
                    .put("priority", priority);
            definition.forEach(body.putObject("definition")::put);
            return body;
        }
    }
}
