package io.sluice.gateway.held;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.HeldPublish;
import io.sluice.gateway.spi.HeldPublishers;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.Reject;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.ArrayDeque;
import java.util.List;

/**
 * One producer of {@link HeldPublishers}: keeps to its publish credit and holds what may not go yet, in order.
 *
 * <p>A client that names its producer numbers its publishes itself. Whether a number is due, was used before or leaves
 * a gap is for the session to say: a publish out of line only waits here until nothing is under way.
 * <em>Confined to:</em> the connection's event loop.
 */
final class HeldPublisher {
    /** What the session may be sent beyond the credit of publishes that rather want to be rejected than to wait. */
    private static final int OVERDRAFT = 16 * 1024;

    private final HeldProducers owner;
    private final ClientConnection connection;
    private final HeldPublishers.Answers answers;
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final Long2ObjectOpenHashMap<HeldPublish> unconfirmed = new Long2ObjectOpenHashMap<>();
    private boolean open;
    private boolean closing;
    private boolean forget;
    private boolean left;
    private boolean pumpScheduled;
    private int handle;
    private long nextSequence;
    /** In cost: {@link io.sluice.protocol.frame.PublishCredit#cost}. */
    private long sent;

    private long creditLimit;

    HeldPublisher(HeldProducers owner, ClientConnection connection, HeldPublishers.Answers answers) {
        this.owner = owner;
        this.connection = connection;
        this.answers = answers;
    }

    private record Held(HeldPublish publish, long sinceNs) {}

    boolean isOpen() {
        return open;
    }

    void submit(HeldPublish publish) {
        boolean numbered = publish.sequence() != 0;
        if (open && held.isEmpty() && !pumpScheduled && mayGo(publish)) {
            send(publish);
        } else if ((!open || numbered || !publish.reject()) && owner.hold(publish)) {
            held.addLast(new Held(publish, owner.nowNs()));
        } else if (numbered) {
            // It may be stored already, and its number stays free if it is not.
            String full = owner.maxHeldBytes() + " bytes of this connection's publishes wait already: publish seq "
                    + publish.sequence() + " and all after it again";
            answers.rejected(publish, ErrorCode.UNAVAILABLE, full, owner.refuse());
        } else {
            String over = "the tenant is over its publish rate";
            answers.rejected(publish, ErrorCode.THROTTLED, over, owner.refuse());
        }
    }

    private boolean mayGo(HeldPublish publish) {
        boolean inLine = publish.sequence() == 0 || publish.sequence() == nextSequence;
        long most = creditLimit + (publish.reject() ? OVERDRAFT : 0);
        return unconfirmed.isEmpty() && sent < creditLimit || inLine && sent + publish.cost() <= most;
    }

    void opened(ProducerOpened opened) {
        open = true;
        handle = opened.handle();
        nextSequence = opened.lastSequence() + 1;
        creditLimit = opened.creditLimit();
        closeWhenSent();
        pumpLater();
    }

    void credit(long newCreditLimit) {
        creditLimit = newCreditLimit;
        pumpLater();
    }

    private void pumpLater() {
        if (!pumpScheduled && open && !held.isEmpty()) {
            pumpScheduled = true;
            owner.atEndOfTurn(this::pump);
        }
    }

    private void pump() {
        pumpScheduled = false;
        while (open && !held.isEmpty() && mayGo(held.element().publish)) {
            send(release());
        }
        closeWhenSent();
    }

    private HeldPublish release() {
        HeldPublish publish = held.remove().publish;
        owner.released(publish);
        return publish;
    }

    /** Rejects what is held since then or longer. */
    void rejectHeldSince(long ns) {
        while (!held.isEmpty() && held.element().sinceNs - ns <= 0) {
            String over = "the tenant is over its publish rate, or the node has much to do";
            answers.rejected(release(), ErrorCode.THROTTLED, over, owner.refuse());
        }
        closeWhenSent();
    }

    private void send(HeldPublish publish) {
        long sequence = publish.sequence() == 0 ? nextSequence : publish.sequence();
        nextSequence = sequence + 1;
        sent += publish.cost();
        unconfirmed.put(sequence, publish);
        int flags = (publish.reject() ? Publish.REJECT_OVER_RATE : 0) | (publish.mandatory() ? Publish.MANDATORY : 0);
        HeldPublish.Parts parts = publish.transaction();
        if (parts != null) {
            connection.accept(new Publish(
                    handle,
                    flags | Publish.TRANSACTION,
                    sequence,
                    parts.sections(),
                    publish.receipts(),
                    publish.message(),
                    parts.settlements()));
            return;
        }
        Publish.Section section = new Publish.Section(publish.queue(), 1, publish.bytes());
        connection.accept(
                new Publish(handle, flags, sequence, List.of(section), publish.receipts(), publish.message()));
    }

    void confirmed(Ranges sequences) {
        for (int i = 0; i < sequences.count(); i++) {
            for (long sequence = sequences.first(i); sequence <= sequences.last(i); sequence++) {
                HeldPublish publish = unconfirmed.remove(sequence);
                if (publish != null) {
                    answers.confirmed(publish);
                }
            }
        }
        pumpLater();
        leaveWhenAnswered();
    }

    void rejected(Reject reject) {
        for (long sequence = reject.firstSequence(); sequence <= reject.lastSequence(); sequence++) {
            HeldPublish publish = unconfirmed.remove(sequence);
            if (publish != null) {
                answers.rejected(publish, reject.code(), reject.message(), reject.retryAfterMs());
            }
        }
        pumpLater();
        leaveWhenAnswered();
    }

    /** The client publishes no more here; what it published goes out first. */
    void close(boolean alsoForget) {
        closing = true;
        forget = alsoForget;
        closeWhenSent();
    }

    /** Another one takes its place. The client learns the outcome of everything that is held here first. */
    void reopened() {
        rejectHeld(ErrorCode.UNAVAILABLE, "not sent before the producer was opened again: publish it again", 0);
        close(false);
    }

    private void closeWhenSent() {
        if (closing && open && held.isEmpty()) {
            closing = false;
            left = true;
            connection.accept(new CloseProducer(handle, forget));
            leaveWhenAnswered();
        }
    }

    private void leaveWhenAnswered() {
        if (left && unconfirmed.isEmpty()) {
            owner.done(handle);
        }
    }

    /** The producer was not opened: nothing was sent. */
    void refused(Failure failure) {
        rejectHeld(failure.code(), failure.message(), failure.retryAfterMs());
    }

    /** The producer is gone. Messages without an outcome may be stored or not. */
    void closed(String message) {
        open = false;
        String unknown = message + "; whether the message was stored is not known";
        unconfirmed.values().forEach(publish -> answers.rejected(publish, ErrorCode.UNAVAILABLE, unknown, 0));
        unconfirmed.clear();
        rejectHeld(ErrorCode.UNAVAILABLE, message, 0);
    }

    private void rejectHeld(ErrorCode code, String message, int retryAfterMs) {
        while (!held.isEmpty()) {
            answers.rejected(release(), code, message, retryAfterMs);
        }
    }
}
