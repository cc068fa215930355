package io.sluice.tenantmanager.rest.identity;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.KeySpec;
import io.sluice.tenantmanager.control.command.ControlCommand.SigningSpec;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.directory.SigningSecrets;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.GeneratedSecrets;
import io.sluice.tenantmanager.rest.request.Pages;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.RequestReader;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.permission.ApiKeyAccess;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that list, create, rotate and revoke a tenant's API keys. A <em>device key</em> is an API key
 * for a single device; those are created in bulk and listed separately. A key's secret is either <em>supplied</em> by
 * the caller, or <em>generated</em> by {@link GeneratedSecrets} and shown in the response.
 */
public final class KeyHandlers {
    private static final long DEFAULT_OLD_VALID_MS = TimeUnit.HOURS.toMillis(1);
    private static final int MAX_PAGE_SIZE = 1_000;

    private final ControlState state;
    private final ChangeResponder changes;
    private final SigningSecrets secrets;
    private final KeyMaterial material = new KeyMaterial();

    public KeyHandlers(ControlState state, ChangeResponder changes, SigningSecrets secrets) {
        this.state = state;
        this.changes = changes;
        this.secrets = secrets;
    }

    public void list(Request request) {
        TenantRecord tenant = request.tenant(state);
        request.answer(
                200, new JsonObject().put("keys", Views.array(tenant.keyTable().withoutDevices(), Views::key)));
    }

    public void make(Request request) {
        GeneratedSecrets generator = generator(request);
        RequestReader reader = new RequestReader(material, generator);
        KeySpec read = reader.key(request.body(), "");
        KeySpec spec = countsAsSupplied(generator)
                ? new KeySpec(read.name(), read.hash(), read.permissions(), read.expiry(), seed())
                : read;

        String generated = reader.keys().get(spec.name());
        String secret = generated == null ? request.body().getString("secret") : generated;
        changes.run(
                request,
                new ControlCommand.AddKey(request.path("tenant"), spec, signing(request, secret)),
                done -> shown(key(done, spec.name()), generated));
    }

    private GeneratedSecrets generator(Request request) {
        return new GeneratedSecrets(request, secrets.keys(), material);
    }

    /**
     * Returns whether the command marks a generated secret as supplied by the caller. That is needed if the request may
     * be a retry: the control shard recognizes a retry only by a supplied secret that the key already has.
     */
    private boolean countsAsSupplied(GeneratedSecrets generator) {
        return generator.mayBeRepetition() && state.has(FormatFeature.SUPPLIED_SECRETS);
    }

    private String seed() {
        return material.make().hash();
    }

    /**
     * Adds a generated secret to the key's JSON.
     *
     * @param generated null for a supplied secret, which no response repeats
     */
    private static JsonObject shown(JsonObject key, @Nullable String generated) {
        return generated == null ? key : key.put("key", generated);
    }

    public void listDevices(Request request) {
        TenantRecord tenant = request.tenant(state);
        String prefix = request.parameter("prefix", "");
        TreeMap<String, Key> ahead = new TreeMap<>();
        tenant.keyTable()
                .after(request.ctx().request().getParam("after", ""))
                .filter(key -> key.isOfDevice() && key.name().startsWith(prefix))
                .limit(MAX_PAGE_SIZE + 1)
                .forEach(key -> ahead.put(key.name(), key));
        request.answer(200, Pages.byName(request, "keys", ahead, Views::key));
    }

    public void makeDevices(Request request) {
        List<String> permissions = RequestReader.permissions(request.body(), "");

        Set<String> names = new LinkedHashSet<>();
        request.body().getJsonArray("names").forEach(name -> RequestReader.unique(names, (String) name, "names"));
        JsonObject supplied = request.body().getJsonObject("secrets", new JsonObject());
        if (!names.containsAll(supplied.fieldNames())) {
            throw Declined.invalid(
                    "secrets", "'secrets' has a device that is not in 'names': list each device in 'names'");
        }
        Map<String, String> hashes = new HashMap<>();
        Map<String, String> seeds = new HashMap<>();
        JsonArray keys = new JsonArray();
        GeneratedSecrets generator = generator(request);
        for (String name : names) {
            String secret = supplied.getString(name);
            KeyMaterial.HashedSecret made = secret == null
                    ? generator.make(KeyMaterial.Kind.DEVICE_KEY, name)
                    : RequestReader.supplied(secret, true, "secrets." + name);
            hashes.put(name, made.hash());
            if (secret != null || countsAsSupplied(generator)) {
                seeds.put(name, seed());
            }
            keys.add(shown(JsonObject.of("name", name), secret == null ? made.key() : null));
        }
        changes.run(
                request,
                new ControlCommand.AddDeviceKeys(request.path("tenant"), permissions, hashes, seeds),
                done -> new JsonObject().put("keys", keys));
    }

    /**
     * Returns the settings for a <em>signing key</em>, or null if the body requests none. Such a key verifies signed
     * requests, so its secret is stored encrypted and not only as a hash.
     */
    private @Nullable SigningSpec signing(Request request, String secret) {
        JsonObject signing = request.body().getJsonObject("signing");
        TenantRecord tenant = state.tenant(request.path("tenant"));
        if (signing == null || tenant == null) {
            return null;
        }
        String id = material.accessKeyId();
        return new SigningSpec(tenant.id(), id, signing.getString("group"), secrets.seal(tenant.id(), id, secret));
    }

