package io.sluice.gateway.buffered;

import io.sluice.gateway.flow.RuleDemand;
import io.sluice.gateway.spi.Batch;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.BufferedPublishers.ProducerName;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.PublishRules;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Ranges;
import it.unimi.dsi.fastutil.longs.Long2ObjectLinkedOpenHashMap;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One producer of {@link BufferedPublishers}. It sends publishes as far as its credit allows, and buffers the others in
 * order.
 *
 * <p>A client that names its producer numbers its publishes itself. The session decides whether a sequence number is
 * the expected one, a duplicate or a gap. A publish with an unexpected number only waits here until no other is in
 * flight.
 *
 * <p>A client without a producer name cannot reopen its producer. So if the shard may have closed that producer, new
 * publishes wait until all earlier ones have their outcomes, and then go through a new producer. A publish that was
 * sent is never sent through another producer, since the shard could not recognize a duplicate.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
final class BufferedPublisher implements ClientProducer.Listener {
    /** How far publishes may exceed the credit if their client prefers a rejection to a wait. */
    private static final int OVERDRAFT = 16 * 1024;

    private static final int BATCH_BYTES = 64 * 1024;
    private static final long OPEN_PATIENCE_NS = 20_000_000_000L;
    private static final long NOT_BUSY = Long.MIN_VALUE;
    private static final long STALLED_NS = 1_000_000_000L;

    final ProducerName name;

    private final BufferedProducers owner;
    private final ClientConnection connection;
    private final BufferedPublishers.Callbacks responses;
    private final RoundRobinBuffer<Pending> buffer = new RoundRobinBuffer<>(this::queueOf, this::hasRate);
    private final Runnable pump = this::pump;
    private final Predicate<Pending> withinRules = this::isWithinRules;
    private final Long2ObjectLinkedOpenHashMap<Pending> unconfirmed = new Long2ObjectLinkedOpenHashMap<>();
    private long openingSinceNs;
    private long openedNs;

    /** The publishers whose publishes must have their outcomes before this one sends more. */
    private List<BufferedPublisher> earlier = List.of();

    /**
     * When {@link #isStalled} first found this publisher busy after its last confirm; {@link #NOT_BUSY} before that.
     */
    private long busySinceNs = NOT_BUSY;

    /** Null unless the producer is open. */
    private @Nullable ClientProducer producer;

    /**
     * The first sequence number that was unused when the producer opened. A client that retransmits may omit earlier
     * ones whose outcomes it has.
     */
    private long firstNewSequence;

    private boolean closing;
    private boolean forget;
    private boolean left;
    private boolean pumpScheduled;

    BufferedPublisher(
            BufferedProducers owner,
            ProducerName name,
            ClientConnection connection,
            BufferedPublishers.Callbacks responses) {
        this.name = name;
        this.owner = owner;
        this.connection = connection;
        this.responses = responses;
        this.openingSinceNs = owner.nowNs();
    }

    /**
     * A publish without an outcome.
     *
     * @param share its client's share, if it came through a {@link io.sluice.gateway.spi.BatchSender}
     * @param replaced whether it has replaced a scheduled message, if the shard has said so
     */
    private record Pending(
            BufferedPublish publish,
            long sinceNs,
            @Nullable ClientShare share,
            @Nullable Boolean replaced) {
        Pending(BufferedPublish publish, long sinceNs, @Nullable ClientShare share) {
            this(publish, sinceNs, share, null);
        }
    }

    private BufferedPublishers.Callbacks callbacksOf(Pending one) {
        return one.share == null ? responses : one.share;
    }

    private void reject(Pending one, Refusal refusal) {
        callbacksOf(one).rejected(one.publish, refusal);
    }

    /** Returns the queue of a publish, or an empty text if the publish must stay in order with all others. */
    private String queueOf(Pending one) {
        List<Publish.Section> sections = one.publish.sections();
        ByteBuffer message = one.publish.message();
        return one.publish.sequence() != 0 || sections.isEmpty()
                ? ""
                : RuleDemand.queueOf(name.group(), sections.get(0), message, message.position());
    }

    private boolean hasRate(String queue) {
        PublishRules rules = connection.publishRules();
        return rules != null && rules.throttlesQueue(queue);
    }

