package io.sluice.tenantmanager.control.tenants;

import io.sluice.tenantmanager.control.identity.Key;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map of a tenant's API keys, sorted by name. A change copies two flat arrays and reads only the keys that
 * it affects, so it stays cheap for a large fleet of devices.
 */
public final class TenantKeys extends AbstractMap<String, Key> {
    private final Key[] sorted;
    /**
     * For each key, 16 bits of the hash of its current secret, and 16 of its old one. The heap estimate of a key
     * includes these 4 bytes.
     */
    private final int[] fingerprints;

    private final Totals totals;

    /** @param permanent the number of keys that neither expire nor are device keys */
    public record Totals(int permanent, int expiring, int devices, int signing, long heapBytes) {
        private static final Totals NONE = new Totals(
                /* permanent= */ 0, /* expiring= */ 0, /* devices= */ 0, /* signing= */ 0, /* heapBytes= */ 0);

        private Totals plus(Key key, int times) {
            return new Totals(
                    permanent + (key.expiry() == null && !key.isOfDevice() ? times : 0),
                    expiring + (key.expiry() == null ? 0 : times),
                    devices + (key.isOfDevice() ? times : 0),
                    signing + (key.signing() == null ? 0 : times),
                    heapBytes + times * DefinitionSizes.inControl(key));
        }
    }

    private TenantKeys(Key[] sorted, int[] fingerprints, Totals totals) {
        this.sorted = sorted;
        this.fingerprints = fingerprints;
        this.totals = totals;
    }

    public static TenantKeys of(Map<String, Key> keys) {
        return keys instanceof TenantKeys same
                ? same
                : new TenantKeys(new Key[0], new int[0], Totals.NONE).with(keys.values());
    }

    public Totals totals() {
        return totals;
    }

    /** Returns a copy with these keys, which replace any keys of the same names. */
    public TenantKeys with(Collection<Key> keys) {
        return change(keys, true);
    }

    public TenantKeys without(Collection<Key> keys) {
        return change(keys, false);
    }

    private TenantKeys change(Collection<Key> keys, boolean put) {
        TreeMap<String, Key> changes = new TreeMap<>();
        keys.forEach(key -> changes.put(key.name(), key));
        Key[] next = new Key[sorted.length + changes.size()];
        int[] prints = new int[next.length];
        Totals sum = totals;
        int from = 0;
        int count = 0;
        for (Key key : changes.values()) {
            int at = lowerBound(key.name());
            System.arraycopy(sorted, from, next, count, at - from);
            System.arraycopy(fingerprints, from, prints, count, at - from);
            count += at - from;
            from = at;
            if (isAt(at, key.name())) {
                sum = sum.plus(sorted[from++], -1);
            }
            if (put) {
                prints[count] = fingerprints(key);
                next[count++] = key;
                sum = sum.plus(key, 1);
            }
        }
        System.arraycopy(sorted, from, next, count, sorted.length - from);
        System.arraycopy(fingerprints, from, prints, count, sorted.length - from);
        int size = count + sorted.length - from;
        return size == next.length
                ? new TenantKeys(next, prints, sum)
                : new TenantKeys(Arrays.copyOf(next, size), Arrays.copyOf(prints, size), sum);
    }

    private static int fingerprints(Key key) {
        Key.Secret other = Objects.requireNonNullElse(key.old(), key.secret());
        return (fingerprint(other.hash()) << Character.SIZE)
                | fingerprint(key.secret().hash());
    }

    private static char fingerprint(String hash) {
        return (char) hash.hashCode();
    }

    /**
     * Returns the keys that have a secret with one of these hashes, and a few false positives, sorted by name. It scans
     * only the fingerprints. Reading all keys of a fleet would block the control thread, which all tenants share, for
     * milliseconds.
     */
    public List<Key> candidatesFor(Collection<String> hashes) {
        BitSet wanted = new BitSet(1 << Character.SIZE);
        hashes.forEach(hash -> wanted.set(fingerprint(hash)));
        List<Key> found = new ArrayList<>();
        for (int i = 0; i < fingerprints.length; i++) {
            if (wanted.get(fingerprints[i] & Character.MAX_VALUE) || wanted.get(fingerprints[i] >>> Character.SIZE)) {
                found.add(sorted[i]);
            }
        }
        return found;
    }

    /** The index of the first key whose name is not before this one. */
    private int lowerBound(String name) {
        int low = 0;
        int high = sorted.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted[middle].name().compareTo(name) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private boolean isAt(int index, String name) {
        return index < sorted.length && sorted[index].name().equals(name);
    }

    /**
     * Passes each key that differs in {@code later} to the visitor, with its old and its new value. Null means absent.
     */
    public void forEachDifference(TenantKeys later, BiConsumer<@Nullable Key, @Nullable Key> visitor) {
        int here = 0;
        int there = 0;
        while (here < sorted.length || there < later.sorted.length) {
            Key before = here < sorted.length ? sorted[here] : null;
            Key after = there < later.sorted.length ? later.sorted[there] : null;
            int order = 0;
            if (!Objects.equals(before, after)) {
                order = before == null ? 1 : after == null ? -1 : before.name().compareTo(after.name());
                visitor.accept(order <= 0 ? before : null, order >= 0 ? after : null);
            }
            here += order <= 0 ? 1 : 0;
            there += order >= 0 ? 1 : 0;
        }
    }

    /** Returns the keys whose names sort after this one. */
    public Stream<Key> after(String name) {
        int at = lowerBound(name);
        return Arrays.stream(sorted, isAt(at, name) ? at + 1 : at, sorted.length);
    }

    public List<Key> withoutDevices() {
        return Arrays.stream(sorted).filter(key -> !key.isOfDevice()).toList();
    }

    public List<Key> signing() {
        return Arrays.stream(sorted)
                .filter(key -> key.signing() != null)
                .limit(totals.signing)
                .toList();
    }

    @Override
    public @Nullable Key get(Object name) {
        int at = lowerBound(name.toString());
        return isAt(at, name.toString()) ? sorted[at] : null;
    }

    @Override
    public boolean containsKey(Object name) {
        return get(name) != null;
    }

    @Override
    public Collection<Key> values() {
        return Collections.unmodifiableList(Arrays.asList(sorted));
    }

    @Override
    public Set<Entry<String, Key>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, Key>> iterator() {
                return Arrays.stream(sorted)
                        .map(key -> Map.entry(key.name(), key))
                        .iterator();
            }

            @Override
            public int size() {
                return sorted.length;
            }
        };
    }
}
