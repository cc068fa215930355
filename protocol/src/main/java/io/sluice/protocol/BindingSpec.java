package io.sluice.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A binding from an exchange to a queue or another exchange of its group. All fields together identify it.
 *
 * @param source the exchange
 * @param destination a queue by its name or alias, or an exchange
 * @param arguments as text, converted like the headers of messages; only a headers exchange evaluates them
 */
public record BindingSpec(
        String source, String destination, boolean toExchange, String key, Map<String, String> arguments) {
    /** The argument that says how many of the others must match: one of {@link #MATCH_MODES}. */
    public static final String MATCH = "x-match";

    public static final List<String> MATCH_MODES = List.of("all", "any", "all-with-x", "any-with-x");

    /** The value of an argument that only asks for the header's presence: AMQP's void. */
    public static final String PRESENT = "\0";

    public static final int MAX_ARGUMENTS = 64;
    public static final int MAX_ARGUMENT_BYTES = 4096;

    public BindingSpec {
        arguments = arguments.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(arguments));
    }

    /** One to a queue, without arguments. */
    public static BindingSpec of(String source, String queue, String key) {
        return new BindingSpec(source, queue, /* toExchange= */ false, key, Map.of());
    }

    public BindingSpec withDestination(String name) {
        return new BindingSpec(source, name, toExchange, key, arguments);
    }

    @Nullable
    String problem() {
        long bytes = arguments.entrySet().stream()
                .mapToLong(each -> ByteBufUtil.utf8Bytes(each.getKey() + each.getValue()))
                .sum();
        if (arguments.size() > MAX_ARGUMENTS || bytes > MAX_ARGUMENT_BYTES) {
            return "the binding has " + arguments.size() + " arguments of " + bytes + " bytes: at most " + MAX_ARGUMENTS
                    + " of " + MAX_ARGUMENT_BYTES + " are allowed";
        }
        return RoutingFields.lengthProblem(source, destination, key);
    }

    int sizeBytes() {
        return RoutingFields.textBytes(source)
                + RoutingFields.textBytes(destination)
                + Byte.BYTES
                + RoutingFields.textBytes(key)
                + RoutingFields.tableBytes(arguments);
    }

    void write(ByteBuf out) {
        RoutingFields.text(out, source);
        RoutingFields.text(out, destination);
        RoutingFields.text(out.writeBoolean(toExchange), key);
        RoutingFields.table(out, arguments);
    }

    static BindingSpec read(ByteBuf in) {
        return new BindingSpec(
                RoutingFields.text(in),
                RoutingFields.text(in),
                in.readBoolean(),
                RoutingFields.text(in),
                RoutingFields.table(in));
    }
}
