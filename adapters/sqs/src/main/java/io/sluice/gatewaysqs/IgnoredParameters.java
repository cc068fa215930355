package io.sluice.gatewaysqs;

import io.sluice.gatewaysqs.queue.QueueAttributes;
import io.sluice.gatewaysqs.queue.RedriveAllowPolicy;
import io.sluice.gatewaysqs.wire.Action;
import io.sluice.gatewaysqs.wire.Parameters;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.QueueAddress;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the parameters and queue attributes of one request that have no effect, and reports them to the tenant. */
final class IgnoredParameters {
    private static final SettingScope ATTRIBUTES = SettingTable.SQS.scope("queue attribute");
    private static final SettingScope ACTIONS = SettingTable.SQS.scope("action");
    private static final SettingScope PARAMETERS = SettingTable.SQS.scope("request parameter");
    private static final Map<String, SettingScope> POLICY_KEYS = Map.of(
            "RedrivePolicy", SettingTable.SQS.scope("key of RedrivePolicy"),
            "RedriveAllowPolicy", SettingTable.SQS.scope("key of RedriveAllowPolicy"));

    /** The findings stay in memory while the request waits. */
    private static final int MAX_FOUND = 8;

    private final List<IgnoredSetting> found = new ArrayList<>();

    private IgnoredParameters() {}

    /** Arranges the reports for the moment at which the request succeeds. Call it before the request is served. */
    static void reportOnSuccess(SqsRequest request, JsonObject parameters) {
        IgnoredParameters ignored = new IgnoredParameters();
        ignored.check(request, parameters);
        if (!ignored.found.isEmpty()) {
            KeySession session = request.session();
            String queue = queueOf(request, new Parameters(parameters));
            request.reply().whenSucceeded(() -> ignored.found.forEach(each -> session.reportIgnored(each, queue)));
        }
    }

    private static String queueOf(SqsRequest request, Parameters parameters) {
        QueueAddress queue = parameters.has("QueueName")
                ? request.names().ofName(parameters.text("QueueName", ""))
                : request.names().ofUrl(parameters.text("QueueUrl", ""));
        return queue == null ? "" : queue.toString();
    }

    private void check(SqsRequest request, JsonObject parameters) {
        Action action = request.action();
        if (action == Action.ADD_PERMISSION || action == Action.REMOVE_PERMISSION) {
            add(ACTIONS.ignored(action.label()));
        }
        checkNames(parameters);
        if (parameters.getValue("Entries") instanceof JsonArray entries) {
            for (Object entry : entries) {
                if (entry instanceof JsonObject fields) {
                    checkNames(fields);
                }
            }
        }
        // AWS ignores the attempt id of a standard queue too, and Spring Cloud AWS sends one with every receive.
        if (parameters.getValue("ReceiveRequestAttemptId") != null
                && QueueAttributes.isFifo(queueOf(request, new Parameters(parameters)))) {
            add(PARAMETERS.ignored("ReceiveRequestAttemptId on a FIFO queue"));
        }
        boolean setsAttributes = action == Action.CREATE_QUEUE || action == Action.SET_QUEUE_ATTRIBUTES;
        if (setsAttributes && parameters.getValue("Attributes") instanceof JsonObject attributes) {
            boolean encrypted = request.encryption().encrypted();
            attributes.forEach(each -> checkAttribute(each.getKey(), String.valueOf(each.getValue()), encrypted));
        }
    }

    private void checkNames(JsonObject fields) {
        fields.getMap().forEach((name, value) -> add(value == null ? null : PARAMETERS.ignored(name)));
    }

    private void checkAttribute(String name, String value, boolean encrypted) {
        // An empty value removes the attribute.
        if (value.isEmpty()) {
            return;
        }
        if (name.equals("SqsManagedSseEnabled") && value.equalsIgnoreCase("true") && !encrypted) {
            add(ATTRIBUTES.ignored("SqsManagedSseEnabled without encryption at rest"));
        } else if (name.equals("RedriveAllowPolicy") && RedriveAllowPolicy.lacksPermission(value)) {
            add(ATTRIBUTES.ignored("RedriveAllowPolicy without a valid redrivePermission"));
        } else {
            add(ATTRIBUTES.ignored(name));
        }
        SettingScope keys = POLICY_KEYS.get(name);
        if (keys != null) {
            RedriveAllowPolicy.keysOf(value).forEach(key -> add(keys.ignored(key)));
        }
    }

    private void add(@Nullable IgnoredSetting setting) {
        if (setting != null && found.size() < MAX_FOUND && !found.contains(setting)) {
            found.add(setting);
        }
    }
}
