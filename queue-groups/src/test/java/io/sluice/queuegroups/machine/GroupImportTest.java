package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.LocalQueueIds;
import io.sluice.queuegroups.api.ExportPart;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.context.ShardContext;
import io.sluice.queuegroups.machine.group.GroupCodec;
import io.sluice.queuegroups.machine.group.GroupMachine;
import io.sluice.queuegroups.machine.group.Groups;
import io.sluice.queuegroups.machine.move.DetachedGroup;
import io.sluice.queuegroups.machine.move.GroupCapture;
import io.sluice.queuegroups.machine.move.GroupImage;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.IndexPages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Groups in the states that the simulations reach are exported, and get other ids. */
class GroupImportTest {
    private static final long NEW_GROUP = 1L << 40;

    /** The index pages of the log that is being replayed. */
    private IndexPages.Source pages;

    @Test
    void aCopyBehavesAlikeUnderAnyIdsAndItsSourceDoesNotChange() {
        int copies = 0;
        for (List<RecordedLogs.Step> log : RecordedLogs.record(2).logs()) {
            pages = RecordedLogs.pagesOf(position -> log.get(position).entry());
            ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT, pages);
            for (RecordedLogs.Step step : log) {
                List<GroupCapture> late = machine.appliedIndex() % 3 == 0 ? capture(machine) : List.of();
                List<GroupImage> atOnce = late.isEmpty()
                        ? List.of()
                        : capture(machine).stream().map(GroupImportTest::finish).toList();
                machine.apply(machine.appliedIndex() + 1, step.entry().duplicate(), Effects.DROP);
                for (int i = 0; i < late.size(); i++) {
                    assertThat(finish(late.get(i)).state())
                            .isEqualTo(atOnce.get(i).state());
                    compare(late.get(i).summary(), atOnce.get(i));
                    assertAHoldKeepsAll(late.get(i).summary(), atOnce.get(i));
                    copies++;
                }
                assertThat(machine.stateHash()).isEqualTo(step.stateHash());
            }
        }
        assertThat(copies).isGreaterThan(200);
    }

    @Test
    void anImageFromTheFutureIsRefused() {
        Harness h = new Harness();
        h.tick(1_000);
        GroupImage image = finish(h.machine.moves().capture(Harness.GROUP));
        ForeignImage early =
                new ForeignImage(image.state().version(), bytes(image), 1, Map.of(), h.machine.timeMs() - 1, 0, false);
        assertThatThrownBy(() -> DetachedGroup.localize(early)).hasMessageContaining("ahead of this cluster's clock");
    }

    /** It also checks the invariants of the held group. */
    private void assertAHoldKeepsAll(ExportPart.CapturedGroup group, GroupImage image) {
        Map<Long, Long> ids = new HashMap<>(Map.of(group.id(), group.id()));
        group.queues().forEach(queue -> ids.put(queue.id(), queue.id()));
        ForeignImage held = new ForeignImage(
                group.version(), bytes(image), group.id(), ids, Long.MAX_VALUE, 1L << 50, true, this::pageAt);
        assertThat(DetachedGroup.localize(held).expiry()).allMatch(row -> row.held() && row.expiring() == 0);
    }

    private static List<GroupCapture> capture(ShardMachine machine) {
        return machine.mutableGroups().all().stream()
                .filter(group -> !group.deleted())
                .map(group -> machine.moves().capture(group.groupId()))
                .toList();
    }

    private static GroupImage finish(GroupCapture capture) {
        while (capture.step()) {
            // Until it is complete.
        }
        return capture.image();
    }

    private ByteBuffer pageAt(long location) {
        return pages.message(MessageRange.indexOf(location), MessageRange.ordinalOf(location));
    }

    private static ByteBuffer bytes(GroupImage image) {
        return image.slice(0, Integer.MAX_VALUE);
    }

    private void compare(ExportPart.CapturedGroup group, GroupImage image) {
        Map<Long, Long> same = new HashMap<>(Map.of(group.id(), group.id()));
        Map<Long, Long> others = new HashMap<>(Map.of(group.id(), NEW_GROUP));
        for (ExportPart.CapturedQueue queue : group.queues()) {
            same.put(queue.id(), queue.id());
            others.put(
                    queue.id(),
                    LocalQueueIds.isLocal(queue.id())
                            ? LocalQueueIds.of(NEW_GROUP, queue.name())
                            : NEW_GROUP + queue.id());
        }
        assertThat(aMinuteLater(group, image, others)).isEqualTo(aMinuteLater(group, image, same));
    }

    /** Figures and messages of the copy's queues, once redrives and wills have had their time. */
    private List<Object> aMinuteLater(ExportPart.CapturedGroup group, GroupImage image, Map<Long, Long> ids) {
        long groupId = ids.get(group.id());
        StateReader in = new StateReader(DetachedGroup.localize(new ForeignImage(
                        group.version(), bytes(image), groupId, ids, Long.MAX_VALUE, 0, false, this::pageAt))
                .bytes());
        in.version(group.version());
        ShardContext scope = new ShardContext(MachineLimits.DEFAULT);
        scope.raiseVersion(group.version());
        scope.advanceTo(1, in.i64() + 60_000);
        GroupMachine copy = GroupCodec.read(in, new Groups(scope, pages).createContext(1, groupId));
        copy.tick(new WorkBudget(Integer.MAX_VALUE));
        List<Object> seen = new ArrayList<>(List.of(
                copy.queues().outboxes().size(), copy.queues().deduplication().idCount()));
        for (ExportPart.CapturedQueue each : group.queues()) {
            Queue queue = copy.queues().find(ids.get(each.id()));
            if (queue != null || !LocalQueueIds.isLocal(each.id())) {
                assertThat(queue.stats().unacked() + queue.stats().consumers()).isZero();
                seen.add(List.of(
                        queue.stats(),
                        queue.peek(Peek.Part.READY, 0, 100),
                        copy.queues().outboxes().waitingCount(ids.get(each.id()))));
            }
        }
        return seen;
    }
}
