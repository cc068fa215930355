package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.MessageAlias;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.topic.PositionCounter;
import io.sluice.queuegroups.machine.queue.topic.RetainedMessages;
import io.sluice.queuegroups.machine.queue.topic.SessionMessageLists;
import io.sluice.queuegroups.machine.queue.topic.TopicMaintenance;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageList;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageLists;
import io.sluice.queuegroups.machine.queue.topic.TopicMessageLists.Routed;
import io.sluice.queuegroups.machine.queue.topic.TopicParts;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscriptions;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Assigns positions to the new messages of a topic or stream, and appends them to the message lists that they match.
 * Each {@link TopicQueue} has one.
 */
final class TopicIntake {
    /** For each list that gets a run, absent sessions may lose so many runs. So the drops keep up with publishes. */
    private static final int DROPS_PER_LIST = 16;

    private final GroupContext context;
    private final QueueTotals totals;
    private final PositionCounter positions;
    private final TopicMessageLists lists;
    private final TopicSubscriptions subscriptions;
    /** Null unless the queue is an MQTT topic. */
    private final @Nullable RetainedMessages retainedMessages;

    private final TopicMaintenance maintenance;

    TopicIntake(
            TopicParts parts,
            PositionCounter positions,
            TopicMessageLists lists,
            TopicSubscriptions subscriptions,
            @Nullable RetainedMessages retainedMessages,
            TopicMaintenance maintenance) {
        this.context = parts.context();
        this.totals = parts.topicTotals();
        this.positions = positions;
        this.lists = lists;
        this.subscriptions = subscriptions;
        this.retainedMessages = retainedMessages;
        this.maintenance = maintenance;
    }

    /**
     * Returns whether each matching list can take the messages meant for it. As far as necessary, it first releases the
     * messages of these lists that have expired or that all subscriptions have read. That changes replicated state.
     */
    boolean tryFreeCapacityFor(List<NewRun> newRuns, ByteBuffer entry) {
        Map<TopicMessageList, long[]> sums = new LinkedHashMap<>();
        for (Routed routed : lists.route(newRuns, entry)) {
            for (TopicMessageList list : routed.lists()) {
                long[] sum = sums.computeIfAbsent(list, any -> new long[2]);
                sum[0] += routed.newRun().run().count();
                sum[1] += routed.newRun().run().bytes();
            }
        }
        boolean fits = sums.entrySet().stream()
                .allMatch(each -> each.getKey().freeCapacityFor(each.getValue()[0], each.getValue()[1]));
        sums.keySet().forEach(maintenance::noteDue);
        return fits;
    }

    /**
     * Stores the messages in order, up to the first one that does not fit into all its lists, and returns their number.
     * A message that matches no list is included: it gets a position, and is dropped as unrouted unless it is a
     * retained MQTT message.
     */
    int offer(List<NewRun> newRuns, ByteBuffer entry) {
        int taken = 0;
        for (Routed routed : lists.route(newRuns, entry)) {
            int count = offer(routed, entry);
            routed.lists().forEach(maintenance::noteDue);
            maintenance.dropAbsentExcess(
                    count == 0 ? 0 : DROPS_PER_LIST * routed.lists().size() + 2 * count);
            taken += count;
            if (count < routed.newRun().run().count()) {
                break;
            }
        }
        return taken;
    }

    private int offer(Routed routed, ByteBuffer entry) {
        int count = routed.newRun().run().count();
        int taken = 0;
        NewRun rest = routed.newRun();
        while (taken < count) {
            int fitting = routed.freeCapacityFor(rest, entry);
            if (fitting == 0) {
                return taken;
            }
            publish(rest.part(entry, fitting, true), routed.lists(), entry);
            taken += fitting;
            rest = taken < count ? rest.part(entry, fitting, false) : rest;
        }
        return taken;
    }

    private void publish(NewRun newRun, List<TopicMessageList> to, ByteBuffer entry) {
        Run run = positions.assign(
                retainedMessages == null ? newRun.run() : SessionMessageLists.pooledIfWorthwhile(newRun.run(), to));
        totals.countAccepted(run.count());
        int retainedCount = retainedMessages == null ? 0 : retainedMessages.offer(newRun, entry);
        if (to.isEmpty()) {
            totals.countDropped(run.count() - retainedCount, DropReason.UNROUTED);
        }
        for (TopicMessageList list : to) {
            list.publish(run, newRun.delayMs(), newRun.oversized());
            list.extras.indexTimes(run, entry, newRun.offset());
            subscriptions.wakeIdleSubscriptions(list);
        }
        if (totals.definition().isStream() && context.shard().has(FormatFeature.ACKS_BY_OFFSET)) {
            noteAliases(run, entry, newRun.offset());
        }
    }

    private void noteAliases(Run run, ByteBuffer entry, int firstAt) {
        int at = firstAt;
        for (int i = 0; i < run.count(); i++) {
            long alias = MessageAlias.in(entry, at);
            if (alias != 0) {
                subscriptions.offsetAcks().arrived(alias, run.position() + i);
            }
            at += MessageFormat.sizeBytes(entry, at);
        }
    }
}
