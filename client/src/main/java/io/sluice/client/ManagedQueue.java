package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Names;
import io.sluice.protocol.StartPosition;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Peeks at, redrives, discards, purges and pauses the messages of one queue, over a node's HTTP port.
 *
 * <p>A peek needs the permission {@code consume}, a change {@code manage}. Each call blocks. It throws a {@link
 * SluiceException} if the server refuses or does not answer, and an {@link IllegalArgumentException} for a value that
 * is not valid. Changes are not retried: after {@code UNAVAILABLE} one may have been made. Safe for any thread.
 */
public final class ManagedQueue {
    private final AdminRequests requests;
    private final String path;

    /** Which messages a peek shows. */
    public enum State {
        READY,
        DELAYED,
        UNACKED,
        /** The oldest ready message of each lane, in a queue with {@code fairBy} or {@code priority}. */
        LANES
    }

    /** @param next where the following page begins; 0 after the last one */
    public record Page(List<PeekedMessage> messages, long next) {}

    /** @param wanted messages that were to go @param stopped whether somebody stopped it before all had gone */
    public record RedriveProgress(long moved, long wanted, boolean running, boolean stopped) {}

    /**
     * Sends nothing yet.
     *
     * @param http has the certificates to trust and the proxy; {@code HttpClient.newHttpClient()} has the JVM's
     * @param server {@code http://host:port} or {@code https://host:port} of any node
     * @param queue as {@code group/queue}
     */
    public ManagedQueue(HttpClient http, URI server, String tenant, String key, String queue) {
        String[] parts = queue.split("/", -1);
        require(parts.length == 2 ? Names.queueProblem(parts[1]) : "queue: must be group/queue, is " + queue);
        require(Names.problem("group name", parts[0]));
        require(Names.problem("tenant name", tenant));
        this.requests = new AdminRequests(http, server, tenant, key);
        this.path = "/v1/tenants/" + tenant + "/groups/" + parts[0] + "/queues/" + parts[1];
    }

    private static void require(@Nullable String problem) {
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /**
     * Returns the oldest messages and leaves them as they are. A tenant has one peek at a time, within its delivery
     * rates; others are {@code THROTTLED}.
     *
     * @param after 0, or {@link Page#next} of the page before
     * @param count 1 to 100
     */
    public Page peek(State state, long after, int count) {
        String query = "?state=" + state.name().toLowerCase(Locale.ROOT) + "&after=" + after + "&limit=" + count;
        JsonObject page = requests.send("GET", path + "/messages" + query, null);
        return new Page(
                page.getJsonArray("messages").stream()
                        .map(JsonObject.class::cast)
                        .map(PeekedMessage::new)
                        .toList(),
                Objects.requireNonNullElse(page.getLong("next"), 0L));
    }

    /** Starts a redrive, which goes on in the server. Returns how many messages are to go. */
    public long redrive(RedriveOptions options) {
        return begin(new JsonObject(), options);
    }

    /** The same for the messages that match a selector. Returns how many go at most. */
    public long redriveWhere(String selector, RedriveOptions options) {
        return begin(new JsonObject().put("where", selector), options);
    }

    private long begin(JsonObject order, RedriveOptions options) {
        order.put("messages", options.count());
        if (options.perSecond() != 0) {
            order.put("messagesPerSecond", options.perSecond());
        }
        return send(order, options.to());
    }

    /**
     * Redrives chosen messages at once. Returns how many went.
     *
     * @param to name of a queue of the same group; empty for the one that each message came from
     */
    public long redrive(List<Long> positions, String to) {
        return positions.isEmpty() ? 0 : send(chosen(positions), to);
    }

    private long send(JsonObject order, String to) {
        return requests.send("POST", path + "/redrive", to.isEmpty() ? order : order.put("to", to))
                .getLong("messages");
    }

    private static JsonObject chosen(List<Long> positions) {
        return new JsonObject().put("positions", new JsonArray(positions));
    }

    /** Of the redrive that runs or ran last; null where there was none. */
    public @Nullable RedriveProgress redriveProgress() {
        JsonObject queue = requests.send("GET", path, null);
        if (queue.getValue("depth") == null) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, "the queue's figures are not available now: try again");
        }
        JsonObject last = queue.getJsonObject("redrive");
        return last == null
                ? null
                : new RedriveProgress(
                        last.getLong("moved"),
                        last.getLong("messages"),
                        last.getBoolean("running"),
                        last.getBoolean("stopped"));
    }

    public void stopRedrive() {
        requests.send("DELETE", path + "/redrive", null);
    }

    /** Drops chosen messages that no consumer has. Returns how many. */
    public long discard(List<Long> positions) {
        return positions.isEmpty()
                ? 0
                : requests.send("POST", path + "/discard", chosen(positions)).getLong("discarded");
    }

    /** Drops all messages that no consumer has. */
    public void purge() {
        requests.send("POST", path + "/purge", null);
    }

    /** The same for one subscription of a topic. */
    public void purge(String subscription) {
        requests.send("POST", pathOf(subscription) + "/purge", null);
    }

    /** A paused queue takes messages and delivers none. */
    public void setPaused(boolean paused) {
        requests.send("PATCH", path, new JsonObject().put("paused", paused));
    }

    /** The same for one subscription of a topic. */
    public void setPaused(String subscription, boolean paused) {
        requests.send("PATCH", pathOf(subscription), new JsonObject().put("paused", paused));
    }

    /** Moves a subscription of a stream. Its consumers stay, and their acks of earlier deliveries have no effect. */
    public void seek(String subscription, StartPosition to) {
        requests.send("POST", pathOf(subscription) + "/seek", new JsonObject().put("to", to.toString()));
    }

    private String pathOf(String subscription) {
        require(Names.problem("subscription name", subscription));
        return path + "/subscriptions/" + subscription;
    }
}
