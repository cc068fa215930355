package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Violation.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Follows each message from its first delivery until a consumer is done with it.
 *
 * <p>An ack counts once the server has reported it as applied: then the message must never come again. What a consumer
 * returned, or held when it died, must come again in time. A key belongs to one consumer at a time, and its messages
 * are finished in order: returning one returns those behind it, and a later ack of these has no effect.
 *
 * <p>Two things may be with a lost consumer without the judge having seen it, and get such a consumer's grace. One is a
 * delivery that was on its way, which shows as a skipped count. The other is a return that is not known to be applied.
 * A message is not late while older ones of its queue go first, or while a fault keeps its next consumer alone silent.
 *
 * <p>After a stall, a consumer may see a delivery that the server has taken back. So a delivery conflicts with another
 * consumer's messages of its key only if it proves valid: its ack is applied, or its message never comes again.
 *
 * <p><em>Confined to:</em> the lock of its {@link Judge}.
 */
final class Custody {
    /** The longest of all kinds of consumers. */
    private static final Grace UNSEEN = JsonLife.GRACE.orLonger(PullLife.GRACE);
    /** For what is lost only together with a node. */
    static final Grace IF_NODE_FAILS = new Grace(0, UNSEEN.nodeLostMs);

    private final Patience patience;
    private final Reporter reporter;
    private final Map<Long, Held> latest = new HashMap<>();
    private final Map<String, Key> keys = new HashMap<>();
    private final Map<String, RecentDeliveries> recent = new HashMap<>();
    /** By queue, when it last lost a consumer. */
    private final Map<String, Long> lostUs = new HashMap<>();
    /**
     * Messages with an ack by receipt that is not known to be applied. Without order by key it counts whenever the
     * message waits in its queue, and a node retransmits it also after its connection ended.
     */
    private final Set<Long> acksInDoubt = new HashSet<>();
    /** Violations whose deliveries have not proved valid yet. */
    private final List<Suspicion> suspicions = new ArrayList<>();

    private record Suspicion(Held delivery, Runnable report) {}

    /** Takes what is wrong with a message. */
    interface Reporter {
        void violation(Kind kind, ProducerHistory lane, int number, String text);
    }

    /** What is out or has to come again of one key of a queue. */
    private static final class Key {
        private final Set<Held> held = new LinkedHashSet<>();
        /** When it was last free for another of its messages. */
        private long movedUs;
    }

    private enum State {
        OUT,
        /** Its consumer acked it; the server has not said yet that this is applied. */
        ACKED,
        /** No consumer has it, and it must be delivered again. */
        BACK
    }

    /** One connection's worth of a consumer. */
    static final class Hand {
        private final Judge.Seat seat;
        private final String name;
        private final Set<Held> holds = new LinkedHashSet<>();
        private long deliveries;
        private boolean gone;
        private Grace grace = Grace.NONE;

        Hand(Judge.Seat seat) {
            this.seat = seat;
            this.name = seat.name();
        }

        Judge.Seat seat() {
            return seat;
        }

        boolean isGone() {
            return gone;
        }
    }

    /**
     * How long the server may keep what a consumer had that is gone.
     *
     * @param ms where its node lives
     * @param nodeLostMs where its node may have died too
     */
    record Grace(long ms, long nodeLostMs) {
        static final Grace NONE = new Grace(0, 0);

        Grace and(long moreMs) {
            return new Grace(ms + moreMs, nodeLostMs + moreMs);
        }

        Grace orLonger(Grace other) {
            return new Grace(Math.max(ms, other.ms), Math.max(nodeLostMs, other.nodeLostMs));
        }
    }

    /** One delivery of a message to a consumer. */
    static final class Held {
        private final ProducerHistory lane;
        private final int number;
        private final int count;
        private final Hand hand;
        /** Position among the deliveries to its consumer. */
        private final long order;

        private State state = State.OUT;
        /** Since when it could have been delivered again. */
        private long backUs;

        private Grace grace = Grace.NONE;
        /** The server took it back with an earlier message of its key: what the consumer says of it means nothing. */
        private boolean recalled;
        /** Its ack was under way when an earlier message of its key was returned, and may have come too late. */
        private boolean doubtful;
        /** A later message of its key was delivered before this one came again. Reported once. */
        private boolean overtaken;

        private String wrongIfAcked = "";
        /** The earliest end of its lease, if it has one. */
        private long leasedUntilUs = Long.MAX_VALUE;
        /** The lease of this or an earlier delivery ended, in a queue without order by key. A late ack counts. */
        private boolean lapsed;
        /** Deliveries of its key to other consumers while it was out. */
        private final List<Held> rivals = new ArrayList<>();

        private Held(ProducerHistory lane, int number, int count, Hand hand) {
            this.lane = lane;
            this.number = number;
            this.count = count;
            this.hand = hand;
            this.order = ++hand.deliveries;
        }

        ProducerHistory lane() {
            return lane;
        }

        int number() {
            return number;
        }

        Hand hand() {
            return hand;
        }

