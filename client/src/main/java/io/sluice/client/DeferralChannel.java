package io.sluice.client;

import io.sluice.protocol.Decision;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.ScheduleOutcome;
import io.sluice.protocol.ScheduleSection;
import io.sluice.protocol.frame.CheckPrepared;
import io.sluice.protocol.frame.Decide;
import io.sluice.protocol.frame.Decided;
import io.sluice.protocol.frame.DeferredListed;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.ListDeferred;
import io.sluice.protocol.frame.ListSchedules;
import io.sluice.protocol.frame.SchedulesListed;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's requests about <em>deferred</em> messages, which are stored but have not entered their queue: a
 * scheduled message waits for its time, and a prepared message for a commit. A <em>decision</em> cancels, commits or
 * rolls back such a message. A <em>list</em> reads one page of them. A <em>check</em> fetches the overdue prepared
 * messages for a {@link PreparedChecker}.
 *
 * <p>Each request is retried after a lost connection or a retryable refusal, until it has a response, its future is
 * cancelled, or the client ends. A retried decision carries the random token of the first attempt, so it gets the same
 * outcome.
 *
 * <p><em>Confined to:</em> the event loop, except where a method says otherwise.
 */
final class DeferralChannel implements Channel {
    /** The limit of requests in flight. Further requests wait here, because the server limits them per connection. */
    private static final int MAX_SENT_COUNT = 1_024;

    private static final long MIN_RETRY_MS = 50;
    private static final long MAX_RETRY_MS = 1_000;

    private final ClientSession session;
    private final Deque<Request<?>> waiting = new ArrayDeque<>();
    private final Set<Request<?>> sent = new LinkedHashSet<>();
    /** The futures of all requests without an outcome. Safe for any thread. */
    private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
    /** The futures of the decisions without an outcome. Safe for any thread. */
    private final Set<CompletableFuture<?>> decisions = ConcurrentHashMap.newKeySet();

    private @Nullable Link link;
    private volatile @Nullable SluiceException end;

    private record Request<T>(
            Function<Integer, Frame> frame,
            Function<Frame, T> reader,
            CompletableFuture<T> outcome,
            JitteredBackoff backoff) {
        void complete(Frame response) {
            try {
                outcome.complete(reader.apply(response));
            } catch (DamagedBodyException e) {
                outcome.completeExceptionally(e);
            }
        }
    }

    DeferralChannel(ClientSession session) {
        this.session = session;
    }

    static String unsupported(long feature) {
        return ClientSession.unsupported(
                feature == Features.SCHEDULES ? "replaced and repeating schedules" : "scheduled and prepared messages");
    }

