package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.Selector;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The filters and selectors that a subscription had before its latest changes, newest first. A client that was written
 * for one of them may still join the subscription. Only hash codes are stored, since a selector can be large; a
 * collision merely admits a client that would have been refused. Immutable.
 */
record FormerMatches(List<Hashes> newestFirst) {
    static final int MAX = 16;

    static final FormerMatches NONE = new FormerMatches(List.of());

    private static final int HEAP_BYTES_EACH = 64;

    /** The hash codes of a filter, and of the encoded tree of a selector. */
    record Hashes(int filter, int selector) {}

    FormerMatches with(ListMatch former) {
        Hashes added = new Hashes(
                former.filter().hashCode(), former.selector().encoded().hashCode());
        return new FormerMatches(Stream.concat(Stream.of(added), newestFirst.stream())
                .distinct()
                .limit(MAX)
                .toList());
    }

    /** Returns whether the spec fits one of the matches. An empty filter or selector in the spec fits each. */
    boolean admit(SubscriptionSpec spec) {
        if (newestFirst.isEmpty() || Selector.problem(spec.where()) != null) {
            return false;
        }
        int selector = Selector.parse(spec.where()).encoded().hashCode();
        return newestFirst.stream()
                .anyMatch(each ->
                        (spec.filter().isEmpty() || each.filter == spec.filter().hashCode())
                                && (spec.where().isEmpty() || each.selector == selector));
    }

    boolean isEmpty() {
        return newestFirst.isEmpty();
    }

    long heapBytes() {
        return (long) HEAP_BYTES_EACH * newestFirst.size();
    }

    void write(StateWriter out) {
        out.varint(newestFirst.size());
        for (Hashes each : newestFirst) {
            out.zigzag(each.filter);
            out.zigzag(each.selector);
        }
    }

    static FormerMatches read(StateReader in) {
        List<Hashes> all = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            all.add(new Hashes((int) in.zigzag(), (int) in.zigzag()));
        }
        return new FormerMatches(List.copyOf(all));
    }
}
