package io.sluice.tenantmanager.rest.tenants;

import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Times;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.rules.ExactDefinitions;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.LimitRuleBodies;
import io.sluice.tenantmanager.rest.request.Views;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts a tenant's settings, groups, queues and API keys to one JSON document without secrets and default values,
 * for configuration as code. {@code PUT ?exact=true} accepts that document, and resets the settings and options that it
 * omits. For that, {@link TenantHandlers} calls the {@code complete} methods, which fill in the defaults.
 */
final class TenantDeclarations {
    private TenantDeclarations() {}

    /**
     * Returns the tenant's document. It omits device keys, and API keys that expire, since applying the document would
     * recreate those each time.
     */
    static JsonObject of(TenantRecord tenant) {
        JsonObject json = new JsonObject().put("plan", tenant.plan());
        if (!tenant.displayName().isEmpty()) {
            json.put("displayName", tenant.displayName());
        }
        Views.withOwnership(json, tenant);
        Views.withCompression(json, tenant.limits());
        if (tenant.weight() != 1) {
            json.put("weight", tenant.weight());
        }
        JsonObject limits = Views.limits(tenant.limits());
        if (!limits.isEmpty()) {
            json.put("limits", limits);
        }
        LimitRuleBodies.addTo(json, tenant);
        List<Key> keys = tenant.keyTable().withoutDevices().stream()
                .filter(key -> key.expiry() == null)
                .toList();
        return json.put("groups", Views.array(tenant.homeGroups().values(), TenantDeclarations::group))
                .put("keys", Views.array(keys, TenantDeclarations::key));
    }

    private static JsonObject group(GroupRecord group) {
        JsonObject json = new JsonObject().put("name", group.name());
        if (group.form() != GroupForm.WORK) {
            json.put("form", group.form().label());
        }
        if (GroupStorage.of(group.shard()) == GroupStorage.MEMORY) {
            json.put("storage", GroupStorage.MEMORY.label());
        }
        return json.put("queues", Views.array(group.queues().values(), queue -> queue(group, queue)));
    }

    private static JsonObject queue(GroupRecord group, QueueRecord queue) {
        JsonObject json = new JsonObject().put("name", queue.name());
        ExactDefinitions.options(group, queue).forEach(json::put);
        JsonObject labels = new JsonObject(new LinkedHashMap<>(queue.labels()));
        labels.remove(ClientDeclaration.PULSAR_SCHEMAS);
        return labels.isEmpty() ? json : json.put("labels", labels);
    }

    private static JsonObject key(Key key) {
        JsonObject json = JsonObject.of("name", key.name(), "permissions", new JsonArray(key.permissions()));
        Key.Signing signing = key.signing();
        return signing == null ? json : json.put("signing", JsonObject.of("group", signing.group()));
    }

    /**
     * Returns the body with defaults for the tenant's missing settings. Owner, contact and compression get no default,
     * so they stay unchanged.
     */
    static JsonObject complete(JsonObject body) {
        return JsonObject.of("displayName", "", "plan", Plan.DEFAULT, "weight", 1, "limits", new JsonObject())
                .mergeIn(body);
    }

    static List<ControlCommand.GroupSpec> complete(
            @Nullable TenantRecord before, List<ControlCommand.GroupSpec> groups) {
        return before == null
                ? groups
                : groups.stream()
                        .map(group -> ExactDefinitions.complete(before.groups().get(group.name()), group))
                        .toList();
    }

    /** Returns whether the entry describes an API key that expires, as a GET returns it. */
    static boolean isExpiring(JsonObject key) {
        return key.getValue("expires") != null;
    }

    /** Returns whether the entry names the instant at which the API key expires, in any time zone. */
    static boolean repeatsExpiry(JsonObject entry, Key key) {
        try {
            return Times.parseMs(String.valueOf(entry.getValue("expires"))) == key.expiresMs();
        } catch (DateTimeException noTime) {
            return false;
        }
    }

    /**
     * Refuses a body that creates a signing key (an API key that verifies signed requests), or changes a key's signing.
     * Such a key's secret is encrypted under the tenant's id, which a request that may create the tenant does not have
     * yet. So the body can only repeat an existing signing key.
     */
    static void checkSigning(@Nullable TenantRecord before, JsonObject body) {
        JsonArray keys = body.getJsonArray("keys", new JsonArray());
        for (int i = 0; i < keys.size(); i++) {
            JsonObject wanted = keys.getJsonObject(i);
            Key known = before == null ? null : before.keys().get(wanted.getString("name"));
            JsonObject signing = wanted.getJsonObject("signing");
            Key.Signing present = known == null ? null : known.signing();
            boolean same = signing == null || present != null && present.group().equals(signing.getString("group"));
            if (!same && (known != null || !isExpiring(wanted))) {
                throw Declined.invalid(
                        "keys[" + i + "].signing",
                        known == null
                                ? "create a new signing key with POST …/keys, or with `sluice apply`"
                                : "cannot change: revoke the API key, or choose another name");
            }
        }
    }
}
