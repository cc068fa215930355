package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Operations.SessionStateChange;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ClaimMode;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.Head;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.PresenceState;
import io.sluice.protocol.TextHeap;
import io.sluice.protocol.frame.Features;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.tenantmanager.api.Credential;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The storage of one Kafka or RocketMQ consumer group, as its group coordinator uses it. The group's offsets and
 * metadata are key-value entries in a shard, called a <em>session state</em>. This class <em>claims</em> the session
 * state through an internal connection, which makes it the only writer. It keeps a copy of the entries in memory, and
 * sends writes to the shard, split or combined into changes of limited size.
 *
 * <p><em>Invariants:</em> the claim fences every earlier coordinator. Writes take effect in order. The copy contains
 * only confirmed writes, and <em>staged</em> offsets, which a Kafka transaction will commit or abort. This object ends
 * as soon as the outcome of a write is unknown. <em>Confined to:</em> one event loop.
 */
public final class GroupSessionState implements AdapterClient {
    public static final long RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    private static final String NOT_STORED = "a consumer group could not be stored: ";
    private static final String DELETE_COMMAND = "sluice presence delete";
    private static final int TIMEOUT_MS = 10_000;
    private static final int MAX_HELD_MS = 300_000;
    private static final int ENTRY_HEAP_BYTES = 128;
    private static final int SMALL_READ_BYTES = 16 * 1024;

    final Key key;
    final LoopServices services;
    private final Runnable whenEnded;
    private final Function<Failure, RuntimeException> failures;
    private final AdapterSession gateway;
    private final Promise<Void> claimed = Promise.promise();
    private final TreeMap<String, String> entries = new TreeMap<>();

    /** The pieces without an outcome. The first ones are in flight, as one change. */
    private final ArrayDeque<Piece> pieces = new ArrayDeque<>(2);

    /**
     * How many pieces must still be sent one by one. A change that combined them would have exceeded the size limit of
     * the session state. Sent alone, those that only overwrite entries can still succeed.
     */
    private int singleCount;

    /**
     * The entries that identify this claim. Each change carries them, so that the shard refuses the changes of a
     * coordinator that has been replaced.
     */
    private Map<String, String> fence = Map.of();

    private boolean awaitsResponse = true;

    /** The remaining time to wait for the response to the claim or change in flight. */
    private long timeoutLeftMs;

    private long offsetBytes;
    private int readCount;
    private boolean exact = true;

    /** The steps of Kafka transactions that have no response yet. */
    private final Set<Promise<StepOutcome>> steps = new HashSet<>(0);

    /** A part of a write that fits into one change. */
    private record Piece(Map<String, String> entries, int bytes, Promise<Void> done) {}

    /**
     * Names a consumer group.
     *
     * @param protocol labels the internal connection
     * @param home the queue group that stores it
     */
    public record Key(String protocol, long tenantId, String tenant, String home, String groupId) {}

    /** The reasons for which a future fails. */
    public enum Failure {
        /** This object has ended, and another coordinator may have claimed the consumer group. */
        ENDED,
        /** Too many reads are waiting. */
        BUSY,
        /** The write would exceed the size limit of the session state. */
        FULL
    }

    /** @param failures creates the exceptions with which futures fail */
    public GroupSessionState(
            Key key,
            LoopServices services,
            String remoteHost,
            Runnable whenEnded,
            Function<Failure, RuntimeException> failures) {
        this.key = key;
        this.services = services;
        this.whenEnded = whenEnded;
        this.failures = failures;
        LinkTraits traits = LinkTraits.of(key.protocol(), Trait.CLOSES_WHEN_SENT_AWAY, Trait.INTERNAL)
                .withHeap(1_500 + 2 * TextHeap.bytes(key.groupId()), 0, 0);
        this.gateway = new AdapterSession(services, services.peer(remoteHost), traits, this);
    }

    /** Claims the session state. Completes when the copy has all entries. */
    public Future<Void> claim() {
        Credential credential = new Credential.Vouched(
                key.tenantId(), key.tenant(), ConsumerGroupEntries.KEY_NAME, List.of("consume:" + key.home() + "/*"));
        gateway.core.open(new Login(credential, "group " + key.groupId(), 0, Features.PRESENCES, new byte[0]));
        String noHeap = gateway.isLoggedIn() ? heap().refusal(0) : null;
        if (noHeap != null) {
            reportNoRoom(noHeap);
        }
        if (!gateway.isLoggedIn() || noHeap != null) {
            close();
            return claimed.future();
        }
        String clientId = ConsumerGroupEntries.clientId(key.groupId());
        gateway.requests
                .askOnce(session -> session.claim(key.home(), clientId, ClaimMode.RESUME, RETENTION_MS, null))
                .onComplete(response -> {
                    if (response.succeeded()) {
                        awaitsResponse = false;
                        response.result().state().forEach(this::copyClaimed);
                        fence = stored().fence();
                        fence.keySet().forEach(name -> copy(name, ""));
                        claimed.complete();
                    } else {
                        report(response.cause());
                        close();
                    }
                });
        awaitAnswer();
        return claimed.future();
    }

