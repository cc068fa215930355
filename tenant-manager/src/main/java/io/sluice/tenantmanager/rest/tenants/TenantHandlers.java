package io.sluice.tenantmanager.rest.tenants;

import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.admission.Usage;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.placement.ShardRole;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.lists.HeapList;
import io.sluice.tenantmanager.rest.identity.IdentityBodies;
import io.sluice.tenantmanager.rest.request.AssumptionBodies;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.GeneratedSecrets;
import io.sluice.tenantmanager.rest.request.LimitRuleBodies;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.RequestReader;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.spi.ClusterView;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Handles the requests that read, create, change, suspend and resume a tenant, and that show its use of its limits. */
public final class TenantHandlers {
    private static final List<String> OWN_ROUTES = List.of("suspended", "protected", "logins", "placement");

    private static final SettingScope FIELDS = SettingTable.ADMIN_API.scope("field");
    private static final String KEY_EXPIRY = "expires of an API key";

    private final ControlState state;
    private final ChangeResponder changes;
    private final ExpiryHandlers expiry;
    private final AdmissionControl admission;
    private final HeapList heap;
    private final DataShards shards;
    private final ClusterView cluster;
    private final ClusterKeys clusterKeys;
    private final KeyMaterial material = new KeyMaterial();
    private final IdentityBodies identityBodies = new IdentityBodies();

    public TenantHandlers(
            ControlService control,
            ChangeResponder changes,
            AdmissionControl admission,
            HeapList heap,
            DataShards shards,
            ClusterView cluster) {
        this.state = control.state();
        this.clusterKeys = control.secrets().keys();
        this.changes = changes;
        this.expiry = new ExpiryHandlers(state, changes, shards);
        this.admission = admission;
        this.heap = heap;
        this.shards = shards;
        this.cluster = cluster;
    }

    public void get(Request request) {
        TenantRecord tenant = request.tenant(state);
        request.answer(200, withEndpoints(Views.tenant(state, tenant)));
    }

    public void definition(Request request) {
        TenantRecord tenant = request.tenant(state);
        JsonObject definition = TenantDeclarations.of(tenant);
        boolean full = request.isTrue("full") && request.caller().isOperator();
        request.answer(200, full ? definition.mergeIn(parts(tenant)) : definition);
    }

    /** Returns the tenant's protection, logins and placement, in the format that their own routes accept. */
    private JsonObject parts(TenantRecord tenant) {
        JsonObject parts = new JsonObject();
        if (state.offboarding().isProtected(tenant)) {
            parts.put("protected", true);
        }
        ClientTrust trust = state.identities().trustOf(tenant.name());
        if (trust.jwt() != null || trust.ca() != null) {
            parts.put("logins", identityBodies.view(trust));
        }
        int shard = state.placements().dedicatedTo(tenant.name());
        if (shard >= 0) {
            JsonObject placement = JsonObject.of("role", ShardRole.DEDICATED.label());
            if (state.placements().of(shard).pinned()) {
                placement.put("nodes", new JsonArray(state.cluster().replicas().get(shard)));
            }
            parts.put("placement", placement);
        }
        return parts;
    }

    public void put(Request request) {
        RequestReader reader = new RequestReader(material, new GeneratedSecrets(request, clusterKeys, material));
        boolean exact = request.isTrue("exact");
        JsonObject body = exact ? TenantDeclarations.complete(request.body()) : request.body();
        TenantRecord before = state.tenant(request.path("tenant"));
        TenantDeclarations.checkSigning(before, body);
        warnOfIgnoredEdits(request, before);
        List<ControlCommand.GroupSpec> groups =
                reader.groups(body, state.cluster().version());
        ControlCommand command = new ControlCommand.PutTenant(
                request.path("tenant"),
                body.getString("displayName"),
                body.getString("plan"),
                reader.limits(body, exact || request.isTrue("replace"))
                        .withRules(LimitRuleBodies.declared(body, before, exact)),
                body.getInteger("weight"),
                exact ? TenantDeclarations.complete(before, groups) : groups,
                keys(request, reader, before),
                /* mustExist= */ false,
                shards.count(),
                material.account(),
                ownership(body, "owner"),
                ownership(body, "contact"));
        changes.assuming(AssumptionBodies.read(request, state, before))
                .run(request, command, done -> onboarded(done, reader.keys()));
    }

