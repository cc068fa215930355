package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Target;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the target of one link with its source. Its clock is the number of messages that the owner has written. So a
 * message that was written before a change of the offer may be copied under the earlier or the later terms.
 */
final class LinkCopy {
    static final String ALL_KEYS = "#";
    private static final long LONG_RETENTION_MS = 600_000;

    final Target source;
    /** After a renaming or an unknown outcome, the stream or the terms of the link are not known. */
    boolean inDoubt;

    int skippedCount;

    private final Ledger ledger;
    /** The messages that earlier links have left in the target. */
    private final int inheritedCount;
    /** The last message that each former filter may have covered. */
    private final Map<String, Integer> formerFilters = new HashMap<>();
    /** The messages that the source had when the link started without history. */
    private final Set<String> history = new HashSet<>();

    private List<QueueState.Stored> seen;
    /** Null while the link has no offer. */
    private @Nullable String filter;
    /** The messages up to this one need not arrive any more. */
    private int optionalCount;

    /** @param ledger that of the owner */
    LinkCopy(Target source, Ledger ledger, List<QueueState.Stored> inherited) {
        this.source = source;
        this.ledger = ledger;
        this.inheritedCount = inherited.size();
        this.seen = inherited;
    }

    boolean hasOffer() {
        return filter != null;
    }

    /** @param stream the messages of the source just before */
    void start(String keys, boolean withHistory, List<QueueState.Stored> stream) {
        filter = keys;
        if (!withHistory) {
            Set<String> copied = counts(copies()).keySet();
            stream.stream()
                    .map(QueueState.Stored::id)
                    .filter(id -> !copied.contains(id))
                    .forEach(history::add);
            optionalCount = ledger.size();
        }
    }

    /** @param keys null for a revocation */
    void changeFilter(@Nullable String keys) {
        if (filter != null && !filter.equals(keys)) {
            formerFilters.put(filter, ledger.size());
            optionalCount = ledger.size();
            filter = keys;
        }
    }

    /** Whether the target still has all that it had at the last look. */
    boolean continuesIn(List<QueueState.Stored> target) {
        return target.size() >= seen.size() && target.subList(0, seen.size()).equals(seen);
    }

    /** Checks that the offer covers each message of the target. */
    void see(List<QueueState.Stored> target) {
        if (!continuesIn(target)) {
            throw new Finding(Finding.Rule.SHARES, "the copy of " + source + " had " + seen + ", and has " + target);
        }
        seen = target;
        for (QueueState.Stored copy : copies()) {
            Ledger.Entry message = ledger.entry(copy.id());
            boolean covered = filter != null && matches(filter, copy)
                    || formerFilters.entrySet().stream()
                            .anyMatch(former -> message.number <= former.getValue() && matches(former.getKey(), copy));
            if (!inDoubt && (!covered || history.contains(copy.id()) && arrivedOnce(message))) {
                throw finding("not covered", copy.id() + " with the key '" + copy.key() + "'");
            }
        }
    }

    private static boolean matches(String keys, QueueState.Stored message) {
        return keys.equals(ALL_KEYS) || keys.equals(message.key());
    }

    /** Dead letters and redriven messages can arrive in the source several times. */
    private boolean arrivedOnce(Ledger.Entry message) {
        return message.sentTo.equals(source) && !message.moved;
    }

    /** Checks that each message is copied once, and in its partition's order. Read the source after the target. */
    void compare(QueueState stream) {
        List<QueueState.Stored> originals = readable(stream);
        Map<String, Long> counts = counts(originals);
        counts(copies()).forEach((id, count) -> {
            long stored = counts.getOrDefault(id, 0L);
            if (count > stored && (arrivedOnce(ledger.entry(id)) ? count > 1 : hasAllItsMessages(stream))) {
                throw finding("surplus", id + " " + count + " times, and the source has it " + stored + " times");
            }
        });
        Map<Integer, Integer> lastByPartition = new HashMap<>();
        List<String> ids = originals.stream().map(QueueState.Stored::id).toList();
        for (QueueState.Stored copy : copies()) {
            int index = ids.indexOf(copy.id());
            if (index >= 0 && counts.get(copy.id()) == 1 && arrivedOnce(ledger.entry(copy.id()))) {
                Integer last = lastByPartition.put(originals.get(index).partition(), index);
                if (last != null && last > index) {
                    throw finding("out of order", copy.id() + " after " + ids.get(last));
                }
            }
        }
    }

    /** Compaction and a short retention can remove a message between the statistics and the peek. */
    private static boolean hasAllItsMessages(QueueState stream) {
        long maxAgeMs = stream.figure("maxAgeMs");
        return stream.trimmed() + stream.figure("gaps") == 0
                && !stream.compacts()
                && (maxAgeMs == 0 || maxAgeMs >= LONG_RETENTION_MS);
    }

    /** Returns the covered messages of the source that the target lacks, unless skips explain them. */
    List<String> lacking(QueueState stream) {
        Set<String> copied = counts(copies()).keySet();
        List<String> lacking = new ArrayList<>();
        for (QueueState.Stored original : readable(stream)) {
            if (filter != null
                    && matches(filter, original)
                    && ledger.entry(original.id()).number > optionalCount
                    && !copied.contains(original.id())) {
                lacking.add(original.id());
            }
        }
        return lacking.size() > skippedCount ? lacking : List.of();
    }

    List<QueueState.Stored> copies() {
        return seen.subList(inheritedCount, seen.size());
    }

    private static List<QueueState.Stored> readable(QueueState stream) {
        return stream.messages().stream()
                .filter(stored -> !stored.unacked() && !stored.heldBack())
                .toList();
    }

    private static Map<String, Long> counts(List<QueueState.Stored> messages) {
        return messages.stream()
                .map(QueueState.Stored::id)
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }

    private Finding finding(String kind, String text) {
        return new Finding(Finding.Rule.SHARES, kind + ": the copy of " + source + " has " + text);
    }
}
