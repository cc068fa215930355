package io.sluice.client;

import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.ReceiptsSettled;
import io.sluice.protocol.frame.ReceiptsSettled.State;
import io.sluice.protocol.frame.SettleReceipts;
import io.sluice.protocol.frame.SettleReceipts.Action;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the <em>settlements</em> (acks, nacks, releases and lease extensions) of the messages that a {@link Receiver}
 * has pulled. Each names its message by a {@link Receipt}. Settlements from one iteration of the event loop are
 * batched, and those without a response are retransmitted on the next connection.
 *
 * <p>It also renews the leases of the messages that a pending transaction acks. Otherwise a throttled transaction could
 * lose them to another client, and fail.
 *
 * <p><em>Confined to:</em> the event loop, except where a method says otherwise.
 */
final class ReceiptChannel implements Channel {
    private static final int RETRY_MS = 50;

    /** The delay of the first renewal. Most transactions have their outcome sooner, and need none. */
    private static final int FIRST_KEEP_MS = 100;

    private static final int RENEW_MS = 3_000;
    private static final int KEEP_MS = 10_000;

    private final ClientSession session;
    private final Set<Batch> open = new LinkedHashSet<>();
    private final List<CompletableFuture<Void>> awaitingEnd = new ArrayList<>();
    /** The transactions that were sent for commit, and wait for the first renewal of their leases. */
    private final List<Commit> commits = new ArrayList<>();

    private List<Decision> gathered = new ArrayList<>();
    private @Nullable Link link;
    private @Nullable SluiceException end;

    private record Decision(
            byte[] receipt, Action action, long delayMs, String reason, CompletableFuture<State> outcome) {
        boolean goesWith(Decision other) {
            return action == other.action && delayMs == other.delayMs && reason.equals(other.reason);
        }
    }

    private record Commit(List<byte[]> receipts, CompletableFuture<?> outcome, long untilMs) {}

    /** Settlements with the same action, delay and reason, which are sent in one frame. */
    private static final class Batch {
        final List<Decision> decisions = new ArrayList<>();
        boolean inFlight;

        boolean takes(Decision next) {
            return decisions.size() < SettleReceipts.MAX_RECEIPTS
                    && decisions.get(0).goesWith(next);
        }
    }

    ReceiptChannel(ClientSession session) {
        this.session = session;
    }

    /** Settles a message, and returns a future of the server's result. Any thread. */
    CompletableFuture<State> settle(byte[] receipt, Action action, long delayMs, String reason) {
        Decision decision = new Decision(receipt, action, delayMs, reason, new CompletableFuture<>());
        session.onLoop(() -> gather(decision));
        if (session.callbacks().isClosed()) {
            decision.outcome.completeExceptionally(ClientSession.closed());
        }
        return decision.outcome;
    }

    /** Requeues a message that the application does not see, without waiting for the outcome. */
    void nackMessage(byte[] receipt, Action action) {
        var unused = settle(receipt, action, Nack.QUEUE_BACKOFF, "");
    }

    String reasonOf(Throwable thrown) {
        return ExceptionReasons.of(thrown, session.options());
    }

    /** Renews the leases of a transaction's receipts until it has an outcome, for at most an hour. Any thread. */
    void keepUntil(List<byte[]> receipts, CompletableFuture<?> outcome) {
        if (!receipts.isEmpty()) {
            session.onLoop(() -> {
                if (commits.isEmpty()) {
                    session.later(FIRST_KEEP_MS, () -> {
                        keep(List.copyOf(commits));
                        commits.clear();
                    });
                }
                commits.add(new Commit(receipts, outcome, session.waitTimer().nowMs() + WaitTimer.MAX_HOLD_MS));
            });
        }
    }

    private void keep(List<Commit> due) {
        long nowMs = session.waitTimer().nowMs();
        List<Commit> waiting = due.stream()
                .filter(each -> !each.outcome.isDone() && nowMs < each.untilMs)
                .toList();
        if (waiting.isEmpty() || end != null) {
            return;
        }
        List<byte[]> receipts =
                waiting.stream().flatMap(each -> each.receipts.stream()).toList();
        for (int from = 0;
                link != null && session.has(Features.HOLDS) && from < receipts.size();
                from += SettleReceipts.MAX_RECEIPTS) {
            List<byte[]> part = receipts.subList(from, Math.min(receipts.size(), from + SettleReceipts.MAX_RECEIPTS));
            // A refusal is ignored, because the next renewal makes up for it.
            session.request(
                    link,
                    new PendingRequest(kept -> {}, refusal -> {}),
                    id -> new SettleReceipts(id, Action.KEEP, KEEP_MS, part));
        }
        session.later(RENEW_MS, () -> keep(waiting));
    }

    /** Returns a future that completes when every settlement has a response. Any thread. */
    CompletableFuture<Void> settled() {
        CompletableFuture<Void> all = new CompletableFuture<>();
        session.onLoop(() -> {
            awaitingEnd.add(all);
            completeIfIdle();
        });
        return all;
    }

    private void completeIfIdle() {
        if (open.isEmpty() && gathered.isEmpty()) {
            awaitingEnd.forEach(each -> each.complete(null));
            awaitingEnd.clear();
        }
    }

    private void gather(Decision decision) {
        if (end != null) {
            decision.outcome.completeExceptionally(end);
            return;
        }
        if (gathered.isEmpty()) {
            session.onLoop(this::flush);
        }
        gathered.add(decision);
    }

    private void flush() {
        List<Decision> all = gathered;
        gathered = new ArrayList<>();
        Batch batch = null;
        for (Decision decision : all) {
            if (batch == null || !batch.takes(decision)) {
                batch = new Batch();
                open.add(batch);
            }
            batch.decisions.add(decision);
        }
        List.copyOf(open).forEach(this::send);
    }

    private void send(Batch batch) {
        if (link != null && !batch.inFlight && open.contains(batch)) {
            batch.inFlight = true;
            Decision first = batch.decisions.get(0);
            List<byte[]> receipts =
                    batch.decisions.stream().map(Decision::receipt).toList();
            session.request(
                    link,
                    new PendingRequest(
                            frame -> answered(batch, (ReceiptsSettled) frame), refusal -> refused(batch, refusal)),
                    id -> new SettleReceipts(id, first.action(), first.delayMs(), receipts, first.reason()));
        }
    }

    private void answered(Batch batch, ReceiptsSettled frame) {
        open.remove(batch);
        for (int i = 0; i < batch.decisions.size(); i++) {
            batch.decisions.get(i).outcome().complete(frame.states().get(i));
        }
        completeIfIdle();
    }

    private void refused(Batch batch, Failure refusal) {
        batch.inFlight = false;
        if (refusal.code().retryable()) {
            session.later(Math.max(RETRY_MS, refusal.retryAfterMs()), () -> send(batch));
        } else {
            open.remove(batch);
            fail(batch.decisions, new SluiceException(refusal.code(), refusal.message()));
            completeIfIdle();
        }
    }

    private static void fail(List<Decision> decisions, SluiceException reason) {
        decisions.forEach(decision -> decision.outcome().completeExceptionally(reason));
    }

    @Override
    public void connected(Link newLink) {
        link = newLink;
        List.copyOf(open).forEach(this::send);
    }

    @Override
    public void disconnected() {
        link = null;
        open.forEach(batch -> batch.inFlight = false);
    }

    @Override
    public void ended(SluiceException reason) {
        end = reason;
        open.forEach(batch -> fail(batch.decisions, reason));
        fail(gathered, reason);
        open.clear();
        gathered.clear();
        completeIfIdle();
    }
}
