package io.sluice.connect.outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** The checkpoint of an outbox: the number of the last published batch, and the ids of its rows. */
record OutboxMark(long number, List<Long> ids) {
    /** Reads {@code NUMBER FIRST:LAST FIRST:LAST}, or the empty text of a new checkpoint. */
    static OutboxMark parse(String text) {
        String[] words = text.split(" ");
        List<Long> ids = new ArrayList<>();
        for (int i = 1; i < words.length; i++) {
            String[] range = words[i].split(":");
            LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]))
                    .forEach(ids::add);
        }
        return new OutboxMark(text.isEmpty() ? 0 : Long.parseLong(words[0]), ids);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder().append(number);
        int first = 0;
        for (int end = 1; end <= ids.size(); end++) {
            if (end == ids.size() || ids.get(end) != ids.get(end - 1) + 1) {
                text.append(' ').append(ids.get(first)).append(':').append(ids.get(end - 1));
                first = end;
            }
        }
        return text.toString();
    }
}
