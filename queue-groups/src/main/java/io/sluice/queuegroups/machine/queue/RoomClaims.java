package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ForwardProspect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the room of full queues for the confirmed messages that wait for it in outboxes (ADR 0293). A queue that has no
 * room for such a message records a <em>claim</em> of its outbox. Until the waiting messages have entered, the queue
 * counts as full for publishes. The claim also tells the outbox's leader when another FORWARD is worth logging.
 *
 * <p><em>Invariants:</em> an outbox has at most one claim. A claim is only created while its need is not satisfied.
 * Removing a claim loses no message: the outbox is refused again, and claims again.
 */
public final class RoomClaims {
    /** How long a queue keeps free room for an outbox that does not use it, since it was purged or is unavailable. */
    static final long LAPSE_MS = 5_000;

    /**
     * How long a claim without room may reject publishes although its outbox is not heard of. A rejected publish makes
     * a living outbox try again within a minute.
     */
    static final long UNHEARD_MS = 150_000;

    private final GroupContext context;
    private final Queues queues;
    private final StateMap<OfQueue> byQueue = new StateMap<>();

    private record OfQueue(long queueId, List<Claim> claims) {}

    /**
     * The claim of one outbox.
     *
     * @param inboxId the queue id in the outbox's FORWARD
     * @param position the outbox position of the first message that waits
     * @param endPosition the claim ends when the messages below this position have entered; 0 until one has entered
     * @param lapseMs the machine time at which the claim ends unless a FORWARD arrives; 0 while there is no room
     * @param unheardMs when the claim first rejected a publish after the outbox's last FORWARD, or 0
     */
    record Claim(
            long inboxId,
            long fromGroupId,
            long position,
            long endPosition,
            RoomNeed need,
            long lapseMs,
            long unheardMs) {
        Claim(ForwardCommand forward, long position, long endPosition, RoomNeed need) {
            this(
                    forward.queueId(),
                    forward.fromGroupId(),
                    position,
                    endPosition,
                    need,
                    /* lapseMs= */ 0,
                    /* unheardMs= */ 0);
        }

        boolean isOf(long otherInboxId, long otherGroupId) {
            return inboxId == otherInboxId && fromGroupId == otherGroupId;
        }

        Claim lapsingAt(long timeMs) {
            return new Claim(inboxId, fromGroupId, position, endPosition, need, timeMs, unheardMs);
        }

        Claim rejectingAt(long nowMs) {
            return unheardMs != 0 ? this : new Claim(inboxId, fromGroupId, position, endPosition, need, lapseMs, nowMs);
        }
    }

    RoomClaims(GroupContext context, Queues queues) {
        this.context = context;
        this.queues = queues;
    }

    private List<Claim> claimsOn(long queueId) {
        OfQueue found = byQueue.isEmpty() ? null : byQueue.find(queueId);
        return found == null ? List.of() : found.claims;
    }

    private void set(long queueId, List<Claim> claims) {
        if (claims.isEmpty()) {
            byQueue.remove(queueId);
        } else {
            byQueue.put(queueId, new OfQueue(queueId, claims));
        }
    }

    /** Returns whether messages wait for the room of this queue. */
    public boolean isClaimed(Queue queue) {
        return !claimsOn(queue.definition().queueId()).isEmpty();
    }

    /** Returns whether none of the published messages would take room that an outbox has claimed. */
    public boolean admitsAll(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        return !isClaimed(queue) || NewRun.messages(admitted(queue, newRuns, entry)) == NewRun.messages(newRuns);
    }

    /** Returns the published messages before the first one that would take room that an outbox has claimed. */
    List<NewRun> admitted(Queue queue, List<NewRun> newRuns, ByteBuffer entry) {
        update(queue);
        long queueId = queue.definition().queueId();
        // During a refill, published messages wait behind the old ones in their outbox.
        if (!isClaimed(queue) || queues.outboxes().has(queueId)) {
            return newRuns;
        }
        long maxBytes = queue.definition().maxBytes();
        List<RoomNeed> needs = claimsOn(queueId).stream()
                .map(Claim::need)
                .filter(need -> maxBytes == 0 || need.bytes() <= maxBytes)
                .toList();
        QueueRoom room = QueueRoom.of(queue, queues);
        List<NewRun> singles = NewRun.singles(newRuns, entry);
        for (int i = 0; i < singles.size(); i++) {
            NewRun single = singles.get(i);
            if (single.partition() == 0
                    && needs.stream().anyMatch(need -> room.competes(single, entry, need))
                    && !queues.deduplication()
                            .withoutDuplicates(queue, List.of(single), entry)
                            .isEmpty()) {
                set(
                        queueId,
                        claimsOn(queueId).stream()
                                .map(claim -> claim.rejectingAt(context.nowMs()))
                                .toList());
                return singles.subList(0, i);
            }
        }
        return newRuns;
    }

