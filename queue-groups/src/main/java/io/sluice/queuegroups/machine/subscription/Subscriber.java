package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.ConsumerRank;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.Standing;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One consumer of a subscription: its connection, its credit, and the leases of its unacked messages. One further
 * subscriber has the leases of all pull receives; see {@link Pulls}. A lease must be created and ended through
 * {@link CheckedOutMessages}, which updates the subscription's counts.
 *
 * <p>A consumer is <em>detached</em> from the loss of its connection until another connection resumes it or its grace
 * ends. A consumer that has a suspect checked out is <em>isolated</em>: it gets no other message until it settles the
 * suspect or the suspect timeout ends. A consumer has <em>survived</em> the messages that it has had for so long that
 * they are unlikely to kill it.
 *
 * <p><em>Invariants:</em> leases do not overlap, and their tags are below {@code nextTag}. The counts of unacked
 * messages and bytes are the sums over the leases. A detached consumer has no credit.
 */
public final class Subscriber {
    /** The value of {@link #detachedUntilMs} while the consumer has a connection. */
    private static final long ATTACHED = Long.MAX_VALUE;
    /** This and the following constants are flags in a snapshot. */
    private static final int EXCLUSIVE = 1;

    private static final int STOPPED = 2;
    private static final int PART = 4;
    private static final int TIMED_OUT = 8;
    private static final int UNRESUMABLE = 32;
    private static final int SURVIVED = 64;
    private static final int STICKY_KEYS = 128;

    private final long queueId;
    private final long subscriptionId;
    private final Leases leases = new Leases();
    private ClientKey client;
    private int epoch;
    private int prefetchCount;
    private long prefetchBytes;
    private long detachedUntilMs = ATTACHED;
    /** See {@link #lastBlamedTag()}. */
    private long lastBlamedTag;

    private Standing standing = Standing.WHOLE;
    private long nextTag = 1;
    private long settledFrames;
    private long unackedMessages;
    private long unackedBytes;
    /** How often the subscriber has acked or discarded. It may wrap around, and is not replicated state. */
    private int finishCount;
    /** How often a part's gateway has reported the client's progress. It is not replicated state either. */
    private int reportCount;

    private boolean resumable = true;
    private boolean part;

    /** The tag of the suspect that isolates this consumer, or 0. */
    private long isolatingTag;

    /** The consumer has survived the messages up to this tag, so a suspect may be delivered beside them; or 0. */
    private long survivedTag;

    /** The end of the running suspect timeout, or null. */
    SuspectTimeouts.@Nullable End suspectTimeoutEnd;

    /** The prefetch limit that the consumer shares with others, or null if only its own limit applies. */
    SharedPrefetches.@Nullable Window sharedPrefetch;

    /** Whether the consumer is among the ready consumers of its {@link Dispatcher}. */
    boolean ready;
    /**
     * Whether the consumer gets no messages, because another one is the single active consumer or this one is stopped.
     */
    boolean standsBy;

    ConsumerRank rank = ConsumerRank.DEFAULT;
    /** How often the consumer has lost the active role to another one in this epoch. */
    int demotions;

    /** Whether the subscription refuses all other clients while it has this consumer, unless it is stopped. */
    boolean exclusive;

    /** Whether the queue had {@code stickyKeys} when the consumer subscribed. Its client relies on that. */
    boolean hasStickyKeys;

    /** Whether the consumer only settles its remaining messages. It then stands by for good. */
    boolean stopped;

    boolean timedOut;
    /**
     * Whether the consumer gets no more messages until it has settled its present ones, so that it can take a suspect.
     */
    boolean draining;

    /** The clients of a work queue that have the same selector as this consumer; null if it has no selector. */
    @Nullable
    SelectorGroup selectorGroup;

    /** The pull receive that this subscriber is being served for; null at other times, and always for a consumer. */
    private @Nullable ActivePull activePull;

