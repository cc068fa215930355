package io.sluice.gatewayamqp;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterTransaction;
import io.sluice.gateway.spi.session.TagOutcome;
import io.sluice.gatewayamqp.wire.AmqpFault;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.Nack;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/** One transaction from its declare to its discharge. */
final class LocalTransaction {

    final LinkEnd coordinator;

    private final AmqpConnection connection;
    private final TransactionalState accepted;
    private final AdapterTransaction gathered;
    private final List<SentDelivery> deliveries = new ArrayList<>();

    /** Those of its targets that a caller takes along when it goes. */
    private final Set<QueueAddress> replyQueues = new HashSet<>();

    private @Nullable String problem;

    LocalTransaction(LinkEnd coordinator, Binary id) {
        this.coordinator = coordinator;
        this.connection = coordinator.connection;
        this.accepted = new TransactionalState().setTxnId(id).setOutcome(Accepted.getInstance());
        this.gathered = new AdapterTransaction(connection.gateway);
    }

    /** Returns the state of the delivery. */
    DeliveryState publish(FoundQueue to, ByteBuffer message) {
        gathered.publish(BufferedPublish.to(to.queue().toString()), message);
        if (to.exclusive()) {
            replyQueues.add(to.queue());
        }
        return accepted;
    }

    /** The commit stands if the reply is refused, so the client learns of that by the end of its link. */
    DeliveryState reply(LinkEnd link, String address, ByteBuffer message) {
        gathered.reply(address, message, refusal -> link.fail(AmqpFault.of(refusal)));
        return accepted;
    }

    void enlist(SentDelivery delivery) {
        deliveries.add(delivery);
    }

    void spoil(String reason) {
        problem = Objects.requireNonNullElse(problem, reason);
    }

    void commit(IncomingLink.Arrival discharge) {
        if (problem != null) {
            fail(discharge, problem);
            return;
        }
        List<BufferedPublish> sends = gathered.publishes();
        if (sends.isEmpty() && deliveries.isEmpty()) {
            answered(discharge, null);
            return;
        }
        String group = deliveries.isEmpty()
                ? QueueAddress.of(sends.get(0).queue()).group()
                : deliveries.get(0).group();
        arrange(group);
        send(group, discharge);
    }

    private void send(String group, IncomingLink.Arrival discharge) {
        try {
            BufferedPublish all = gathered.toPublish(List.of(), refusal -> {
                if (refusal != null && refusal.code == ErrorCode.NOT_FOUND && !replyQueues.isEmpty()) {
                    sendWithoutLateReplies(group, discharge, refusal);
                } else {
                    answered(discharge, refusal);
                }
            });
            if (replyQueues.isEmpty()) {
                gathered.dropPublishes();
            }
            connection.publish(group, all);
        } catch (Refusal tooLarge) {
            fail(discharge, tooLarge.reason);
        }
    }

    /** Nothing was stored. The commit is tried again if the missing queue was that of a caller. */
    private void sendWithoutLateReplies(String group, IncomingLink.Arrival discharge, Refusal refusal) {
        int before = replyQueues.size();
        Future<?> checked = Future.succeededFuture();
        for (QueueAddress queue : List.copyOf(replyQueues)) {
            String target = queue.group().equals(group) ? queue.queue() : queue.toString();
            checked = checked.compose(next -> coordinator.container.destinations.hasEnded(queue))
                    .onSuccess(ended -> {
                        if (ended) {
                            replyQueues.remove(queue);
                            gathered.publishes().removeIf(each -> each.queue().equals(target));
                        }
                    });
        }
        connection.await(checked.onSuccess(all -> {
            if (replyQueues.size() == before) {
                answered(discharge, refusal);
            } else if (gathered.publishes().isEmpty() && deliveries.isEmpty()) {
                answered(discharge, null);
            } else {
                send(group, discharge);
            }
        }));
    }

    /** One section for each queue, and few ranges of tags. The sort keeps the order within a queue. */
    private void arrange(String group) {
        gathered.publishes()
                .replaceAll(each -> each.queue().startsWith(group + "/")
                        ? BufferedPublish.of(
                                null, BufferedPublish.to(each.queue().substring(group.length() + 1)), 0, each.message())
                        : each);
        gathered.publishes().sort(Comparator.comparing(BufferedPublish::queue));
        deliveries.sort(Comparator.<SentDelivery>comparingInt(each -> each.source.granted.handle())
                .thenComparingLong(each -> each.tag));
        for (SentDelivery each : deliveries) {
            TagOutcome outcome = each.tagOutcome();
            long delayMs = outcome == TagOutcome.REQUEUE ? Nack.QUEUE_BACKOFF : 0;
            gathered.settle(each.source, outcome, delayMs, each.tag, each.tag);
        }
    }

    private void answered(IncomingLink.Arrival discharge, @Nullable Refusal refusal) {
        connection.pauseIfFull();
        if (refusal == null) {
            deliveries.forEach(SentDelivery::committed);
            gathered.committed();
            discharge.settle(Accepted.getInstance());
        } else if (refusal.code == ErrorCode.UNAVAILABLE || refusal.code == ErrorCode.INTERNAL) {
            // Clients take every rejected discharge for a rollback.
            connection.dismiss("the outcome of a commit is not known: " + refusal.reason);
        } else {
            fail(discharge, refusal.reason);
        }
    }

    private void fail(IncomingLink.Arrival discharge, String reason) {
        rollBack();
        // Qpid JMS reports a commit as in doubt for the standard condition, and as rolled back for any other.
        String condition = coordinator.container.isQpidJms ? "amqp:precondition-failed" : "amqp:transaction:rollback";
        discharge.reject(new AmqpFault(condition, "the transaction was rolled back: " + reason));
    }

    void rollBack() {
        free();
        deliveries.forEach(SentDelivery::rolledBack);
    }

    void free() {
        gathered.clear();
    }
}
