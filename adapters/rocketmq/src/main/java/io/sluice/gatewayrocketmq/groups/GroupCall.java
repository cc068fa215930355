package io.sluice.gatewayrocketmq.groups;

import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * One call of a connection to the coordinator of a consumer group. Its JSON crosses the bus, so it is part of the
 * format. Each call can be repeated. Its response is a JSON object, with {@link #ERROR} if it has failed.
 *
 * @param home the queue group that stores the consumer group
 * @param host the client's address
 * @param details the arguments of its kind
 */
record GroupCall(long tenantId, String home, String group, String host, Kind kind, JsonObject details) {
    static final String ERROR = "error";

    /** Is true beside {@link #ERROR} if a repeat would fail too. */
    static final String FINAL = "final";

    static final String CLIENT = "client";
    static final String CONNECTION = "connection";
    static final String FILTERS = "filters";
    static final String VERSION = "version";
    static final String NAMES = "names";
    static final String NAME = "name";
    static final String VALUE = "value";
    static final String OFFSETS = "offsets";
    static final String HAS_STARTED = "hasStarted";

    /** Each constant names its details, and then the fields of its response. */
    enum Kind {
        /** {@code client, connection, filters}; none. */
        JOIN,
        /** {@code client}, and {@code connection} if only that connection has ended; none. */
        LEAVE,
        /**
         * {@code client, connection, version}; {@code version} and the member's {@code connection}, or none for an
         * unknown member. It renews the member's lease, and waits for another version of the member list.
         */
        WATCH,
        /** None; the client ids as {@code names}. */
        MEMBERS,
        /** The topic as {@code name}, and {@code version}; the SQL filter as {@code value}, if it is known. */
        FILTER,
        /** The entries as {@code offsets}; none. */
        COMMIT,
        /**
         * The entry's {@code name}; its {@code value}, if it exists, and as {@code hasStarted} whether the group awaits
         * that stream or has an offset in any of its partitions.
         */
        OFFSET,
        /**
         * The stream as {@code name}, and the entries as {@code offsets}; as {@code value}, whether the group has them
         * now. It commits them unless the group has started in that stream. From format version 7 on.
         */
        START,
        /** A missing stream as {@code name}; none. A later {@link #START} has no effect. From format version 7 on. */
        AWAIT,
        /** {@code client}, and the partitions as {@code names}; the granted {@code names}. */
        LOCK,
        /** As for {@link #LOCK}; none. */
        UNLOCK,
        /** None; as {@code value}, whether any partition is locked. */
        HAS_LOCKS
    }

    static JsonObject error(String reason, boolean isFinal) {
        return JsonObject.of(ERROR, reason, FINAL, isFinal);
    }

    static List<String> names(JsonObject json) {
        return json.getJsonArray(NAMES).stream().map(String.class::cast).toList();
    }

    JsonObject toJson() {
        return JsonObject.of("tenant", tenantId, "home", home, "group", group, "host", host)
                .put("kind", kind.name())
                .put("details", details);
    }

    static GroupCall of(JsonObject json) {
        return new GroupCall(
                json.getLong("tenant"),
                json.getString("home"),
                json.getString("group"),
                json.getString("host"),
                Kind.valueOf(json.getString("kind")),
                json.getJsonObject("details"));
    }
}
