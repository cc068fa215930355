package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Batches the pending pull requests of one event loop for one queue group. The requests that are to be sent during one
 * iteration of the event loop go to the shard together at its end: in one command, or in several if they exceed
 * {@link #COMMAND_BYTES}.
 *
 * <p>A request is <em>open</em> from {@link #open} until {@link #finished}. {@link #start} passes it to the
 * {@link QueueReceives} of its queue, which decides when it is sent. <em>Confined to:</em> one event loop.
 */
final class GroupReceives {
    /**
     * The size limit of a command, which leaves space for 1,000 requests without filters. It is below 128 KB, the
     * lowest value of {@code log.maxEntryBytes}. A single request needs at most about half of that.
     */
    private static final int COMMAND_BYTES = 103_000;

    /** The maximum size of a request without its filter and options. */
    private static final int REQUEST_BYTES = 103;

    private final PullReceives loopReceives;
    private final ShardLink shards;
    private final Route route;
    private final long sender;
    private final Backoff backoff = new Backoff();
    private final Set<PullReceive> open = new LinkedHashSet<>();
    private final Map<QueueReceives.Source, QueueReceives> queues = new HashMap<>();
    /** The requests to send at the end of this iteration of the event loop. */
    private Set<PullReceive> gathered = new LinkedHashSet<>();

    private long openedCount;

    GroupReceives(PullReceives loopReceives, Route route) {
        this.loopReceives = loopReceives;
        this.shards = loopReceives.shards();
        this.route = route;
        this.sender = shards.senders().add(this::on);
    }

    ShardLink shards() {
        return shards;
    }

    Route route() {
        return route;
    }

    PullReceive open(PullReceive.ReceiveRequest requested, PullReceive.Client client) {
        PullReceive opened = new PullReceive(this, requested, client, ++openedCount);
        open.add(opened);
        return opened;
    }

    boolean isOpen(PullReceive request) {
        return open.contains(request);
    }

    /** Returns whether no request is open. */
    boolean isIdle() {
        return open.isEmpty();
    }

    boolean isQueueIdle(QueueReceives.Source source) {
        QueueReceives queue = queues.get(source);
        return queue != null && queue.isIdle();
    }

    void start(PullReceive request) {
        queues.computeIfAbsent(
                        request.source(), source -> new QueueReceives(shards.timers(), loopReceives.takeIdle(source)))
                .start(request);
    }

    /**
     * Removes a request that has ended.
     *
     * @param served whether it received messages
     */
    void finished(PullReceive request, boolean served) {
        if (open.remove(request)) {
            gathered.remove(request);
            queues.computeIfPresent(request.source(), (id, queue) -> {
                queue.finished(request, served);
                if (queue.isEmpty() && queue.isIdle()) {
                    loopReceives.rememberIdle(id);
                }
                return queue.isEmpty() ? null : queue;
            });
            backoff.succeeded();
            loopReceives.finished(this, request.isCounted());
            if (isIdle()) {
                shards.senders().remove(sender);
            }
        }
    }

    /** Adds the request to the next command, which is sent at the end of this iteration of the event loop. */
    void send(PullReceive request) {
        if (gathered.isEmpty()) {
            loopReceives.turn().atEnd(this::flush);
        }
        gathered.add(request);
    }

    private void flush() {
        List<ReceiveCommand.Request> requests = new ArrayList<>();
        int bytes = 0;
        for (PullReceive each : gathered) {
            ReceiveCommand.Request request = each.request();
            int more = maxBytes(request.spec());
            if (bytes > 0 && bytes + more > COMMAND_BYTES) {
                bytes = 0;
                send(requests);
                requests = new ArrayList<>();
            }
            requests.add(request);
            bytes += more;
        }
        gathered = new LinkedHashSet<>();
        if (!requests.isEmpty()) {
            send(requests);
        }
    }

    private static int maxBytes(SubscriptionSpec spec) {
        int chars = spec.filter().length() + (spec.hasOptions() ? spec.options().length() : 0);
        return REQUEST_BYTES + 3 * chars;
    }

    private void send(List<ReceiveCommand.Request> requests) {
        shards.send(route.shard(), shards.command(route, sender, new ReceiveCommand(requests)));
    }

    /**
     * Handles the refusal of a whole command. After {@code UNAVAILABLE}, the requests are retransmitted after a
     * back-off; any other code fails all open requests. The events for a single request go to its {@link PullReceive}.
     */
    private void on(ShardEvent event) {
        if (!(event instanceof ShardEvent.Failed failed)) {
            return;
        }
        if (failed.code() != ErrorCode.UNAVAILABLE) {
            List.copyOf(open).forEach(request -> request.refused(Refusal.of(failed)));
        } else {
            backoff.retryOnce(shards.timers(), this::retry);
        }
    }

    private void retry() {
        backoff.resent();
        open.forEach(PullReceive::repeat);
    }
}
