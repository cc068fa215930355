package io.sluice.queuegroups.machine.queue.messages;

import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Adjacent messages of a command that can be stored as one run, before a queue has accepted them.
 *
 * @param offset the byte offset of the first message in the entry's buffer
 * @param run the messages, without a position yet
 * @param delayMs the time until they become ready; 0 for none, or {@link DelayedRuns#QUEUE_DELAY} for the queue's delay
 * @param partition the partition to which they belong. It is 0 if none was assigned, and they then stay in this group
 * @param oversized whether it is one confirmed message that alone exceeds its queue's {@code maxBytes}. It then fits
 *     wherever any capacity remains, since it would otherwise wait forever
 */
public record NewRun(int offset, Run run, long delayMs, int partition, boolean oversized) {
    public NewRun(int offset, Run run, long delayMs) {
        this(offset, run, delayMs, /* partition= */ 0, /* oversized= */ false);
    }

    public NewRun forPartition(int other) {
        return new NewRun(offset, run, delayMs, other, oversized);
    }

    public NewRun asOversized() {
        return new NewRun(offset, run, delayMs, partition, /* oversized= */ true);
    }

    public static long messages(List<NewRun> newRuns) {
        long messages = 0;
        for (NewRun newRun : newRuns) {
            messages += newRun.run().count();
        }
        return messages;
    }

    public static long bytes(List<NewRun> newRuns) {
        long bytes = 0;
        for (NewRun newRun : newRuns) {
            bytes += newRun.run().bytes();
        }
        return bytes;
    }

    public static long countedBytes(List<NewRun> newRuns) {
        long bytes = 0;
        for (NewRun newRun : newRuns) {
            bytes += newRun.countedBytes();
        }
        return bytes;
    }

    /** Returns the exact size of the first {@code count} messages. */
    public static long bytes(List<NewRun> newRuns, int count, ByteBuffer entry) {
        long bytes = 0;
        int left = count;
        for (int i = 0; left > 0; i++) {
            NewRun next = newRuns.get(i);
            Run part = next.part(entry, Math.min(left, next.run.count()), true).run;
            bytes += part.bytes();
            left -= part.count();
        }
        return bytes;
    }

    /**
     * Returns the bytes that count towards the {@code maxBytes} of the queue for which the messages were read: all of
     * them, or only the bodies if that queue limits only those.
     */
    public long countedBytes() {
        return run.bytes() - run.overheadBytes();
    }

    /** Returns how many messages from the start stay within both limits, by their {@link #countedBytes()}. */
    public int fitting(ByteBuffer entry, long maxMessages, long maxBytes) {
        if (run.count() <= maxMessages && (oversized ? 1 : run.bytes()) <= maxBytes) {
            return run.count();
        }
        int at = offset;
        long bytes = 0;
        int count = 0;
        while (count < run.count() && count < maxMessages) {
            int size = 4 + entry.getInt(at);
            bytes += size - run.overheadEach();
            if (bytes > maxBytes) {
                break;
            }
            at += size;
            count++;
        }
        return count;
    }

    /** Splits all runs into runs of one message each. */
    public static List<NewRun> singles(List<NewRun> newRuns, ByteBuffer entry) {
        List<NewRun> singles = new ArrayList<>(newRuns.size());
        newRuns.forEach(newRun -> singles.addAll(newRun.singles(entry)));
        return singles;
    }

    /** Splits this run into runs of one message each. */
    public List<NewRun> singles(ByteBuffer entry) {
        if (run.count() == 1) {
            return List.of(this);
        }
        List<NewRun> singles = new ArrayList<>(run.count());
        NewRun rest = this;
        while (rest.run.count() > 1) {
            singles.add(rest.part(entry, 1, true));
            rest = rest.part(entry, 1, false);
        }
        singles.add(rest);
        return singles;
    }

    /** Returns the first {@code n} messages if {@code first} is true, or else the rest, with their exact size. */
    public NewRun part(ByteBuffer entry, int n, boolean first) {
        if (first && n == run.count()) {
            return this;
        }
        int at = offset;
        for (int i = 0; i < n; i++) {
            at += 4 + entry.getInt(at);
        }
        int from = first ? offset : at;
        long bytes = first ? at - offset : run.bytes() - (at - offset);
        int count = first ? n : run.count() - n;
        int ordinal = first ? run.ordinal() : run.ordinal() + n;
        return new NewRun(
                from,
                new Run(
                        /* position= */ 0,
                        run.index(),
                        ordinal,
                        count,
                        bytes,
                        run.expiryMs(),
                        run.publishedMs(),
                        run.readyMs(),
                        run.key(),
                        run.inactiveKey(),
                        run.lane(),
                        run.priorityLane(),
                        null,
                        run.overheadEach()),
                delayMs,
                partition,
                oversized);
    }
}
