package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.RetryOption;
import io.sluice.cli.definitions.DefinitionFiles.Document;
import io.sluice.cli.terminal.CliException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Works out the requests that make a cluster equal to its files. It sends only dry runs. */
final class ApplyPlanner {
    private final AdminApi api;
    private final DroppingRequests requests;
    private final UndeleteHints hints;
    private final boolean prune;
    private final boolean byKey;
    private final List<Step> steps = new ArrayList<>();
    private final Map<String, PlanChange> changedPlans = new TreeMap<>();

    /** The existing tenants whose plan, limits or limit rules change. */
    private final Set<String> withNewLimits = new HashSet<>();

    private final List<String> generatedSecrets = new ArrayList<>();
    private final ShareSteps shareSteps = new ShareSteps();

    /**
     * One request.
     *
     * @param kind {@code plan} or {@code tenant}
     * @param preview its changes and consequences, as a dry run answers them
     */
    record Step(String kind, String name, JsonNode preview, Supplier<JsonNode> send) {
        /** The whole tenant or group that it deletes, or null. */
        @Nullable
        String deletedWhole() {
            String what = preview.at("/changes/0/what").asText();
            if (!preview.at("/changes/0/op").asText().equals("delete") || !what.matches("(tenant|group) .*")) {
                return null;
            }
            return what.startsWith("group") ? what + " of tenant " + name : what;
        }
    }

    /** @param byKey whether a tenant's key sends the requests */
    ApplyPlanner(DroppingRequests requests, boolean prune, boolean byKey) {
        this.api = requests.api();
        this.requests = requests;
        this.hints = new UndeleteHints(api);
        this.prune = prune;
        this.byKey = byKey;
    }

    /** Call it once. @param confined whether tenants that no file declares stay */
    List<Step> plan(DefinitionFiles files, boolean confined) {
        Set<String> existing = new TreeSet<>(
                byKey
                        ? files.tenants.keySet()
                        : api.all("/v1/tenants", "tenants").findValuesAsText("tenant"));
        files.plans.values().forEach(plan -> at(plan, () -> putPlan(plan)));
        files.tenants.values().forEach(tenant -> at(tenant, () -> putTenant(tenant, existing.remove(tenant.name()))));
        files.schedules.forEach((name, declared) -> at(
                Objects.requireNonNull(files.tenants.get(name)), () -> steps.addAll(declared.plan(api, name, prune))));
        if (prune && !confined) {
            existing.forEach(this::deleteTenant);
        }
        steps.addAll(shareSteps.inOrder());
        List<Step> all = new ArrayList<>();
        changedPlans.values().forEach(plan -> plan.addSteps(withNewLimits, all, steps));
        all.addAll(steps);
        return all;
    }

    /** Returns the new API keys without a supplied secret, as TENANT/NAME. Call it after {@link #plan}. */
    List<String> generatedSecrets() {
        return generatedSecrets;
    }

    /** Returns the warnings that belong to no request. Call it after {@link #plan}. */
    List<String> warnings() {
        return shareSteps.warnings();
    }

    private static void at(Document document, Runnable check) {
        try {
            check.run();
        } catch (CliException e) {
            throw new CliException(document.place() + ": " + e.getMessage() + " (nothing was changed)");
        }
    }

    private void putPlan(Document plan) {
        PlanChange change = new PlanChange(requests, plan);
        if (change.changesAnything()) {
            changedPlans.put(plan.name(), change);
        }
    }

    private void putTenant(Document tenant, boolean exists) {
        String name = tenant.name();
        JsonNode before = exists ? TenantPartsPlanner.fetch(api, name) : AdminApi.JSON.missingNode();
        ObjectNode wanted = ClientQueueNames.resolve(tenant.body(), before);
        SharePlanner shares = new SharePlanner(requests, name, before, wanted, prune);
        wanted.remove(List.of(DeclaredShares.OFFERS, DeclaredShares.LINKS));
        int first = steps.size();
        if (!before.equals(wanted)) {
            putDefinition(tenant, before, shares.unshared());
            putParts(name, before, wanted);
        }
        shares.plan(steps.subList(first, steps.size()), shareSteps);
    }

