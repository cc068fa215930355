package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Makes plans and tenants equal to files, after a dry run of all of them. */
@Command(
        name = "apply",
        description = {
            "Change plans and tenants to match YAML or JSON files.",
            "The command checks all files first. It prints each change, and the generated secret of each new API key."
        })
public final class ApplyCommand implements Runnable {
    private static final int MAX_NAMED = 5;

    @Mixin
    private AdminOptions admin;

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "PATH",
            description = "a file, a directory of files, or - for standard input")
    private List<Path> paths = List.of();

    @Option(names = "--dry-run", description = "print the differences, and change nothing")
    private boolean dryRun;

    @Option(
            names = "--prune",
            description = "delete the tenants, groups, queues, API keys, offers and links that no file declares")
    private boolean prune;

    @Option(names = "--yes", description = "let --prune delete whole tenants and groups")
    private boolean yes;

    @Option(
            names = "--force",
            description = "change a queue type, replace a temporary queue or add partitions, even if that drops"
                    + " messages or breaks their order")
    private boolean force;

    @Option(names = "--keep-messages", description = "reject any change that drops messages, even with --force")
    private boolean keepMessages;

    @Option(
            names = "--safe",
            description = "reject changes that drop messages, remove items in use, or set limits and options that harm"
                    + " current use; prune API keys only if a file declares API keys")
    private boolean safe;

    @Option(
            names = "--allow",
            paramLabel = "ITEM",
            description = "exempt one item from --safe, such as queue:acme/orders/created; can be repeated")
    private List<String> allowed = new ArrayList<>();

    @Option(names = "--confine", description = "do not change tenants that no file declares, even with --prune")
    private boolean confine;

    @Option(
            names = "--no-generated-secrets",
            description = "reject a run that would generate and print the secret of an API key")
    private boolean noGeneratedSecrets;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        SafeRun guard = SafeRun.of(safe, allowed);
        DefinitionFiles files = new DefinitionFiles(paths, System.in, admin.environment());
        files.warnings.forEach(warning -> admin.say("warning: " + warning));
        if (prune && !confine && files.tenants.isEmpty()) {
            throw new CliException("--prune would delete every tenant, since the files declare none: check --file");
        }
        AdminApi api = admin.api();
        DroppingRequests requests = new DroppingRequests(api, keepMessages, guard, new Assumptions(api));
        guard.requireSupport(requests.api());
        if (safe && !requests.assumptions().areSupported()) {
            admin.say("warning: --safe rejects harmful limits and options only from format 6 on: upgrade the cluster");
        }
        ApplyPlanner planner = new ApplyPlanner(requests, prune, admin.ownTenant() != null);
        List<Step> steps = planner.plan(files, confine);
        if (noGeneratedSecrets) {
            refuseSecrets(planner.generatedSecrets());
        }
        if (keepMessages) {
            refuseDrops(steps);
        }
        refuseHarms(guard, steps);
        for (Step step : steps) {
            if (!dryRun && !yes && step.deletedWhole() != null) {
                throw new CliException("no file declares " + step.deletedWhole()
                        + ": --dry-run lists all that --prune deletes, and --yes allows it"
                        + (confine ? "" : "; --confine spares other tenants") + " (nothing was changed)");
            }
        }
        if (!force) {
            refuseUnforced(steps);
        }
        steps.forEach(step -> print(step, dryRun ? AdminApi.JSON.missingNode() : send(step)));
        planner.warnings().forEach(admin::say);
        int count = steps.stream()
                .mapToInt(step -> step.preview().path("changes").size())
                .sum();
        admin.say(count == 0 ? "nothing to change" : (dryRun ? "changes to make: " : "changes made: ") + count);
    }

    /** A dry run only warns, because pipelines may give {@code --force} only to the real run. */
    private void refuseUnforced(List<Step> steps) {
        List<String> causes = steps.stream()
                .filter(step -> step.preview().path("needsForce").asBoolean())
                .flatMap(step -> causesOfForce(step).stream())
                .toList();
        if (causes.isEmpty()) {
            return;
        }
        String more = causes.size() > MAX_NAMED ? "; and " + (causes.size() - MAX_NAMED) + " more" : "";
        String text = Printer.plain("the changes need --force ("
                + String.join("; ", causes.stream().limit(MAX_NAMED).toList()) + more + ")");
        if (dryRun) {
            admin.say("warning: " + text);
            return;
        }
        throw new CliException(text + ": correct the files, or if you intend that, add --force (nothing was changed)");
    }

    /** A node before format 6 does not report which consequences need force, so all of them are returned. */
    private static List<String> causesOfForce(Step step) {
        JsonNode all = step.preview().path("consequences");
        boolean areMarked = all.findValue("needsForce") != null;
        List<String> causes = new ArrayList<>();
        for (JsonNode each : all) {
            if (!areMarked || each.path("needsForce").asBoolean()) {
                causes.add(step.name() + ": " + each.path("what").asText());
            }
        }
        return causes;
    }

    private static void refuseSecrets(List<String> keys) {
        if (!keys.isEmpty()) {
            String more = keys.size() > MAX_NAMED ? " and " + (keys.size() - MAX_NAMED) + " more" : "";
            throw new CliException(
                    Printer.plain("--no-generated-secrets: the run would generate and print the secret of "
                            + String.join(", ", keys.stream().limit(MAX_NAMED).toList()) + more
                            + ": give each new API key a secretEnv or a secretFile (nothing was changed)"));
        }
    }

    /** A dry run fails too. */
    private void refuseHarms(SafeRun guard, List<Step> steps) {
        List<SafeRun.Harm> refused = guard.refused(steps);
        List<String> unused = guard.unusedAllowances(steps);
        unused.forEach(item -> admin.say("warning: --allow " + Printer.plain(item)
                + " matches nothing that --safe refuses: correct or remove it"));
        if (dryRun && !refused.isEmpty()) {
            steps.forEach(step -> print(step, AdminApi.JSON.missingNode()));
        }
        if (admin.printsJson() && !(refused.isEmpty() && unused.isEmpty())) {
            admin.printer().print(guard.verdict(steps));
        }
        if (!refused.isEmpty()) {
            throw SafeRun.refusal(refused);
        }
    }

    /** A dry run fails too, so that it can guard a review. */
    private void refuseDrops(List<Step> steps) {
        List<String> drops = new ArrayList<>();
        for (Step step : steps) {
            for (JsonNode each : step.preview().path("consequences")) {
                if (each.path("drops").asBoolean()) {
                    drops.add(
                            step.name() + ": " + Printer.plain(each.path("what").asText()));
                }
            }
        }
        if (drops.isEmpty()) {
            return;
        }
        if (dryRun) {
            steps.forEach(step -> print(step, AdminApi.JSON.missingNode()));
        } else {
            drops.forEach(each -> admin.say("! " + each));
        }
        String more = drops.size() == 1 ? "" : ", and " + (drops.size() - 1) + " more that are marked with !";
        throw new CliException("the changes drop messages (" + drops.get(0) + more
                + "): correct the files, or leave out --keep-messages (nothing was changed)");
    }

    private JsonNode send(Step step) {
        try {
            JsonNode answer = step.send().get();
            if (answer.path("status").asText().equals("pending")) {
                admin.say("the change of " + step.name() + " is stored, and not in effect yet");
            }
            if (answer.has("warning")) {
                admin.say("warning for " + step.name() + ": "
                        + Printer.plain(answer.path("warning").asText()));
            }
            // Only a request that the server checks again repeats the warnings of its dry run.
            warn(step, answer.has("warnings") ? answer : step.preview());
            return answer;
        } catch (CliException e) {
            throw new CliException(step.kind() + " " + step.name() + ": " + e.getMessage()
                    + " (the changes printed so far were made; apply again to continue)");
        }
    }

    private void warn(Step step, JsonNode answer) {
        answer.path("warnings")
                .forEach(each -> admin.say("warning for " + step.name() + ": " + Printer.plain(each.asText())));
    }

    /** At once: a secret is shown only now, and a later step may fail. */
    private void print(Step step, JsonNode answer) {
        ObjectNode line = AdminApi.JSON.createObjectNode().put(step.kind(), step.name());
        line.setAll(
                step.preview().<ObjectNode>deepCopy().retain("changes", "consequences", "inUse", "hints", "warnings"));
        if (dryRun) {
            warn(step, step.preview());
        }
        if (answer.at("/kept/kind").asText().equals("key")) {
            line.withArray("hints").add(UndeleteHints.ofPrunedKey(step.name(), answer.path("kept")));
        }
        ArrayNode keys = line.putArray("keys");
        for (JsonNode key : answer.has("signing") ? List.of(answer) : answer.path("keys")) {
            if (key.has("key")) {
                keys.add(key);
            }
        }
        for (String field : List.of("warning", "warnings", "consequences", "inUse")) {
            if (answer.has(field)) {
                line.set(field, answer.path(field));
            }
        }

        if (admin.printsJson()) {
            admin.printer().print(line);
        } else {
            printText(step, line);
        }
    }

    private void printText(Step step, JsonNode line) {
        for (JsonNode change : line.path("changes")) {
            String what = change.path("what").asText();
            switch (change.path("op").asText()) {
                case "create" ->
                    print(
                            '+',
                            step,
                            change.has("to") ? what + ": " + change.path("to").asText() : what);
                case "delete" -> print('-', step, what);
                default ->
                    print(
                            '~',
                            step,
                            what + ": " + change.path("from").asText() + " -> "
                                    + change.path("to").asText());
            }
        }
        SafeRun guard = SafeRun.of(safe, allowed);
        boolean deletes = line.at("/changes/0/op").asText().equals("delete");
        for (JsonNode each : line.path("consequences")) {
            boolean drops = each.path("drops").asBoolean();
            String wayBack = drops && each.has("wayBack")
                    ? "; to undo: " + each.path("wayBack").asText()
                    : "";
            if (drops || !deletes) {
                print(
                        drops ? '!' : ' ',
                        step,
                        each.path("what").asText() + wayBack + (drops ? guard.remark(each) : ""));
            }
        }
        line.path("inUse").forEach(each -> print('!', step, each.path("what").asText() + guard.remark(each)));
        line.path("hints").forEach(hint -> print(' ', step, hint.asText()));
        for (JsonNode key : line.path("keys")) {
            String id = key.has("signing")
                    ? ", access key id " + key.at("/signing/accessKeyId").asText()
                    : "";
            print(
                    ' ',
                    step,
                    "secret of key " + key.path("name").asText() + ": "
                            + key.path("key").asText() + id);
        }
    }

    private void print(char sign, Step step, String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(sign + " " + step.name() + ": " + Printer.plain(text));
        out.flush();
    }
}