    Subscriber(long queueId, long subscriptionId, ClientKey client, int epoch) {
        this.queueId = queueId;
        this.subscriptionId = subscriptionId;
        this.client = client;
        this.epoch = epoch;
    }

    public long queueId() {
        return queueId;
    }

    /** Returns the id of the subscription, which is unique within the queue. */
    public long subscriptionId() {
        return subscriptionId;
    }

    public ClientKey client() {
        return client;
    }

    int priority() {
        return rank.priority();
    }

    public boolean hasSelector() {
        return selectorGroup != null;
    }

    /** Returns whether the consumer has missed an ack timeout and has not recovered since, and so has no credit. */
    public boolean timedOut() {
        return timedOut;
    }

    public int epoch() {
        return epoch;
    }

    /** Returns the highest tag that was assigned, whether or not it is still checked out; 0 before the first. */
    long lastTag() {
        return nextTag - 1;
    }

    /** Returns the oldest tag that is still checked out, or 0. */
    long firstLeasedTag() {
        Lease first = leases.first();
        return first == null ? 0 : first.firstTag();
    }

    /**
     * Returns the oldest tag to which an ack timeout would apply. Returns 0 if nothing is checked out, if the consumer
     * is detached, or if the leases belong to pull receives.
     */
    long firstTimedTag() {
        Lease first = attached() ? leases.first() : null;
        return first == null || first.endMs() != Run.NEVER ? 0 : first.firstTag();
    }

    /** Returns the newest tag that is still checked out, or 0. */
    long lastLeasedTag() {
        Lease last = leases.last();
        return last == null ? 0 : last.lastTag();
    }

    /** Returns the consumer's present state, as an event for its gateway. */
    public ShardEvent.ConsumerState state() {
        return new ShardEvent.ConsumerState(
                client.sender(), epoch, lastLeasedTag(), settledFrames, prefetchCount, prefetchBytes, attached());
    }

    /** Returns the number of the client's last ACK or NACK protocol frame that was applied in this epoch, or 0. */
    public long settledFrames() {
        return settledFrames;
    }

    public void setSettledFrames(long sequence) {
        settledFrames = sequence;
    }

    /**
     * Sets the limits of unacked messages.
     *
     * @param count 0 stops all deliveries
     * @param bytes a consumer without unacked messages gets one message whatever this limit is
     */
    public void setPrefetch(int count, long bytes) {
        prefetchCount = count;
        prefetchBytes = bytes;
    }

    public boolean attached() {
        return detachedUntilMs == ATTACHED;
    }

    /** Returns when the grace of a detached consumer ends, or {@link Long#MAX_VALUE} if the consumer is attached. */
    public long detachedUntilMs() {
        return detachedUntilMs;
    }

    /**
     * Detaches the consumer until its grace ends at that time.
     *
     * @param blamedTag see {@link #lastBlamedTag()}
     */
    public void detach(long untilMs, long blamedTag) {
        detachedUntilMs = untilMs;
        lastBlamedTag = blamedTag;
    }

    /**
     * Records the gateway's report of how this part's messages ranked among all unacked messages of the lost client.
     */
    public void setStanding(Standing newStanding) {
        standing = newStanding;
    }

    Standing standing() {
        return standing;
    }

    /**
     * Returns the last tag whose message may have caused the loss of the connection; 0 if the loss had another cause.
     */
    long lastBlamedTag() {
        return lastBlamedTag;
    }

    /** Attaches the consumer to a connection. Its leases and tags stay, and the count of settled frames restarts. */
    void attach(ClientKey newClient, int newEpoch) {
        client = newClient;
        epoch = newEpoch;
        settledFrames = 0;
        demotions = 0;
        detachedUntilMs = ATTACHED;
        lastBlamedTag = 0;
        standing = Standing.WHOLE;
    }

    /**
     * Returns whether the subscriber may get a message now: it is attached and below its prefetch limits, and neither
     * stands by nor is isolated or being drained.
     */
    boolean hasCredit() {
        return !draining && hasCapacity();
    }

