package io.sluice.gateway.session;

import io.sluice.gateway.flow.Refusal;
import io.sluice.gateway.shards.PresenceLink;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.MessageValidator;
import io.sluice.protocol.PresenceState;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.ChangePresence;
import io.sluice.protocol.frame.Claim;
import io.sluice.protocol.frame.Claimed;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.PresenceChanged;
import io.sluice.protocol.frame.PresenceLost;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.presence.StoredConsumerGroup;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Verdict;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The presences of one session, one in a group at most. <em>Confined to:</em> the connection's event loop. */
final class PresenceSession {
    private static final int MAX_GROUPS = 16;

    /** So many bytes of a consumer group's change cost as much as a range of acks. */
    private static final int COMMIT_BYTES_PER_RANGE = 128;

    private final SessionScope scope;
    private final List<Held> all = new ArrayList<>(1);

    PresenceSession(SessionScope scope) {
        this.scope = scope;
    }

    private @Nullable Held find(String group) {
        for (Held held : all) {
            if (held.link.route().group.equals(group) && !held.link.isLeaving()) {
                return held;
            }
        }
        return null;
    }

    /** The number by which commands name the connection's presence in the group; 0 for none. */
    long senderIn(String group) {
        Held held = find(group);
        return held == null ? 0 : held.link.sender();
    }

    /** The subscription as its command has it. Null if the request was refused. */
    @Nullable
    SubscriptionSpec resolve(int requestId, QueueRef queue, SubscriptionSpec spec) {
        if (spec.presence() == 0 && !LocalQueueIds.isLocal(queue.queueId())) {
            return spec;
        }
        long sender = senderIn(queue.group());
        if (sender == 0 && spec.presence() != 0) {
            scope.refuse(requestId, ErrorCode.FORBIDDEN, none(queue.group()));
            return null;
        }
        return spec.withPresence(sender);
    }

    private boolean isCoordinator() {
        return StoredConsumerGroup.isCoordinator(scope.principal.keyName());
    }

    private static String none(String group) {
        return "this connection has no presence in queue group " + group + ": claim one first";
    }

    void claim(Claim claim, @Nullable GroupView group) {
        int id = claim.requestId();
        if (!scope.supports(id, claim)) {
            return;
        }
        if (group == null) {
            scope.refuse(id, ErrorCode.NOT_FOUND, "there is no queue group " + claim.group());
            return;
        }
        Refusal refusal = refusal(claim, group);
        if (refusal != null) {
            scope.refuse(id, refusal.code(), refusal.message());
            return;
        }
        open(claim, group, scope.link::send);
    }

    /** Claims a presence without a client id, unless the connection has one. @param then told of a refusal, or null */
    void require(GroupView group, Consumer<@Nullable Failure> then) {
        Held held = find(group.name());
        Consumer<Frame> waiter = answer -> then.accept(answer instanceof Failure failure ? failure : null);
        if (held == null) {
            open(new Claim(0, group.name(), "", ClaimMode.REFUSE, 0, null), group, waiter);
        } else if (held.waiters != null) {
            held.waiters.add(waiter);
        } else {
            then.accept(null);
        }
    }

    private @Nullable Refusal refusal(Claim claim, GroupView group) {
        Permissions permissions = scope.principal.permissions();
        String name = group.name();
        if (!permissions.mayPublishIn(name) && !permissions.mayConsumeIn(name) && !permissions.mayManage(name, "*")) {
            return Refusal.of(
                    ErrorCode.FORBIDDEN,
                    "key " + scope.principal.keyName() + " has no permission in queue group " + name);
        }
        if (claim.mode().since() > scope.loop.directory().version()) {
            return Refusal.of(ErrorCode.FORBIDDEN, "not all nodes know this mode of CLAIM yet: finish their upgrade");
        }
        if (find(name) != null) {
            return Refusal.of(
                    ErrorCode.ALREADY_EXISTS,
                    "this connection has a presence in queue group " + name + ": leave it first");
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
                    ErrorCode.FORBIDDEN, "key " + scope.principal.keyName() + " may not publish a will to " + address);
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
                ? Refusal.of(refused)
                : null;
    }

