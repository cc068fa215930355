package io.sluice.gateway.json;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.IgnoredSettings;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.metrics.SettingTable.Treatment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one op of the JSON protocol, as the {@link SettingTable} has them. It finds the fields of a request
 * that have no effect. Immutable.
 */
final class JsonOperation {
    private static final SettingScope COMMON = SettingTable.HTTP.scope("field of any operation");
    private static final SettingScope HTTP = SettingTable.HTTP.scope("HTTP setting");
    private static final String HEADING_END = " field";
    private static final Map<String, JsonOperation> BY_OP = readTable();

    /** Stands for each op without fields of its own, such as {@code heartbeat}. */
    private static final JsonOperation PLAIN = new JsonOperation(COMMON);

    private final SettingScope scope;

    private JsonOperation(SettingScope scope) {
        this.scope = scope;
    }

    /** Reads the scopes with headings such as {@code cancel, commit or rollBack field}. */
    private static Map<String, JsonOperation> readTable() {
        Map<String, JsonOperation> byOp = new HashMap<>();
        for (SettingScope scope : SettingTable.HTTP.scopes()) {
            if (scope.heading().endsWith(HEADING_END)) {
                for (String op : scope.heading().replace(HEADING_END, "").split(", | or ", -1)) {
                    byOp.put(op, new JsonOperation(scope));
                }
            }
        }
        return byOp;
    }

    static JsonOperation of(String op) {
        return BY_OP.getOrDefault(op, PLAIN);
    }

    /** Returns whether the op reads the field. */
    boolean reads(String field) {
        return scope.treatment(field) == Treatment.EFFECTIVE || COMMON.treatment(field) == Treatment.EFFECTIVE;
    }

    /** Returns the fields that the op reads, without {@code op} and {@code id}. */
    List<String> fields() {
        return scope.rows().stream()
                .filter(row -> row.treatment() == Treatment.EFFECTIVE)
                .flatMap(row -> row.names().stream())
                .toList();
    }

    /** Returns a modifiable list of the request's first fields that have no effect. */
    List<IgnoredSetting> ignored(JsonFields fields) {
        List<IgnoredSetting> found = new ArrayList<>();
        fields.forEachGiven((name, value) -> {
            IgnoredSetting ignored = reads(name) ? inThisRequest(name, value, fields) : scope.ignored(name, value);
            if (ignored != null) {
                found.add(ignored.known() ? ignored : withRemedy(ignored, COMMON, "a field of another operation"));
            }
        });
        for (String path : fields.skipped()) {
            IgnoredSetting ignored = scope.ignored(path);
            if (ignored != null) {
                // The table's entry for a prefix lacks the name that the client has sent.
                found.add(ignored.name().endsWith("*") ? renamed(ignored, path) : ignored);
            }
        }
        if (found.size() > JsonWarnings.MAX_COUNT) {
            found.subList(JsonWarnings.MAX_COUNT, found.size()).clear();
        }
        return found;
    }

    /** Checks a field whose effect depends on another field. */
    private @Nullable IgnoredSetting inThisRequest(String name, Object value, JsonFields fields) {
        if (name.equals("postpone") && value.equals(true) && !fields.is("outcome", "release")) {
            return scope.ignored("postpone without release");
        }
        if (name.equals("reason") && !value.equals("") && !isFailure(fields)) {
            return scope.ignored("reason without a failure");
        }
        if (!name.equals("delayMs") || !(value instanceof Number delayMs) || delayMs.longValue() == 0) {
            return null;
        }
        if (reads("outcome")) {
            boolean atOnce =
                    fields.is("outcome", "discard") || fields.is("outcome", "release") || fields.is("requeue", false);
            return atOnce ? scope.ignored("delayMs with discard or release") : null;
        }
        boolean atOnce = fields.is("action", "ack") || fields.is("action", "discard") || fields.is("action", "release");
        return atOnce && reads("action") ? scope.ignored("delayMs with ack or discard or release") : null;
    }

    private boolean isFailure(JsonFields fields) {
        return reads("outcome")
                ? !fields.is("outcome", "release")
                : fields.is("action", "requeue") || fields.is("action", "discard");
    }

    /** Returns the report for a query parameter of an HTTP call. */
    static IgnoredSetting queryParameter(String name) {
        return renamed(Objects.requireNonNull(HTTP.ignored("a query parameter")), "?" + name);
    }

    /** Returns the report for a header of an HTTP call that the table lists as reported. */
    static IgnoredSetting header(String name) {
        return Objects.requireNonNull(HTTP.ignored(name));
    }

    private static IgnoredSetting withRemedy(IgnoredSetting unknown, SettingScope scope, String row) {
        String remedy = Objects.requireNonNull(scope.ignored(row)).remedy();
        return new IgnoredSetting(unknown.protocol(), unknown.scope(), unknown.name(), remedy, /* known= */ false);
    }

    /** Returns a row's report under a name that the client has chosen. */
    private static IgnoredSetting renamed(IgnoredSetting row, String name) {
        return new IgnoredSetting(
                row.protocol(), row.scope(), IgnoredSettings.printable(name), row.remedy(), /* known= */ false);
    }
}
