package io.sluice.gateway.session.consumer;

import io.sluice.gateway.flow.Prefetch;
import io.sluice.gateway.flow.UnackedShare;
import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.gateway.shards.ConsumerCommands;
import io.sluice.gateway.shards.RetransmissionTimer;
import io.sluice.gateway.spi.ClientLink.Throttling;
import io.sluice.gateway.spi.Operations.PrefetchRequest;
import io.sluice.gateway.spi.Refusal;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.SetPrefetchCommand;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Promise;
import org.jspecify.annotations.Nullable;

/**
 * The prefetch of one {@link ConsumerSession}. It sends each change to the shard until the shard has applied it.
 *
 * <p>The shard gets the whole prefetch at once. It gets less only while the tenant's quota of unacked messages cannot
 * serve that many; see {@link #followQuota}.
 *
 * <p><em>Confined to:</em> one event loop.
 */
public final class ConsumerPrefetch {
    /** The quota lowers a prefetch at most once in this time. */
    private static final long LOWER_EVERY_MS = 1_000;
    /** A reduced prefetch that is used up rises by at least its count divided by this number. */
    private static final int STEP_DIVISOR = 32;
    /** A prefetch above the whole quota counts as restored at the quota divided by this number, until it is used up. */
    private static final int AMPLE_DIVISOR = 4;

    private static final long NOT_APPLIED = Long.MAX_VALUE;

    private final SessionScope scope;
    private final ConsumerCommands commands;
    private final RetransmissionTimer timer;
    private final UnackedShare unacked;
    private final Runnable send = this::send;
    private final Runnable retry = () -> followQuota(0);
    /** The prefetch that the shard has, or is being sent. */
    private Prefetch current;

    /** Whether the shard has not yet reported {@link #current} as its prefetch. */
    private boolean unconfirmed;
    /** Whether the consumer leaves its shard, so that no further change is sent. */
    private boolean stopped;
    /** Whether the client has stopped the deliveries for good. */
    private boolean halted;
    /** The requested count, which {@link #current} may rise to. */
    private int requestedCount;

    private long nextLoweringMs = Long.MIN_VALUE;
    private boolean isCeiling;
    /** Whether the client has requested no limit on the count. */
    private boolean unlimited;

    private SetPrefetchCommand.Shared shared = SetPrefetchCommand.Shared.NONE;
    private boolean sharedUnconfirmed;
    /**
     * The higher limit on bytes that {@link #widen} has set, or 0. It is not part of {@link #current}, so it does not
     * reduce the prefetch bytes that the connection's other consumers may get.
     */
    private long widenedBytes;

    /** The response to the client's pending request, or null. Its value is a tag; see {@link #respondIfDue}. */
    private @Nullable Promise<Long> response;

    /** Numbers the changes, to distinguish the shard's response to the pending request from earlier responses. */
    private int changeNumber;

    /**
     * The last tag that the shard delivered before the change, or {@link #NOT_APPLIED} until the shard has reported it.
     * The client's response follows that delivery.
     */
    private long responseTag = NOT_APPLIED;

    /**
     * The arguments of one call of {@link #change}.
     *
     * @param request the prefetch that the client has requested
     * @param bounded that prefetch, reduced to the node's limits
     */
    public record Change(
            PrefetchRequest request,
            Prefetch bounded,
            @Nullable Promise<Long> response) {}

    ConsumerPrefetch(
            SessionScope scope,
            ConsumerCommands commands,
            RetransmissionTimer timer,
            Prefetch wanted,
            UnackedShare unacked) {
        this.scope = scope;
        this.commands = commands;
        this.timer = timer;
        this.unacked = unacked;
        this.requestedCount = wanted.count();
        this.current = new Prefetch((int) Math.min(requestedCount, unacked.affordable()), wanted.bytes());
        unacked.prefetches(requestedCount, false);
    }

    public Prefetch current() {
        return current;
    }

    /**
     * Returns the count that is reported to the client: the requested one, or the current one if it requested no limit.
     * The quota of unacked messages may keep the shard's count below the requested one.
     */
    int grantedCount() {
        return unlimited ? current.count() : requestedCount;
    }