    private void putParts(String name, JsonNode before, ObjectNode wanted) {
        generatedKeys(wanted.path("keys"), before).forEach(key -> generatedSecrets.add(name + "/" + key));
        if (byKey) {
            steps.addAll(OwnLimitRules.plan(requests, name, before, wanted, !steps.isEmpty()));
            // A key may repeat the protection, but not change it.
            boolean isProtected =
                    api.get(AdminApi.path("tenants", name)).path("protected").asBoolean();
            if (wanted.path("protected").equals(wanted.booleanNode(isProtected))) {
                wanted.remove("protected");
            }
        }
        TenantPartsPlanner parts = new TenantPartsPlanner(requests, name, before, byKey);
        List<Step> partSteps = parts.plan(wanted, prune);
        if (prune) {
            steps.addAll(new PrunePlanner(requests, name).plan(before, wanted, byKey, parts.prunedGroups()));
        }
        // Last, since a group that a placement moves cannot be deleted.
        steps.addAll(partSteps);
    }

    private void deleteTenant(String name) {
        if (TenantPartsPlanner.fetch(api, name).path("protected").asBoolean()) {
            throw new CliException("no file declares tenant " + name + ", which is protected from deletion: declare it,"
                    + " add --confine, or run `sluice tenant unprotect " + name + "` (nothing was changed)");
        }
        steps.add(requests.delete(name, "tenant " + name, AdminApi.path("tenants", name)));
    }

    private void putDefinition(Document tenant, JsonNode before, Set<String> unshared) {
        String name = tenant.name();
        ObjectNode body = definition(tenant, before);
        List<JsonNode> signingKeys = takeNewSigningKeys(body, before);
        boolean rulesWait = removeRulesOf(signingKeys, body);
        String path = AdminApi.path("tenants", name) + (byKey ? "/definition" : "?exact=true");
        String tried = requests.guarded(path, AdminApi.JSON.missingNode());
        JsonNode preview = preview(tried, requests.assumptions().withUnshared(body, unshared), before);
        noteLimits(name, preview);
        String guarded = requests.guarded(path, preview);
        if (!preview.path("changes").isEmpty()) {
            hints.addTo((ObjectNode) preview, name, !before.isMissingNode());
            String forced = with(guarded, "force=" + preview.path("needsForce").asBoolean());
            String json = body.toString();
            List<String> generated = generatedKeys(body.path("keys"), before);
            steps.add(new Step("tenant", name, preview, () -> send("PUT", forced, AdminApi.parse(json), generated)));
        }
        if (!signingKeys.isEmpty()) {
            ObjectNode unsigned = definition(tenant, before);
            takeNewSigningKeys(unsigned, before)
                    .forEach(key -> unsigned.withArray("keys").add(((ObjectNode) key).<ObjectNode>without("signing")));
            preview(tried, requests.assumptions().withUnshared(unsigned, unshared), before);
        }
        for (JsonNode key : signingKeys) {
            ObjectNode made = change("create", "signing key " + key.path("name").asText());
            if (!before.isMissingNode()) {
                hints.addTo(made, name, true);
            }
            String keys = AdminApi.path("tenants", name, "keys");
            steps.add(new Step(
                    "tenant", name, made, () -> send("POST", keys, key, generatedKeys(List.of(key), before))));
        }
        if (rulesWait) {
            ObjectNode whole = definition(tenant, before);
            steps.add(new Step(
                    "tenant", name, change("create", "limit rules of signing keys"), () -> api.put(guarded, whole)));
        }
    }

    /** Returns the sorted names of the declared API keys that are new, and have no supplied secret. */
    private static List<String> generatedKeys(Iterable<JsonNode> declared, JsonNode before) {
        Set<String> names = new TreeSet<>();
        for (JsonNode key : declared) {
            if (!key.hasNonNull("secret")) {
                names.add(key.path("name").asText());
            }
        }
        names.removeAll(byName(before.path("keys")).keySet());
        return List.copyOf(names);
    }

    /** A later run does not repeat a request that took effect, so only a rotation can then replace its secrets. */
    private JsonNode send(String method, String path, JsonNode body, List<String> generatedKeys) {
        if (generatedKeys.isEmpty()) {
            return method.equals("PUT") ? api.put(path, body) : api.post(path, body);
        }
        String remedy = "if the next run prints no secret for " + String.join(", ", generatedKeys)
                + ", get one with `sluice key rotate TENANT KEY --old-valid 0`";
        return api.generate(method, path, body, RetryOption.newToken(), remedy);
    }

