package io.sluice.gateway.session.producer;

import io.sluice.gateway.flow.PublishAdmission;
import io.sluice.gateway.flow.PublishWindow;
import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.session.consumer.ClientConsumer;
import io.sluice.gateway.session.producer.ThrottledPublishes.Precheck;
import io.sluice.gateway.session.scope.Handles;
import io.sluice.gateway.session.scope.SessionHeap;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.InFlightPublishes;
import io.sluice.gateway.shards.ProducerCloser;
import io.sluice.gateway.shards.RetransmissionTimer;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.CloseProducerCommand;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Promise;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One producer of one session, from its opening to its end. It checks the credit and the sequence numbers of each
 * publish, and passes the publish through {@link ThrottledPublishes} to its {@link PublishWriter}. Its
 * {@link InFlightPublishes} sends the commands to the shard and tracks their outcomes. Credit is counted in the
 * <em>cost</em> of a publish, {@link Batch#cost}.
 *
 * <p>The client and the shard use the same sequence numbers. A PUBLISH must continue them, or repeat earlier ones while
 * no publish is pending. A client that repeats numbers may leave some out. Any other PUBLISH is rejected with
 * {@code OUT_OF_SEQUENCE}, or {@code UNKNOWN_PRODUCER} if number 1 was due, and uses no numbers. A PUBLISH that the
 * gateway refuses for another reason is logged as SKIP_SEQUENCES. So it uses its numbers in order, and the client
 * learns of the refusal even if it opens the producer again. An anonymous producer gets a name that is never used
 * again.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ProducerSession implements ClientProducer, RetransmissionTimer.Requester {
    /**
     * After so many sweeps of the retransmission timer, a response is overdue. That is two seconds, which is more than
     * a shard under load takes.
     */
    private static final int OVERDUE_SWEEPS = 8;
    /**
     * Without any response, so many attempts to open the producer take about 22 s. A change of the leader uses one up.
     */
    private static final int MAX_OPEN_ATTEMPTS = 4;

    private static final int MIN_RETRY_MS = 100;

    /**
     * How long the shard's limit of credit still applies after the tenant was last heavy. A flood that waits for its
     * outcomes sends nothing and so becomes light. With full credit, it would send its next burst in large commands.
     */
    private static final long CREDIT_LIMIT_NS = 5_000_000_000L;

    /** The phases of a producer's life. */
    private enum State {
        OPENING,
        OPEN,
        /** The client has closed the producer. Pending publishes still get their outcomes. */
        CLOSING,
        CLOSED
    }

    final Promise<ClientProducer> opened = Promise.promise();

    private final SessionScope scope;
    private final Listener client;
    private final Handles<ProducerSession> handles;
    private final GroupView group;
    private final Route route;
    private final PublishWriter writer;
    private final HeapCharge heap;
    private final String name;
    /** Whether the protocol has opened the producer on its own, so that the client cannot open it again. */
    private final boolean internal;

    /** The partition that the client addressed, or {@link Partitions#ALL}. */
    private final int partition;

    private final RetransmissionTimer timer;
    private final Runnable flush = this::flush;
    private final Runnable grantCredit = this::grantCredit;
    private final Runnable raiseCredit = this::raiseCredit;
    private final LongConsumer onResolved = this::onResolved;
    private final PublishAdmission admission;
    private final ThrottledPublishes throttled;
    private State state = State.OPENING;
    /**
     * The number by which commands and events name this producer. Each attempt to open gets a new one, since the
     * response to an earlier attempt names an epoch that is fenced by then.
     */
    private long sender;

    private int openAttempts;
    /** The shard's {@link io.sluice.gateway.shards.ShardLink#lapseCount} at the last attempt to open. */
    private int lapseCount;

    private boolean groupMissing;
    /** Whether the group was deleted and undeleted, which closes its producers in the shard. */
    private boolean groupReturned;

    /** The name of the API key that owned the producer, if that key has been deleted; otherwise empty. */
    private String deletedKeyName = "";

    /** Whether the shard is to delete the producer's state at the close. */
    private boolean deletesState;

    private boolean flushScheduled;
    private int handle;
    private int epoch;

    /** The client's next sequence number. It is ahead of {@link #inFlight} while publishes are throttled. */
    private long nextSequence;

    private long limitedUntilNs;

    private PublishWindow window = PublishWindow.none();
    private InFlightPublishes inFlight;

    /** Charges the producer's heap, and sends OPEN_PRODUCER at once. {@link #opened} gets the result. */
    ProducerSession(
            SessionScope scope,
            Handles<ProducerSession> handles,
            Handles<ClientConsumer> consumers,
            OpenRequest request,
            GroupView group,
            Listener client) {
        this.scope = scope;
        this.heap = scope.heap.clients.part(SessionHeap.PRODUCER_BYTES);
        this.client = client;
        this.handles = handles;
        this.group = group;
        this.route = scope.route(group);
        this.partition = Partitions.numberIn(request.group());
        this.sender = scope.shards.senders().add(this::onEvent);
        this.name = request.name().isEmpty() ? scope.shards.anonymousProducer(sender) : request.name();
        this.internal = request.internal();
        this.admission = new PublishAdmission(scope.flow, scope.loop.timers(), request.rejectOverRate());
        this.writer = new PublishWriter(scope, request, group, consumers, admission, heap);
        this.throttled =
                new ThrottledPublishes(scope, request.group(), this::validate, writer::rejectsOverRate, this::process);
        this.timer = new RetransmissionTimer(scope.shards.retransmissions(), this, OVERDUE_SWEEPS);
        this.inFlight = newInFlight(0, 0);
        this.limitedUntilNs = scope.loop.timers().nowNs();
        open();
        timer.requested();
    }

    private void open() {
        openAttempts++;
        lapseCount = scope.shards.lapseCount(route.shard());
        // Partition 0 is in the home group, but its producers are distinct from those of the whole group.
        String stored = partition == 0 ? Partitions.address(name, 0) : name;
        Payload open = new OpenProducerCommand(stored, scope.principal.keyName(), deletedKeyName);
        scope.shards.send(route.shard(), scope.shards.command(route, sender, open));
    }

    private void openAgain() {
        scope.shards.senders().remove(sender);
        sender = scope.shards.senders().add(this::onEvent);
        open();
    }

    @Override
    public Route route() {
        return route;
    }

    @Override
    public boolean awaitsResponse() {
        return state == State.OPENING || (state != State.CLOSED && inFlight.awaitsResponse());
    }

    @Override
    public void retransmit() {
        if (state != State.OPENING) {
            inFlight.overdue();
        } else if (openAttempts < MAX_OPEN_ATTEMPTS) {
            openAgain();
        } else {
            failOpening(Refusal.of(ErrorCode.UNAVAILABLE, unreachableMessage()));
        }
    }

    @Override
    public void leaderChanged() {
        if (state == State.OPENING) {
            openAgain();
        } else {
            inFlight.leaderChanged();
        }
    }

    private String unreachableMessage() {
        return "the shard of queue group " + group.name() + " could not be reached";
    }

    private InFlightPublishes newInFlight(int epoch, long lastSequence) {
        return new InFlightPublishes(
                scope.shards,
                scope.peer.memory().received(),
                scope.flow.stats,
                new InFlightPublishes.Opened(route, sender, client, epoch, lastSequence),
                () -> close(ErrorCode.UNAVAILABLE, unreachableMessage()),
                timer);
    }

    @Override
    public int handle() {
        return handle;
    }

    @Override
    public int epoch() {
        return epoch;
    }

    @Override
    public long nextSequence() {
        return nextSequence;
    }

    @Override
    public long room() {
        return window.room();
    }

    @Override
    public boolean rejectsOverRate() {
        return admission.rejects();
    }

    @Override
    public boolean mayBeLost() {
        // A replacement would have to wait for the forwarded sequences, for as long as their partition is away.
        return hasLapsed() && !inFlight.hasForwarded();
    }

    private boolean hasLapsed() {
        return groupReturned || lapseCount != scope.shards.lapseCount(route.shard());
    }

    /**
     * First runs the session's requests that wait for the token buckets. Unless the producer is open, drops the publish
     * without an outcome. Ends the connection if the client is far beyond its credit.
     */
    @Override
    public void append(Batch publish) {
        scope.awaitingTokens.runAllNow();
        long cost = publish.cost();
        boolean whole = publish.atomic() || publish.sequenceCount() == 1;
        // A client cannot fit a batch of the batch throttle to the credit, so any remaining credit admits the batch.
        boolean withinCredit = publish.passedThrottle() ? room() > 0 : window.admits(cost, whole);
        nextSequence = publish.firstSequence() + publish.sequenceCount();
        window.sent(cost);
        scope.published.add(publish.count());
        if (state == State.OPEN) {
            scope.connection.run(guarded -> enqueue(publish, withinCredit));
        }
    }

    private void enqueue(Batch publish, boolean withinCredit) {
        scope.flow.stats.publishedBytes.add(publish.messages().remaining());
        if (!withinCredit && -room() > PublishWindow.MAX_OVERDRAFT) {
            scope.disconnectAbuser(
                    "PUBLISH: a cost of " + -room() + " was sent beyond the publish credit of handle " + handle);
            return;
        }
        throttled.add(publish, withinCredit);
    }

    private PublishTarget.@Nullable Checked validate(Batch publish) {
        return writer.validate(inFlight, publish);
    }

    /**
     * Passes a publish, or a piece of one, to the writer once it no longer waits for a rate limit. Refuses it instead
     * if it is out of sequence or had no credit.
     *
     * @param withinCredit whether the client had credit for the publish when it arrived
     * @param precheck null unless the publish has just been checked for a query of the token buckets
     */
    private void process(Batch publish, boolean withinCredit, @Nullable Precheck precheck) {
        int count = publish.sequenceCount();
        long cost = publish.cost();
        if (!inFlight.tryStartAt(publish.firstSequence())) {
            rejectOutOfSequence(publish, count, cost);
        } else if (!withinCredit) {
            long retryMs = Math.max(MIN_RETRY_MS, scope.flow.publishThrottle.turnMs());
            String message = "the publish credit of handle " + handle + " is used up: wait for PUBLISH_CREDIT";
            inFlight.skip(count, cost, new Refusal(ErrorCode.THROTTLED, message, retryMs));
        } else {
            writer.write(inFlight, publish, precheck);
        }
        scheduleFlush();
    }

    private void rejectOutOfSequence(Batch publish, int count, long cost) {
        scope.flow.operations.charge(1);
        long last = publish.firstSequence() + count - 1;
        Refusal refusal = inFlight.outOfSequence(name, publish.firstSequence());
        client.rejected(publish.firstSequence(), last, refusal);
        scope.flow.stats.rejected(refusal.code).add(count);
        window.resolved(cost);
    }

    private void onEvent(ShardEvent event) {
        if (event instanceof ShardEvent.Confirmed confirmed) {
            writer.onConfirmed(inFlight, confirmed, onResolved);
        } else if (event instanceof ShardEvent.Forwarding forwarding) {
            onResolved(inFlight.forwarding(forwarding.firstSequence(), forwarding.lastSequence()));
            if (state == State.OPEN && hasLapsed()) {
                // Publishes that wait for a replacement can go on.
                client.creditRaised(window.limit());
            }
        } else if (event instanceof ShardEvent.Rejected rejected) {
            writer.onRejected(inFlight, rejected, onResolved);
        } else if (event instanceof ShardEvent.Returned returned) {
            client.unrouted(returned.sequence(), returned.firstIndex(), returned.count());
        } else if (event instanceof ShardEvent.Scheduled scheduled) {
            client.scheduled(scheduled.sequence(), scheduled.replaced());
        } else if (event instanceof ShardEvent.ProducerOpened response) {
            onOpened(response);
        } else if (event instanceof ShardEvent.ProducerOwned owned) {
            onOwnedByOther(owned.keyName());
        } else if (event instanceof ShardEvent.ProducerFenced) {
            close(ErrorCode.ALREADY_EXISTS, "another connection opened producer " + name);
        } else if (event instanceof ShardEvent.Failed failed) {
            onFailed(failed);
        }
    }

    private void onOpened(ShardEvent.ProducerOpened response) {
        if (state != State.OPENING) {
            return;
        }
        handle = handles.assignHandle(this);
        BufferAccount memory = scope.peer.memory().received();
        window = new PublishWindow(
                scope.flow.windows,
                memory::lacksCapacityFor,
                scope.loop.timers()::nowNs,
                () -> scope.shards.sharing(route.shard()).servesLight(),
                scope::isLight);
        TenantView tenant = scope.tenant();
        if (partition != Partitions.ALL && tenant != null) {
            window.divideBy(tenant.maxPartitions(Partitions.home(group.name())));
        }
        epoch = response.epoch();
        inFlight = newInFlight(epoch, response.lastSequence());
        nextSequence = response.lastSequence() + 1;
        raiseCredit();
        state = State.OPEN;
        opened.complete(this);
    }

    /**
     * Fails the opening, since another API key owns the producer. If that key has been deleted and an attempt is left,
     * opens the producer again instead, to take it over.
     */
    private void onOwnedByOther(String keyName) {
        if (state != State.OPENING) {
            return;
        }
        if (openAttempts < MAX_OPEN_ATTEMPTS && !scope.loop.directory().hasKey(scope.principal.tenantId(), keyName)) {
            deletedKeyName = keyName;
            openAgain();
            return;
        }
        String message = "producer " + name + " belongs to API key " + keyName + "; use another producer name, or have "
                + keyName + " close it permanently";
        failOpening(Refusal.of(ErrorCode.FORBIDDEN, message));
    }

    private void failOpening(Refusal refusal) {
        opened.fail(refusal);
        if (refusal.code == ErrorCode.UNAVAILABLE) {
            // The shard may have opened the producer nevertheless.
            leave();
        } else {
            scope.shards.senders().remove(sender);
        }
        finish();
    }

    /** Frees the cost of publishes that now have their outcome in the credit window, and schedules new credit. */
    private void onResolved(long cost) {
        window.resolved(cost);
        scheduleFlush();
    }

    private void onFailed(ShardEvent.Failed failed) {
        switch (failed.type()) {
            case OPEN_PRODUCER -> {
                if (state == State.OPENING) {
                    failOpening(Refusal.of(failed));
                }
            }
            case PUBLISH, SKIP_SEQUENCES -> {
                if (failed.code() == ErrorCode.UNAVAILABLE) {
                    inFlight.lost();
                } else if (failed.code() == ErrorCode.NOT_FOUND) {
                    closeAsLost("the shard of queue group " + group.name()
                            + " has lost contact with this node for too long, or the group was deleted");
                } else {
                    close(ErrorCode.UNAVAILABLE, failed.explanation());
                }
            }
            default -> {}
        }
    }

    private void scheduleFlush() {
        if (!flushScheduled && (state == State.OPEN || state == State.CLOSING)) {
            flushScheduled = true;
            scope.loop.turn().atEnd(flush);
        }
    }

    /** Sends the gathered commands and outcomes. Then raises the credit, or ends a closing producer that is idle. */
    private void flush() {
        flushScheduled = false;
        if (state == State.CLOSED) {
            return;
        }
        inFlight.flush();
        if (state == State.CLOSING && inFlight.isIdle() && throttled.isEmpty()) {
            leave();
            finish();
        } else {
            raiseCredit();
        }
    }

    /**
     * Gives the client more credit, unless the client does not read or publishes wait for a limit rule. While the
     * tenant is over its rate of operations or publishes, waits for that rate instead.
     */
    void raiseCredit() {
        boolean held = scope.flow.operations.holds(raiseCredit);
        if (!held && !admission.isThrottled()) {
            raiseCredit(shardCredit());
        } else if (!held && window.isLow()) {
            scope.flow.publishThrottle.turn(grantCredit);
            if (scope.flow.publishThrottle.paused() && window.isLow()) {
                scope.notifyPublishThrottled();
            }
        }
    }

    private void raiseCredit(long max) {
        if (acceptsCredit() && window.raise(Math.min(max, throttled.maxCredit())) && state == State.OPEN) {
            client.creditRaised(window.limit());
        }
    }

    /** Returns the most unused credit that the shard allows. Small commands delay light tenants less on a busy disk. */
    private long shardCredit() {
        int maxBytes = scope.shards.sharing(route.shard()).maxCreditBytes();
        if (maxBytes == 0) {
            return Long.MAX_VALUE;
        }
        long nowNs = scope.loop.timers().nowNs();
        if (!scope.isLight()) {
            limitedUntilNs = nowNs + CREDIT_LIMIT_NS;
        }
        return nowNs - limitedUntilNs < 0 ? maxBytes : Long.MAX_VALUE;
    }

    /** Returns whether the producer waits for credit because of the tenant's publish rate. */
    public boolean awaitsCredit() {
        return scope.flow.publishThrottle.isAwaitedBy(grantCredit);
    }

    /**
     * Gives the client the credit that the tenant's rate allows. The tenant's waiting producers are called in rotation.
     */
    private void grantCredit() {
        if (!acceptsCredit()) {
            return;
        }
        long credit = admission.reserve(Math.min(window.nextWindow(), shardCredit()), window.room());
        if (credit == 0) {
            scope.flow.publishThrottle.awaitFirst(grantCredit);
        } else {
            raiseCredit(credit);
        }
    }

    /** Returns whether a publish from before the previous call still has no outcome, and starts a new sample. */
    public boolean sampleStall() {
        return window.stalledSinceLastSample();
    }

    private boolean acceptsCredit() {
        return (state == State.OPENING || state == State.OPEN) && scope.peer.writable() && throttled.isEmpty();
    }

    @Override
    public void close(boolean deleteState) {
        if (state == State.OPEN) {
            deletesState |= deleteState;
            state = State.CLOSING;
            // Flush at once, since the client may open the same name again with its next request.
            scope.connection.run(guarded -> {
                throttled.stopAwaitingBuckets();
                flush();
            });
        }
    }

    /**
     * Closes the producer if its group was deleted and created again. A producer belongs to one group, not to that
     * group's name. The client opens it again after a retryable code, and so reaches the new group.
     *
     * @param current the group that has the name now, or null
     */
    void closeIfReplaced(@Nullable GroupView current) {
        if (current != null && current.groupId() != group.groupId()) {
            closeAsLost("queue group " + group.name() + " was recreated");
        }
        groupReturned |= groupMissing && current != null;
        groupMissing = current == null;
    }

    /** Closes a producer that its shard no longer has. Only a client that has opened it is told to open it again. */
    void closeAsLost(String cause) {
        close(ErrorCode.UNAVAILABLE, internal ? cause : cause + "; open the producer again");
    }

    /**
     * Closes the producer from the gateway's side. Pending publishes get no outcome here; the client can learn it by
     * opening the same name again and repeating them. Does nothing while the producer is still opening.
     */
    void close(ErrorCode code, String message) {
        if (state == State.OPEN || state == State.CLOSING) {
            inFlight.flush();
            client.closed(Refusal.of(code, message));
            leave();
            finish();
        }
    }

    /**
     * Ends the producer because its session has ended. Publishes that wait for a limit rule are dropped. Those that
     * were sent to the shard may still be stored, but the client gets no further outcome.
     */
    void end() {
        if (state != State.CLOSED) {
            throttled.stopAwaitingBuckets();
            leave();
            finish();
        }
    }

    /**
     * Lets a {@link ProducerCloser} send the command that closes the producer, and release the memory of the pending
     * publishes. The closer does not send those publishes again, so one that was lost on its way stays lost.
     */
    private void leave() {
        ShardCommand close = scope.shards.command(route, sender, new CloseProducerCommand(deletesState));
        ProducerCloser.takeOver(scope.shards, route, close, inFlight.handOver());
    }

    /**
     * Unregisters the producer in the gateway, and releases its credit and heap. Charges the operations of an internal
     * producer that has published nothing.
     */
    private void finish() {
        state = State.CLOSED;
        inFlight.end();
        writer.endTrace();
        window.close();
        admission.close();
        throttled.close();
        scope.flow.publishThrottle.forget(grantCredit);
        handles.remove(this, handle);
        heap.close();
        scope.flow.operations.charge(writer.isUnpaid() ? SessionScope.OPERATIONS_EACH : 0);
    }
}
