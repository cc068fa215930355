package io.sluice.queuegroups.machine.store;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A view of the <em>stable</em> messages of a {@link MessageList}: those before the first message of its oldest
 * unfinished Kafka transaction. Its end is what Kafka calls the last stable offset. The view has no state of its own.
 */
public record StableView(MessageList list) {

    /**
     * Sets the position from which on messages are unstable. This changes the list, and so applies to all its cursors.
     *
     * @param position {@link Long#MAX_VALUE} if no Kafka transaction is unfinished
     */
    public void endAt(long position) {
        list.unstableFrom = position;
    }

    /**
     * Returns the position after the stable messages. That is at least the head of the list, even if retention has
     * removed the start of an unfinished Kafka transaction.
     */
    public long end() {
        return Math.min(list.end(), Math.max(list.headPosition(), list.unstableFrom));
    }

    /** Returns the stable prefix of a run of the list, or null if the run is null or has no stable message. */
    public @Nullable Run stablePart(@Nullable Run run) {
        if (run == null || run.endPosition() <= list.unstableFrom) {
            return run;
        }
        return run.position() < list.unstableFrom ? run.first((int) (list.unstableFrom - run.position())) : null;
    }

    /** Works like {@link MessageList#visit}, but visits only stable messages. */
    public void visit(long position, Predicate<Run> visitor) {
        list.visit(position, run -> {
            Run stable = stablePart(run);
            return stable != null && visitor.test(stable);
        });
    }

    /**
     * Returns the greatest position that has {@code count} stable messages between itself and {@code end}, or the head
     * of the list if there are fewer. Only a list with gaps needs a search.
     */
    public long startOfLast(int count, long end) {
        long low = list.headPosition();
        long high = end - count;
        for (long probe = high; low < high; probe = (low + high + 1) >>> 1) {
            if (hasAtLeast(count, probe, end)) {
                low = probe;
            } else {
                high = probe - 1;
            }
        }
        return low;
    }

    private boolean hasAtLeast(int count, long from, long end) {
        RunFinder finder = new RunFinder(list);
        long missingCount = count;
        for (long position = from; missingCount > 0; ) {
            Run run = stablePart(finder.at(position));
            if (run == null || Math.max(position, run.position()) >= Math.min(end, run.endPosition())) {
                return false;
            }
            missingCount -= Math.min(end, run.endPosition()) - Math.max(position, run.position());
            position = run.endPosition();
        }
        return true;
    }

    /**
     * Returns the position of the last stable message, or the head of the list if there is none. The result can be less
     * than {@code end() - 1}, because removed messages leave gaps.
     */
    public long lastPosition() {
        long low = list.headPosition();
        long high = end() - 1;
        RunFinder finder = new RunFinder(list);
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (stablePart(finder.at(middle)) == null) {
                high = middle - 1;
            } else {
                low = middle;
            }
        }
        return low;
    }
}
