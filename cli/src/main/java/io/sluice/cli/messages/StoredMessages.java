package io.sluice.cli.messages;

import io.sluice.cli.terminal.NumberText;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Which messages of an input are stored, by their numbers, as ranges. Not safe for concurrent use. */
final class StoredMessages {
    private static final int RANGES_SHOWN = 10;

    /** Last number of a range by its first. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private final long skipped;
    private long count;

    /** @param skipped messages of the input before the first one that is published */
    StoredMessages(long skipped) {
        this.skipped = skipped;
    }

    void add(long number) {
        count++;
        Map.Entry<Long, Long> before = ranges.lowerEntry(number);
        long first = before != null && before.getValue() == number - 1 ? before.getKey() : number;
        Long after = ranges.remove(number + 1);
        ranges.put(first, after == null ? number : after);
    }

    long count() {
        return count;
    }

    /** What is stored, and how to publish the rest. */
    String describe() {
        if (ranges.isEmpty()) {
            return "nothing is stored";
        }
        Map.Entry<Long, Long> first = ranges.firstEntry();
        boolean whole = ranges.size() == 1 && first.getKey() == skipped + 1;
        if (!whole) {
            String shown = ranges.entrySet().stream()
                    .limit(RANGES_SHOWN)
                    .map(range -> range.getKey().equals(range.getValue())
                            ? String.valueOf(range.getKey())
                            : range.getKey() + "-" + range.getValue())
                    .collect(Collectors.joining(", "));
            return NumberText.count(count) + " are stored: messages " + shown
                    + (ranges.size() > RANGES_SHOWN ? ", …" : "");
        }
        String which = skipped == 0
                ? "the first " + NumberText.count(count) + (count == 1 ? " is" : " are")
                : "messages " + first.getKey() + "-" + first.getValue() + " are";
        return which + " stored; --skip " + first.getValue() + " continues from there";
    }
}
