package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Target;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The messages of one tenant: which were confirmed and acked, and where each was seen last. */
public final class Ledger {
    private final String tenant;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private int clock;

    static final class Entry {
        final String id;
        /** Counts the tenant's messages from 1. */
        final int number;

        final Target sentTo;
        /** The queue or exchange that it was sent to, and later the queues that had it at the last sight. */
        Set<Target> places;

        boolean seen;
        boolean moved;
        /** The census after which it came to its places. */
        int arrival;

        boolean confirmed;
        boolean acked;
        boolean writtenOff;
        /** The transaction of Kafka that has written it. */
        @Nullable
        KafkaTransaction transaction;

        private Entry(String id, int number, Target place, int arrival) {
            this.number = number;
            this.sentTo = place;
            this.id = id;
            this.places = Set.of(place);
            this.arrival = arrival;
        }

        boolean isUncommitted() {
            return transaction != null && !transaction.committed;
        }

        @Override
        public String toString() {
            return id + (seen ? " from " : " sent to ") + places;
        }
    }

    Ledger(String tenant) {
        this.tenant = tenant;
    }

    static String idOf(String body) {
        int end = body.indexOf(' ');
        return end < 0 ? body : body.substring(0, end);
    }

    /** Returns the body of a new message. */
    public String write(Target target, int paddingBytes) {
        String id = tenant + "#" + (entries.size() + 1);
        entries.put(id, new Entry(id, entries.size() + 1, target, clock));
        return id + " " + "x".repeat(paddingBytes);
    }

    /** Call it before the ack is sent, since an ack without an answer may count. */
    public void acking(String body) {
        entry(idOf(body)).acked = true;
    }

    Entry entry(String id) {
        Entry entry = entries.get(id);
        if (entry == null) {
            throw new Finding(
                    Finding.Rule.PERMISSIONS, tenant + " sees the message '" + id + "', which is not its own");
        }
        return entry;
    }

    int size() {
        return entries.size();
    }

    /** The number of censuses so far. */
    int clock() {
        return clock;
    }

    static Map<String, Set<Target>> places(Census census) {
        Map<String, Set<Target>> places = new HashMap<>();
        census.queues()
                .forEach((queue, state) -> state.messages()
                        .forEach(message -> places.computeIfAbsent(message.id(), id -> new HashSet<>())
                                .add(queue)));
        return places;
    }

    /** Confirmed, not acked, not known as dropped, and not listed. */
    List<Entry> missing(Census census) {
        Set<String> listed = places(census).keySet();
        return entries.values().stream()
                .filter(entry -> entry.confirmed && !entry.acked && !entry.writtenOff && !listed.contains(entry.id))
                .toList();
    }

    void see(Census census) {
        places(census).forEach((id, places) -> {
            Entry entry = entry(id);
            if (!entry.places.containsAll(places) && entry.seen) {
                entry.moved = true;
                entry.arrival = clock;
            }
            entry.places = places;
            entry.seen = true;
            entry.writtenOff = false;
        });
        clock++;
    }
}
