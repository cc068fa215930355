package io.sluice.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares what readers get with what the producers of Kafka's transactions were told. A <em>part</em> of a transaction
 * is a record or a staged offset, and has a unique name.
 */
final class CommitJudge {
    private final World world;
    private final List<Attempt> attempts = new ArrayList<>();
    private final Map<String, Attempt> owners = new HashMap<>();
    private final Map<String, Spot> spots = new HashMap<>();
    private final Map<String, Integer> epochs = new HashMap<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    enum Fate {
        /** It is open or aborted: no producer with the right to commit it has asked for that. */
        HIDDEN,
        IN_DOUBT,
        COMMITTED
    }

    record Spot(int partition, long offset) {}

    /** One transaction. */
    static final class Attempt {
        final int id;
        final List<String> records = new ArrayList<>();
        final List<String> offsets = new ArrayList<>();
        private Fate fate = Fate.HIDDEN;

        private Attempt(int id) {
            this.id = id;
        }
    }

    CommitJudge(World world) {
        this.world = world;
    }

    Attempt begin() {
        Attempt attempt = new Attempt(attempts.size());
        attempts.add(attempt);
        return attempt;
    }

    /** Returns its body. */
    String addRecord(Attempt attempt) {
        String body = "t" + attempt.id + "." + attempt.records.size();
        attempt.records.add(body);
        owners.put(body, attempt);
        return body;
    }

    void addOffset(Attempt attempt, String name) {
        attempt.offsets.add(name);
        owners.put(name, attempt);
    }

    /** A record outside of transactions counts as a commit of its own. */
    void confirmedPlain(String body, Spot spot) {
        Attempt attempt = begin();
        attempt.records.add(body);
        attempt.fate = Fate.COMMITTED;
        liesAt(body, spot);
    }

    void initialized(String name, int epoch) {
        epochs.merge(name, epoch, Math::max);
    }

    void asksToCommit(Attempt attempt, String name, int epoch) {
        if (epoch == epochs.get(name)) {
            attempt.fate = Fate.IN_DOUBT;
        } else {
            count("commits of zombies");
        }
    }

    void committed(Attempt attempt) {
        check(attempt.fate != Fate.HIDDEN, "a zombie has committed t" + attempt.id);
        attempt.fate = Fate.COMMITTED;
    }

    /** A confirm or any reader says so. */
    void liesAt(String body, Spot spot) {
        Spot first = spots.computeIfAbsent(body, any -> spot);
        check(first.equals(spot), "duplicate: " + body + " lies at " + first + " and at " + spot);
    }

    boolean isHidden(String part) {
        return owners.containsKey(part) && owners.get(part).fate == Fate.HIDDEN;
    }

    /** One visible part decides a commit that was in doubt. */
    void readAsCommitted(String reader, String part) {
        if (isHidden(part)) {
            world.violation("aborted read: " + reader + " got " + part + ", which is open or aborted");
        } else if (owners.containsKey(part)) {
            owners.get(part).fate = Fate.COMMITTED;
        }
    }

    /** Judges a reader that has reached the end. */
    Stream<String> incomplete(String reader, Set<String> records, Set<String> offsets) {
        return attempts.stream().filter(each -> each.fate == Fate.COMMITTED).flatMap(each -> {
            List<String> lacking = Stream.concat(each.records.stream(), each.offsets.stream())
                    .filter(part -> !records.contains(part) && !offsets.contains(part))
                    .toList();
            String fault = lacking.size() == each.records.size() + each.offsets.size() ? "lost" : "torn";
            return lacking.isEmpty() ? Stream.empty() : Stream.of(fault + " commit: " + reader + " lacks " + lacking);
        });
    }

    void check(boolean holds, String violation) {
        if (!holds) {
            world.violation(violation);
        }
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    Map<String, Integer> counts() {
        return counts;
    }
}
