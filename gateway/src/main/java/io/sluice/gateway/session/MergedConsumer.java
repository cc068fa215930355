package io.sluice.gateway.session;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.shards.ShardSilence;
import io.sluice.gateway.spi.ConsumerListener.Run;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.Grant;
import io.sluice.gateway.spi.Operations.PrefetchWish;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueBounds;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Ranges;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads all partitions of a queue for one client, with a {@link ConsumerSession} in each. It cannot be resumed, since
 * only this gateway knows its tags.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedConsumer implements ClientConsumer {
    private static final int OPEN_TIMEOUT_MS = 10_000;
    /** Longer than an election. */
    private static final int BARRIER_TIMEOUT_MS = 5_000;
    /** A search for followers costs one scattered ack for so many open stretches. */
    private static final int STRETCHES_PER_ACK = 16;

    private final SessionScope scope;
    private final Handles<ClientConsumer> handles;
    private final SubscriptionSpec spec;
    private final HeapCharge heap;
    private final MergedTags tags;
    private final MergedPrefetch prefetch;
    private final MergedFrames frames = new MergedFrames();
    private final Set<ConsumerPart> parts = new LinkedHashSet<>();
    /** Those whose deliveries wait until their {@link ConsumerPart#returnFrame} is applied. */
    private final Set<ConsumerPart> barred = new LinkedHashSet<>();

    private final List<PartitionStarts> starts = new ArrayList<>(1);
    private final OwnTimers timers;
    private final Promise<Grant> opened = Promise.promise();
    private PartitionedQueue queue;
    private State state = State.OPENING;

    private int handle;
    private int openCount;
    private long toldFrames;
    private long consumerId;
    /** Whether its subscription would end with it, so that it stays for the grace of a lost connection. */
    private boolean lingers;

    private boolean overdue;
    private boolean watchesBarrier;
    private boolean ordersByKey;
    private QueueBounds bounds = QueueBounds.NONE;
    private Refusal leaveAnswer = Refusal.of(ErrorCode.NOT_FOUND, "unsubscribed");
    private @Nullable LongSupplier lastFailingTag;
    private @Nullable ConsumerSession adopted;

    /** Call {@link #subscribe} or {@link #adopt} next. */
    MergedConsumer(
            SessionScope scope,
            Handles<ClientConsumer> handles,
            PartitionedQueue queue,
            SubscriptionSpec spec,
            Prefetch wanted) {
        this.scope = scope;
        this.handles = handles;
        this.queue = queue;
        this.spec = spec;
        this.heap = scope.heap.clients.part(0);
        this.timers = new OwnTimers(scope.loop.timers());
        this.tags = new MergedTags(scope.heap.unacked.part(0));
        this.prefetch = new MergedPrefetch(scope, tags, wanted, queue.size());
    }

    Future<Grant> subscribe(long id) {
        consumerId = id;
        lingers = mayLinger();
        handles.opening(this);
        enterFrom(0);
        timers.after(ShardSilence.PATIENCE_MS, () -> {
            overdue = true;
            openIfReady();
        });
        timers.after(OPEN_TIMEOUT_MS, () -> {
            if (state == State.OPENING) {
                fail(
                        ErrorCode.UNAVAILABLE,
                        "only " + openCount + " of the " + queue.size() + " partitions of "
                                + queue.home().address()
                                + " are ready, so this subscription could miss messages; try again");
            }
        });
        return opened.future();
    }

    private boolean mayLinger() {
        return scope.has(Trait.RESUMABLE) && !spec.durable() && !spec.exclusive() && !queue.declares(spec);
    }

    /** Takes the place of a consumer whose queue has got partitions. The client notices nothing. */
    void adopt(ConsumerSession first, int firstHandle, boolean byKey, boolean returnedAny) {
        state = State.ACTIVE;
        handle = firstHandle;
        ordersByKey = byKey;
        adopted = first;
        lingers = mayLinger() && !spec.name().isEmpty();
        openCount = 1;
        handles.replace(handle, this);
        first.prefetch().handOver(prefetch);
        ConsumerPart part = attach(first);
        tags.inherit(part, byKey, byKey && returnedAny);
        frames.inherit(part);
        prefetch.add(part);
        prefetch.open(handle);
        enterFrom(1);
    }

    @Override
    public void followGrowth() {
        int before = queue.size();
        PartitionedQueue grown = state == State.ACTIVE && PartitionedQueue.count(scope, queue.home()) > before
                ? PartitionedQueue.of(scope, queue.home())
                : null;
        if (grown != null) {
            queue = grown;
            prefetch.divideBy(grown.size());
            enterFrom(before);
        }
    }

    private void enterFrom(int first) {
        long bytes = scope.heap.consumerBytes(queue.home().address(), spec, queue.size());
        if (first > 0 && (spec.presence() != 0 || !heap.hasRoomFor(bytes - heap.bytes()))) {
            // The answer to its next SUBSCRIBE has the reason.
            fail(ErrorCode.UNAVAILABLE, queue.home().address() + " has more partitions now; subscribe again");
            return;
        }
        heap.set(bytes);
        PartitionStarts next = new PartitionStarts(scope.loop, scope.principal.tenantId(), queue, spec);
        starts.add(next);
        next.start(first, (with, partition) -> {
            ConsumerSession session =
                    new ConsumerSession(scope, null, queue.parts().get(partition), prefetch.of(1), 0);
            scope.flow.operations.settled(Session.OPERATIONS_EACH);
            ConsumerPart part = attach(session);
            lingers &= !with.durable();
            session.subscribe(lingers ? ReturningConsumers.named(with, consumerId) : with, lingers)
                    .onComplete(granted -> opened(part, granted), cause -> notOpened(part, (Refusal) cause));
        });
    }

    private ConsumerPart attach(ConsumerSession session) {
        ConsumerPart part = new ConsumerPart(session);
        parts.add(part);
        session.deliveries().divert(new Outlet(part));
        return part;
    }

    private void notOpened(ConsumerPart part, Refusal refusal) {
        failFor(part, state == State.OPENING ? refusal.code : ErrorCode.UNAVAILABLE, refusal.reason);
    }

    private void opened(ConsumerPart part, Grant granted) {
        openCount++;
        prefetch.add(part);
        starts.get(0).entered();
        if (state == State.OPENING) {
            ordersByKey = granted.ordersByKey();
            bounds = granted.bounds();
            openIfReady();
        }
    }

    private void openIfReady() {
        if (state == State.OPENING
                && (openCount == queue.size()
                        || overdue && openCount > 0 && starts.get(0).toleratesDelay())) {
            state = State.ACTIVE;
            handle = handles.opened(this);
            prefetch.open(handle);
            Prefetch granted = prefetch.granted();
            boolean lasting = PartitionedQueue.outlastsConsumers(scope, queue.home(), spec);
            opened.complete(
                    new Grant(handle, consumerId, granted.count(), granted.bytes(), ordersByKey, bounds, lasting));
            followGrowth();
        }
    }

    /**
     * Our clients drop a delivery of a returned key unless it says that their NACK is applied. An earlier ack in a
     * shard that is away can delay that. A new consumer owes that shard nothing, so the client is told to subscribe
     * again.
     */
    private boolean isBarred(ConsumerPart part) {
        long frame = part.returnFrame;
        if (!scope.has(Trait.RESUMABLE) || frames.appliedCount() >= frame) {
            return false;
        }
        if (barred.add(part) && !watchesBarrier && (spec.durable() || queue.declares(spec))) {
            watchesBarrier = true;
            timers.after(BARRIER_TIMEOUT_MS, () -> {
                watchesBarrier = false;
                if (state == State.ACTIVE && frames.appliedCount() < frame) {
                    fail(ErrorCode.UNAVAILABLE, "a shard does not apply this consumer's acks; subscribe again");
                } else {
                    retryBarred();
                }
            });
        }
        return true;
    }

    private void retryBarred() {
        List<ConsumerPart> waiting = List.copyOf(barred);
        barred.clear();
        waiting.forEach(part -> part.session.writable());
    }

    @Override
    public void settle(Outcome outcome, long delayMs, Ranges ranges) {
        if (state != State.ACTIVE) {
            return;
        }
        if (ranges.count() > 0 && (ranges.first(0) < 1 || ranges.last(ranges.count() - 1) > tags.lastTag())) {
            scope.violated("ACK or NACK of tags " + ranges + ", but consumer " + handle + " was sent tags 1.."
                    + tags.lastTag());
            return;
        }
        List<MergedTags.Stretch> named = new ArrayList<>();
        for (int i = 0; i < ranges.count(); i++) {
            tags.take(ranges.first(i), ranges.last(i), named);
        }
        frames.send(outcome, delayMs, named, followers(outcome, named));
        if (named.isEmpty()) {
            scope.loop.turn().atEnd(this::tellApplied);
        }
        prefetch.plan();
    }

    private List<MergedTags.Stretch> followers(Outcome outcome, List<MergedTags.Stretch> named) {
        if (!outcome.returns() || !ordersByKey) {
            return List.of();
        }
        scope.flow.operations.settled(tags.stretchCount() / STRETCHES_PER_ACK);
        return tags.takeFollowers(named);
    }

    private void tellApplied() {
        if (frames.appliedCount() > toldFrames && state != State.CLOSED) {
            toldFrames = frames.appliedCount();
            if (scope.wants(Features.SETTLED)) {
                scope.link.settled(handle, toldFrames);
            }
            retryBarred();
        }
    }

    @Override
    public List<Span> locate(long firstTag, long lastTag) {
        return state == State.ACTIVE ? tags.locate(firstTag, lastTag) : List.of();
    }

    @Override
    public void committed(Outcome outcome, long firstTag, long lastTag) {
        List<MergedTags.Stretch> named = new ArrayList<>();
        tags.take(firstTag, lastTag, named);
        named.forEach(each ->
                each.part().session.committed(outcome, each.first() + each.shift(), each.last() + each.shift()));
        prefetch.plan();
    }

    @Override
    public int prefetchBytes() {
        return prefetch.granted().bytes();
    }

    @Override
    public NodeClients.Consumer view() {
        return new NodeClients.Consumer(
                queue.home().address(), prefetch.granted().count(), tags.count());
    }

    @Override
    public void setPrefetch(PrefetchWish request, Prefetch bounded, @Nullable Promise<Long> answer) {
        if (state == State.ACTIVE) {
            prefetch.change(request, bounded, answer);
        }
    }

    @Override
    public void widenPrefetch(long bytes) {
        prefetch.widen(bytes);
    }

    /** No shard sees all partitions, so the protocol must hold back what exceeds the count. */
    @Override
    public long sharePrefetch(long id, int count) {
        return adopted == null ? id : adopted.sharePrefetch(id, count);
    }

    @Override
    public void failUnsettledAtEnd(LongSupplier lastTag) {
        lastFailingTag = lastTag;
    }

    @Override
    public void writable() {
        List<ConsumerPart> all = List.copyOf(parts);
        if (!all.isEmpty() && parts.remove(all.get(0))) {
            // Another one goes first each time, or the first would take all the room of the socket.
            parts.add(all.get(0));
        }
        all.forEach(part -> part.session.writable());
    }

    @Override
    public void unsubscribe(boolean delete) {
        if (state != State.ACTIVE) {
            return;
        }
        boolean deletes = delete && openCount == queue.size();
        if (delete && !deletes) {
            leaveAnswer = Refusal.of(
                    ErrorCode.UNAVAILABLE, "unsubscribed, but a partition is away: delete the subscription later");
        }
        stop();
        state = State.LEAVING;
        for (ConsumerPart part : List.copyOf(parts)) {
            if (part.session.isActive()) {
                part.session.unsubscribe(deletes);
            } else {
                abandon(part);
            }
        }
        if (!deletes) {
            timers.after(
                    ShardSilence.PATIENCE_MS,
                    () -> List.copyOf(parts).stream()
                            .filter(part -> !part.hasUnapplied())
                            .forEach(this::abandon));
        }
    }

    /** The partition learns of the end when its shard is back. */
    private void abandon(ConsumerPart part) {
        part.session.end(0, false);
        left(part);
    }

    private void left(ConsumerPart part) {
        if (parts.remove(part) && parts.isEmpty()) {
            fail(leaveAnswer.code, leaveAnswer.reason);
        }
    }

    private void stop() {
        starts.forEach(PartitionStarts::stop);
        prefetch.close();
        if (lastFailingTag != null) {
            Map<ConsumerPart, Long> failing = tags.lastTagsUpTo(lastFailingTag.getAsLong());
            parts.stream()
                    .filter(part -> part.session.isActive())
                    .forEach(part -> part.session.failUnsettledAtEnd(() -> failing.getOrDefault(part, 0L)));
        }
    }

    /** That partition ends by itself. */
    private void failFor(ConsumerPart part, ErrorCode code, String message) {
        parts.remove(part);
        prefetch.remove(part);
        fail(code, message);
    }

    private void fail(ErrorCode code, String message) {
        if (state != State.CLOSED) {
            boolean wasOpen = state != State.OPENING;
            lastFailingTag = lastFailingTag == null ? null : () -> 0;
            // Its successor in one partition may not have reached the others yet.
            end(code == ErrorCode.FORBIDDEN ? OPEN_TIMEOUT_MS : 0, false);
            if (wasOpen) {
                scope.link.consumerClosed(handle, Refusal.of(code, message));
            } else {
                opened.fail(Refusal.of(code, message));
            }
        }
    }

    @Override
    public void end(long graceMs, boolean crashed) {
        if (state == State.CLOSED) {
            return;
        }
        stop();
        long stayMs = lingers && state == State.ACTIVE ? graceMs : 0;
        if (stayMs > 0 && parts.size() == queue.size()) {
            returnAll(crashed);
        }
        state = State.CLOSED;
        // As without partitions, a crash is blamed on the oldest message.
        MergedTags.Stretch first = tags.oldest();
        ConsumerPart oldest = first == null ? null : first.part();
        parts.forEach(part -> part.session.end(stayMs, crashed && (lastFailingTag != null || part.equals(oldest))));
        parts.clear();
        timers.cancel();
        handles.closed(this, handle);
        tags.close();
        heap.close();
    }

    /** The client will subscribe again, and must not wait for its own messages. */
    private void returnAll(boolean crashed) {
        MergedTags.Stretch oldest = tags.oldest();
        if (oldest != null) {
            settle(crashed ? Outcome.REQUEUE : Outcome.RELEASE, 0, Ranges.of(oldest.first(), oldest.first()));
            settle(Outcome.RELEASE, 0, Ranges.of(1, tags.lastTag()));
        }
    }

    /** Hears of one partition. */
    private final class Outlet implements ConsumerOutlet {
        private final ConsumerPart part;

        Outlet(ConsumerPart part) {
            this.part = part;
        }

        @Override
        public void delivered(Run run) {
            long firstTag = tags.add(part, run, ordersByKey);
            prefetch.sent(part);
            scope.link.delivered(run.as(handle, firstTag, frames.appliedCount(), run.messages()));
        }

        @Override
        public void settled(int ownHandle, long count) {
            frames.applied(part, count);
            tellApplied();
        }

        @Override
        public void consumerClosed(int ownHandle, Refusal why) {
            if (state == State.LEAVING) {
                leaveAnswer = why.code == ErrorCode.NOT_FOUND ? leaveAnswer : why;
                left(part);
            } else {
                failFor(part, why.code, why.reason);
            }
        }

        @Override
        public int room(Delivered run) {
            return isBarred(part) ? 0 : prefetch.room(part, run);
        }

        @Override
        public boolean holdsAny() {
            return tags.count() > 0;
        }
    }
}