    private boolean isWithinRules(Pending one) {
        PublishRules rules = connection.publishRules();
        return rules == null || one.publish.reject() || !rules.holds(name.group(), one.publish, pump);
    }

    private void stopWaiting() {
        PublishRules rules = connection.publishRules();
        if (rules != null) {
            rules.forget(pump);
        }
    }

    boolean isIdle() {
        return buffer.isEmpty() && unconfirmed.isEmpty();
    }

    /**
     * Returns whether the publishes have waited for a second without a confirm. The time counts from the first call
     * that finds them waiting.
     */
    boolean isStalled() {
        if (isIdle()) {
            busySinceNs = NOT_BUSY;
            return false;
        }
        busySinceNs = busySinceNs == NOT_BUSY ? owner.nowNs() : busySinceNs;
        return owner.nowNs() - busySinceNs > STALLED_NS;
    }

    /** Makes this publisher send nothing until the others are idle. They must get no further publishes. */
    void follow(List<BufferedPublisher> others) {
        if (!others.isEmpty()) {
            earlier = others;
            awaitEarlier();
        }
    }

    private void awaitEarlier() {
        if (earlier.stream().allMatch(BufferedPublisher::isIdle) || connection.tenant() == null) {
            earlier = List.of();
            pumpLater();
        } else {
            owner.afterRest(this::awaitEarlier);
        }
    }

    /** Buffers a publish at least until the end of the turn, so that it can be batched with others. */
    void gather(BufferedPublish publish, ClientShare share) {
        buffer.add(new Pending(publish, 0, share));
        share.charge(publish.bufferedBytes());
        pumpLater();
    }

    void drop(ClientShare share) {
        buffer.removeAll(each -> share.equals(each.share)).forEach(each -> share.charge(-each.publish.bufferedBytes()));
    }

    boolean isOpen() {
        return producer != null;
    }

    /** Returns whether only credit and rate limits can delay a publish. */
    private boolean isReady() {
        return isOpen() && earlier.isEmpty() && !needsRenewal();
    }

    private boolean needsRenewal() {
        return producer != null && !name.isNamed() && producer.mayBeLost();
    }

    /**
     * Returns whether publishes are buffered, and a new producer would not let them overtake one with an unknown
     * outcome.
     */
    private boolean canRenew() {
        return !name.isNamed() && unconfirmed.isEmpty() && !buffer.isEmpty();
    }

    private void renew() {
        producer = null;
        openingSinceNs = owner.nowNs();
        owner.renew(this);
    }

    void submit(BufferedPublish publish) {
        boolean numbered = publish.sequence() != 0;
        Pending one = new Pending(publish, 0, null);
        if (isOpen() && buffer.hasNothingBefore(one) && !pumpScheduled && maySend(publish) && isWithinRules(one)) {
            send(one);
        } else if (owner.isHalfFull() && buffer.hasOwnLine(one)) {
            // The other half of the buffer is for queues without a rate limit.
            reject(one, new Refusal(ErrorCode.THROTTLED, overRate(one), owner.refuse()));
        } else if ((!isReady() || numbered || !publish.reject()) && owner.tryBuffer(publish)) {
            buffer.add(new Pending(publish, owner.nowNs(), null));
            buffer.sort(connection.publishRules() != null);
            if (needsRenewal()) {
                pumpLater();
            }
        } else if (numbered) {
            // The message may already be stored. If it is not, its sequence number stays unused.
            String full =
                    owner.maxBufferedBytes() + " bytes of this connection's publishes are already waiting: publish seq "
                            + publish.sequence() + " and all after it again";
            reject(one, new Refusal(ErrorCode.UNAVAILABLE, full, owner.refuse()));
        } else {
            reject(one, new Refusal(ErrorCode.THROTTLED, overRate(one), owner.refuse()));
        }
    }

    private String overRate(Pending one) {
        String wider = connection.publishRules() == null ? "the tenant" : "the tenant, queue group or API key";
        return (hasRate(queueOf(one)) ? "queue " + queueOf(one) : wider) + " is over its publish rate";
    }