    /** If only its plan changes a tenant's limits, the plan's dry run reports the harm. */
    private void noteLimits(String tenant, JsonNode preview) {
        if (preview.path("changes").findValuesAsText("what").stream()
                .anyMatch(what -> what.matches("plan|overRate|limit .*"))) {
            withNewLimits.add(tenant);
            return;
        }
        for (Iterator<JsonNode> all = preview.path("inUse").iterator(); all.hasNext(); ) {
            if (all.next().path("item").asText().startsWith("limit:")) {
                all.remove();
            }
        }
    }

    /** Returns a new body for the tenant's own request. */
    private ObjectNode definition(Document tenant, JsonNode before) {
        ObjectNode wanted = ClientQueueNames.resolve(tenant.body(), before);
        ObjectNode body = TenantPartsPlanner.without(wanted);
        for (int i = 0; i < wanted.path("groups").size(); i++) {
            JsonNode group = wanted.path("groups").path(i);
            if (GroupRouting.FIELDS.stream().anyMatch(group::has)) {
                PostponedQueues postponed =
                        PostponedQueues.of(before, group, known -> GroupRouting.fetch(api, tenant.name(), known));
                if (!postponed.names().isEmpty() && requests.assumptions().areSupported()) {
                    postponed.postponeIn(body.path("groups").path(i), postponed.names());
                }
            }
        }
        return byKey ? body.without(OwnLimitRules.FIELD) : body;
    }

    /** A plan that these files make or change is not in force yet, so its tenants are tried without its quotas. */
    private JsonNode preview(String path, ObjectNode body, JsonNode before) {
        String plan = body.path("plan").asText("standard");
        PlanChange changed = changedPlans.get(plan);
        if (changed == null) {
            return api.put(requests.judging(path), body);
        }
        ObjectNode preview = (ObjectNode) api.put(
                requests.judging(path),
                requests.assumptions().withPlan(body.deepCopy().put("plan", "unlimited"), changed.body()));
        JsonNode tried = preview.path("changes");
        ArrayNode changes = preview.putArray("changes");
        for (JsonNode change : tried) {
            if (!change.path("what").asText().equals("plan")) {
                changes.add(change);
            }
        }
        String former = before.path("plan").asText("standard");
        if (!former.equals(plan)) {
            changes.addObject()
                    .put("op", "update")
                    .put("what", "plan")
                    .put("from", former)
                    .put("to", plan);
        }
        return preview;
    }

    /** They need a request each, after their tenant exists. */
    private static List<JsonNode> takeNewSigningKeys(ObjectNode body, JsonNode before) {
        Set<String> known = byName(before.path("keys")).keySet();
        List<JsonNode> taken = new ArrayList<>();
        for (Iterator<JsonNode> keys = body.path("keys").iterator(); keys.hasNext(); ) {
            JsonNode key = keys.next();
            if (key.has("signing") && !known.contains(key.path("name").asText())) {
                if (key.path("signing").size() != 1
                        || !byName(body.path("groups"))
                                .containsKey(key.at("/signing/group").asText())) {
                    throw new CliException(
                            "signing of key " + key.path("name") + " must have only `group`, and name a declared one");
                }
                taken.add(key);
                keys.remove();
            }
        }
        return taken;
    }

    /** A rule needs its key to exist. Returns whether the body had one. */
    private static boolean removeRulesOf(List<JsonNode> keys, ObjectNode body) {
        List<String> scopes =
                keys.stream().map(key -> "key:" + key.path("name").asText()).toList();
        boolean found = false;
        for (Iterator<JsonNode> rules = body.path("limitRules").iterator(); rules.hasNext(); ) {
            if (scopes.contains(rules.next().path("scope").asText())) {
                rules.remove();
                found = true;
            }
        }
        return found;
    }

    static String with(String path, String parameter) {
        return path + (path.contains("?") ? "&" : "?") + parameter;
    }

    static ObjectNode change(String op, String what) {
        ObjectNode preview = AdminApi.JSON.createObjectNode();
        preview.putArray("changes").addObject().put("op", op).put("what", what);
        return preview;
    }

    static Map<String, JsonNode> byName(JsonNode list) {
        Map<String, JsonNode> items = new TreeMap<>();
        list.forEach(item -> items.put(item.path("name").asText(), item));
        return items;
    }
}
