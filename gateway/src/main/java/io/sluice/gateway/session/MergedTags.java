package io.sluice.gateway.session;

import io.sluice.gateway.spi.ConsumerListener;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.protocol.MessageFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the deliveries of all partitions for one client, and keeps those that it has not settled.
 *
 * <p><em>Invariants:</em> the tags of one partition ascend with the client's. <em>Confined to:</em> one event loop.
 */
final class MergedTags {
    private static final int STRETCH_BYTES = 136;

    /** By their last tag. */
    private final TreeMap<Long, Stretch> open = new TreeMap<>();

    private final HeapCharge heap;
    private long lastTag;
    private int count;
    private long bytes;

    /**
     * Adjacent tags of one partition. In a queue with order by key, they have one key.
     *
     * @param shift from the client's tags to those of the partition
     * @param eachBytes the average size; 0 if they take no room, since the client may never settle them
     * @param key its hash; 0 if no message follows these when they return
     */
    record Stretch(ConsumerPart part, long first, long last, long shift, int eachBytes, long key) {
        /** Of deliveries from before the queue had partitions. */
        static final long UNKNOWN_KEY = -1;

        Stretch within(long from, long to) {
            return from <= first && to >= last
                    ? this
                    : new Stretch(part, Math.max(first, from), Math.min(last, to), shift, eachBytes, key);
        }
    }

    MergedTags(HeapCharge heap) {
        this.heap = heap;
    }

    long lastTag() {
        return lastTag;
    }

    int count() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the client's tag of the first message. */
    long add(ConsumerPart part, ConsumerListener.Run run, boolean byKey) {
        long firstTag = lastTag + 1;
        long shift = run.firstTag() - firstTag;
        ByteBuffer messages = run.messages();
        int eachBytes = messages.remaining() / run.count();
        lastTag += run.count();
        int at = messages.position();
        long from = firstTag;
        long key = byKey ? MessageFormat.keyHash(messages, at) : 0;
        for (long tag = firstTag + 1; byKey && tag <= lastTag; tag++) {
            at += MessageFormat.sizeBytes(messages, at);
            long next = MessageFormat.keyHash(messages, at);
            if (next != key) {
                put(new Stretch(part, from, tag - 1, shift, eachBytes, key));
                from = tag;
                key = next;
            }
        }
        put(new Stretch(part, from, lastTag, shift, eachBytes, key));
        return firstTag;
    }

    /**
     * Continues the tags of a consumer whose queue had one partition.
     *
     * @param doubtful whether some may have returned behind another message of their key
     */
    void inherit(ConsumerPart part, boolean byKey, boolean doubtful) {
        long key = byKey ? Stretch.UNKNOWN_KEY : 0;
        lastTag = part.session.deliveries().sentTag();
        part.session
                .deliveries()
                .unacked()
                .forEachRange((first, last) -> put(new Stretch(part, first, last, 0, doubtful ? 0 : 1, key)));
        // The session forgets its oldest tags if more are open than its prefetch allows.
        long forgotten = open.isEmpty() ? lastTag : open.firstEntry().getValue().first - 1;
        if (forgotten > 0) {
            put(new Stretch(part, 1, forgotten, 0, 0, key));
        }
    }

    private void put(Stretch stretch) {
        open.put(stretch.last, stretch);
        account(stretch, 1);
    }

    private void remove(Stretch stretch) {
        open.remove(stretch.last);
        account(stretch, -1);
    }

    private void account(Stretch stretch, int sign) {
        int more = stretch.eachBytes == 0 ? 0 : sign * (int) (stretch.last - stretch.first + 1);
        count += more;
        bytes += (long) more * stretch.eachBytes;
        stretch.part.outCount += more;
        stretch.part.outBytes += (long) more * stretch.eachBytes;
        heap.add((long) sign * STRETCH_BYTES);
    }

    /** Removes the open ones among these tags, and adds them to the list. */
    void take(long first, long last, List<Stretch> taken) {
        for (Map.Entry<Long, Stretch> next = open.ceilingEntry(first);
                next != null && next.getValue().first <= last;
                next = open.ceilingEntry(first)) {
            Stretch whole = next.getValue();
            remove(whole);
            if (whole.first < first) {
                put(whole.within(0, first - 1));
            }
            if (whole.last > last) {
                put(whole.within(last + 1, Long.MAX_VALUE));
            }
            taken.add(whole.within(first, last));
        }
    }

    /** Removes and returns the later messages of the same keys, which the client drops without a word. */
    List<Stretch> takeFollowers(List<Stretch> returned) {
        Map<Line, Long> firstTags = new HashMap<>();
        returned.stream()
                .filter(each -> each.key != 0)
                .forEach(each -> firstTags.putIfAbsent(new Line(each.part, each.key), each.first));
        List<Stretch> followers = new ArrayList<>();
        if (firstTags.isEmpty()) {
            return followers;
        }
        for (Stretch later : List.copyOf(open.tailMap(returned.get(0).first).values())) {
            if (later.key != Stretch.UNKNOWN_KEY
                    && firstTags.getOrDefault(new Line(later.part, later.key), Long.MAX_VALUE) < later.first) {
                remove(later);
                followers.add(later);
            } else if (firstTags.containsKey(new Line(later.part, Stretch.UNKNOWN_KEY))) {
                remove(later);
                put(new Stretch(later.part, later.first, later.last, later.shift, 0, later.key));
            }
        }
        return followers;
    }

    private record Line(ConsumerPart part, long key) {}

    /** See {@link ClientConsumer#locate}. */
    List<ClientConsumer.Span> locate(long first, long last) {
        List<ClientConsumer.Span> spans = new ArrayList<>();
        long next = first;
        for (Stretch each : open.tailMap(first).values()) {
            if (next > last || each.first > next) {
                break;
            }
            long from = next + each.shift;
            ClientConsumer.Span before = spans.isEmpty() ? null : spans.get(spans.size() - 1);
            if (before != null && before.session().equals(each.part.session) && before.lastTag() + 1 == from) {
                from = spans.remove(spans.size() - 1).firstTag();
            }
            next = Math.min(last, each.last) + 1;
            spans.add(new ClientConsumer.Span(each.part.session, from, next - 1 + each.shift));
        }
        return next > last ? spans : List.of();
    }

    /** The last open tag of each partition, among the client's tags up to that one. */
    Map<ConsumerPart, Long> lastTagsUpTo(long tag) {
        Map<ConsumerPart, Long> tags = new HashMap<>();
        open.values().stream()
                .takeWhile(each -> each.first <= tag)
                .forEach(each -> tags.put(each.part, Math.min(tag, each.last) + each.shift));
        return tags;
    }

    /** The oldest messages that the client holds. */
    @Nullable
    Stretch oldest() {
        return open.values().stream()
                .filter(each -> each.eachBytes > 0)
                .findFirst()
                .orElse(null);
    }

    int stretchCount() {
        return open.size();
    }

    void close() {
        heap.close();
    }
}