    /**
     * Applies the document with which a tenant declares its own groups, queues and API keys. The command leaves out the
     * plan, the limits and unchanged API keys, so it cannot undo an operator's concurrent change of them.
     */
    public void putDefinition(Request request) {
        TenantRecord tenant = request.tenant(state);
        RequestReader reader = new RequestReader(material, new GeneratedSecrets(request, clusterKeys, material));
        JsonObject body = request.body();
        TenantDeclarations.checkSigning(tenant, body);
        warnOfIgnoredEdits(request, tenant);

        List<ControlCommand.GroupSpec> groups =
                reader.groups(body, state.cluster().version());
        List<ControlCommand.KeySpec> keys = keys(request, reader, tenant).stream()
                .filter(spec -> changes(tenant, spec))
                .toList();
        Problem problem = DefinitionSettings.check(tenant, body, reader.limits(body, false), state.timeMs());
        if (problem != null) {
            request.refuse(problem);
            return;
        }
        ControlCommand command = new ControlCommand.PutTenant(
                tenant.name(),
                null,
                null,
                LimitPatch.NOTHING,
                null,
                TenantDeclarations.complete(tenant, groups),
                keys,
                /* mustExist= */ true,
                shards.count(),
                material.account(),
                ifChanged(body, "owner", tenant.owner()),
                ifChanged(body, "contact", tenant.contact()));
        changes.assuming(AssumptionBodies.read(request, state, tenant))
                .run(request, command, done -> onboarded(done, reader.keys()));
    }

    /**
     * Returns the API keys that the body defines. An entry with {@code expires} never creates a key: if that key has
     * expired since the document was read, it must not return as a permanent one.
     */
    private static List<ControlCommand.KeySpec> keys(
            Request request, RequestReader reader, @Nullable TenantRecord tenant) {
        List<ControlCommand.KeySpec> specs = reader.keys(request.body());
        List<ControlCommand.KeySpec> wanted = new ArrayList<>();
        for (int i = 0; i < specs.size(); i++) {
            ControlCommand.KeySpec spec = specs.get(i);
            JsonObject entry = request.body().getJsonArray("keys").getJsonObject(i);
            Key known = tenant == null ? null : tenant.keys().get(spec.name());
            if (!TenantDeclarations.isExpiring(entry)) {
                wanted.add(spec);
            } else if (tenant == null || known == null) {
                request.warn(
                        "API key " + spec.name() + " is not created, since it has 'expires': use POST …/keys",
                        FIELDS.ignored(KEY_EXPIRY));
            } else {
                if (!TenantDeclarations.repeatsExpiry(entry, known)) {
                    request.warn(
                            "'expires' of API key " + spec.name()
                                    + " is read-only, and was ignored: create another API key with POST …/keys",
                            FIELDS.ignored(KEY_EXPIRY));
                }
                if (changes(tenant, spec)) {
                    wanted.add(spec);
                }
            }
        }
        return wanted;
    }

    /** Warns if the body edits a read-only field. These fields look like settings, so the caller expects an effect. */
    private void warnOfIgnoredEdits(Request request, @Nullable TenantRecord tenant) {
        JsonObject now = JsonObject.of("suspended", tenant != null && tenant.suspended(), "protected", false);
        if (tenant != null) {
            // A tenant must not be able to find out its placement from these warnings.
            boolean full = request.caller().isOperator();
            now.mergeIn(
                    full
                            ? parts(tenant)
                            : JsonObject.of("protected", state.offboarding().isProtected(tenant)));
        }
        for (String field : OWN_ROUTES) {
            Object sent = request.body().getValue(field);
            if (sent != null && !sent.equals(now.getValue(field))) {
                request.reportIgnored(FIELDS.ignored(field), "");
            }
        }
    }

    /**
     * Returns the owner or the contact from the body. Until the cluster enables {@code TENANT_OWNERS}, an empty text
     * becomes null: it would change nothing, and so need not be refused.
     */
    private @Nullable String ownership(JsonObject body, String field) {
        return FormatFeature.TENANT_OWNERS.isIn(state.cluster().version())
                ? body.getString(field)
                : ifChanged(body, field, "");
    }

    private static @Nullable String ifChanged(JsonObject body, String field, String present) {
        return present.equals(body.getString(field)) ? null : body.getString(field);
    }

    /** Returns whether the API key is new, gets other permissions, or does not have the supplied secret. */
    private static boolean changes(TenantRecord tenant, ControlCommand.KeySpec spec) {
        Key known = tenant.keys().get(spec.name());
        return known == null
                || !known.permissions().equals(spec.permissions())
                || spec.isSupplied() && !known.hasSecret(spec.hash());
    }

    public void patch(Request request) {
        RequestReader reader = new RequestReader(material);
        JsonObject body = request.body();
        ControlCommand command = new ControlCommand.PutTenant(
                request.path("tenant"),
                body.getString("displayName"),
                body.getString("plan"),
                reader.limits(body, false),
                body.getInteger("weight"),
                List.of(),
                reader.keys(new JsonObject()),
                /* mustExist= */ true,
                shards.count(),
                material.account(),
                ownership(body, "owner"),
                ownership(body, "contact"));
        changes.run(request, command, this::now);
    }

