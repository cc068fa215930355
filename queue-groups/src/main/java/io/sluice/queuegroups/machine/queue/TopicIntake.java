package io.sluice.queuegroups.machine.queue;

import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.machine.context.QueueTotals;
import io.sluice.queuegroups.machine.queue.messages.NewRun;
import io.sluice.queuegroups.machine.queue.topic.Positions;
import io.sluice.queuegroups.machine.queue.topic.RetainedMessages;
import io.sluice.queuegroups.machine.queue.topic.SessionLines;
import io.sluice.queuegroups.machine.queue.topic.TopicLine;
import io.sluice.queuegroups.machine.queue.topic.TopicLines;
import io.sluice.queuegroups.machine.queue.topic.TopicLines.Routed;
import io.sluice.queuegroups.machine.queue.topic.TopicSubscriptions;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives the new messages of a topic their positions, and puts them into its lines. */
final class TopicIntake {
    private final QueueTotals totals;
    private final Positions positions;
    private final TopicLines lines;
    private final TopicSubscriptions subscriptions;
    private final @Nullable RetainedMessages retainedMessages;
    private final Consumer<TopicLine> changed;

    TopicIntake(
            QueueTotals totals,
            Positions positions,
            TopicLines lines,
            TopicSubscriptions subscriptions,
            @Nullable RetainedMessages retainedMessages,
            Consumer<TopicLine> changed) {
        this.totals = totals;
        this.positions = positions;
        this.lines = lines;
        this.subscriptions = subscriptions;
        this.retainedMessages = retainedMessages;
        this.changed = changed;
    }

    boolean canTake(List<NewRun> newRuns, ByteBuffer entry) {
        Map<TopicLine, long[]> sums = new LinkedHashMap<>();
        for (Routed routed : lines.route(newRuns, entry)) {
            for (TopicLine line : routed.lines()) {
                long[] sum = sums.computeIfAbsent(line, any -> new long[2]);
                sum[0] += routed.newRun().run().count();
                sum[1] += routed.newRun().run().bytes();
            }
        }
        boolean fits =
                sums.entrySet().stream().allMatch(each -> each.getKey().fits(each.getValue()[0], each.getValue()[1]));
        sums.keySet().forEach(changed);
        return fits;
    }

    int offer(List<NewRun> newRuns, ByteBuffer entry) {
        int taken = 0;
        for (Routed routed : lines.route(newRuns, entry)) {
            int count = offer(routed, entry);
            routed.lines().forEach(changed);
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
            int fitting = routed.fitting(rest, entry);
            if (fitting == 0) {
                return taken;
            }
            publish(rest.part(entry, fitting, true), routed.lines(), entry);
            taken += fitting;
            rest = taken < count ? rest.part(entry, fitting, false) : rest;
        }
        return taken;
    }

    private void publish(NewRun newRun, List<TopicLine> to, ByteBuffer entry) {
        Run run = positions.place(retainedMessages == null ? newRun.run() : SessionLines.forLines(newRun.run(), to));
        totals.accepted(run.count());
        int retainedCount = retainedMessages == null ? 0 : retainedMessages.offer(newRun, entry);
        if (to.isEmpty()) {
            totals.dropped(run.count() - retainedCount, DropReason.UNROUTED);
        }
        for (TopicLine line : to) {
            line.publish(run, newRun.delayMs());
            line.annex.noteTimes(run, entry, newRun.offset());
            subscriptions.wake(line);
        }
    }
}