    /** Returns whether the subscriber could take a message, even if it is being drained for a suspect. */
    private boolean hasCapacity() {
        return attached()
                && !standsBy
                && !timedOut
                && countLeft() > 0
                && (unackedBytes < prefetchBytes || unackedMessages == 0)
                && isolatingTag == 0;
    }

    private long countLeft() {
        long own = prefetchCount - unackedMessages;
        return sharedPrefetch == null ? own : Math.min(own, sharedPrefetch.countLeft());
    }

    /** Returns the lease of the suspect that isolates this consumer, or null. */
    @Nullable
    Lease isolatingSuspect() {
        return isolatingTag == 0 ? null : leases.last();
    }

    /**
     * Marks all unacked messages as survived, so that a suspect may be delivered beside them. If one of them is a
     * suspect, clears its mark, which ends the consumer's isolation. The messages stay checked out.
     */
    void markSurvived() {
        survivedTag = lastTag();
        Lease suspect = isolatingTag == 0 ? null : checkIn(isolatingTag, isolatingTag);
        if (suspect != null) {
            addLease(suspect.withAttempts(suspect.attempts().notSuspect()));
        }
    }

    /** Returns whether the consumer is attached, has a prefetch above 0, and neither stands by nor has timed out. */
    boolean isActive() {
        return attached() && !standsBy && !timedOut && prefetchCount > 0;
    }

    /**
     * Returns whether the consumer may get a suspect now: it has credit or would have it if it were not being drained,
     * and it has no unacked messages except those that it has survived.
     */
    boolean isIdle() {
        return (unackedMessages == 0 || survivedTag > 0 && lastLeasedTag() <= survivedTag) && hasCapacity();
    }

    /**
     * Returns how many messages of the run fit into the credit, judged by their average size; the last one may exceed
     * the limit of bytes. Call it only if the subscriber has credit.
     */
    int creditFor(Run run) {
        long count = Math.min(run.count(), countLeft());
        long bytesLeft = Math.max(1, prefetchBytes - unackedBytes);
        if (bytesLeft >= run.bytes()) {
            return (int) count;
        }
        long byBytes = (bytesLeft * run.count() + run.bytes() - 1) / run.bytes();
        return (int) Math.min(count, byBytes);
    }

    /**
     * Leases the run under the next tags.
     *
     * @param endMs when the lease expires; {@link Run#NEVER} for a consumer
     */
    Lease checkOut(Run run, DeliveryAttempts attempts, long endMs) {
        Lease lease = new Lease(nextTag, run, attempts, endMs, /* clientTag= */ 0);
        nextTag += run.count();
        addLease(lease);
        return lease;
    }

    private void addLease(Lease lease) {
        leases.put(lease);
        count(lease, 1);
    }

    private void count(Lease lease, long sign) {
        unackedMessages += sign * lease.run().count();
        unackedBytes += sign * lease.run().bytes();
        if (lease.attempts().suspect()) {
            isolatingTag = sign > 0 ? lease.firstTag() : 0;
        }
        if (sharedPrefetch != null) {
            sharedPrefetch.count(this, sign * lease.run().count());
        }
    }

    /**
     * Removes the first lease that has tags in the range, as far as it lies in the range.
     *
     * @return the removed lease, or null if no tag of the range is checked out
     */
    @Nullable
    Lease checkIn(long firstTag, long lastTag) {
        Lease lease = leases.take(firstTag, lastTag);
        if (lease != null) {
            count(lease, -1);
        }
        return lease;
    }

    /** Returns the whole lease that contains the tag, or null if the tag is not checked out. */
    @Nullable
    Lease leaseOf(long tag) {
        return leases.contains(tag) ? leases.atOrAfter(tag) : null;
    }

