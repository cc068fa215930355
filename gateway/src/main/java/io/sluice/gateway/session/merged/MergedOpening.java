package io.sluice.gateway.session.merged;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.session.consumer.ClientConsumer.State;
import io.sluice.gateway.session.lookup.PartitionStarts;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.CancellableTimers;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.ShardSilence;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.SubscribeResult;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens the parts of one {@link MergedConsumer}: at a subscribe, at a resume, and later for each partition that is
 * added to the queue.
 *
 * <p>The client gets its response when all partitions have responded. After {@link ShardSilence#PATIENCE_MS}, one
 * partition is enough for a resume, and for a subscription that cannot miss messages of the others. The request fails
 * after {@link #OPEN_TIMEOUT_MS}. As a rule, one partition's refusal ends the whole consumer, even after the response.
 * <em>Confined to:</em> one event loop.
 */
final class MergedOpening {
    static final int OPEN_TIMEOUT_MS = 10_000;

    private final SessionScope scope;
    private final MergedConsumer consumer;
    private final MergedParts parts;
    private final MergedPrefetch prefetch;
    private final MergedSettlements settlements;
    private final CancellableTimers timers;
    /** One for the first partitions, and one for each growth of the queue. */
    private final List<PartitionStarts> starts = new ArrayList<>(1);

    private final Promise<SubscribeResult> result = Promise.promise();
    private QueueBounds bounds = QueueBounds.NONE;
    private int openCount;
    /** The id of a consumer that cannot be resumed, or 0; see {@link ReturningConsumers}. */
    private long returningId;

    private boolean outlastsConnection;
    /** Whether {@link ShardSilence#PATIENCE_MS} have passed since the request. */
    private boolean overdue;

    private boolean resumed;
    /** The takeover in progress; null if the consumer was not resumed, and once every partition has responded. */
    private @Nullable PartitionResume resume;

    MergedOpening(
            SessionScope scope,
            MergedConsumer consumer,
            MergedParts parts,
            MergedPrefetch prefetch,
            MergedSettlements settlements,
            CancellableTimers timers) {
        this.scope = scope;
        this.consumer = consumer;
        this.parts = parts;
        this.prefetch = prefetch;
        this.settlements = settlements;
        this.timers = timers;
    }

    /**
     * Returns whether the parts stay in their shards for the grace period although the consumer may not be resumable.
     * They do so for a client that will subscribe again (see {@link ReturningConsumers}), if the subscription is not
     * exclusive and would end with them.
     */
    boolean outlastsConnection() {
        return outlastsConnection;
    }

    boolean allPartsOpen() {
        return openCount == parts.queue().size();
    }

    /** @param id the result of {@link ReturningConsumers#admit} */
    Future<SubscribeResult> subscribe(long id) {
        returningId = id;
        outlastsConnection = id != 0 && mayOutlastConnection();
        startTimers();
        subscribeFrom(0);
        return result.future();
    }

    private boolean mayOutlastConnection() {
        SubscriptionSpec spec = parts.spec();
        return scope.protocolHas(Trait.RESUMABLE)
                && !spec.durable()
                && !spec.exclusive()
                && !parts.queue().declares(spec);
    }

    /** Counts an adopted consumer as the open part in partition 0. */
    void onAdopted() {
        outlastsConnection = mayOutlastConnection() && !parts.spec().name().isEmpty();
        openCount = 1;
    }

    /** Takes over the part that the earlier connection had in each partition. */
    Future<SubscribeResult> resume(PartitionResume takeover) {
        resume = takeover;
        resumed = true;
        startTimers();
        for (int i = 0; i < parts.queue().size(); i++) {
            int partition = i;
            ConsumerPart part = parts.create(partition);
            part.doubtfulTag = Long.MAX_VALUE;
            part.resuming = true;
            part.session
                    .takeOver(takeover.attachCommand(partition), 0)
                    .onComplete(
                            granted -> onPartResumed(takeover, part, granted),
                            cause -> onResumeRefused(takeover, part, partition, (Refusal) cause));
        }
        return result.future();
    }

    private void onPartResumed(PartitionResume takeover, ConsumerPart part, SubscribeResult granted) {
        if (openCount == 0) {
            parts.setSpec(part.session.spec());
        }
        part.resuming = false;
        consumer.restoreUnacked(part, granted.ordersByKey());
        if (consumer.state() == State.LEAVING) {
            part.session.unsubscribe(false);
        } else {
            timers.after(ShardSilence.PATIENCE_MS, part::limitDoubtfulTags);
            onPartOpened(part, granted);
        }
        countResumeResponse(takeover);
    }

    /**
     * Handles a partition's refusal of the takeover. If the partition was added later and has no part, it is subscribed
     * instead. Any other refusal fails the consumer, unless that is leaving already.
     */
    private void onResumeRefused(PartitionResume takeover, ConsumerPart part, int partition, Refusal refusal) {
        if (consumer.state() == State.LEAVING) {
            consumer.onPartClosed(part, refusal);
        } else if (refusal.code == ErrorCode.NOT_FOUND && !takeover.existedAtStart(partition)) {
            parts.all().remove(part);
            takeover.partitionsToSubscribe.set(partition);
            // A new part needs the same sender number, which is free only when this part's session has finished.
            scope.loop.turn().atEnd(() -> countResumeResponse(takeover));
        } else {
            if (consumer.state() == State.OPENING) {
                takeover.recordFailure();
            }
            onPartRefused(part, refusal);
        }
    }

    private void countResumeResponse(PartitionResume takeover) {
        if (takeover.countResponse()) {
            resume = null;
            consumer.onAllPartsResumed();
        }
        respondIfReady();
        subscribeToAdded(takeover);
        consumer.tagsChanged();
    }

    /** Subscribes to the added partitions in which the earlier connection had no part to take over. */
    private void subscribeToAdded(@Nullable PartitionResume takeover) {
        if (takeover != null && consumer.state() == State.ACTIVE && !takeover.partitionsToSubscribe.isEmpty()) {
            subscribeTo(takeover.partitionsToSubscribe);
            takeover.partitionsToSubscribe.clear();
        }
    }

    private void startTimers() {
        timers.after(ShardSilence.PATIENCE_MS, () -> {
            overdue = true;
            respondIfReady();
            subscribeToAdded(resume);
        });
        timers.after(OPEN_TIMEOUT_MS, () -> {
            if (consumer.state() == State.OPENING) {
                PartitionedQueue queue = parts.queue();
                consumer.endAndNotify(
                        ErrorCode.UNAVAILABLE,
                        "only " + openCount + " of the " + queue.size() + " partitions of "
                                + queue.home().address()
                                + " are ready, so this subscription could miss messages; try again");
            }
        });
    }

    /**
     * Subscribes to the partitions that were added to the queue, if any and if the consumer is active. Also calls
     * {@link MergedParts#markAsPart} for each part, since the format version may allow that by now.
     */
    void followGrowth() {
        parts.all().forEach(parts::markAsPart);
        PartitionedQueue queue = parts.queue();
        boolean added = consumer.state() == State.ACTIVE && PartitionedQueue.count(scope, queue.home()) > queue.size();
        PartitionedQueue grown = added ? PartitionedQueue.of(scope, queue.home()) : null;
        if (grown != null) {
            parts.grow(grown);
            subscribeFrom(queue.size());
        }
    }

    void subscribeFrom(int firstPartition) {
        subscribeTo(PartitionStarts.from(firstPartition, parts.queue()));
    }

    /**
     * Starts subscribing to these partitions. For added partitions, fails the consumer instead if its subscription
     * belongs to a session state, or if the tenant has no heap for the new parts.
     */
    private void subscribeTo(BitSet partitions) {
        PartitionedQueue queue = parts.queue();
        if (!partitions.get(0) && (parts.spec().presence() != 0 || !parts.fitsHeap())) {
            // The client's next SUBSCRIBE is refused with the exact reason.
            consumer.endAndNotify(
                    ErrorCode.UNAVAILABLE, queue.home().address() + " has more partitions now; subscribe again");
            return;
        }
        parts.chargeHeap();
        PartitionStarts next = new PartitionStarts(scope.loop, scope.principal.tenantId(), queue, parts.spec());
        starts.add(next);
        next.start(partitions, this::subscribePart);
    }

    private void subscribePart(SubscriptionSpec spec, int partition) {
        ConsumerPart part = parts.create(partition);
        outlastsConnection &= !spec.durable();
        part.session
                .subscribe(
                        outlastsConnection ? ReturningConsumers.named(spec, returningId) : spec,
                        consumer.isResumable() || outlastsConnection)
                .onComplete(granted -> onPartOpened(part, granted), cause -> onPartRefused(part, (Refusal) cause));
    }

    private void onPartRefused(ConsumerPart part, Refusal refusal) {
        ErrorCode code = consumer.state() == State.OPENING ? refusal.code : ErrorCode.UNAVAILABLE;
        consumer.failBecauseOf(part, code, refusal.reason);
    }

    private void onPartOpened(ConsumerPart part, SubscribeResult granted) {
        openCount++;
        prefetch.add(part);
        if (consumer.state() == State.OPENING) {
            starts.forEach(PartitionStarts::onOpened);
            // Partitions can have different modes. The gateway releases the followers itself, in all of them.
            settlements.ordersByKey |= granted.ordersByKey();
            bounds = granted.bounds();
            respondIfReady();
        }
    }

    private void respondIfReady() {
        boolean complete = resumed ? resume == null : allPartsOpen();
        if (consumer.state() == State.OPENING
                && (complete
                        || overdue && openCount > 0 && (resumed || starts.get(0).toleratesDelay()))) {
            int handle = consumer.activate();
            QueueRef home = parts.queue().home();
            Prefetch granted = prefetch.granted();
            long consumerId = consumer.isResumable()
                    ? scope.consumerIds.toId(scope.shards.origin().pack(), home, parts.firstNumber())
                    : returningId;
            boolean lasting = !resumed && PartitionedQueue.outlastsConsumers(scope, home, parts.spec());
            result.complete(new SubscribeResult(
                    handle,
                    consumerId,
                    granted.count(),
                    granted.bytes(),
                    settlements.ordersByKey,
                    bounds,
                    lasting,
                    /* offset= */ 0));
            consumer.reportRole();
            followGrowth();
        }
    }

    /** Fails the client's request. */
    void refuse(Refusal refusal) {
        result.fail(refusal);
    }

    /** Subscribes to no further partitions. */
    void stop() {
        starts.forEach(PartitionStarts::stop);
    }
}
