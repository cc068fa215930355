package io.sluice.queuegroups.api;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RoutingChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports what the queues of a group contain, and what a change of their options or policies would drop. The admin API
 * uses it to check a change before it applies the change. Immutable.
 *
 * @param nextId the {@code afterId} for the next page; 0 on the last page
 * @param groupHeapBytes the heap that the group uses apart from its queues
 * @param messages the result of a query about a session state, or about a {@link Subject} that has no rows
 */
public record QueueSurvey(List<Surveyed> queues, long nextId, long groupHeapBytes, long messages, boolean quarantined) {
    public static final QueueSurvey EMPTY = new QueueSurvey(
            List.of(), /* nextId= */ 0, /* groupHeapBytes= */ 0, /* messages= */ 0, /* quarantined= */ false);

    /** Messages that a change would let expire within this time count as dropped by the change. */
    public static final long SOON_MS = 10_000;

    private static final String MERGE_PREFIX = "amq.merging.";

    /**
     * What a query counts. All subjects but the first need format version 5. Only {@link #QUEUES} and
     * {@link #MERGE_SOURCES} return rows.
     */
    public enum Subject {
        QUEUES,
        /**
         * The delayed messages and dead letters that may lose their route through the query's change, or through the
         * deletion of the query's queues or session state.
         */
        AT_RISK,
        /** The messages that wait in delayed exchanges. */
        DELAYED,
        /**
         * The dead letters that no queue counts, because their queue was deleted or now has another dead-letter
         * exchange.
         */
        LEFT_BEHIND,
        /**
         * Like {@link #QUEUES}, but for soft-deleted queues that would be undeleted as merge sources. It needs format
         * version 6.
         */
        MERGE_SOURCES,
        /**
         * An upper limit for the number of messages with their own TTL in the query's queues. It needs format version
         * 6.
         */
        OWN_TTL,
        /**
         * The runs in index pages of the query's queues that lie between the runs of another filter or lane. It needs
         * format version 6.
         */
        INTERLEAVED
    }

    /**
     * Requests one page.
     *
     * @param queues the queues to examine, which may be soft-deleted; empty for all queues that are not deleted
     * @param policyChange an encoded {@link RoutingChange}, or an empty buffer
     * @param presenceId the id of the only session state to examine, or 0
     * @param arrivals the messages that wait in outboxes for the group's queues; requires format version 5
     */
    public record Query(
            long groupId,
            long afterId,
            List<Proposed> queues,
            ByteBuffer policyChange,
            long presenceId,
            List<Arriving> arrivals,
            Subject subject) {
        public Query(long groupId, long afterId, List<Proposed> queues, ByteBuffer policyChange, long sessionStateId) {
            this(groupId, afterId, queues, policyChange, sessionStateId, List.of(), Subject.QUEUES);
        }

        public @Nullable RoutingChange decodedChange() {
            return policyChange.hasRemaining() ? RoutingChange.ofBytes(bytesOf(policyChange)) : null;
        }
    }

    /**
     * Counts the confirmed messages that wait for one queue, in the outboxes of all groups.
     *
     * @param results how many of these messages transactions have left in other groups
     */
    public record Arriving(long queueId, long messages, long bytes, long results) {
        public static Arriving none(long queueId) {
            return new Arriving(queueId, /* messages= */ 0, /* bytes= */ 0, /* results= */ 0);
        }

        public Arriving plus(Arriving other) {
            return new Arriving(queueId, messages + other.messages, bytes + other.bytes, results + other.results);
        }
    }

    /**
     * One queue to examine, with its proposed options.
     *
     * @param changes whether {@code options} would replace the queue's own options
     */
    public record Proposed(long queueId, boolean changes, ByteBuffer options) {
        public static Proposed unchanged(long queueId) {
            return new Proposed(queueId, false, ByteBuffer.allocate(0));
        }

        public static Proposed of(long queueId, QueueOptions options) {
            return new Proposed(queueId, true, ByteBuffer.wrap(options.toBytes()));
        }

        /**
         * Proposes to rename a queue. The name is passed as the alias, since nodes of all format versions match
         * policies against the alias.
         */
        public static Proposed renamed(long queueId, QueueOptions options, String name) {
            return of(queueId, options.with(QueueOption.ALIAS, name));
        }

        public QueueOptions decoded() {
            return QueueOptions.ofBytes(bytesOf(options));
        }
    }