    /**
     * Starts the timeout for a response. The request has already been counted towards the tenant's rate limit for
     * operations, so the time for which it is throttled is known, and extends the timeout.
     */
    private void awaitAnswer() {
        timeoutLeftMs = TIMEOUT_MS + Math.min(MAX_HELD_MS, gateway.core.operationsPauseMs());
    }

    public StoredConsumerGroup stored() {
        return new StoredConsumerGroup(entries);
    }

    /** Returns the entry names in the writes that have no outcome yet. */
    public Stream<String> pendingNames() {
        return pieces.stream().flatMap(piece -> piece.entries.keySet().stream());
    }

    public long offsetBytes() {
        return offsetBytes;
    }

    /**
     * Completes after all earlier writes, and only if no other coordinator had claimed the consumer group at the time
     * of this call.
     */
    public Future<Void> barrier() {
        return write(Map.of());
    }

    /**
     * Runs {@code copy}, which builds a response from the entries, after a {@link #barrier}. Reads that wait together
     * build their responses at the same time, so the heap for each is reserved in advance. A read fails with
     * {@link Failure#BUSY} if that heap is not available, unless it is small or the only read.
     */
    public <T> Future<T> read(long storedBytes, Supplier<Future<T>> copy) {
        long bytes = 2 * storedBytes;
        if (readCount > 0 && bytes > SMALL_READ_BYTES && heap().refusal(bytes) != null) {
            return Future.failedFuture(failures.apply(Failure.BUSY));
        }
        readCount++;
        heap().add(bytes);
        return barrier().compose(done -> copy.get()).andThen(ended -> {
            readCount--;
            heap().add(-bytes);
        });
    }

    /** Sets the entries in their order; an empty value removes one. A write that fails may be done in part. */
    public Future<Void> write(Map<String, String> changes) {
        if (hasEnded()) {
            return Future.failedFuture(failures.apply(Failure.ENDED));
        }
        List<Future<Void>> all = new ArrayList<>(1);
        Map<String, String> part = new HashMap<>();
        int partBytes = 0;
        for (Map.Entry<String, String> each : changes.entrySet()) {
            int bytes = PresenceState.entryBytes(each.getKey(), each.getValue().isEmpty() ? " " : each.getValue());
            if (partBytes + bytes > ConsumerGroupEntries.MAX_CHANGE_BYTES) {
                all.add(queue(part, partBytes));
                part = new HashMap<>();
                partBytes = 0;
            }
            part.put(each.getKey(), each.getValue());
            partBytes += bytes;
        }
        all.add(queue(part, partBytes));
        sendNext();
        return Future.join(all).mapEmpty();
    }

    private Future<Void> queue(Map<String, String> part, int bytes) {
        Piece piece = new Piece(part, bytes, Promise.promise());
        pieces.add(piece);
        heap().add(heapBytes(piece));
        return piece.done.future();
    }

    private static long heapBytes(Piece piece) {
        return TextHeap.sum(piece.entries.keySet())
                + TextHeap.sum(piece.entries.values())
                + ENTRY_HEAP_BYTES * (2L + piece.entries.size());
    }

    private void sendNext() {
        if (awaitsResponse || pieces.isEmpty()) {
            return;
        }
        Map<String, String> merged = new HashMap<>(fence);
        int count = 0;
        int bytes = 0;
        for (Piece piece : pieces) {
            bytes += piece.bytes;
            if (count > 0 && (singleCount > 0 || bytes > ConsumerGroupEntries.MAX_CHANGE_BYTES)) {
                break;
            }
            merged.putAll(piece.entries);
            count++;
        }
        int sentCount = count;
        singleCount = Math.max(0, singleCount - 1);
        awaitsResponse = true;
        gateway.requests
                .askOnce(session -> session.changeSessionState(key.home(), SessionStateChange.set(merged)))
                .onComplete(response -> answered(sentCount, response));
        awaitAnswer();
    }

    private void answered(int count, AsyncResult<Void> response) {
        if (response.succeeded()) {
            for (int left = count; left > 0 && !hasEnded(); left--) {
                Piece piece = take();
                piece.entries.forEach(this::copy);
                piece.done.complete();
            }
        } else if (!Refusal.is(response.cause(), ErrorCode.TOO_LARGE)) {
            close();
        } else if (count > 1) {
            singleCount = count;
        } else {
            report(response.cause());
            take().done.fail(failures.apply(Failure.FULL));
        }
        awaitsResponse = false;
        sendNext();
    }

    private Piece take() {
        heap().add(-heapBytes(pieces.element()));
        return pieces.remove();
    }

