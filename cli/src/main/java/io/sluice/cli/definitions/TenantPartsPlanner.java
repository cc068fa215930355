package io.sluice.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.terminal.CliException;
import io.sluice.protocol.RabbitArguments;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plans the parts of a tenant's document that have routes of their own. A part that a file leaves out stays. */
final class TenantPartsPlanner {
    private final AdminApi api;
    private final DroppingRequests requests;
    private final String tenant;
    private final JsonNode before;
    private final boolean byKey;
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> prunedGroups = new HashSet<>();

    /** @param before its full definition; missing if it is new */
    TenantPartsPlanner(DroppingRequests requests, String tenant, JsonNode before, boolean byKey) {
        this.byKey = byKey;
        this.api = requests.api();
        this.requests = requests;
        this.tenant = tenant;
        this.before = before;
    }

    static JsonNode fetch(AdminApi api, String tenant) {
        return api.get(AdminApi.path("tenants", tenant, "definition") + "?full=true");
    }

    /** A copy with only what {@code PUT /v1/tenants/NAME} takes. */
    static ObjectNode without(ObjectNode document) {
        ObjectNode rest = document.deepCopy()
                .remove(List.of("protected", "logins", "placement", DeclaredShares.OFFERS, DeclaredShares.LINKS));
        for (JsonNode group : rest.path("groups")) {
            if (group instanceof ObjectNode object) {
                object.remove(GroupRouting.FIELDS);
            }
        }
        return rest;
    }

    /** Call it once. */
    List<Step> plan(JsonNode wanted, boolean prune) {
        if (differs(wanted, "protected")) {
            put("protection", AdminApi.JSON.createObjectNode().set("protected", wanted.get("protected")));
        }
        if (differs(wanted, "logins")) {
            put("logins", withRevocations(wanted.get("logins")));
        }
        Map<String, JsonNode> groups = ApplyPlanner.byName(before.path("groups"));
        for (JsonNode group : wanted.path("groups")) {
            if (GroupRouting.FIELDS.stream().anyMatch(group::has)) {
                JsonNode known = groups.get(group.path("name").asText());
                route(group, known == null ? GroupRouting.NONE : GroupRouting.fetch(api, tenant, known), prune);
            }
        }
        // Without a dedicated shard, the request for `general` would undo the operator's moves of single groups.
        JsonNode general = AdminApi.JSON.createObjectNode().put("role", "general");
        if (differs(wanted, "placement") && (before.has("placement") || !general.equals(wanted.get("placement")))) {
            put("placement", wanted.get("placement"));
        }
        return steps;
    }

    /** Returns the groups whose undeclared queues {@link #plan} has pruned, since they have postponed queues. */
    Set<String> prunedGroups() {
        return prunedGroups;
    }

    private boolean differs(JsonNode wanted, String field) {
        return wanted.has(field) && !wanted.get(field).equals(before.get(field));
    }

    /** An older file must not let a revoked client in again. */
    private JsonNode withRevocations(JsonNode logins) {
        JsonNode merged = logins.deepCopy();
        if (!before.isMissingNode() && merged.path("revoked") instanceof ArrayNode revoked) {
            Set<JsonNode> claims = new LinkedHashSet<>();
            revoked.forEach(claims::add);
            api.get(AdminApi.path("tenants", tenant, "logins")).path("revoked").forEach(claims::add);
            revoked.removeAll().addAll(claims);
        }
        return merged;
    }

    private void put(String part, JsonNode body) {
        String path = AdminApi.path("tenants", tenant, part);
        JsonNode preview;
        try {
            preview = api.put(path + "?dryRun=true", body);
        } catch (CliException e) {
            // The server checks the body before it looks for the tenant.
            if (!before.isMissingNode() || !e.isNotFound()) {
                throw new CliException(part + ": " + e.getMessage());
            }
            preview = ApplyPlanner.change("create", part.equals("logins") ? part : part + " " + body);
        }
        if (!preview.path("changes").isEmpty()) {
            String guarded = part.equals("logins") ? requests.safe().guarded(path, preview) : path;
            steps.add(new Step("tenant", tenant, preview, () -> api.put(guarded, body)));
        }
    }

