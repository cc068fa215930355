package io.sluice.gatewaypulsar;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the settings without effect in a call of Pulsar's admin API. Stateless. */
final class AdminSettings {
    private static final SettingScope POLICIES = SettingTable.PULSAR.scope("namespace policy");
    private static final SettingScope PARAMETERS = SettingTable.PULSAR.scope("admin parameter");

    /** Pulsar's admin client sends every policy, and these values for the ones that are not set. */
    private static final Set<Object> UNSET = Set.of(false, -1, "", "None", "UNDEFINED", "Full");

    private AdminSettings() {}

    /** @param query not decoded; null for none */
    static List<IgnoredSetting> inQuery(@Nullable String query) {
        return Stream.of(Objects.requireNonNullElse(query, "").split("&"))
                .map(parameter -> parameter.equals("replicated=false")
                        ? parameter
                        : parameter.split("=", 2)[0])
                .filter(name -> !name.isEmpty())
                .map(PARAMETERS::ignored)
                .filter(Objects::nonNull)
                .toList();
    }

    /** @param body of the call that creates a namespace; anything but a JSON object has no policies */
    static List<IgnoredSetting> inPolicies(String body) {
        Object policies;
        try {
            policies = body.isBlank() ? null : Json.decodeValue(body);
        } catch (DecodeException malformed) {
            policies = null;
        }
        return policies instanceof JsonObject object
                ? object.stream()
                        .map(AdminSettings::ignored)
                        .filter(Objects::nonNull)
                        .toList()
                : List.of();
    }

    private static @Nullable IgnoredSetting ignored(Map.Entry<String, Object> policy) {
        String name = policy.getKey();
        Object value = policy.getValue();
        if (name.equals("replication_clusters") && value instanceof JsonArray clusters && clusters.size() > 1) {
            return POLICIES.ignored("several clusters");
        }
        boolean isSet = name.equals("is_allow_auto_update_schema") ? Boolean.FALSE.equals(value) : isSet(value, 0);
        return isSet ? POLICIES.ignored(name) : null;
    }

    /** An unset policy can have empty parts. Within a set policy, -1 and false are values, such as "for ever". */
    private static boolean isSet(@Nullable Object value, int depth) {
        if (value instanceof JsonObject object) {
            return depth > 0 ? !object.isEmpty() : object.stream().anyMatch(part -> isSet(part.getValue(), 1));
        } else if (value instanceof JsonArray array) {
            return !array.isEmpty();
        }
        return value != null && (depth > 0 || !UNSET.contains(value));
    }
}