    /** Applies a client's request; see {@link ClientConsumer#setPrefetch}. */
    void change(PrefetchRequest request, Prefetch bounded, @Nullable Promise<Long> awaited) {
        halted |= request.stops();
        boolean ceiling = !halted && request.isCeiling();
        int count = halted ? 0 : (ceiling ? bounded : bounded.within(scope.flow.gate.maxUnacked())).count();
        if (!ceiling && count > current.count() && refuseIfOverQuota(scope, awaited, count)) {
            return;
        }
        isCeiling = ceiling;
        requestedCount = count;
        unlimited = request.count() == Integer.MAX_VALUE;
        unacked.prefetches(current.count(), unlimited);
        Prefetch wanted = new Prefetch(withinQuota(count), bounded.bytes());
        if (awaited != null) {
            response = awaited;
            changeNumber = changeNumber % Integer.MAX_VALUE + 1;
            responseTag = NOT_APPLIED;
        }
        if (!isCeiling || awaited != null || sharedUnconfirmed || !wanted.equals(current)) {
            scope.flow.operations.charge(1);
            set(wanted);
        }
    }

    /**
     * Returns whether the count exceeds the tenant's quota. If it does, fails the request.
     *
     * @param awaited the response to fail; if null, the client gets a notice of throttling instead
     */
    public static boolean refuseIfOverQuota(SessionScope scope, @Nullable Promise<Long> awaited, int count) {
        if (scope.flow.gate.checkPrefetch(count) instanceof Verdict.Refused refused) {
            if (awaited == null) {
                scope.link.throttled(new Throttling(
                        refused.limit(), "tenant", /* waitMs= */ 0, /* tokensLeft= */ 0, /* perSecond= */ 0));
            } else {
                awaited.fail(Refusal.of(refused.code(), refused.message()));
            }
            return true;
        }
        return false;
    }

    /**
     * Sets the prefetch of one part of a merged consumer, and undoes {@link #widen}. The shard always responds to this
     * change. It counts towards the tenant's rate of operations like one range of acks.
     *
     * @param withoutLimit whether the client has requested no limit on the count
     * @param halt whether the client has stopped the deliveries for good
     * @param awaited replaces the response to an earlier change, which then never completes
     */
    public void assign(Prefetch part, boolean withoutLimit, boolean halt, Promise<Long> awaited) {
        halted |= halt;
        isCeiling = false;
        requestedCount = part.count();
        unlimited = withoutLimit;
        unacked.prefetches(current.count(), unlimited);
        widenedBytes = 0;
        response = awaited;
        changeNumber = changeNumber % Integer.MAX_VALUE + 1;
        responseTag = NOT_APPLIED;
        scope.flow.operations.settled(1);
        set(new Prefetch(withinQuota(part.count()), part.bytes()));
    }

    /**
     * Returns the client's last request, so that a merged consumer can apply it. A pending response moves into the
     * result, and this object no longer completes it.
     */
    public Change takeLastChange() {
        Promise<Long> due = response;
        response = null;
        int count = unlimited ? Integer.MAX_VALUE : requestedCount;
        PrefetchRequest last = new PrefetchRequest(count, current.bytes(), isCeiling, halted);
        return new Change(last, new Prefetch(requestedCount, current.bytes()), due);
    }

    /** Reduces an increase of the count to what the tenant's quota can serve now. */
    private int withinQuota(int count) {
        return count <= current.count()
                ? count
                : (int) Math.min(count, Math.max(current.count(), unacked.affordable()));
    }

    /**
     * Lowers the prefetch if deliveries wait for the quota, so that further messages stay available to other consumers.
     * Restores a reduced prefetch as far as the quota allows, and tries again later for the rest. Each change is a log
     * entry, so the prefetch does not follow the quota in small steps.
     *
     * @param settlingCount messages that the client has settled, but whose settlement the shard has not applied
     */
    void followQuota(long settlingCount) {
        if (stopped) {
            return;
        }
        if (unacked.isLimited() && scope.loop.timers().nowMs() >= nextLoweringMs) {
            long affordable = unacked.affordable();
            if (affordable <= current.count() / 2) {
                nextLoweringMs = scope.loop.timers().nowMs() + LOWER_EVERY_MS;
                set(new Prefetch((int) affordable, current.bytes()));
            }
        }
        if (current.count() < requestedCount) {
            restore(unacked.count() + settlingCount >= current.count());
        }
    }

