package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * An exchange of a queue group.
 *
 * @param name any text of up to 255 bytes
 * @param durable only compared with later declarations: every exchange is as durable as its group
 * @param autoDelete whether it is deleted with its last binding
 * @param internal whether only other exchanges and dead letters reach it
 * @param alternate the exchange for messages that match no binding; empty for none
 */
public record ExchangeSpec(
        String name, ExchangeType type, boolean durable, boolean autoDelete, boolean internal, String alternate) {
    /** Names the default exchange where the empty name means "none". It routes to the queue that the key names. */
    public static final String DEFAULT_NAME = "amq.default";

    /** The exchanges that every group has, beside the default one. */
    public static final List<ExchangeSpec> BUILT_IN = List.of(
            of("amq.direct", ExchangeType.DIRECT),
            of("amq.fanout", ExchangeType.FANOUT),
            of("amq.headers", ExchangeType.HEADERS),
            of("amq.match", ExchangeType.HEADERS),
            of("amq.topic", ExchangeType.TOPIC));

    /** A durable one without further properties. */
    public static ExchangeSpec of(String name, ExchangeType type) {
        return new ExchangeSpec(name, type, true, false, false, "");
    }

    public static boolean isDefault(String name) {
        return name.isEmpty() || name.equals(DEFAULT_NAME);
    }

    /** Whether clients can neither make nor delete an exchange of this name. */
    public static boolean isReserved(String name) {
        return name.isEmpty() || name.startsWith("amq.");
    }

    void write(ByteBuf out) {
        RoutingFields.text(out, name);
        RoutingFields.text(out, type.label());
        out.writeBoolean(durable).writeBoolean(autoDelete).writeBoolean(internal);
        RoutingFields.text(out, alternate);
    }

    static ExchangeSpec read(ByteBuf in) {
        String name = RoutingFields.text(in);
        ExchangeType type = ExchangeType.find(RoutingFields.text(in));
        if (type == null) {
            throw new IllegalArgumentException("the type must be direct, fanout, topic or headers");
        }
        return new ExchangeSpec(
                name, type, in.readBoolean(), in.readBoolean(), in.readBoolean(), RoutingFields.text(in));
    }
}
