package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages through an exchange. The routing key of each is its message key.
 *
 * <p>A message reaches all its queues or none. It is rejected as {@code NOT_FOUND} without the exchange, {@code
 * FORBIDDEN} for an internal one, and {@code QUEUE_FULL} if one of its queues is full.
 *
 * @param exchange empty for the default exchange
 * @param moreKeys further routing keys of every message: AMQP's CC and BCC
 * @param mandatory whether a message that reaches no queue is rejected as {@code NO_ROUTE}; else it is confirmed
 */
public record Routing(String exchange, List<String> moreKeys, boolean mandatory) {
    public static final int MAX_MORE_KEYS = 128;

    public Routing {
        moreKeys = List.copyOf(moreKeys);
    }

    public static Routing to(String exchange) {
        return new Routing(exchange, List.of(), false);
    }

    /** Which size it exceeds, for people, or null. */
    public @Nullable String problem() {
        if (moreKeys.size() > MAX_MORE_KEYS) {
            return "the message has " + moreKeys.size() + " further routing keys: at most " + MAX_MORE_KEYS
                    + " are allowed";
        }
        String problem = RoutingFields.lengthProblem(exchange);
        return problem != null ? problem : RoutingFields.lengthProblem(moreKeys.toArray(String[]::new));
    }

    /** Only for one without a {@link #problem}. */
    public byte[] toBytes() {
        return RoutingFields.encode(this::write);
    }

    /** @throws IllegalArgumentException for bytes that {@link #toBytes} did not write */
    public static Routing ofBytes(byte[] bytes) {
        return RoutingFields.decode(bytes, Routing::read);
    }

    public void write(ByteBuf out) {
        RoutingFields.text(out, exchange);
        RoutingFields.texts(out, moreKeys);
        out.writeBoolean(mandatory);
    }

    /** @throws IndexOutOfBoundsException if the bytes end early */
    public static Routing read(ByteBuf in) {
        return new Routing(RoutingFields.text(in), RoutingFields.texts(in), in.readBoolean());
    }
}