    /**
     * The result for one queue.
     *
     * @param own the queue's current options, without those of a policy
     * @param messages the messages that a deletion would drop, including those in outboxes. Partition 0 counts the
     *     messages that it still has to forward
     * @param purgeable the messages that a purge would drop
     * @param forwarding how many of the purgeable messages are scheduled, or wait to be forwarded to other partitions.
     *     A purge of partition 0 alone leaves them
     */
    public record Surveyed(
            long queueId,
            String name,
            ByteBuffer own,
            long messages,
            long purgeable,
            long forwarding,
            long bytes,
            long heapBytes,
            Excess excess) {
        public QueueOptions ownOptions() {
            return QueueOptions.ofBytes(bytesOf(own));
        }
    }

    /**
     * Counts the messages that the change would remove from a queue. For a soft-deleted queue or group, the change is
     * its undeletion.
     *
     * @param overflowing the messages above the new limits, including those that outboxes have yet to forward. For a
     *     limit on bytes, the count is estimated from the average message size
     * @param expiring the messages that are older than {@code lifeMs}
     * @param lifeMs the time to live after the change
     * @param counted false if the greater of the two counts is only an upper limit
     * @param idleMs the new, shorter idle time after which an unused temporary queue would be deleted, or 0
     * @param deadLettered whether overflowing and expiring messages go to a dead-letter exchange
     */
    public record Excess(
            long overflowing, long expiring, long lifeMs, boolean counted, long idleMs, boolean deadLettered) {
        public static final Excess NONE = new Excess(
                /* overflowing= */ 0,
                /* expiring= */ 0,
                /* lifeMs= */ 0,
                /* counted= */ true,
                /* idleMs= */ 0,
                /* deadLettered= */ false);
    }

    /** Returns the time to live of messages under these options, or 0 for no limit. */
    public static long lifeMs(QueueOptions options) {
        return options.get(
                options.get(QueueOption.FORM) == GroupForm.STREAM ? QueueOption.MAX_AGE_MS : QueueOption.TTL_MS);
    }

    /** Returns the age at which the durable subscriptions of a stream skip a message, or 0 for no limit. */
    public static long subscriptionTtlMs(QueueOptions options) {
        return options.get(QueueOption.FORM) == GroupForm.STREAM ? options.get(QueueOption.TTL_MS) : 0;
    }

    /** Returns whether the change of options shortens that age. */
    public static boolean shortensSubscriptionTtl(QueueOptions before, QueueOptions after) {
        long was = subscriptionTtlMs(before);
        return subscriptionTtlMs(after) > 0 && (was == 0 || subscriptionTtlMs(after) < was);
    }

    /** Returns whether the change of options shortens the time to live of messages. */
    public static boolean shortensLife(QueueOptions before, QueueOptions after) {
        return lifeMs(after) > 0 && (lifeMs(before) == 0 || lifeMs(after) < lifeMs(before));
    }

    /** Returns how many of these messages the limits would drop; 0 if the queue does not drop messages on overflow. */
    public static long overflowing(QueueOptions options, long messages, long bytes) {
        if (options.get(QueueOption.FORM) != GroupForm.STREAM
                && options.get(QueueOption.OVERFLOW) != OverflowPolicy.DROP_OLDEST) {
            return 0;
        }
        return countOverLimits(
                options.get(QueueOption.MAX_MESSAGES), options.get(QueueOption.MAX_BYTES), messages, bytes);
    }

    /**
     * Returns how many of these messages exceed the limits, assuming that all have the average size. A limit of 0 means
     * no limit.
     */
    public static long countOverLimits(long maxMessages, long maxBytes, long messages, long bytes) {
        long fitting = maxBytes == 0 || bytes <= maxBytes ? messages : (long) ((double) messages * maxBytes / bytes);
        return messages - (maxMessages == 0 ? fitting : Math.min(fitting, maxMessages));
    }

    /** Returns the new name for a temporary queue that a definition with the same name cannot take over. */
    public static String replacedName(String name) {
        return MappedNames.queue("amq.replaced." + name);
    }

    /** Returns the name that a deleted queue has while it is merged into the queue that has taken its name. */
    public static String mergeName(String name) {
        return MappedNames.queue(MERGE_PREFIX + name);
    }

    public static boolean isMergeName(String name) {
        return name.startsWith(MERGE_PREFIX);
    }

    /**
     * Returns whether a definition can take over the temporary queue of the same name. The two must agree in the
     * options on which stored messages depend.
     */
    public static boolean canTakeOver(QueueOptions local, QueueOptions defined) {
        return Stream.of(QueueOption.FORM, QueueOption.KEY_SYNTAX, QueueOption.ORDER_BY)
                .allMatch(option -> local.json(option).equals(defined.json(option)));
    }

    private static byte[] bytesOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