    /** Returns how often the message with that tag was delivered, or 0 if it is not checked out. */
    public int deliveriesOf(long tag) {
        Lease lease = leaseOf(tag);
        return lease == null ? 0 : lease.attempts().deliveries();
    }

    boolean isCheckedOut(long tag) {
        return leases.contains(tag);
    }

    public boolean areAllCheckedOut(long firstTag, long lastTag) {
        return LongStream.rangeClosed(firstTag, lastTag).allMatch(leases::contains);
    }

    /** Sets the expiry of one message's lease, and returns whether the tag is checked out. */
    boolean extend(long tag, long endMs) {
        Lease lease = checkIn(tag, tag);
        if (lease != null) {
            addLease(lease.withEndMs(endMs));
        }
        return lease != null;
    }

    /** Raises the next tag to at least the given one. */
    void skipToTag(long tag) {
        nextTag = Math.max(nextTag, tag);
    }

    /**
     * Sets this subscriber's client and credit to those of the request. All messages until {@link #endPull} form the
     * response to it.
     */
    void beginPull(PullRequest request, long nowMs) {
        client = request.client();
        activePull = new ActivePull(nextTag, nowMs + request.leaseMs(), request.visibility());
        setPrefetch(
                (int) Math.min(Integer.MAX_VALUE, unackedMessages + request.maxMessages()),
                unackedBytes + request.maxBytes());
    }

    @Nullable
    ActivePull activePull() {
        return activePull;
    }

    void endPull() {
        activePull = null;
        setPrefetch(0, 0);
    }

    /**
     * Returns whether the subscriber may get more messages of a key that it has checked out. A consumer always may, but
     * the messages of a key are never checked out to two pull receives.
     */
    boolean mayGetMoreOfKey(int key) {
        ActivePull pull = activePull;
        Lease first = pull == null ? null : nextOfKey(key, 0);
        return pull == null || first == null || first.firstTag() >= pull.firstTag();
    }

    /** Returns the first lease of the key that begins after the tag, or null. */
    @Nullable
    Lease nextOfKey(int key, long tag) {
        return leases.nextOfKey(key, tag);
    }

    /** Returns the lease that expires first, or null if none expires, as for a consumer. */
    @Nullable
    Lease firstToExpire() {
        return leases.firstToExpire();
    }

    public Iterable<Lease> leases() {
        return leases.all();
    }

    /** Returns the leases whose first tag is in the range. */
    Iterable<Lease> leases(long firstTag, long lastTag) {
        return leases.within(firstTag, lastTag);
    }

    public int leaseCount() {
        return leases.size();
    }

    /** Replaces the selected runs by their relocated ones. The tags stay the same. */
    void rewrite(Predicate<Run> selected, RunDeque.Rewriter rewriter) {
        leases.rewrite(selected, rewriter);
    }

    /** Returns the publish time of the first lease's messages, or {@link Run#NEVER} if there is no lease. */
    public long oldestPublishedMs() {
        Lease first = leases.first();
        return first == null ? Run.NEVER : first.run().publishedMs();
    }

    void countFinish() {
        finishCount++;
    }

    void countReportedProgress() {
        reportCount++;
    }

    /** Returns null if the subscriber is detached, or has no unacked message. */
    public @Nullable OldestUnacked oldestUnacked() {
        Lease first = attached() ? leases.first() : null;
        if (first == null) {
            return null;
        }
        boolean pulled = first.endMs() != Run.NEVER;
        return new OldestUnacked(subscriptionId, client, pulled, part, first.firstTag(), finishCount, reportCount);
    }

    public long unackedMessages() {
        return unackedMessages;
    }

    void verify() {
        leases.verify(nextTag);
        long messages = 0;
        long bytes = 0;
        for (Lease lease : leases.all()) {
            Check.that(
                    lease.attempts().suspect()
                            ? lease.lastTag() == isolatingTag
                            : isolatingTag == 0 || lease.lastTag() <= survivedTag,
                    "a suspect is not isolated");
            messages += lease.run().count();
            bytes += lease.run().bytes();
        }
        Check.same(messages, unackedMessages, "messages checked out by a consumer");
        Check.same(bytes, unackedBytes, "bytes checked out by a consumer");
    }

