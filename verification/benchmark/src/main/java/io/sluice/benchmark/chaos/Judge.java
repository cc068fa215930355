package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Custody.Hand;
import io.sluice.benchmark.chaos.Custody.Held;
import io.sluice.benchmark.chaos.Journal.Event;
import io.sluice.benchmark.chaos.Journal.Place;
import io.sluice.benchmark.chaos.Violation.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads what clients saw, as they see it, and says what a queue must not show.
 *
 * <ol>
 *   <li>What was confirmed is delivered by the end, from a topic to each subscription.
 *   <li>No message is delivered twice under one delivery count.
 *   <li>In a queue with order by key, the first deliveries of a key's messages come in the order of publishing, over
 *       all consumers. In any other, a consumer sees first deliveries of one producer in order.
 *   <li>Each message comes out of the queue and tenant it was published to, whole, and not if it was refused.
 *   <li>What is published while no majority is there is not confirmed before it is back.
 *   <li>After its first delivery a message is followed until a consumer is done with it: see {@link Custody}.
 * </ol>
 *
 * <p>A message costs seven bytes here; all else is in the journal. Safe for any thread.
 */
final class Judge {
    private static final int KEPT_PER_KIND = 20;

    private final Journal journal;
    private final LongSupplier clockUs;
    private final Patience patience;
    private final Custody custody;
    private final List<ProducerHistory> lanes = new ArrayList<>();
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final List<Violation> kept = new ArrayList<>();
    private boolean majority = true;
    private long confirmed;
    private long delivered;
    private long redelivered;
    private long refused;
    private long unknown;
    private long confirmedUnseen;
    private int eventOrder;

    /** One who consumes, over all its connections. Confined to the judge's lock. */
    static final class Seat {
        private final int actor;
        private final String name;
        private final String tenant;
        private final String queue;
        private final Map<Integer, Integer> highest = new HashMap<>();

        private Seat(int actor, String name, String tenant, String queue) {
            this.actor = actor;
            this.name = name;
            this.tenant = tenant;
            this.queue = queue;
        }

        String name() {
            return name;
        }

        String source() {
            return tenant + " " + queue;
        }
    }

    /** Totals so far. */
    record Figures(long published, long confirmed, long delivered, long redelivered, long refused, long unknown) {
        long withoutOutcome() {
            return published - confirmed - refused - unknown;
        }
    }

    Judge(Journal journal, LongSupplier clockUs, Patience patience) {
        this.journal = journal;
        this.clockUs = clockUs;
        this.patience = patience;
        this.custody = new Custody(patience, this::violation);
        var unused = journal.actor("its producer");
    }

    /** @param sources the queue, or the subscriptions of a topic: each has to give out every message */
    synchronized ProducerHistory lane(String tenant, List<String> sources, boolean byKey) {
        ProducerHistory lane = null;
        for (String source : sources) {
            lane = new ProducerHistory(lanes.size(), tenant, source, byKey, lane);
            lanes.add(lane);
            if (!majority) {
                lane.majorityIsGone();
            }
        }
        return Objects.requireNonNull(lane);
    }

    synchronized Seat seat(String name, String tenant, String queue) {
        return new Seat(journal.actor(name), name, tenant, queue);
    }

    /** @return the number of the message that is handed to the client next */
    synchronized int published(ProducerHistory lane) {
        int number = lane.publish(++eventOrder);
        write(Event.PUBLISHED, 0, lane, number, 0);
        if (lane.copy() != null) {
            published(lane.copy());
        }
        return number;
    }

    synchronized void confirmed(ProducerHistory lane, int number) {
        write(Event.CONFIRMED, 0, lane, number, 0);
        firstOutcome(lane, number, lane.confirm(number));
        confirmed++;
        lane.stored(number, ++eventOrder);
        if (!lane.isSeen(number)) {
            confirmedUnseen++;
        }
        if (lane.isWithoutMajority(number)) {
            violation(Kind.CONFIRMED_WITHOUT_MAJORITY, lane, number, "");
        }
        if (lane.copy() != null) {
            confirmed(lane.copy(), number);
        }
    }

