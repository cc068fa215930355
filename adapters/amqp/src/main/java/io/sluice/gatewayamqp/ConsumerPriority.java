package io.sluice.gatewayamqp;

import io.sluice.protocol.ConsumerRank;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.jspecify.annotations.Nullable;

/** Reads a consumer's priority in the notations of Artemis, ActiveMQ and RabbitMQ. */
final class ConsumerPriority {
    private static final List<Symbol> LINK_PROPERTIES =
            List.of(Symbol.valueOf("priority"), Symbol.valueOf("rabbitmq:priority"));
    private static final List<String> ADDRESS_PARAMETERS = List.of("consumer-priority", "consumer.priority");
    private static final String INTEGER = "-?[0-9]{1,18}";

    private ConsumerPriority() {}

    /** Whether the link's properties or its source's address have a priority that {@link #of} cannot read. */
    static boolean isInvalid(Attach attach, @Nullable String address) {
        Map<Symbol, Object> properties = Objects.requireNonNullElse(attach.getProperties(), Map.of());
        AddressParameters parameters = AddressParameters.of(address);
        return LINK_PROPERTIES.stream().map(properties::get).anyMatch(any -> any != null && !(any instanceof Number))
                || ADDRESS_PARAMETERS.stream()
                        .map(parameters::get)
                        .anyMatch(any -> any != null && !any.matches(INTEGER));
    }

    /** Returns the priority in the link's properties, or else that in its source's address, or else 0. */
    static int of(Attach attach, @Nullable String address) {
        Map<Symbol, Object> properties = attach.getProperties();
        for (Symbol name : LINK_PROPERTIES) {
            if (properties != null && properties.get(name) instanceof Number priority) {
                return ConsumerRank.nearestPriority(priority.longValue());
            }
        }
        AddressParameters parameters = AddressParameters.of(address);
        for (String name : ADDRESS_PARAMETERS) {
            String priority = parameters.get(name);
            if (priority != null && priority.matches(INTEGER)) {
                return ConsumerRank.nearestPriority(Long.parseLong(priority));
            }
        }
        return 0;
    }
}