    /** Starts the timeout of each claim that now has room. Removes lapsed claims, and those of purged outboxes. */
    void update(Queue queue) {
        if (!isClaimed(queue)) {
            return;
        }
        QueueRoom room = QueueRoom.of(queue, queues);
        List<Claim> remaining = new ArrayList<>();
        for (Claim claim : claimsOn(queue.definition().queueId())) {
            boolean purged = claim.fromGroupId == context.groupId()
                    && queues.outboxes().firstPosition(claim.inboxId) > claim.position;
            if (purged || claim.unheardMs != 0 && context.nowMs() - claim.unheardMs >= UNHEARD_MS) {
                continue;
            }
            if (!room.satisfies(claim.need)) {
                remaining.add(claim.lapsingAt(0));
            } else if (claim.lapseMs == 0) {
                remaining.add(claim.lapsingAt(context.nowMs() + LAPSE_MS));
            } else if (context.nowMs() < claim.lapseMs) {
                remaining.add(claim);
            }
        }
        set(queue.definition().queueId(), remaining);
    }

    /** Removes and returns the claim of the FORWARD's outbox, or null. Call it before the messages are offered. */
    @Nullable
    Claim redeem(Queue queue, ForwardCommand forward) {
        List<Claim> claims = claimsOn(queue.definition().queueId());
        for (Claim claim : claims) {
            if (claim.isOf(forward.queueId(), forward.fromGroupId())) {
                set(
                        queue.definition().queueId(),
                        claims.stream().filter(other -> !other.equals(claim)).toList());
                return claim;
            }
        }
        return null;
    }

    /**
     * Records the claim that an outbox has after its FORWARD, if any.
     *
     * @param before the result of {@link #redeem}
     * @param takenCount how many messages from the start of the FORWARD have left the outbox
     * @param refused the next message, if it is confirmed and the queue was offered it; otherwise null
     */
    void renew(
            Queue queue,
            ForwardCommand forward,
            @Nullable Claim before,
            int takenCount,
            @Nullable NewRun refused,
            ByteBuffer entry) {
        if (!context.shard().has(FormatFeature.OUTBOX_TURNS)
                || queue.definition().isStream()) {
            return;
        }
        long position = forward.firstPosition() + takenCount;
        if (refused != null && refused.partition() == 0) {
            QueueRoom room = QueueRoom.of(queue, queues);
            RoomNeed need = room.needOf(refused, entry);
            // If there is room, the queue has refused the message for another reason.
            if (!room.satisfies(need)) {
                add(queue, new Claim(forward, position, 0, need));
            }
        } else if (refused == null && before != null && takenCount > 0) {
            // Only a refusal moves the end, so an outbox that is never empty cannot keep a queue with room to itself.
            long end = before.endPosition != 0
                    ? before.endPosition
                    : forward.firstPosition() + forward.count() + forward.remainingCount();
            if (position < end) {
                RoomNeed need = before.need.ofNextMessage(queue);
                add(queue, new Claim(forward, position, end, need));
            }
        }
    }

    private void add(Queue queue, Claim claim) {
        List<Claim> claims = new ArrayList<>(claimsOn(queue.definition().queueId()));
        claims.add(claim);
        set(queue.definition().queueId(), claims);
    }

    /** Returns what a claim tells about the next FORWARD of an outbox. Changes no state. */
    public ForwardProspect.State prospect(ForwardProspect.Query query, long nowMs) {
        long queueId = OutboxId.queueIdOf(query.queueId());
        Queue queue = queues.softDeleted().isWholeGroup() ? null : queues.find(queueId);
        for (Claim claim : claimsOn(queueId)) {
            if (queue != null && claim.isOf(query.queueId(), query.fromGroupId())) {
                QueueRoom room = QueueRoom.of(queue, queues);
                boolean full = claim.position == query.position()
                        && !room.satisfies(claim.need)
                        && !room.mayExpireFor(claim.need, nowMs);
                return full ? ForwardProspect.State.FULL : ForwardProspect.State.ROOM;
            }
        }
        return ForwardProspect.State.UNKNOWN;
    }

    /** Removes the claims on a queue that was removed, or whose limits or type may have changed. */
    void remove(long queueId) {
        byQueue.remove(queueId);
    }

    void write(StateWriter out) {
        byQueue.write(out, (each, to) -> {
            to.varint(each.queueId);
            to.varint(each.claims.size());
            for (Claim claim : each.claims) {
                to.varint(claim.inboxId);
                to.varint(claim.fromGroupId);
                to.varint(claim.position);
                to.varint(claim.endPosition);
                claim.need.write(to);
                to.varint(claim.lapseMs);
                to.varint(claim.unheardMs);
            }
        });
    }

    void read(StateReader in) {
        for (int queuesLeft = in.count(); queuesLeft > 0; queuesLeft--) {
            long queueId = in.queueId(in.varint());
            List<Claim> claims = new ArrayList<>();
            for (int left = in.count(); left > 0; left--) {
                claims.add(new Claim(
                        in.queueId(in.varint()),
                        in.groupId(in.varint()),
                        in.varint(),
                        in.varint(),
                        RoomNeed.read(in),
                        in.varint(),
                        in.varint()));
            }
            set(queueId, claims);
        }
    }
}
