package io.sluice.gateway.session;

import it.unimi.dsi.fastutil.ints.Int2ObjectLinkedOpenHashMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The producers or the consumers of one session: by handle, and those that are being opened and have no handle yet.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class Handles<T> {
    private final IntSupplier nextHandle;
    private final Set<T> opening = new LinkedHashSet<>();
    private final Int2ObjectLinkedOpenHashMap<T> open = new Int2ObjectLinkedOpenHashMap<>();

    Handles(IntSupplier nextHandle) {
        this.nextHandle = nextHandle;
    }

    void opening(T one) {
        opening.add(one);
    }

    /** Returns its new handle. */
    int opened(T one) {
        opening.remove(one);
        int handle = nextHandle.getAsInt();
        open.put(handle, one);
        return handle;
    }

    /** @param handle 0 if it never opened */
    void closed(T one, int handle) {
        opening.remove(one);
        open.remove(handle);
    }

    /** Null if there is none now. */
    @Nullable
    T get(int handle) {
        return open.get(handle);
    }

    int size() {
        return open.size() + opening.size();
    }

    /** Those that have a handle. */
    List<T> open() {
        return new ArrayList<>(open.values());
    }

    /** Those that have none yet. */
    List<T> opening() {
        return new ArrayList<>(opening);
    }

    /** Puts the first one behind the others in {@link #open()}. */
    void rotate() {
        if (!open.isEmpty()) {
            open.getAndMoveToLast(open.firstIntKey());
        }
    }

    /** Another one continues under that handle. */
    void replace(int handle, T one) {
        open.put(handle, one);
    }
}
