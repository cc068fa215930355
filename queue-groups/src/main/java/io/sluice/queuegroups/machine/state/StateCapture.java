package io.sluice.queuegroups.machine.state;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Turns what a {@link StateWriter} took into bytes and their hash, in short steps between entries.
 *
 * <p><em>Invariants:</em> bytes and hash are those of the state when it was written, whenever the steps are taken. A
 * capture must be taken to its end: until then each {@link StateMap} keeps copies for it. <em>Confined to:</em> the
 * thread that has the machine.
 */
public final class StateCapture {
    /** Parts of one step: about a hundred idle queues. */
    private static final int STEP_PARTS = 400;
    /** So many bytes count as one more part. */
    private static final int PART_BYTES = 128;

    private final ArrayDeque<StateWriter.Part> left;
    private final Consumer<byte[]> sink;
    private long hash = 0xcbf29ce484222325L;

    /** @param sink gets the bytes in order, and must not alter them */
    public StateCapture(StateWriter state, Consumer<byte[]> sink) {
        this.left = new ArrayDeque<>(state.parts());
        this.sink = sink;
    }

    /** @return whether more steps are needed */
    public boolean step() {
        int parts = STEP_PARTS;
        while (parts-- > 0 && !left.isEmpty()) {
            StateWriter.Part part = left.removeFirst();
            if (part instanceof StateWriter.Bytes ready) {
                sink.accept(ready.bytes());
                hash = (hash ^ (ready.crc() & 0xFFFFFFFFL)) * 0x100000001b3L;
                hash ^= hash >>> 29;
                parts -= ready.bytes().length / PART_BYTES;
            } else if (part instanceof StateWriter.Later later) {
                expand(later);
            }
        }
        return !left.isEmpty();
    }

    private void expand(StateWriter.Later later) {
        List<StateWriter.Part> next = later.next();
        if (next != null) {
            left.addFirst(later);
            for (int i = next.size() - 1; i >= 0; i--) {
                left.addFirst(next.get(i));
            }
        }
    }

    /** Takes all steps that are left. @return the hash */
    public long finish() {
        while (!left.isEmpty()) {
            step();
        }
        return hash;
    }
}