    public void rotate(Request request) {
        String name = request.path("key");

        JsonObject body = request.body();
        long oldValidMs = body == null ? DEFAULT_OLD_VALID_MS : body.getLong("oldValidMs", DEFAULT_OLD_VALID_MS);
        TenantRecord tenant = state.tenant(request.path("tenant"));
        Key key = tenant == null ? null : tenant.keys().get(name);
        boolean ofDevice = key != null && key.isOfDevice();
        String secret = body == null ? null : body.getString("secret");
        GeneratedSecrets generator = generator(request);
        Principal caller = request.caller().tenant();
        if (oldValidMs == 0 && caller != null && caller.keyName().equals(name)) {
            generator.endsCredential();
        }
        KeyMaterial.HashedSecret made = secret != null
                ? RequestReader.supplied(secret, ofDevice, "secret")
                : generator.make(ofDevice ? KeyMaterial.Kind.DEVICE_KEY : KeyMaterial.Kind.KEY, name);
        Boolean supplied = secret != null || countsAsSupplied(generator) ? Boolean.TRUE : null;
        Key.Signing signing = key == null ? null : key.signing();
        String sealed =
                tenant == null || signing == null ? null : secrets.seal(tenant.id(), signing.accessKeyId(), made.key());
        changes.run(
                request,
                new ControlCommand.RotateKey(request.path("tenant"), name, made.hash(), oldValidMs, sealed, supplied),
                done -> shown(key(done, name), secret == null ? made.key() : null));
    }

    public void endSecret(Request request) {
        String name = request.path("key");

        boolean old = request.path("secret").equals("old");
        changes.run(
                request,
                new ControlCommand.EndSecret(request.path("tenant"), name, old, /* id= */ 0),
                done -> key(done, name));
    }

    private static JsonObject key(Done done, String name) {
        TenantRecord tenant = done.tenant();
        Key key = tenant == null ? null : tenant.keys().get(name);
        return key == null ? new JsonObject().put("name", name) : Views.key(key);
    }

    /** Returns the names of the remaining API keys that a caller created while logged in with the given key. */
    private static JsonArray madeBy(Key key, Done done) {
        JsonArray names = new JsonArray();
        TenantRecord tenant = done.tenant();
        if (tenant != null) {
            tenant.keys().values().stream().filter(made -> made.isMadeBy(key)).forEach(made -> names.add(made.name()));
        }
        return names;
    }

    public void revoke(Request request) {
        String name = request.path("key");
        TenantRecord before = state.tenant(request.path("tenant"));
        Key key = before == null ? null : before.keys().get(name);
        changes.run(request, revocation(request), done -> {
            JsonObject answer = JsonObject.of("name", name, "revoked", true)
                    .put("made", key == null ? new JsonArray() : madeBy(key, done));
            KeptKey kept = before == null
                    ? null
                    : state.offboarding().keys().of(before.id()).get(done.index());
            return kept == null ? answer : answer.put("kept", DeletedKeyHandlers.view(kept));
        });
    }

    /** Returns the command for the revocation, which is final unless the request asks for a grace period. */
    private ControlCommand revocation(Request request) {
        boolean made = request.isTrue("made");
        boolean mustKeep = request.parameter("keepMs") != null;
        if (mustKeep || request.isTrue("keep")) {
            String needs = "needs format version " + FormatFeature.KEPT_KEYS.since();
            if (made) {
                throw Declined.invalid(
                        "made",
                        "'made' is for a stolen API key, so the revocation is final: leave out keep and keepMs");
            } else if (state.has(FormatFeature.KEPT_KEYS)) {
                long keepMs = request.longParameter("keepMs", Offboarding.DEFAULT_KEEP_MS);
                return new KeptKeyCommand.RetireKey(request.path("tenant"), request.path("key"), keepMs);
            } else if (mustKeep) {
                throw Declined.invalid(
                        "keepMs", needs + ": leave it out to revoke for good, or " + FormatVersion.REMEDY);
            }
            request.warn(
                    "the revocation of API key " + request.path("key") + " is final, since a grace period " + needs);
        }
        List<Long> spared = sparedIds(request);
        return spared.isEmpty()
                ? new ControlCommand.RevokeKey(request.path("tenant"), request.path("key"), made)
                : new KeptKeyCommand.RevokeSparing(request.path("tenant"), request.path("key"), made, spared);
    }

    /**
     * Returns the ids of the soft-deleted API keys of that name that the revocation must not erase, because they have
     * permissions that the caller lacks. The list is empty if the revocation would then affect no key at all.
     */
    private List<Long> sparedIds(Request request) {
        Principal by = request.requester().key();
        TenantRecord tenant = state.tenant(request.path("tenant"));
        if (by == null || tenant == null || tenant.id() != by.tenantId()) {
            return List.of();
        }
        String name = request.path("key");
        List<KeptKey> stronger = state.offboarding().keys().named(tenant.id(), name).stream()
                .filter(kept -> ApiKeyAccess.denied(by, kept.key().permissions()) != null)
                .toList();
        List<Long> spared = stronger.stream().map(KeptKey::id).toList();
        if (spared.isEmpty()
                || state.offboarding()
                        .keys()
                        .endedBy(tenant, name, /* made= */ false, spared)
                        .isEmpty()) {
            return List.of();
        }
        Key current = tenant.keys().get(name);
        // A soft-deleted key that has the revoked secret is erased regardless, so it causes no warning.
        if (current == null
                || stronger.stream()
                        .anyMatch(kept -> !current.hasSecret(kept.key().secret().hash()))) {
            request.warn(
                    "an earlier API key " + name + " stays soft-deleted, since it has permissions that yours lacks");
        }
        return spared;
    }
}
