package io.sluice.tenantmanager.api;

import io.sluice.protocol.BindingSpec;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.Routing;
import io.sluice.protocol.RoutingChange;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether an API key may declare exchanges, bindings and policies, set dead-letter routes, and publish to
 * exchanges. Permissions name an exchange as if it were a queue, after {@link MappedNames} has converted its name into
 * a valid queue name.
 *
 * <p>The {@code denied} methods check the permissions that a request needs in any case. The {@code deniedAnew} methods
 * apply only to a new or changed route, and check with {@link FlowAccess} that the route gives the key no further
 * access. Each {@code denied…} method returns the error text of a refusal, or null.
 */
public final class RoutingAccess {
    private static final String ANY = FlowAccess.ANY;

    /** The options that decide where dead letters go. */
    private static final List<QueueOption<?>> ROUTE =
            List.of(QueueOption.DEAD_LETTER_QUEUE, QueueOption.DEAD_LETTER_EXCHANGE, QueueOption.DEAD_LETTER_KEY);

    /** The options that can make a queue dead-letter messages without a consumer rejecting them. */
    private static final List<QueueOption<?>> DEAD_LETTER_TRIGGERS = List.of(
            QueueOption.OVERFLOW,
            QueueOption.MAX_MESSAGES,
            QueueOption.MAX_BYTES,
            QueueOption.TTL_MS,
            QueueOption.ACK_TIMEOUT_MS,
            QueueOption.PAUSED);

    private RoutingAccess() {}

    /** Checks whether the key has the permissions for a change of an exchange, a binding or a policy. */
    public static @Nullable String denied(Principal key, String group, RoutingChange change) {
        if (change.feature() == FormatFeature.POLICIES) {
            if (!key.permissions().mayManage(group, ANY)) {
                return needs(key, "manage", group, ANY);
            }
            return change instanceof RoutingChange.PutPolicy put ? PolicyAccess.denied(key, group, put.policy()) : null;
        }
        if (change instanceof RoutingChange.DeclareExchange declare) {
            String alternate = declare.exchange().alternate();
            String denied = manage(key, group, declare.exchange().name());
            return denied != null || alternate.isEmpty() ? denied : passOn(key, group, alternate, "");
        }
        if (change instanceof RoutingChange.DeleteExchange delete) {
            return manage(key, group, delete.name());
        }
        if (change instanceof RoutingChange.FindExchange find) {
            return key.permissions().mayPublishIn(group) || key.permissions().mayConsumeIn(group)
                    ? null
                    : manage(key, group, find.name());
        }
        BindingSpec binding =
                change instanceof RoutingChange.Bind bind ? bind.binding() : ((RoutingChange.Unbind) change).binding();
        String source = MappedNames.queue(binding.source());
        return key.permissions().mayConsume(group, source)
                ? manage(key, group, binding.destination())
                : needs(key, "consume", group, source);
    }

    /**
     * Checks whether the key may create this exchange or binding; see {@link FlowAccess}. A key that is refused here
     * may still redeclare an identical one that exists already.
     */
    public static @Nullable String deniedAnew(Principal key, String group, RoutingChange change) {
        if (change instanceof RoutingChange.DeclareExchange declare
                && !declare.exchange().alternate().isEmpty()) {
            ExchangeSpec exchange = declare.exchange();
            return throughExchange(key, group, MappedNames.queue(exchange.name()), exchange.alternate(), "");
        } else if (change instanceof RoutingChange.Bind bind) {
            BindingSpec binding = bind.binding();
            return FlowAccess.deniedRoute(
                    key,
                    group,
                    MappedNames.queue(binding.source()),
                    MappedNames.queue(binding.destination()),
                    binding.toExchange());
        }
        return null;
    }

    /**
     * Checks whether the key may set these dead-letter options on a queue that it manages.
     *
     * @param named the options by label. A dead-letter routing key without an exchange is checked for the default
     *     exchange
     */
    public static @Nullable String denied(Principal key, String group, Map<String, ?> named) {
        Object exchange = named.get(QueueOption.DEAD_LETTER_EXCHANGE.label());
        Object routingKey = named.get(QueueOption.DEAD_LETTER_KEY.label());
        String deadLetters = Objects.toString(named.get(QueueOption.DEAD_LETTER_QUEUE.label()), "");
        String denied = "".equals(exchange) || exchange == null && routingKey == null
                ? null
                : passOn(key, group, Objects.toString(exchange, ""), Objects.toString(routingKey, ""));
        return denied != null || deadLetters.isEmpty() ? denied : manage(key, group, deadLetters);
    }

