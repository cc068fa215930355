package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An exchange of a queue group.
 *
 * @param name any text of up to 255 bytes
 * @param durable only compared with later declarations: every exchange is as durable as its group
 * @param autoDelete whether it is deleted with its last binding
 * @param internal whether only other exchanges and dead letters reach it
 * @param alternate the exchange for messages that match no binding; empty for none
 * @param arguments of the types of plug-ins; see {@link #ARGUMENTS}
 */
public record ExchangeSpec(
        String name,
        ExchangeType type,
        boolean durable,
        boolean autoDelete,
        boolean internal,
        String alternate,
        Map<String, String> arguments) {
    /** The type by which a delayed exchange routes. */
    public static final String DELAYED_TYPE = "x-delayed-type";

    /** Names a header that is hashed in place of the routing key. */
    public static final String HASH_HEADER = "hash-header";

    /** The same for a property. */
    public static final String HASH_PROPERTY = "hash-property";

    public static final List<String> ARGUMENTS = List.of(DELAYED_TYPE, HASH_HEADER, HASH_PROPERTY);

    /** Names the default exchange where the empty name means "none". It routes to the queue that the key names. */
    public static final String DEFAULT_NAME = "amq.default";

    /** The exchanges that every group has, beside the default one. */
    public static final List<ExchangeSpec> BUILT_IN = List.of(
            of("amq.direct", ExchangeType.DIRECT),
            of("amq.fanout", ExchangeType.FANOUT),
            of("amq.headers", ExchangeType.HEADERS),
            of("amq.match", ExchangeType.HEADERS),
            of("amq.topic", ExchangeType.TOPIC));

    public ExchangeSpec {
        arguments = arguments.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(arguments));
    }

    /** One without arguments. */
    public ExchangeSpec(
            String name, ExchangeType type, boolean durable, boolean autoDelete, boolean internal, String alternate) {
        this(name, type, durable, autoDelete, internal, alternate, Map.of());
    }

    /** A durable one without further properties. */
    public static ExchangeSpec of(String name, ExchangeType type) {
        return new ExchangeSpec(name, type, /* durable= */ true, /* autoDelete= */ false, /* internal= */ false, "");
    }

    public static boolean isDefault(String name) {
        return name.isEmpty() || name.equals(DEFAULT_NAME);
    }

    /** Whether clients can neither make nor delete an exchange of this name. */
    public static boolean isReserved(String name) {
        return name.isEmpty() || name.startsWith("amq.");
    }

    /** The type by which it compares messages with bindings. */
    public ExchangeType routesAs() {
        ExchangeType inner = type == ExchangeType.X_DELAYED_MESSAGE
                ? ExchangeType.find(arguments.getOrDefault(DELAYED_TYPE, ""))
                : null;
        return inner == null ? type : inner;
    }

    /** Why no exchange can be made with these values of its arguments, for people, or null. */
    public @Nullable String argumentProblem() {
        if (routesAs() == ExchangeType.X_DELAYED_MESSAGE) {
            return "give the argument x-delayed-type: direct, fanout, topic, headers or x-consistent-hash";
        }
        String property = arguments.get(HASH_PROPERTY);
        if (property != null && arguments.containsKey(HASH_HEADER)) {
            return "hash-header and hash-property exclude each other: give one of them";
        }
        return property == null || property.matches("correlation_id|message_id|timestamp")
                ? null
                : "hash-property must be correlation_id, message_id or timestamp, is '" + property + "'";
    }

    @Nullable
    String problem() {
        if (!arguments.isEmpty() && !(type.isPlugIn() && ARGUMENTS.containsAll(arguments.keySet()))) {
            return "only the types x-delayed-message and x-consistent-hash have arguments, and only " + ARGUMENTS;
        }
        String problem = RoutingFields.lengthProblem(name, alternate);
        return problem != null
                ? problem
                : RoutingFields.lengthProblem(arguments.values().toArray(String[]::new));
    }

    void write(ByteBuf out) {
        RoutingFields.text(out, name);
        RoutingFields.text(out, type.label());
        out.writeBoolean(durable).writeBoolean(autoDelete).writeBoolean(internal);
        RoutingFields.text(out, alternate);
        if (type.isPlugIn()) {
            RoutingFields.table(out, arguments);
        }
    }

    static ExchangeSpec read(ByteBuf in) {
        String name = RoutingFields.text(in);
        ExchangeType type = ExchangeType.find(RoutingFields.text(in));
        if (type == null) {
            throw new IllegalArgumentException("the type must be " + ExchangeType.LABELS);
        }
        return new ExchangeSpec(
                name,
                type,
                in.readBoolean(),
                in.readBoolean(),
                in.readBoolean(),
                RoutingFields.text(in),
                type.isPlugIn() ? RoutingFields.table(in) : Map.of());
    }
}
