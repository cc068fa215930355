package io.sluice.gateway.session;

import io.sluice.gateway.flow.Pace;
import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.read.ReadSession;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.Names;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.Browse;
import io.sluice.protocol.frame.CancelReceive;
import io.sluice.protocol.frame.ChangePresence;
import io.sluice.protocol.frame.ChangeRouting;
import io.sluice.protocol.frame.Claim;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Declare;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.OpenReplies;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.ResumeConsumer;
import io.sluice.protocol.frame.SendReply;
import io.sluice.protocol.frame.SetPrefetch;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Unsubscribe;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.spi.NodeClients;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * One authenticated client, whatever its protocol: its producers and consumers by handle, its pull receives, and the
 * limits on them.
 *
 * <p>A frame for a handle that was closed from this side is dropped, since the client could not know; one for a handle
 * that never was ends the connection. <em>Confined to:</em> the connection's event loop.
 */
final class Session {
    /** Opening and closing: closing cannot be refused, so it is paid with opening. */
    static final int OPERATIONS_EACH = 2;

    /** Consumers that people are shown of one connection. */
    private static final int MOST_SHOWN = 20;

    private final SessionScope scope;
    private final @Nullable Long earlierOrigin;
    private final Handles<ProducerSession> producers = new Handles<>(this::nextHandle);
    private final Handles<ClientConsumer> consumers = new Handles<>(this::nextHandle);
    private final PullSession pulls;
    private final PresenceSession presences;
    private final DeclareSession declarations;
    private final BrowseSession browsing;
    private final ReplySession replies;
    private final RoutingSession routing;
    private final DurabilityNotices durabilities;
    private final PartitionNotices partitions;
    private final @Nullable LeaderHints hints;
    private @Nullable ReadSession reads;
    private int lastHandle;
    private boolean ended;

