package io.sluice.gateway.session;

import io.sluice.gateway.flow.BatchCredit;
import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.read.ReadSession;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.consumer.ConsumerSession;
import io.sluice.gateway.session.consumer.OffsetAckSession;
import io.sluice.gateway.session.declare.DeclareSession;
import io.sluice.gateway.session.declare.RoutingSession;
import io.sluice.gateway.session.lookup.DurabilityNotices;
import io.sluice.gateway.session.lookup.QueueLookup;
import io.sluice.gateway.session.lookup.SubscriptionSearch;
import io.sluice.gateway.session.producer.PartitionNotices;
import io.sluice.gateway.session.producer.ProducerSession;
import io.sluice.gateway.session.producer.SessionProducers;
import io.sluice.gateway.session.producer.TransactSession;
import io.sluice.gateway.session.producer.TransactionTarget;
import io.sluice.gateway.session.pull.BrowseSession;
import io.sluice.gateway.session.pull.DeferredSession;
import io.sluice.gateway.session.pull.PullSession;
import io.sluice.gateway.session.pull.PulledSubscriptions;
import io.sluice.gateway.session.reply.ReplySession;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.IgnoredOptions;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.session.scope.SessionStateClaims;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.AckedOffsets;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.FoundSubscription;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.Operations.DeclareResult;
import io.sluice.gateway.spi.Operations.Page;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.gateway.spi.Operations.Pull;
import io.sluice.gateway.spi.Operations.Pulled;
import io.sluice.gateway.spi.Operations.Resumption;
import io.sluice.gateway.spi.Operations.SessionState;
import io.sluice.gateway.spi.Operations.SessionStateChange;
import io.sluice.gateway.spi.Operations.SubscribeResult;
import io.sluice.gateway.spi.RequeueReason;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.Decision;
import io.sluice.protocol.DeclareAction;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.LocalQueueSpec;
import io.sluice.protocol.RoutingChange;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.Claim;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One authenticated client, whatever its protocol, from the login of its {@link Connection} to the end. The code of the
 * protocol calls it as {@link Operations}. It finds the client's producers and consumers by handle, and passes each
 * request to the class that serves it.
 *
 * <p>A request for a handle that the gateway has closed is ignored, since the client may not have learned of the close
 * yet. A request for a handle that never existed is a protocol violation, which usually ends the connection.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class Session implements Operations {
    /** The most consumers of one connection that are shown to operators. */
    private static final int MAX_SHOWN = 20;

    final ClientDelayTracker delayTracker;

    private final SessionScope scope;
    private final Handles<ProducerSession> producers = new Handles<>(this::nextHandle);
    private final Handles<ClientConsumer> consumers = new Handles<>(this::nextHandle);
    final SessionHolds holds;
    private final QueueLookup lookup;
    private final SessionProducers producing;
    private final SessionConsumers consuming;
    private final PullSession pulls;
    private final DeclareSession declarations;
    private final BrowseSession browsing;
    private final ReplySession replies;
    private final RoutingSession routing;

    /** Created at its first use. */
    private @Nullable TransactSession transactions;
    /** Created at its first use. */
    private @Nullable DeferredSession deferred;
    /** Null until the first call of {@link #ackOffsets}. */
    private @Nullable OffsetAckSession offsetAcks;

    private final DurabilityNotices durabilities;
    private final PartitionNotices partitions;
    /** Null unless the client has {@link Features#LEADER_HINTS}. */
    private final @Nullable LeaderHints hints;
    /** Null until the first call of {@link #streams}. */
    private @Nullable ReadSession reads;

    private int lastHandle;

    /**
     * @param earlierOrigins the packed origins of the connections that this one continues, the latest first
     */
    Session(SessionScope scope, List<Long> earlierOrigins, PulledSubscriptions pulledSubscriptions) {
        this.scope = scope;
        this.delayTracker = new ClientDelayTracker(scope, producers);
        this.holds = new SessionHolds(scope, producers, consumers);
        this.pulls = new PullSession(scope, pulledSubscriptions);
        this.declarations = new DeclareSession(scope);
        this.browsing = new BrowseSession(scope);
        this.replies = new ReplySession(scope);
        this.routing = new RoutingSession(scope);
        this.durabilities = new DurabilityNotices(scope);
        this.partitions = new PartitionNotices(scope);
        this.lookup = new QueueLookup(scope, durabilities);
        this.producing = new SessionProducers(scope, lookup, durabilities, partitions, producers, consumers);
        this.consuming = new SessionConsumers(scope, lookup, consumers, earlierOrigins);
        this.hints = scope.clientHas(Features.LEADER_HINTS) ? new LeaderHints(scope, producers, consumers) : null;
    }

    BatchCredit batches() {
        return scope.batches();
    }

    SessionRules rules() {
        return scope.rules;
    }

    ReadSession streams() {
        if (reads == null) {
            reads = new ReadSession(scope.forReads());
        }
        return reads;
    }

    /**
     * Returns a new handle for a producer or consumer that has just opened. Also informs {@link #holds} of the opening.
     */
    private int nextHandle() {
        holds.onOpened();
        return ++lastHandle;
    }

    @Override
    public Future<ClientProducer> openProducer(ClientProducer.OpenRequest request, ClientProducer.Listener listener) {
        return producing.openProducer(request, listener);
    }

    @Override
    public @Nullable ClientProducer producer(int handle, String use) {
        return findOrReportViolation(producers::get, handle, use);
    }

    @Override
    public Future<SubscribeResult> subscribe(
            String address, SubscriptionSpec spec, int prefetchCount, int prefetchBytes) {
        return consuming
                .subscribe(address, spec, prefetchCount, prefetchBytes)
                .onSuccess(subscribed -> IgnoredOptions.filtered(scope, address, spec.filter()));
    }

    @Override
    public Future<SubscribeResult> resume(String address, int prefetchCount, int prefetchBytes, Resumption from) {
        return consuming.resume(address, prefetchCount, prefetchBytes, from);
    }

    @Override
    public void setPrefetch(int handle, PrefetchRequest request, @Nullable Promise<Long> response) {
        ClientConsumer consumer = findOrReportViolation(consumers::get, handle, "SET_PREFETCH");
        if (consumer != null) {
            consuming.setPrefetch(consumer, request, response);
        }
    }

    /** Returns the open consumer with this handle, or null. An unknown handle is no violation here. */
    @Nullable
    ClientConsumer consumer(int handle) {
        return consumers.get(handle);
    }

    @Override
    public Future<Void> ackOffsets(int handle, AckedOffsets acked) {
        offsetAcks = offsetAcks == null ? new OffsetAckSession(scope) : offsetAcks;
        return offsetAcks.ack(consumers.get(handle), acked);
    }

    @Override
    public void flushAcks(int handle) {
        if (findOrReportViolation(consumers::get, handle, "FLUSH_ACKS") instanceof ConsumerSession consumer) {
            consumer.settlements().endDelay();
        }
    }

    @Override
    public void settle(
            int handle, Nack.@Nullable Outcome outcome, RequeueReason reason, long delayMs, Ranges tags, String why) {
        ClientConsumer consumer = findOrReportViolation(consumers::get, handle, outcome == null ? "ACK" : "NACK");
        if (consumer != null) {
            boolean fails = outcome != null && outcome != Nack.Outcome.RELEASE;
            FailureReason failure = fails ? scope.failureReason(why) : null;
            if (outcome == Nack.Outcome.REQUEUE) {
                if (reason == RequeueReason.NONE && IgnoredOptions.skipsBackoff(scope, delayMs)) {
                    IgnoredOptions.skippedBackoff(scope, consumer.view().queue());
                }
                consumer.settle(TransactionTarget.outcome(outcome), reason.logged(), delayMs, tags, failure);
            } else {
                // The protocol's reason and delay apply only to a requeue.
                ReturnReason logged = postpones(outcome, delayMs) ? ReturnReason.POSTPONED : ReturnReason.NONE;
                consumer.settle(TransactionTarget.outcome(outcome), logged, 0, tags, failure);
            }
        }
    }

    /** Returns whether a NACK asks the shard to postpone the messages by the queue's ack timeout. */
    private boolean postpones(Nack.@Nullable Outcome outcome, long delayMs) {
        return outcome == Nack.Outcome.RELEASE
                && delayMs == Nack.QUEUE_BACKOFF
                && scope.clientHas(Features.OVERDUE_ACKS);
    }

    @Override
    public void unsubscribe(int handle, boolean delete) {
        scope.awaitingTokens.runAllNow();
        ClientConsumer consumer = findOrReportViolation(consumers::get, handle, "UNSUBSCRIBE");
        if (consumer != null) {
            if (delete) {
                scope.require(Features.SUBSCRIPTION_OPTIONS, "UNSUBSCRIBE");
            }
            consumer.unsubscribe(delete);
        }
    }

    @Override
    public Future<Optional<FoundSubscription>> findSubscription(String name, String likelyQueue) {
        scope.awaitingTokens.runAllNow();
        return new SubscriptionSearch(scope, name).start(likelyQueue);
    }

    @Override
    public Future<Long> subscriptionOffset(String stream, String name) {
        return scope.awaitingTokens.operation(
                TextHeap.bytes(stream) + TextHeap.bytes(name),
                () -> SubscriptionSearch.offsetIn(scope, lookup.resolveAndNotify(stream), name));
    }

    @Override
    public Future<Page> browse(String address, long after, int maxMessages, String where) {
        return scope.awaitingTokens.operation(
                TextHeap.bytes(address) + TextHeap.bytes(where),
                () -> browsing.browse(lookup.resolveAndNotify(address), after, maxMessages, where));
    }

    @Override
    public Future<Pulled> receive(Object name, Pull pull) {
        scope.awaitingTokens.runAllNow();
        QueueRef queue = lookup.resolveAndNotify(pull.queue());
        long sessionState = LocalQueueIds.isLocal(queue.queueId()) ? scope.sessionStates.senderIn(queue.group()) : 0;
        return pulls.receive(name, pull, queue, sessionState);
    }

    @Override
    public void cancelReceive(Object name) {
        pulls.cancel(name);
    }

    @Override
    public Future<List<ReceiptsSettled.State>> settleReceipts(
            SettleReceipts.Action action, RequeueReason reason, long delayMs, List<byte[]> receipts, String why) {
        boolean fails = action == SettleReceipts.Action.REQUEUE || action == SettleReceipts.Action.DISCARD;
        return pulls.settle(action, reason.logged(), delayMs, receipts, fails ? scope.failureReason(why) : null);
    }

    @Override
    public Future<DeclareResult> declare(DeclareAction action, String queue, int conditions, LocalQueueSpec spec) {
        scope.awaitingTokens.runAllNow();
        return declarations.declare(new DeclareSession.Declare(action, queue, conditions, spec));
    }

    @Override
    public Future<Void> changeRouting(String group, RoutingChange change) {
        scope.awaitingTokens.runAllNow();
        return routing.change(group, change, lookup.homeGroup(group));
    }

    @Override
    public Future<SessionState> claim(
            String group, String clientId, ClaimMode mode, long expiryMs, Claim.@Nullable Will will) {
        scope.awaitingTokens.runAllNow();
        return scope.sessionStates.claim(
                new SessionStateClaims.OpenRequest(group, clientId, mode, expiryMs, will), lookup.homeGroup(group));
    }

    @Override
    public Future<Void> changeSessionState(String group, SessionStateChange change) {
        scope.awaitingTokens.runAllNow();
        return scope.sessionStates.change(group, change);
    }

    @Override
    public Future<StepOutcome> transact(String group, TransactionStep step) {
        transactions = transactions == null ? new TransactSession(scope) : transactions;
        return transactions.send(lookup.homeGroup(group), step);
    }

    @Override
    public Future<DeferralOutcome> decide(String queue, String id, Decision decision, long token) {
        return deferred().decide(queue, id, decision, token);
    }

    @Override
    public Future<DeferredPage> listDeferred(String queue, boolean prepared, String after, int maxMessages) {
        return scope.awaitingTokens.operation(
                TextHeap.bytes(queue) + TextHeap.bytes(after),
                () -> deferred().list(queue, prepared, after, maxMessages));
    }

    @Override
    public Future<SchedulePage> listSchedules(String queue, String after, int maxMessages) {
        return scope.awaitingTokens.operation(
                TextHeap.bytes(queue) + TextHeap.bytes(after),
                () -> deferred().listSchedules(queue, after, maxMessages));
    }

    @Override
    public Future<List<DeferredPage.Item>> checkPrepared(String group, String owner, int maxMessages) {
        return scope.awaitingTokens.operation(
                TextHeap.bytes(group) + TextHeap.bytes(owner), () -> deferred().check(group, owner, maxMessages));
    }

    private DeferredSession deferred() {
        deferred = deferred == null ? new DeferredSession(scope, lookup) : deferred;
        return deferred;
    }

    @Override
    public Future<String> openReplies() {
        return Future.succeededFuture(replies.open());
    }

    @Override
    public Future<Void> reply(String address, ByteBuffer message, boolean confirmed) {
        return scope.awaitingTokens.reply(message, TextHeap.bytes(address), copy -> {
            Future<Void> outcome = replies.send(address, copy);
            return confirmed ? outcome : Future.succeededFuture();
        });
    }

    /**
     * Returns the producer or consumer with this handle, or null if it is closed or never existed. A handle that never
     * existed is also reported as a protocol violation, which may end the connection.
     *
     * @param use the name of the request, for the text of the violation
     */
    private <T> @Nullable T findOrReportViolation(IntFunction<@Nullable T> byHandle, int handle, String use) {
        T found = byHandle.apply(handle);
        if (found == null && (handle < 1 || handle > lastHandle)) {
            scope.onViolation(use + ": handle " + handle + " was never opened");
        }
        return found;
    }

    /**
     * Closes the session states, producers and consumers that a memory shard has lost with its leader. An idle client
     * would otherwise learn of the loss only when a request fails. Merged consumers are not closed here.
     */
    void onMemoryShardLost(int memoryShard) {
        String reason = "the queue group is in memory, and lost its messages with its leader";
        scope.sessionStates.onMemoryShardLost(memoryShard, reason);
        producing.onMemoryShardLost(memoryShard, reason);
        consuming.onMemoryShardLost(memoryShard, reason + "; subscribe again");
    }

    /**
     * Sends the client the changed durabilities and partition counts, lets its consumers and pull receives read added
     * partitions, and closes the producers whose group was deleted and created again.
     */
    void onTenantChanged() {
        durabilities.onTenantChanged();
        partitions.onTenantChanged();
        consumers.open().forEach(ClientConsumer::followNewPartitions);
        pulls.followNewPartitions();
        producing.closeReplaced();
    }

    /**
     * Samples the client's rates and delays, extends leases, and sends notices of holds and leaders. Called at least
     * once a second.
     */
    void check(long nowNs) {
        scope.published.sample(nowNs);
        scope.delivered.sample(nowNs);
        if (consumers.size() > 0 || pulls.hasLeases()) {
            delayTracker.sample(nowNs);
        }
        if (pulls.hasLeases()) {
            pulls.extendLeases(delayTracker.sampleMsSinceDelayed());
        }
        holds.notifyClient(nowNs);
        if (hints != null) {
            hints.check(nowNs);
        }
    }

    /** Returns what operators see of the session. */
    NodeClients.Activity activity() {
        return new NodeClients.Activity(
                scope.published.perSecond(),
                scope.delivered.perSecond(),
                producers.size(),
                consumers.size(),
                consumers.open().stream()
                        .limit(MAX_SHOWN)
                        .map(ClientConsumer::view)
                        .toList(),
                holds.heldBy());
    }

    /** Sends the waiting deliveries, and then the waiting credit, since the link accepts data again. */
    void onWritable() {
        consuming.onWritable();
        producing.onWritable();
    }

    /**
     * Ends the session with its producers and consumers, and detaches it from its session states. Requests that wait
     * for the token buckets run first. Commands that were sent already may still be applied, and the leases of pulled
     * messages continue.
     *
     * @param graceMs how long the consumers may be resumed; see {@link ClientConsumer#end}
     * @param crashed whether a message that the client was sent may have crashed it
     */
    void end(long graceMs, boolean crashed) {
        scope.awaitingTokens.end();
        producing.end();
        consuming.end(graceMs, crashed);
        pulls.end();
        if (reads != null) {
            reads.end();
        }
        declarations.end();
        scope.sessionStates.end();
        replies.end();
        routing.end();
        if (transactions != null) {
            transactions.end();
        }
        if (deferred != null) {
            deferred.end();
        }
        if (offsetAcks != null) {
            offsetAcks.end();
        }
        scope.rules.end();
    }

    /** Sets {@link SessionScope#dismissed}. */
    void setDismissed(boolean dismissed) {
        scope.dismissed = dismissed;
    }

    long sessionStateIn(String group) {
        return scope.sessionStates.senderIn(group);
    }
}
