package io.sluice.gateway.session;

import io.sluice.config.OverdraftPurpose;
import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.consumer.ConsumerOwner;
import io.sluice.gateway.session.consumer.ConsumerSession;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.lookup.QueueLookup;
import io.sluice.gateway.session.merged.MergedConsumer;
import io.sluice.gateway.session.merged.PartitionResume;
import io.sluice.gateway.session.merged.ReturningConsumers;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.gateway.spi.Operations.Resumption;
import io.sluice.gateway.spi.Operations.SubscribeResult;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.AttachConsumerCommand.Kind;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes and resumes the consumers of one session, within its permissions and limits. A client that reads all
 * partitions of a partitioned queue gets a {@link MergedConsumer}. For one partition, or for any other queue, it gets a
 * {@link ConsumerSession}.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class SessionConsumers implements ConsumerOwner {
    private final SessionScope scope;
    private final QueueLookup lookup;
    private final Handles<ClientConsumer> consumers;
    private final ReturningConsumers returning;
    private final ResumeTrail trail;
    /**
     * Whether a resume has found no consumer in its shard. The grace period is then probably over, so further resumes
     * may no longer exceed the tenant's rate of operations.
     */
    private boolean resumeMissed;

    SessionConsumers(
            SessionScope scope, QueueLookup lookup, Handles<ClientConsumer> consumers, List<Long> earlierOrigins) {
        this.scope = scope;
        this.lookup = lookup;
        this.consumers = consumers;
        this.returning = new ReturningConsumers(scope);
        this.trail = new ResumeTrail(scope, earlierOrigins);
    }

    Future<SubscribeResult> subscribe(
            String address, SubscriptionSpec requested, int prefetchCount, int prefetchBytes) {
        return scope.awaitingTokens.operation(
                scope.heap.consumerBytes(address, requested, 1),
                () -> subscribeNow(address, withUsableRank(requested), prefetchCount, prefetchBytes));
    }

    /**
     * Drops the rank of another broker's client while the cluster's format version lacks priorities, since that version
     * accepts such a client. Our own protocols, which are the resumable ones, get a refusal instead.
     */
    private SubscriptionSpec withUsableRank(SubscriptionSpec spec) {
        return scope.clusterAllows(FormatFeature.CONSUMER_PRIORITIES) || scope.protocolHas(Trait.RESUMABLE)
                ? spec
                : spec.withoutRank();
    }

    private Future<SubscribeResult> subscribeNow(
            String address, SubscriptionSpec requested, int prefetchCount, int prefetchBytes) {
        scope.takeOperations(SessionScope.OPERATIONS_EACH);
        QueueRef queue = lookup.resolveAndNotify(address);
        if (requested.hasOptions()) {
            scope.require(Features.SUBSCRIPTION_OPTIONS, "SUBSCRIBE");
        }
        String problem = scope.protocolHas(Trait.CHECKS_TOPICS) ? requested.sessionProblem() : requested.problem();
        problem = problem == null
                ? requested.problemInVersion(scope.loop.directory().version())
                : problem;
        PartitionedQueue partitioned = PartitionedQueue.of(scope, queue);
        problem = problem == null && partitioned != null ? partitioned.problem(requested) : problem;
        if (problem != null) {
            throw Refusal.of(ErrorCode.FORBIDDEN, problem);
        }
        Prefetch prefetch = limitedPrefetch(prefetchCount, prefetchBytes);
        SubscriptionSpec spec = scope.sessionStates.resolve(queue, requested);
        long bytes = scope.heap.consumerBytes(address, requested, partitioned == null ? 1 : partitioned.size());
        SessionScope.requireHeap(scope.heap.clients, bytes);
        admitConsumer(prefetch);
        if (partitioned != null) {
            long id = returning.admit(partitioned, spec);
            return new MergedConsumer(scope, consumers, partitioned, spec, prefetch).subscribe(id);
        }
        ConsumerSession consumer = new ConsumerSession(scope, this, queue, prefetch, bytes, 0);
        consumers.addOpening(consumer);
        return consumer.subscribe(spec, scope.protocolHas(Trait.RESUMABLE));
    }

    private Prefetch limitedPrefetch(int count, int bytes) {
        return Prefetch.bounded(count, bytes, totalPrefetchBytes(), scope.loop.settings())
                .within(scope.flow.gate.maxUnacked());
    }

    /**
     * Takes over a consumer of an earlier connection. Up to a limit per second, a resume may exceed the tenant's rate
     * of operations, since a refusal could outlast the grace period. Only a merged consumer can be refused for lack of
     * heap, since the client needs its consumers to ack.
     */
    Future<SubscribeResult> resume(String address, int prefetchCount, int prefetchBytes, Resumption from) {
        scope.awaitingTokens.runAllNow();
        if (trail.isEmpty() || resumeMissed || !scope.flow.operations.chargeResume(SessionScope.OPERATIONS_EACH)) {
            scope.takeOperations(SessionScope.OPERATIONS_EACH);
        }
        Future<SubscribeResult> taken = takeOver(address, prefetchCount, prefetchBytes, from);
        return taken.onFailure(cause -> resumeMissed |= cause instanceof Refusal it && it.code == ErrorCode.NOT_FOUND);
    }

    private Future<SubscribeResult> takeOver(String address, int prefetchCount, int prefetchBytes, Resumption from) {
        if (trail.isEmpty() || prefetchCount < 1) {
            String message = "nothing to resume: CONNECT had no resume token, or RESUME_CONSUMER names no queue;"
                    + " subscribe again";
            throw Refusal.of(ErrorCode.NOT_FOUND, message);
        }
        QueueRef queue = lookup.resolveAndNotify(address);
        Prefetch prefetch = limitedPrefetch(prefetchCount, prefetchBytes);
        PartitionedQueue partitioned = PartitionedQueue.of(scope, queue);
        boolean merges = scope.clusterAllows(FormatFeature.MERGED_CONSUMERS);
        if (partitioned != null && !merges) {
            throw returning.refuse(from.consumerId(), queue);
        }
        admitConsumer(prefetch);
        // A consumer of one partition is not refused for lack of heap, since the client needs it to ack.
        long bytes = scope.heap.consumerBytes(address, SubscriptionSpec.NONE, 1);
        if (partitioned != null) {
            admitResumed(from, scope.heap.consumerBytes(address, SubscriptionSpec.NONE, partitioned.size()), bytes);
            scope.flow.operations.countResumedPartitions(partitioned.size() - 1);
            return trail.search(queue, from.consumerId(), place -> {
                var resume = new PartitionResume(place.origin(), place.sender(), from, partitioned.size(), returning);
                return new MergedConsumer(scope, consumers, partitioned, SubscriptionSpec.NONE, prefetch)
                        .resume(resume);
            });
        }
        Kind kind = merges ? Kind.WHOLE : Kind.UNDESCRIBED;
        return trail.search(queue, from.consumerId(), place -> {
            ConsumerSession consumer = new ConsumerSession(scope, this, queue, prefetch, bytes, place.nextSender());
            consumers.addOpening(consumer);
            return consumer.takeOver(
                    new AttachConsumerCommand(place.origin(), place.sender(), from.lastTag(), kind, List.of()),
                    from.repeatedCount());
        });
    }

    /**
     * Refuses the resume of a merged consumer if its last tag is impossibly high, or if the tenant lacks the heap. The
     * consumer may use the tenant's overdraft only while the connection's heap stays within that of its maximum number
     * of consumers without partitions.
     *
     * @param bytes the heap of the merged consumer
     * @param plainBytes the heap of one consumer without partitions
     */
    private void admitResumed(Resumption from, long bytes, long plainBytes) {
        if (from.lastTag() > ClientTags.MAX_TAG / 2) {
            throw Refusal.of(
                    ErrorCode.NOT_FOUND, "no consumer was sent the tag " + from.lastTag() + "; subscribe again");
        }
        if (scope.heap.clients.bytes() + bytes
                > plainBytes * scope.loop.settings().maxConsumersPerConnection()) {
            SessionScope.requireHeap(scope.heap.clients, bytes);
        } else {
            SessionScope.requireOverdraft(scope.heap.clients, bytes, OverdraftPurpose.CONSUME);
        }
    }

    private void admitConsumer(Prefetch prefetch) {
        int max = scope.loop.settings().maxConsumersPerConnection();
        if (consumers.size() >= max) {
            String message = "this connection has reached its limit of " + max
                    + " consumers (gateway.maxConsumersPerConnection): close one, or open another connection";
            throw Refusal.of(ErrorCode.QUOTA_EXCEEDED, message);
        }
        if (scope.flow.gate.checkPrefetch(prefetch.count()) instanceof Verdict.Refused refused) {
            throw Refusal.of(refused.code(), refused.message());
        }
    }

    /**
     * Reduces the requested prefetch to the node's limits, and passes it to the consumer. For {@code response}, see
     * {@link ClientConsumer#setPrefetch}.
     */
    void setPrefetch(ClientConsumer consumer, PrefetchRequest request, @Nullable Promise<Long> response) {
        if (response != null || request.isCeiling() || request.stops()) {
            scope.require(Features.SUBSCRIPTION_OPTIONS, "SET_PREFETCH");
        }
        // Later consumers get a minimum beyond the connection's limit. That must not reduce what this one was granted.
        long total = Math.min(totalPrefetchBytes(), Prefetch.connectionBytes(scope.loop.settings()));
        long others = total - consumer.prefetchBytes();
        // A worker that has paused after a timeout would stay at prefetch 0 if the quota refused its former prefetch.
        boolean resumes =
                scope.clientHas(Features.OVERDUE_ACKS) && consumer.view().prefetch() == 0;
        int count = resumes ? (int) Math.min(request.count(), scope.flow.gate.maxUnacked()) : request.count();
        consumer.setPrefetch(
                request, Prefetch.bounded(count, request.bytes(), others, scope.loop.settings()), response);
    }

    /** Returns the sum of the prefetch bytes of all consumers. */
    private long totalPrefetchBytes() {
        long bytes = 0;
        for (ClientConsumer consumer : consumers.open()) {
            bytes += consumer.prefetchBytes();
        }
        for (ClientConsumer consumer : consumers.opening()) {
            bytes += consumer.prefetchBytes();
        }
        return bytes;
    }

    @Override
    public int opened(ConsumerSession consumer) {
        return consumers.assignHandle(consumer);
    }

    @Override
    public void closed(ConsumerSession consumer, int handle) {
        consumers.remove(consumer, handle);
    }

    @Override
    public void expectResubscribe(QueueRef queue) {
        returning.expectResubscribe(queue);
    }

    @Override
    public void merge(
            ConsumerSession consumer,
            PartitionedQueue grown,
            int handle,
            boolean ordersByKey,
            @Nullable LongSupplier lastFailingTag) {
        MergedConsumer merged = new MergedConsumer(
                scope, consumers, grown, consumer.spec(), consumer.prefetch().current());
        if (lastFailingTag != null) {
            merged.failUnsettledAtEnd(lastFailingTag);
        }
        merged.adopt(consumer, handle, ordersByKey, consumer.settlements().requeuedAny());
    }

    /** Closes the consumers whose memory shard has lost its state, except for merged consumers. */
    void onMemoryShardLost(int memoryShard, String reason) {
        for (ClientConsumer consumer : consumers.open()) {
            if (consumer instanceof ConsumerSession single && single.route().shard() == memoryShard) {
                single.closeForResubscribe(reason);
            }
        }
    }

    void onWritable() {
        // A different consumer goes first each time. Otherwise the first one would always fill the socket's buffer.
        consumers.rotate();
        consumers.open().forEach(ClientConsumer::onWritable);
    }

    /** Ends all consumers; see {@link ClientConsumer#end}. */
    void end(long graceMs, boolean crashed) {
        consumers.open().forEach(consumer -> consumer.end(graceMs, crashed));
        consumers.opening().forEach(consumer -> consumer.end(graceMs, false));
    }
}
