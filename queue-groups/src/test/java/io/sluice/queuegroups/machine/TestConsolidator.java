package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.IndexPageCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.machine.entry.EntryMessages;
import io.sluice.queuegroups.machine.history.ConsolidationCandidate;
import io.sluice.queuegroups.machine.history.ConsolidationRange;
import io.sluice.queuegroups.machine.history.ConsolidationRule;
import io.sluice.queuegroups.machine.history.MessageListId;
import io.sluice.queuegroups.machine.store.IndexPages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Takes the steps of a leader that consolidates. */
record TestConsolidator(ShardMachine machine, Map<Long, ByteBuffer> log, Consumer<ShardCommand> apply) {

    static IndexPages.Source source(LongFunction<ByteBuffer> entries) {
        return (index, ordinal) -> {
            ByteBuffer entry = entries.apply(index);
            return entry == null ? null : EntryMessages.of(entry).slice(ordinal, 1);
        };
    }

    static TestConsolidator of(Harness h) {
        return new TestConsolidator(h.machine, h.log, h::apply);
    }

    ConsolidationRule rule(int minRuns) {
        return new ConsolidationRule(minRuns, 0, machine.timeMs(), false);
    }

    List<ConsolidationCandidate> due(ConsolidationRule rule) {
        return Harness.found(machine.history().findCandidates(tenantId -> rule, list -> 0));
    }

    /** Consolidates all that is due. Returns the number of pages. */
    int run(int minRuns) {
        return run(rule(minRuns), Integer.MAX_VALUE);
    }

    int run(ConsolidationRule rule, int maxStretches) {
        int pageCount = 0;
        for (ConsolidationCandidate due : due(rule)) {
            ConsolidationRange stretch = machine.history().nextRange(due.id(), rule, 0, 256 << 10);
            for (int left = maxStretches; stretch != null && left > 0; left--) {
                copy(stretch);
                IndexPageCommand page = stretch.pageable() ? machine.history().pageCommand(stretch, rule) : null;
                if (page != null) {
                    log(due.id(), page);
                    pageCount++;
                }
                stretch = machine.history().nextRange(due.id(), rule, stretch.end(), 256 << 10);
            }
        }
        return pageCount;
    }

    void copy(ConsolidationRange stretch) {
        List<MessageRange> moves = new ArrayList<>();
        stretch.scattered().stream()
                .map(run -> new MessageRange(run.index(), run.firstOrdinal(), run.count()))
                .filter(range -> moves.stream().noneMatch(other -> overlap(range, other)))
                .forEach(moves::add);
        if (!moves.isEmpty()) {
            MessageListId list = stretch.list();
            log(
                    list,
                    new RelocateCommand(
                            list.queueId(), moves, Messages.read(log, moves), List.of(), true, list.laneId()));
        }
    }

    private static boolean overlap(MessageRange a, MessageRange b) {
        return a.location() < b.location() + b.count() && b.location() < a.location() + a.count();
    }

    void log(MessageListId list, Payload payload) {
        ShardCommand command = payload.forGroup(list.tenantId(), list.groupId());
        assertThat(CommandCheck.problem(command)).isNull();
        apply.accept(command);
        assertThat(machine.groups().quarantineCause(list.groupId())).isNull();
    }
}
