package io.sluice.tenantmanager.api;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.RedriveState;
import io.sluice.queuegroups.api.transaction.StreamProducers;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets protocol adapters create, change and delete queues for their clients, for example for Kafka's
 * {@code CreateTopics}. It applies the same permissions, quotas and audit records as the admin API under {@code /v1}.
 * To read queues and their options, use the {@link Directory}.
 *
 * <p>Unless a method says otherwise, a call counts once towards the tenant's rate limit for operations. It completes
 * with {@link Verdict#ADMITTED} once the change is effective, or with the refusal. Safe for any thread; futures
 * complete on the caller's context.
 */
public interface QueueAdmin {
    /**
     * The client that makes a request.
     *
     * @param from its remote address, for the audit log
     */
    record Caller(Principal key, String from) {}

    /**
     * The options and labels to set. Those that are not named keep their value, or get their default in a new queue.
     *
     * @param options numbers, booleans and strings by label, see {@link io.sluice.protocol.QueueOption}
     * @param labels a null value removes the label
     */
    record Settings(Map<String, Object> options, Map<String, @Nullable String> labels) {}

    /** The recent message counts of a queue. All are 0 unless the verdict is {@link Verdict#ADMITTED}. */
    record Counts(Verdict verdict, long ready, long delayed, long unacked) {}

    /**
     * Creates a queue. An existing queue is left unchanged; if it differs from these settings, the verdict is
     * {@code ALREADY_EXISTS}. The verdict is {@code CONFLICT} if a temporary queue (one that a client created without a
     * stored definition) has the name and would lose messages or options.
     */
    Future<Verdict> create(Caller caller, QueueAddress queue, Settings settings);

    /**
     * Creates a queue group on disk, if the API key may manage it. For an existing group, the call changes nothing, is
     * admitted for every key, and does not count as an operation.
     */
    default Future<Verdict> createGroup(Caller caller, String group, GroupForm form) {
        return Future.succeededFuture(
                new Verdict.Refused(ErrorCode.FORBIDDEN, "", "create the group through the admin API", 0));
    }

    /** Changes a queue that exists. */
    Future<Verdict> change(Caller caller, QueueAddress queue, Settings settings);

    /**
     * Changes a queue only if it still has that {@link QueueView#version}. Otherwise the verdict is
     * {@code ALREADY_EXISTS}, and this node's directory then has the newer definition. Needs format version 4.
     */
    Future<Verdict> changeIf(Caller caller, QueueAddress queue, long version, Settings settings);

    /**
     * Checks whether the queue, and its group if that is missing, could be created or changed in this way. Changes
     * nothing.
     */
    Future<Verdict> check(Caller caller, QueueAddress queue, Settings settings);

    /** Deletes a queue with its messages; {@code ALREADY_EXISTS} while another queue sends its dead letters there. */
    Future<Verdict> delete(Caller caller, QueueAddress queue);

    /** Like {@link #delete}, but with the default grace period for an undeletion, if that is possible. */
    Future<Verdict> softDelete(Caller caller, QueueAddress queue);

    SubscriptionAdmin subscriptions();

    /**
     * Drops all messages that are not delivered to a consumer, and also the unacked messages of pull requests. It also
     * clears the queue's deduplication history.
     */
    Future<Verdict> purge(Caller caller, QueueAddress queue);

    /**
     * The current or last redrive of a queue. A redrive moves a queue's messages, usually dead letters, to other
     * queues.
     *
     * @param to the name of a queue of the same group; empty if each message returns to the queue that it came from
     * @param perSecond the maximum rate in messages; 0 for unlimited
     * @param startedMs distinguishes it from other redrives of the queue
     * @param messages the number of messages that it was to move
     */
    record Redrive(String to, int perSecond, long startedMs, long moved, long messages, RedriveState state) {}

    /** @param redrive null if the queue has never had a redrive, or the verdict is not {@link Verdict#ADMITTED} */
    record LastRedrive(Verdict verdict, @Nullable Redrive redrive) {}

    /**
     * Starts a redrive of all messages of a queue, which the server continues by itself. The verdict is
     * {@code ALREADY_EXISTS} while another redrive of the queue runs.
     *
     * @param to the name of a queue of the same group; empty to return each message to the queue that it came from
     * @param perSecond the maximum rate in messages; 0 for unlimited
     */
    Future<Verdict> redrive(Caller caller, QueueAddress from, String to, int perSecond);

    /** Stops a redrive. The messages that it has moved stay in their new queue. */
    Future<Verdict> stopRedrive(Caller caller, QueueAddress from);

    Future<LastRedrive> lastRedrive(Caller caller, QueueAddress from);

    /** Counts the messages of a queue. Every key of the tenant may do this. */
    Future<Counts> count(Caller caller, QueueAddress queue);

    /**
     * @param firstOffset the stream's first offset afterwards; 0 if the request was refused, or its offset is beyond
     *     the end
     */
    record Truncated(Verdict verdict, long firstOffset) {}

    /**
     * Removes the messages before an offset from single partitions of streams. Clients do this frequently, so only the
     * first truncation in a day leaves an audit record.
     *
     * @param offsets the offset for each partition; −1 for its end
     */
    default Future<Map<QueueAddress, Truncated>> truncate(Caller caller, Map<QueueAddress, Long> offsets) {
        return Future.failedFuture(new UnsupportedOperationException("this admin cannot truncate streams"));
    }

    /** Counts a listing of queues as one operation. The caller reads the queues from the {@link Directory}. */
    Verdict admitList(Caller caller);

    /** Kafka's consumer groups; none unless the verdict is {@link Verdict#ADMITTED}. */
    record ConsumerGroupList(Verdict verdict, List<Row> groups) {
        /** One consumer group. */
        public record Row(String groupId, String protocolType, boolean hasMembers) {}
    }

    /** Lists all consumer groups of a queue group, which need not exist. The caller checks permissions. */
    default Future<ConsumerGroupList> consumerGroups(Caller caller, String group) {
        return Future.succeededFuture(new ConsumerGroupList(Verdict.ADMITTED, List.of()));
    }

    /**
     * Makes streams with {@code keepUnacked} retain what the stored offsets of one consumer group need. It counts as no
     * operation, and completes on any thread. If it fails, the periodic upkeep does the same later.
     *
     * @param groupId the home group, which stores the consumer group
     */
    default Future<Void> retainFor(long groupId, String consumerGroup, Set<String> streams) {
        return Future.succeededFuture();
    }

    /**
     * One page of a shard's response.
     *
     * @param page null unless the verdict is {@link Verdict#ADMITTED}
     */
    record Paged<P>(Verdict verdict, @Nullable P page) {}

    /** Kafka's transactions in a group of the caller's tenant. The caller checks permissions. */
    default Future<Paged<TransactionPage>> transactions(Caller caller, int shard, TransactionPage.Query query) {
        return Future.succeededFuture(new Paged<>(Verdict.ADMITTED, TransactionPage.EMPTY));
    }

    /** Kafka's producers in a group of the caller's tenant. The caller checks permissions. */
    default Future<Paged<StreamProducers>> producers(Caller caller, int shard, StreamProducers.Query query) {
        return Future.succeededFuture(new Paged<>(
                Verdict.ADMITTED,
                new StreamProducers(Collections.nCopies(query.queueIds().size(), List.of()))));
    }
}