        private boolean isRedelivered() {
            return lane.isSeenAbove(number, count);
        }

        private boolean isBehind(Held other) {
            return lane == other.lane && number > other.number;
        }
    }

    Custody(Patience patience, Reporter reporter) {
        this.patience = patience;
        this.reporter = reporter;
    }

    private static long id(ProducerHistory lane, int number) {
        return (long) lane.id() << 32 | number;
    }

    Held delivered(Hand hand, ProducerHistory lane, int number, int count, long nowUs) {
        Held held = new Held(lane, number, count, hand);
        Held before = latest.get(id(lane, number));
        if (held.isRedelivered() || (before != null && count < before.count)) {
            // Taken back on its way, and overtaken by the next delivery.
            held.recalled = true;
            return held;
        }
        if (lane.isFinished(number)) {
            violation(Kind.ACKED_AGAIN, lane, number, "delivered to " + hand.name + " after its ack was applied");
        }
        latest.put(id(lane, number), held);
        if (lane.byKey()) {
            judgeKey(held);
        }
        if (before != null) {
            supersede(before, held, nowUs);
        }
        recent(hand).add(nowUs, hand, lane, number);
        hand.holds.add(held);
        if (lane.byKey()) {
            key(held).held.add(held);
            key(held).movedUs = nowUs;
        }
        if (hand.gone) {
            back(held, nowUs, hand.grace);
        }
        return held;
    }

    private void violation(Kind kind, ProducerHistory lane, int number, String text) {
        reporter.violation(kind, lane, number, text);
    }

    private Key key(Held held) {
        return keys.computeIfAbsent(held.lane.queueKey(held.number), none -> new Key());
    }

    /** The message was delivered again. */
    private void supersede(Held before, Held next, long nowUs) {
        if (before.state == State.BACK) {
            long lateUs = unexcusedDelayUs(before, next);
            if (lateUs > 0) {
                violation(Kind.LATE, before.lane, before.number, "came again %.1f s too late".formatted(lateUs / 1e6));
            }
        } else if (nowUs >= before.leasedUntilUs && !before.lane.byKey()) {
            before.lapsed = true;
        } else {
            before.wrongIfAcked = "delivered to " + next.hand.name + " while " + before.hand.name + " had it";
        }
        next.lapsed = before.lapsed;
        remove(before);
    }

    private long unexcusedDelayUs(Held held, Held next) {
        boolean quiet = patience.isQuietSince(held.backUs);
        boolean unseen = next.count > held.count + 1 && (!quiet || hasLostConsumer(held));
        long lateUs = delayBeyondGraceUs(held, unseen ? UNSEEN : held.grace);
        if (lateUs <= 0) {
            return 0;
        }
        RecentDeliveries others = recent(held.hand);
        long heldUpUs = quiet ? 0 : Math.min(UNSEEN.nodeLostMs * 1_000, others.passedOverUs(next.hand, held.backUs));
        long turnUs = others.servedOlderUntilUs(held.backUs, held.lane, held.number);
        return Math.min(lateUs - heldUpUs, patience.waitedUs(turnUs) - patience.boundUs());
    }

    private long delayBeyondGraceUs(Held held, Grace grace) {
        long graceMs = patience.isQuietSince(held.backUs) ? grace.ms : grace.nodeLostMs;
        long waitedUs = patience.waitedUs(held.backUs) - graceMs * 1_000;
        if (held.lane.byKey()) {
            waitedUs = Math.min(waitedUs, patience.waitedUs(key(held).movedUs));
        }
        return waitedUs - patience.boundUs();
    }

    private RecentDeliveries recent(Hand hand) {
        return recent.computeIfAbsent(hand.seat.source(), source -> new RecentDeliveries(patience));
    }

    /** Whether its queue had a lost consumer to deliver it to. */
    private boolean hasLostConsumer(Held held) {
        Long atUs = lostUs.get(held.hand.seat.source());
        return atUs != null && atUs > held.backUs - UNSEEN.ms * 1_000;
    }

    private void judgeKey(Held held) {
        for (Held other : key(held).held) {
            boolean sameMessage = other.lane == held.lane && other.number == held.number;
            if (other.state == State.OUT && other.hand != held.hand && !sameMessage) {
                other.rivals.add(held);
            }
            // What arrives while its consumer is being killed was sent when that one still held the earlier ones.
            boolean returned = other.state == State.BACK && !(held.hand.gone && other.hand == held.hand);
            if (returned && held.isBehind(other) && !other.overtaken) {
                other.overtaken = true;
                String text = "delivered before " + other.number + " of its key, which had been returned";
                if (other.hand == held.hand) {
                    violation(Kind.REORDERED, held.lane, held.number, text);
                } else {
                    suspect(held, Kind.REORDERED, held, text);
                }
            }
        }
    }

    /** Reports a violation of the subject once the delivery proves valid. */
    private void suspect(Held delivery, Kind kind, Held subject, String text) {
        suspicions.add(new Suspicion(delivery, () -> violation(kind, subject.lane, subject.number, text)));
    }

