package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RelocateCommand;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies a RELOCATE command to runs. Replaces each run whose messages were appended again with runs that refer to the
 * copies, and moves the pins in the tenant's ledger. {@code QueueCommands} creates one for each command, and passes it
 * to the queues and outboxes that the command names.
 */
public final class Relocation implements LocationRewriter {
    /** The log index of the entry that has the copies. */
    private final long newIndex;

    private final TenantLedger ledger;
    /** The old locations of the relocated messages, in log order. */
    private final List<MessageRange> ranges;
    /** For each element of {@code ranges}, the ordinal of its first copy in the new entry. */
    private final int[] newOrdinals;

    /** Whether the command may list its ranges in any order; see {@link RelocateCommand#inAnyOrder}. */
    private final boolean inAnyOrder;

    /**
     * Creates the rewriter for a command.
     *
     * @param firstOrdinal the ordinal of the command's first message in the entry at {@code newIndex}
     */
    public Relocation(long newIndex, int firstOrdinal, RelocateCommand command, TenantLedger ledger) {
        this.newIndex = newIndex;
        this.ledger = ledger;
        this.inAnyOrder = command.inAnyOrder();
        this.ranges = command.moves().stream().sorted(MessageRange.ORDER).toList();
        this.newOrdinals = new int[ranges.size()];
        int ordinal = firstOrdinal;
        for (MessageRange range : command.moves()) {
            newOrdinals[firstRangeAtOrAfter(range.index(), range.firstOrdinal())] = ordinal;
            ordinal += range.count();
        }
    }

    /**
     * Returns whether the chunk may refer to a relocated message. Rewriting a chunk also removes its released runs,
     * which changes the replicated state. So for an ordinary chunk and a command without {@code inAnyOrder}, the test
     * must stay as imprecise as it was released: it compares only the ranges of log indexes.
     */
    public boolean mayAffect(Chunk chunk) {
        if (inAnyOrder || chunk.isPaged()) {
            int next = firstRangeAtOrAfter(chunk.minIndex(), 0);
            return next < ranges.size() && ranges.get(next).index() <= chunk.maxIndex();
        }
        return !ranges.isEmpty()
                && chunk.maxIndex() >= ranges.get(0).index()
                && chunk.minIndex() <= ranges.get(ranges.size() - 1).index();
    }

    /** Returns whether the run may refer to a relocated message. */
    public boolean mayAffect(Run run) {
        return mayAffect(run.index())
                || (run.failure() != null && mayAffect(run.failure().index()));
    }

    private boolean mayAffect(long index) {
        return !ranges.isEmpty()
                && index >= ranges.get(0).index()
                && index <= ranges.get(ranges.size() - 1).index();
    }

    /**
     * Splits the run where relocated ranges begin and end. Acquires each copy in the ledger, and releases its original.
     */
    @Override
    public void rewrite(Run run, Consumer<Run> replacement) {
        Run rest = run.withFailureRelocated(this);
        for (int i = firstRangeAtOrAfter(run.index(), run.ordinal()); i < ranges.size() && rest != null; i++) {
            MessageRange range = ranges.get(i);
            if (range.index() != run.index() || range.firstOrdinal() >= rest.ordinal() + rest.count()) {
                break;
            }
            int before = Math.max(0, range.firstOrdinal() - rest.ordinal());
            if (before > 0) {
                replacement.accept(rest.first(before));
                rest = rest.after(before);
            }
            int offset = rest.ordinal() - range.firstOrdinal();
            int count = Math.min(rest.count(), range.count() - offset);
            if (count > 0) {
                replacement.accept(relocate(rest.first(count), newOrdinals[i] + offset));
                rest = count < rest.count() ? rest.after(count) : null;
            }
        }
        if (rest != null) {
            replacement.accept(rest);
        }
    }

    @Override
    public @Nullable Run relocatedWhole(Run run) {
        int i = firstRangeAtOrAfter(run.index(), run.ordinal());
        long end = run.location() + run.count();
        if (i == ranges.size() || ranges.get(i).location() >= end) {
            return run;
        }
        MessageRange range = ranges.get(i);
        return range.location() <= run.location() && end <= range.location() + range.count()
                ? run.storedAt(newIndex, newOrdinals[i] + run.ordinal() - range.firstOrdinal())
                : null;
    }

    @Override
    public Run relocatedPage(Run page) {
        return Objects.requireNonNull(relocatedWhole(page));
    }

    /** Returns the run at its new location. Pins the new entry, and unpins the old one. */
    private Run relocate(Run run, int ordinal) {
        Run stored = run.storedAt(newIndex, ordinal);
        ledger.acquire(stored);
        ledger.release(run);
        return stored;
    }

    /** Returns the index in {@code ranges} of the first range that contains the given message or comes after it. */
    private int firstRangeAtOrAfter(long index, int ordinal) {
        int low = 0;
        int high = ranges.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            MessageRange range = ranges.get(middle);
            boolean endsBefore =
                    range.index() < index || range.index() == index && range.firstOrdinal() + range.count() <= ordinal;
            if (endsBefore) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