    /** Returns a copy of the change, with the entries that identify this claim added. */
    public Map<String, String> fenced(Map<String, String> change) {
        Map<String, String> all = new HashMap<>(change);
        all.putAll(fence);
        return all;
    }

    /** Performs a step of a transaction. The step is not ordered with the writes. */
    public Future<StepOutcome> transact(TransactionStep step) {
        if (hasEnded()) {
            return Future.failedFuture(failures.apply(Failure.ENDED));
        }
        Promise<StepOutcome> outcome = Promise.promise();
        steps.add(outcome);
        gateway.requests
                .askOnce(session -> session.transact(key.home(), step))
                .onFailure(cause -> close())
                .onSuccess(response -> {
                    steps.remove(outcome);
                    outcome.complete(response);
                });
        return outcome.future();
    }

    /** Returns false once the copy contains an offset that a transaction may or may not have committed. */
    public boolean isExact() {
        return exact;
    }

    public void copyStaged(String name, String value) {
        exact = false;
        copy(name, value);
    }

    private void copyClaimed(String name, String value) {
        String unstaged = StoredConsumerGroup.unstagedName(name);
        exact &= unstaged.equals(name);
        copy(unstaged, value);
    }

    private void copy(String name, String value) {
        int countBefore = entries.size();
        String old = value.isEmpty() ? entries.remove(name) : entries.put(name, value);
        long moreBytes =
                PresenceState.entryBytes(name, value) - (old == null ? 0L : PresenceState.entryBytes(name, old));
        heap().add((long) ENTRY_HEAP_BYTES * (entries.size() - countBefore)
                + TextHeap.entryBytes(name, value)
                - TextHeap.entryBytes(name, old));
        if (StoredConsumerGroup.isOffset(name)) {
            offsetBytes += moreBytes;
        }
    }

    private void report(Throwable cause) {
        if (Refusal.is(cause, ErrorCode.QUOTA_EXCEEDED) || Refusal.is(cause, ErrorCode.TOO_LARGE)) {
            reportNoRoom(String.valueOf(cause.getMessage()));
        } else {
            services.reportRefusal(key.tenant(), key.home(), NOT_STORED + cause.getMessage());
        }
    }

    /**
     * Adds an entry to the tenant's event log about a refusal for lack of heap or space, because the protocols cannot
     * send its text to the client.
     */
    public void reportNoRoom(String reason) {
        services.reportRefusal(key.tenant(), key.home(), NOT_STORED + withDeletionAdvice(reason));
    }

    /** Appends the command that deletes old consumer groups to the text of a refusal for lack of heap or space. */
    public static String withDeletionAdvice(String reason) {
        return reason.contains(DELETE_COMMAND)
                ? reason
                : reason + ". '" + DELETE_COMMAND + "' deletes an old consumer group with its offsets";
    }

    /**
     * Records an event about the consumer group.
     *
     * @param what the rest of a sentence that begins with "The consumer group"
     */
    public void reportOfGroup(String what) {
        services.reportRefusal(
                key.tenant(), RefusalEventLimiter.printable(key.groupId()), "The consumer group " + what + ".");
    }

    public long nowNs() {
        return services.timers().nowNs();
    }

    public HeapCharge heap() {
        return gateway.core.heap();
    }

    public boolean isBusy() {
        return awaitsResponse || !steps.isEmpty();
    }

    public boolean hasEnded() {
        return gateway.hasEnded();
    }

    /**
     * Advances the timeout of the request in flight. Ends this object if the shard has not responded in time, so that
     * the clients look for their coordinator again.
     */
    public void pass(long elapsedMs) {
        timeoutLeftMs -= elapsedMs;
        if (awaitsResponse && timeoutLeftMs < 0) {
            close();
        }
    }

    /**
     * Gives up the claim and ends this object. The session state expires this long after its last use. No write may be
     * in flight.
     */
    public void release(long expiryMs) {
        gateway.requests.askOnce(session ->
                session.changeSessionState(key.home(), new SessionStateChange(fence, false, true, expiryMs)));
        close();
    }

    @Override
    public void close() {
        if (hasEnded()) {
            return;
        }
        gateway.end();
        gateway.atEndOfTurn(gateway.core::closed);
        whenEnded.run();
        claimed.tryFail(failures.apply(Failure.ENDED));
        steps.forEach(step -> step.fail(failures.apply(Failure.ENDED)));
        while (!pieces.isEmpty()) {
            take().done.fail(failures.apply(Failure.ENDED));
        }
    }

    @Override
    public void refused(ErrorCode code, String reason) {
        close();
    }

    @Override
    public void sentAway(ErrorCode code, String reason) {
        close();
    }

    @Override
    public void sessionStateLost(ErrorCode code, String reason) {
        close();
    }

    /** Returns a change that stores the consumer group's head entry, and to which the caller may add entries. */
    public static Map<String, String> changeWith(Head head) {
        return new HashMap<>(StoredConsumerGroup.newHead(head));
    }
}