    /**
     * Returns whether the consumer gets a grace period if its gateway is lost, so that its client can resume it.
     * Otherwise it is removed at once.
     */
    public boolean resumable() {
        return resumable;
    }

    public void setResumable(boolean mayResume) {
        resumable = mayResume;
    }

    /** Returns whether this consumer is a part of a merged consumer, which reads all partitions of a queue. */
    public boolean isPart() {
        return part;
    }

    public void becomePart() {
        part = true;
    }

    /** Returns the subscription's spec with this consumer's own options: its exclusivity, rank and selector. */
    public SubscriptionSpec describe(SubscriptionSpec subscription) {
        SubscriptionSpec spec = subscription.withExclusive(exclusive).withRank(rank);
        return selectorGroup == null ? spec : spec.withWhere(selectorGroup.selector.text());
    }

    /**
     * Replaces the leases in a range of tags.
     *
     * @param change must keep the messages, and whether they are suspects
     */
    void replace(long firstTag, long lastTag, UnaryOperator<Lease> change) {
        leases.replace(firstTag, lastTag, change);
    }

    public void markExclusive() {
        exclusive = true;
    }

    void write(StateWriter out) {
        client.write(out);
        out.i32(epoch);
        out.i32(prefetchCount);
        out.i64(prefetchBytes);
        out.i64(detachedUntilMs);
        out.varint(lastBlamedTag);
        out.varint(nextTag);
        out.varint(settledFrames);
        out.bool(standsBy);
        if (out.has(FormatFeature.SUBSCRIPTION_OPTIONS)) {
            out.u8((exclusive ? EXCLUSIVE : 0)
                    | (stopped ? STOPPED : 0)
                    | (part ? PART : 0)
                    | (timedOut ? TIMED_OUT : 0)
                    | (resumable ? 0 : UNRESUMABLE)
                    | (survivedTag > 0 ? SURVIVED : 0)
                    | (hasStickyKeys ? STICKY_KEYS : 0));
        }
        if (survivedTag > 0) {
            out.varint(survivedTag);
        }
        if (lastBlamedTag > 0 && out.has(FormatFeature.MERGED_TRIALS)) {
            out.u8(standing.ordinal());
        }
        leases.write(out, part);
    }

    static Subscriber read(StateReader in, long queueId, long subscriptionId) {
        Subscriber subscriber = new Subscriber(queueId, subscriptionId, ClientKey.read(in), in.i32());
        subscriber.setPrefetch(in.i32(), in.i64());
        subscriber.detachedUntilMs = in.i64();
        subscriber.lastBlamedTag = in.varint();
        subscriber.nextTag = in.varint();
        subscriber.settledFrames = in.varint();
        subscriber.standsBy = in.bool();
        int flags = in.has(FormatFeature.SUBSCRIPTION_OPTIONS) ? in.u8() : 0;
        subscriber.exclusive = (flags & EXCLUSIVE) != 0;
        subscriber.hasStickyKeys = (flags & STICKY_KEYS) != 0;
        subscriber.resumable = (flags & UNRESUMABLE) == 0;
        subscriber.stopped = (flags & STOPPED) != 0;
        subscriber.survivedTag = (flags & SURVIVED) == 0 ? 0 : in.varint();
        subscriber.timedOut = (flags & TIMED_OUT) != 0;
        subscriber.part = (flags & PART) != 0;
        if (subscriber.lastBlamedTag > 0 && in.has(FormatFeature.MERGED_TRIALS)) {
            subscriber.standing = Standing.values()[in.u8()];
        }
        Leases.read(in, subscriber.part, subscriber::addLease);
        return subscriber;
    }
}
