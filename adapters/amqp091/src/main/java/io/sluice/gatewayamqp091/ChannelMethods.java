package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.Operations.DeclareResult;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp091.codec.FieldReader;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.sluice.protocol.MappedNames;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the code for each method of a channel, and resolves the empty queue name. */
final class ChannelMethods {
    private final RabbitChannel channel;
    private final QueueMethods queues;
    private final ExchangeMethods exchanges;
    private String lastQueue = "";

    ChannelMethods(RabbitChannel channel) {
        this.channel = channel;
        this.queues = channel.session.queues;
        this.exchanges = new ExchangeMethods(channel.session);
    }

    static boolean settles(MethodId method) {
        return method == MethodId.BASIC_ACK || method == MethodId.BASIC_NACK || method == MethodId.BASIC_REJECT;
    }

    void settle(MethodId method, FieldReader in) {
        long tag = in.i64();
        FieldReader.Bits flags = in.bits();
        boolean single = method == MethodId.BASIC_REJECT;
        boolean requeue = flags.at(single ? 0 : 1);
        TagOutcome outcome =
                method == MethodId.BASIC_ACK ? TagOutcome.ACK : requeue ? TagOutcome.REQUEUE : TagOutcome.DISCARD;
        List<UnackedTags.Unacked> taken = channel.tags.take(tag, !single && flags.at(0));
        ChannelTransaction transaction = channel.publishes.transaction();
        if (transaction != null) {
            transaction.settle(taken, outcome);
        } else if (!single || !requeue || !channel.consumers.rejects.take(taken.get(0), !channel.hasWaiting())) {
            channel.consumers.rejects.pass();
            channel.consumers.settle(
                    outcome == TagOutcome.REQUEUE ? channel.consumers.rejects.withoutCancelled(taken) : taken, outcome);
        }
    }

    Future<MethodResponse> serve(MethodId method, FieldReader in) {
        return switch (method) {
            case EXCHANGE_DECLARE -> exchanges.declare(in.skipTicket());
            case EXCHANGE_DELETE -> exchanges.delete(in.skipTicket());
            case EXCHANGE_BIND, EXCHANGE_UNBIND ->
                exchanges.bindExchange(method == MethodId.EXCHANGE_BIND, in.skipTicket());
            case QUEUE_BIND, QUEUE_UNBIND ->
                bindQueue(method == MethodId.QUEUE_BIND, in.skipTicket().name(), in);
            case QUEUE_DECLARE -> declareQueue(in.skipTicket().name(), in.bits(), in.table());
            case QUEUE_PURGE -> queues.purge(queue(in), in.bits().at(0));
            case QUEUE_DELETE -> queues.delete(queue(in), in.bits());
            case BASIC_QOS ->
                channel.consumers.qos(in.u32(), in.u16(), in.bits().at(0));
            case BASIC_CONSUME -> channel.consumers.consume(queue(in), in.shortText(), in.bits(), in.table());
            case BASIC_CANCEL ->
                channel.consumers.cancel(in.shortText(), in.bits().at(0));
            case BASIC_GET -> channel.gets.get(queue(in), in.bits().at(0));
            case BASIC_RECOVER, BASIC_RECOVER_ASYNC -> recover(in.bits().at(0), method == MethodId.BASIC_RECOVER_ASYNC);
            case CONFIRM_SELECT -> channel.publishes.selectConfirms(in.bits().at(0));
            case TX_SELECT -> channel.publishes.selectTransactions();
            case TX_COMMIT -> transaction().commit();
            case TX_ROLLBACK -> transaction().rollback();
            case CHANNEL_FLOW -> flow(in.bits().at(0));
            case ACCESS_REQUEST -> new MethodResponse(MethodId.ACCESS_REQUEST_OK, out -> out.u16(1)).now();
            case BASIC_CANCEL_OK, CHANNEL_FLOW_OK, CHANNEL_CLOSE_OK -> MethodResponse.NONE.now();
            case CHANNEL_OPEN -> throw ReplyCode.CHANNEL_ERROR.because("second 'channel.open' seen");
            default -> throw ReplyCode.COMMAND_INVALID.because("a client cannot send " + method + " on a channel");
        };
    }

    private String queue(FieldReader in) {
        return orLast(in.skipTicket().name());
    }

    private String orLast(String queue) {
        if (queue.isEmpty() && lastQueue.isEmpty()) {
            throw ReplyCode.NOT_FOUND.because("no previously declared queue");
        }
        return queue.isEmpty() ? lastQueue : queue;
    }

    private Future<MethodResponse> declareQueue(
            String name, FieldReader.Bits flags, Map<String, @Nullable Object> arguments) {
        boolean passive = flags.at(0);
        String queue = passive ? orLast(name) : name.isEmpty() ? MappedNames.generated() : name;
        lastQueue = queue;
        Future<DeclareResult> declared = passive || name.startsWith(ReplyNames.PSEUDO_QUEUE)
                ? queues.find(queue)
                : declare(QueueDeclaration.of(queue, name.isEmpty(), flags, arguments), arguments);
        return declared.map(now -> new MethodResponse(
                        MethodId.QUEUE_DECLARE_OK,
                        out -> out.shortText(queue).u32(now.messages()).u32(now.consumers()))
                .unless(flags.at(4)));
    }

    private Future<DeclareResult> declare(QueueDeclaration sent, Map<String, @Nullable Object> arguments) {
        QueueDeclaration wanted =
                sent.inVersion(channel.session.host.directory().version());
        return queues.declare(wanted).onSuccess(now -> channel.session.settings.queueDeclared(wanted, arguments, now));
    }

    private Future<MethodResponse> bindQueue(boolean bind, String name, FieldReader in) {
        return exchanges.bindQueue(bind, orLast(name), name.isEmpty(), in);
    }

    private Future<MethodResponse> recover(boolean requeue, boolean noWait) {
        if (!requeue) {
            throw ReplyCode.NOT_IMPLEMENTED.because("requeue=false");
        }
        channel.consumers.recover();
        return MethodResponse.of(MethodId.BASIC_RECOVER_OK).unless(noWait).now();
    }

    private ChannelTransaction transaction() {
        ChannelTransaction transaction = channel.publishes.transaction();
        if (transaction == null) {
            throw ReplyCode.PRECONDITION_FAILED.because("channel is not transactional");
        }
        return transaction;
    }

    private static Future<MethodResponse> flow(boolean active) {
        if (!active) {
            throw ReplyCode.NOT_IMPLEMENTED.because("active=false");
        }
        return new MethodResponse(MethodId.CHANNEL_FLOW_OK, out -> out.flag(true)).now();
    }
}
