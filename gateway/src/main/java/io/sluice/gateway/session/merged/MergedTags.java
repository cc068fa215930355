package io.sluice.gateway.session.merged;

import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.spi.ConsumerListener;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.KeyHashes;
import io.sluice.queuegroups.api.ShardEvent.Resumed.Held;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the client's tags to the deliveries of all partitions of a {@link MergedConsumer}, and stores the tags that
 * the client has not settled.
 *
 * <p>With order by message key, requeuing a message also requeues the later unacked messages of its key. Those are its
 * <em>followers</em>. A tag is <em>uncounted</em> if the client may never settle it, for example because it may be a
 * follower. Such a tag does not count against the prefetch. Only a consumer that began before the queue had partitions
 * has uncounted tags.
 *
 * <p><em>Invariants:</em> the tags of one partition ascend with the client's tags. <em>Confined to:</em> one event
 * loop.
 */
final class MergedTags {
    private static final int RANGE_BYTES = 136;

    /** The unacked ranges, by their last tag. */
    private final TreeMap<Long, TagRange> unacked = new TreeMap<>();

    private final HeapCharge heap;
    private long lastTag;
    /** The tags up to this one have been handed over for logging. */
    private long loggedTag;

    private int count;
    private long bytes;

    /**
     * Consecutive client tags of one partition. In a queue with order by message key, they all have the same key.
     *
     * @param shift the partition's tag minus the client's tag
     * @param averageBytes the average size of the messages; 0 if the tags are uncounted
     * @param keyHash the hash of the message key; 0 if these messages have no followers
     * @param failed whether the messages are known to have failed before
     */
    record TagRange(
            ConsumerPart part, long first, long last, long shift, int averageBytes, long keyHash, boolean failed) {
        /** The key of deliveries from before the queue had partitions. */
        static final long UNKNOWN_KEY = -1;

        TagRange within(long from, long to) {
            return from <= first && to >= last
                    ? this
                    : new TagRange(
                            part, Math.max(first, from), Math.min(last, to), shift, averageBytes, keyHash, failed);
        }
    }

    MergedTags(HeapCharge heap) {
        this.heap = heap;
    }

    long lastTag() {
        return lastTag;
    }

    /** Returns how many messages the client has unacked, without uncounted tags. */
    int count() {
        return count;
    }

    /** Returns the size of the counted messages, estimated from the average size in each run. */
    long bytes() {
        return bytes;
    }

    /** Assigns the next client tags to a run, and returns the first of them. */
    long add(ConsumerPart part, ConsumerListener.Run run, boolean byKey) {
        long firstTag = lastTag + 1;
        long shift = run.firstTag() - firstTag;
        ByteBuffer messages = run.messages();
        int averageBytes = messages.remaining() / run.count();
        boolean failed = run.failureCount() > 0;
        lastTag += run.count();
        int at = messages.position();
        long from = firstTag;
        long key = byKey ? keyAt(messages, at) : 0;
        for (long tag = firstTag + 1; byKey && tag <= lastTag; tag++) {
            at += MessageFormat.sizeBytes(messages, at);
            long next = keyAt(messages, at);
            if (next != key) {
                put(new TagRange(part, from, tag - 1, shift, averageBytes, key, failed));
                from = tag;
                key = next;
            }
        }
        put(new TagRange(part, from, lastTag, shift, averageBytes, key, failed));
        return firstTag;
    }

    private static long keyAt(ByteBuffer messages, int at) {
        return Integer.toUnsignedLong(KeyHashes.fold(MessageFormat.keyHash(messages, at)));
    }

    /** Continues after this tag. The client has received the earlier tags over another connection. */
    void startAfter(long tag) {
        lastTag = tag;
        loggedTag = tag;
    }

    /** Adds the unacked deliveries that a resumed partition has reported. Ignores ranges that overlap known tags. */
    void restore(ConsumerPart part, List<Held> reported, boolean byKey) {
        for (Held each : reported) {
            ClientTags tags = each.tags();
            long last = tags.clientTag() + tags.count() - 1;
            Map.Entry<Long, TagRange> next = unacked.ceilingEntry(tags.clientTag());
            int averageBytes = (int) Math.max(1, each.bytes() / tags.count());
            long key = byKey ? Integer.toUnsignedLong(each.key()) : 0;
            // Tags can overlap only if the client has named wrong deliveries in its resume.
            if (next == null || next.getValue().first > last) {
                long shift = tags.firstTag() - tags.clientTag();
                put(new TagRange(part, tags.clientTag(), last, shift, averageBytes, key, each.failed()));
            }
        }
    }

    /** Returns the unacked tags that were added since the last call, by part. */
    Map<ConsumerPart, List<ClientTags>> takeUnlogged() {
        Map<ConsumerPart, List<ClientTags>> unlogged = new LinkedHashMap<>();
        for (TagRange each : unacked.tailMap(loggedTag, false).values()) {
            // The range of forgotten tags (see inherit) can have any length, but only tags at its end can be unacked.
            long first = Math.max(each.first, each.last - Integer.MAX_VALUE + 1);
            unlogged.computeIfAbsent(each.part, part -> new ArrayList<>())
                    .add(new ClientTags(first + each.shift, (int) (each.last - first + 1), first));
        }
        loggedTag = lastTag;
        return unlogged;
    }

