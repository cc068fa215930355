package io.sluice.cli.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.Durations;
import io.sluice.cli.options.KeyValues;
import io.sluice.cli.terminal.CliException;
import io.sluice.config.Unit;
import io.sluice.protocol.Times;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A tenant's limits. */
@Command(
        name = "limits",
        description = "Show and change a tenant's rate limits and quotas while its clients are connected.")
public final class LimitsCommand extends CommandGroup {
    @Command(description = "Show the effective limits, the tenant's own limits, and the limits of its plan.")
    void get(@Mixin AdminOptions admin, @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant) {
        String name = admin.tenant(tenant);
        JsonNode view = admin.api().get(AdminApi.path("tenants", name));
        JsonNode limits = view.path("effectiveLimits");
        admin.printer().print(limits);
        if (view.has("limitRules")) {
            admin.say(name + " has limit rules too: see `sluice limits rules " + name + "`");
        } else if (limits.isEmpty()) {
            admin.say(name + " has no limits");
        }
    }

    @Command(description = "Change limits, which apply to connected clients at once. NAME=none removes a limit.")
    void set(
            @Mixin AdminOptions admin,
            @Mixin LimitRuleOptions rule,
            @Option(
                            names = "--until",
                            paramLabel = "TIME",
                            description =
                                    "make the limit temporary, until a time (2030-01-31T18:00:00Z) or for a duration"
                                            + " (2h)")
                    @Nullable
                    String until,
            @Parameters(
                            arity = "1..*",
                            paramLabel = "[TENANT] NAME=VALUE...",
                            hideParamSyntax = true,
                            description = "for example publish.messagesPerSecond=1000 or =1000:2000 with a burst")
                    List<String> words) {
        boolean named = !words.get(0).contains("=");
        Map<String, String> limits = KeyValues.split(words.subList(named ? 1 : 0, words.size()));
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.set("limits", KeyValues.limits(limits));
        String tenant = admin.tenant(named ? words.get(0) : null);
        if (rule.isAnySet() || until != null) {
            patchRules(admin, tenant, rule.body(KeyValues.limits(limits), until == null ? null : time(until)));
        } else {
            admin.printer().print(admin.api().patch(AdminApi.path("tenants", tenant), body));
        }
    }

    @Command(
            description = "List the limit rules: the limits of groups, queues and API keys, and observed and temporary"
                    + " limits.")
    void rules(@Mixin AdminOptions admin, @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String tenant) {
        String name = admin.tenant(tenant);
        printRules(admin, admin.api().get(AdminApi.path("tenants", name)));
    }

    @Command(description = "Remove a temporary limit before it expires.")
    void end(
            @Mixin AdminOptions admin,
            @Mixin LimitRuleOptions rule,
            @Parameters(arity = "1..2", paramLabel = "[TENANT] NAME", hideParamSyntax = true) List<String> words) {
        if (words.size() > 2) {
            throw CliException.usage("name one limit");
        }
        ObjectNode limits = JsonNodeFactory.instance.objectNode().putNull(words.get(words.size() - 1));
        patchRules(
                admin,
                admin.tenant(words.size() == 2 ? words.get(0) : null),
                rule.body(limits, Instant.EPOCH.toString()));
    }

    private static String time(String until) {
        if (Unit.MS.parse(until).isPresent() && !until.matches("\\d{10,}")) {
            return Instant.now()
                    .plusMillis(Durations.toMs("--until", until))
                    .plusSeconds(1)
                    .truncatedTo(ChronoUnit.SECONDS)
                    .toString();
        }
        try {
            return Instant.ofEpochMilli(Times.parseMs(until)).toString();
        } catch (DateTimeException e) {
            throw CliException.usage("--until: takes a duration such as 2h, or a time; " + e.getMessage());
        }
    }

    private static void patchRules(AdminOptions admin, String tenant, ObjectNode body) {
        JsonNode answer = admin.api().patch(AdminApi.path("tenants", tenant, "limit-rules"), body);
        printRules(admin, answer);
        if (answer.path("changes").isEmpty()) {
            admin.say("nothing has changed");
        }
    }

    private static void printRules(AdminOptions admin, JsonNode tenant) {
        admin.printer().rows("limitRules", tenant.withArrayProperty("limitRules"), LimitTables.RULES);
    }
}