    private boolean maySend(BufferedPublish publish) {
        ClientProducer open = Objects.requireNonNull(producer);
        long sequence = publish.sequence();
        long next = open.nextSequence();
        boolean inLine = sequence == 0 || sequence >= next && sequence <= Math.max(next, firstNewSequence);
        long max = open.room() + (publish.reject() ? OVERDRAFT : 0);
        return isReady() && (unconfirmed.isEmpty() && open.room() > 0 || inLine && publish.cost() <= max);
    }

    void opened(ClientProducer opened) {
        producer = opened;
        openedNs = owner.nowNs();
        firstNewSequence = opened.nextSequence();
        closeWhenSent();
        pumpLater();
    }

    @Override
    public void creditRaised(long limit) {
        pumpLater();
    }

    private void pumpLater() {
        if (!pumpScheduled && isOpen() && !buffer.isEmpty()) {
            pumpScheduled = true;
            owner.atEndOfTurn(this::pump);
        }
    }

    private void pump() {
        pumpScheduled = false;
        for (Pending next = next(); next != null && maySend(next.publish); next = next()) {
            if (next.share != null && connection.batchLimit().count() == 0) {
                pumpScheduled = true;
                owner.afterRest(this::pump);
                return;
            }
            send(release(buffer.remove()));
        }
        if (canRenew() && needsRenewal()) {
            ClientProducer doubted = Objects.requireNonNull(producer);
            renew();
            doubted.close(true);
        }
        closeWhenSent();
    }

    private @Nullable Pending next() {
        return isOpen() ? buffer.choose(connection.publishRules() != null, withinRules) : null;
    }

    private Pending release(Pending first) {
        if (first.share == null) {
            owner.released(first.publish);
        } else {
            first.share.charge(-first.publish.bufferedBytes());
        }
        return first;
    }

    /**
     * Rejects the publishes that have waited for credit since this time or longer. Opening the producer has a timeout
     * of its own.
     */
    void rejectBufferedSince(long ns) {
        if (!isOpen() || openedNs - ns > 0) {
            return;
        }
        for (Pending late : buffer.removeAll(each -> each.share == null && each.sinceNs - ns <= 0)) {
            String over = overRate(late) + ", or the node is busy";
            reject(release(late), new Refusal(ErrorCode.THROTTLED, over, owner.refuse()));
        }
        closeWhenSent();
    }

    private void send(Pending first) {
        ClientProducer open = Objects.requireNonNull(producer);
        BufferedPublish publish = first.publish;
        long sequence = publish.sequence() == 0 ? open.nextSequence() : publish.sequence();
        unconfirmed.put(sequence, first);
        BufferedPublish.Parts parts = publish.transaction();
        List<BufferedPublish> batch = first.share == null ? List.of(publish) : batch(publish, sequence, open.room());
        open.append(new Batch(
                publish.flags() | (parts == null ? 0 : Publish.TRANSACTION),
                sequence,
                parts == null ? BufferedPublish.sectionsOf(batch) : parts.sections(),
                publish.receipts(),
                BufferedPublish.messagesOf(batch),
                parts == null ? List.of() : parts.settlements(),
                null));
    }

    /**
     * Returns the first publish and the buffered ones that can join its batch. The session refuses a batch as a whole,
     * so a batch has one destination, and no message that is too large.
     */
    private List<BufferedPublish> batch(BufferedPublish first, long sequence, long credit) {
        int maxBytes = connection.maxMessageBytes();
        if (!isPlain(first, maxBytes)) {
            return List.of(first);
        }
        List<BufferedPublish> batch = new ArrayList<>();
        batch.add(first);
        ClientConnection.BatchLimit room = room(first);
        long left = Math.min(credit, Math.min(BATCH_BYTES, room.bytes())) - first.cost();
        for (Pending head = buffer.peek(); head != null && batch.size() < room.count(); head = buffer.peek()) {
            BufferedPublish next = head.publish;
            left -= next.cost();
            if (left < 0
                    || !isPlain(next, maxBytes)
                    || next.flags() != first.flags()
                    || !next.target().hasDestinationOf(first.target())) {
                break;
            }
            unconfirmed.put(sequence + batch.size(), release(buffer.remove()));
            batch.add(next);
        }
        return batch;
    }

    private ClientConnection.BatchLimit room(BufferedPublish first) {
        ClientConnection.BatchLimit room = connection.batchLimit();
        PublishRules rules = connection.publishRules();
        if (rules == null) {
            return room;
        }
        return room.within(rules.step(name.group(), first));
    }

