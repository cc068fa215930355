package io.sluice.queuegroups.machine.queue.messages;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.KeyHashes;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.store.DelayedRuns;
import io.sluice.queuegroups.machine.store.LaneSource;
import io.sluice.queuegroups.machine.store.Run;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of a command in one pass, and groups adjacent messages with the same properties and similar sizes
 * into {@link NewRun}s for a queue. Every command that stores messages uses one. It checks the optional fields of a
 * message only if the flags that are passed to {@link #read} say that a relevant one may be present.
 */
public final class MessageScanner {
    private final ByteBuffer entry;
    private final GroupContext context;
    /** The byte offset of the next message in the entry. */
    private int at;

    private int ordinal;
    private BiFunction<QueueDefinition, List<NewRun>, List<NewRun>> partitioning = (queue, newRuns) -> newRuns;

    /**
     * Creates a scanner at the first message of an area.
     *
     * @param area messages whose lengths have been checked
     * @param ordinal the ordinal of the first message within the entry
     */
    public MessageScanner(ByteBuffer entry, MessageArea area, int ordinal, GroupContext context) {
        this.entry = entry;
        this.context = context;
        this.at = area.position();
        this.ordinal = ordinal;
    }

    /** Returns the byte offset of the next message in the entry. */
    public int offset() {
        return at;
    }

    /** Returns an independent scanner that starts at the same message. */
    public MessageScanner fork() {
        return new MessageScanner(entry, new MessageArea(at, 0), ordinal, context).withPartitioning(partitioning);
    }

    /** Sets the function that splits runs by partition when they are read for a queue with partitions. */
    public MessageScanner withPartitioning(BiFunction<QueueDefinition, List<NewRun>, List<NewRun>> byPartition) {
        partitioning = byPartition;
        return this;
    }

    public void skip(int count) {
        for (int i = 0; i < count; i++) {
            at += 4 + entry.getInt(at);
        }
        ordinal += count;
    }

    /**
     * Reads the next {@code count} messages as runs for a queue with this definition, and advances past them. A stream
     * ignores the TTL and the delay of single messages.
     *
     * @param count at least 1
     * @param flags the union of the messages' flags
     */
    public List<NewRun> read(int count, int flags, QueueDefinition definition) {
        List<NewRun> newRuns = new ArrayList<>(2);
        LaneChooser lanes = definition.needsLanes() ? new LaneChooser(definition) : null;
        boolean readsFields = (flags & relevantFlags(definition, lanes)) != 0;
        boolean omitsKeys = readsFields && definition.omitsKeys();
        boolean keyed = readsFields && !omitsKeys && storesKeyHashes(definition);
        boolean timed = readsFields && !definition.isStream();
        long standardDelayMs =
                !context.shard().has(FormatFeature.LIVE_OPTIONS) ? definition.delayMs() : DelayedRuns.QUEUE_DELAY;
        byte[] orderHeader = orderHeader(definition);
        boolean measuresBodies = definition.limitsBodiesOnly();
        RunBuilder builder = new RunBuilder(measuresBodies);
        for (int i = 0; i < count; i++) {
            int size = 4 + entry.getInt(at);
            long ttlMs = 0;
            long delayMs = standardDelayMs;
            if (readsFields) {
                checkFields(entry, at, size);
            }
            if (timed) {
                ttlMs = Math.max(0, MessageFormat.ttlMs(entry, at));
                boolean hasOwnDelay = (MessageFormat.flags(entry, at) & MessageFormat.HAS_DELAY) != 0;
                delayMs = hasOwnDelay ? Math.max(0, MessageFormat.delayMs(entry, at, 0)) : standardDelayMs;
            }
            int key = keyed ? KeyHashes.fold(orderHash(orderHeader)) : 0;
            int lane = lanes == null ? 0 : lanes.lane(entry, at);
            int priorityLane = priorityLane(readsFields);
            if (!builder.tryAdd(size, ttlMs, delayMs, key, lane, priorityLane)) {
                newRuns.add(builder.build(definition));
                builder = new RunBuilder(measuresBodies);
                builder.tryAdd(size, ttlMs, delayMs, key, lane, priorityLane);
            }
            builder.hasOmittedKeys |= omitsKeys && (MessageFormat.flags(entry, at) & MessageFormat.HAS_KEY) != 0;
            at += size;
            ordinal++;
        }
        newRuns.add(builder.build(definition));
        return definition.partitions() > 1 ? partitioning.apply(definition, newRuns) : newRuns;
    }

    /** Returns the name of the header by which the queue orders messages, or nothing if it uses the message key. */
    private static byte[] orderHeader(QueueDefinition definition) {
        String orderBy = definition.options().get(QueueOption.ORDER_BY);
        return orderBy.substring(orderBy.indexOf(':') + 1).getBytes(StandardCharsets.UTF_8);
    }

    private long orderHash(byte[] header) {
        return header.length == 0 ? MessageFormat.keyHash(entry, at) : MessageFormat.headerHash(entry, at, header);
    }

    /**
     * Returns the lane that the next message would have by its priority, or 0 before format version 2.
     *
     * @param readsFields whether the message's fields were checked; if not, it has no priority
     */
    private int priorityLane(boolean readsFields) {
        if (!context.shard().has(FormatFeature.LIVE_OPTIONS)) {
            return 0;
        }
        return readsFields ? LaneSource.laneIdOf(MessageFormat.widePriority(entry, at)) : LaneSource.MEDIUM_LANE;
    }

    /**
     * Returns whether runs store the hash of the message key. From format version 2 on they do so in every queue, since
     * it may order by key later, or pass messages to a queue that does.
     */
    private boolean storesKeyHashes(QueueDefinition definition) {
        return definition.orderByKey() || context.shard().has(FormatFeature.LIVE_OPTIONS);
    }

    /** Returns the flags of the message fields that are relevant for such a queue. */
    private int relevantFlags(QueueDefinition definition, @Nullable LaneChooser lanes) {
        return MessageFormat.HAS_TTL
                | MessageFormat.HAS_DELAY
                | (context.shard().has(FormatFeature.LIVE_OPTIONS) ? MessageFormat.HAS_PRIORITY : 0)
                | (storesKeyHashes(definition) ? MessageFormat.HAS_KEY : 0)
                | (definition.dedupes() || definition.ordersByHeader() ? MessageFormat.HAS_HEADERS : 0)
                | (lanes == null ? 0 : lanes.flag);
    }

    /** Throws if the optional fields of the message at that offset extend beyond its size. */
    public static void checkFields(ByteBuffer entry, int at, int size) {
        int flags = MessageFormat.flags(entry, at);
        long end = MessageFormat.FIXED_BYTES;
        if ((flags & MessageFormat.HAS_KEY) != 0) {
            end += end + 2 > size ? size : 2 + (entry.getShort(at + (int) end) & 0xFFFF);
        }
        if ((flags & MessageFormat.HAS_HEADERS) != 0) {
            end += end + 4 > size ? size : 4 + (entry.getInt(at + (int) end) & 0xFFFFFFFFL);
        }
        end += (flags & MessageFormat.HAS_TTL) != 0 ? 8 : 0;
        end += (flags & MessageFormat.HAS_DELAY) != 0 ? 8 : 0;
        end += (flags & MessageFormat.HAS_PRIORITY) != 0 ? 1 : 0;
        if (end > size) {
            throw new MalformedCommandException("fields of a message exceed it");
        }
    }

    /** Collects adjacent messages into one run, as long as they have the same properties and similar sizes. */
    private final class RunBuilder {
        private final int offset = at;
        private final int firstOrdinal = ordinal;
        private int count;
        private long bytes;
        private int minSize = Integer.MAX_VALUE;
        private int maxSize;
        private long ttlMs;
        private long delayMs;
        private int key;
        private int lane;
        private int priorityLane;
        /** The bytes of each message before its body, or 0 unless {@link #measuresBodies}. */
        private int overheadEach;
        /** Whether a message has a key whose hash the run does not store. The run's priority lane is then negated. */
        private boolean hasOmittedKeys;

        private final boolean measuresBodies;

        /**
         * Starts a run at the scanner's next message.
         *
         * @param measuresBodies whether the size of each body must be computable from the run
         */
        RunBuilder(boolean measuresBodies) {
            this.measuresBodies = measuresBodies;
        }

        /**
         * Adds the scanner's next message, and returns true, unless it needs a run of its own. The first always fits.
         */
        boolean tryAdd(
                int size,
                long messageTtlMs,
                long messageDelayMs,
                int messageKey,
                int messageLane,
                int messagePriorityLane) {
            int newMin = Math.min(minSize, size);
            int newMax = Math.max(maxSize, size);
            int overhead = measuresBodies ? MessageFormat.bodyPosition(entry, at) - at : 0;
            if (count == 0) {
                overheadEach = overhead;
                ttlMs = messageTtlMs;
                delayMs = messageDelayMs;
                key = messageKey;
                lane = messageLane;
                priorityLane = messagePriorityLane;
            } else if (messageTtlMs != ttlMs
                    || messageDelayMs != delayMs
                    || measuresBodies && (overhead != overheadEach || newMin != newMax)
                    || messageKey != key
                    || messageLane != lane
                    || messagePriorityLane != priorityLane
                    || newMax > Run.SMALL_BYTES && newMax > 2L * newMin) {
                return false;
            }
            minSize = newMin;
            maxSize = newMax;
            bytes += size;
            count++;
            return true;
        }

        NewRun build(QueueDefinition definition) {
            long nowMs = context.nowMs();
            Run run = new Run(
                    /* position= */ 0,
                    context.shard().index(),
                    firstOrdinal,
                    count,
                    bytes,
                    Run.NEVER,
                    nowMs,
                    nowMs,
                    key,
                    /* inactiveKey= */ 0,
                    lane,
                    hasOmittedKeys ? -priorityLane : priorityLane,
                    null,
                    overheadEach);
            return new NewRun(offset, definition.prepareEntering(run, ttlMs, context.shard()), delayMs);
        }
    }
}