    public void patchLimitRules(Request request) {
        TenantRecord tenant = request.tenant(state);
        LimitCommand.PatchRules patch = LimitRuleBodies.patch(
                tenant.name(), request.body(), request.caller().tenant() != null);
        changes.run(request, patch, this::now);
    }

    public void suspend(Request request) {
        changes.run(request, new ControlCommand.SuspendTenant(request.path("tenant"), true), this::now);
    }

    public void resume(Request request) {
        String name = request.path("tenant");
        expiry.readmit(request, state.tenant(name), new ControlCommand.SuspendTenant(name, false), this::now);
    }

    public void usage(Request request) {
        TenantRecord tenant = request.tenant(state);
        JsonObject answer = new JsonObject()
                .put("tenant", tenant.name())
                .put("suspended", tenant.suspended())
                .put("usage", usage(tenant));
        heap.ofTenant(tenant.id())
                .onSuccess(found -> request.answer(200, answer.put("heap", found)))
                .onFailure(request::fail);
    }

    private JsonObject usage(TenantRecord tenant) {
        LimitSettings limits = state.effectiveLimits(tenant);
        Usage usage = admission.usage(tenant.id());
        JsonObject answer = new JsonObject();
        for (LimitName limit : LimitName.values()) {
            Amount amount = limits.amounts().get(limit);
            JsonObject row = new JsonObject().put("limit", amount == null ? "unlimited" : Views.amount(limit, amount));
            Long measured = measured(limit, tenant, usage);
            if (measured != null) {
                row.put(limit.isRate() ? "tokensLeft" : "used", measured);
            }
            answer.put(limit.label(), row);
        }
        answer.getJsonObject(LimitName.UNACKED_MESSAGES.label()).put("reserved", usage.reservedUnacked());
        if (usage.evictableBytes() > 0) {
            answer.getJsonObject(LimitName.STORAGE_BYTES.label()).put("evictable", usage.evictableBytes());
        }
        return answer;
    }

    private int temporaryQueueCount(TenantRecord tenant) {
        return shards.census(tenant.id())
                .map(found -> found.counts().localQueues())
                .orElse(0);
    }

    private @Nullable Long measured(LimitName limit, TenantRecord tenant, Usage usage) {
        return switch (limit) {
            case PUBLISH_MESSAGES -> usage.publishMessagesLeft();
            case PUBLISH_BYTES -> usage.publishBytesLeft();
            case DELIVER_MESSAGES -> usage.deliverMessagesLeft();
            case DELIVER_BYTES -> usage.deliverBytesLeft();
            case OPERATIONS -> usage.operationsLeft();
            case CONNECTIONS -> usage.connections();
            case QUEUES -> (long) tenant.queueCount() + temporaryQueueCount(tenant);
            case GROUPS -> (long) tenant.homeGroups().size();
            case STORAGE_BYTES -> usage.storageBytes();
            case MESSAGE_BYTES -> null;
            case UNACKED_MESSAGES -> usage.unackedMessages();
        };
    }

    private JsonObject now(Done done) {
        TenantRecord decided = done.tenant();
        if (decided == null) {
            return new JsonObject();
        }
        TenantRecord tenant = state.tenant(decided.name());
        boolean same = tenant != null && tenant.id() == decided.id();
        return Views.tenant(state, same && tenant != null ? tenant : decided);
    }

    /**
     * Returns the tenant's JSON with its endpoints, and with the generated secrets of the API keys that the request
     * created.
     */
    private JsonObject onboarded(Done done, Map<String, String> made) {
        JsonObject view = withEndpoints(now(done));
        for (Object item : view.getJsonArray("keys", new JsonArray())) {
            if (item instanceof JsonObject key) {
                String secret = made.get(key.getString("name"));
                if (secret != null && hasSecret(done.tenant(), key.getString("name"), secret)) {
                    key.put("key", secret);
                }
            }
        }
        return view;
    }

    /**
     * Returns whether the API key has this secret. It does if this request, or an earlier attempt of it, has created
     * the key.
     */
    private static boolean hasSecret(@Nullable TenantRecord tenant, String name, String secret) {
        Key key = tenant == null ? null : tenant.keys().get(name);
        return key != null && key.hasSecret(KeyMaterial.of(secret).hash());
    }

    /** Adds the client endpoints of this node, or of another live node if this one accepts no clients. */
    private JsonObject withEndpoints(JsonObject view) {
        ClusterView.Node best = null;
        for (ClusterView.Node node : cluster.nodes()) {
            boolean own = node.id().equals(cluster.self());
            if (node.alive() && !node.tcp().isEmpty() && (best == null || own)) {
                best = node;
            }
        }
        if (best == null) {
            return view;
        }
        JsonObject endpoints = new JsonObject().put("tcp", best.tcp()).put("ws", best.ws());
        cluster.adapterAddresses().forEach(endpoints::put);
        return view.put("endpoints", endpoints);
    }
}