    /** The message was certainly not stored. */
    synchronized void refused(ProducerHistory lane, int number, int code) {
        write(Event.REFUSED, 0, lane, number, code);
        firstOutcome(lane, number, lane.refuse(number));
        refused++;
        if (lane.isSeen(number)) {
            violation(Kind.INVENTED, lane, number, "delivered, then refused");
        }
        if (lane.copy() != null) {
            refused(lane.copy(), number, code);
        }
    }

    /** It is not known whether the message was stored. */
    synchronized void unknown(ProducerHistory lane, int number) {
        write(Event.UNKNOWN, 0, lane, number, 0);
        firstOutcome(lane, number, lane.unknown(number));
        unknown++;
        if (lane.copy() != null) {
            unknown(lane.copy(), number);
        }
    }

    private void firstOutcome(ProducerHistory lane, int number, boolean first) {
        if (!first) {
            violation(Kind.SECOND_OUTCOME, lane, number, "");
        }
    }

    /** @return what the consumer has to name when it settles the message; null if it was never published */
    synchronized @Nullable Held delivered(Hand hand, ByteBuffer body, String key, int deliveryCount) {
        Seat seat = hand.seat();
        int laneId = ChaosBody.lane(body);
        int number = ChaosBody.number(body);
        delivered++;
        if (laneId < 0 || laneId >= lanes.size() || !lanes.get(laneId).isPublished(number)) {
            violation(Kind.INVENTED, -1, -1, "a body that nobody published, " + body.remaining() + " bytes");
            return null;
        }
        ProducerHistory lane = lanes.get(laneId).consumedFrom(seat.tenant, seat.queue);
        write(Event.DELIVERED, seat.actor, lane, number, deliveryCount);
        judgeContent(seat, lane, body, key);
        lane.stored(number, ++eventOrder);
        boolean seenBefore = lane.isSeen(number);
        if (!lane.see(number, deliveryCount)) {
            violation(Kind.DOUBLED, lane, number, "under count " + deliveryCount);
        }
        if (deliveryCount > 1) {
            redelivered++;
        }
        if (!seenBefore) {
            if (lane.isConfirmed(number)) {
                confirmedUnseen--;
            }
        }
        if (deliveryCount == 1 && !hand.isGone()) {
            judgeProducer(seat, lane, number);
        }
        Held held = custody.delivered(hand, lane, number, deliveryCount, clockUs.getAsLong());
        if (!seenBefore) {
            judgeKey(lane, number);
        }
        return held;
    }

    private void judgeContent(Seat seat, ProducerHistory lane, ByteBuffer body, String key) {
        int number = ChaosBody.number(body);
        if (!lane.belongsTo(seat.tenant, seat.queue)) {
            violation(Kind.WRONG_TENANT, lane, number, "to " + seat.tenant + " " + seat.queue);
        }
        if (lane.isRefused(number)) {
            violation(Kind.INVENTED, lane, number, "refused, then delivered");
        }
        if (!key.equals(ChaosBody.key(number)) || !ChaosBody.isWhole(body)) {
            violation(Kind.INVENTED, lane, number, "not as it was published");
        }
    }

    private void judgeKey(ProducerHistory lane, int number) {
        int before = lane.firstSight(number);
        if (lane.byKey() && before > number) {
            violation(Kind.REORDERED, lane, number, "seen first after " + before + " of its key");
        }
    }

    private void judgeProducer(Seat seat, ProducerHistory lane, int number) {
        int before = seat.highest.getOrDefault(lane.id(), -1);
        if (!lane.byKey() && before > number) {
            violation(Kind.REORDERED, lane, number, "first delivered after " + before + " to the same consumer");
        }
        seat.highest.put(lane.id(), Math.max(before, number));
    }

    /** @param leftMs the least time for which the lease of this delivery still lasts */
    synchronized void leased(Held held, long leftMs) {
        write(Event.LEASED, held);
        custody.leased(held, clockUs.getAsLong() + leftMs * 1_000);
    }