    private static boolean isPlain(BufferedPublish publish, int maxBytes) {
        return publish.transaction() == null
                && publish.receipts().isEmpty()
                && publish.sequence() == 0
                && !publish.reject()
                && (MessageFormat.flags(publish.message(), publish.message().position()) & MessageFormat.HAS_SCHEDULE)
                        == 0
                && publish.bytes() <= maxBytes;
    }

    @Override
    public void confirmed(Ranges sequences, long firstOffset) {
        busySinceNs = NOT_BUSY;
        for (int i = 0; i < sequences.count(); i++) {
            for (long sequence = sequences.first(i); sequence <= sequences.last(i); sequence++) {
                Pending one = unconfirmed.remove(sequence);
                if (one != null && one.replaced != null) {
                    callbacksOf(one).scheduled(one.publish, one.replaced);
                } else if (one != null) {
                    callbacksOf(one).confirmed(one.publish);
                }
            }
        }
        pumpLater();
        leaveWhenAnswered();
    }

    @Override
    public void scheduled(long sequence, boolean replaced) {
        Pending one = unconfirmed.get(sequence);
        if (one != null) {
            unconfirmed.put(sequence, new Pending(one.publish, one.sinceNs, one.share, replaced));
        }
    }

    @Override
    public void unrouted(long sequence, int firstIndex, int count) {
        Pending one = unconfirmed.get(sequence);
        if (one != null) {
            callbacksOf(one).unrouted(one.publish, firstIndex, count);
        }
    }

    @Override
    public void rejected(long first, long last, Refusal refusal) {
        for (long sequence = first; sequence <= last; sequence++) {
            Pending one = unconfirmed.remove(sequence);
            if (one != null) {
                reject(one, refusal);
            }
        }
        pumpLater();
        leaveWhenAnswered();
    }

    /** Closes the producer after its buffered publishes have been sent. */
    void close(boolean alsoForget) {
        closing = true;
        forget = alsoForget;
        closeWhenSent();
    }

    /**
     * Closes this publisher, because the client has reopened the producer. Its buffered publishes are rejected first.
     */
    void reopened() {
        rejectBuffered(Refusal.of(
                ErrorCode.UNAVAILABLE, "the producer was reopened before the message was sent: publish it again"));
        close(false);
    }

    private void closeWhenSent() {
        ClientProducer open = producer;
        if (closing && open != null && buffer.isEmpty()) {
            closing = false;
            left = true;
            stopWaiting();
            open.close(forget);
            leaveWhenAnswered();
        }
    }

    private void leaveWhenAnswered() {
        if (left && unconfirmed.isEmpty()) {
            owner.done(this);
        }
    }

    /**
     * Returns whether to retry opening the producer. The clients of a {@code BatchSender} may be unable to receive a
     * refusal, so they wait instead.
     */
    boolean opensAgainAfter(Refusal refusal) {
        Pending first = buffer.choose(false, any -> true);
        return refusal.code.retryable()
                && first != null
                && first.share != null
                && owner.nowNs() - openingSinceNs < OPEN_PATIENCE_NS;
    }

    @Override
    public void closed(Refusal why) {
        if (isOpen() && why.code == ErrorCode.UNAVAILABLE && canRenew()) {
            renew();
        } else {
            owner.closed(this, why);
            end(why);
        }
    }

    /** Rejects all publishes, because the producer has ended. Those in flight may or may not be stored. */
    void end(Refusal why) {
        producer = null;
        stopWaiting();
        String remedy = name.isNamed() ? "" : ": publish it again, unless a duplicate would do harm";
        Refusal unknown = Refusal.of(
                ErrorCode.UNAVAILABLE, why.reason + "; whether the message was stored is not known" + remedy);
        unconfirmed.values().forEach(one -> reject(one, unknown));
        unconfirmed.clear();
        String unsent = name.isNamed() ? "" : "; the message was not stored: publish it again";
        rejectBuffered(Refusal.of(ErrorCode.UNAVAILABLE, why.reason + unsent));
    }

    void rejectBuffered(Refusal refusal) {
        while (!buffer.isEmpty()) {
            buffer.removeAll(any -> true).forEach(one -> reject(release(one), refusal));
        }
    }
}