    private void route(JsonNode document, GroupRouting now, boolean prune) {
        String group = document.path("name").asText();
        GroupRouting wanted = GroupRouting.declared(document);
        PostponedQueues postponed = PostponedQueues.of(before, document, known -> now);
        ObjectNode earlier = AdminApi.JSON.createObjectNode().put("name", group);
        if (document.has("form")) {
            earlier.set("form", document.get("form"));
        }
        earlier.set("queues", postponed.changedExcept(postponed.names()));
        wanted.exchanges().forEach((name, exchange) -> {
            String what = "exchange " + group + "/" + name;
            GroupRouting.Exchange known = now.exchanges().get(name);
            if (known == null) {
                create(group, "exchanges", what, GroupRouting.withoutDefaults(exchange));
                earlier.withArray("exchanges").add(GroupRouting.withoutDefaults(exchange));
            } else if (!known.equals(exchange)) {
                throw new CliException(what + " exists as " + GroupRouting.withoutDefaults(known)
                        + " and cannot change: delete it first, or choose another name");
            }
        });
        List<GroupRouting.Binding> added = wanted.bindings().stream()
                .filter(each -> !now.bindings().contains(each))
                .toList();
        added.forEach(each -> create(group, "bindings", each.describe(group), each));
        Assumptions.routesOf(added)
                .forEach(each -> earlier.withArray("bindings").add(AdminApi.JSON.<JsonNode>valueToTree(each)));
        Runnable policies =
                () -> policies(earlier, wanted.policies(), now.policies(), prune && document.has("policies"));
        if (!postponed.names().isEmpty() && requests.assumptions().areSupported()) {
            releaseAround(policies, postponed, earlier, prune);
        } else {
            policies.run();
        }
        if (prune) {
            pruneRouting(document, wanted, now);
        }
    }

    /**
     * Plans the changes of the postponed queues. A queue that awaits only its route changes before the policies,
     * because it may take an option over from a policy. Queues are pruned last, because they may get the dead letters
     * of a postponed queue.
     */
    private void releaseAround(Runnable policies, PostponedQueues postponed, ObjectNode earlier, boolean prune) {
        Set<String> late = postponed.awaitingPolicies();
        Set<String> early = new HashSet<>(postponed.names());
        early.removeAll(late);
        release(postponed, early, late, earlier);
        earlier.set("queues", postponed.changedExcept(late));
        policies.run();
        release(postponed, late, Set.of(), earlier);
        if (prune) {
            steps.addAll(new PrunePlanner(requests, tenant).planQueues(postponed.known(), postponed.wanted()));
            prunedGroups.add(postponed.wanted().path("name").asText());
        }
    }

    /** Gives the named queues their new definitions. The dry run leaves out the changes of earlier requests. */
    private void release(PostponedQueues postponed, Set<String> names, Set<String> stillPostponed, ObjectNode earlier) {
        if (names.isEmpty()) {
            return;
        }
        String path = AdminApi.path("tenants", tenant, "definition");
        JsonNode preview = api.put(
                requests.judging(path), requests.assumptions().withGroup(withOnly(postponed.released(names)), earlier));
        if (!preview.path("changes").isEmpty()) {
            String guarded = ApplyPlanner.with(
                    requests.guarded(path, preview),
                    "force=" + preview.path("needsForce").asBoolean());
            ObjectNode body = withOnly(postponed.wanted());
            postponed.postponeIn(body.path("groups").path(0), stillPostponed);
            steps.add(new Step("tenant", tenant, preview, () -> api.put(guarded, body)));
        }
    }

    private static ObjectNode withOnly(JsonNode group) {
        ObjectNode document = AdminApi.JSON.createObjectNode();
        document.putArray("groups").add(group);
        return without(document);
    }

    /** A client binds its queue only as it starts, so later messages would be dropped as unrouted. */
    private void pruneRouting(JsonNode document, GroupRouting wanted, GroupRouting now) {
        String group = document.path("name").asText();
        Set<String> ofClients = queuesOfClients(document);
        Set<GroupRouting.Binding> spared = now.bindings().stream()
                .filter(each -> !each.toExchange() && ofClients.contains(each.destination()))
                .collect(Collectors.toSet());
        Set<String> sources = spared.stream().map(GroupRouting.Binding::source).collect(Collectors.toSet());
        if (document.has("bindings")) {
            // The bindings of a pruned queue end with it, so its allowance is enough.
            Set<String> queues = ApplyPlanner.byName(document.path("queues")).keySet();
            List<GroupRouting.Binding> added = wanted.bindings().stream()
                    .filter(each -> !now.bindings().contains(each))
                    .toList();
            List<GroupRouting.Binding> deleted = new ArrayList<>();
            now.bindings().stream()
                    .filter(each -> !wanted.bindings().contains(each) && !spared.contains(each))
                    .filter(each -> !requests.safe().on() || each.toExchange() || queues.contains(each.destination()))
                    .forEach(each -> {
                        ObjectNode earlier = AdminApi.JSON.createObjectNode().put("name", group);
                        addRoutes(earlier.putArray("bindings"), added, each);
                        addRoutes(earlier.putArray("deletedBindings"), deleted, each);
                        added.stream()
                                .filter(GroupRouting.Binding::toExchange)
                                .map(GroupRouting.Binding::destination)
                                .distinct()
                                .filter(wanted.exchanges()::containsKey)
                                .forEach(name -> earlier.withArray("exchanges")
                                        .add(GroupRouting.withoutDefaults(Objects.requireNonNull(
                                                wanted.exchanges().get(name)))));
                        delete(earlier, "bindings", each.describe(group), each);
                        deleted.add(each);
                    });
        }
        if (document.has("exchanges")) {
            now.exchanges().keySet().stream()
                    .filter(name -> !wanted.exchanges().containsKey(name) && !sources.contains(name))
                    .forEach(name -> deleteNamed(
                            AdminApi.JSON.createObjectNode().put("name", group), "exchanges", "exchange", name));
        }
    }

