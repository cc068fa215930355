package io.sluice.gateway.session.merged;

import io.sluice.gateway.session.scope.SessionScope;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardEvent.Delivered;
import io.sluice.queuegroups.api.ShardEvent.OnTrial;
import io.sluice.queuegroups.api.command.Standing;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a suspect alone, although its {@link MergedConsumer} reads several partitions. When the consumer ends, this
 * class also determines each partition's {@link Standing}, by which the shards decide which messages count as failed. A
 * partition can do neither, since it sees only its own messages.
 *
 * <p>A suspect is <em>awaited</em> until the client has no unacked messages, or has had them for a while. It is then
 * sent, and <em>isolated</em>: no message follows until it is settled or its suspect timeout expires.
 *
 * <p>A new consumer first gets a suspect, or else the message with the most failures, as in a queue without partitions.
 * Otherwise, if each client ends after its first message, the same message could come second every time and never be
 * worked on.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class MergedSuspects {
    /**
     * How long a suspect waits for the client to settle its other messages; the same as in a queue without partitions.
     */
    private static final long MAX_WAIT_MS = 10_000;

    /** How long a new consumer waits for the body of the message that should go first. */
    private static final long FIRST_MESSAGE_WAIT_MS = 1_000;

    /** The greatest notice goes first: a suspect before other messages, and then the one with the most failures. */
    private static final Comparator<OnTrial> URGENCY =
            Comparator.comparing((OnTrial each) -> each.aloneMs() > 0).thenComparingInt(OnTrial::ownFailures);

    private final SessionScope scope;
    private final MergedTags tags;
    private final List<ConsumerPart> parts;

    /** The part whose next delivery goes first: a suspect, or a new consumer's first message; or null. */
    private @Nullable ConsumerPart awaited;

    /** The shard's notice for the next delivery of {@link #awaited}. It is meaningless while that field is null. */
    private @Nullable OnTrial suspect;
    /** The part whose suspect the client has now, during the suspect timeout; or null. */
    private @Nullable ConsumerPart isolatedPart;

    /** The client's tag of the suspect that was sent last. */
    private long isolatedTag;
    /** The end of the suspect's wait, or of its suspect timeout. */
    private long untilMs;

    /** The end of a new consumer's wait for its first message; the maximum until that wait begins. */
    private long firstUntilMs = Long.MAX_VALUE;
    /** The client has had the messages up to this tag for a while without crashing, so they delay no suspect. */
    private long survivedTag;

    MergedSuspects(SessionScope scope, MergedTags tags, List<ConsumerPart> parts) {
        this.parts = parts;
        this.tags = tags;
        this.scope = scope;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(scope.loop.timers().nowNs());
    }

    /**
     * Starts a suspect's wait if the run that a part is about to send begins with a suspect, and no other suspect is
     * awaited or isolated.
     */
    void beforeSend(ConsumerPart part, Delivered run) {
        update();
        if (awaits(part) && suspect != null && suspect.tag() != run.firstTag()) {
            awaited = null;
        }
        OnTrial notice = part.session.deliveries().suspectNotice;
        if (awaited == null
                && isolatedPart == null
                && notice != null
                && notice.aloneMs() > 0
                && notice.tag() == run.firstTag()) {
            awaited = part;
            suspect = notice;
            // A client that leaves messages unacked will not become free, and hundreds of suspects may follow. So each
            // of them waits only briefly.
            untilMs = nowMs() + (tags.hasUnackedWithin(1, survivedTag) ? notice.besideOthersMs() : MAX_WAIT_MS);
        }
    }

    /** Returns whether this part has the delivery that goes first; see {@link #awaited}. */
    boolean awaits(ConsumerPart part) {
        return part.equals(awaited);
    }

    /**
     * Ends the waits that are over, selects a new consumer's first message, and returns whether no message may be sent
     * now.
     */
    boolean updateAndCheckBlocked() {
        update();
        return tags.lastTag() == 0
                ? !chooseFirst()
                : isolatedPart != null || awaited != null && tags.hasUnackedAbove(survivedTag);
    }

    /**
     * Selects a new consumer's first message, if a shard has announced one. Returns false while that message is still
     * on its way to the gateway, but for at most {@link #FIRST_MESSAGE_WAIT_MS}.
     */
    private boolean chooseFirst() {
        ConsumerPart first = null;
        OnTrial max = null;
        for (ConsumerPart part : parts) {
            OnTrial notice = part.session.deliveries().suspectNotice;
            if (notice != null
                    && notice.tag() == part.session.deliveries().sentTag() + 1
                    && (max == null || URGENCY.compare(notice, max) > 0)) {
                first = part;
                max = notice;
            }
        }
        if (first != null && first.hasPending()) {
            awaited = first;
            suspect = max;
        } else if (first != null) {
            firstUntilMs = Math.min(firstUntilMs, nowMs() + FIRST_MESSAGE_WAIT_MS);
            return nowMs() >= firstUntilMs;
        }
        return true;
    }

    /** Returns the part that must be served first, or null if no part has precedence. */
    @Nullable
    ConsumerPart awaited() {
        return awaited;
    }

    /**
     * Ends the wait for a suspect that is no longer pending, and the isolation of one that is settled. When a wait or
     * an isolation has timed out, the client's messages so far count as survived.
     */
    private void update() {
        if (awaited != null && !awaited.hasPending()) {
            awaited = null;
        }
        if (isolatedPart != null && !tags.hasUnackedAbove(isolatedTag - 1)) {
            isolatedPart = null;
        }
        if ((awaited != null || isolatedPart != null) && nowMs() >= untilMs) {
            survivedTag = tags.lastTag();
            isolatedPart = null;
        }
    }

    /** Starts the suspect timeout if the run that this part has just sent was the suspect. */
    void onSent(ConsumerPart part) {
        if (awaits(part) && suspect != null) {
            awaited = null;
            isolatedPart = suspect.aloneMs() > 0 ? part : null;
            isolatedTag = tags.lastTag();
            untilMs = nowMs() + (tags.count() == 1 ? suspect.aloneMs() : suspect.besideOthersMs());
        }
    }

    /**
     * Decides which partitions' messages fail when the client ends, as in a queue without partitions, and prepares the
     * commands with which the parts leave. Returns the last failing tag of each such part, in the part's own numbering.
     *
     * @param lastTag the last tag that the client has seen
     * @param failsAll whether the client's protocol counts each unsettled message as failed
     */
    Map<ConsumerPart, Long> assignFailures(long lastTag, boolean failsAll) {
        boolean logsStandings = scope.clusterAllows(FormatFeature.MERGED_TRIALS);
        Map<ConsumerPart, Long> failing = tags.lastTagsUpTo(lastTag);
        Map<ConsumerPart, Standing> standings = standings(failing.keySet(), lastTag, failsAll);
        failing.keySet().retainAll(standings.keySet());
        if (logsStandings) {
            standings.forEach((part, standing) -> part.session.commands().setStanding(standing));
        } else if (!failsAll) {
            failing.keySet().removeIf(part -> standings.get(part) == Standing.BEHIND);
        }
        return failing;
    }

    /** Returns the standing of each part whose messages may fail. Parts that are left out have no failure. */
    private Map<ConsumerPart, Standing> standings(Set<ConsumerPart> withUnacked, long lastTag, boolean failsAll) {
        update();
        MergedTags.TagRange oldest = tags.oldest();
        if (oldest == null || oldest.first() > lastTag) {
            return Map.of();
        } else if (!tags.hasUnackedWithin(oldest.first() + 1, lastTag)) {
            return Map.of(oldest.part(), oldest.first() == 1 ? Standing.FIRST : Standing.ALONE);
        } else if (isolatedPart != null && isolatedTag <= lastTag) {
            return Map.of(isolatedPart, Standing.TRIED);
        }
        Map<ConsumerPart, Standing> standings = new HashMap<>();
        if (failsAll || oldest.failed()) {
            withUnacked.forEach(part -> standings.put(part, Standing.BEHIND));
        }
        standings.put(oldest.part(), Standing.OLDEST);
        return standings;
    }
}
