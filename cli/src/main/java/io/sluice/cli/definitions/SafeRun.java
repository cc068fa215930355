package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * What {@code apply --safe} refuses, and the exceptions that {@code --allow} makes. The server names the items.
 *
 * @param on false without {@code --safe}
 */
record SafeRun(boolean on, Set<String> allowed) {
    /** A node reads a request line of 4,096 bytes at most. */
    private static final int MOST_ALLOW_CHARS = 3_500;

    private static final int MOST_NAMED = 5;

    /** A loss of messages, or of something in use. */
    record Harm(String tenant, String item, String what) {}

    static SafeRun of(boolean on, List<String> allowed) {
        if (!on && !allowed.isEmpty()) {
            throw CliException.usage("--allow makes an exception to --safe: add --safe, or leave it out");
        }
        for (String item : allowed) {
            if (!item.matches("[a-z]+:[^\\s,]+")) {
                throw CliException.usage("--allow '" + Printer.plain(item) + "' names no item: give one such as"
                        + " queue:acme/orders/created, as `--safe --dry-run` prints it, and repeat --allow for more");
            }
        }
        return new SafeRun(on, new TreeSet<>(allowed));
    }

    /** An earlier release does not say what is in use, so its dry runs would look harmless. */
    void requireSupport(AdminApi api) {
        try {
            if (!on || api.get("/v1/session").path("safeChanges").asBoolean()) {
                return;
            }
        } catch (CliException e) {
            if (!e.isNotFound()) {
                throw e;
            }
        }
        throw new CliException("--safe needs a node of format 5 or later, and this one cannot tell what is in use:"
                + " upgrade it, or use --keep-messages without --prune (nothing was changed)");
    }

    /** Has the server check the request again. It gets the allowances for the items that its dry run has named. */
    String guarded(String path, JsonNode preview) {
        if (!on) {
            return path;
        }
        String items = preview.findValuesAsText("item").stream()
                .filter(allowed::contains)
                .distinct()
                .collect(Collectors.joining(","));
        String allow = URLEncoder.encode(items, StandardCharsets.UTF_8);
        if (allow.length() > MOST_ALLOW_CHARS) {
            throw new CliException("one request would need more than " + MOST_ALLOW_CHARS
                    + " characters of --allow: make these changes in several runs");
        }
        return ApplyPlanner.with(path, items.isEmpty() ? "safe=true" : "safe=true&allow=" + allow);
    }

    private static Stream<Harm> harms(List<Step> steps) {
        return steps.stream()
                .flatMap(step -> Stream.concat(
                                each(step.preview().path("inUse")),
                                each(step.preview().path("consequences"))
                                        .filter(each -> each.path("drops").asBoolean()))
                        .map(each -> new Harm(
                                step.name(),
                                each.path("item").asText(),
                                each.path("what").asText())));
    }

    private static Stream<JsonNode> each(JsonNode list) {
        return StreamSupport.stream(list.spliterator(), false);
    }

    List<Harm> refused(List<Step> steps) {
        return harms(steps).filter(harm -> on && !allowed.contains(harm.item)).toList();
    }

    /** Each is misspelt, or left over from an earlier run. */
    List<String> unusedAllowances(List<Step> steps) {
        Set<String> items = harms(steps).map(Harm::item).collect(Collectors.toSet());
        return allowed.stream().filter(item -> !items.contains(item)).toList();
    }

    /** For scripts. */
    ObjectNode verdict(List<Step> steps) {
        ObjectNode verdict = AdminApi.JSON.createObjectNode();
        verdict.set("refused", AdminApi.JSON.valueToTree(refused(steps)));
        return verdict.set("unusedAllowances", AdminApi.JSON.valueToTree(unusedAllowances(steps)));
    }

    /** Ends the line of a harm. */
    String remark(JsonNode harm) {
        String item = harm.path("item").asText();
        return !on ? "" : allowed.contains(item) ? " (allowed)" : " (needs " + flag(item) + ")";
    }

    private static String flag(String item) {
        return "--allow " + (item.matches("[\\w:/.@%+=-]+") ? item : "'" + item + "'");
    }

    static CliException refusal(List<Harm> harms) {
        List<Harm> named = harms.stream().limit(MOST_NAMED).toList();
        String causes =
                named.stream().map(harm -> harm.tenant + ": " + harm.what).collect(Collectors.joining("; "));
        String more =
                harms.size() > MOST_NAMED ? "; and " + (harms.size() - MOST_NAMED) + " more that --dry-run lists" : "";
        String flags = named.stream().map(harm -> flag(harm.item)).distinct().collect(Collectors.joining(" "));
        return new CliException(Printer.plain("the changes are not safe (" + causes + more
                + "): correct the files, or if you intend that, add " + flags + " (nothing was changed)"));
    }
}