    /**
     * Continues the tags of a consumer from before the queue had partitions. The sizes and keys of its unacked messages
     * are unknown, so each counts as one byte.
     *
     * @param byKey whether the queue orders messages by message key
     * @param mayBeFollowers whether some of its messages may have been requeued as followers; all its tags are then
     *     uncounted
     */
    void inherit(ConsumerPart part, boolean byKey, boolean mayBeFollowers) {
        long key = byKey ? TagRange.UNKNOWN_KEY : 0;
        lastTag = part.session.deliveries().sentTag();
        part.session
                .deliveries()
                .unacked()
                .forEachRange((first, last) -> put(new TagRange(
                        part, first, last, /* shift= */ 0, mayBeFollowers ? 0 : 1, key, /* failed= */ false)));
        // The consumer forgets its oldest tags if it has more than its prefetch allows. They are added as uncounted.
        long forgotten = unacked.isEmpty() ? lastTag : unacked.firstEntry().getValue().first - 1;
        if (forgotten > 0) {
            put(new TagRange(
                    part, /* first= */ 1, forgotten, /* shift= */ 0, /* averageBytes= */ 0, key, /* failed= */ false));
        }
    }

    private void put(TagRange range) {
        unacked.put(range.last, range);
        account(range, 1);
    }

    private void remove(TagRange range) {
        unacked.remove(range.last);
        account(range, -1);
    }

    private void account(TagRange range, int sign) {
        int more = range.averageBytes == 0 ? 0 : sign * (int) (range.last - range.first + 1);
        count += more;
        bytes += (long) more * range.averageBytes;
        range.part.unackedCount += more;
        range.part.unackedBytes += (long) more * range.averageBytes;
        heap.add((long) sign * RANGE_BYTES);
    }

    /** Moves the unacked tags from {@code first} to {@code last} into the list. Returns whether all were unacked. */
    boolean take(long first, long last, List<TagRange> taken) {
        long missingCount = last - first + 1;
        for (Map.Entry<Long, TagRange> next = unacked.ceilingEntry(first);
                next != null && next.getValue().first <= last;
                next = unacked.ceilingEntry(first)) {
            TagRange whole = next.getValue();
            remove(whole);
            if (whole.first < first) {
                put(whole.within(0, first - 1));
            }
            if (whole.last > last) {
                put(whole.within(last + 1, Long.MAX_VALUE));
            }
            TagRange inside = whole.within(first, last);
            missingCount -= inside.last - inside.first + 1;
            taken.add(inside);
        }
        return missingCount == 0;
    }

    /**
     * Removes and returns the followers of the requeued messages; the client drops those without settling them. If the
     * key of a requeued message is unknown, the later tags of its partition become uncounted.
     */
    List<TagRange> takeFollowers(List<TagRange> requeued) {
        Map<PartKey, Long> firstTags = new HashMap<>();
        requeued.stream()
                .filter(each -> each.keyHash != 0)
                .forEach(each -> firstTags.putIfAbsent(new PartKey(each.part, each.keyHash), each.first));
        List<TagRange> followers = new ArrayList<>();
        if (firstTags.isEmpty()) {
            return followers;
        }
        for (TagRange later : List.copyOf(unacked.tailMap(requeued.get(0).first).values())) {
            if (later.keyHash != TagRange.UNKNOWN_KEY
                    && firstTags.getOrDefault(new PartKey(later.part, later.keyHash), Long.MAX_VALUE) < later.first) {
                remove(later);
                followers.add(later);
            } else if (firstTags.containsKey(new PartKey(later.part, TagRange.UNKNOWN_KEY))) {
                remove(later);
                put(new TagRange(
                        later.part,
                        later.first,
                        later.last,
                        later.shift,
                        /* averageBytes= */ 0,
                        later.keyHash,
                        later.failed));
            }
        }
        return followers;
    }

    /** One message key in one partition. */
    private record PartKey(ConsumerPart part, long key) {}

    /** Implements {@link ClientConsumer#locate}. Returns an empty list unless every tag of the range is unacked. */
    List<ClientConsumer.Span> locate(long first, long last) {
        List<ClientConsumer.Span> spans = new ArrayList<>();
        long next = first;
        for (TagRange each : unacked.tailMap(first).values()) {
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

    /** Returns each part's last unacked tag, in the part's own numbering, among the client's tags up to {@code tag}. */
    Map<ConsumerPart, Long> lastTagsUpTo(long tag) {
        Map<ConsumerPart, Long> tags = new HashMap<>();
        unacked.values().stream()
                .takeWhile(each -> each.first <= tag)
                .forEach(each -> tags.put(each.part, Math.min(tag, each.last) + each.shift));
        return tags;
    }

    /** Returns the oldest unacked range that is not uncounted, or null. */
    @Nullable
    TagRange oldest() {
        for (TagRange each : unacked.values()) {
            if (each.averageBytes > 0) {
                return each;
            }
        }
        return null;
    }

    /** Returns whether the client has a counted, unacked message with a higher tag. */
    boolean hasUnackedAbove(long tag) {
        return hasUnackedWithin(tag + 1, lastTag);
    }

    /** Returns whether the client has a counted, unacked message in this range of tags, both ends included. */
    boolean hasUnackedWithin(long first, long last) {
        for (TagRange each : unacked.tailMap(first).values()) {
            if (each.averageBytes > 0) {
                return Math.max(first, each.first) <= last;
            }
        }
        return false;
    }

    /** Returns the client's tag for a tag of the partition, if that tag is unacked and uncounted; otherwise 0. */
    long uncountedTag(ConsumerPart part, long tag) {
        for (TagRange each : unacked.values()) {
            if (each.part.equals(part) && each.last + each.shift >= tag) {
                return each.averageBytes == 0 && each.first + each.shift <= tag ? tag - each.shift : 0;
            }
        }
        return 0;
    }

    int rangeCount() {
        return unacked.size();
    }

    void close() {
        heap.close();
    }
}
