package io.sluice.queuegroups.machine.queue.topic;

import io.sluice.protocol.KeySyntax;
import io.sluice.queuegroups.machine.queue.keyed.FilterIndex;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Finds the private lists without a selector that match a message key, for {@link TopicMessageLists}. Unlike shared
 * lists, several of them can have the same filter. The index is derived state.
 */
final class PrivateListIndex {
    private static final int HEAP_BYTES = 400;
    private static final int FILTER_HEAP_BYTES = 100;

    private final Map<String, List<TopicMessageList>> byFilter = new TreeMap<>();
    private final FilterIndex<List<TopicMessageList>> index;

    PrivateListIndex(KeySyntax syntax) {
        this.index = new FilterIndex<>(syntax);
    }

    /** Adds a list. Lists must be added in the order of their ids, so that all replicas find them in that order. */
    void add(TopicMessageList list) {
        List<TopicMessageList> sameFilter = byFilter.computeIfAbsent(list.filter, any -> new ArrayList<>(1));
        sameFilter.add(list);
        index.put(list.filter, sameFilter);
    }

    void remove(TopicMessageList list) {
        List<TopicMessageList> sameFilter = Objects.requireNonNull(byFilter.get(list.filter));
        sameFilter.remove(list);
        if (sameFilter.isEmpty()) {
            byFilter.remove(list.filter);
            index.put(list.filter, null);
        }
    }

    boolean isEmpty() {
        return byFilter.isEmpty();
    }

    /** See {@link FilterIndex#match}. */
    void match(ByteBuffer key, int from, int end, List<TopicMessageList> found) {
        List<List<TopicMessageList>> matches = new ArrayList<>(2);
        index.match(key, from, end, matches);
        matches.forEach(found::addAll);
    }

    long heapBytes() {
        return HEAP_BYTES + (long) FILTER_HEAP_BYTES * byFilter.size() + index.heapBytes();
    }
}
