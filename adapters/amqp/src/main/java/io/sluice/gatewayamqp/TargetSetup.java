package io.sluice.gatewayamqp;

import io.vertx.core.Future;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.Attach;

/** Attaches a link on which the client sends. */
final class TargetSetup {
    private TargetSetup() {}

    /** Sets the target of the answer, unless it fails. */
    static Future<LinkRole> open(LinkEnd link, Attach asked, Attach response) {
        if (asked.getTarget() instanceof Coordinator coordinator) {
            if (Capabilities.has(coordinator.getCapabilities(), "amqp:distributed-transactions")) {
                throw LocalTransactions.notDistributed();
            }
            response.setTarget(new Coordinator()
                    .setCapabilities(Capabilities.of(
                            "amqp:local-transactions", "amqp:multi-txns-per-ssn", "amqp:multi-ssns-per-txn")));
            return Future.succeededFuture(new IncomingLink(link, link.container.transactions::control));
        }
        Target wanted = asked.getTarget() instanceof Target target ? target : new Target();
        Target granted = new Target()
                .setAddress(wanted.getAddress())
                .setDynamic(wanted.isDynamic())
                .setCapabilities(Capabilities.granted(wanted.getCapabilities()));
        MessageRelay relay = new MessageRelay(link);
        Future<?> bound = wanted.isDynamic()
                ? link.makeTemporary(wanted.getCapabilities()).onSuccess(made -> {
                    granted.setAddress(made.queue().queue());
                    relay.bind(made);
                })
                : relay.bind(wanted.getAddress(), Capabilities.form(wanted.getCapabilities()));
        return bound.map(done -> {
            link.setQueue(relay.boundName());
            response.setTarget(granted).setMaxMessageSize(link.connection.core.maxMessageBytes());
            return new IncomingLink(link, relay::relay);
        });
    }
}
