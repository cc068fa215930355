package io.sluice.gateway.session;

import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.shards.PullReceive;
import io.sluice.gateway.shards.PullReceives;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.session.Reservation;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.Received.Item;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.Verdict;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One RECEIVE of a client, until it is answered. <em>Confined to:</em> the connection's event loop. */
final class PendingReceive implements PullReceive.Client, PartitionPull.Listener {
    private static final int MOST_BYTES = 1 << 20;

    private final SessionScope scope;
    private final Receipts receipts;
    private final QueueRef queue;
    private final int requestId;
    private final Runnable answered;
    private final Runnable ask = this::ask;
    private @Nullable PullReceive asked;
    private @Nullable MergedReceive merged;
    private PullReceive.@Nullable Wish wish;
    private long startedNs;
    private int partitions;
    private boolean cancelled;

    /** @param answered told when the client has its answer, or wants none */
    PendingReceive(SessionScope scope, Receipts receipts, QueueRef queue, int requestId, Runnable answered) {
        this.scope = scope;
        this.receipts = receipts;
        this.queue = queue;
        this.requestId = requestId;
        this.answered = answered;
    }

    void start(Receive wanted, long presence) {
        if (cancelled) {
            return;
        }
        boolean paused = scope.flow.deliverPace.paused();
        if (wanted.waitMs() == 0 && (paused || scope.rules.pauseOf(rules()) != null)) {
            answer(List.of(), 0);
            return;
        }
        open(wish(wanted, presence));
    }

    private void open(PullReceive.Wish wished) {
        wish = wished;
        startedNs = scope.loop.timers().nowNs();
        PulledPartitions source = PulledPartitions.of(scope, queue, wished.subscription());
        partitions = source == null ? 1 : source.queue.size();
        String problem = source == null ? null : source.queue.problem(wished.subscription());
        if (problem != null) {
            refused(ErrorCode.FORBIDDEN, problem);
            return;
        }
        merged = source == null ? null : new MergedReceive(scope, source, wished, this);
        asked = source == null
                ? scope.loop.pulls().open(queue.route(scope.shards, scope.principal.tenantId()), wished, this)
                : null;
        if (asked == null && merged == null) {
            refused(
                    ErrorCode.THROTTLED,
                    PullReceives.MOST_OF_TENANT + " pull receives of this tenant wait here already; answer them first");
        } else if (scope.flow.deliverPace.paused()) {
            scope.flow.deliverPace.await(ask);
        } else {
            ask();
        }
    }

    private void ask() {
        if (scope.rules.holds(rules(), ask)) {
            return;
        }
        if (asked != null) {
            asked.start();
        } else if (merged != null) {
            merged.start();
        }
    }

    /** If its queue has more partitions now, it spends the rest of its wait at all of them. */
    void followGrowth() {
        PullReceive.Wish old = wish;
        if (old != null && !cancelled && PartitionedQueue.count(scope, queue) > partitions) {
            withdraw();
            int leftMs = (int) Math.max(0, old.waitMs() - (scope.loop.timers().nowNs() - startedNs) / 1_000_000);
            open(old.at(old.queueId(), leftMs));
        }
    }

    private void withdraw() {
        if (asked != null) {
            asked.cancel();
        } else if (merged != null) {
            merged.cancel();
        }
    }

    private List<RuleGate> rules() {
        return scope.rules.deliverGates(queue.group(), queue.queue());
    }

    private PullReceive.Wish wish(Receive wanted, long presence) {
        ClientConnection.BatchRoom step = SessionRules.step(rules());
        int mostBytes = (int) Math.min(MOST_BYTES, step.bytes());
        long mostCount = Math.min(step.count(), scope.flow.gate.pullRoom());
        return new PullReceive.Wish(
                queue.queueId(),
                wanted.spec().withPresence(presence),
                Math.min(wanted.maxMessages(), (int) Math.min(Receive.MAX_MESSAGES, mostCount)),
                wanted.maxBytes() == 0 ? mostBytes : Math.min(wanted.maxBytes(), mostBytes),
                Math.min(wanted.waitMs(), Receive.MAX_WAIT_MS),
                wanted.leaseMs() == 0 ? Receive.DEFAULT_LEASE_MS : Math.min(wanted.leaseMs(), Receive.MAX_LEASE_MS),
                scope.link.hasVisibilityTimeouts()
                        && FormatFeature.VISIBILITY_TIMEOUTS.isIn(
                                scope.loop.directory().version()));
    }

    void cancel() {
        cancelled = true;
        answered.run();
        scope.rules.forget(ask);
        withdraw();
    }

    @Override
    public boolean received(List<Delivered> runs, ShardEvent.Received answer) {
        return received(queue, runs, answer);
    }

    @Override
    public boolean received(QueueRef from, List<Delivered> runs, ShardEvent.Received answer) {
        int count = 0;
        long bytes = 0;
        long textBytes = 0;
        for (Delivered run : runs) {
            count += run.count();
            bytes += run.messages().remaining();
            textBytes += scope.textBytes(run.messages(), run.count());
        }
        if (count == 0) {
            // It was written to the log all the same: a client that asks an empty queue in a loop is held to its rate.
            scope.flow.operations.charge(1);
        }
        boolean isShort = bytes > 0 && scope.peer.memory().unsent().mustWaitFor(bytes);
        Reservation text = isShort ? null : scope.reserveAnswer(textBytes);
        if (text == null) {
            refused(ErrorCode.THROTTLED, "the node is short of memory, and this tenant's clients hold much of it");
            return false;
        }
        SessionRules.take(rules(), count, bytes);
        if (count > 0 && scope.flow.gate.takeDeliver(count, bytes) instanceof Verdict.Paced paced) {
            scope.flow.deliverPace.pause(paced);
            scope.tellDeliverThrottled();
        }
        answer(items(from, runs, answer), from.partition());
        text.sent();
        return true;
    }

    @Override
    public void refused(QueueRef from, ErrorCode code, String message) {
        refused(code, message);
    }

    @Override
    public void refused(ErrorCode code, String message) {
        answered.run();
        scope.refuse(requestId, code, queue.explain(message));
    }

    private void answer(List<Item> items, int partition) {
        scope.rules.forget(ask);
        answered.run();
        scope.link.send(new Received(requestId, items, partition));
    }

    /** @param answer has the same tags as the runs, but perhaps cut elsewhere */
    private List<Item> items(QueueRef from, List<Delivered> runs, ShardEvent.Received answer) {
        List<Item> items = new ArrayList<>();
        // Older nodes refuse a receipt with a note.
        boolean takesNotes =
                FormatFeature.RECEIPT_NOTES.isIn(scope.loop.directory().version());
        Iterator<ShardEvent.Received.Part> next = answer.parts().iterator();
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
                        receipts.seal(new Receipts.Place(
                                from.groupId(), from.queueId(), answer.subscriptionId(), tag, position, note)),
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
}
