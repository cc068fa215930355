package io.sluice.gateway.session.pull;

import io.sluice.gateway.session.scope.CancellableTimers;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.PullReceive;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.shards.ShardSilence;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One pull receive from all partitions of a queue, on behalf of a {@link PendingReceive}. It first probes the next
 * partition of a rotation, then the partition that last had messages, and then waits at all partitions. A
 * <em>probe</em> is a request that does not wait for messages. The first response with messages goes to the client. The
 * other requests are cancelled, and their shards requeue any messages that they have already delivered.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedReceive implements PartitionPull.Listener, PulledPartitions.User {
    /** How long the probes may take before all partitions are asked. */
    private static final int PROBE_MS = 100;

    private static final int RECHECK_MS = 500;
    /** How long after the end of its wait the receive fails, if no partition has responded. */
    private static final int FAIL_AFTER_MS = 10_000;

    /** The phases of the receive, in their order. */
    private enum Step {
        NOT_STARTED,
        ROTATION,
        LAST_WITH_MESSAGES,
        ALL,
        DONE
    }

    private final SessionScope scope;
    private final PulledPartitions shared;
    private final PullReceive.ReceiveRequest request;
    private final PartitionPull.Listener client;
    private final CancellableTimers timers;
    private final long untilNs;
    private final Map<Integer, PartitionPull> pending = new HashMap<>();
    /** The partitions that need no further request: they were asked for the whole wait, or refused as unavailable. */
    private final BitSet asked = new BitSet();

    private Step step = Step.NOT_STARTED;
    private int firstPartition;
    /** Whether any partition has responded. */
    private boolean anyResponded;
    /** Whether an available partition could not be asked yet, since the subscription is still being created. */
    private boolean skipped;

    private boolean rechecking;

    /** Joins the subscription's shared state, which may open the subscription, and starts the time of the wait. */
    MergedReceive(
            SessionScope scope,
            PulledPartitions shared,
            PullReceive.ReceiveRequest request,
            PartitionPull.Listener client) {
        this.scope = scope;
        this.shared = shared;
        this.request = request;
        this.client = client;
        this.timers = new CancellableTimers(scope.loop.timers());
        this.untilNs = scope.loop.timers().nowNs() + request.waitMs() * 1_000_000L;
        shared.join(this);
        timers.after(request.waitMs() + PROBE_MS, this::checkTime);
    }

    /**
     * Sends the first request. The caller delays this call while a rate limit or a rule pauses deliveries, and the
     * client then waits as it would at an empty queue.
     */
    void start() {
        if (step == Step.NOT_STARTED) {
            step = Step.ROTATION;
            firstPartition = shared.advanceRotation();
            if (shared.isIdleFor(request)) {
                // A probe is always logged, whereas a long poll of an idle queue can wait in the gateway.
                requestFromAll();
            } else {
                timers.after(PROBE_MS, this::requestFromAll);
                probe(firstPartition);
            }
        }
    }

    private void probe(int partition) {
        if (shared.mayRequest(partition)) {
            asked.set(partition, request.waitMs() == 0);
            pending.put(partition, shared.request(partition, request, 0, this));
        } else {
            afterProbe();
        }
    }

    private void afterProbe() {
        if (step == Step.ROTATION && shared.lastWithMessages >= 0 && shared.lastWithMessages != firstPartition) {
            step = Step.LAST_WITH_MESSAGES;
            probe(shared.lastWithMessages);
        } else {
            requestFromAll();
        }
    }

    /** Asks the partitions that have got the subscription meanwhile, unless the probes are still running. */
    @Override
    public void proceed() {
        if (step == Step.ALL) {
            requestFromAll();
        }
    }

    /**
     * Requests messages for the rest of the wait from each partition that can be asked and was not. Repeats that later
     * while partitions remain, and responds if all are empty.
     */
    private void requestFromAll() {
        step = Step.ALL;
        skipped = false;
        int count = shared.queue.size();
        int before = pending.size();
        for (int i = 0; i < count; i++) {
            int partition = (firstPartition + i) % count;
            if (asked.get(partition) || pending.containsKey(partition)) {
                continue;
            }
            if (shared.mayRequest(partition)) {
                asked.set(partition);
                pending.put(partition, shared.request(partition, request, (int) Math.max(0, leftMs()), this));
            } else {
                skipped |= !shared.isUnavailable(partition);
            }
        }
        scope.flow.operations.settled(pending.size() - before);
        if (asked.cardinality() < count && !rechecking) {
            rechecking = true;
            timers.after(RECHECK_MS, () -> {
                rechecking = false;
                requestFromAll();
            });
        }
        endIfEmpty();
    }

    private long leftMs() {
        return (untilNs - scope.loop.timers().nowNs()) / 1_000_000;
    }

    /**
     * Checks a receive whose wait is over. Responds without messages if it never started. Does the same if some
     * partition has responded, once all others are unavailable or {@link ShardSilence#PATIENCE_MS} have passed since
     * the end of the wait. Fails the receive if none has responded after {@link #FAIL_AFTER_MS}. Otherwise checks again
     * later.
     */
    private void checkTime() {
        boolean onlySilent = !skipped && pending.keySet().stream().allMatch(shared::isUnavailable) && step == Step.ALL;
        if (step == Step.NOT_STARTED || anyResponded && (onlySilent || leftMs() <= -ShardSilence.PATIENCE_MS)) {
            respondEmpty();
        } else if (leftMs() <= -FAIL_AFTER_MS) {
            fail(Refusal.of(
                    ErrorCode.UNAVAILABLE,
                    "shards of " + shared.queue.home().address() + " do not respond; try again"));
        } else {
            timers.after(RECHECK_MS, this::checkTime);
        }
    }

    private void endIfEmpty() {
        if (pending.isEmpty() && anyResponded && !skipped) {
            shared.lastWithMessages = -1;
            respondEmpty();
        }
    }

    private void respondEmpty() {
        cancel();
        client.received(shared.queue.home(), List.of(), new ShardEvent.Received(0, 0, List.of()));
    }

    /**
     * Handles one partition's response. Returns false if the client did not accept the messages, which are then
     * requeued.
     */
    @Override
    public boolean received(QueueRef from, List<Delivered> runs, ShardEvent.Received response) {
        int partition = from.partition();
        pending.remove(partition);
        anyResponded = true;
        if (!runs.isEmpty()) {
            shared.lastWithMessages = partition;
            cancel();
            return client.received(from, runs, response);
        }
        if (step == Step.ALL && asked.get(partition)) {
            endIfEmpty();
        } else {
            afterProbe();
        }
        return true;
    }

    /** Continues without an unavailable partition. Any other refusal fails the whole receive. */
    @Override
    public void refused(QueueRef from, Refusal refusal) {
        if (refusal.code == ErrorCode.UNAVAILABLE) {
            pending.remove(from.partition());
            asked.set(from.partition());
        } else {
            fail(refusal);
        }
    }

    @Override
    public void fail(Refusal refusal) {
        if (step != Step.DONE) {
            scope.flow.operations.settled(shared.queue.size());
            cancel();
            client.refused(shared.queue.home(), refusal);
        }
    }

    /** Ends the receive and its requests, without a response to the client. */
    void cancel() {
        step = Step.DONE;
        timers.cancel();
        shared.leave(this);
        pending.values().forEach(PartitionPull::cancel);
        pending.clear();
    }
}
