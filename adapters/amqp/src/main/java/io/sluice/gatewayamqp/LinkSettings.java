package io.sluice.gatewayamqp;

import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import java.util.Map;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.DeleteOnClose;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.apache.qpid.protonj2.types.transport.Role;
import org.jspecify.annotations.Nullable;

/**
 * Reports the settings of a connection or a link that have no effect.
 *
 * @param queue the queue or exchange of the link as {@code group/name}, or empty
 */
record LinkSettings(Container container, String queue) {
    private static final SettingScope OPEN = SettingTable.AMQP_1_0.scope("field of open");
    private static final SettingScope CAPABILITIES = SettingTable.AMQP_1_0.scope("capability");
    private static final SettingScope FIELDS = SettingTable.AMQP_1_0.scope("field of a link");
    private static final SettingScope PROPERTIES = SettingTable.AMQP_1_0.scope("property of a link");
    private static final SettingScope OUTCOMES = SettingTable.AMQP_1_0.scope("outcome");

    private static final Symbol ENFORCEMENT_POLICY = Symbol.valueOf("sole-connection-enforcement-policy");

    /** Further names of one list are not reported, which limits the work for a frame. */
    private static final int MAX_NAMES = 32;

    /** @param lacksClaim whether the client has requested a unique client id in vain */
    void opened(Open open, boolean lacksClaim) {
        capabilities(open.getDesiredCapabilities());
        String hostname = open.getHostname();
        String tenant = "vhost:" + container.connection.gateway.caller().key().tenant();
        if (hostname != null
                && hostname.startsWith("vhost:")
                && !hostname.equals("vhost:/")
                && !(hostname + "/").startsWith(tenant + "/")) {
            report(OPEN, "hostname with another vhost");
        }
        if (lacksClaim) {
            report(OPEN, "unique client id without access");
        }
        if (open.getProperties() != null
                && open.getProperties().get(ENFORCEMENT_POLICY) instanceof Number policy
                && policy.intValue() != 0) {
            report(OPEN, ENFORCEMENT_POLICY.toString());
        }
    }

    /** Checks the fields that every accepted attach can have. */
    void attached(Attach asked) {
        capabilities(asked.getDesiredCapabilities());
        properties(asked.getProperties());
        if (asked.getUnsettled() != null && !asked.getUnsettled().isEmpty()) {
            report(FIELDS, "unsettled");
        }
        if (asked.getRole() == Role.RECEIVER) {
            receiver(asked);
        } else if (asked.getTarget() instanceof Target target) {
            capabilities(target.getCapabilities());
            properties(target.getDynamicNodeProperties());
            address(target.isDynamic() ? null : target.getAddress());
        } else if (asked.getTarget() instanceof Coordinator coordinator) {
            capabilities(coordinator.getCapabilities());
        }
    }

    private void receiver(Attach asked) {
        if (asked.getReceiverSettleMode() == ReceiverSettleMode.SECOND) {
            report(FIELDS, "rcv-settle-mode=second");
        }
        UnsignedLong maxBytes = asked.getMaxMessageSize();
        if (maxBytes != null
                && maxBytes.longValue() > 0
                && maxBytes.longValue() < container.connection.core.maxMessageBytes()) {
            report(FIELDS, "max-message-size");
        }
        Source source = asked.getSource();
        if (ConsumerPriority.isInvalid(asked, source == null ? null : source.getAddress())) {
            report(PROPERTIES, "priority that is no number");
        }
        if (source != null) {
            capabilities(source.getCapabilities());
            properties(source.getDynamicNodeProperties());
            address(source.isDynamic() ? null : source.getAddress());
        }
    }

    /** Checks the fields of a source whose effect depends on the queue type. */
    void subscribed(Source source, FoundQueue found, boolean noLocal) {
        if (found.actsAsQueue() && noLocal) {
            report(FIELDS, "no-local filter of a queue");
        }
        if (found.actsAsQueue() || !found.subscription().isEmpty()) {
            return;
        }
        if (Symbol.valueOf("move").equals(source.getDistributionMode())
                && !Capabilities.has(source.getCapabilities(), "shared")) {
            report(FIELDS, "distribution-mode=move");
        }
        if (source.getTimeout() != null && !source.getTimeout().equals(UnsignedInteger.ZERO)) {
            report(FIELDS, "timeout");
        }
        if (source.getExpiryPolicy() == TerminusExpiryPolicy.NEVER && source.getDurable() == TerminusDurability.NONE) {
            report(FIELDS, "expiry-policy=never without durable");
        }
    }

    /** Checks the syntax and the parameters of an address that has led to a queue. */
    void address(@Nullable String address) {
        if (queue.isEmpty()) {
            return;
        }
        container.connection.core.reportIgnored(AddressSyntax.ignored(address), queue);
        AddressParameters parameters = AddressParameters.of(address);
        if (parameters.values().isEmpty()) {
            return;
        }
        if (parameters.hasKnown()) {
            parameters.values().keySet().forEach(name -> report(AddressParameters.SETTINGS, name));
        }
        if (!container.destinations.omitsParameters(address)) {
            report(AddressParameters.SETTINGS, "parameters in a name");
        }
    }

    private void capabilities(Symbol @Nullable [] names) {
        for (int i = 0; names != null && i < Math.min(names.length, MAX_NAMES); i++) {
            report(CAPABILITIES, String.valueOf(names[i]));
        }
    }

    /** Checks the properties of an attach, of a flow, or of a dynamic node. */
    void properties(@Nullable Map<Symbol, Object> properties) {
        if (properties == null) {
            return;
        }
        properties.entrySet().stream().limit(MAX_NAMES).forEach(each -> {
            Object value = each.getValue() instanceof DeleteOnClose ? "delete-on-close" : "other";
            container.connection.core.reportIgnored(PROPERTIES.ignored(String.valueOf(each.getKey()), value), queue);
        });
    }

    /** Checks the state that a receiver has given to a delivery. */
    static void outcome(ConsumerLink consumer, @Nullable DeliveryState state) {
        Object outcome = state instanceof TransactionalState pending ? pending.getOutcome() : state;
        if (outcome instanceof Modified modified
                && modified.getMessageAnnotations() != null
                && !modified.getMessageAnnotations().isEmpty()) {
            consumer.link.settings().report(OUTCOMES, "message-annotations of modified");
        }
    }

    private void report(SettingScope scope, String name) {
        container.connection.core.reportIgnored(scope.ignored(name), queue);
    }
}
