package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.Stamp;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;

/** The last batches that one stream took from one producer in its newest epoch. */
final class StampHistory {
    final int epoch;

    /** The newest first: sequence and count in one number, then the offset. An unused place has offset 0. */
    private final long[] batches = new long[2 * Stamp.REMEMBERED_BATCHES];

    private long lastUsedMs;

    StampHistory(int epoch) {
        this.epoch = epoch;
    }

    private static long pack(int sequence, int count) {
        return (long) sequence << Integer.SIZE | count;
    }

    long lastUsedMs() {
        return lastUsedMs;
    }

    int nextSequence() {
        return Stamp.next((int) (batches[0] >>> Integer.SIZE), (int) batches[0]);
    }

    /** The first offset of that batch, or 0 if it is not among these. */
    long offsetOf(Stamp stamp, int count) {
        for (int i = 0; i < batches.length && stamp.epoch() == epoch; i += 2) {
            if (batches[i] == pack(stamp.sequence(), count)) {
                return batches[i + 1];
            }
        }
        return 0;
    }

    void add(int sequence, int count, long firstOffset, long nowMs) {
        System.arraycopy(batches, 0, batches, 2, batches.length - 2);
        batches[0] = pack(sequence, count);
        batches[1] = firstOffset;
        lastUsedMs = nowMs;
    }

    void verify() {
        Check.that(batches[1] > 0, "a stamp has no batch");
        for (int i = 2; i < batches.length && batches[i + 1] != 0; i += 2) {
            Check.same(
                    Stamp.next((int) (batches[i] >>> Integer.SIZE), (int) batches[i]),
                    batches[i - 2] >>> Integer.SIZE,
                    "sequence of the next batch");
        }
    }

    void write(StateWriter out) {
        out.i32(epoch);
        out.i64(lastUsedMs);
        for (long each : batches) {
            out.varint(each);
        }
    }

    static StampHistory read(StateReader in) {
        StampHistory history = new StampHistory(in.i32());
        history.lastUsedMs = in.i64();
        for (int i = 0; i < history.batches.length; i++) {
            history.batches[i] = in.varint();
        }
        return history;
    }
}
