package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.Selector;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.TextHeap;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The key filter and the selector that decide which messages a list of a topic gets. With the last two components, they
 * also identify the list in {@link TopicMessageLists}. Compare matches by {@link #ORDER}, since {@code equals} includes
 * {@code indexedBy}.
 *
 * @param filter for the list of an MQTT session only a label, since the session's own filters decide
 * @param indexedBy which element of {@link Selector#equalities} the {@link SelectorIndex} stores the list under, or
 *     {@link SelectorIndex#UNINDEXED}
 * @param sessionListId the id of the list if it belongs to an MQTT session, so that no second subscription reads it;
 *     else 0
 * @param privateId a number of its own for a private list (see {@link SubscriptionMatches}); else 0
 */
public record ListMatch(String filter, Selector selector, int indexedBy, long sessionListId, long privateId) {
    private static final int SELECTOR_HEAP_BYTES = 300;

    /** Without selectors, this is the order in which snapshots of format versions 1 and 2 store the lists. */
    static final Comparator<ListMatch> ORDER = Comparator.comparing(ListMatch::filter)
            .thenComparing(match -> match.selector.encoded())
            .thenComparingLong(ListMatch::sessionListId)
            .thenComparingLong(ListMatch::privateId);

    static final ListMatch ALL = new ListMatch(KeyFilter.ALL, Selector.ALL);

    ListMatch(String filter, Selector selector) {
        this(filter, selector, SelectorIndex.UNINDEXED);
    }

    ListMatch(String filter, Selector selector, int indexedBy) {
        this(filter, selector, indexedBy, /* sessionListId= */ 0, /* privateId= */ 0);
    }

    ListMatch ofSession(long listId) {
        return new ListMatch(filter, selector, indexedBy, listId, privateId);
    }

    ListMatch withIndexedBy(int equality) {
        return new ListMatch(filter, selector, equality, sessionListId, privateId);
    }

    /** Returns the match of a private list with this filter and selector, or of the shared list for the id 0. */
    ListMatch withPrivateId(long id) {
        return new ListMatch(filter, selector, SelectorIndex.UNINDEXED, /* sessionListId= */ 0, id);
    }

    boolean isPrivate() {
        return privateId != 0;
    }

    boolean hasSameFilterAndSelector(ListMatch other) {
        return filter.equals(other.filter) && selector.equals(other.selector);
    }

    /** Returns the equality under which the list is indexed, or null if it is not indexed. */
    Selector.@Nullable Equality equality() {
        return indexedBy == SelectorIndex.UNINDEXED
                ? null
                : selector.equalities().get(indexedBy);
    }

    long heapBytes() {
        return 2L * TextHeap.bytes(filter) + (selector.isAll() ? 0 : SELECTOR_HEAP_BYTES + StateHeap.bytesOf(selector));
    }

    /** Returns the estimate that a soft-deleted subscription stores, so this formula is part of the stored format. */
    long storedHeapBytes() {
        return 2L * filter.length() + (selector.isAll() ? 0 : SELECTOR_HEAP_BYTES + selector.heapBytes());
    }

    /**
     * Returns the filter and selector of the spec. An empty filter matches all keys.
     *
     * @param spec must have no {@linkplain SubscriptionSpec#problem problem}
     */
    static ListMatch of(SubscriptionSpec spec) {
        return new ListMatch(spec.filter().isEmpty() ? KeyFilter.ALL : spec.filter(), Selector.parse(spec.where()));
    }

    /** Returns whether this is the match of the unfiltered list. A private list is never that list. */
    boolean isAll() {
        return filter.equals(KeyFilter.ALL) && selector.isAll() && !isPrivate();
    }

    /**
     * Describes, for an error message, this match's filter or selector if it conflicts with the spec. Returns null if
     * neither does. An empty filter or selector in the spec conflicts with nothing.
     */
    @Nullable
    String difference(SubscriptionSpec spec) {
        if (!spec.filter().isEmpty() && !spec.filter().equals(filter)) {
            return "the filter \"" + filter + "\"";
        }
        return matchesSelector(spec.where())
                ? null
                : selector.isAll() ? "no selector" : "the selector \"" + selector + "\"";
    }

    /** Returns whether a requested selector is empty or equals this one. */
    private boolean matchesSelector(String where) {
        return where.isEmpty()
                || where.equals(selector.text())
                || Selector.problem(where) == null && Selector.parse(where).equals(selector);
    }

    /** Returns whether a hit in the {@link SelectorIndex} proves that the selector matches, without evaluating it. */
    boolean isDecidedByIndex() {
        return indexedBy != SelectorIndex.UNINDEXED && selector.isTextEquality();
    }

    void write(StateWriter out) {
        out.string(filter);
        if (out.has(FormatFeature.SELECTORS)) {
            out.string(selector.text());
            out.zigzag(indexedBy);
        }
        if (out.has(FormatFeature.CHANGED_MATCHES)) {
            out.varint(privateId);
        }
    }

    static ListMatch read(StateReader in) {
        String filter = in.string();
        if (!in.has(FormatFeature.SELECTORS)) {
            return new ListMatch(filter, Selector.ALL);
        }
        Selector selector = Selector.parse(in.string());
        int indexedBy = (int) in.zigzag();
        return new ListMatch(
                filter,
                selector,
                indexedBy,
                /* sessionListId= */ 0,
                in.has(FormatFeature.CHANGED_MATCHES) ? in.varint() : 0);
    }
}
