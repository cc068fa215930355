package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.AckedOffsets;
import io.sluice.gateway.spi.session.AdapterConsumer;
import io.sluice.gatewaypulsar.wire.Declined;
import io.sluice.gatewaypulsar.wire.MessageId;
import io.sluice.protocol.FormatFeature;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the acks of one consumer. It acks the consumer's own messages by their tags, which is cheap, and any other
 * message of the subscription by its offset (ADR 0311). <em>Confined to:</em> the connection's event loop.
 */
final class ConsumerAcks {
    /** The work of looking at one unacked message, in the bytes of a frame that take as long. */
    private static final int VISIT_BYTES = 8;

    /** So much of the connection's input a pending ack by offset holds back. That keeps their number low. */
    private static final int PENDING_BYTES = 1_000;

    private final PulsarLink link;
    private final Topic topic;
    private final AdapterConsumer source;
    private final Unacked unacked;
    private final Set<Future<Void>> pending = new LinkedHashSet<>(0);

    /** Whether the consumer stands by, or may still have messages from that time, which the shard can take back. */
    private boolean wasDemoted;

    ConsumerAcks(PulsarLink link, Topic topic, AdapterConsumer source, Unacked unacked) {
        this.link = link;
        this.topic = topic;
        this.source = source;
        this.unacked = unacked;
    }

    void roleChanged(boolean active) {
        wasDemoted = !active || (wasDemoted && unacked.count() > 0);
    }

    /** The shard ignores the ack of a tag whose message it has taken back, and does not say so. */
    private boolean trustsTags() {
        return !(wasDemoted || source.hasEverTimedOut())
                || !FormatFeature.ACKS_BY_OFFSET.isIn(link.loop.node.directory().version());
    }

    /**
     * Acks each message. Completes when the acks by offset are applied; those by tag may take longer. If it fails, the
     * messages with valid ids are still acked.
     */
    Future<?> ackEach(List<MessageId> ids) {
        List<Future<Void>> outcomes = new ArrayList<>(0);
        AckedOffsets others = new AckedOffsets(false);
        boolean trustsTags = trustsTags();
        Declined refusal = null;
        for (MessageId id : ids) {
            Declined problem = problemOf(id);
            if (problem != null) {
                refusal = problem;
            } else if (id.isDelayed()) {
                others.addAlias(id.alias());
            } else if (!unacked.ack(id.offset(), source::ackSoon) || !trustsTags) {
                others.add(id.offset(), id.offset());
            }
            if (others.count() == AckedOffsets.MAX_COUNT) {
                outcomes.add(send(others));
                others = new AckedOffsets(false);
            }
        }
        if (others.count() > 0) {
            outcomes.add(send(others));
        }
        if (refusal != null) {
            outcomes.add(Future.failedFuture(refusal));
        }
        return outcomes.isEmpty() ? Future.succeededFuture() : Future.join(outcomes);
    }

    /** Acks a message and all before it, except those that the client could not parse. Throws {@link Declined}. */
    Future<?> ackThrough(List<MessageId> ids) {
        if (ids.size() != 1) {
            throw Declined.notAllowed("a cumulative ack must name one message: check the client's library");
        }
        MessageId id = ids.getFirst();
        Declined problem = problemOf(id);
        if (problem != null) {
            throw problem;
        } else if (id.isDelayed()) {
            throw Declined.notAllowed(
                    "the producer's id of a delayed message has no place in the topic: ack it individually");
        }
        long offset = id.offset();
        if (unacked.has(offset)) {
            link.worked(VISIT_BYTES * unacked.ackThrough(offset, source::ackSoon));
            if (trustsTags()) {
                return Future.succeededFuture();
            }
        }
        AckedOffsets through = rangesThrough(offset);
        return send(through).onSuccess(applied -> unacked.ackedThrough(offset));
    }

    private AckedOffsets rangesThrough(long offset) {
        AckedOffsets ranges = new AckedOffsets(true);
        long first = 1;
        for (long unreadable : unacked.unreadableBefore(offset)) {
            if (first < unreadable) {
                ranges.add(first, unreadable - 1);
            }
            first = unreadable + 1;
        }
        ranges.add(first, offset);
        if (ranges.count() > AckedOffsets.MAX_COUNT) {
            throw Declined.notAllowed("the consumer could not parse too many earlier messages: ack each message");
        }
        return ranges;
    }

    private @Nullable Declined problemOf(MessageId id) {
        if (id.ledger() != topic.ledger()) {
            return Declined.notAllowed("the message id is of another topic, or of a deleted one with this name:"
                    + " ack only ids of this topic");
        } else if (id.entry() == MessageId.NO_ENTRY) {
            return Declined.notAllowed("the entry -1 names no message. Delayed messages got it before format version 7:"
                    + " ack such a message when it is received");
        } else if (id.entry() > MessageId.MAX_ENTRY) {
            return Declined.notAllowed("no message can have this id: ack an id that a send or a receive gave");
        }
        return null;
    }

    private Future<Void> send(AckedOffsets acked) {
        Future<Void> outcome = source.ackOffsets(acked);
        pending.add(outcome);
        link.retain(PENDING_BYTES);
        return outcome.onComplete(any -> {
            pending.remove(outcome);
            link.retain(-PENDING_BYTES);
        });
    }

    /** Completes when each ack by offset so far has its outcome, whatever that is. */
    Future<?> whenDecided() {
        return pending.isEmpty()
                ? Future.succeededFuture()
                : Future.join(List.copyOf(pending)).otherwiseEmpty();
    }
}
