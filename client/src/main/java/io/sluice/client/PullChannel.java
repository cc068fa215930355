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
 * Sends a client's pull receives, and repeats those without a response after a reconnect.
 *
 * <p>A lease begins on the server, at some time after the request. So a response that took longer than the lease may
 * contain messages that other clients have by now. Such messages are released. To make that rare, one request waits for
 * at most three quarters of a lease.
 *
 * <p><em>Confined to:</em> the event loop, except where a method says otherwise.
 */
final class PullChannel implements Channel {
    private static final int RETRY_MS = 50;
    private static final int WATCH_MS = 250;
    /** No response counts as late before this time. Otherwise all responses would, with a very short lease. */
    private static final int LEAST_ANSWER_MS = 2_000;

    private final ClientSession session;
    private final ReceiptChannel receipts;
    private final ReceivedMessages messages;
    private final Set<Asked> asked = new LinkedHashSet<>();
    private @Nullable Link link;
    private @Nullable SluiceException end;
    private boolean watching;

    /** A receive that has no result yet. It may take several requests. */
    private static final class Asked {
        final Receive wish;
        final long untilNs;
        final CompletableFuture<List<ReceivedMessage>> answer = new CompletableFuture<>();
        /** The id of the request in flight, or 0 if there is none. */
        int requestId;

        long sentNs;

        Asked(Receive wish, long untilNs) {
            this.wish = wish;
            this.untilNs = untilNs;
        }

        long leftMs() {
            return Math.max(0, (untilNs - System.nanoTime() + 999_999) / 1_000_000);
        }

        long answerWithinMs() {
            return Math.max(wish.leaseMs(), LEAST_ANSWER_MS);
        }

        int nextWaitMs() {
            return (int) Math.min(Math.min(Receive.MAX_WAIT_MS, answerWithinMs() * 3 / 4), leftMs());
        }

        boolean isLate() {
            return (System.nanoTime() - sentNs) / 1_000_000 >= answerWithinMs();
        }
    }

    PullChannel(ClientSession session, ReceiptChannel receipts) {
        this.session = session;
        this.receipts = receipts;
        this.messages = new ReceivedMessages(session, receipts);
    }

    /** Any thread. */
    boolean isLoop() {
        return session.isLoop();
    }

    /** Starts a pull receive. Any thread. */
    CompletableFuture<List<ReceivedMessage>> receive(
            String queue, SubscriptionSpec subscription, int maxMessages, long waitMs, int leaseMs) {
        Receive wish =
                new Receive(0, maxMessages, session.options().maxFrameBytes() / 2, 0, leaseMs, queue, subscription);
        Asked one = new Asked(wish, System.nanoTime() + Math.min(waitMs, Long.MAX_VALUE / 4_000_000) * 1_000_000);
        var unused = one.answer.whenComplete((received, failure) -> {
            if (one.answer.isCancelled()) {
                session.onLoop(() -> cancel(one));
            }
        });
        session.onLoop(() -> ask(one));
        if (session.callbacks().isClosed()) {
            one.answer.completeExceptionally(ClientSession.closed());
        }
        return one.answer;
    }

    private void ask(Asked one) {
        if (end != null) {
            one.answer.completeExceptionally(end);
        } else {
            asked.add(one);
            send(one);
        }
    }

    private void send(Asked one) {
        Link on = link;
        if (on == null) {
            watch();
        } else if (asked.contains(one) && one.requestId == 0) {
            PendingRequest request =
                    new PendingRequest(frame -> received(one, (Received) frame), refusal -> refused(one, refusal));
            session.request(on, request, id -> {
                one.requestId = id;
                one.sentNs = System.nanoTime();
                return new Receive(
                        id,
                        one.wish.maxMessages(),
                        one.wish.maxBytes(),
                        one.nextWaitMs(),
                        one.wish.leaseMs(),
                        one.wish.queue(),
                        one.wish.spec());
            });
        }
    }

    private void received(Asked one, Received frame) {
        one.requestId = 0;
        if (one.answer.isDone()) {
            asked.remove(one);
            release(frame);
        } else if (!frame.items().isEmpty() && one.isLate()) {
            release(frame);
            refused(one, new Failure(0, ErrorCode.UNAVAILABLE, "the response arrived after the lease expired: retry"));
        } else if (frame.items().isEmpty() && one.leftMs() > 0) {
            // One request waits for less time than the application allows, so send another.
            send(one);
        } else {
            asked.remove(one);
            one.answer.complete(messages.of(Partitions.queue(one.wish.queue(), frame.partition()), frame.items()));
        }
    }

    private void release(Received frame) {
        frame.items().forEach(item -> receipts.giveBack(item.receipt(), Action.RELEASE));
    }

    private void refused(Asked one, Failure refusal) {
        one.requestId = 0;
        if (refusal.code().retryable() && one.leftMs() > 0) {
            session.later(Math.max(RETRY_MS, refusal.retryAfterMs()), () -> send(one));
        } else {
            asked.remove(one);
            one.answer.completeExceptionally(new SluiceException(refusal.code(), refusal.message()));
        }
    }

    private void cancel(Asked one) {
        asked.remove(one);
        if (link != null && one.requestId != 0) {
            link.send(new CancelReceive(one.requestId));
        }
    }

    @Override
    public void connected(Link newLink) {
        link = newLink;
        List.copyOf(asked).forEach(this::send);
    }

    @Override
    public void disconnected() {
        link = null;
        asked.forEach(one -> one.requestId = 0);
        watch();
    }

    /** Times out receives while there is no connection, because no server can end their waits. */
    private void watch() {
        if (!watching && link == null && !asked.isEmpty()) {
            watching = true;
            session.later(WATCH_MS, () -> {
                watching = false;
                expire();
                watch();
            });
        }
    }

    private void expire() {
        long patienceNs = session.options().connectTimeoutMs() * 1_000_000;
        long nowNs = System.nanoTime();
        for (Asked one : List.copyOf(asked)) {
            if (link == null && nowNs - one.untilNs > patienceNs) {
                asked.remove(one);
                one.answer.completeExceptionally(
                        new SluiceException(ErrorCode.UNAVAILABLE, "there is no connection to a server"));
            }
        }
    }

    @Override
    public void ended(SluiceException reason) {
        end = reason;
        asked.forEach(one -> one.answer.completeExceptionally(reason));
        asked.clear();
    }
}
