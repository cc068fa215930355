package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.CancelReceive;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Receive;
import io.sluice.protocol.frame.Received;
import io.sluice.protocol.frame.SettleReceipts.Action;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the pull requests of a client's {@link Receiver}s, and retries those without a response after a reconnect. One
 * call of {@code receive} may take several requests.
 *
 * <p>Pulled messages are <em>leased</em>: unless they are settled in time, they return to the queue. A lease begins on
 * the server, at some time after the request. So a response that took longer than the lease may contain messages that
 * other clients have by now. Such messages are released. To make that rare, one request waits for at most three
 * quarters of the lease, where a lease counts as at least 2 s.
 *
 * <p><em>Confined to:</em> the event loop, except where a method says otherwise.
 */
final class PullChannel implements Channel {
    private static final int RETRY_MS = 50;
    private static final int WATCH_MS = 250;
    /** No response counts as late before this time. Otherwise all responses would, with a very short lease. */
    private static final int MIN_RESPONSE_MS = 2_000;

    private final ClientSession session;
    private final ReceiptChannel receipts;
    private final ReceivedMessageDecoder messages;
    private final Set<PendingReceive> pending = new LinkedHashSet<>();
    private @Nullable Link link;
    private @Nullable SluiceException end;
    private boolean watching;

    /** A receive that has no result yet. It may take several requests. */
    private static final class PendingReceive {
        final Receive parameters;
        final long untilNs;
        final CompletableFuture<List<ReceivedMessage>> result = new CompletableFuture<>();
        /** The id of the request in flight, or 0 if there is none. */
        int requestId;

        long sentNs;

        PendingReceive(Receive parameters, long untilNs) {
            this.parameters = parameters;
            this.untilNs = untilNs;
        }

        long leftMs() {
            return Math.max(0, (untilNs - System.nanoTime() + 999_999) / 1_000_000);
        }

        long responseTimeoutMs() {
            return Math.max(parameters.leaseMs(), MIN_RESPONSE_MS);
        }

        int nextWaitMs() {
            return (int) Math.min(Math.min(Receive.MAX_WAIT_MS, responseTimeoutMs() * 3 / 4), leftMs());
        }

        boolean isLate() {
            return (System.nanoTime() - sentNs) / 1_000_000 >= responseTimeoutMs();
        }
    }

    PullChannel(ClientSession session, ReceiptChannel receipts) {
        this.session = session;
        this.receipts = receipts;
        this.messages = new ReceivedMessageDecoder(session, receipts);
    }

    /** Any thread. */
    boolean isLoop() {
        return session.isLoop();
    }

    /** Starts to pull messages, and returns a future of them. Any thread. */
    CompletableFuture<List<ReceivedMessage>> receive(
            String queue, SubscriptionSpec subscription, int maxMessages, long waitMs, int leaseMs) {
        Receive parameters =
                new Receive(0, maxMessages, session.options().maxFrameBytes() / 2, 0, leaseMs, queue, subscription);
        PendingReceive receive = new PendingReceive(
                parameters, System.nanoTime() + Math.min(waitMs, Long.MAX_VALUE / 4_000_000) * 1_000_000);
        var unused = receive.result.whenComplete((received, failure) -> {
            if (receive.result.isCancelled()) {
                session.onLoop(() -> cancel(receive));
            }
        });
        session.onLoop(() -> start(receive));
        if (session.callbacks().isClosed()) {
            receive.result.completeExceptionally(ClientSession.closed());
        }
        return receive.result;
    }

    private void start(PendingReceive receive) {
        if (end != null) {
            receive.result.completeExceptionally(end);
        } else {
            pending.add(receive);
            send(receive);
        }
    }

    private void send(PendingReceive receive) {
        Link on = link;
        if (on == null) {
            watch();
        } else if (pending.contains(receive) && receive.requestId == 0) {
            PendingRequest request = new PendingRequest(
                    frame -> received(receive, (Received) frame), refusal -> refused(receive, refusal));
            session.request(on, request, id -> {
                receive.requestId = id;
                receive.sentNs = System.nanoTime();
                return new Receive(
                        id,
                        receive.parameters.maxMessages(),
                        receive.parameters.maxBytes(),
                        receive.nextWaitMs(),
                        receive.parameters.leaseMs(),
                        receive.parameters.queue(),
                        receive.parameters.spec());
            });
        }
    }

    private void received(PendingReceive receive, Received frame) {
        receive.requestId = 0;
        if (receive.result.isDone()) {
            pending.remove(receive);
            release(frame);
        } else if (!frame.items().isEmpty() && receive.isLate()) {
            release(frame);
            refused(
                    receive,
                    new Failure(0, ErrorCode.UNAVAILABLE, "the response arrived after the lease expired: retry"));
        } else if (frame.items().isEmpty() && receive.leftMs() > 0) {
            // One request waits for less time than the application allows, so send another.
            send(receive);
        } else {
            pending.remove(receive);
            receive.result.complete(
                    messages.of(Partitions.queue(receive.parameters.queue(), frame.partition()), frame.items()));
        }
    }

    private void release(Received frame) {
        frame.items().forEach(item -> receipts.nackMessage(item.receipt(), Action.RELEASE));
    }

    private void refused(PendingReceive receive, Failure refusal) {
        receive.requestId = 0;
        if (refusal.code().retryable() && receive.leftMs() > 0) {
            session.later(Math.max(RETRY_MS, refusal.retryAfterMs()), () -> send(receive));
        } else {
            pending.remove(receive);
            receive.result.completeExceptionally(new SluiceException(refusal.code(), refusal.message()));
        }
    }

    private void cancel(PendingReceive receive) {
        pending.remove(receive);
        if (link != null && receive.requestId != 0) {
            link.send(new CancelReceive(receive.requestId));
        }
    }

    @Override
    public void connected(Link newLink) {
        link = newLink;
        List.copyOf(pending).forEach(this::send);
    }

    @Override
    public void disconnected() {
        link = null;
        pending.forEach(receive -> receive.requestId = 0);
        watch();
    }

    /** Times out receives while there is no connection, because no server can end their waits. */
    private void watch() {
        if (!watching && link == null && !pending.isEmpty()) {
            watching = true;
            session.later(WATCH_MS, () -> {
                watching = false;
                expire();
                watch();
            });
        }
    }

    private void expire() {
        long graceNs = session.options().connectTimeoutMs() * 1_000_000;
        long nowNs = System.nanoTime();
        for (PendingReceive receive : List.copyOf(pending)) {
            if (link == null && nowNs - receive.untilNs > graceNs) {
                pending.remove(receive);
                receive.result.completeExceptionally(
                        new SluiceException(ErrorCode.UNAVAILABLE, "there is no connection to a server"));
            }
        }
    }

    @Override
    public void ended(SluiceException reason) {
        end = reason;
        pending.forEach(receive -> receive.result.completeExceptionally(reason));
        pending.clear();
    }
}
