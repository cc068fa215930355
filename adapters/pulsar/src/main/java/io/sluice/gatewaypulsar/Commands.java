package io.sluice.gatewaypulsar;

import io.netty.buffer.ByteBuf;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaypulsar.wire.Command;
import io.sluice.gatewaypulsar.wire.CommandType;
import io.sluice.gatewaypulsar.wire.ConnectRequest;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.gatewaypulsar.wire.Malformed;
import io.sluice.gatewaypulsar.wire.ProducerRequest;
import io.sluice.gatewaypulsar.wire.Reply;
import io.sluice.gatewaypulsar.wire.SubscribeRequest;
import io.vertx.core.Future;
import java.util.function.LongConsumer;

/**
 * Passes each command of a client that has logged in to the class that serves it, and writes the response. A request
 * is charged here until it has its response. <em>Confined to:</em> the connection's event loop.
 */
final class Commands {
    /** What an open request takes beside two copies of its command. */
    private static final int REQUEST_BYTES = 1_500;

    private static final int FIRST_OF_TRANSACTIONS = 50;
    private static final int LAST_OF_TRANSACTIONS = 63;

    private final PulsarLink link;
    private final ClientSettings settings;
    private final Lookups lookups;
    private final TopicWatches watches;
    private final SubscriptionNames names;
    private final Schemas schemas;
    private final Producers producers;
    private final Consumers consumers;

    Commands(PulsarLink link) {
        this.link = link;
        Topics topics = new Topics(link.loop, link.gateway);
        this.settings = new ClientSettings(link, topics);
        this.lookups = new Lookups(link, topics);
        this.watches = new TopicWatches(link, topics);
        this.names = new SubscriptionNames(topics, new QueueChanges(link.loop, link.gateway));
        this.schemas = new Schemas(link, topics);
        this.producers = new Producers(link, topics, schemas);
        this.consumers = new Consumers(link, topics, schemas);
    }

    /**
     * Throws {@link Malformed}.
     *
     * @param rest the frame after the command; valid only during the call
     */
    void serve(Command command, ByteBuf rest) {
        switch (command.type()) {
            case SEND -> producers.send(command, rest);
            case FLOW -> consumers.flow(command);
            case REDELIVER -> consumers.redeliver(command);
            case PING -> link.send(Reply.pong());
            case PONG -> {}
            case AUTH_RESPONSE -> link.renew(ConnectRequest.renewedSecret(command.fields()));
            default -> request(command);
        }
    }

    private void request(Command command) {
        if (!command.awaitsResponse() && command.type() != CommandType.ACK) {
            throw new Malformed("command " + command.number() + " is out of place, or has no request id");
        }
        Future<Reply> response;
        try {
            response = respond(command, command.requestId());
        } catch (Declined | Refusal refused) {
            response = Future.failedFuture(refused);
        }
        if (command.awaitsResponse()) {
            long heldBytes = response.isComplete() ? 0 : REQUEST_BYTES + 2L * command.sizeBytes();
            // A standby repeats its SUBSCRIBE to a busy subscription for ever, and each attempt waits.
            LongConsumer charge = command.type() == CommandType.SUBSCRIBE ? link::retain : link::hold;
            charge.accept(heldBytes);
            response.otherwise(cause -> Reply.refusal(
                            command.type(), command.requestId(), command.ownerId(), PulsarLoop.explain(cause)))
                    .onSuccess(reply -> {
                        charge.accept(-heldBytes);
                        link.send(reply);
                    });
        }
    }

    private Future<Reply> respond(Command command, long id) {
        Fields fields = command.fields();
        return switch (command.type()) {
            case ACK -> consumers.ack(command);
            case PARTITIONED_METADATA -> Future.succeededFuture(lookups.partitions(id, fields));
            case LOOKUP -> Future.succeededFuture(Reply.lookup(id));
            case GET_TOPICS -> lookups.list(id, fields);
            case WATCH_TOPIC_LIST -> watches.watch(id, fields);
            case WATCH_TOPIC_LIST_CLOSE -> {
                watches.close(fields);
                yield Future.succeededFuture(Reply.success(id));
            }
            case PRODUCER ->
                producers.open(id, ProducerRequest.read(fields)).onSuccess(opened -> settings.checkProducer(fields));
            case CLOSE_PRODUCER -> producers.close(command.ownerId()).map(Reply.success(id));
            case SUBSCRIBE ->
                watches.subscribe(
                                SubscribeRequest.read(fields),
                                request -> consumers.subscribe(request, SubscribeRequest.schemaIn(fields)))
                        .onSuccess(opened -> settings.checkConsumer(fields))
                        .onSuccess(opened -> keepName(SubscribeRequest.read(fields)))
                        .map(Reply.success(id));
            case CLOSE_CONSUMER -> consumers.close(command.ownerId()).map(Reply.success(id));
            case UNSUBSCRIBE -> consumers.unsubscribe(command.ownerId()).map(Reply.success(id));
            case SEEK -> consumers.seek(command).map(Reply.success(id));
            case GET_LAST_MESSAGE_ID -> consumers.lastMessageId(id, command.ownerId());
            case GET_SCHEMA -> schemas.get(id, fields);
            case GET_OR_CREATE_SCHEMA -> schemas.getOrCreate(id, fields);
            default ->
                throw command.number() >= FIRST_OF_TRANSACTIONS && command.number() <= LAST_OF_TRANSACTIONS
                        ? Declined.transactions()
                        : Declined.notAllowed("Sluice does not serve command " + command.number()
                                + " of Pulsar's protocol: use Sluice's admin API");
        };
    }

    private void keepName(SubscribeRequest request) {
        if (request.durable()) {
            names.keep(TopicName.parse(request.topic()), request.subscription());
        }
    }

    void writable() {
        consumers.writable();
    }

    /** Takes no more messages and delivers none. Completes when all sends that were taken have their outcome. */
    Future<Void> stop() {
        consumers.stop();
        return producers.stop();
    }

    void end() {
        watches.end();
        consumers.end();
    }
}
