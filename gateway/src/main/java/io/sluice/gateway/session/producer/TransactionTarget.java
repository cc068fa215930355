package io.sluice.gateway.session.producer;

import io.sluice.config.ShardNumbers;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.IgnoredOptions;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.TagSettlement;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.TransactionParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the transactions of one producer, and translates the consumer handles and tags in them for the shard. A
 * <em>transaction</em> here is one atomic publish with the flag {@code TRANSACTION}. It may also settle deliveries, and
 * publish to other queue groups. It is not a Kafka transaction; for those, see {@link TransactSession}.
 *
 * <p>A settlement with the handle {@link TagSettlement#PRESENCE} settles nothing. It sets a <em>mark</em>, a numbered
 * entry in the connection's session state, together with the rest of the transaction.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class TransactionTarget {

    private final SessionScope scope;
    private final Route route;
    private final Handles<ClientConsumer> consumers;

    /** The settlements of the publishes that have no outcome yet, by sequence number. */
    private final TreeMap<Long, Settled> pending = new TreeMap<>();

    /** The settlements of one publish: by tag for consumers, and by receipt for pull receives. */
    private record Settled(List<TagSettlement> byTag, List<byte[]> receipts) {}

    /**
     * @param route the route to the producer's group
     * @param consumers the consumers of the producer's connection
     */
    TransactionTarget(SessionScope scope, Route route, Handles<ClientConsumer> consumers) {
        this.scope = scope;
        this.route = route;
        this.consumers = consumers;
    }

    /**
     * Returns why the transaction cannot be logged, or null.
     *
     * @param groupIds the queue group of each of its sections
     */
    @Nullable
    Refusal refusal(Batch publish, List<Long> groupIds) {
        if (!scope.clusterAllows(FormatFeature.OUTBOXES)) {
            return Refusal.of(ErrorCode.FORBIDDEN, "this transaction needs format version 3: " + FormatVersion.REMEDY);
        }
        if (groupIds.isEmpty()
                && publish.receipts().isEmpty()
                && publish.settlements().isEmpty()) {
            return Refusal.of(ErrorCode.BAD_FRAME, "the transaction is empty: ack or publish a message in it");
        }

        return refusal(publish.settlements());
    }

    private @Nullable Refusal refusal(List<TagSettlement> settlements) {
        long tagCount = 0;
        for (TagSettlement each : settlements) {
            if (each.handle() == TagSettlement.PRESENCE) {
                continue;
            }
            ClientConsumer consumer = consumers.get(each.handle());
            List<ClientConsumer.Span> spans =
                    consumer == null ? List.of() : consumer.locate(each.firstTag(), each.lastTag());
            if (spans.isEmpty()) {
                return Refusal.of(
                        ErrorCode.CONFLICT,
                        "nothing was stored: this connection has no consumer " + each.handle() + " with tag "
                                + each.lastTag() + "; drop the results");
            }
            for (ClientConsumer.Span span : spans) {
                if (areSeparate(span.session().route(), route)) {
                    return separateRefusal(span.session().route(), route);
                }
            }
            tagCount += Math.min(Integer.MAX_VALUE, each.lastTag() - each.firstTag() + 1);
        }
        return tagCount <= TagSettlement.MAX_TAGS
                ? null
                : Refusal.of(
                        ErrorCode.TOO_LARGE,
                        "a transaction settles at most " + TagSettlement.MAX_TAGS + " deliveries, not " + tagCount
                                + ": split it");
    }

    /**
     * Returns whether a publish in the producer's group cannot ack messages of the other group: the groups are in
     * different shards, or they differ and one is a sibling group. Different partitions count as separate even in one
     * shard, since a move of one would otherwise break applications.
     */
    static boolean areSeparate(Route acked, Route producer) {
        return acked.shard() != producer.shard() || acked.groupId != producer.groupId && anyIsSibling(acked, producer);
    }

    private static boolean anyIsSibling(Route one, Route other) {
        return Partitions.isSibling(one.group) || Partitions.isSibling(other.group);
    }

    static Refusal separateRefusal(Route acked, Route producer) {
        if (anyIsSibling(acked, producer)) {
            return Refusal.of(
                    ErrorCode.FORBIDDEN,
                    "a transaction in " + producer.group + " cannot ack a message of " + acked.group
                            + ", which is another partition: ack one partition"
                            + " in each transaction and commit it in that"
                            + " partition's group, or use a queue without partitions");
        }
        if (ShardNumbers.isMemoryShard(acked.shard()) != ShardNumbers.isMemoryShard(producer.shard())) {
            return Refusal.of(
                    ErrorCode.FORBIDDEN,
                    "only one of the queue groups " + acked.group + " and " + producer.group
                            + " is in memory: commit the transaction in " + acked.group + " and ack only there");
        }
        return Refusal.of(
                ErrorCode.FORBIDDEN,
                "queue groups " + acked.group + " and " + producer.group
                        + " are in different shards: commit the transaction in " + acked.group
                        + " and ack only there, or ask the operator for `sluice tenant gather TENANT`");
    }

    /**
     * Translates the groups and settlements of a transaction for its command. Call it only directly after
     * {@code refusal} has returned null.
     */
    TransactionParts parts(Batch publish, List<Long> groupIds) {
        List<TransactionParts.Pushed> pushed = new ArrayList<>();
        for (TagSettlement each : publish.settlements()) {
            if (each.handle() == TagSettlement.PRESENCE) {
                pushed.add(new TransactionParts.Pushed(
                        route.groupId,
                        scope.sessionStates.senderIn(route.group),
                        TransactionParts.Pushed.MARK,
                        new Settlement(Outcome.ACK, 0, each.firstTag(), each.firstTag())));
                continue;
            }
            ClientConsumer consumer = Objects.requireNonNull(consumers.get(each.handle()));
            if (each.outcome() == Nack.Outcome.REQUEUE && IgnoredOptions.skipsBackoff(scope, each.delayMs())) {
                IgnoredOptions.skippedBackoff(scope, consumer.view().queue());
            }
            for (ClientConsumer.Span span : consumer.locate(each.firstTag(), each.lastTag())) {
                pushed.add(span.session()
                        .inTransaction(new Settlement(
                                outcome(each.outcome()), each.delayMs(), span.firstTag(), span.lastTag())));
            }
        }
        return new TransactionParts(groupIds, pushed);
    }

    /**
     * Stores the settlements of a publish that is about to be logged, until {@link #onConfirmed} applies them. It is
     * called for every publish, since an ordinary one can ack pulled messages too.
     */
    void onSent(Batch publish) {
        List<byte[]> receipts = scope.workerLeases == null ? List.of() : publish.receipts();
        if (!publish.settlements().isEmpty() || !receipts.isEmpty()) {
            pending.put(publish.firstSequence(), new Settled(publish.settlements(), receipts));
        }
    }

    /** Translates a client's outcome for the log. Null stands for an ack. */
    public static Outcome outcome(Nack.@Nullable Outcome outcome) {
        return outcome == null
                ? Outcome.ACK
                : switch (outcome) {
                    case REQUEUE -> Outcome.REQUEUE;
                    case DISCARD -> Outcome.DISCARD;
                    case RELEASE -> Outcome.RELEASE;
                };
    }

    /**
     * Applies the settlements of confirmed publishes to the consumers' unacked messages, and stops extending the acked
     * leases.
     */
    void onConfirmed(long firstSequence, long lastSequence) {
        if (pending.isEmpty()) {
            return;
        }
        Map<Long, Settled> done = pending.subMap(firstSequence, true, lastSequence, true);
        for (Settled each : done.values()) {
            each.byTag().forEach(this::applyToConsumer);
            if (scope.workerLeases != null) {
                each.receipts().forEach(scope.workerLeases::remove);
            }
        }
        done.clear();
    }

    private void applyToConsumer(TagSettlement settled) {
        ClientConsumer consumer = consumers.get(settled.handle());
        if (consumer != null) {
            consumer.onCommitted(outcome(settled.outcome()), settled.firstTag(), settled.lastTag());
        }
    }

    /**
     * Forgets the settlements of rejected publishes, whose messages thus stay unacked. Keeps them if the rejection
     * leaves the sequence numbers unused, since those publishes are sent again.
     */
    void onRejected(ShardEvent.Rejected rejected) {
        if (rejected.code().usesSequence()) {
            pending.subMap(rejected.firstSequence(), true, rejected.lastSequence(), true)
                    .clear();
        }
    }
}
