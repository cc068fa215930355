package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.session.GatewayRequests;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.RabbitEncoder;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.RoutingChange;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Declares and deletes exchanges and bindings. */
final class ExchangeMethods {
    private static final String ALTERNATE = "alternate-exchange";

    private final VirtualHost host;
    private final GatewayRequests requests;
    private final QueueMethods queues;
    private final SettingReports settings;
    private final PropertyReports properties;

    ExchangeMethods(RabbitSession session) {
        this.host = session.host;
        this.requests = session.requests;
        this.queues = session.queues;
        this.settings = session.settings;
        this.properties = session.properties;
    }

    Future<MethodResponse> declare(FieldReader in) {
        String name = in.name();
        String type = in.shortText();
        FieldReader.Bits flags = in.bits();
        boolean passive = flags.at(0);
        if (passive) {
            return apply(new RoutingChange.FindExchange(name), MethodId.EXCHANGE_DECLARE_OK, flags.at(4));
        }
        ExchangeType known = type(type);
        Map<String, @Nullable Object> table = in.table();
        ExchangeSpec exchange = exchange(name, known, flags, table);
        return apply(new RoutingChange.DeclareExchange(exchange), MethodId.EXCHANGE_DECLARE_OK, flags.at(4))
                .onSuccess(declared -> settings.exchangeDeclared(exchange, table.keySet()))
                .onSuccess(declared -> properties.declared(exchange));
    }

    private static ExchangeType type(String label) {
        ExchangeType type = ExchangeType.find(label);
        if (type == null) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "unknown exchange type '" + label + "': use " + ExchangeType.LABELS);
        }
        return type;
    }

    private static ExchangeSpec exchange(
            String name, ExchangeType type, FieldReader.Bits flags, Map<String, @Nullable Object> table) {
        Map<String, String> arguments = new HashMap<>();
        if (type.isPlugIn()) {
            ExchangeSpec.ARGUMENTS.forEach(each -> text(table, each).ifPresent(value -> arguments.put(each, value)));
        }
        String alternate = text(table, ALTERNATE)
                .map(other -> other.isEmpty() ? ExchangeSpec.DEFAULT_NAME : other)
                .orElse("");
        return new ExchangeSpec(name, type, flags.at(1), flags.at(2), flags.at(3), alternate, arguments);
    }

    private static Optional<String> text(Map<String, @Nullable Object> table, String argument) {
        if (table.get(argument) instanceof String text) {
            return Optional.of(text);
        }
        if (table.containsKey(argument)) {
            throw ReplyCode.PRECONDITION_FAILED.because("invalid arg '" + argument + "': use a string");
        }
        return Optional.empty();
    }

    Future<MethodResponse> delete(FieldReader in) {
        String name = in.name();
        FieldReader.Bits flags = in.bits();
        return apply(new RoutingChange.DeleteExchange(name, flags.at(0)), MethodId.EXCHANGE_DELETE_OK, flags.at(1));
    }

    Future<MethodResponse> bindExchange(boolean bind, FieldReader in) {
        String destination = in.name();
        String source = in.name();
        String key = in.shortText();
        boolean noWait = in.bits().at(0);
        BindingSpec binding = new BindingSpec(source, destination, /* toExchange= */ true, key, arguments(in.table()));
        return change(bind, binding, bind ? MethodId.EXCHANGE_BIND_OK : MethodId.EXCHANGE_UNBIND_OK, noWait);
    }

    /** @param implied whether the client left the queue's name out; then an empty key means that name too */
    Future<MethodResponse> bindQueue(boolean bind, String queue, boolean implied, FieldReader in) {
        String source = in.name();
        String key = in.shortText();
        boolean noWait = bind && in.bits().at(0);
        BindingSpec binding = new BindingSpec(
                source, queue, /* toExchange= */ false, implied && key.isEmpty() ? queue : key, arguments(in.table()));
        return queues.checkOwner(queue)
                .compose(allowed ->
                        change(bind, binding, bind ? MethodId.QUEUE_BIND_OK : MethodId.QUEUE_UNBIND_OK, noWait));
    }

    private Future<MethodResponse> change(boolean bind, BindingSpec binding, MethodId response, boolean noWait) {
        return bind
                ? apply(new RoutingChange.Bind(binding), response, noWait)
                        .onSuccess(bound -> settings.bound(binding))
                        .onSuccess(bound -> properties.bound(binding))
                : apply(new RoutingChange.Unbind(binding), response, noWait);
    }

    private static Map<String, String> arguments(Map<String, @Nullable Object> table) {
        Map<String, String> texts = new HashMap<>();
        table.forEach((name, value) -> {
            RabbitEncoder.extract(texts, name, value == null ? BindingSpec.PRESENT : value, MessageBounds.WIDE);
            if (!texts.containsKey(name)) {
                throw ReplyCode.PRECONDITION_FAILED.because("invalid binding argument '" + name
                        + "': use a number, a boolean, or a text of at most " + Interchange.MAX_VALUE_BYTES + " bytes");
            }
        });
        return texts;
    }

    private Future<MethodResponse> apply(RoutingChange change, MethodId response, boolean noWait) {
        return requests.ask(session -> session.changeRouting(host.group(), change))
                .map(MethodResponse.of(response).unless(noWait));
    }
}
