package io.sluice.gateway.session.consumer;

import io.sluice.gateway.session.scope.OpenRequests;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.spi.AckedOffsets;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AckOffsetsCommand;
import io.sluice.queuegroups.api.command.AckOffsetsCommand.Problem;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.jspecify.annotations.Nullable;

/** Sends one session's acks by offset to the shards. <em>Confined to:</em> the connection's event loop. */
public final class OffsetAckSession {
    /** A range or an alias, as an object and in the encoded command. */
    private static final int ITEM_BYTES = 56;

    private final SessionScope scope;
    private final OpenRequests requests;

    public OffsetAckSession(SessionScope scope) {
        this.scope = scope;
        this.requests = new OpenRequests(scope);
    }

    /**
     * See {@link Operations#ackOffsets}. Each range or alias costs as much as an ack by tag, and a call that fails
     * costs an operation.
     */
    public Future<Void> ack(@Nullable ClientConsumer through, AckedOffsets acked) {
        if (!scope.clusterAllows(FormatFeature.ACKS_BY_OFFSET)) {
            throw Refusal.of(
                    ErrorCode.UNAVAILABLE,
                    "only the consumer that has a message can ack it, until all nodes allow more: "
                            + FormatVersion.REMEDY);
        }
        if (!(through instanceof ConsumerSession consumer) || !consumer.isActive()) {
            throw Refusal.of(ErrorCode.NOT_FOUND, "the consumer has ended: ack again when it has reconnected");
        }
        AckOffsetsCommand command =
                acked.toCommand(consumer.sender(), consumer.batcher().epoch());
        scope.flow.operations.settled(acked.count());
        return requests.<Void>open(
                        (long) ITEM_BYTES * acked.count(),
                        done -> requests.runWhenAllowed(
                                () -> requests.call(consumer.route(), command, done, event -> respond(event, done))))
                .onFailure(cause -> scope.flow.operations.charge(1));
    }

    private static void respond(ShardEvent event, Promise<Void> done) {
        if (event instanceof ShardEvent.Failed failed) {
            done.fail(Refusal.of(failed));
        } else if (event instanceof ShardEvent.Decided decided && decided.response() == 0) {
            done.complete();
        } else if (event instanceof ShardEvent.Decided decided) {
            done.fail(refusalOf(Problem.values()[Long.numberOfTrailingZeros(decided.response())]));
        }
    }

    private static Refusal refusalOf(Problem problem) {
        return switch (problem) {
            case BEYOND_END ->
                Refusal.of(ErrorCode.BAD_FRAME, "no message has this id yet: ack an id that a send or a receive gave");
            case TOO_MANY ->
                Refusal.of(
                        ErrorCode.QUOTA_EXCEEDED,
                        "too many acks wait for messages that are unread or not due: consume the earlier ones first");
            case NO_HEAP ->
                Refusal.of(
                        ErrorCode.QUOTA_EXCEEDED,
                        "the tenant's backlog memory is full, so an ack cannot wait for its message: consume messages");
            case FORGOTTEN_ALIAS ->
                Refusal.of(
                        ErrorCode.BAD_FRAME,
                        "the producer's id of this delayed message is no longer known: ack it when it is received");
        };
    }

    /** Stops retransmitting the pending commands, and completes none of their futures. */
    public void end() {
        requests.end();
    }
}
