package io.sluice.connect.mirror;

import io.sluice.connect.run.ConnectorStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a mirror remembers of its streams from one run to the next, and the warnings about them. Each kind of warning
 * names all its streams at once, since a status keeps only a few warnings. Safe for any thread.
 */
final class KnownStreams {
    static final String NO_MATCH = "no stream at the source matches: check the settings group, streams and exclude";
    private static final int MAX_NAMED_STREAMS = 5;

    private final SiteApi source;
    private final Set<String> deleted = new TreeSet<>();
    private final Set<String> withoutSource = new TreeSet<>();
    private final Map<String, String> tighterOptions = new TreeMap<>();
    private Map<String, Integer> partitionCounts = Map.of();
    private List<String> warnings = List.of();

    KnownStreams(SiteApi source) {
        this.source = source;
    }

    /** Returns the number of partitions of each stream that the last successful scan found. */
    synchronized Map<String, Integer> partitionCounts() {
        return partitionCounts;
    }

    /** @param wanted the result of a scan; the caller must not change the map afterwards */
    synchronized void noteSources(ConnectorStatus status, Map<String, Integer> wanted) {
        deleted.addAll(partitionCounts.keySet());
        deleted.removeAll(wanted.keySet());
        withoutSource.removeAll(wanted.keySet());
        tighterOptions.keySet().retainAll(wanted.keySet());
        partitionCounts = wanted;
        if (wanted.isEmpty()) {
            status.warn(NO_MATCH);
        } else {
            status.withdraw(NO_MATCH);
        }
        warn(status);
    }

    /** Finds deletions from before the process began. @param copies the target's streams that the settings match */
    synchronized void noteCopies(ConnectorStatus status, Collection<String> copies) {
        withoutSource.clear();
        copies.stream()
                .filter(name -> !partitionCounts.containsKey(name) && !deleted.contains(name))
                .forEach(withoutSource::add);
        warn(status);
    }

    /** @param option by which the copy keeps less than its source, or null */
    synchronized void noteRetention(ConnectorStatus status, String name, @Nullable String option) {
        String before = option == null ? tighterOptions.remove(name) : tighterOptions.put(name, option);
        if (!Objects.equals(before, option)) {
            warn(status);
        }
    }

    private void warn(ConnectorStatus status) {
        List<String> current = new ArrayList<>();
        if (!deleted.isEmpty()) {
            current.add(list(deleted) + " was deleted at the source, and its copy may lack the last messages");
        }
        if (!withoutSource.isEmpty()) {
            current.add(list(withoutSource) + " exists only at the target. If it was deleted at the source, its copy"
                    + " may lack the last messages. To end this warning, exclude it");
        }
        if (!tighterOptions.isEmpty()) {
            current.add(
                    "the copy of " + list(tighterOptions.keySet()) + " retains fewer messages than its source: raise "
                            + String.join(" and ", new TreeSet<>(tighterOptions.values())) + " at the target");
        }
        warnings.stream().filter(warning -> !current.contains(warning)).forEach(status::withdraw);
        current.forEach(status::warn);
        warnings = current;
    }

    private String list(Set<String> names) {
        List<String> named =
                names.stream().limit(MAX_NAMED_STREAMS).map(source::address).toList();
        return (names.size() > 1 ? "each of " : "")
                + String.join(", ", named)
                + (names.size() > named.size() ? " and " + (names.size() - named.size()) + " more streams" : "");
    }
}
