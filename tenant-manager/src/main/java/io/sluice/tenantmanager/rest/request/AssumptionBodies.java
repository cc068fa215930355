package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.NamePattern;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.rules.ExactDefinitions;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.service.inuse.Assumption;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the field {@code assume} from the body of a dry run. The field lists other changes that the dry run treats as
 * already made. {@code sluice apply} needs this to preview a series of requests, in which each one depends on earlier
 * ones that have not run.
 */
public final class AssumptionBodies {
    private static final String FIELD = "assume";

    private AssumptionBodies() {}

    /**
     * @param tenant null if it does not exist yet
     * @throws Declined if the field is invalid
     */
    public static Assumption read(Request request, ControlState state, @Nullable TenantRecord tenant) {
        JsonObject body = request.body().getJsonObject(FIELD);
        if (body != null && !request.dryRun()) {
            throw Declined.invalid(FIELD, "only a dry run can assume changes: add dryRun=true, or leave it out");
        } else if (body == null || tenant == null) {
            return Assumption.NONE;
        }
        RequestReader reader = new RequestReader(new KeyMaterial());
        JsonObject plan = body.getJsonObject("plan");
        JsonObject changes = body.getJsonObject("group");
        GroupRecord group = changes == null ? null : tenant.groups().get(changes.getString("name"));
        return new Assumption(
                plan == null ? null : LimitSettings.NONE.patched(reader.limits(plan, true)),
                changes == null || group == null
                        ? Map.of()
                        : Map.of(
                                group.name(),
                                new Assumption.InGroup(queues(reader, state, group, changes), routing(changes))),
                Objects.requireNonNullElseGet(body.getJsonArray("unshared"), JsonArray::new).stream()
                        .map(String::valueOf)
                        .collect(Collectors.toSet()));
    }

    private static Map<String, QueueOptions> queues(
            RequestReader reader, ControlState state, GroupRecord group, JsonObject changes) {
        Map<String, QueueOptions> options = new TreeMap<>();
        ControlCommand.GroupSpec declared = reader.group(
                group.name(), changes, FIELD + ".group.", state.cluster().version());
        try {
            for (ControlCommand.QueueSpec spec :
                    ExactDefinitions.complete(group, declared).queues()) {
                QueueRecord queue = group.queues().get(spec.name());
                if (queue != null) {
                    options.put(spec.name(), queue.options().with(spec.options()));
                }
            }
        } catch (IllegalArgumentException e) {
            throw Declined.invalid(FIELD + ".group.queues", String.valueOf(e.getMessage()));
        }
        return options;
    }

    private static List<RoutingChange> routing(JsonObject changes) {
        List<RoutingChange> all = new ArrayList<>();
        each(changes, "exchanges")
                .forEach(item -> all.add(new RoutingChange.DeclareExchange(RoutingBodies.exchange(item))));
        each(changes, "bindings").forEach(item -> all.add(new RoutingChange.Bind(RoutingBodies.binding(item))));
        each(changes, "deletedBindings")
                .forEach(item -> all.add(new RoutingChange.Unbind(RoutingBodies.binding(item))));
        each(changes, "policies").forEach(item -> all.add(new RoutingChange.PutPolicy(RoutingBodies.policy(item))));
        each(changes, "deletedPolicies")
                .forEach(item -> all.add(new RoutingChange.DeletePolicy(item.getString("name"))));
        int stateCount = 0;
        for (RoutingChange change : all) {
            String problem = change.problem();
            if (problem != null) {
                throw Declined.invalid(FIELD + ".group", problem);
            }
            stateCount += change instanceof RoutingChange.PutPolicy put
                    ? NamePattern.compile(put.policy().pattern()).stateCount()
                    : 0;
            if (stateCount > NamePattern.MAX_STATES) {
                throw Declined.invalid(
                        FIELD + ".group.policies",
                        "the patterns have more than " + NamePattern.MAX_STATES + " states: simplify them");
            }
        }
        return all;
    }

    private static Stream<JsonObject> each(JsonObject changes, String list) {
        return Objects.requireNonNullElseGet(changes.getJsonArray(list), JsonArray::new).stream()
                .map(JsonObject.class::cast);
    }
}
