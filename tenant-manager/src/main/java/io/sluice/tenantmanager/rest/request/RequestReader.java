package io.sluice.tenantmanager.rest.request;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.KeySpec;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.CompressionChoice;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.directory.CompiledPermissions;
import io.sluice.tenantmanager.directory.KeyMaterial;
import io.sluice.tenantmanager.directory.SecretStrength;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON bodies of the admin API into the parts of control commands: limits, groups, queues and API keys. The
 * bodies have passed their OpenAPI schema; this class makes the remaining checks, and throws {@link Declined} if one
 * fails. A parameter {@code field} is the body's position in the request, for error texts. Each instance serves one
 * request, and collects the secrets that it generates for new API keys.
 */
public final class RequestReader {
    private final KeyMaterial material;
    private final Function<String, KeyMaterial.HashedSecret> generator;
    private final Map<String, String> keys = new TreeMap<>();

    /** Creates a reader for a request whose response shows no secret. */
    public RequestReader(KeyMaterial material) {
        this.material = material;
        this.generator = name -> material.make();
    }

    public RequestReader(KeyMaterial material, GeneratedSecrets secrets) {
        this.material = material;
        this.generator = name -> secrets.make(KeyMaterial.Kind.KEY, name);
    }

    /**
     * Returns the secrets that were generated while reading, by the name of the API key. A key that already existed
     * keeps its own secret, so the caller must check before it shows one of these.
     */
    public Map<String, String> keys() {
        return keys;
    }

    /** Reads the settings that a tenant inherits from its plan: the limits and the compression. */
    public LimitPatch limits(JsonObject body, boolean replace) {
        LimitPatch patch = limitsOnly(body.getJsonObject("limits"), replace);
        return body.containsKey(CompressionChoice.FIELD)
                ? patch.withCompression(CompressionChoice.ofLabel(body.getString(CompressionChoice.FIELD)))
                : patch;
    }

    private static LimitPatch limitsOnly(@Nullable JsonObject limits, boolean replace) {
        if (limits == null) {
            return LimitPatch.NOTHING;
        }
        Map<LimitName, Amount> set = new TreeMap<>();
        List<LimitName> remove = new ArrayList<>();
        for (LimitName name : LimitName.values()) {
            if (limits.containsKey(name.label())) {
                Object value = limits.getValue(name.label());
                if (value == null) {
                    remove.add(name);
                } else {
                    set.put(name, amount(name, value));
                }
            }
        }
        String overRate = limits.getString("overRate");
        Boolean reset = overRate == null && limits.containsKey("overRate") ? Boolean.TRUE : null;
        return new LimitPatch(
                replace, set, remove, overRate == null ? null : overRate.equals("reject"), reset, null, null);
    }

    static Amount amount(LimitName name, Object value) {
        if (value instanceof Number number) {
            return name.isRate() ? Amount.rate(number.longValue()) : Amount.quota(number.longValue());
        }
        if (value instanceof JsonObject object) {
            long rate = object.getLong("rate");
            return new Amount(rate, object.getLong("burst", rate));
        }
        return Amount.UNLIMITED;
    }

    public List<GroupSpec> groups(JsonObject body, int version) {
        List<GroupSpec> groups = new ArrayList<>();
        Set<String> names = new HashSet<>();
        JsonArray array = body.getJsonArray("groups", new JsonArray());
        for (int i = 0; i < array.size(); i++) {
            JsonObject group = array.getJsonObject(i);
            String name = group.getString("name");
            unique(names, name, "groups[" + i + "].name");
            groups.add(group(name, group, "groups[" + i + "].", version));
        }
        return groups;
    }

