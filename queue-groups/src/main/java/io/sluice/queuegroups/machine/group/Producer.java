package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.RestoreProducerCommand;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import it.unimi.dsi.fastutil.longs.Long2IntRBTreeMap;
import it.unimi.dsi.fastutil.longs.Long2IntSortedMap;
import it.unimi.dsi.fastutil.longs.LongIterator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one producer: its last processed sequence number, its rejected sequence numbers, its API key,
 * and the connection that has it open. That connection is its <em>owner</em>.
 *
 * <p>A sequence number in {@code (outcomeFloor, lastSequence]} was accepted unless it lies in a rejected range, or is
 * still {@linkplain #isForwarding being forwarded} to a partition, which may yet refuse it.
 *
 * <p><em>Invariants:</em> the rejected ranges are ascending and disjoint, and lie in
 * {@code (outcomeFloor, lastSequence]}.
 */
final class Producer {
    static final Comparator<Producer> LONGEST_IDLE_FIRST =
            Comparator.comparingLong(Producer::lastUsedMs).thenComparing(Producer::name);

    /** An estimate of the heap of one producer, including its entries in the maps of {@link Producers}. */
    static final int BASE_BYTES = 420;

    private static final int RANGE_BYTES = 48;

    private final String name;
    private final List<Range> rejected = new ArrayList<>(2);

    /**
     * For each sequence number, how many copies of its message have not reached their partitions yet; null if there are
     * none. This is derived from the state of {@link ForwardedPublishes}.
     */
    private @Nullable Long2IntSortedMap forwarding;

    private String keyName;
    private int epoch;
    /** The highest sequence number that was processed; 0 if there is none yet. */
    private long lastSequence;
    /** The outcomes of sequence numbers up to and including this one are no longer recorded. */
    private long outcomeFloor;

    private long lastUsedMs;
    private @Nullable ClientKey owner;
    private @Nullable ClientKey fencedOwner;
    /**
     * The serialized state while the producer is not open, during which it rarely changes; otherwise null. Snapshots
     * share these bytes, so a snapshot of a hundred thousand idle producers copies no state.
     */
    private byte @Nullable [] serialized;

    private int serializedCrc;

    /** Consecutive sequence numbers that were rejected with the same error code. */
    record Range(long first, long last, ErrorCode code) {
        boolean joins(Range next) {
            return last == next.first - 1 && code == next.code;
        }
    }

    Producer(String name, String keyName) {
        this.name = name;
        this.keyName = keyName;
    }

    /** Creates a producer from an archive. It has no owner, and its idle time starts now. */
    static Producer restored(RestoreProducerCommand command, long nowMs) {
        Producer producer = new Producer(command.name(), command.keyName());
        producer.epoch = command.epoch();
        producer.lastSequence = command.lastSequence();
        producer.outcomeFloor = command.outcomeFloor();
        for (RestoreProducerCommand.Rejected range : command.rejected()) {
            producer.rejected.add(new Range(range.first(), range.last(), range.code()));
        }
        producer.disown(nowMs);
        return producer;
    }

    /** Returns whether it has rejected or forwarded sequence numbers, so that it cannot {@link #continueAfter} any. */
    boolean hasOpenOutcomes() {
        return !rejected.isEmpty() || forwarding != null;
    }

    /** Continues after a sequence number, and records no outcome up to it. */
    void continueAfter(long sequence) {
        lastSequence = sequence;
        outcomeFloor = sequence;
    }

    /** Returns the name of the API key that may open the producer; empty if any key may. */
    String keyName() {
        return keyName;
    }

    void setKeyName(String newKeyName) {
        keyName = newKeyName;
    }

    /**
     * Whether the state is still needed after the connection has ended. An anonymous producer cannot be reopened, and a
     * producer that has never published can start over.
     */
    boolean isWorthKeeping() {
        return lastSequence > 0 && !name.startsWith(OpenProducerCommand.ANONYMOUS);
    }

    long heapBytes() {
        return BASE_BYTES + name.length() + keyName.length() + (long) RANGE_BYTES * rejected.size();
    }

    String name() {
        return name;
    }

    int epoch() {
        return epoch;
    }

    long lastSequence() {
        return lastSequence;
    }

    long outcomeFloor() {
        return outcomeFloor;
    }

    long lastUsedMs() {
        return lastUsedMs;
    }

    /** Returns the connection that has the producer open, or null if the producer is idle. */
    @Nullable
    ClientKey owner() {
        return owner;
    }

    /**
     * Returns the owner from which the current one took the producer over, so that its commands get the response that
     * it was fenced. Returns null if there was none, once either of them has left, or after the current one opened it
     * again.
     */
    @Nullable
    ClientKey fencedOwner() {
        return fencedOwner;
    }

    void open(ClientKey newOwner, int newEpoch, long nowMs) {
        fencedOwner = newOwner.equals(owner) ? null : owner;
        owner = newOwner;
        serialized = null;
        epoch = newEpoch;
        lastUsedMs = nowMs;
    }

    /** Makes the producer idle: clears both owners, and starts its idle time. */
    void disown(long nowMs) {
        owner = null;
        fencedOwner = null;
        lastUsedMs = nowMs;
        cacheSerialized();
    }

    private void cacheSerialized() {
        StateWriter out = new StateWriter();
        writeFields(out);
        serialized = out.toByteArray();
        serializedCrc = StateWriter.crc(serialized);
    }

    void clearFencedOwner() {
        fencedOwner = null;
    }

    void advanceTo(long sequence, long nowMs) {
        lastSequence = sequence;
        lastUsedMs = nowMs;
    }

    /**
     * Records sequence numbers as rejected, and stops waiting for their forwarded copies. They must not have an outcome
     * yet. Those up to the outcome floor are not recorded.
     *
     * @param maxRanges if there are now more rejected ranges than this, the oldest one is discarded, and the outcome
     *     floor rises to its end
     */
    void reject(long first, long last, ErrorCode code, int maxRanges) {
        for (long sequence = first;
                forwarding != null && sequence <= Math.min(last, forwarding.lastLongKey());
                sequence++) {
            stopForwarding(sequence);
        }
        if (last <= outcomeFloor) {
            return;
        }
        int at = rejected.size();
        while (at > 0 && rejected.get(at - 1).first() > last) {
            at--;
        }
        Range range = new Range(Math.max(first, outcomeFloor + 1), last, code);
        if (at < rejected.size() && range.joins(rejected.get(at))) {
            range = new Range(range.first(), rejected.remove(at).last(), code);
        }
        if (at > 0 && rejected.get(at - 1).joins(range)) {
            range = new Range(rejected.remove(--at).first(), range.last(), code);
        }
        rejected.add(at, range);
        if (rejected.size() > maxRanges) {
            outcomeFloor = rejected.remove(0).last();
        }
        if (serialized != null) {
            cacheSerialized();
        }
    }

    /** Counts one more copy of the message that is on its way to a partition. */
    void addForwardedCopy(long sequence) {
        forwarding = forwarding == null ? new Long2IntRBTreeMap() : forwarding;
        forwarding.put(sequence, forwarding.get(sequence) + 1);
    }

    boolean isForwarding(long sequence) {
        return forwarding != null && forwarding.containsKey(sequence);
    }

    /** Records that a copy has reached its partition. Returns whether it was the last one, so that a confirm is due. */
    boolean recordArrival(long sequence) {
        int count = forwarding == null ? 0 : forwarding.get(sequence);
        if (forwarding != null && count > 1) {
            forwarding.put(sequence, count - 1);
        } else {
            stopForwarding(sequence);
        }
        return count == 1;
    }

    private void stopForwarding(long sequence) {
        if (forwarding != null) {
            forwarding.remove(sequence);
            forwarding = forwarding.isEmpty() ? null : forwarding;
        }
    }

    /**
     * Returns the end of the longest range from {@code first}, up to {@code last}, in which either all sequence numbers
     * are being forwarded or none is.
     */
    long endOfForwardingRange(long first, long last) {
        if (forwarding == null) {
            return last;
        }
        LongIterator later = forwarding.keySet().iterator(first);
        if (!forwarding.containsKey(first)) {
            return later.hasNext() ? Math.min(last, later.nextLong() - 1) : last;
        }
        long end = first;
        while (end < last && later.hasNext() && later.nextLong() == end + 1) {
            end++;
        }
        return end;
    }

    Iterable<Range> rejected() {
        return rejected;
    }

    void verify() {
        long last = outcomeFloor;
        for (Iterator<Range> ranges = rejected.iterator(); ranges.hasNext(); ) {
            Range range = ranges.next();
            Check.that(range.first() > last && range.last() >= range.first(), "rejected ranges overlap");
            last = range.last();
        }
        Check.that(last <= lastSequence, "a rejected sequence lies above the last one");
    }

    void write(StateWriter out) {
        if (serialized == null) {
            writeFields(out);
        } else {
            out.shared(serialized, serializedCrc);
        }
    }

    private void writeFields(StateWriter out) {
        out.string(name);
        out.string(keyName);
        out.i32(epoch);
        out.varint(lastSequence);
        out.varint(outcomeFloor);
        out.i64(lastUsedMs);
        writeKey(owner, out);
        writeKey(fencedOwner, out);
        out.varint(rejected.size());
        for (Range range : rejected) {
            out.varint(range.first());
            out.varint(range.last());
            out.u8(range.code().wire());
        }
    }

    private static void writeKey(@Nullable ClientKey key, StateWriter out) {
        out.bool(key != null);
        if (key != null) {
            key.write(out);
        }
    }

    static Producer read(StateReader in) {
        Producer producer = new Producer(in.string(), in.string());
        producer.epoch = in.i32();
        producer.lastSequence = in.varint();
        producer.outcomeFloor = in.varint();
        producer.lastUsedMs = in.i64();
        producer.owner = in.bool() ? ClientKey.read(in) : null;
        producer.fencedOwner = in.bool() ? ClientKey.read(in) : null;
        for (int left = in.count(); left > 0; left--) {
            producer.rejected.add(new Range(in.varint(), in.varint(), code(in.u8())));
        }
        if (producer.owner == null) {
            producer.cacheSerialized();
        }
        return producer;
    }

    private static ErrorCode code(int wire) {
        ErrorCode code = ErrorCode.find(wire);
        if (code == null) {
            throw new IllegalArgumentException("unknown error code " + wire + " in a snapshot");
        }
        return code;
    }
}
