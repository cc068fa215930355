package io.sluice.gateway.session.scope;

import io.sluice.config.OverdraftPurpose;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.shards.SessionStateLink;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.SessionState;
import io.sluice.gateway.spi.Operations.SessionStateChange;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.PresenceState;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Claim;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The session states that one connection has claimed, at most one in each queue group. A client claims one explicitly,
 * or gets one when it declares an exclusive queue. Subscriptions, temporary queues and transactions refer to it by
 * {@link #senderIn}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class SessionStateClaims {
    private static final int MAX_GROUPS = 16;

    /**
     * This many bytes of a change to a Kafka consumer group cost as much as one range of acks, which is a fraction of
     * an operation; see {@code OperationThrottle}.
     */
    private static final int COMMIT_BYTES_PER_RANGE = 128;

    private final SessionScope scope;
    private final List<ClaimedState> all = new ArrayList<>(1);

    /** The fields of one CLAIM request. */
    public record OpenRequest(
            String group, String clientId, ClaimMode mode, long expiryMs, Claim.@Nullable Will will) {}

    SessionStateClaims(SessionScope scope) {
        this.scope = scope;
    }

    /** Returns the claimed or pending state in the group; null if there is none, or if the client is leaving it. */
    private @Nullable ClaimedState find(String group) {
        for (ClaimedState claimedState : all) {
            if (claimedState.link.route().group.equals(group) && !claimedState.link.isLeaving()) {
                return claimedState;
            }
        }
        return null;
    }

    /**
     * Returns the sender number by which commands name the connection's session state in the group. Returns 0 if there
     * is none, if its claim is still pending, or if the client is leaving it.
     */
    public long senderIn(String group) {
        ClaimedState claimedState = find(group);
        return claimedState == null ? 0 : claimedState.link.sender();
    }

    /**
     * Returns the subscription as its command needs it: with the result of {@link #senderIn}, if the subscription asks
     * to belong to a session state or its queue is temporary. Any other subscription is returned unchanged.
     *
     * @throws Refusal if the subscription asks to belong to a session state, and that result is 0
     */
    public SubscriptionSpec resolve(QueueRef queue, SubscriptionSpec spec) {
        if (spec.presence() == 0 && !LocalQueueIds.isLocal(queue.queueId())) {
            return spec;
        }
        long sender = senderIn(queue.group());
        if (sender == 0 && spec.presence() != 0) {
            throw Refusal.of(ErrorCode.FORBIDDEN, noStateMessage(queue.group()));
        }
        return spec.withPresence(sender);
    }

    /** Returns whether this is the connection of the node's coordinator of Kafka consumer groups. */
    private boolean isCoordinator() {
        return StoredConsumerGroup.isCoordinator(scope.principal.keyName());
    }

    private static String noStateMessage(String group) {
        return "this connection has no session state in queue group " + group + ": claim one first";
    }

    /**
     * Checks a client's claim, and sends it to the group's shard. A refusal is thrown or fails the future.
     *
     * @param group null if the tenant has no such group
     */
    public Future<SessionState> claim(OpenRequest claim, @Nullable GroupView group) {
        scope.require(Features.PRESENCES, "CLAIM");
        if (group == null) {
            throw Refusal.of(ErrorCode.NOT_FOUND, "there is no queue group " + claim.group());
        }
        Refusal refusal = refusal(claim, group);
        return refusal == null ? open(claim, group) : Future.failedFuture(refusal);
    }

    /** Claims a session state without a client id, unless the connection has one in this group. */
    public Future<?> claimIfAbsent(GroupView group) {
        ClaimedState claimedState = find(group.name());
        if (claimedState == null) {
            return open(new OpenRequest(group.name(), "", ClaimMode.REFUSE, 0, null), group);
        }
        return claimedState.claim == null ? Future.succeededFuture() : claimedState.claim.future();
    }

    private @Nullable Refusal refusal(OpenRequest claim, GroupView group) {
        Permissions permissions = scope.principal.permissions();
        String name = group.name();
        if (!permissions.mayPublishIn(name) && !permissions.mayConsumeIn(name) && !permissions.mayManage(name, "*")) {
            return Refusal.of(
                    ErrorCode.FORBIDDEN,
                    "API key " + scope.principal.keyName() + " has no permission in queue group " + name);
        }
        if (claim.mode().since() > scope.loop.directory().version()) {
            return Refusal.of(
                    ErrorCode.FORBIDDEN, "not all nodes allow this mode of CLAIM yet: " + FormatVersion.REMEDY);
        }
        if (find(name) != null) {
            return Refusal.of(
                    ErrorCode.ALREADY_EXISTS,
                    "this connection already has session state in queue group " + name + ": leave it first");
        }
        if (claim.clientId().getBytes(StandardCharsets.UTF_8).length > Claim.MAX_CLIENT_ID_BYTES) {
            return Refusal.of(ErrorCode.TOO_LARGE, "a client id has at most " + Claim.MAX_CLIENT_ID_BYTES + " bytes");
        }
        return claim.will() == null ? null : refusal(claim.will(), group);
    }

    private @Nullable Refusal refusal(Claim.Will will, GroupView group) {
        String address = group.name() + "/" + will.queue();
        int bytes = will.message().remaining();
        if (!scope.principal.permissions().mayPublish(group.name(), will.queue())) {
            return Refusal.of(
                    ErrorCode.FORBIDDEN,
                    "API key " + scope.principal.keyName() + " may not publish a will to " + address);
        }
        if (!group.queues().containsKey(will.queue())) {
            return Refusal.of(ErrorCode.NOT_FOUND, "there is no queue " + address + " for the will");
        }
        if (bytes > Claim.MAX_WILL_BYTES) {
            return Refusal.of(ErrorCode.TOO_LARGE, "a will has at most " + Claim.MAX_WILL_BYTES + " bytes");
        }
        MessageValidator.Checked checked =
                scope.loop.validator().check(will.message(), will.message().position(), bytes, 1);
        if (!checked.ok()) {
            return Refusal.of(ErrorCode.BAD_FRAME, "will: " + checked.problem());
        }
        return scope.flow.gate.checkPublish(1, bytes, bytes) instanceof Verdict.Refused refused
                ? Refusal.of(refused.code(), refused.message())
                : null;
    }

    /**
     * Sends a claim when the tenant's rate allows. Fails the future if the connection has too many states or no heap;
     * its only state may use the tenant's overdraft.
     */
    private Future<SessionState> open(OpenRequest claim, GroupView group) {
        if (all.size() >= MAX_GROUPS) {
            String message = "a connection can have session state in at most " + MAX_GROUPS + " queue groups";
            return Future.failedFuture(Refusal.of(ErrorCode.QUOTA_EXCEEDED, message));
        }
        // The first claim may use the overdraft, since MQTT and JMS clients need it to finish their login.
        String heapRefusal = all.isEmpty()
                ? scope.heap.clients.overdraftRefusal(SessionHeap.SESSION_STATE_BYTES, OverdraftPurpose.CONSUME)
                : scope.heap.clients.refusal(SessionHeap.SESSION_STATE_BYTES);
        if (heapRefusal != null) {
            return Future.failedFuture(Refusal.of(ErrorCode.QUOTA_EXCEEDED, heapRefusal));
        }
        Claim.Will will = claim.will();
        ClaimCommand command = new ClaimCommand(
                claim.clientId(),
                scope.principal.keyName(),
                claim.mode(),
                claim.expiryMs(),
                will == null
                        ? 0
                        : Objects.requireNonNull(group.queues().get(will.queue()))
                                .queueId(),
                will == null ? 0 : will.delayMs(),
                will == null ? ByteBuffer.allocate(0) : will.message());
        Promise<SessionState> outcome = Promise.promise();
        ClaimedState claimedState = new ClaimedState(scope.route(group), outcome);
        all.add(claimedState);
        claimedState.requests.chargeAndRun(() -> claimedState.link.claim(command));
        return outcome.future();
    }

    /**
     * Sends a change of the connection's session state in the group. Leaving a state that does not exist succeeds. Only
     * changes that add an MQTT subscription, and changes by the coordinator, wait for the tenant's rate of operations.
     */
    public Future<Void> change(String group, SessionStateChange change) {
        ClaimedState claimedState = find(group);
        long bytes = SessionStateLink.sizeBytes(change);
        if (claimedState == null) {
            return change.leave()
                    ? Future.succeededFuture()
                    : Future.failedFuture(Refusal.of(ErrorCode.NOT_FOUND, noStateMessage(group)));
        } else if (bytes > PresenceState.MAX_BYTES) {
            throw Refusal.of(
                    ErrorCode.TOO_LARGE, "a session state can store at most " + PresenceState.MAX_BYTES + " bytes");
        }
        Future<Void> response = claimedState.requests.open(bytes, done -> {
            Runnable send = () -> claimedState.link.change(change, done);
            if (scope.protocolHas(Trait.CHECKS_TOPICS) && SessionEntries.subscribes(change.state())) {
                claimedState.requests.chargeAndRun(send);
            } else if (isCoordinator()) {
                // The coordinator sends one change at a time, so throttling cannot reorder its changes.
                scope.flow.operations.settled(1 + (int) bytes / COMMIT_BYTES_PER_RANGE);
                claimedState.requests.runWhenAllowed(send);
            } else {
                scope.flow.operations.settled(1);
                send.run();
            }
        });
        return change.leave() ? response.onComplete(left -> claimedState.remove()) : response;
    }

    public void onMemoryShardLost(int memoryShard, String reason) {
        for (ClaimedState claimedState : List.copyOf(all)) {
            if (claimedState.link.route().shard() == memoryShard) {
                claimedState.link.lose(ErrorCode.UNAVAILABLE, reason);
            }
        }
    }

    /**
     * Detaches the connection from all its session states, since the session has ended. Each shard then decides whether
     * the state remains, and publishes a will that the client has not withdrawn.
     */
    public void end() {
        for (ClaimedState claimedState : List.copyOf(all)) {
            claimedState.remove();
            claimedState.link.close(scope.awaitClientMs());
        }
    }

    /** One session state that the connection has claimed, or is claiming. */
    private final class ClaimedState implements SessionStateLink.Owner {
        private final OpenRequests requests = new OpenRequests(scope);
        private final HeapCharge heap = scope.heap.clients.part(SessionHeap.SESSION_STATE_BYTES);
        private final SessionStateLink link;

        /** The pending claim. Null once it has succeeded, since its result would keep the whole state on the heap. */
        private @Nullable Promise<SessionState> claim;

        ClaimedState(Route route, Promise<SessionState> claim) {
            this.link = new SessionStateLink(scope.shards, route, this);
            this.claim = claim;
        }

        @Override
        public void claimed(ShardEvent.Claimed claimed) {
            scope.flow.operations.settled(claimed.state().size());
            Promise<SessionState> outcome = Objects.requireNonNull(claim);
            claim = null;
            outcome.complete(new SessionState(claimed.presenceId(), claimed.resumed(), claimed.state()));
        }

        @Override
        public void ended(Refusal why) {
            remove();
            if (claim != null) {
                claim.fail(why);
            } else {
                scope.link.sessionStateLost(link.route().group, why);
            }
        }

        void remove() {
            all.remove(this);
            heap.close();
            requests.end();
        }
    }
}