    /** @param version the cluster's effective format version */
    public GroupSpec group(String name, JsonObject body, String field, int version) {
        List<QueueSpec> queues = new ArrayList<>();
        Set<String> names = new HashSet<>();
        JsonArray array = body.getJsonArray("queues", new JsonArray());
        for (int i = 0; i < array.size(); i++) {
            JsonObject queue = array.getJsonObject(i);
            unique(names, queue.getString("name"), field + "queues[" + i + "].name");
            queues.add(queue(queue.getString("name"), queue));
        }
        String form = body.getString("form");
        String label = body.getString("storage");
        GroupStorage storage = label == null ? null : GroupStorage.valueOf(label.toUpperCase(Locale.ROOT));
        if (!"transient".equals(form)) {
            // A cluster that has not enabled MEMORY_GROUPS cannot store this field, and has all groups on disk.
            boolean implied = storage == GroupStorage.DISK && !FormatFeature.MEMORY_GROUPS.isIn(version);
            return new GroupSpec(name, form == null ? null : GroupForm.ofLabel(form), queues, implied ? null : storage);
        }
        if (storage == GroupStorage.DISK) {
            throw Declined.invalid(
                    field + "storage", "form 'transient' is always in memory: use form 'topic' for storage 'disk'");
        }
        return new GroupSpec(name, GroupForm.TOPIC, queues, GroupStorage.MEMORY);
    }

    public QueueSpec queue(String name, JsonObject body) {
        Map<String, Object> options = new TreeMap<>();
        for (QueueOption<?> option : QueueOption.ALL) {
            Object value = body.getValue(option.label());
            if (value != null) {
                options.put(option.label(), plain(value));
            }
        }
        Map<String, @Nullable String> labels = new TreeMap<>();
        body.getJsonObject("labels", new JsonObject())
                .forEach(label -> labels.put(label.getKey(), (String) label.getValue()));
        return new QueueSpec(name, options, labels);
    }

    /**
     * Converts an option's JSON value to a plain Java value. Numbers become longs, because the schema accepts 5.0 as an
     * integer.
     */
    private static Object plain(Object value) {
        return value instanceof Number number
                ? (Object) number.longValue()
                : value instanceof JsonObject object ? object.getMap() : value;
    }

    public List<KeySpec> keys(JsonObject body) {
        List<KeySpec> specs = new ArrayList<>();
        Set<String> names = new HashSet<>();
        JsonArray array = body.getJsonArray("keys", new JsonArray());
        for (int i = 0; i < array.size(); i++) {
            JsonObject key = array.getJsonObject(i);
            unique(names, key.getString("name"), "keys[" + i + "].name");
            specs.add(key(key, "keys[" + i + "]."));
        }
        return specs;
    }

    public static List<String> permissions(JsonObject body, String field) {
        List<String> permissions = new ArrayList<>();
        JsonArray array = body.getJsonArray("permissions");
        for (int i = 0; i < array.size(); i++) {
            String permission = array.getString(i);
            String problem = CompiledPermissions.problem(permission);
            if (problem != null) {
                throw Declined.invalid(field + "permissions[" + i + "]", problem);
            }
            permissions.add(permission);
        }
        return permissions;
    }

    public KeySpec key(JsonObject body, String field) {
        List<String> permissions = permissions(body, field);
        String name = body.getString("name");
        Key.Expiry expiry = expiry(body.getJsonObject("expiry"));
        String secret = body.getString("secret");
        if (secret != null) {
            String hash = supplied(secret, false, field + "secret").hash();
            return new KeySpec(name, hash, permissions, expiry, material.make().hash());
        }
        KeyMaterial.HashedSecret made = generator.apply(name);
        keys.put(name, made.key());
        return new KeySpec(name, made.hash(), permissions, expiry);
    }

    /** @throws Declined if the secret is weak */
    public static KeyMaterial.HashedSecret supplied(String secret, boolean ofDevice, String field) {
        String problem = SecretStrength.problem(secret, ofDevice);
        if (problem != null) {
            throw Declined.invalid(field, problem);
        }
        return KeyMaterial.of(secret);
    }

    private static Key.@Nullable Expiry expiry(@Nullable JsonObject json) {
        return json == null ? null : new Key.Expiry(json.getLong("afterMs"), json.getString("reason", ""));
    }

    public static void unique(Set<String> names, String name, String field) {
        if (!names.add(name)) {
            throw Declined.invalid(field, "'" + name + "' is named twice: name it once");
        }
    }
}
