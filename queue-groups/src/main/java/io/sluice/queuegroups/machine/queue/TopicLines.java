package io.sluice.queuegroups.machine.queue;

import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import it.unimi.dsi.fastutil.longs.Long2ObjectLinkedOpenHashMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The lines of a topic, one for each distinct filter of its subscriptions, and which of them a message goes to. */
final class TopicLines {
    private final TopicLine.Shared shared;
    private final Map<String, TopicLine> byFilter = new TreeMap<>();
    private final Long2ObjectLinkedOpenHashMap<TopicLine> byId = new Long2ObjectLinkedOpenHashMap<>(2);
    private final FilterIndex<TopicLine> index = new FilterIndex<>();

    TopicLines(TopicLine.Shared shared) {
        this.shared = shared;
    }

    /** Messages that go to the same lines. */
    record Routed(NewRun newRun, List<TopicLine> lines) {
        /** How many of the rest fit: a message reaches all lines or none. */
        int fitting(NewRun rest, ByteBuffer entry) {
            int fitting = rest.run().count();
            for (TopicLine line : lines) {
                fitting = Math.min(fitting, line.fitting(rest, entry));
            }
            return Math.max(0, fitting);
        }
    }

    Collection<TopicLine> all() {
        return byFilter.values();
    }

    @Nullable
    TopicLine find(String filter) {
        return byFilter.get(filter);
    }

    TopicLine get(long id) {
        return byId.get(id);
    }

    /** @param id of the new one */
    TopicLine open(String filter, long id) {
        return add(new TopicLine(id, filter, shared));
    }

    private TopicLine add(TopicLine line) {
        byFilter.put(line.filter, line);
        byId.put(line.id, line);
        index.put(line.filter, line);
        return line;
    }

    void remove(TopicLine line) {
        byFilter.remove(line.filter);
        byId.remove(line.id);
        index.put(line.filter, null);
    }

    /** Divides messages where those that follow go to other lines. */
    List<Routed> route(List<NewRun> newRuns, ByteBuffer entry) {
        List<Routed> routed = new ArrayList<>(newRuns.size());
        boolean byKey = byFilter.keySet().stream().anyMatch(filter -> !filter.equals(KeyFilter.ALL));
        for (NewRun newRun : newRuns) {
            if (byKey) {
                route(newRun, entry, routed);
            } else {
                routed.add(new Routed(newRun, subscribed(new ArrayList<>(byFilter.values()))));
            }
        }
        return routed;
    }

    private void route(NewRun newRun, ByteBuffer entry, List<Routed> routed) {
        int at = newRun.offset();
        NewRun rest = newRun;
        List<TopicLine> lines = linesOf(entry, at);
        int same = 1;
        for (int i = 1; i < newRun.run().count(); i++) {
            at += MessageFormat.sizeBytes(entry, at);
            List<TopicLine> next = linesOf(entry, at);
            if (!next.equals(lines)) {
                routed.add(new Routed(rest.part(entry, same, true), lines));
                rest = rest.part(entry, same, false);
                lines = next;
                same = 0;
            }
            same++;
        }
        routed.add(new Routed(rest, lines));
    }

    private List<TopicLine> linesOf(ByteBuffer entry, int message) {
        List<TopicLine> found = new ArrayList<>(2);
        int key = message + MessageFormat.FIXED_BYTES + 2;
        int end = message + MessageFormat.sizeBytes(entry, message);
        boolean hasKey = (MessageFormat.flags(entry, message) & MessageFormat.HAS_KEY) != 0 && key <= end;
        int keyEnd = hasKey ? Math.min(end, key + (entry.getShort(key - 2) & 0xFFFF)) : key;
        index.match(entry, key, keyEnd, found);
        return subscribed(found);
    }

    /** A line outlives its last subscription while it has delayed messages. It neither takes nor refuses new ones. */
    private static List<TopicLine> subscribed(List<TopicLine> lines) {
        lines.removeIf(line -> !line.takesMessages());
        return lines;
    }

    void write(StateWriter out) {
        out.varint(byFilter.size());
        byFilter.values().forEach(line -> line.write(out));
    }

    void read(StateReader in) {
        for (int left = in.count(); left > 0; left--) {
            add(TopicLine.read(in, shared));
        }
    }
}