    /**
     * Checks whether the key may change a queue's options in this way. An existing dead-letter route is checked only if
     * the change alters it, or forces more messages into it.
     */
    public static @Nullable String deniedAnew(
            Principal key, String group, String queue, QueueOptions before, QueueOptions after) {
        String exchange = after.get(QueueOption.DEAD_LETTER_EXCHANGE);
        String deadLetters = after.get(QueueOption.DEAD_LETTER_QUEUE);
        boolean pushes = forcesMessagesOut(before, after)
                && (!exchange.isEmpty()
                        || after.get(QueueOption.OVERFLOW) == OverflowPolicy.DEAD_LETTER
                        || after.get(QueueOption.ACK_TIMEOUT_MS) > 0);
        if (!pushes && !failsSooner(before, after) && !differ(ROUTE, before, after)) {
            return null;
        } else if (!exchange.isEmpty()) {
            return throughExchange(key, group, queue, exchange, after.get(QueueOption.DEAD_LETTER_KEY));
        }
        return deadLetters.isEmpty()
                ? null
                : FlowAccess.deniedRoute(key, group, queue, deadLetters, /* toExchange= */ false);
    }

    /** Returns whether the change can force waiting or unacked messages out of a queue. */
    private static boolean forcesMessagesOut(QueueOptions before, QueueOptions after) {
        return differ(DEAD_LETTER_TRIGGERS, before, after)
                && Stream.of(
                                QueueOption.MAX_MESSAGES,
                                QueueOption.MAX_BYTES,
                                QueueOption.TTL_MS,
                                QueueOption.ACK_TIMEOUT_MS)
                        .anyMatch(limit -> after.get(limit) > 0);
    }

    /** Checks whether the key may send more of an existing queue's messages to the default dead-letter queue. */
    public static @Nullable String deniedPoison(
            Principal key, String group, String queue, QueueOptions before, QueueOptions after) {
        boolean sendsMore = differ(List.of(QueueOption.POISON, QueueOption.ACK_TIMEOUT_MS), before, after)
                || failsSooner(before, after)
                || differ(ROUTE, before, after);
        boolean hasOwnRoute = !after.get(QueueOption.DEAD_LETTER_QUEUE).isEmpty()
                || !after.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty();
        return sendsMore && !hasOwnRoute
                ? FlowAccess.deniedRead(key, group, queue, QueueOption.DEFAULT_DEAD_LETTER_QUEUE)
                : null;
    }

    /** Whether the change can send more messages to a dead-letter exchange that the queue has from a policy. */
    public static boolean sendsMore(QueueOptions before, QueueOptions after) {
        return forcesMessagesOut(before, after) || failsSooner(before, after) || differ(ROUTE, before, after);
    }

    private static boolean failsSooner(QueueOptions before, QueueOptions after) {
        return after.get(QueueOption.MAX_DELIVERIES) < before.get(QueueOption.MAX_DELIVERIES);
    }

    private static boolean differ(List<QueueOption<?>> options, QueueOptions before, QueueOptions after) {
        return options.stream().anyMatch(option -> !before.get(option).equals(after.get(option)));
    }

    static @Nullable String throughExchange(
            Principal key, String group, String from, String exchange, String routingKey) {
        return FlowAccess.deniedRoute(
                key, group, from, target(exchange, routingKey), !ExchangeSpec.isDefault(exchange));
    }

    /** Checks whether the key may publish the {@code count} validated messages at that position to the exchange. */
    public static @Nullable String denied(
            Principal key, String group, Routing routing, ByteBuffer messages, int position, int count) {
        if (key.permissions().mayPublish(group, "*")) {
            return null;
        }
        if (!ExchangeSpec.isDefault(routing.exchange())) {
            return publish(key, group, MappedNames.queue(routing.exchange()));
        }
        Set<String> queues = new LinkedHashSet<>(routing.moreKeys());
        int at = position;
        for (int i = 0; i < count; i++) {
            queues.add(MessageFormat.key(messages, at));
            at += MessageFormat.sizeBytes(messages, at);
        }
        return queues.stream()
                .map(queue -> publish(key, group, MappedNames.queue(queue)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the name whose permission a route needs. Without a routing key, the default exchange leads to any queue.
     */
    private static String target(String exchange, String routingKey) {
        String target = ExchangeSpec.isDefault(exchange) ? routingKey : exchange;
        return target.isEmpty() ? ANY : MappedNames.queue(target);
    }

    private static @Nullable String passOn(Principal key, String group, String exchange, String routingKey) {
        String name = target(exchange, routingKey);
        return key.permissions().mayManage(group, name) ? null : publish(key, group, name);
    }

    private static @Nullable String publish(Principal key, String group, String name) {
        return key.permissions().mayPublish(group, name) ? null : needs(key, "publish", group, name);
    }

    private static @Nullable String manage(Principal key, String group, String unmapped) {
        String name = MappedNames.queue(unmapped);
        return key.permissions().mayManage(group, name) ? null : needs(key, "manage", group, name);
    }

    private static String needs(Principal key, String verb, String group, String name) {
        return "key '" + key.keyName() + "' needs the permission " + verb + ":" + group + "/" + name + " for this";
    }
}
