package io.sluice.gateway.session.reply;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.MessageCopies;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.ReplyOutcome;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The replies that one session sends and receives. Replies pass through no queue and no log. A reply travels from one
 * event loop to another as a delivery, whose tag is the number at the end of the reply address.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class ReplySession {
    private static final String NO_MEMORY =
            "the requesting client does not read its replies, and its tenant has no memory for more:"
                    + " let it read, or reply through a queue";
    private static final String NO_RESPONSE = "the requesting client's node did not respond, so the reply may be lost";

    private final SessionScope scope;
    private final ReplyAddresses addresses;
    /** The number under which this connection receives replies; 0 before {@link #open}. */
    private long sender;

    public ReplySession(SessionScope scope) {
        this.scope = scope;
        this.addresses = new ReplyAddresses(scope.loop.node().keys(), scope.principal.tenantId());
    }

    /**
     * Returns a reply address of this connection, and starts accepting replies. Each further call costs one operation,
     * and returns another address of the same connection.
     */
    public String open() {
        scope.require(Features.REPLIES, "OPEN_REPLIES");
        if (sender == 0) {
            sender = scope.shards.senders().addReplyReceiver(this::onReply);
        } else {
            scope.takeOperations(1);
        }
        return addresses.seal(scope.shards.origin().pack(), sender);
    }

    /**
     * Sends a reply. The future succeeds when the requesting connection has the reply, or no longer exists. It fails if
     * that connection has no memory for the reply, or if its node does not respond.
     *
     * @throws Refusal if the address or the message is invalid, or a limit is exceeded
     */
    public Future<Void> send(String address, ByteBuffer message) {
        Promise<Void> outcome = Promise.promise();
        Refusal refusal = forward(address, message, outcome);
        if (refusal != null) {
            scope.flow.operations.charge(1);
            scope.flow.stats.rejected(refusal.code).add(1);
            throw refusal;
        }
        scope.published.add(1);
        scope.loop.node().meters().sentReplies.add(1);
        return outcome.future();
    }

    private @Nullable Refusal forward(String address, ByteBuffer message, Promise<Void> done) {
        // Opening an address may add to the cache, or clear it.
        long cachedBefore = addresses.cachedBytes();
        ReplyAddresses.Requester requester = addresses.open(address);
        scope.heap.clients.add(addresses.cachedBytes() - cachedBefore);
        if (requester == null) {
            return Refusal.of(
                    ErrorCode.NOT_FOUND,
                    "that is no reply address of this tenant: use the header reply-to of the request as it is");
        }

        Refusal refusal = admit(message);
        if (refusal != null) {
            return refusal;
        }
        // A view would keep the whole read buffer on the heap.
        ByteBuffer copy = MessageCopies.copy(message);
        ShardEvent.Delivered event = new ShardEvent.Delivered(
                requester.sender(),
                /* epoch= */ 0,
                /* previousTag= */ 0,
                requester.number(),
                /* count= */ 1,
                /* deliveryCount= */ 1,
                /* queueId= */ 0,
                /* timestampMs= */ 0,
                /* settledFrames= */ 0,
                null,
                copy);
        return scope.shards.reply(
                        requester.origin(),
                        scope.principal.tenantId(),
                        event,
                        outcome -> done.complete(null, refusalOf(outcome)))
                ? null
                : Refusal.of(
                        ErrorCode.THROTTLED,
                        "too many replies are on their way to the requesting client's node; send fewer at once");
    }

    /** Validates a reply, and charges it to the tenant's publish rate. Returns the refusal, or null. */
    private @Nullable Refusal admit(ByteBuffer message) {
        int bytes = message.remaining();
        String problem = scope.loop
                .validator()
                .check(message, message.position(), bytes, 1)
                .problem();
        if (problem != null) {
            return Refusal.of(ErrorCode.BAD_FRAME, "REPLY: " + problem);
        }
        // A reply is not stored, so a full storage quota does not stop it.
        if (scope.flow.gate.checkPublish(1, 0, bytes) instanceof Verdict.Refused refused
                && refused.code() != ErrorCode.QUOTA_EXCEEDED) {
            return Refusal.of(refused);
        }
        scope.flow.stats.publishedBytes.add(bytes);
        return scope.flow.gate.takePublish(1, bytes, false) instanceof Verdict.Refused refused
                ? Refusal.of(refused)
                : null;
    }

    private static @Nullable Refusal refusalOf(ReplyOutcome outcome) {
        return switch (outcome) {
            case TAKEN -> null;
            case NO_ROOM -> Refusal.of(ErrorCode.QUEUE_FULL, NO_MEMORY);
            case UNKNOWN -> Refusal.of(ErrorCode.UNAVAILABLE, NO_RESPONSE);
        };
    }

    /**
     * Passes a reply to the client, or returns false for lack of memory. Replies that the client does not read wait in
     * its socket's buffers, which are charged to its tenant.
     */
    private boolean onReply(ShardEvent.Delivered reply) {
        boolean isBehind =
                !scope.peer.writable() || scope.peer.memory().outputGrowth().isWaiting();
        boolean lacksMemory = isBehind
                && scope.peer.memory().unsent().mustWaitFor(reply.messages().remaining());
        Reservation text = lacksMemory ? null : scope.reserveResponse(scope.textBytes(reply.messages(), 1), null);
        if (text == null) {
            scope.flow.stats.rejected(ErrorCode.QUEUE_FULL).add(1);
            scope.loop
                    .node()
                    .meters()
                    .recordRefusal(scope.principal.tenant(), "replies", "A reply was refused: " + NO_MEMORY + ".");
            return false;
        }
        scope.delivered.add(1);
        scope.loop.node().meters().deliveredReplies.add(1);
        scope.link.replied(reply.firstTag(), reply.messages());
        text.sent();
        return true;
    }

    public void end() {
        scope.shards.senders().remove(sender);
    }
}
