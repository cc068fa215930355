package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.FailureRef;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.MessageArea;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The references to the reasons in the SETTLE or SETTLE_RECEIPTS that is being applied. */
record LoggedReasons(List<Integer> numbers, List<FailureRef> refs) {
    private static final LoggedReasons NONE = new LoggedReasons(List.of(), List.of());

    /**
     * @param firstOrdinal the ordinal of the command's first message in its entry
     * @throws MalformedCommandException if the command does not have the reasons that it announces
     */
    static LoggedReasons of(FailureReasons reasons, MessageArea area, int firstOrdinal, GroupContext context) {
        if (reasons.count() == 0) {
            return NONE;
        }
        if (area.count() != reasons.count()) {
            throw new MalformedCommandException("a settlement does not hold its " + reasons.count() + " reasons");
        }
        List<FailureRef> refs = new ArrayList<>(reasons.count());
        int at = 0;
        for (int i = 0; i < reasons.count(); i++) {
            int bytes = MessageFormat.sizeBytes(reasons.messages(), at);
            refs.add(new FailureRef(context.shard().index(), firstOrdinal + i, bytes, context.nowMs()));
            at += bytes;
        }
        return new LoggedReasons(reasons.numbers(), refs);
    }

    /** Returns the reason for the settlement with that index, or null if it has none. */
    @Nullable
    FailureRef of(int settlement) {
        return refs.isEmpty() || numbers.get(settlement) == 0 ? null : refs.get(numbers.get(settlement) - 1);
    }
}
