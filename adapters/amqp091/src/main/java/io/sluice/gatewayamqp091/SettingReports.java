package io.sluice.gatewayamqp091;

import static io.sluice.metrics.SettingTable.AMQP_0_9_1;
import static io.sluice.protocol.RabbitArguments.CONSUMER_TIMEOUT;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.Operations.DeclareResult;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.ExchangeType;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.tenantmanager.api.QueueView;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reports the arguments and flags of a connection's accepted methods that have no effect. */
record SettingReports(ClientConnection connection, VirtualHost host) {
    private static final SettingScope QUEUE = AMQP_0_9_1.scope("queue argument");
    private static final SettingScope EXISTING = AMQP_0_9_1.scope("argument for an existing queue");
    private static final SettingScope EXCHANGE = AMQP_0_9_1.scope("exchange argument");
    private static final SettingScope OTHER_TYPE = AMQP_0_9_1.scope("argument of another exchange type");
    private static final SettingScope BINDING = AMQP_0_9_1.scope("binding argument");
    private static final SettingScope CONSUMER = AMQP_0_9_1.scope("consumer argument");
    private static final SettingScope FIELD = AMQP_0_9_1.scope("method field");
    private static final Map<String, SettingScope> BY_QUEUE_TYPE = Map.of(
            "classic", AMQP_0_9_1.scope("argument of a classic queue"),
            "quorum", AMQP_0_9_1.scope("argument of a quorum queue"),
            "stream", AMQP_0_9_1.scope("argument of a stream"));

    private static final String INVALID_TIMEOUT = CONSUMER_TIMEOUT + " with an invalid type or value";
    private static final String EARLY_TIMEOUT = CONSUMER_TIMEOUT + " before format version 7";

    /** The option that shows whether an existing queue does what an argument requests. */
    private static final Map<String, QueueOption<?>> OPTIONS = Map.ofEntries(
            Map.entry(RabbitArguments.QUEUE_TYPE, QueueOption.FORM),
            Map.entry(CONSUMER_TIMEOUT, QueueOption.ACK_TIMEOUT_MS),
            Map.entry("x-message-ttl", QueueOption.TTL_MS),
            Map.entry("x-max-length", QueueOption.MAX_MESSAGES),
            Map.entry("x-max-length-bytes", QueueOption.MAX_BYTES),
            Map.entry("x-overflow", QueueOption.OVERFLOW),
            Map.entry("x-max-priority", QueueOption.PRIORITY),
            Map.entry("x-single-active-consumer", QueueOption.CONSUMER_MODE),
            Map.entry("x-dead-letter-exchange", QueueOption.DEAD_LETTER_EXCHANGE),
            Map.entry("x-dead-letter-routing-key", QueueOption.DEAD_LETTER_KEY),
            Map.entry("x-delivery-limit", QueueOption.MAX_DELIVERIES),
            Map.entry("x-max-age", QueueOption.MAX_AGE_MS));

    void queueDeclared(QueueDeclaration wanted, Map<String, @Nullable Object> arguments, DeclareResult now) {
        // Generated names would use up the tenant's reports.
        String address = wanted.serverNamed() ? "" : host.address(wanted.name());
        SettingScope ofType = Objects.requireNonNull(
                BY_QUEUE_TYPE.get(Objects.toString(arguments.get(RabbitArguments.QUEUE_TYPE), "classic")));
        arguments.forEach((name, value) -> {
            SettingScope scope = ofType.treatment(name) == null ? QUEUE : ofType;
            connection.reportIgnored(scope.ignored(nameOf(name, arguments), value), address);
        });
        if (!now.created()) {
            redeclared(wanted, arguments.keySet(), now, address);
        }
    }

