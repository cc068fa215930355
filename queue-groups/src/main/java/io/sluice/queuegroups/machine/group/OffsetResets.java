package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.ConsumerGroupEntries.Head;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.command.ResetOffsetsCommand;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.state.StateHeap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies a RESET_OFFSETS (ADR 0308). It responds only with a refusal.
 *
 * <p>A coordinator stores a member before the member can read an offset, and it loses its claim at a reset. So a member
 * either prevents the reset, or reads the new offsets.
 */
record OffsetResets(GroupContext context, SessionStates sessionStates) {
    /**
     * Stored members count for this long after their coordinator has gone. Running members make a node load their group
     * sooner, and nothing else would ever remove the ended ones.
     */
    private static final int UNATTENDED_MEMBERS_MS = 60_000;

    /** No node has this id, so each coordinator allows for a topic that it does not know yet. */
    private static final int NO_BROKER = -1;

    private record Refusal(ErrorCode code, String reason) {}

    void apply(CommandReader command) {
        ResetOffsetsCommand reset = ResetOffsetsCommand.read(command.payload());
        String id = reset.consumerGroup();
        String clientId = ConsumerGroupEntries.clientId(id);
        SessionState existing = sessionStates.findConsumerGroup(clientId);
        SessionState before =
                existing == null ? new SessionState(/* id= */ 0, clientId, ConsumerGroupEntries.KEY_NAME) : existing;
        StoredConsumerGroup stored = before.asConsumerGroup();
        Map<String, String> change = stored.commit(id, firstHead(id), offsets(reset));
        change.putAll(stored.withoutMembers(id));

        Refusal refusal = stored.head() == null && !reset.create()
                ? new Refusal(ErrorCode.NOT_FOUND, "it was deleted or has expired: list the consumer groups again")
                : conflict(before, change);
        if (refusal == null) {
            refusal = lackOfRoom(before, change, SessionStateCommands.lacksMemory(command));
        }
        if (refusal != null) {
            context.fail(command, refusal.code, refusal.reason);
            return;
        }
        SessionState group = existing == null ? sessionStates.create(clientId, before.keyName) : existing;
        sessionStates.disconnect(group, ErrorCode.NOT_FOUND, "the offsets were reset through the admin API");
        // A group without offsets was released with a much shorter expiry.
        group.expiryMs = context.limits().expiry().consumerGroupMs();
        sessionStates.setAndReschedule(group, change);
    }

    private static Head firstHead(String id) {
        String type = id.startsWith(ConsumerGroupEntries.ROCKETMQ_PREFIX) ? ConsumerGroupEntries.ROCKETMQ_TYPE : "";
        return new Head(/* generation= */ 0, /* memberCount= */ 0, type);
    }

    private List<CommittedOffset> offsets(ResetOffsetsCommand reset) {
        List<CommittedOffset> offsets = new ArrayList<>();
        for (ResetOffsetsCommand.Topic topic : reset.topics()) {
            for (int i = 0; i < topic.offsets().size(); i++) {
                offsets.add(new CommittedOffset(
                        topic.queue(),
                        topic.firstPartition() + i,
                        topic.topicId(),
                        topic.offsets().get(i),
                        /* leaderEpoch= */ -1,
                        context.nowMs(),
                        NO_BROKER,
                        /* metadata= */ ""));
            }
        }
        return offsets;
    }

    /** Returns a refusal if a member or a transaction could overwrite the change. */
    private @Nullable Refusal conflict(SessionState group, Map<String, String> change) {
        Head head = group.asConsumerGroup().head();
        boolean hasMembers = head != null && head.memberCount() > 0;
        boolean hasLostMembers = group.asConsumerGroup().hasLostMembers();
        long waitMs =
                group.idleSinceMs + UNATTENDED_MEMBERS_MS - context.idleClock().nowMs();
        String reason = null;
        if (hasMembers && group.client != null) {
            reason = ResetOffsetsCommand.HAS_MEMBERS;
        } else if (hasLostMembers && group.client != null) {
            reason = "a consumer has just lost its connection without a shutdown, and would overwrite the new offsets"
                    + " if it still runs: stop the group's consumers, and try again in "
                    + StoredConsumerGroup.LOST_MEMBER_MS / 1_000 + " s";
        } else if ((hasMembers || hasLostMembers) && waitMs > 0) {
            reason = "it had members when its coordinator ended, and they may still run: stop its consumers, and"
                    + " try again in " + Math.ceilDiv(waitMs, 1_000) + " s";
        } else if (!Collections.disjoint(group.asConsumerGroup().unstableNames(), change.keySet())) {
            reason = "an open transaction would overwrite the new offsets: let it end, or abort it with"
                    + " `sluice transaction abort`";
        }
        return reason == null ? null : new Refusal(ErrorCode.ALREADY_EXISTS, reason);
    }

    private @Nullable Refusal lackOfRoom(SessionState group, Map<String, String> change, boolean lacksHeap) {
        String reason = null;
        if (!group.fits(change, StoredConsumerGroup.MAX_OFFSET_BYTES)) {
            reason = "its offsets would exceed " + StoredConsumerGroup.MAX_OFFSET_BYTES + " bytes: delete offsets";
        } else if (lacksHeap && group.wouldGrow(change)) {
            reason = StateHeap.refusal("delete unused consumer groups");
        } else if (group.id == 0 && sessionStates.size() >= SessionStateCommands.MAX_COUNT) {
            reason = "a queue group has at most " + SessionStateCommands.MAX_COUNT
                    + " consumer groups and sessions: delete unused ones";
        }
        return reason == null ? null : new Refusal(ErrorCode.QUOTA_EXCEEDED, reason);
    }
}
