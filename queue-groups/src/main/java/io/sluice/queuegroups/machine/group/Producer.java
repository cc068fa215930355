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
 * What is known of one producer: how far its sequences have an outcome, which of them were rejected, which key it
 * belongs to, which connection has it open.
 *
 * <p><em>Invariants:</em> rejected ranges are ascending, apart, and lie in {@code (outcomeFloor, lastSequence]}.
 */
final class Producer {
    static final Comparator<Producer> LONGEST_IDLE_FIRST =
            Comparator.comparingLong(Producer::lastUsedMs).thenComparing(Producer::name);

    /** About what one costs in memory, its maps' entries included. */
    private static final int BASE_BYTES = 420;

    private static final int RANGE_BYTES = 48;

    private final String name;
    private final List<Range> rejected = new ArrayList<>(2);

    /** How many copies of a sequence have yet to reach their partitions. {@link ForwardedPublishes} stores this. */
    private @Nullable Long2IntSortedMap forwarding;

    private String keyName;
    private int epoch;
    private long lastSequence;
    /** Outcomes up to here are no longer known one by one. */
    private long outcomeFloor;

    private long lastUsedMs;
    private @Nullable ClientKey owner;
    private @Nullable ClientKey fenced;
    /**
     * Its state as bytes while it is not open, since it does not change then. So a snapshot of a hundred thousand
     * producers copies no state.
     */
    private byte @Nullable [] image;

    private int imageCrc;

    /** Sequences rejected for one reason. */
    record Range(long first, long last, ErrorCode code) {
        boolean joins(Range next) {
            return last == next.first - 1 && code == next.code;
        }
    }

    Producer(String name, String keyName) {
        this.name = name;
        this.keyName = keyName;
    }

    /** One of an archive, idle from now on. */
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

    /** Name of the key that may open it; empty if any may. */
    String keyName() {
        return keyName;
    }

    void bequeath(String newKeyName) {
        keyName = newKeyName;
    }

    /**
     * Whether its state matters once its connection is gone. An anonymous producer cannot be opened again, and one that
     * never published starts over.
     */
    boolean isWorthKeeping() {
        return lastSequence > 0 && !name.startsWith(OpenProducerCommand.ANONYMOUS);
    }

    long bytes() {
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

    @Nullable
    ClientKey owner() {
        return owner;
    }

    /** The owner before this one, so that it can be told that it was fenced. */
    @Nullable
    ClientKey fenced() {
        return fenced;
    }

    void open(ClientKey newOwner, int newEpoch, long nowMs) {
        fenced = newOwner.equals(owner) ? null : owner;
        owner = newOwner;
        image = null;
        epoch = newEpoch;
        lastUsedMs = nowMs;
    }

    void disown(long nowMs) {
        owner = null;
        fenced = null;
        lastUsedMs = nowMs;
        settle();
    }

    private void settle() {
        StateWriter out = new StateWriter();
        writeFields(out);
        image = out.toByteArray();
        imageCrc = StateWriter.crc(image);
    }

    void forgetFenced() {
        fenced = null;
    }

    void used(long sequence, long nowMs) {
        lastSequence = sequence;
        lastUsedMs = nowMs;
    }

    /** The sequences have no outcome yet. @param maxRanges more are forgotten, the oldest first */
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
        if (image != null) {
            settle();
        }
    }

    /** One more copy of that sequence is on its way to a partition. */
    void forward(long sequence) {
        forwarding = forwarding == null ? new Long2IntRBTreeMap() : forwarding;
        forwarding.put(sequence, forwarding.get(sequence) + 1);
    }

    boolean isForwarding(long sequence) {
        return forwarding != null && forwarding.containsKey(sequence);
    }

    /** A copy is in its partition. Returns whether the sequence is to be confirmed now. */
    boolean arrived(long sequence) {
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

    /** The last sequence up to {@code last} that is forwarding if {@code first} is, and is not if that is not. */
    long lastAlike(long first, long last) {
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
        if (image == null) {
            writeFields(out);
        } else {
            out.shared(image, imageCrc);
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
        writeKey(fenced, out);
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
        producer.fenced = in.bool() ? ClientKey.read(in) : null;
        for (int left = in.count(); left > 0; left--) {
            producer.rejected.add(new Range(in.varint(), in.varint(), code(in.u8())));
        }
        if (producer.owner == null) {
            producer.settle();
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
