package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Violation.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Judges one partition of a Kafka topic, which idempotent producers write and one consumer group reads. What they were
 * told must agree with a last read of the whole partition. Safe for any thread.
 */
final class OffsetHistory {
    private final String name;
    private final BiConsumer<Kind, String> violations;
    private final Set<Value> sent = new HashSet<>();
    private final Map<Value, Long> confirmed = new HashMap<>();
    private final Map<Long, Value> consumed = new HashMap<>();
    private final List<Value> stored = new ArrayList<>();
    /** By member, the lowest offset that it may get next. */
    private final Map<Integer, Long> positions = new HashMap<>();

    private long confirmedEnd;
    private long consumedEnd;
    private long committedEnd;

    /** Names a record. The numbers of a producer rise. */
    record Value(int producer, int number) {}

    OffsetHistory(String name, BiConsumer<Kind, String> violations) {
        this.name = name;
        this.violations = violations;
    }

    synchronized void sent(Value value) {
        sent.add(value);
    }

    synchronized void confirmed(long offset, Value value) {
        confirmed.put(value, offset);
        confirmedEnd = Math.max(confirmedEnd, offset + 1);
    }

    /** The member will now ask for the committed offset. */
    synchronized void assigned(int member) {
        positions.put(member, committedEnd);
    }

    synchronized void consumed(int member, long offset, Value value) {
        long position = positions.getOrDefault(member, 0L);
        if (offset > consumedEnd) {
            report(Kind.LOST, offset, "came to the group where " + consumedEnd + " was due");
        } else if (offset < position) {
            report(
                    offset < committedEnd ? Kind.ACKED_AGAIN : Kind.DOUBLED,
                    offset,
                    "came to a member that was at " + position);
        }
        Value earlier = consumed.put(offset, value);
        if (earlier != null && !earlier.equals(value)) {
            report(Kind.INVENTED, offset, "was consumed as " + earlier + " and as " + value);
        }
        positions.put(member, offset + 1);
        consumedEnd = Math.max(consumedEnd, offset + 1);
    }

    synchronized void committed(long nextOffset) {
        committedEnd = Math.max(committedEnd, nextOffset);
    }

    /** Whether every record is confirmed and consumed. */
    synchronized boolean isDrained() {
        return confirmed.size() == sent.size() && consumedEnd >= confirmedEnd;
    }

    /** The next record of the last read. */
    synchronized void stored(long offset, Value value) {
        if (offset != stored.size()) {
            report(Kind.LOST, offset, "came in the last read where " + stored.size() + " was due");
        }
        stored.add(value);
    }

    synchronized void judgeEnd() {
        judgeStored();
        confirmed.forEach((value, offset) -> expect(Kind.LOST, offset, value, "confirmed"));
        consumed.forEach((offset, value) -> expect(Kind.INVENTED, offset, value, "consumed"));
        if (!isDrained()) {
            violations.accept(
                    Kind.STUCK,
                    "%s: %d records were sent, %d confirmed and %d consumed"
                            .formatted(name, sent.size(), confirmed.size(), consumed.size()));
        }
    }

    private void judgeStored() {
        Set<Value> seen = new HashSet<>();
        Map<Integer, Integer> highest = new HashMap<>();
        for (int offset = 0; offset < stored.size(); offset++) {
            Value value = stored.get(offset);
            if (!sent.contains(value)) {
                report(Kind.INVENTED, offset, "contains " + value + ", which was not sent there");
            } else if (!seen.add(value)) {
                report(Kind.DOUBLED, offset, "contains " + value + " again");
            } else if (highest.merge(value.producer(), value.number(), Math::max) > value.number()) {
                report(Kind.REORDERED, offset, "contains " + value + " after a later record");
            }
        }
    }

    private void expect(Kind kind, long offset, Value value, String how) {
        if (offset < 0 || offset >= stored.size() || !stored.get((int) offset).equals(value)) {
            report(kind, offset, "does not contain " + value + ", which was " + how + " there");
        }
    }

    private void report(Kind kind, long offset, String problem) {
        violations.accept(kind, name + ": offset " + offset + " " + problem);
    }
}
