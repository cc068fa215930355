package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gatewayamqp091.codec.ContentProperties.Field;
import io.sluice.gatewayamqp091.message.RabbitEncoder;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.DelayHeader;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.QueueView;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the properties of a connection's messages that have no effect. Only the shard knows exchanges and bindings, so
 * this class relies on what the connection itself has declared.
 */
final class PropertyReports {
    private static final SettingScope PROPERTY = SettingTable.AMQP_0_9_1.scope("message property");
    private static final int MAX_EXCHANGES = 64;
    private static final int JMS_DEFAULT_PRIORITY = 4;

    /** Values that request no delay. A message that was delayed and is published again has a negative one. */
    private static final Pattern NO_DELAY = Pattern.compile("(-\\d[\\d.E]*|0(\\.\\d+)?)?");

    private final ClientConnection connection;
    private final VirtualHost host;

    /** Whether an exchange is known to delay nothing, by the hash of its name, which keeps the map small. */
    private final Int2ObjectOpenHashMap<Boolean> isPlain = new Int2ObjectOpenHashMap<>(1);

    PropertyReports(ClientConnection connection, VirtualHost host) {
        this.connection = connection;
        this.host = host;
    }

    void declared(ExchangeSpec exchange) {
        boolean mayDelay = exchange.type() == ExchangeType.X_DELAYED_MESSAGE
                || !exchange.alternate().isEmpty();
        if (mayDelay || !isPlain.containsKey(exchange.name().hashCode())) {
            remember(exchange.name(), !mayDelay);
        }
    }

    void bound(BindingSpec binding) {
        if (binding.toExchange()) {
            remember(binding.source(), /* plain= */ false);
        }
    }

    private void remember(String exchange, boolean plain) {
        if (isPlain.size() < MAX_EXCHANGES || isPlain.containsKey(exchange.hashCode())) {
            isPlain.put(exchange.hashCode(), Boolean.valueOf(plain));
        }
    }

    /** Returns the task that reports the message's properties once it is accepted, or null if all have an effect. */
    @Nullable
    Runnable check(RabbitMessage message) {
        IgnoredSetting delay = ignoredDelay(message);
        IgnoredSetting priority = ignoredPriority(message);
        IgnoredSetting expiration = ignoredExpiration(message);
        if (delay == null && priority == null && expiration == null) {
            return null;
        }
        String target = message.exchange().isEmpty() ? message.routingKey() : message.exchange();
        // Generated names would use up the tenant's reports.
        String address = target.startsWith(MappedNames.GENERATED_PREFIX) || ReplyNames.isReply(target)
                ? ""
                : host.address(target);
        return () -> {
            connection.reportIgnored(delay, address);
            connection.reportIgnored(priority, address);
            connection.reportIgnored(expiration, address);
        };
    }

    private @Nullable IgnoredSetting ignoredDelay(RabbitMessage message) {
        Object value = message.properties().headers().get(DelayHeader.NAME);
        if (value == null) {
            return null;
        }
        Map<String, String> stored = new HashMap<>();
        RabbitEncoder.extract(stored, DelayHeader.NAME, value, MessageBounds.WIDE);
        if (DelayHeader.delayMs(stored) == 0) {
            String text = stored.getOrDefault(DelayHeader.NAME, value.toString());
            return NO_DELAY.matcher(text).matches() ? null : PROPERTY.ignored("x-delay that is no number");
        }
        String exchange = message.exchange();
        boolean isBuiltIn = exchange.isEmpty() || exchange.startsWith("amq.");
        return isPlain.getOrDefault(exchange.hashCode(), Boolean.valueOf(isBuiltIn))
                ? PROPERTY.ignored("x-delay without a delayed exchange")
                : null;
    }

    private @Nullable IgnoredSetting ignoredPriority(RabbitMessage message) {
        int priority = message.properties().priority();
        boolean isSet = priority > 0 && priority != JMS_DEFAULT_PRIORITY;
        QueueView queue = isSet ? queueOf(message) : null;
        if (queue == null || queue.options().get(QueueOption.PRIORITY)) {
            return null;
        }
        return PROPERTY.ignored(
                isStreamOrState(queue)
                        ? "priority in a stream or state queue"
                        : "priority in a queue without priorities");
    }

    private @Nullable IgnoredSetting ignoredExpiration(RabbitMessage message) {
        QueueView queue = message.properties().has(Field.EXPIRATION) ? queueOf(message) : null;
        return queue != null && isStreamOrState(queue)
                ? PROPERTY.ignored("expiration in a stream or state queue")
                : null;
    }

    /** Returns null unless the message goes through the default exchange to a queue that is not temporary. */
    private @Nullable QueueView queueOf(RabbitMessage message) {
        return message.exchange().isEmpty() ? host.defined(message.routingKey()) : null;
    }

    private static boolean isStreamOrState(QueueView queue) {
        GroupForm type = queue.options().get(QueueOption.FORM);
        return type == GroupForm.STREAM || type == GroupForm.STATE;
    }
}
