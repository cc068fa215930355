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
 * <p>A peek needs the permission {@code consume}, and a change needs {@code manage}. Each call blocks. It throws a
 * {@link SluiceException} if the server refuses or does not respond, and an {@link IllegalArgumentException} for an
 * invalid value. Changes are not retried: after {@code UNAVAILABLE}, the change may or may not have been made. Safe for
 * any thread.
 */
public final class ManagedQueue {
    private final AdminRequests requests;
    private final String path;

    /** Which messages a peek shows. */
    public enum State {
        READY,
        DELAYED,
        UNACKED,
        /**
         * The oldest ready message of each fairness key or priority, in a queue with {@code fairBy} or
         * {@code priority}.
         */
        LANES
    }

    /**
     * One page of peeked messages.
     *
     * @param next the position after which the next page begins; 0 after the last page
     */
    public record Page(List<PeekedMessage> messages, long next) {}

    /**
     * The progress of a redrive.
     *
     * @param moved the number of messages that have been moved
     * @param wanted the number of messages that the redrive was to move
     * @param stopped whether the redrive was stopped before it had moved all of them
     */
    public record RedriveProgress(long moved, long wanted, boolean running, boolean stopped) {}

    /**
     * Creates the object without contacting the server.
     *
     * @param http the HTTP client, which determines the trusted certificates and the proxy;
     *     {@code HttpClient.newHttpClient()} uses those of the JVM
     * @param server {@code http://host:port} or {@code https://host:port} of any node
     * @param key the API key
     * @param queue {@code group/queue}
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
     * Returns the oldest messages without changing them. A tenant may run one peek at a time, within its delivery
     * rates. Other peeks fail with {@code THROTTLED}.
     *
     * @param after 0, or {@link Page#next} of the previous page
     * @param count the maximum number of messages, from 1 to 100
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

    /**
     * Starts a redrive, which moves dead letters back to their queue or to another one, and continues in the server.
     * Returns the number of messages that it will move.
     */
    public long redrive(RedriveOptions options) {
        return begin(new JsonObject(), options);
    }

    /** Starts a redrive of the messages that match a selector. Returns the maximum number that it will move. */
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
     * Redrives the messages at these positions at once. Returns the number of messages that were moved.
     *
     * @param to the name of a queue of the same group; empty for the queue that each message came from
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

    /** Returns the progress of the current or latest redrive, or null if there has been none. */
    public @Nullable RedriveProgress redriveProgress() {
        JsonObject queue = requests.send("GET", path, null);
        if (queue.getValue("depth") == null) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, "the queue's statistics are not available now: try again");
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

    /** Drops the messages at these positions, unless a consumer has them. Returns the number of dropped messages. */
    public long discard(List<Long> positions) {
        return positions.isEmpty()
                ? 0
                : requests.send("POST", path + "/discard", chosen(positions)).getLong("discarded");
    }

    /** Drops all messages that no consumer has. */
    public void purge() {
        requests.send("POST", path + "/purge", null);
    }

    /** As {@link #purge()}, for one subscription of a topic. */
    public void purge(String subscription) {
        requests.send("POST", pathOf(subscription) + "/purge", null);
    }

    /** Pauses or resumes the queue. A paused queue accepts messages, but delivers none. */
    public void setPaused(boolean paused) {
        requests.send("PATCH", path, new JsonObject().put("paused", paused));
    }

    /** Pauses or resumes one subscription of a topic. */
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