    /** @throws IllegalArgumentException if the text cannot be an id or an owner */
    static void requireName(String what, String text) {
        String problem = Deferral.nameProblem(what, text);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** Cancels, commits or rolls back a message. Any thread. */
    CompletableFuture<DeferralOutcome> decide(String queue, String id, Decision decision) {
        return decide(queue, id, decision, Function.identity());
    }

    /** Makes a message due, or pauses or resumes a schedule. Any thread. */
    CompletableFuture<ScheduleOutcome> change(String queue, String id, Decision decision) {
        return decide(queue, id, decision, response -> ScheduleOutcome.of(decision, response));
    }

    private <T> CompletableFuture<T> decide(
            String queue, String id, Decision decision, Function<DeferralOutcome, T> meaning) {
        String address = QueueAddress.of(queue).toString();
        requireName("id", id);
        long token = ThreadLocalRandom.current().nextLong();
        return track(
                decisions,
                ask(
                        number -> new Decide(number, decision, address, id, token),
                        frame -> meaning.apply(((Decided) frame).outcome())));
    }

    /** Requests one page of a queue's scheduled or prepared messages. Any thread. */
    CompletableFuture<DeferredMessage.Page> list(String queue, boolean prepared, String after, int maxCount) {
        QueueAddress address = QueueAddress.of(queue);
        requirePage(after, maxCount);
        String group = Partitions.home(address.group());
        return ask(number -> new ListDeferred(number, prepared, maxCount, address.toString(), after), frame -> {
            DeferredListed page = (DeferredListed) frame;
            return new DeferredMessage.Page(
                    page.items().stream().map(item -> read(group, item)).toList(), page.next());
        });
    }

    /** Requests one page of a queue's repeating schedules. Any thread. */
    CompletableFuture<Schedule.Page> listSchedules(String queue, String after, int maxCount) {
        String address = QueueAddress.of(queue).toString();
        requirePage(after, maxCount);
        return ask(number -> new ListSchedules(number, maxCount, address, after), frame -> {
            SchedulesListed page = (SchedulesListed) frame;
            return new Schedule.Page(
                    page.items().stream().map(item -> read(address, item)).toList(), page.next());
        });
    }

    private static void requirePage(String after, int maxCount) {
        if (maxCount < 1) {
            throw new IllegalArgumentException("maxCount: must be at least 1, is " + maxCount);
        } else if (after.length() > Deferral.MAX_NAME_BYTES) {
            throw new IllegalArgumentException("after: must be empty, or the value of next in a page");
        }
    }

    /**
     * Requests an owner's overdue prepared messages. A message with an unreadable body is reported and omitted, so that
     * it does not block the others. Any thread.
     */
    CompletableFuture<List<DeferredMessage>> check(String group, String owner, int maxCount) {
        return ask(number -> new CheckPrepared(number, maxCount, group, owner), frame -> {
            List<DeferredMessage> overdue = new ArrayList<>();
            for (DeferredListed.Item item : ((DeferredListed) frame).items()) {
                try {
                    overdue.add(read(group, item));
                } catch (DamagedBodyException e) {
                    session.callbacks().error(e);
                }
            }
            return overdue;
        });
    }

    private Schedule read(String address, SchedulesListed.Item item) {
        ByteBuffer message = item.message();
        int at = message.position();
        return new Schedule(
                address,
                Objects.requireNonNull(Deferral.of(message, at)).id(),
                Objects.requireNonNull(
                        Objects.requireNonNull(ScheduleSection.of(message, at)).repetition()),
                item.status(),
                body(message),
                MessageFormat.key(message, at),
                MessageReader.headers(message, at),
                item.storedMs());
    }

    private byte[] body(ByteBuffer message) {
        int at = message.position();
        byte[] body = MessageReader.body(message, at);
        return (MessageFormat.flags(message, at) & MessageFormat.COMPRESSED_LZ4) == 0
                ? body
                : BodyCodec.decompress(
                        body,
                        MessageFormat.uncompressedBytes(message, at),
                        session.options().maxBodyBytes());
    }

    private DeferredMessage read(String group, DeferredListed.Item item) {
        ByteBuffer message = item.message();
        int at = message.position();
        Deferral deferral = Objects.requireNonNull(Deferral.of(message, at));
        return new DeferredMessage(
                group + "/" + item.queue(),
                deferral.id(),
                deferral.owner(),
                body(message),
                MessageFormat.key(message, at),
                MessageReader.headers(message, at),
                item.storedMs(),
                item.dueMs(),
                item.checkCount(),
                item.parked());
    }

    /** Any thread. */
    boolean hasEnded() {
        return end != null;
    }

    /** Returns a future that completes when all decisions so far have outcomes. It never fails. Any thread. */
    CompletableFuture<Void> decided() {
        return CompletableFuture.allOf(decisions.toArray(CompletableFuture<?>[]::new))
                .exceptionally(reportedElsewhere -> null);
    }

    private <T> CompletableFuture<T> ask(Function<Integer, Frame> frame, Function<Frame, T> reader) {
        JitteredBackoff backoff = new JitteredBackoff(MIN_RETRY_MS, MAX_RETRY_MS, Math::random);
        Request<T> request = new Request<>(frame, reader, track(open, new CompletableFuture<>()), backoff);
        SluiceException reason = end;
        if (reason == null) {
            session.onLoop(() -> add(request));
        } else {
            request.outcome.completeExceptionally(reason);
        }
        return request.outcome;
    }

    // The sets compare futures by identity, which is what is wanted.
    @SuppressWarnings("CollectionUndefinedEquality")
    private static <T> CompletableFuture<T> track(Set<CompletableFuture<?>> set, CompletableFuture<T> outcome) {
        set.add(outcome);
        var unused = outcome.whenComplete((value, failure) -> set.remove(outcome));
        return outcome;
    }

    private void add(Request<?> request) {
        waiting.add(request);
        send();
    }

    private void send() {
        while (link != null && sent.size() < MAX_SENT_COUNT && !waiting.isEmpty()) {
            Request<?> request = waiting.remove();
            long feature = request.frame.apply(0).neededFeatures();
            if (!session.has(feature)) {
                request.outcome.completeExceptionally(new SluiceException(ErrorCode.UNAVAILABLE, unsupported(feature)));
            } else if (!request.outcome.isDone()) {
                sent.add(request);
                session.request(
                        link,
                        new PendingRequest(frame -> answered(request, frame), refusal -> refused(request, refusal)),
                        request.frame);
            }
        }
    }

    private void answered(Request<?> request, Frame response) {
        sent.remove(request);
        request.complete(response);
        send();
    }

    /**
     * Retries or fails a refused request. It counts as sent while it waits for its retry, which limits the rate of
     * retries.
     */
    private void refused(Request<?> request, Failure refusal) {
        if (refusal.code().retryable()) {
            Link on = link;
            session.later(Math.max(request.backoff.nextMs(), refusal.retryAfterMs()), () -> {
                if (link == on && sent.remove(request)) {
                    add(request);
                }
            });
        } else {
            sent.remove(request);
            request.outcome.completeExceptionally(new SluiceException(refusal.code(), refusal.message()));
            send();
        }
    }

    @Override
    public void connected(Link newLink) {
        link = newLink;
        send();
    }

    @Override
    public void disconnected() {
        boolean overflowed = link != null && link.gotOversizedFrame();
        link = null;
        List<Request<?>> unanswered = new ArrayList<>(sent);
        for (int i = unanswered.size() - 1; i >= 0; i--) {
            waiting.addFirst(unanswered.get(i));
        }
        sent.clear();
        if (overflowed) {
            unanswered.forEach(this::failIfPaged);
        }
    }

    /**
     * Fails a list or a check, because its retry would get the same oversized page, and end the next connection too.
     */
    private void failIfPaged(Request<?> request) {
        Frame frame = request.frame.apply(0);
        if (!(frame instanceof Decide)) {
            request.outcome.completeExceptionally(new SluiceException(
                    ErrorCode.TOO_LARGE,
                    "a response exceeded this client's option maxFrameBytes, which is "
                            + session.options().maxFrameBytes()
                            + ": raise it to 2 MiB more than the largest scheduled or prepared message"));
        }
    }

    @Override
    public void ended(SluiceException reason) {
        end = reason;
        link = null;
        waiting.clear();
        sent.clear();
        open.forEach(outcome -> outcome.completeExceptionally(reason));
    }
}