    private void restore(boolean usedUp) {
        long quota = scope.flow.gate.maxUnacked();
        if (!usedUp && (unlimited || requestedCount > quota) && current.count() > quota / AMPLE_DIVISOR) {
            return;
        }
        int count = withinQuota(requestedCount);
        if (count < requestedCount) {
            scope.flow.prefetchWaiters.add(retry);
        }
        long step = Math.max(1, usedUp ? current.count() / STEP_DIVISOR : current.count());
        if (count >= Math.min(requestedCount, current.count() + step)) {
            set(new Prefetch(count, current.bytes()));
        } else if (usedUp) {
            scope.notifyUnackedFull();
        }
    }

    /** Sets a limit that this consumer shares with other consumers. It takes effect with the next {@link #change}. */
    void shareWithOthers(SetPrefetchCommand.Shared wanted) {
        if (!wanted.equals(shared)) {
            shared = wanted;
            sharedUnconfirmed = true;
            changeNumber = changeNumber % Integer.MAX_VALUE + 1;
        }
    }

    /**
     * Raises the shard's limit on bytes to this value, unless it is as high already. A protocol that promises a
     * prefetch by count requests this when the limit on bytes would keep the client below that count.
     */
    void widen(long bytes) {
        if (bytes > bytes()) {
            widenedBytes = bytes;
            set(current);
        }
    }

    /** Returns the shard's limit on bytes, including the effect of {@link #widen}. */
    public long bytes() {
        return Math.max(current.bytes(), widenedBytes);
    }

    void onApplied(ShardEvent.PrefetchApplied applied) {
        if (applied.number() == changeNumber) {
            sharedUnconfirmed = false;
            responseTag = Math.min(responseTag, applied.lastTag());
        }
    }

    /**
     * Responds to the pending request, once the client was sent all messages that the shard delivered before it.
     *
     * @param sentTag the last tag that the client was sent, which becomes the value of the response
     */
    void respondIfDue(long sentTag) {
        Promise<Long> due = response;
        if (due != null && sentTag >= responseTag) {
            response = null;
            due.complete(sentTag);
        }
    }

    /** Makes this the current prefetch, and sends it now or when the tenant's rate of operations allows. */
    private void set(Prefetch wanted) {
        current = wanted;
        unacked.prefetches(wanted.count(), unlimited);
        if (scope.flow.operations.holds(send)) {
            int waitMs = (int) scope.flow.operations.waitMs();
            scope.link.throttled(
                    new Throttling("operations.perSecond", "tenant", waitMs, /* tokensLeft= */ 0, /* perSecond= */ 0));
        } else {
            send();
        }
    }

    void send() {
        if (!stopped) {
            sendCommand();
            unconfirmed = true;
            timer.requested();
        }
    }

    /**
     * Compares the prefetch with the state that the shard reports. If they differ, a change was lost or is still on its
     * way, and {@link #resend} repeats it.
     */
    void reconcile(ShardEvent.ConsumerState shard) {
        unconfirmed = shard.prefetchCount() != current.count() || shard.prefetchBytes() != bytes();
        if (responseTag != NOT_APPLIED) {
            // A delivery that was lost on the event bus is never repeated if its lease has ended meanwhile.
            responseTag = Math.min(responseTag, shard.lastTag());
        }
    }

    /** Returns whether the shard has still to confirm a change. */
    boolean awaitsResponse() {
        return unconfirmed || sharedUnconfirmed || response != null && responseTag == NOT_APPLIED;
    }

    void resend() {
        if (awaitsResponse()) {
            sendCommand();
        }
    }

    private void sendCommand() {
        commands.setPrefetch(new SetPrefetchCommand(
                current.count(),
                bytes(),
                response != null || sharedUnconfirmed ? changeNumber : 0,
                halted,
                halted ? SetPrefetchCommand.Shared.NONE : shared));
    }

    /** Stops sending changes, since the consumer leaves. A change that waits for the tenant's rate is dropped. */
    void stop() {
        stopped = true;
        scope.flow.prefetchWaiters.remove(retry);
    }
}