    /** @param earlierOrigin packed, of the loop that the connection was on which this one continues, or null */
    Session(SessionScope scope, @Nullable Long earlierOrigin) {
        this.scope = scope;
        this.earlierOrigin = earlierOrigin;
        this.pulls = new PullSession(scope);
        this.presences = scope.presences;
        this.declarations = new DeclareSession(scope, presences);
        this.browsing = new BrowseSession(scope);
        this.replies = new ReplySession(scope);
        this.routing = new RoutingSession(scope);
        this.durabilities = new DurabilityNotices(scope);
        this.partitions = new PartitionNotices(scope);
        this.hints = scope.wantsLeaderHints ? new LeaderHints(scope, producers, consumers) : null;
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

    private int nextHandle() {
        return ++lastHandle;
    }

    void accept(Frame frame) {
        switch (frame.type()) {
            case OPEN_PRODUCER -> openProducer((OpenProducer) frame);
            case PUBLISH -> publish((Publish) frame);
            case CLOSE_PRODUCER -> closeProducer((CloseProducer) frame);
            case SUBSCRIBE -> subscribe((Subscribe) frame);
            case RESUME_CONSUMER -> resume((ResumeConsumer) frame);
            case SET_PREFETCH -> setPrefetch((SetPrefetch) frame);
            case ACK -> settle(((Ack) frame).handle(), Outcome.ACK, (Ack) frame);
            case NACK -> nack((Nack) frame);
            case UNSUBSCRIBE -> unsubscribe((Unsubscribe) frame);
            case BROWSE -> browse((Browse) frame);
            case RECEIVE -> receive((Receive) frame);
            case SETTLE_RECEIPTS -> pulls.settle((SettleReceipts) frame);
            case CANCEL_RECEIVE -> pulls.cancel(((CancelReceive) frame).requestId());
            case CHANGE_ROUTING -> routing.change((ChangeRouting) frame, homeGroup(((ChangeRouting) frame).group()));
            case CLAIM -> presences.claim((Claim) frame, homeGroup(((Claim) frame).group()));
            case CHANGE_PRESENCE -> presences.change((ChangePresence) frame);
            case DECLARE -> declarations.declare((Declare) frame);
            case OPEN_REPLIES -> replies.open((OpenReplies) frame);
            case REPLY -> replies.send((SendReply) frame);
            default -> scope.violated(frame.type() + " is not for this side or not for this moment");
        }
    }

    private void openProducer(OpenProducer open) {
        if (scope.takeOperations(open.requestId(), OPERATIONS_EACH)) {
            openProducer(open, false);
        }
    }

    /** It waits while the tenant owes operations, as its credit would. */
    void openInternal(OpenProducer open) {
        if (!ended && !scope.flow.operations.holds(() -> openInternal(open))) {
            openProducer(open, true);
        }
    }

    private void openProducer(OpenProducer open, boolean internal) {
        // A client that was let in can publish, and can commit its acks.
        boolean assured = producers.size() == 0 || scope.link.isInternal();
        int most = scope.loop.settings().maxProducersPerConnection();
        String name = open.producerName();
        GroupView group = group(open.group());
        if (producers.size() >= most) {
            String message = "this connection has its " + most + " producers (gateway.maxProducersPerConnection)";
            scope.refuse(open.requestId(), ErrorCode.QUOTA_EXCEEDED, message);
        } else if (!name.isEmpty() && !Names.isValid(name)) {
            scope.refuse(open.requestId(), ErrorCode.FORBIDDEN, String.valueOf(Names.problem("producer name", name)));
        } else if (group == null) {
            scope.refuse(open.requestId(), ErrorCode.NOT_FOUND, "there is no queue group " + shortened(open.group()));
        } else if (!mayProduce(group.name(), name)) {
            String message = "key " + scope.principal.keyName() + " may not publish in queue group " + group.name();
            scope.refuse(open.requestId(), ErrorCode.FORBIDDEN, message);
        } else if (assured || scope.hasHeap(open.requestId(), SessionHeap.PRODUCER_BYTES)) {
            durabilities.tell(group);
            partitions.tell(open.group());
            producers.opening(new ProducerSession(scope, producers, consumers, open, group, internal));
        }
    }

    private boolean mayProduce(String group, String producerName) {
        Permissions permissions = scope.principal.permissions();
        return permissions.mayPublishIn(group)
                || (producerName.startsWith(OpenProducer.TRANSACTION_PREFIX)
                                || producerName.isEmpty() && scope.link.commitsAnonymously())
                        && permissions.mayConsumeIn(group);
    }

    private void publish(Publish publish) {
        ProducerSession producer = find(producers::get, publish.handle(), "PUBLISH");
        if (producer != null) {
            scope.published.add(publish.count());
            producer.publish(publish);
        }
    }

    private void closeProducer(CloseProducer close) {
        ProducerSession producer = find(producers::get, close.handle(), "CLOSE_PRODUCER");
        if (producer != null) {
            producer.closeByClient(close.forget());
        }
    }

    private void subscribe(Subscribe subscribe) {
        if (!scope.takeOperations(subscribe.requestId(), OPERATIONS_EACH)) {
            return;
        }
        QueueRef queue = consumable(subscribe.requestId(), subscribe.queue());
        if (queue == null || !scope.supports(subscribe.requestId(), subscribe)) {
            return;
        }

        String problem = scope.link.checksTopics()
                ? subscribe.subscription().sessionProblem()
                : subscribe.subscription().problem();
        problem = problem == null
                ? subscribe
                        .subscription()
                        .problemInVersion(scope.loop.directory().version())
                : problem;
        PartitionedQueue divided = PartitionedQueue.of(scope, queue);
        problem = problem == null && divided != null ? divided.problem(subscribe.subscription()) : problem;
        if (problem != null) {
            scope.refuse(subscribe.requestId(), ErrorCode.FORBIDDEN, problem);
            return;
        }
        Prefetch prefetch = prefetch(subscribe.prefetchCount(), subscribe.prefetchBytes());
        SubscriptionSpec spec = presences.resolve(subscribe.requestId(), queue, subscribe.subscription());
        long bytes = scope.heap.consumerBytes(
                subscribe.queue(), subscribe.subscription(), divided == null ? 1 : divided.size());
        if (spec == null
                || !scope.hasHeap(subscribe.requestId(), bytes)
                || !admitsConsumer(subscribe.requestId(), prefetch)) {
            return;
        }
        if (divided != null) {
            scope.returning
                    .admit(subscribe.requestId(), divided, spec)
                    .ifPresent(id -> new MergedConsumer(scope, consumers, divided, spec, prefetch)
                            .subscribe(subscribe.requestId(), id));
        } else {
            ConsumerSession consumer =
                    new ConsumerSession(scope, consumers, subscribe.requestId(), queue, prefetch, bytes);
            consumers.opening(consumer);
            consumer.subscribe(spec, scope.link.resumable());
        }
    }

    private Prefetch prefetch(int count, int bytes) {
        return Prefetch.bounded(count, bytes, prefetchBytes(), scope.loop.settings())
                .within(scope.flow.gate.maxUnacked());
    }

    private void resume(ResumeConsumer resume) {
        if (!scope.takeOperations(resume.requestId(), OPERATIONS_EACH)) {
            return;
        }
        if (earlierOrigin == null || resume.prefetchCount() < 1) {
            String message = "nothing to resume: CONNECT showed no resume token, or RESUME_CONSUMER names no queue;"
                    + " subscribe anew";
            scope.refuse(resume.requestId(), ErrorCode.NOT_FOUND, message);
            return;
        }
        QueueRef queue = consumable(resume.requestId(), resume.queue());
        if (queue == null) {
            return;
        }
        Prefetch prefetch = prefetch(resume.prefetchCount(), resume.prefetchBytes());
        if (PartitionedQueue.count(scope, queue) > 1) {
            scope.returning.refuse(resume, queue);
        } else if (admitsConsumer(resume.requestId(), prefetch)) {
            long sender = scope.consumerIds.sender(earlierOrigin, queue, resume.consumerId());
            // Not refused for its heap: the client needs it to ack.
            long bytes = scope.heap.consumerBytes(resume.queue(), SubscriptionSpec.NONE);
            ConsumerSession consumer =
                    new ConsumerSession(scope, consumers, resume.requestId(), queue, prefetch, bytes);
            consumers.opening(consumer);
            consumer.takeOver(earlierOrigin, sender, resume);
        }
    }

    /**
     * The queue, if it may be there and this client may consume it; else the request is refused and the answer null.
     */
    private @Nullable QueueRef consumable(int requestId, String address) {
        QueueAddress parsed = QueueAddress.parse(address);
        if (parsed == null) {
            scope.refuse(requestId, ErrorCode.NOT_FOUND, String.valueOf(QueueAddress.problem(address)));
            return null;
        }
        if (!scope.principal.permissions().mayConsume(parsed.group(), parsed.queue())) {
            String message = "key " + scope.principal.keyName() + " may not consume " + address;
            scope.refuse(requestId, ErrorCode.FORBIDDEN, message);
            return null;
        }
        GroupView group = group(parsed.group());
        boolean whole = Partitions.numberIn(parsed.group()) == Partitions.ALL;
        QueueView queue = group == null ? null : group.queues().get(parsed.queue());
        if (group == null || queue == null && !(whole && LocalTargets.areKnown(scope.loop.directory()))) {
            scope.refuse(requestId, ErrorCode.NOT_FOUND, "there is no queue " + address);
            return null;
        }
        durabilities.tell(group);
        return new QueueRef(
                group.name(),
                parsed.queue(),
                group.shard(),
                group.groupId(),
                queue == null ? LocalQueueIds.of(group.groupId(), parsed.queue()) : queue.queueId(),
                whole);
    }

    private boolean admitsConsumer(int requestId, Prefetch prefetch) {
        int most = scope.loop.settings().maxConsumersPerConnection();
        if (consumers.size() >= most) {
            String message = "this connection has its " + most + " consumers (gateway.maxConsumersPerConnection)";
            scope.refuse(requestId, ErrorCode.QUOTA_EXCEEDED, message);
            return false;
        }
        Verdict verdict = scope.flow.gate.checkPrefetch(prefetch.count());
        if (verdict instanceof Verdict.Refused refused) {
            scope.refuse(requestId, refused.code(), refused.message());
            return false;
        }
        return true;
    }

    private void setPrefetch(SetPrefetch wanted) {
        ClientConsumer consumer = find(consumers::get, wanted.handle(), "SET_PREFETCH");
        if (consumer == null || !scope.supports(wanted.requestId(), wanted)) {
            return;
        }
        long others = prefetchBytes() - consumer.prefetchBytes();
        consumer.setPrefetch(
                wanted,
                Prefetch.bounded(wanted.prefetchCount(), wanted.prefetchBytes(), others, scope.loop.settings()));
    }

    @Nullable
    ClientConsumer consumer(int handle) {
        return consumers.get(handle);
    }

    private long prefetchBytes() {
        long bytes = 0;
        for (ClientConsumer consumer : consumers.open()) {
            bytes += consumer.prefetchBytes();
        }
        for (ClientConsumer consumer : consumers.opening()) {
            bytes += consumer.prefetchBytes();
        }
        return bytes;
    }

    private void settle(int handle, Outcome outcome, Ack ack) {
        ClientConsumer consumer = find(consumers::get, handle, "ACK");
        if (consumer != null) {
            consumer.settle(outcome, 0, ack.tags());
        }
    }

    private void nack(Nack nack) {
        ClientConsumer consumer = find(consumers::get, nack.handle(), "NACK");
        if (consumer != null) {
            switch (nack.outcome()) {
                case REQUEUE -> consumer.settle(Outcome.REQUEUE, nack.delayMs(), nack.tags());
                case DISCARD -> consumer.settle(Outcome.DISCARD, 0, nack.tags());
                case RELEASE -> consumer.settle(Outcome.RELEASE, 0, nack.tags());
            }
        }
    }

    private void unsubscribe(Unsubscribe unsubscribe) {
        ClientConsumer consumer = find(consumers::get, unsubscribe.handle(), "UNSUBSCRIBE");
        if (consumer != null && scope.supports(0, unsubscribe)) {
            consumer.unsubscribe(unsubscribe.delete());
        }
    }

    SubscriptionSearch search(String name) {
        return new SubscriptionSearch(scope, name);
    }

    private void browse(Browse browse) {
        QueueRef queue = consumable(browse.requestId(), browse.queue());
        if (queue != null && scope.supports(browse.requestId(), browse)) {
            browsing.browse(browse, queue);
        }
    }

    private void receive(Receive receive) {
        QueueRef queue = consumable(receive.requestId(), receive.queue());
        if (queue != null && scope.supports(receive.requestId(), receive)) {
            long presence = LocalQueueIds.isLocal(queue.queueId()) ? presences.senderIn(queue.group()) : 0;
            pulls.receive(receive, queue, presence);
        }
    }

    private <T> @Nullable T find(IntFunction<@Nullable T> byHandle, int handle, String frame) {
        T found = byHandle.apply(handle);
        if (found == null && (handle < 1 || handle > lastHandle)) {
            scope.violated(frame + ": handle " + handle + " was never opened");
        }
        return found;
    }

    private @Nullable GroupView group(String name) {
        TenantView view = scope.loop.directory().tenant(scope.principal.tenantId());
        return view == null ? null : view.group(name);
    }

    /** Exchanges, policies and presences belong to no partition. */
    private @Nullable GroupView homeGroup(String name) {
        return Partitions.numberIn(name) == Partitions.ALL ? group(name) : null;
    }

    private static String shortened(String name) {
        return name.length() <= Names.MAX_CHARS ? name : name.substring(0, Names.MAX_CHARS) + "…";
    }

    /** Closes what the memory shard no longer knows. Idle clients would else learn of it only by a failure. */
    void memoryLost(int memoryShard) {
        String reason = "the queue group is in memory, and lost its messages with its leader; open it again";
        presences.memoryLost(memoryShard, reason);
        for (ProducerSession producer : producers.open()) {
            if (producer.route().shard() == memoryShard) {
                producer.close(ErrorCode.UNAVAILABLE, reason);
            }
        }
        for (ClientConsumer consumer : consumers.open()) {
            if (consumer instanceof ConsumerSession single && single.route().shard() == memoryShard) {
                single.giveUp(reason);
            }
        }
    }

    void tenantChanged() {
        durabilities.tenantChanged();
        partitions.tenantChanged();
        consumers.open().forEach(ClientConsumer::followGrowth);
        pulls.followGrowth();
        producers.open().forEach(producer -> producer.closeIfReplaced(group(producer.route().group)));
    }

    /** Takes note of what passed since the last call. */
    void check(long nowNs) {
        scope.published.look(nowNs);
        scope.delivered.look(nowNs);
        if (hints != null) {
            hints.check(nowNs);
        }
    }

    /** For people. */
    NodeClients.Activity activity() {
        return new NodeClients.Activity(
                scope.published.perSecond(),
                scope.delivered.perSecond(),
                producers.size(),
                consumers.size(),
                consumers.open().stream()
                        .limit(MOST_SHOWN)
                        .map(ClientConsumer::view)
                        .toList(),
                heldBy());
    }

    private List<String> heldBy() {
        List<String> reasons = new ArrayList<>();
        if (!scope.peer.writable()) {
            reasons.add(NodeClients.READING);
        }
        if (!scope.peer.isRead()) {
            reasons.add(NodeClients.MEMORY);
        }
        if (consumers.open().stream().map(ClientConsumer::view).anyMatch(NodeClients.Consumer::isFull)) {
            reasons.add(NodeClients.ACKS);
        }
        heldBy(scope.flow.publishPace, producers.size() > 0, reasons);
        heldBy(scope.flow.deliverPace, consumers.size() > 0, reasons);
        scope.rules.paces().forEach(pace -> heldBy(pace, true, reasons));
        return reasons.stream().distinct().toList();
    }

    private static void heldBy(Pace pace, boolean concerns, List<String> reasons) {
        Verdict.Paced reason = pace.reason();
        if (concerns && pace.paused() && reason != null) {
            reasons.add(reason.limit());
        }
    }

    /** The client takes data again: held deliveries, then held credit. */
    void writable() {
        // Another one goes first each time, or the first would take all the room.
        consumers.rotate();
        consumers.open().forEach(ClientConsumer::writable);
        producers.open().forEach(ProducerSession::raiseCredit);
    }

    /**
     * @param graceMs how long the consumers may be resumed; 0: they end now
     * @param crashed whether the client may have died of a message
     */
    void end(long graceMs, boolean crashed) {
        ended = true;
        producers.open().forEach(ProducerSession::end);
        producers.opening().forEach(ProducerSession::end);
        consumers.open().forEach(consumer -> consumer.end(graceMs, crashed));
        consumers.opening().forEach(consumer -> consumer.end(0, false));
        pulls.end();
        if (reads != null) {
            reads.end();
        }
        declarations.end();
        presences.end();
        replies.end();
        routing.end();
        scope.rules.end();
    }

    long presenceIn(String group) {
        return presences.senderIn(group);
    }
}
