package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.AdapterPublisher;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.gatewayamqp091.codec.ContentProperties.Field;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import io.sluice.gatewayamqp091.message.RabbitEncoder;
import io.sluice.gatewayamqp091.message.RabbitMessage;
import io.sluice.gatewayamqp091.message.ReplyNames;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Interchange;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.MessageBounds;
import io.sluice.protocol.frame.Publish;
import io.sluice.tenantmanager.api.Principal;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The publishes of one channel: checks them, and tells their outcomes in order, once a turn. */
final class ChannelPublishes {
    /** What the outcome of a reply takes while it waits for those of earlier publishes. */
    private static final int REPLY_BYTES = 256;

    private final RabbitChannel channel;
    private final RabbitSession session;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>(1);
    private @Nullable ChannelTransaction transaction;
    private @Nullable String permittedQueue;
    private boolean confirming;
    private boolean scheduled;
    private long resolvedNumber;
    private long toldNumber;

    private final class Pending implements AdapterPublisher.Outcome {
        /** Null for a reply, which is never returned. */
        private final @Nullable ByteBuffer stored;

        /** Reports the message's properties that have no effect. */
        private final @Nullable Runnable report;

        private boolean resolved;
        private @Nullable Refusal refusal;

        Pending(@Nullable ByteBuffer stored, @Nullable Runnable report) {
            this.stored = stored;
            this.report = report;
        }

        @Override
        public void answered(@Nullable Refusal why) {
            resolved = true;
            refusal = why;
            if (why == null && report != null) {
                report.run();
            }
            if (!scheduled) {
                scheduled = true;
                session.gateway.atEndOfTurn(ChannelPublishes.this::tellOutcomes);
            }
        }
    }

    ChannelPublishes(RabbitChannel channel) {
        this.channel = channel;
        this.session = channel.session;
    }

    Future<MethodResponse> selectConfirms(boolean noWait) {
        if (transaction != null) {
            throw ReplyCode.PRECONDITION_FAILED.because("cannot switch from tx to confirm mode");
        }
        confirming = true;
        return MethodResponse.of(MethodId.CONFIRM_SELECT_OK).unless(noWait).now();
    }

    Future<MethodResponse> selectTransactions() {
        if (confirming) {
            throw ReplyCode.PRECONDITION_FAILED.because("cannot switch from confirm to tx mode");
        }
        if (transaction == null) {
            transaction = new ChannelTransaction(channel);
        }
        return MethodResponse.of(MethodId.TX_SELECT_OK).now();
    }

    @Nullable
    ChannelTransaction transaction() {
        return transaction;
    }

    void publish(RabbitMessage sent, boolean mandatory) {
        boolean direct = sent.exchange().isEmpty();
        boolean reply = direct && ReplyNames.isReply(sent.routingKey());
        if (direct && !reply) {
            checkPermission(sent.routingKey());
        }
        Publish.Section target = Publish.Section.routed(RabbitEncoder.routing(sent, mandatory));
        ByteBuffer stored = encode(checked(sent));
        if (reply && mandatory) {
            session.settings.mandatoryReplySent();
        }
        Runnable report = session.properties.check(sent);
        if (transaction != null) {
            transaction.publish(target, stored, reply);
            if (report != null) {
                report.run();
            }
            return;
        }
        Pending outcome = new Pending(reply ? null : stored, report);
        pending.addLast(outcome);
        channel.pending(1);
        if (reply) {
            session.hold(REPLY_BYTES);
            session.outgoingReplies.send(stored, outcome);
        } else {
            session.publish(BufferedPublish.of(outcome, target, 0, stored));
        }
    }

    private ByteBuffer encode(RabbitMessage message) {
        MessageBounds bounds = MessageBounds.inVersion(session.host.directory().version());
        ByteBuffer stored = RabbitEncoder.encode(message, bounds);
        boolean tooLarge = message.properties().sizeBytes() > Interchange.MAX_VALUE_BYTES
                && stored.remaining() > session.connection.core.maxMessageBytes();
        return tooLarge ? RabbitEncoder.encode(message, bounds.withShortValues()) : stored;
    }

    /** The gateway checks this too, but would refuse the whole batch, with the messages of other channels. */
    private void checkPermission(String queue) {
        if (!queue.equals(permittedQueue)) {
            Principal key = session.host.caller().key();
            if (!key.permissions().mayPublish(session.host.group(), MappedNames.queue(queue))) {
                session.connection.core.countRejected(ErrorCode.FORBIDDEN, 1);
                throw ReplyCode.ACCESS_REFUSED.because(
                        "API key " + key.keyName() + " may not publish to " + session.host.address(queue));
            }
            permittedQueue = queue;
        }
    }

    private RabbitMessage checked(RabbitMessage sent) {
        String claimed = sent.properties().text(Field.USER_ID);
        String user = session.connection.handshake.user();
        if (claimed != null && !claimed.equals(user)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "user_id property set to '" + claimed + "' but authenticated user was '" + user + "'");
        }
        return ReplyNames.PSEUDO_QUEUE.equals(sent.properties().text(Field.REPLY_TO))
                ? sent.with(sent.properties().withText(Field.REPLY_TO, channel.consumers.replyName()))
                : sent;
    }

    private void tellOutcomes() {
        scheduled = false;
        while (!pending.isEmpty() && pending.element().resolved) {
            Pending first = pending.remove();
            channel.pending(-1);
            if (first.stored == null) {
                session.hold(-REPLY_BYTES);
            }
            if (first.refusal == null) {
                count();
            } else if (!channel.isAbandoned()) {
                refused(first.stored, first.refusal);
            }
        }
        confirm(MethodId.BASIC_ACK);
    }

    private void count() {
        resolvedNumber += confirming ? 1 : 0;
    }

    private void refused(@Nullable ByteBuffer stored, Refusal refusal) {
        if (refusal.code == ErrorCode.NO_ROUTE && stored != null) {
            giveBack(stored);
            count();
            return;
        }
        confirm(MethodId.BASIC_ACK);
        boolean closes = switch (refusal.code) {
            case QUEUE_FULL -> false;
            // The failed node of one caller must not stop a server.
            case UNAVAILABLE -> !confirming && stored != null;
            case THROTTLED, QUOTA_EXCEEDED, INTERNAL -> !confirming;
            default -> true;
        };
        if (closes) {
            channel.fail(refusal, MethodId.BASIC_PUBLISH);
        } else {
            count();
            confirm(MethodId.BASIC_NACK);
        }
    }

    private void confirm(MethodId method) {
        if (toldNumber < resolvedNumber && !channel.isAbandoned()) {
            session.writer.method(
                    channel.number, method, out -> out.i64(resolvedNumber).flag(resolvedNumber - toldNumber > 1));
            toldNumber = resolvedNumber;
        }
    }

    /** Returns a mandatory message that has reached no queue. */
    void giveBack(ByteBuffer stored) {
        RabbitMessage message = session.decoder.decode(stored, Reservation.NONE);
        session.writer.message(
                channel.number,
                MethodId.BASIC_RETURN,
                out -> out.u16(ReplyCode.NO_ROUTE.number())
                        .shortText(ReplyCode.NO_ROUTE.name())
                        .shortText(message.exchange())
                        .shortText(message.routingKey()),
                message);
    }

    void close() {
        if (transaction != null) {
            transaction.clear();
        }
    }
}