    private void open(Claim claim, GroupView group, Consumer<Frame> waiter) {
        if (all.size() >= MAX_GROUPS) {
            waiter.accept(new Failure(
                    claim.requestId(),
                    ErrorCode.QUOTA_EXCEEDED,
                    "a connection has presences in at most " + MAX_GROUPS + " queue groups"));
            return;
        }
        // MQTT and JMS need the first one to finish their login.
        String full = all.isEmpty() ? null : scope.heap.clients.refusal(SessionHeap.PRESENCE_BYTES);
        if (full != null) {
            waiter.accept(new Failure(claim.requestId(), ErrorCode.QUOTA_EXCEEDED, full));
            return;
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
        Held held = new Held(
                scope.shards.routes().of(scope.principal.tenantId(), group.name(), group.groupId(), group.shard()),
                claim.requestId(),
                waiter);
        all.add(held);
        held.requests.paced(() -> held.link.claim(command));
    }

    void change(ChangePresence change) {
        int id = change.requestId();
        Held held = find(change.group());
        long bytes = PresenceLink.sizeBytes(change);
        if (held == null) {
            scope.link.send(
                    (change.flags() & ChangePresence.LEAVE) != 0
                            ? new PresenceChanged(id)
                            : new Failure(id, ErrorCode.NOT_FOUND, none(change.group())));
        } else if (bytes > PresenceState.MAX_BYTES) {
            scope.refuse(id, ErrorCode.TOO_LARGE, "a presence keeps at most " + PresenceState.MAX_BYTES + " bytes");
        } else if (held.requests.open(id, bytes)) {
            if (scope.link.checksTopics() && SessionEntries.subscribes(change.state())) {
                held.requests.paced(() -> held.link.change(change));
            } else if (isCoordinator()) {
                // It sends one change at a time, so a pause cannot reorder them.
                scope.flow.operations.settled(1 + (int) bytes / COMMIT_BYTES_PER_RANGE);
                held.requests.afterPause(() -> held.link.change(change));
            } else {
                scope.flow.operations.settled(1);
                held.link.change(change);
            }
        }
    }

    void memoryLost(int memoryShard, String reason) {
        for (Held held : List.copyOf(all)) {
            if (held.link.route().shard() == memoryShard) {
                held.link.lose(ErrorCode.UNAVAILABLE, reason);
            }
        }
    }

    void end() {
        for (Held held : List.copyOf(all)) {
            held.remove();
            held.link.close();
        }
    }

    private final class Held implements PresenceLink.Owner {
        private final OpenRequests requests = new OpenRequests(scope);
        private final HeapCharge heap = scope.heap.clients.part(SessionHeap.PRESENCE_BYTES);
        private final PresenceLink link;
        private final int requestId;

        /** They wait for the outcome of the claim; null after it. */
        private @Nullable List<Consumer<Frame>> waiters;

        Held(Route route, int requestId, Consumer<Frame> first) {
            this.link = new PresenceLink(scope.shards, route, this);
            this.requestId = requestId;
            this.waiters = new ArrayList<>(List.of(first));
        }

        @Override
        public void claimed(ShardEvent.Claimed claimed) {
            scope.flow.operations.settled(claimed.state().size());
            tell(new Claimed(requestId, claimed.presenceId(), claimed.resumed(), claimed.state()));
        }

        private void tell(Frame outcome) {
            List<Consumer<Frame>> told = Objects.requireNonNull(waiters);
            waiters = null;
            told.forEach(each -> each.accept(outcome));
        }

        @Override
        public void ended(ErrorCode code, String message) {
            remove();
            if (waiters != null) {
                tell(new Failure(requestId, code, message));
            } else {
                scope.link.send(new PresenceLost(link.route().group, code, message));
            }
        }

        @Override
        public void changed(ChangePresence change, ShardEvent.@Nullable Failed refusal) {
            int id = change.requestId();
            Frame answer =
                    refusal == null ? new PresenceChanged(id) : new Failure(id, refusal.code(), refusal.message());
            if ((change.flags() & ChangePresence.LEAVE) == 0) {
                requests.answer(PresenceLink.sizeBytes(change), answer);
            } else {
                remove();
                scope.link.send(answer);
            }
        }

        void remove() {
            all.remove(this);
            heap.close();
            requests.end();
        }
    }
}
