package io.sluice.mixed.clients;

import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Target;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Messages over HTTP, with pull receives. */
public final class HttpMessagesClient implements Client {
    private final Door door;
    private JsonObject receive = new JsonObject();
    private int leaseSeconds = LEASE_SECONDS;

    HttpMessagesClient(Door door) {
        this.door = door;
    }

    public Reply post(String op, JsonObject fields) {
        return door.nodes().call(door.node(), door.login().basic(), "POST", "/messages/" + op, fields);
    }

    private static JsonObject message(Target target, String key, String body) {
        return JsonObject.of("queue", target.toString(), "key", key, "body", body);
    }

    @Override
    public boolean publish(Target target, String key, String body) {
        return post("publish", message(target, key, body)).ok();
    }

    /** A transaction in the door's group, with a result for any group. */
    public boolean commit(List<String> receipts, Target target, String key, String body) {
        JsonObject fields = JsonObject.of("group", door.group(), "ack", receipts);
        return post("transaction", fields.put("publish", List.of(message(target, key, body))))
                .ok();
    }

    @Override
    public void setLeaseSeconds(int seconds) {
        leaseSeconds = seconds;
    }

    @Override
    public void subscribe(Target target, String subscription) {
        receive = JsonObject.of("queue", target.toString(), "maxMessages", 1, "leaseMs", leaseSeconds * 1000);
        if (!subscription.isEmpty()) {
            receive.put("subscription", subscription).put("filter", "#");
        }
    }

    @Override
    public @Nullable Delivery next(int waitMs) {
        for (JsonObject got :
                Reply.rows(post("receive", receive.put("waitMs", 0)).json(), "messages")) {
            String receipt = got.getString("receipt");
            return new Delivery(
                    got.getString("body", ""),
                    receipt,
                    how -> post(
                            "settle",
                            JsonObject.of(
                                    "receipts",
                                    List.of(receipt),
                                    "action",
                                    how.name().toLowerCase(Locale.ROOT))));
        }
        return null;
    }

    @Override
    public void close(boolean abruptly) {}
}