    private void judgeSuspicions(boolean atEnd) {
        for (Suspicion suspicion : List.copyOf(suspicions)) {
            Held delivery = suspicion.delivery;
            if (delivery.isRedelivered()) {
                suspicions.remove(suspicion);
            } else if (atEnd || delivery.lane.isFinished(delivery.number)) {
                suspicions.remove(suspicion);
                suspicion.report.run();
            }
        }
    }

    void leased(Held held, long untilUs) {
        held.leasedUntilUs = untilUs;
    }

    void acked(Held held) {
        if (held.leasedUntilUs != Long.MAX_VALUE && !held.lane.byKey()) {
            acksInDoubt.add(id(held.lane, held.number));
        }
        // An ack that crosses the end of its consumer may still reach the server.
        if (held.state == State.OUT || (held.hand.gone && !held.recalled)) {
            held.state = State.ACKED;
        }
    }

    /** The server has applied the ack. */
    void applied(Held held, long nowUs) {
        if (held.recalled || held.state == State.BACK) {
            return;
        }
        if (!held.doubtful) {
            if (!held.wrongIfAcked.isEmpty()) {
                violation(Kind.SHARED, held.lane, held.number, held.wrongIfAcked + ", and its ack was applied");
            } else if (held.lapsed && held.lane.isFinished(held.number)) {
                violation(Kind.SHARED, held.lane, held.number, "a late ack and another one were both applied");
            }
            for (Held rival : held.rivals) {
                String text = "%s message %d went to %s while %s had its key, and its ack was applied"
                        .formatted(rival.lane, rival.number, rival.hand.name, held.hand.name);
                suspect(rival, Kind.SHARED, held, text);
            }
            held.lane.finish(held.number);
            acksInDoubt.remove(id(held.lane, held.number));
            judgeSuspicions(false);
        }
        drop(held, nowUs);
    }

    /** The consumer had lost the message before it acked it. */
    void notApplied(Held held, long nowUs) {
        if (held.state == State.ACKED) {
            back(held, nowUs, Grace.NONE);
        }
    }

    /** @param fromUs when it may come again */
    void returned(Held held, long fromUs) {
        if (held.recalled) {
            return;
        }
        back(held, fromUs, IF_NODE_FAILS);
        if (!held.lane.byKey()) {
            return;
        }
        for (Held other : key(held).held) {
            if (other.hand != held.hand || other.order < held.order) {
                continue;
            }
            if (other.state == State.OUT) {
                other.recalled = true;
                back(other, fromUs, IF_NODE_FAILS);
            } else if (other.state == State.ACKED) {
                other.doubtful = true;
            }
        }
    }

    /** @param fromUs when it may come again, by what is known now */
    void returnApplied(Held held, long fromUs) {
        if (!held.recalled) {
            back(held, patience.isQuietSince(held.backUs) ? Math.min(held.backUs, fromUs) : fromUs, Grace.NONE);
        }
    }

    /** It remains unknown whether the ack was applied. */
    void unanswered(Held held, long nowUs) {
        if (held.state == State.ACKED) {
            drop(held, nowUs);
        }
    }

    private static void back(Held held, long fromUs, Grace grace) {
        held.state = State.BACK;
        held.backUs = fromUs;
        held.grace = grace;
    }

    /** It was discarded: it need not be delivered any more. */
    void discarded(Held held, long nowUs) {
        if (!held.recalled) {
            drop(held, nowUs);
        }
    }

    /** The consumer is gone, and what it had comes again. */
    void gone(Hand hand, long nowUs, Grace grace) {
        hand.gone = true;
        hand.grace = grace;
        if (grace.ms > 0) {
            lostUs.put(hand.seat.source(), nowUs);
        }
        for (Held held : List.copyOf(hand.holds)) {
            if (held.state == State.ACKED) {
                // Whether the server heard of it is not known.
                drop(held, nowUs);
            } else if (held.state == State.OUT) {
                back(held, nowUs, grace);
            } else if (held.grace.equals(IF_NODE_FAILS)) {
                held.grace = held.grace.orLonger(grace);
            }
        }
    }

    private void drop(Held held, long nowUs) {
        latest.remove(id(held.lane, held.number), held);
        remove(held);
        if (held.lane.byKey()) {
            key(held).movedUs = nowUs;
        }
    }

    private void remove(Held held) {
        held.hand.holds.remove(held);
        if (held.lane.byKey()) {
            key(held).held.remove(held);
        }
    }

    /** The queues are empty: nothing may be missing. */
    void judgeEnd() {
        judgeSuspicions(true);
        for (Held held : latest.values()) {
            boolean ackedLate = held.lane.isFinished(held.number) || acksInDoubt.contains(id(held.lane, held.number));
            if (held.state != State.ACKED && !ackedLate) {
                String how = held.state == State.BACK ? "returned by " : "unacked at ";
                violation(Kind.GONE, held.lane, held.number, how + held.hand.name + " under count " + held.count);
            }
        }
    }
}