    /** Adds the bindings that can be part of another route to the destination of a removed binding. */
    private static void addRoutes(ArrayNode list, List<GroupRouting.Binding> bindings, GroupRouting.Binding removed) {
        bindings.stream()
                .filter(each -> each.toExchange() || each.destination().equals(removed.destination()))
                .forEach(each -> list.add(AdminApi.JSON.<JsonNode>valueToTree(each)));
    }

    /** Those that clients of AMQP 0-9-1 have declared, and that the file names without taking them over. */
    private Set<String> queuesOfClients(JsonNode document) {
        String group = document.path("name").asText();
        Map<String, JsonNode> known = ApplyPlanner.byName(ApplyPlanner.byName(before.path("groups"))
                .getOrDefault(group, AdminApi.JSON.missingNode())
                .path("queues"));
        Set<String> names = new HashSet<>();
        ApplyPlanner.byName(document.path("queues")).forEach((name, wanted) -> {
            JsonNode queue = known.get(name);
            if (queue != null
                    && PrunePlanner.declaration(group + "/" + name, queue, wanted)
                            .labels()
                            .contains(RabbitArguments.LABEL)) {
                names.add(name);
            }
        });
        return names;
    }

    /** @param earlier the planned changes of the group, to which it adds its own */
    private void policies(
            ObjectNode earlier, Map<String, DeclaredPolicy> wanted, Map<String, DeclaredPolicy> now, boolean prune) {
        String group = earlier.path("name").asText();
        String path = AdminApi.groupPath(tenant, group, "policies");
        boolean exists = exists(group);
        DeclaredPolicy.changesInOrder(wanted.values(), now).forEach(each -> {
            ObjectNode change = preview("policy " + group + "/" + each.name(), now.get(each.name()), each);
            steps.add(requests.post(tenant, change, path, each.toJson(), exists ? earlier : null));
            earlier.withArray("policies").add(each.toJson());
        });
        now.values().stream()
                .filter(each -> prune && !wanted.containsKey(each.name()))
                .sorted(DeclaredPolicy.STRONGEST_FIRST.reversed())
                .forEachOrdered(each -> {
                    deleteNamed(earlier, "policies", "policy", each.name());
                    earlier.withArray("deletedPolicies").addObject().put("name", each.name());
                });
    }

    private static ObjectNode preview(String what, @Nullable DeclaredPolicy known, DeclaredPolicy wanted) {
        ObjectNode preview = ApplyPlanner.change(known == null ? "create" : "update", what);
        if (known != null) {
            ((ObjectNode) preview.path("changes").get(0))
                    .put("from", known.toJson().without("name").toString())
                    .put("to", wanted.toJson().without("name").toString());
        }
        return preview;
    }

    private boolean exists(String group) {
        return ApplyPlanner.byName(before.path("groups")).containsKey(group);
    }

    private void deleteNamed(ObjectNode earlier, String list, String kind, String name) {
        delete(earlier, list, kind + " " + earlier.path("name").asText() + "/" + name, Map.of("name", name));
    }

    private void delete(ObjectNode earlier, String list, String what, Object item) {
        String path = AdminApi.groupPath(tenant, earlier.path("name").asText(), list, "delete");
        steps.add(requests.post(
                tenant, ApplyPlanner.change("delete", what), path, AdminApi.JSON.valueToTree(item), earlier));
    }

    private void create(String group, String list, String what, Object item) {
        String path = AdminApi.groupPath(tenant, group, list);
        JsonNode body = AdminApi.JSON.valueToTree(item);
        if (byKey && exists(group)) {
            checkPermission(what, path, body);
        }
        steps.add(new Step("tenant", tenant, ApplyPlanner.change("create", what), () -> api.post(path, body)));
    }

    private void checkPermission(String what, String path, JsonNode body) {
        try {
            api.post(path + "?dryRun=true", body);
        } catch (CliException e) {
            // A node of an earlier release has no dry run here.
            if (!e.isInvalid()) {
                throw new CliException(what + ": " + e.getMessage());
            }
        }
    }
}