    /**
     * Reports what a declaration requests and the existing queue lacks. An argument that the queue's first declaration
     * had too is not reported, since only an operator can have changed its option.
     */
    private void redeclared(QueueDeclaration wanted, Set<String> arguments, DeclareResult now, String address) {
        QueueView view = now.temporary() ? null : host.defined(wanted.name());
        if (view == null && !now.temporary()) {
            return;
        }
        QueueOptions current = view == null ? now.spec().options() : view.options();
        Map<String, String> recorded = QueueDeclaration.entries(
                view == null ? now.spec().note() : view.labels().getOrDefault(QueueDeclaration.LABEL, ""));
        Map<String, String> sent = QueueDeclaration.entries(wanted.spec().note());
        QueueOptions requested = wanted.spec().options();
        for (String name : arguments) {
            QueueOption<?> option = OPTIONS.get(name);
            boolean isRecorded = sent.containsKey(name) && Objects.equals(sent.get(name), recorded.get(name));
            if (option != null
                    && sent.containsKey(name)
                    && !isRecorded
                    && !requested.get(option).equals(current.get(option))) {
                connection.reportIgnored(EXISTING.ignored(name), address);
            }
        }
        if (wanted.spec().idleMs() > 0 && now.spec().idleMs() == 0) {
            connection.reportIgnored(EXISTING.ignored("x-expires"), address);
        }
        if (wanted.spec().autoDelete() && !now.spec().autoDelete()) {
            connection.reportIgnored(EXISTING.ignored("auto-delete"), address);
        }
    }

    void exchangeDeclared(ExchangeSpec exchange, Set<String> arguments) {
        for (String name : arguments) {
            boolean isUsed = name.equals(ExchangeSpec.DELAYED_TYPE)
                    ? exchange.type() == ExchangeType.X_DELAYED_MESSAGE
                    : exchange.routesAs() == ExchangeType.X_CONSISTENT_HASH;
            SettingScope scope = isUsed || OTHER_TYPE.treatment(name) == null ? EXCHANGE : OTHER_TYPE;
            connection.reportIgnored(scope.ignored(name), host.address(exchange.name()));
        }
    }

    /** Checks only the arguments that begin with {@code x-} and are not compared. The others are the user's headers. */
    void bound(BindingSpec binding) {
        // Generated names would use up the tenant's reports.
        boolean namesQueue = !binding.toExchange() && !binding.destination().startsWith(MappedNames.GENERATED_PREFIX);
        String address = host.address(namesQueue ? binding.destination() : binding.source());
        if (!binding.arguments().getOrDefault(BindingSpec.MATCH, "").endsWith("-with-x")) {
            for (String name : binding.arguments().keySet()) {
                if (name.startsWith("x-")) {
                    connection.reportIgnored(BINDING.ignored(name), address);
                }
            }
        }
    }

    void consumed(String queue, boolean noLocal, Map<String, @Nullable Object> arguments) {
        // Generated names would use up the tenant's reports.
        String address = queue.startsWith(MappedNames.GENERATED_PREFIX) || queue.equals(ReplyNames.PSEUDO_QUEUE)
                ? ""
                : host.address(queue);
        if (noLocal) {
            connection.reportIgnored(FIELD.ignored("no-local"), address);
        }
        arguments.forEach((name, value) -> {
            IgnoredSetting ignored;
            if (name.equals(ConsumeRequest.STREAM_OFFSET) && !host.isStream(queue)) {
                ignored = CONSUMER.ignored(name + " without a stream");
            } else if (name.equals("x-priority")
                    && host.isStream(queue)
                    && !Long.valueOf(0).equals(value)) {
                ignored = CONSUMER.ignored(name + " with a stream");
            } else {
                ignored = CONSUMER.ignored(nameOf(name, arguments), value);
            }
            connection.reportIgnored(ignored, address);
        });
    }

    void mandatoryReplySent() {
        connection.reportIgnored(FIELD.ignored("mandatory for a direct reply"), "");
    }

    /** Returns the name under which the table has the argument. */
    private String nameOf(String argument, Map<String, @Nullable Object> arguments) {
        if (!argument.equals(CONSUMER_TIMEOUT)) {
            return argument;
        } else if (RabbitArguments.consumerTimeoutMs(arguments) == 0) {
            return INVALID_TIMEOUT;
        }
        return FormatFeature.TIMED_PULLS.isIn(host.directory().version()) ? argument : EARLY_TIMEOUT;
    }
}