    synchronized void acked(Held held) {
        write(Event.ACKED, held);
        custody.acked(held);
    }

    /** The server has applied an ack. */
    synchronized void applied(Held held) {
        write(Event.APPLIED, held);
        custody.applied(held, clockUs.getAsLong());
    }

    /** An ack came too late: the consumer had lost the message. */
    synchronized void notApplied(Held held) {
        write(Event.LOST, held);
        custody.notApplied(held, clockUs.getAsLong());
    }

    /** It remains unknown whether an ack was applied. */
    synchronized void unanswered(Held held) {
        custody.unanswered(held, clockUs.getAsLong());
    }

    /** Its consumer gave it back, to be delivered again after this time. */
    synchronized void returned(Held held, int delayMs) {
        write(Event.RETURNED, held);
        custody.returned(held, clockUs.getAsLong() + delayMs * 1_000L);
    }

    /** The server has applied a return, and may deliver the message again after this time. */
    synchronized void returnApplied(Held held, int delayMs) {
        custody.returnApplied(held, clockUs.getAsLong() + delayMs * 1_000L);
    }

    synchronized void discarded(Held held) {
        write(Event.DISCARDED, held);
        custody.discarded(held, clockUs.getAsLong());
    }

    /** A consumer ended: what it had must come again. */
    synchronized void gone(Hand hand, Custody.Grace grace) {
        custody.gone(hand, clockUs.getAsLong(), grace);
    }

    private void write(Event event, Held held) {
        write(event, held.hand().seat().actor, held.lane(), held.number(), 0);
    }

    /** From now on, until {@link #majorityIsBack}, nothing that is published may be confirmed. */
    synchronized void majorityIsGone() {
        majority = false;
        patience.suspended();
        lanes.forEach(ProducerHistory::majorityIsGone);
    }

    synchronized void majorityIsBack() {
        majority = true;
        lanes.forEach(ProducerHistory::majorityIsBack);
    }

    /** A majority serves again: from now on everything has to go on. */
    void healed() {
        patience.healed();
    }

    /** Something that is wrong with no single message. */
    synchronized void violation(Kind kind, String text) {
        violation(kind, -1, -1, text);
    }

    private void violation(Kind kind, ProducerHistory lane, int number, String text) {
        violation(kind, lane.id(), number, lane + " message " + number + (text.isEmpty() ? "" : ": " + text));
    }

    private void violation(Kind kind, int lane, int number, String text) {
        if (counts.merge(kind, 1L, Long::sum) <= KEPT_PER_KIND) {
            kept.add(new Violation(kind, lane, number, clockUs.getAsLong(), text));
        }
    }

    private void write(Event event, int actor, ProducerHistory lane, int number, int detail) {
        journal.write(clockUs.getAsLong(), event, actor, new Place(lane.id(), number), detail);
    }

    /** Confirmed messages that no consumer has seen yet. */
    synchronized long confirmedUnseen() {
        return confirmedUnseen;
    }

    /** To be called when the queues are empty: confirmed messages not seen are lost, and each has an outcome. */
    synchronized void judgeEnd() {
        for (ProducerHistory lane : lanes) {
            for (int number = 0; number < lane.published(); number++) {
                if (lane.isConfirmed(number) && !lane.isSeen(number)) {
                    violation(Kind.LOST, lane, number, "");
                }
                if (!lane.hasOutcome(number)) {
                    violation(Kind.STUCK, lane, number, "its producer never received an outcome");
                }
            }
        }
        custody.judgeEnd();
    }

    synchronized Figures figures() {
        long published = lanes.stream().mapToLong(ProducerHistory::published).sum();
        return new Figures(published, confirmed, delivered, redelivered, refused, unknown);
    }

    synchronized long count(Kind kind) {
        return counts.getOrDefault(kind, 0L);
    }

    synchronized boolean isClean() {
        return counts.isEmpty();
    }

    /** The first violations of each kind. */
    synchronized List<Violation> violations() {
        return List.copyOf(kept);
    }

    synchronized Journal journal() {
        return journal;
    }
}
