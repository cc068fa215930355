package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gateway.spi.session.TopicPattern;
import io.sluice.protocol.MappedNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A subscription and the topics that it covers. Members with the same subscription and permissions share one. */
final class TopicInterest {
    /** The heap of a topic's entries here, and in a search that is in progress. */
    static final int TOPIC_BYTES = 200;

    private static final int BASE_BYTES = 600;
    private static final int NAME_BYTES = 56;
    private static final int KEY_BYTES = 16;

    /** The limit on the matcher's steps in one heartbeat, which take a few milliseconds. */
    private static final int MAX_STEPS = 1_000_000;

    private static final int STEPS_OF_A_TOPIC = 200;

    final String key;
    final List<String> names;
    final long nameChars;
    final String pattern;
    final String access;
    int memberCount;

    /** The number of partitions by the id of their topic. */
    Map<Long, Integer> topics = Map.of();

    /** Until then, the topics are those of its first member's former subscription. */
    boolean resolved;

    /** Those of {@link #names} that a search has found, by the id of their topic. This is not stored. */
    private @Nullable Map<Long, String> namesById;

    private final long textBytes;
    private @Nullable TopicPattern matcher;
    private long revision = -1;
    private @Nullable Search search;

    private record Search(
            Iterator<String> names,
            Iterator<TopicCatalog.Listed> others,
            Map<Long, Integer> found,
            Map<Long, String> namesById) {}

    TopicInterest(List<String> names, String pattern, String access) {
        this.names = names;
        this.nameChars = names.stream().mapToLong(String::length).sum();
        this.pattern = pattern;
        this.access = access;
        StringBuilder all = new StringBuilder();
        Stream.concat(Stream.of(access, pattern), names.stream())
                .forEach(text -> all.append(text.length()).append(':').append(text));
        this.key = HexFormat.of().formatHex(MappedNames.sha256(all.toString()), 0, KEY_BYTES);
        this.textBytes = 2L * all.length() + (long) NAME_BYTES * names.size();
    }

    /** Null without a pattern. @throws IllegalArgumentException if the pattern is not valid */
    @Nullable
    TopicPattern matcher() {
        if (matcher == null && !pattern.isEmpty()) {
            matcher = TopicPattern.compile(pattern);
        }
        return matcher;
    }

    /**
     * Continues the search for the subscription's topics by a limited step, if they may have changed. Returns the
     * topics when the search ends, else null.
     */
    @Nullable
    Map<Long, Integer> search(TopicCatalog catalog) {
        TopicPattern compiled = matcher();
        if (search == null && revision != catalog.revision()) {
            revision = catalog.revision();
            search = new Search(
                    names.iterator(),
                    compiled == null ? Collections.emptyIterator() : catalog.all(),
                    new TreeMap<>(),
                    new HashMap<>());
        }
        Search open = search;
        for (int steps = 0; open != null && steps < MAX_STEPS; steps += STEPS_OF_A_TOPIC) {
            TopicCatalog.Listed topic;
            boolean named = open.names.hasNext();
            if (named) {
                topic = catalog.find(open.names.next());
            } else if (compiled != null && open.others.hasNext()) {
                TopicCatalog.Listed other = open.others.next();
                steps += compiled.stepCount(other.name());
                topic = compiled.matches(other.name()) ? other : null;
            } else {
                search = null;
                namesById = open.namesById;
                return open.found;
            }
            if (topic != null) {
                Long id = topic.id();
                open.found.put(id, topic.partitionCount());
                if (named) {
                    open.namesById.put(id, topic.name());
                }
            }
        }
        return null;
    }

    /** Whether {@link #nameOf} needs no lookups. */
    boolean knowsNames() {
        return namesById != null;
    }

    /** Null unless the subscription names the topic. Before the first search has ended, it looks all names up once. */
    @Nullable
    String nameOf(long topicId, EpochHost host) {
        if (namesById == null) {
            namesById = new HashMap<>();
            for (String name : names) {
                TopicCatalog.Listed topic = host.topic(name);
                if (topic != null && topics.containsKey(topic.id())) {
                    namesById.put(topic.id(), name);
                }
            }
        }
        return namesById.get(topicId);
    }

    boolean isSearching() {
        return search != null;
    }

    void searchAgain() {
        revision = -1;
    }

    long heapBytes() {
        return BASE_BYTES
                + textBytes
                + (long) TOPIC_BYTES * Math.max(topics.size(), search == null ? 0 : search.found.size())
                + (matcher == null ? 0 : matcher.heapBytes());
    }
}
