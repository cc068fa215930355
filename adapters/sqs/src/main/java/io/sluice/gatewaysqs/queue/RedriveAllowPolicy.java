package io.sluice.gatewaysqs.queue;

import io.sluice.protocol.QueueAddress;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Set;

/** Which queues may send their dead letters to a queue, as its attribute says it in JSON. Stateless. */
public final class RedriveAllowPolicy {
    /** No queue can store a longer policy, and parsing one takes many times its size in memory. */
    private static final int MAX_CHARS = 32_768;

    private RedriveAllowPolicy() {}

    /** Returns whether the policy is a JSON object without a valid permission, so that it allows every queue. */
    public static boolean lacksPermission(String policy) {
        if (policy.length() > MAX_CHARS) {
            return false;
        }
        try {
            String permission = String.valueOf(new JsonObject(policy).getValue("redrivePermission"));
            return !Set.of("allowAll", "denyAll", "byQueue").contains(permission);
        } catch (DecodeException | ClassCastException e) {
            return false;
        }
    }

    /** Returns the keys of this policy or of a redrive policy. A text that is no JSON object has none. */
    public static Set<String> keysOf(String policy) {
        try {
            return policy.length() > MAX_CHARS ? Set.of() : new JsonObject(policy).fieldNames();
        } catch (DecodeException | ClassCastException e) {
            return Set.of();
        }
    }

    /** @param policy empty for one that allows all */
    static boolean allows(String policy, QueueAddress source, QueueNames names) {
        try {
            JsonObject json = policy.isEmpty() ? new JsonObject() : new JsonObject(policy);
            return switch (String.valueOf(json.getValue("redrivePermission"))) {
                case "denyAll" -> false;
                case "byQueue" ->
                    json.getValue("sourceQueueArns") instanceof JsonArray arns
                            && arns.stream().anyMatch(arn -> source.equals(names.ofArn(String.valueOf(arn))));
                default -> true;
            };
        } catch (DecodeException | ClassCastException e) {
            return false;
        }
    }
}
