package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import it.unimi.dsi.fastutil.ints.IntArrayList;
import it.unimi.dsi.fastutil.ints.IntList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Assigns message keys to consumers under the option {@code stickyKeys} (ADR 0130), as a part of the
 * {@link RedeliveryQueue}. The consumer that gets a message of a key becomes the key's <em>owner</em>. Once the delay
 * of the key's oldest waiting run has ended, that run is <em>reserved</em> for the owner, even while the owner has
 * other messages of the key checked out.
 *
 * <p>A key is freed when its owner leaves, is detached, stands by or times out, when its next message fails the owner's
 * selector, or when a newer key evicts it.
 *
 * <p>With balanced keys, a new consumer becomes the owner of a share of the keys (ADR 0297). Such a key is
 * <em>moving</em> while its former owner has messages of it checked out. Its further messages wait until then.
 *
 * <p><em>Invariants:</em> an owner is attached, and neither stands by nor has timed out. {@link #readyOwners} contains
 * every owner that has credit, a reserved run and no selector.
 */
final class StickyKeys {
    private static final int KEY_HEAP_BYTES = 68;
    private static final int OWNER_HEAP_BYTES = 160;
    /**
     * The maximum number of sticky keys of one tenant in a shard, unless half its limit of unsettled runs is less.
     * Beyond it, a new key evicts the least recently used keys of its own subscription.
     */
    private static final int MAX_PER_TENANT = 65_536;

    /** A subscription may have this many sticky keys, however many the tenant's other subscriptions have. */
    private static final int MIN_PER_SUBSCRIPTION = 64;

    /** Visiting this many keys counts as one touched run in the work of a command. */
    private static final int KEYS_PER_TOUCHED_RUN = 32;

    private final RedeliveryQueue redeliveries;

    /** The owner of each key, with the least recently used key first. */
    private final Map<Integer, Owner> byKey = new LinkedHashMap<>();

    private final Map<Subscriber, Owner> owners = new LinkedHashMap<>();

    /** The owners that may be able to take a reserved run, by the position of their first one. */
    private final TreeMap<Long, Owner> readyOwners = new TreeMap<>();

    /** A consumer that owns keys, with its reserved runs by position. */
    private static final class Owner {
        final Subscriber subscriber;
        final TreeMap<Long, WaitingRun> reserved = new TreeMap<>();
        int keyCount;

        Owner(Subscriber subscriber) {
            this.subscriber = subscriber;
        }
    }

    StickyKeys(RedeliveryQueue redeliveries) {
        this.redeliveries = redeliveries;
    }

    int size() {
        return byKey.size();
    }

    long heapBytes() {
        return (long) KEY_HEAP_BYTES * byKey.size() + (long) OWNER_HEAP_BYTES * owners.size();
    }

    private @Nullable Owner find(int key) {
        return byKey.isEmpty() ? null : byKey.get(key);
    }

    boolean has(int key) {
        return find(key) != null;
    }

    /** Returns the owner of the key, or null if the key is not sticky. */
    @Nullable
    Subscriber ownerOf(int key) {
        Owner owner = find(key);
        return owner == null ? null : owner.subscriber;
    }

    /**
     * Records a delivery: the consumer becomes the key's owner, or the key becomes the most recently used one. A new
     * key may evict others. Does nothing for a consumer without sticky keys, and if the key is 0 or unknown.
     */
    void recordDelivery(int key, Subscriber subscriber, GroupContext context) {
        if (!subscriber.hasStickyKeys || key == 0 || key == Run.UNKNOWN_KEY) {
            return;
        }
        Owner known = byKey.remove(key);
        if (known != null) {
            byKey.put(key, known);
            return;
        }
        long max = Math.min(MAX_PER_TENANT, context.limits().maxUnsettledRunsPerTenant() / 2);
        // Each new key evicts up to two, so that a tenant above its limit returns to the limit.
        for (int i = 0;
                i < 2 && size() >= MIN_PER_SUBSCRIPTION && context.ledger().stickyKeyCount() >= max;
                i++) {
            free(byKey.keySet().iterator().next(), context);
        }
        redeliveries.keys().changeOwner(key, () -> put(key, subscriber));
        context.ledger().addStickyKeys(1);
    }

    private void put(int key, Subscriber subscriber) {
        Owner owner = owners.computeIfAbsent(subscriber, Owner::new);
        owner.keyCount++;
        byKey.put(key, owner);
    }

    private void free(int key, GroupContext context) {
        Owner owner = Objects.requireNonNull(byKey.get(key));
        redeliveries.keys().changeOwner(key, () -> byKey.remove(key));
        context.ledger().addStickyKeys(-1);
        if (--owner.keyCount == 0) {
            owners.remove(owner.subscriber);
        }
    }

    /**
     * Gives a consumer without keys an equal share of the keys of its peers, the owners with the most keys first. Peers
     * have the same selector, and no higher priority. No key moves between them.
     */
    void assignShare(Subscriber newcomer, GroupContext context) {
        if (size() <= owners.size() || owners.containsKey(newcomer)) {
            return;
        }
        Predicate<Owner> isPeer = owner -> owner.subscriber.selectorGroup == newcomer.selectorGroup
                && owner.subscriber.priority() <= newcomer.priority();
        IntSummaryStatistics peers = owners.values().stream()
                .filter(isPeer)
                .mapToInt(owner -> owner.keyCount)
                .summaryStatistics();
        int share = (int) (peers.getSum() / (peers.getCount() + 1));
        if (share == 0) {
            return;
        }
        context.shard().countTouchedRuns(size() / KEYS_PER_TOUCHED_RUN);
        int missing = share;
        for (IntList keys : keysByOwner(isPeer)) {
            int count = Math.min(missing, Math.max(0, keys.size() - share));
            // Evenly spaced keys in the order of their last use are a fair sample of the busy and the unused ones.
            for (long i = 0; i < count; i++) {
                move(keys.getInt((int) ((2 * i + 1) * keys.size() / (2L * count))), newcomer);
            }
            missing -= count;
        }
    }

    /**
     * Returns the keys of each selected owner, the longest list first. The order must not depend on {@link #owners},
     * whose order a snapshot does not preserve.
     */
    private List<IntList> keysByOwner(Predicate<Owner> selected) {
        Map<Owner, IntList> lists = new LinkedHashMap<>();
        byKey.forEach((key, owner) -> {
            if (selected.test(owner)) {
                lists.computeIfAbsent(owner, any -> new IntArrayList(owner.keyCount))
                        .add(key.intValue());
            }
        });
        return lists.values().stream()
                .sorted(Comparator.comparingInt((IntList keys) -> -keys.size()))
                .toList();
    }

    /** Changes the owner of a key. The present owner must have further keys. */
    private void move(int key, Subscriber newOwner) {
        Objects.requireNonNull(byKey.get(key)).keyCount--;
        redeliveries.keys().changeOwner(key, () -> put(key, newOwner));
    }

    /** Frees all keys of the consumer. Another consumer can get a key once this one has settled the key's messages. */
    void freeAll(Subscriber subscriber, GroupContext context) {
        if (owners.containsKey(subscriber)) {
            context.shard().countTouchedRuns(size() / KEYS_PER_TOUCHED_RUN);
            List<Integer> keys = new ArrayList<>();
            byKey.forEach((key, owner) -> {
                if (owner.subscriber == subscriber) {
                    keys.add(key);
                }
            });
            keys.forEach(key -> free(key, context));
        }
    }

    /**
     * Frees the consumer's keys whose reserved run begins in the range of positions and fails the consumer's selector.
     *
     * @param rejected tests the position of a reserved run
     */
    void freeRejected(Subscriber subscriber, long start, long end, LongPredicate rejected, GroupContext context) {
        Owner owner = owners.get(subscriber);
        if (owner != null && start < end) {
            for (WaitingRun waiting :
                    List.copyOf(owner.reserved.subMap(start, end).values())) {
                if (rejected.test(waiting.position())) {
                    free(waiting.blockingKey(), context);
                }
            }
        }
    }

    /** Reserves the run for the owner of its key. Returns false if the key has no owner. */
    boolean reserve(WaitingRun waiting) {
        Owner owner = find(waiting.blockingKey());
        if (owner != null) {
            unmarkReady(owner);
            owner.reserved.put(waiting.position(), waiting);
            markReady(owner);
        }
        return owner != null;
    }

    /** Cancels the run's reservation, and returns whether it had one. */
    boolean unreserve(WaitingRun waiting) {
        Owner owner = find(waiting.blockingKey());
        if (owner == null || !owner.reserved.containsKey(waiting.position())) {
            return false;
        }
        unmarkReady(owner);
        owner.reserved.remove(waiting.position());
        markReady(owner);
        return true;
    }

    private void unmarkReady(Owner owner) {
        if (!owner.reserved.isEmpty()) {
            readyOwners.remove(owner.reserved.firstKey());
        }
    }

    private void markReady(Owner owner) {
        if (!owner.reserved.isEmpty()) {
            readyOwners.put(owner.reserved.firstKey(), owner);
        }
    }

    /**
     * Adds a consumer with reserved runs to {@link #readyOwners}, because its credit may have grown. If it has a
     * selector, marks those runs for another scan instead, provided that it has credit.
     */
    void creditChanged(Subscriber subscriber) {
        Owner owner = owners.isEmpty() ? null : owners.get(subscriber);
        if (owner == null || owner.reserved.isEmpty()) {
            return;
        }
        if (!subscriber.hasSelector()) {
            markReady(owner);
        } else if (subscriber.hasCredit()) {
            redeliveries.markForRescan(owner.reserved.firstEntry().getValue());
            redeliveries.markForRescan(owner.reserved.lastEntry().getValue());
        }
    }

    /**
     * Returns the oldest reserved run whose owner has credit and no selector, or null. Removes the other owners that it
     * passes from {@link #readyOwners}, which is derived state. An owner with a shared prefetch stays listed, because
     * that prefetch regains capacity before its members are notified.
     */
    @Nullable
    WaitingRun firstDeliverable() {
        for (var entry = readyOwners.firstEntry(); entry != null; entry = readyOwners.higherEntry(entry.getKey())) {
            Owner owner = entry.getValue();
            if (isReady(owner)) {
                return owner.reserved.firstEntry().getValue();
            }
            if (owner.subscriber.sharedPrefetch == null) {
                readyOwners.remove(entry.getKey());
            }
        }
        return null;
    }

    private static boolean isReady(Owner owner) {
        return !owner.reserved.isEmpty() && !owner.subscriber.hasSelector() && owner.subscriber.hasCredit();
    }

    /** Copies the keys and owners into the empty instance that {@link #verify} will compare with. */
    void copyTo(StickyKeys expected) {
        byKey.forEach((key, owner) -> expected.put(key, owner.subscriber));
    }

    void verify(StickyKeys expected) {
        owners.forEach((subscriber, owner) -> {
            Owner same = expected.owners.get(subscriber);
            Check.that(
                    same != null && same.keyCount == owner.keyCount && same.reserved.equals(owner.reserved),
                    "the keys or the reserved messages of a consumer are wrong");
            Check.that(
                    subscriber.attached() && !subscriber.standsBy && !subscriber.timedOut,
                    "an inactive consumer owns sticky keys");
            Check.that(
                    !isReady(owner) || readyOwners.containsKey(owner.reserved.firstKey()),
                    "a reserved message is overlooked");
        });
        owners.forEach((subscriber, owner) -> owner.reserved
                .values()
                .forEach(run -> Check.that(
                        redeliveries.keys().owner(run.blockingKey()) == subscriber, "a sticky key has two owners")));
    }

    void write(StateWriter out) {
        out.varint(size());
        byKey.forEach((key, owner) -> {
            out.i32(key);
            owner.subscriber.client().write(out);
        });
    }

    /** Reads the keys from a snapshot. Must be called before the waiting runs are read. */
    void read(StateReader in, Map<ClientKey, Subscriber> subscribers, GroupContext context) {
        for (int left = in.count(); left > 0; left--) {
            int key = in.i32();
            Subscriber subscriber = subscribers.get(ClientKey.read(in));
            if (subscriber != null) {
                put(key, subscriber);
            }
        }
        context.ledger().addStickyKeys(size());
    }
}
