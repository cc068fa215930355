package io.sluice.gatewayeventbus;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Timers;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Entries that each have a deadline and a heap charge. One timer serves them all. */
final class ExpiringTable<K, V> {
    /** Timers cannot be cancelled, and keep their connection in memory. */
    private static final int STEP_MS = 1_000;

    private static final long MS_NS = 1_000_000;

    private final Timers timers;
    private final HeapCharge heap;
    private final BiConsumer<K, V> expired;
    private final Map<K, Slot<K, V>> byKey = new HashMap<>(0);
    private final TreeSet<Slot<K, V>> byDeadline =
            new TreeSet<>(Comparator.<Slot<K, V>>comparingLong(Slot::dueMs).thenComparingLong(Slot::number));
    private final TreeSet<Long> wakeUpsMs = new TreeSet<>();
    private long lastNumber;

    private record Slot<K, V>(K key, V value, long dueMs, long number, int bytes) {}

    /** @param expired gets an entry after its removal */
    ExpiringTable(Timers timers, HeapCharge heap, BiConsumer<K, V> expired) {
        this.timers = timers;
        this.heap = heap;
        this.expired = expired;
    }

    private long nowMs() {
        return Math.floorDiv(timers.nowNs(), MS_NS);
    }

    int size() {
        return byKey.size();
    }

    /** The key must be new. */
    void put(K key, V value, int timeoutMs, int bytes) {
        Slot<K, V> slot = new Slot<>(key, value, nowMs() + timeoutMs, ++lastNumber, bytes);
        byKey.put(key, slot);
        byDeadline.add(slot);
        heap.add(bytes);
        awaitFirst();
    }

    @Nullable
    V get(K key) {
        Slot<K, V> slot = byKey.get(key);
        return slot == null ? null : slot.value;
    }

    /** A copy. */
    List<K> keys() {
        return List.copyOf(byKey.keySet());
    }

    @Nullable
    V remove(K key) {
        Slot<K, V> slot = byKey.remove(key);
        if (slot == null) {
            return null;
        }
        byDeadline.remove(slot);
        heap.add(-slot.bytes);
        return slot.value;
    }

    /** Drops the entry that would expire first. */
    void removeFirst() {
        if (!byDeadline.isEmpty()) {
            remove(byDeadline.first().key);
        }
    }

    void clear() {
        while (!byKey.isEmpty()) {
            removeFirst();
        }
    }

    private void awaitFirst() {
        if (byDeadline.isEmpty()) {
            return;
        }
        long nowMs = nowMs();
        long dueMs = Math.max(nowMs + 1, Math.min(byDeadline.first().dueMs, nowMs + STEP_MS));
        if (wakeUpsMs.isEmpty() || dueMs < wakeUpsMs.first()) {
            wakeUpsMs.add(dueMs);
            timers.after(dueMs - nowMs, () -> expire(dueMs));
        }
    }

    private void expire(long wakeUpMs) {
        wakeUpsMs.remove(wakeUpMs);
        long nowMs = nowMs();
        while (!byDeadline.isEmpty() && byDeadline.first().dueMs <= nowMs) {
            Slot<K, V> slot = byDeadline.first();
            remove(slot.key);
            expired.accept(slot.key, slot.value);
        }
        awaitFirst();
    }
}
