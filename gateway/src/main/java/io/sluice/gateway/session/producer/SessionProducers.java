package io.sluice.gateway.session.producer;

import io.sluice.config.OverdraftPurpose;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.lookup.DurabilityNotices;
import io.sluice.gateway.session.lookup.QueueLookup;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.SessionHeap;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Names;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Opens the producers of one session, within its permissions and limits. Also closes them when the session ends, or
 * when their group is replaced or loses its memory shard.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class SessionProducers {
    private final SessionScope scope;
    private final QueueLookup lookup;
    private final DurabilityNotices durabilities;
    private final PartitionNotices partitions;
    private final Handles<ProducerSession> producers;
    /** The consumers whose deliveries a transaction may settle. */
    private final Handles<ClientConsumer> consumers;

    private boolean ended;

    public SessionProducers(
            SessionScope scope,
            QueueLookup lookup,
            DurabilityNotices durabilities,
            PartitionNotices partitions,
            Handles<ProducerSession> producers,
            Handles<ClientConsumer> consumers) {
        this.scope = scope;
        this.lookup = lookup;
        this.durabilities = durabilities;
        this.partitions = partitions;
        this.producers = producers;
        this.consumers = consumers;
    }

    /**
     * Opens a producer. Over the tenant's rate of operations, a producer that the client requested is refused. An
     * <em>internal</em> producer, which the protocol opens on its own, waits instead.
     */
    public Future<ClientProducer> openProducer(ClientProducer.OpenRequest request, ClientProducer.Listener listener) {
        if (request.internal()) {
            Promise<ClientProducer> opened = Promise.promise();
            openWhenAllowed(request, listener, opened);
            return opened.future();
        }
        return scope.awaitingTokens.operation(TextHeap.bytes(request.group()) + TextHeap.bytes(request.name()), () -> {
            scope.takeOperations(SessionScope.OPERATIONS_EACH);
            return open(request, listener);
        });
    }

    /**
     * Opens an internal producer once the tenant is within its rate of operations; it would get no credit sooner
     * anyway. If the session ends first, {@code opened} never completes.
     */
    private void openWhenAllowed(
            ClientProducer.OpenRequest request, ClientProducer.Listener listener, Promise<ClientProducer> opened) {
        if (!ended && !scope.flow.operations.holds(() -> openWhenAllowed(request, listener, opened))) {
            scope.connection.ask(stillOpen -> open(request, listener)).onComplete(opened);
        }
    }

    /** Counts a refusal as one rejected message, since the client's messages will not reach a producer. */
    private Future<ClientProducer> open(ClientProducer.OpenRequest request, ClientProducer.Listener listener) {
        try {
            return checkAndOpen(request, listener);
        } catch (Refusal refusal) {
            scope.flow.stats.rejected(refusal.code).add(1);
            throw refusal;
        }
    }

    private Future<ClientProducer> checkAndOpen(ClientProducer.OpenRequest request, ClientProducer.Listener listener) {
        int max = scope.loop.settings().maxProducersPerConnection();
        String name = request.name();
        GroupView group = lookup.group(request.group());
        if (producers.size() >= max) {
            String message = "this connection has reached its limit of " + max
                    + " producers (gateway.maxProducersPerConnection): close one, or open another connection";
            throw Refusal.of(ErrorCode.QUOTA_EXCEEDED, message);
        } else if (!name.isEmpty() && !Names.isValid(name)) {
            throw Refusal.of(ErrorCode.FORBIDDEN, String.valueOf(Names.problem("producer name", name)));
        } else if (group == null) {
            throw Refusal.of(
                    ErrorCode.NOT_FOUND,
                    "there is no queue group " + shortened(request.group())
                            + QueueRef.partitionRemedy(shortened(request.group())));
        } else if (!mayProduce(group.name(), name)) {
            String message = "API key " + scope.principal.keyName() + " may not publish in queue group " + group.name();
            throw Refusal.of(ErrorCode.FORBIDDEN, message);
        }
        // The first producer, and any of an internal connection, may use the overdraft. So every admitted client can
        // publish, and can commit its acks.
        if (producers.size() > 0 && !scope.protocolHas(Trait.INTERNAL)) {
            SessionScope.requireHeap(scope.heap.clients, SessionHeap.PRODUCER_BYTES);
        } else {
            SessionScope.requireOverdraft(scope.heap.clients, SessionHeap.PRODUCER_BYTES, OverdraftPurpose.ACK);
        }
        durabilities.notifyOf(group);
        partitions.notifyOf(request.group());
        ProducerSession producer = new ProducerSession(scope, producers, consumers, request, group, listener);
        producers.addOpening(producer);
        return producer.opened.future();
    }

    /**
     * Returns whether the API key may open the producer. A key that only consumes may open one to commit its acks: with
     * the name prefix for transactions, or without a name if its protocol commits that way.
     */
    private boolean mayProduce(String group, String producerName) {
        Permissions permissions = scope.principal.permissions();
        return permissions.mayPublishIn(group)
                || (producerName.startsWith(OpenProducer.TRANSACTION_PREFIX)
                                || producerName.isEmpty() && scope.protocolHas(Trait.COMMITS_ANONYMOUSLY))
                        && permissions.mayConsumeIn(group);
    }

    private static String shortened(String name) {
        return name.length() <= Names.MAX_CHARS ? name : name.substring(0, Names.MAX_CHARS) + "…";
    }

    /** Closes the producers whose memory shard has lost its state. */
    public void onMemoryShardLost(int memoryShard, String reason) {
        for (ProducerSession producer : producers.open()) {
            if (producer.route().shard() == memoryShard) {
                producer.closeAsLost(reason);
            }
        }
    }

    /** Closes the producers whose queue group was deleted and created again. A deletion alone closes none. */
    public void closeReplaced() {
        producers.open().forEach(producer -> producer.closeIfReplaced(lookup.group(producer.route().group)));
    }

    public void onWritable() {
        producers.open().forEach(ProducerSession::raiseCredit);
    }

    public void end() {
        ended = true;
        producers.open().forEach(ProducerSession::end);
        producers.opening().forEach(ProducerSession::end);
    }
}
