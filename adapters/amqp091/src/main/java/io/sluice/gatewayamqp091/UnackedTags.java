package io.sluice.gatewayamqp091;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gatewayamqp091.codec.ReplyCode;
import it.unimi.dsi.fastutil.longs.Long2ObjectLinkedOpenHashMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The delivery tags of one channel. They count over all its consumers and gets. Tags stay valid when their queue is
 * deleted or their ack times out, so only their heap charge bounds them.
 */
final class UnackedTags {
    private static final int PUSHED_BYTES = 85;
    /** With the receipt. */
    private static final int PULLED_BYTES = 254;

    private final Long2ObjectLinkedOpenHashMap<Unacked> ascending = new Long2ObjectLinkedOpenHashMap<>(1);
    private final HeapCharge heap;
    private long lastTag;

    UnackedTags(HeapCharge heap) {
        this.heap = heap;
    }

    /** @param consumer null for a get @param gatewayTag the gateway counts for each consumer */
    record Unacked(long tag, @Nullable RabbitConsumer consumer, long gatewayTag) {}

    /** Takes adjacent tags of the gateway. */
    interface RunVisitor {
        void visit(RabbitConsumer consumer, long firstTag, long lastTag);
    }

    /** For a delivery that needs no ack. */
    long next() {
        return ++lastTag;
    }

    long add(@Nullable RabbitConsumer consumer, long gatewayTag) {
        long tag = next();
        ascending.put(tag, new Unacked(tag, consumer, gatewayTag));
        heap.add(sizeBytes(consumer));
        return tag;
    }

    /** Deliveries that were taken will not be restored. */
    void settled(List<Unacked> taken) {
        taken.forEach(each -> heap.add(-sizeBytes(each.consumer)));
    }

    private static int sizeBytes(@Nullable RabbitConsumer consumer) {
        return consumer == null ? PULLED_BYTES : PUSHED_BYTES;
    }

    /** Removes a tag, or all up to it. All up to 0 means all. */
    List<Unacked> take(long tag, boolean multiple) {
        if (!(multiple && tag == 0) && !ascending.containsKey(tag)) {
            throw ReplyCode.PRECONDITION_FAILED.because("unknown delivery tag " + Long.toUnsignedString(tag));
        }
        if (!multiple) {
            return List.of(ascending.remove(tag));
        }
        List<Unacked> taken = new ArrayList<>();
        while (!ascending.isEmpty() && (tag == 0 || ascending.firstLongKey() <= tag)) {
            taken.add(ascending.removeFirst());
        }
        return taken;
    }

    void restore(List<Unacked> taken) {
        long highest = taken.stream().mapToLong(Unacked::tag).max().orElse(0);
        List<Unacked> front = new ArrayList<>(taken);
        while (!ascending.isEmpty() && ascending.firstLongKey() < highest) {
            front.add(ascending.removeFirst());
        }
        front.sort(Comparator.comparingLong(Unacked::tag).reversed());
        front.forEach(each -> ascending.putAndMoveToFirst(each.tag, each));
    }

    /** Visits the deliveries to consumers, and skips gets. */
    static void forRuns(List<Unacked> deliveries, RunVisitor visitor) {
        int start = 0;
        for (int end = 1; end <= deliveries.size(); end++) {
            Unacked last = deliveries.get(end - 1);
            Unacked next = end < deliveries.size() ? deliveries.get(end) : null;
            if (next == null
                    || !Objects.equals(next.consumer, last.consumer)
                    || next.gatewayTag != last.gatewayTag + 1) {
                if (last.consumer != null) {
                    visitor.visit(last.consumer, deliveries.get(start).gatewayTag, last.gatewayTag);
                }
                start = end;
            }
        }
    }
}
