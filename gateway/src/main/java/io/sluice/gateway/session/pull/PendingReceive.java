package io.sluice.gateway.session.pull;

import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.memory.BufferAccount;
import io.sluice.gateway.session.lookup.PartitionedQueue;
import io.sluice.gateway.session.scope.Receipts;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.PullReceive;
import io.sluice.gateway.shards.PullReceives;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.Route;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Operations.Pull;
import io.sluice.gateway.spi.Operations.Pulled;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.session.ReceiveWait;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received.Item;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand.Settlement;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One RECEIVE of a client, from its admission by {@link PullSession} until its response. It asks one shard, or all
 * partitions through a {@link MergedReceive}, and gives each message a receipt. The <em>text</em> of messages is their
 * form in a JSON protocol, which needs memory of its own.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class PendingReceive implements PullReceive.Client, PartitionPull.Listener {
    private static final int MAX_BYTES = 1 << 20;

    private static final String NO_MEMORY =
            "the node has no memory for a response of this size now: try again, or request fewer messages";
    final Promise<Pulled> result = Promise.promise();

    private final SessionScope scope;
    private final Receipts receipts;
    private final PulledSubscriptions subscriptions;
    private final QueueRef queue;
    private final Runnable onDone;
    private final Runnable startRequest = this::startRequest;
    /** The request to the shard, if the receive reads one shard; otherwise null. */
    private @Nullable PullReceive single;

    /** The requests to the partitions, if the receive reads several; otherwise null. */
    private @Nullable MergedReceive merged;
    /** The request within the limits of the node and the tenant; null until the receive has started. */
    private PullReceive.@Nullable ReceiveRequest request;
    /** The response that waits for memory, or null. */
    private @Nullable Response unsent;

    private long startedNs;
    private int partitionCount;
    private boolean cancelled;

    /**
     * Creates the receive, which sends nothing before {@link #start}.
     *
     * @param onDone called when the client gets its response, or cancels the request; possibly more than once
     */
    PendingReceive(
            SessionScope scope, Receipts receipts, PulledSubscriptions subscriptions, QueueRef queue, Runnable onDone) {
        this.scope = scope;
        this.receipts = receipts;
        this.subscriptions = subscriptions;
        this.queue = queue;
        this.onDone = onDone;
    }

    /**
     * Starts the receive. If a delivery rate is exceeded, waits for that rate; a receive without a wait gets an empty
     * response instead.
     *
     * @param sessionState the sender number of the session state through which the connection may own the queue, or 0
     */
    void start(Pull pull, long sessionState) {
        if (cancelled) {
            return;
        }
        boolean paused = scope.flow.deliverThrottle.paused();
        if (pull.waitMs() == 0 && (paused || scope.rules.pauseOf(rules()) != null)) {
            respond(List.of(), 0);
            return;
        }
        open(toRequest(pull, sessionState));
    }

    private void open(PullReceive.ReceiveRequest next) {
        request = next;
        startedNs = scope.loop.timers().nowNs();
        PulledPartitions shared = subscriptions.findOrCreate(scope, queue, next.subscription());
        partitionCount = shared == null ? 1 : shared.queue.size();
        String problem = shared == null ? null : shared.queue.problem(next.subscription());
        if (problem != null) {
            refused(Refusal.of(ErrorCode.FORBIDDEN, problem));
            return;
        }
        merged = shared == null ? null : new MergedReceive(scope, shared, next, this);
        single = shared == null ? scope.loop.pulls().open(scope.route(queue), next, this) : null;
        if (single == null && merged == null) {
            refused(Refusal.of(
                    ErrorCode.THROTTLED,
                    PullReceives.MAX_OF_TENANT
                            + " pull receives of this tenant are already waiting: open fewer at once"));
        } else if (scope.flow.deliverThrottle.paused()) {
            scope.flow.deliverThrottle.await(startRequest);
        } else {
            startRequest();
        }
    }

    private void startRequest() {
        if (scope.rules.holds(rules(), startRequest)) {
            return;
        }
        if (single != null) {
            single.start();
        } else if (merged != null) {
            merged.start();
        }
    }

    /** Spends the rest of the wait at all partitions, if the queue has more partitions now. */
    void followNewPartitions() {
        PullReceive.ReceiveRequest old = request;
        if (old != null && !cancelled && unsent == null && PartitionedQueue.count(scope, queue) > partitionCount) {
            withdraw();
            int leftMs = (int) Math.max(0, old.waitMs() - (scope.loop.timers().nowNs() - startedNs) / 1_000_000);
            open(old.at(old.queueId(), leftMs));
        }
    }

    /** Cancels the request to the shards, or releases the messages that it has already received. */
    private void withdraw() {
        if (unsent != null) {
            unsent.releaseMessages();
        } else if (single != null) {
            single.cancel();
        } else if (merged != null) {
            merged.cancel();
        }
    }

    private List<RuleGate> rules() {
        return scope.rules.deliverGates(queue.group(), queue.queue());
    }

    /** Returns the length of the lease: the default for 0, and at most the protocol's maximum. */
    static int leaseMsOf(Pull pull) {
        return pull.leaseMs() == 0 ? Receive.DEFAULT_LEASE_MS : Math.min(pull.leaseMs(), Receive.MAX_LEASE_MS);
    }

    private PullReceive.ReceiveRequest toRequest(Pull pull, long sessionState) {
        ClientConnection.BatchLimit step = SessionRules.step(rules());
        int maxBytes = (int) Math.min(MAX_BYTES, step.bytes());
        long maxCount = Math.min(step.count(), scope.flow.gate.pullRoom());
        return new PullReceive.ReceiveRequest(
                queue.queueId(),
                pull.spec().withPresence(sessionState),
                Math.min(pull.maxMessages(), (int) Math.min(Receive.MAX_MESSAGES, maxCount)),
                pull.maxBytes() == 0 ? maxBytes : Math.min(pull.maxBytes(), maxBytes),
                Math.min(pull.waitMs(), Receive.MAX_WAIT_MS),
                leaseMsOf(pull),
                scope.protocolHas(Trait.VISIBILITY_TIMEOUTS) && scope.clusterAllows(FormatFeature.VISIBILITY_TIMEOUTS));
    }

    /** Cancels the receive, and releases any messages that it has received. Does not complete {@link #result}. */
    void cancel() {
        cancelled = true;
        onDone.run();
        scope.rules.forget(startRequest);
        withdraw();
    }

    @Override
    public boolean received(List<Delivered> runs, ShardEvent.Received response) {
        return received(queue, runs, response);
    }

    /**
     * Sends the messages to the client, now or when there is memory for their text. If that takes too long, releases
     * them and refuses the receive. Returns false, after refusing the receive, if there is no memory for the messages
     * themselves.
     */
    @Override
    public boolean received(QueueRef from, List<Delivered> runs, ShardEvent.Received response) {
        Response whole = new Response(from, runs, response);
        if (whole.count == 0) {
            // The empty receive was logged all the same, so a client that polls an empty queue is limited by its rate.
            scope.flow.operations.charge(1);
        }
        BufferAccount memory = scope.peer.memory().unsent();
        boolean lacksMemory = whole.bytes > 0 && memory.mustWaitFor(whole.bytes);
        if (lacksMemory && !(whole.textBytes > 0 && memory.fitsBesideLoan(whole.bytes))) {
            refused(Refusal.of(ErrorCode.THROTTLED, NO_MEMORY));
            return false;
        }
        Reservation text = scope.reserveResponse(whole.textBytes, null);
        if (text == null) {
            whole.awaitMemory();
        } else {
            whole.send(text);
        }
        return true;
    }

    @Override
    public void refused(QueueRef from, Refusal refusal) {
        refused(refusal);
    }

    @Override
    public void refused(Refusal refusal) {
        onDone.run();
        result.tryFail(queue.explain(refusal));
    }

    private void respond(List<Item> items, int partition) {
        scope.rules.forget(startRequest);
        onDone.run();
        result.tryComplete(new Pulled(items, partition));
    }

    /**
     * Returns the messages for the client, each with its receipt.
     *
     * @param response has the same tags as the runs, but may group them differently
     */
    private List<Item> items(QueueRef from, List<Delivered> runs, ShardEvent.Received response) {
        List<Item> items = new ArrayList<>();
        // Older nodes refuse a receipt with a note.
        boolean takesNotes = scope.clusterAllows(FormatFeature.RECEIPT_NOTES);
        Iterator<ShardEvent.Received.Part> next = response.parts().iterator();
        ShardEvent.Received.Part part = null;
        for (Delivered run : runs) {
            Map<Long, byte[]> notes = scope.trace.pulled(queue, run);
            ByteBuffer messages = run.messages();
            int at = messages.position();
            for (long tag = run.firstTag(); tag < run.firstTag() + run.count(); tag++) {
                while (part == null || tag >= part.firstTag() + part.count()) {
                    part = next.next();
                }
                int size = MessageFormat.sizeBytes(messages, at);
                long position = part.firstPosition() + tag - part.firstTag();
                byte[] note = takesNotes ? notes.get(tag) : null;
                items.add(new Item(
                        receipts.seal(new Receipts.Delivery(
                                from.groupId(), from.queueId(), response.subscriptionId(), tag, position, note)),
                        run.deliveryCount(),
                        run.timestampMs(),
                        part.firstDeliveredMs(),
                        run.deadLetter(),
                        messages.slice(at, size),
                        run.offsetOf(tag),
                        run.failureCount()));
                at += size;
            }
        }
        return items;
    }

    /**
     * The messages that the shard has delivered. If there is no memory to convert them to text, they wait for a loan of
     * memory.
     */
    private final class Response implements Runnable {
        private final QueueRef from;
        private final ShardEvent.Received event;
        private List<Delivered> runs;
        private int count;
        private long bytes;
        private long textBytes;
        /** Whether the wait for memory has been so long that the leases must be extended before the response. */
        private boolean renewsLease;

        Response(QueueRef from, List<Delivered> runs, ShardEvent.Received event) {
            this.from = from;
            this.runs = runs;
            this.event = event;
            for (Delivered run : runs) {
                count += run.count();
                bytes += run.messages().remaining();
                textBytes += scope.textBytes(run.messages(), run.count());
            }
        }

        void send(Reservation text) {
            SessionRules.take(rules(), count, bytes);
            if (count > 0 && scope.flow.gate.takeDeliver(count, bytes) instanceof Verdict.Paced throttled) {
                scope.flow.deliverThrottle.pause(throttled);
                scope.notifyDeliverThrottled();
            }
            respond(items(from, runs, event), from.partition());
            text.sent();
        }

        void awaitMemory() {
            unsent = this;
            scope.peer.chargeUnsent(bytes);
            long elapsedMs = (scope.loop.timers().nowNs() - startedNs) / 1_000_000;
            refuseAfter(ReceiveWait.maxMs(leaseMs(), elapsedMs));
            run();
        }

        private int leaseMs() {
            return Objects.requireNonNull(request).leaseMs();
        }

        /**
         * Refuses the receive if it still waits after this time. Uses short timers, since a timer keeps the connection
         * on the heap.
         */
        private void refuseAfter(int leftMs) {
            int stepMs = Math.min(leftMs, ReceiveWait.RENEW_AFTER_MS);
            scope.loop.timers().after(stepMs, () -> {
                if (unsent != null && leftMs > stepMs) {
                    renewsLease = true;
                    refuseAfter(leftMs - stepMs);
                } else if (unsent != null) {
                    releaseMessages();
                    refused(Refusal.of(ErrorCode.THROTTLED, NO_MEMORY));
                }
            });
        }

        /** Sends the waiting response if there is memory for its text now. Otherwise it is called again later. */
        @Override
        public void run() {
            Reservation text = scope.reserveResponse(textBytes, this);
            if (text != null) {
                unsent = null;
                if (renewsLease) {
                    settleAll(SettleReceiptsCommand.Action.EXTEND, leaseMs());
                }
                send(text);
                endWait();
            }
        }

        /** Ends the wait for memory. Drops the messages, which a remaining timer would otherwise keep on the heap. */
        private void endWait() {
            unsent = null;
            runs = List.of();
            scope.peer.chargeUnsent(-bytes);
            Reservation.cancelOutput(scope.peer, this);
        }

        /**
         * Releases the messages without a failure. If the shard does not apply that, they are requeued when their lease
         * ends.
         */
        void releaseMessages() {
            endWait();
            settleAll(SettleReceiptsCommand.Action.RELEASE, 0);
        }

        private void settleAll(SettleReceiptsCommand.Action action, int delayMs) {
            scope.flow.operations.settled(count);
            Route route = scope.route(from);
            for (ShardEvent.Received.Part part : event.parts()) {
                for (int i = 0; i < part.count(); i++) {
                    Settlement settlement = new Settlement(
                            from.queueId(),
                            event.subscriptionId(),
                            part.firstTag() + i,
                            part.firstPosition() + i,
                            action,
                            delayMs);
                    scope.loop.receipts().settle(route, settlement, null, held -> {});
                }
            }
        }
    }
}
